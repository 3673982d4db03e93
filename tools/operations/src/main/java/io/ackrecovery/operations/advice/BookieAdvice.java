package io.ackrecovery.operations.advice;

import io.ackrecovery.log.internal.Reply;
import io.ackrecovery.operations.advice.Advice.Step;
import io.ackrecovery.operations.bookies.CopyFacts;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The part of {@link Advice} about bookies. */
public final class BookieAdvice {
    /** A tool replaces this with {@link #toRepair} when it has all facts, so that its commands name the same bookies. */
    public static final Step REPAIR = Step.of(
            "If bookies have lost their data for good, run 'ack-recovery repair --bookies ID1,ID2' with all of them."
                    + " Without --yes, it changes nothing.");

    /** Follows each request to start bookies. An empty bookie that denies entries makes BookKeeper cut open ledgers. */
    public static final String EMPTY_DISK = "If a bookie refuses to start with an empty disk, check its mounts."
            + " Do not format it or delete its cookie by hand: follow docs/lost-disk.md.";

    /** A tool that knows the bookies prints this only if one is down. */
    public static final Step START = Step.of("Start the bookies that are down. No retry is needed. " + EMPTY_DISK);

    /** Takes the place of {@link #START} if no bookie shows a fault. */
    public static final Step UNKNOWN_CAUSE = Step.of(
            "The cause is not known: no bookie of this data was found down. Check the metadata store, and the network"
                    + " and logs of the bookies. If all are sound and this lasts, restart the broker.");

    /**
     * Comes before any step that deletes the cookie, after which an empty bookie can start by itself. An empty disk has
     * no fences, so an idle writer that still knows the id could write to a closed ledger.
     */
    static final String RESTART_BROKERS =
            "Then restart all brokers, even if it gets a new bookieId, or confirmed messages can be lost later.";

    /** No tool of ours examines every ledger of a bookie, so none of their results permits this. */
    public static final String KEEP_DISKS =
            "Keep a bookie's disks until 'bookkeeper shell decommissionbookie' has succeeded for it.";

    static final String DECOMMISSION = "bookkeeper shell decommissionbookie -bookieid ";

    /**
     * After a repair, {@code decommissionbookie} waits for the ledgers without a copy, and autorecovery pauses after each.
     * This keeps the cookies, and so the empty bookies stay down.
     */
    static final String RECOVER = "bookkeeper shell recover --force --skipUnrecoverableLedgers ";

    static final String AFTER_REPAIR =
            "Restore the missing copies. Give empty bookies new ids, or restart all brokers before"
                    + " they return under the old ones. If they are back, restart all brokers now: docs/lost-disk.md#after-a-repair.";

    /** What is known about the bookies of unreadable data. */
    public enum Disks {
        /** The ledger was deleted, or the failure names none. */
        UNKNOWN,
        /** The bookies are known, and none has shown that its disk is empty or faulty. */
        KNOWN,
        EMPTY,
        /** A bookie cannot read its copy, and another has one, gives no answer or is empty. */
        FAULTY,
        /** A bookie cannot read its copy, and all others have answered without one. They may have all other entries. */
        UNREADABLE;

        public static Disks of(@Nullable CopyFacts copies) {
            if (copies == null || copies.wasDeleted()) {
                return UNKNOWN;
            }
            if (copies.any(Reply.READ_ERROR)) {
                return copies.any(Reply.INTACT, Reply.NONE, Reply.DISCONNECTED, Reply.NO_LEDGER, Reply.UNKNOWN)
                        ? FAULTY
                        : UNREADABLE;
            }
            return copies.any(Reply.NO_LEDGER) ? EMPTY : KNOWN;
        }

        boolean areBroken() {
            return this == EMPTY || this == FAULTY || this == UNREADABLE;
        }

        /** A single lost entry on sound bookies needs only a skip. */
        public boolean callForRepair(Problem problem) {
            return problem == Problem.UNAVAILABLE ? this != UNKNOWN : problem == Problem.LOST && areBroken();
        }
    }

    private BookieAdvice() {}

    public static Step toRepair(Collection<String> bookies) {
        return bookies.isEmpty()
                ? REPAIR
                : Step.of(
                                (bookies.size() > 1
                                                ? "Check the mounts first, because a disk that is not mounted looks empty."
                                                        + " If these bookies have lost their data"
                                                : "If this bookie has lost its data")
                                        + " for good, preview the repair, which changes nothing."
                                        + " Add any other bookie that has lost its disks.",
                                AdminCommands.repair(bookies))
                        .running(Action.toRepair(bookies));
    }

    static Step toRestore(Disks disks) {
        return switch (disks) {
            case UNKNOWN, KNOWN -> START;
            case EMPTY ->
                Step.of("A bookie may have an empty disk. Start any other bookie of this data that is down. "
                        + EMPTY_DISK);
            case FAULTY, UNREADABLE ->
                Step.of(
                        "A running bookie cannot read its copy. Check its log and its disks, and bring back any other copy.");
        };
    }

    /** @param brokers their ids, as a list for people */
    public static Step forStuckConnections(String brokers) {
        return new Step(
                "If diagnose still finds the connection stuck after a minute, restart " + brokers + ".",
                List.of("The clients of a broker reconnect at its restart. If its log has \"Too many open files\","
                        + " first raise its limit."),
                null);
    }

    /** For a ledger that still has its metadata. */
    public static Advice forUnreadable(Disks disks) {
        return Advice.inOrder(toRestore(disks), REPAIR);
    }

    public static Advice forBookiesDown(int count) {
        String start = count == 1
                ? "Start it with its old disks, but first interrupt any decommissionbookie for it."
                : "Start them with their old disks, but first interrupt any decommissionbookie for them.";
        return Advice.inOrder(
                Step.of(start + " Recoveries and consumers then continue by themselves. " + EMPTY_DISK),
                // No command to paste, because a bookie that still has its disks cannot start without its cookie.
                Step.of(
                        "To replace or retire one bookie, follow docs/lost-disk.md#after-a-loss in its order, or confirmed messages can be lost. "
                                + KEEP_DISKS
                                + " It counts as down until then. If that command keeps waiting: docs/lost-disk.md#if-the-decommissioning-does-not-end"),
                REPAIR);
    }
}
