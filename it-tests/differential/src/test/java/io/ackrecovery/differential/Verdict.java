package io.ackrecovery.differential;

import java.util.Set;

/** The result of an {@link Outcome}. */
sealed interface Verdict {

    record BothRight() implements Verdict {}

    record OnlyStockWrong() implements Verdict {}

    record KnownDefects(Set<? extends Enum<?>> defects) implements Verdict {}

    /**
     * @param index of the operation in the sequence
     * @param resembles the defects that would account for the deviation on a stock broker
     */
    record Failure(Kind kind, int index, Deviation deviation, Set<? extends Enum<?>> resembles) implements Verdict {

        boolean isLike(Verdict other) {
            return other instanceof Failure failure
                    && kind == failure.kind
                    && deviation.symptom() == failure.deviation.symptom();
        }
    }

    enum Kind {
        WORSE_THAN_STOCK,
        /** A defect of Pulsar that the plug-in must correct here. */
        UNCORRECTED_DEFECT,
        UNNAMED_DEFECT
    }
}
