package io.ackrecovery.log.bookkeeper;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.ackrecovery.log.LogFenced;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.LogRefused;
import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.log.PendingAckLog;
import io.ackrecovery.log.PendingAckLogs;
import io.ackrecovery.log.internal.loss.Losses;
import io.ackrecovery.log.metadata.ManagedLedgerMetadata.Ledger;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.client.api.DigestType;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.bookkeeper.client.api.ReadHandle;
import org.apache.bookkeeper.mledger.ManagedLedgerConfig;
import org.jspecify.annotations.Nullable;

/**
 * Opens a list of plain BookKeeper ledgers as a log. It stores nothing and cannot trim. A ledger that does not exist is
 * reported as lost when the replay reaches it.
 */
public final class PlainLedgerLogs implements PendingAckLogs {

    /** What to do with a ledger that its writer has not closed. */
    public enum LastLedger {
        /**
         * Recovers and closes it. Its writer can add nothing more, so the log has every acknowledged entry. If the list
         * gets a later ledger during the recovery, the log has another owner.
         */
        FENCE,

        /**
         * Reads what it has now, and lets its writer go on. That can include entries which are not acknowledged yet.
         * Opening waits while an earlier ledger is not closed.
         */
        LEAVE_OPEN
    }

    private static final int MAX_PARALLEL = 16;

    private final LedgerOpener opener;
    private final LastLedger last;
    private final Function<String, @Nullable List<Long>> ledgers;

    /** With {@link ReadSettings#DEFAULT}. */
    public PlainLedgerLogs(
            BookKeeper client,
            DigestType digest,
            byte[] password,
            LastLedger last,
            Function<String, @Nullable List<Long>> ledgers) {
        this(client, digest, password, last, ledgers, ReadSettings.DEFAULT);
    }

    /**
     * @param ledgers returns the ids of the log with this name, oldest first, or null if there is no such log. The ids
     *     must grow. A recovery reads the ledgers of its first open that succeeds. Must not block. If it throws,
     *     the policy's row for that exception applies; without one, it is classified like those of BookKeeper
     */
    public PlainLedgerLogs(
            BookKeeper client,
            DigestType digest,
            byte[] password,
            LastLedger last,
            Function<String, @Nullable List<Long>> ledgers,
            ReadSettings reads) {
        ManagedLedgerConfig config = new ManagedLedgerConfig() {
            private final byte[] bytes = password.clone();

            /** The setter takes only text. */
            @Override
            public byte[] getPassword() {
                return bytes.clone();
            }
        };
        opener = new LedgerOpener(client, config.setDigestType(digest), BatchReads.through(client, reads));
        this.last = last;
        this.ledgers = ledgers;
    }

    @Override
    public CompletionStage<PendingAckLog> open(String name, Set<Long> abandoned) {
        return openUpTo(name, abandoned, Long.MAX_VALUE);
    }

    @Override
    public CompletionStage<PendingAckLog> reopen(String name, Set<Long> abandoned, PendingAckLog.Scope earlier) {
        return openUpTo(name, abandoned, earlier instanceof Ledgers listed ? listed.lastId() : Long.MAX_VALUE);
    }

    /** @param lastId a later ledger in the list belongs to another owner */
    private CompletionStage<PendingAckLog> openUpTo(String name, Set<Long> abandoned, long lastId) {
        Set<Long> ledgersToSkip = Set.copyOf(abandoned);
        return Stages.classified(
                list(name, "open")
                        .thenCompose(ids -> hasOtherOwner(ids, lastId)
                                ? failedFuture(fenced(name, lastId))
                                : open(name, ids, ledgersToSkip)),
                FailureContext.of(name, "open"));
    }

    private CompletableFuture<@Nullable List<Long>> list(String name, String operation) {
        return Stages.ofProgram(() -> ledgers.apply(name), FailureContext.of(name, operation));
    }

    private boolean hasOtherOwner(@Nullable List<Long> ids, long lastId) {
        return last == LastLedger.FENCE && lastOf(ids) > lastId;
    }

    private static LogFenced fenced(String name, long lastId) {
        return new LogFenced("log " + name + " has another owner: its list has got a ledger after " + lastId, null);
    }

    private CompletableFuture<PendingAckLog> open(String name, @Nullable List<Long> given, Set<Long> abandoned) {
        if (given == null) {
            return failedFuture(LogRefused.doesNotExist(name));
        }
        List<Long> ids = List.copyOf(given);
        for (int i = 0; i < ids.size(); i++) {
            if (ids.get(i) <= (i == 0 ? -1 : ids.get(i - 1))) {
                return failedFuture(new LogRefused(
                        "log " + name + ": cannot open: ledger id " + ids.get(i)
                                + " is negative or out of order; list each ledger once, oldest first",
                        null));
            }
        }
        long lastId = lastOf(ids);
        return Stages.forEach(ids, MAX_PARALLEL, id -> counted(name, id, id == lastId))
                .thenApply(counted -> new PlainLog(LedgerChain.counted(name, counted), lastId, abandoned));
    }

    private static long lastOf(@Nullable List<Long> ids) {
        return ids == null ? -1 : ids.stream().reduce(-1L, Math::max);
    }

    private CompletableFuture<Ledger> counted(String name, long id, boolean isLast) {
        CompletableFuture<Ledger> counted = Stages.call(() -> opener.client().getLedgerMetadata(id))
                .thenCompose(metadata -> count(name, metadata, isLast));
        return Stages.classified(
                Stages.orElse(
                        counted,
                        failure -> FailureClassifier.kindOf(failure) == FailureKind.LEDGER_LOST,
                        LedgerChain.missing(id)),
                FailureContext.of(name, "open ledger " + id));
    }

    private CompletableFuture<Ledger> count(String name, LedgerMetadata metadata, boolean isLast) {
        long id = metadata.getLedgerId();
        String cannotOpen = "log " + name + ": cannot open ledger " + id + ": ";
        // BookKeeper reports a wrong password with the code of a failed authentication, which can be transient.
        if (metadata.hasPassword()
                && !Arrays.equals(metadata.getPassword(), opener.config().getPassword())) {
            return failedFuture(new LogRefused(cannotOpen + "the password is wrong", null));
        }
        if (metadata.isClosed()) {
            return completedFuture(ledger(id, metadata.getLastEntryId(), metadata.getLength()));
        }
        if (last == LastLedger.FENCE) {
            return opener.recoverEntryCount(id).thenApply(entries -> ledger(id, entries - 1, 0));
        }
        // Its writer could still add entries in the middle of the log.
        return isLast
                ? LedgerOpener.handle(opener.client(), opener.config(), id).thenCompose(this::countOpen)
                : failedFuture(new LogUnavailable(
                        cannotOpen + "it is not the last one, and not closed; if its writer is gone, use FENCE", null));
    }

    private CompletableFuture<Ledger> countOpen(ReadHandle handle) {
        return Stages.call(() -> LastEntry.of(opener.client(), handle))
                .thenApply(lastEntry -> ledger(handle.getId(), lastEntry, handle.getLength()))
                .whenComplete((ledger, failure) -> Stages.call(handle::closeAsync));
    }

    private static Ledger ledger(long id, long lastEntry, long bytes) {
        return new Ledger(id, lastEntry + 1, bytes, 0, Optional.empty());
    }

    private record Ledgers(LedgerChain chain, long lastId) implements PendingAckLog.Scope {}

    private final class PlainLog extends BookKeeperLog {

        /** The chain leaves out empty ledgers at its end. */
        private volatile long lastId;

        PlainLog(LedgerChain chain, long lastId, Set<Long> abandoned) {
            super(PlainLedgerLogs.this.opener, chain, LogPosition.EARLIEST, abandoned, Losses.NONE);
            this.lastId = lastId;
        }

        @Override
        public Optional<Scope> scope() {
            return Optional.of(new Ledgers(chain(), lastId));
        }

        /** The program may have removed ids from its list meanwhile. */
        @Override
        public void resume(Scope earlier) {
            if (earlier instanceof Ledgers listed) {
                setBounds(listed.chain().withRestored(chain()), LogPosition.EARLIEST);
                lastId = listed.lastId();
            }
        }

        @Override
        CompletableFuture<Optional<Ledger>> stillNeeded(Ledger ledger) {
            return completedFuture(Optional.of(ledger));
        }

        @Override
        public CompletionStage<Void> confirmOwned() {
            String operation = "confirm its ownership";
            return whileOpen(
                    operation,
                    () -> list(name(), operation)
                            .thenCompose(ids -> hasOtherOwner(ids, lastId)
                                    ? failedFuture(fenced(name(), lastId))
                                    : completedFuture(null)));
        }

        @Override
        public CompletionStage<Void> trim(LogPosition upTo) {
            return failedFuture(refused("trim up to " + upTo + ": only the program deletes plain ledgers"));
        }
    }
}
