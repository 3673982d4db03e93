package io.ackrecovery.admin.hanging;

import io.ackrecovery.admin.messages.FirstMessage;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What one broker has found, as JSON; openapi.json explains the fields.
 *
 * @param off why there is no check; null if there is one
 * @param count the number of hanging transactions, including those that the list omits
 * @param transactions the oldest first
 */
public record HangingReport(
        @Nullable String off,
        @Nullable String checkedAt,
        int count,
        List<Hanging> transactions,
        List<NotKnown> notKnown,
        boolean incomplete,
        int pending,
        List<String> notExamined) {

    /** The report of a check that has left nothing for later. */
    public HangingReport(
            @Nullable String off,
            @Nullable String checkedAt,
            int count,
            List<Hanging> transactions,
            List<NotKnown> notKnown,
            boolean incomplete) {
        this(off, checkedAt, count, transactions, notKnown, incomplete, 0, List.of());
    }

    /** The report before the first check. */
    public static final HangingReport EMPTY = new HangingReport(null, null, 0, List.of(), List.of(), false);

    /**
     * A transaction that two looks have found hanging.
     *
     * @param pending whether its logs have yet to be searched
     * @param firstMessage null if it has none in this broker's topics, or that was not read
     */
    public record Hanging(
            String transaction,
            String kind,
            long ageInMillis,
            @Nullable String decision,
            List<Participant> participants,
            List<String> commands,
            List<String> facts,
            List<String> hints,
            String reason,
            String outcome,
            List<String> warnings,
            CommandParts commandParts,
            boolean pending,
            @Nullable FirstMessage firstMessage) {

        /** A broker of 3.0 sends no hints. */
        public Hanging {
            hints = Objects.requireNonNullElse(hints, List.of());
        }

        /** In milliseconds. Can be by a producer's clock, so it is only for people. */
        public long shownAge() {
            return firstMessage == null ? ageInMillis : Math.max(ageInMillis, firstMessage.ageInMillis());
        }

        public Hanging with(FirstMessage first) {
            return new Hanging(
                    transaction,
                    kind,
                    ageInMillis,
                    decision,
                    participants,
                    commands,
                    facts,
                    first.addTo(hints),
                    reason,
                    outcome,
                    warnings,
                    commandParts,
                    pending,
                    first);
        }

        /** Without a ruling or a command, since the logs may have either decision. */
        public Hanging asPending() {
            return new Hanging(
                    transaction,
                    kind,
                    ageInMillis,
                    null,
                    participants,
                    List.of(),
                    facts,
                    hints,
                    "its logs have not been searched yet",
                    "undecided",
                    List.of(),
                    new CommandParts(List.of(), List.of(), false, false, false, List.of()),
                    true,
                    firstMessage);
        }
    }

    /** What the commands of a transaction are made of. The decisions and previews are in the order of the commands. */
    public record CommandParts(
            List<String> decisions,
            List<String> topics,
            boolean giveUp,
            boolean search,
            boolean confirmed,
            List<String> previews) {}

    /** Old transactions about which their coordinator gave no answer. */
    public record NotKnown(long coordinator, int transactions, String reason) {}

    public HangingReport withTransactions(List<Hanging> listed) {
        return new HangingReport(off, checkedAt, count, listed, notKnown, incomplete, pending, notExamined);
    }

    /** After a command has ended that transaction. */
    public HangingReport without(String transaction) {
        List<Hanging> others = transactions.stream()
                .filter(each -> !each.transaction().equals(transaction))
                .toList();
        int left = count - (transactions.size() - others.size());
        return new HangingReport(off, checkedAt, left, others, notKnown, incomplete, pending, notExamined);
    }

    /** Replaces {@link #notExamined}. */
    public HangingReport withNotExamined(List<String> texts) {
        return new HangingReport(off, checkedAt, count, transactions, notKnown, incomplete, pending, texts);
    }

    public static HangingReport withoutCheck(String reason) {
        return new HangingReport(reason, null, 0, List.of(), List.of(), false);
    }
}
