package io.ackrecovery.operations.text;

import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/** How a check has ended. A closing line may give an all-clear only for {@link Clear}. */
public sealed interface CheckResult {

    /** The check has examined all of its scope, and found nothing. */
    record Clear() implements CheckResult {
        @Override
        public List<String> notExamined() {
            return List.of();
        }
    }

    /** The count is a lower bound if something was not examined. */
    record Finding(int count, List<String> notExamined) implements CheckResult {
        public Finding {
            if (count < 1) {
                throw new IllegalArgumentException("count: " + count);
            }
            notExamined = notExamined.stream().distinct().toList();
        }
    }

    /** The check has found nothing, but has left out some or all of its scope. */
    record NotExamined(List<String> notExamined) implements CheckResult {
        public NotExamined {
            if (notExamined.isEmpty()) {
                throw new IllegalArgumentException("a check that has not run needs a reason");
            }
            notExamined = notExamined.stream().distinct().toList();
        }
    }

    /** What the check has left out, each with its reason. */
    List<String> notExamined();

    static CheckResult clear() {
        return new Clear();
    }

    static CheckResult of(int findings, Collection<String> notExamined) {
        if (findings > 0) {
            return new Finding(findings, List.copyOf(notExamined));
        }
        return notExamined.isEmpty() ? clear() : new NotExamined(List.copyOf(notExamined));
    }

    static CheckResult notExamined(String whatAndWhy) {
        return new NotExamined(List.of(whatAndWhy));
    }

    /** The result of both checks: clear only if both are. */
    default CheckResult and(CheckResult other) {
        return of(
                findings(this) + findings(other),
                Stream.concat(notExamined().stream(), other.notExamined().stream())
                        .toList());
    }

    private static int findings(CheckResult result) {
        return result instanceof Finding found ? found.count() : 0;
    }
}
