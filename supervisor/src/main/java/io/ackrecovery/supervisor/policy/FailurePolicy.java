package io.ackrecovery.supervisor.policy;

import io.ackrecovery.supervisor.SupervisedRecovery;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Maps exception classes to rules, and decides what happens after a failed attempt. {@link SupervisedRecovery} calls {@link #decide} and
 * carries out the {@link Verdict}.
 *
 * <p>This class is generic. The table for pending-ack logs is {@code PendingAckFailurePolicy} in the module store-actors.
 *
 * <p>The rule of the nearest listed superclass applies, after completion wrappers are removed ({@link Causes#unwrap}). Classes that are
 * not listed, and null, stop the recovery. Immutable.
 */
public final class FailurePolicy {
    private static final Row OTHERS =
            new Row("any other Throwable", Rule.stop(), "unknown failure; a retry is not known to help");

    private final Map<Class<?>, Row> rows;

    private FailurePolicy(Map<Class<?>, Row> rows) {
        this.rows = rows;
    }

    /** Starts an empty table. To change an existing one, use {@link #with}. */
    public static Builder builder() {
        return new Builder();
    }

    /**
     * Returns this table with a row for the class. The row replaces an existing one of exactly that class.
     *
     * @param why one line for readers of the table
     */
    public FailurePolicy with(Class<? extends Throwable> type, Rule rule, String why) {
        Map<Class<?>, Row> changed = new LinkedHashMap<>(rows);
        changed.put(type, new Row(Causes.nameOf(type), Objects.requireNonNull(rule, "rule"), why));
        return new FailurePolicy(Collections.unmodifiableMap(changed));
    }

    /** Returns the rule for this failure; "stop" for null. */
    public Rule ruleFor(Throwable failure) {
        return listedClassOf(failure).map(rows::get).orElse(OTHERS).rule();
    }

    /** Returns the class whose row applies to this failure; empty if no row does. */
    public Optional<Class<?>> listedClassOf(Throwable failure) {
        Throwable cause = Causes.unwrap(failure);
        Class<?> type = cause == null ? null : cause.getClass();
        while (type != null && !rows.containsKey(type)) {
            type = type.getSuperclass();
        }
        return Optional.ofNullable(type);
    }

    /**
     * Decides what happens after a failed attempt.
     *
     * @param history the recovery's failures, including this one
     * @param maySkip whether the recovery can continue without the data it failed to read, and skipping is allowed
     * @param random jitter of the backoff, from 0 (inclusive) to 1 (exclusive)
     */
    public Verdict decide(Throwable failure, FailureHistory history, boolean maySkip, Pacing pacing, double random) {
        Rule rule = ruleFor(failure);
        boolean restarts = rule.kind() == Rule.Kind.RESTART || (rule.kind() == Rule.Kind.RESTART_OR_SKIP && !maySkip);
        boolean isFinal = !restarts && history.sameClassInARow() > rule.confirmations();
        if (!isFinal) {
            return pacing.exhausted(history) ? new Verdict.Stop() : pacing.restart(history, random);
        }
        if (rule.kind() == Rule.Kind.COMPLETE) {
            return new Verdict.Complete();
        }
        return rule.kind() != Rule.Kind.STOP && maySkip ? new Verdict.Skip() : new Verdict.Stop();
    }

    /** Returns the rows in the order of their registration, then the default for all other classes. */
    public List<Row> describe() {
        Stream<Row> others = rows.containsKey(Throwable.class) ? Stream.empty() : Stream.of(OTHERS);
        return Stream.concat(rows.values().stream(), others).toList();
    }

    /** Formats {@link #describe()} as a Markdown table that ends in a line feed. */
    public String toMarkdown() {
        StringBuilder table = new StringBuilder("| failure | verdict | confirmations | why |\n|---|---|---|---|\n");
        for (Row row : describe()) {
            table.append(row.toMarkdown()).append('\n');
        }
        return table.toString();
    }

    /**
     * A row of the table.
     *
     * @param failure simple name of the exception class
     */
    public record Row(String failure, Rule rule, String why) {
        private String toMarkdown() {
            return "| %s | %s | %d | %s |".formatted(failure, rule.text(), rule.confirmations(), why);
        }
    }

    /** Not thread-safe. */
    public static final class Builder {
        private final Map<Class<?>, Row> rows = new LinkedHashMap<>();

        private Builder() {}

        /**
         * Adds a row.
         *
         * @param why one line for readers of the table
         * @throws IllegalArgumentException if the class already has a row
         */
        public Builder on(Class<? extends Throwable> type, Rule rule, String why) {
            if (rows.putIfAbsent(type, new Row(Causes.nameOf(type), rule, why)) != null) {
                throw new IllegalArgumentException(type.getName() + " already has a rule");
            }
            return this;
        }

        public FailurePolicy build() {
            return new FailurePolicy(Collections.unmodifiableMap(new LinkedHashMap<>(rows)));
        }
    }
}
