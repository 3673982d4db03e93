package io.ackrecovery.differential;

import io.ackrecovery.differential.Verdict.BothRight;
import io.ackrecovery.differential.Verdict.Failure;
import io.ackrecovery.differential.Verdict.Kind;
import io.ackrecovery.differential.Verdict.KnownDefects;
import io.ackrecovery.differential.Verdict.OnlyStockWrong;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;

/** Judges the answers of both brokers with a {@link TopicModel} each. A list ends early after a failed step. */
record TopicComparison(TopicSequence sequence, List<TopicAnswer> stock, List<TopicAnswer> ours)
        implements Outcome<TopicSequence> {

    @Override
    public Verdict verdict() {
        TopicModel stockModel = new TopicModel(sequence.deduplication());
        TopicModel ourModel = new TopicModel(sequence.deduplication());
        List<TopicOperation> operations = sequence.operations();
        Set<TopicDefect> defects = EnumSet.noneOf(TopicDefect.class);
        boolean stockWrong = false;
        for (int i = 0; i < ours.size(); i++) {
            List<Deviation> ofStock = i < stock.size()
                    ? stockModel.apply(operations.get(i), stock.get(i))
                    : List.of(Deviation.UNANSWERED);
            stockWrong |= !ofStock.isEmpty();
            for (Deviation deviation : ourModel.apply(operations.get(i), ours.get(i))) {
                if (deviation.symptom() == Deviation.Symptom.REOPENED
                        && sequence.settings().lines().containsKey(Topics.COORDINATORS)) {
                    defects.add(TopicDefect.STOCK_COORDINATOR_REOPENS);
                    continue;
                }
                Set<TopicDefect> causes = ourModel.explain(deviation);
                if (ofStock.stream().noneMatch(other -> covers(other, deviation))) {
                    return new Failure(Kind.WORSE_THAN_STOCK, i, deviation, causes);
                }
                if (causes.isEmpty()) {
                    return new Failure(Kind.UNNAMED_DEFECT, i, deviation, causes);
                }
                if (guardsBuffers() && !ourModel.escapesGuard(deviation)) {
                    return new Failure(Kind.UNCORRECTED_DEFECT, i, deviation, causes);
                }
                defects.addAll(causes);
            }
        }
        if (!defects.isEmpty()) {
            return new KnownDefects(defects);
        }
        return stockWrong ? new OnlyStockWrong() : new BothRight();
    }

    @Override
    public TopicComparison withStockAsOurs() {
        return new TopicComparison(sequence, stock, stock);
    }

    private boolean guardsBuffers() {
        return !sequence.settings().replayOnly() && !sequence.settings().lines().containsKey(Topics.BUFFERS);
    }

    private static boolean covers(Deviation ofStock, Deviation deviation) {
        return ofStock.equals(Deviation.UNANSWERED)
                || ofStock.symptom() == deviation.symptom() && deviation.followsFrom(ofStock.messages());
    }

    @Override
    public String describe() {
        Verdict verdict = verdict();
        StringJoiner lines = new StringJoiner("\n  ");
        lines.add("Seed " + sequence.seed() + ": " + verdict);
        lines.add((sequence.deduplication() ? "deduplication, " : "") + sequence.settings());
        int steps = verdict instanceof Failure failure ? failure.index() + 1 : ours.size();
        for (int i = 0; i < steps; i++) {
            lines.add("%2d %s%s"
                    .formatted(sequence.numbers().get(i), sequence.operations().get(i), answers(i)));
        }
        return lines.toString();
    }

    private String answers(int index) {
        TopicAnswer answer = ours.get(index);
        if (index >= stock.size()) {
            return " -> ours " + answer;
        }
        if (!stock.get(index).equals(answer)) {
            return " -> stock " + stock.get(index) + ", ours " + answer;
        }
        return answer.equals(TopicAnswer.DONE) ? "" : " -> " + answer;
    }
}
