package io.ackrecovery.store;

import static io.ackrecovery.store.ContractLog.PER_LEDGER;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.ackrecovery.log.Answers;
import io.ackrecovery.log.ApprovedGaps;
import io.ackrecovery.log.ForwardingLog;
import io.ackrecovery.log.LedgerLost;
import io.ackrecovery.log.LogBatch;
import io.ackrecovery.log.LogEntry;
import io.ackrecovery.log.LogFenced;
import io.ackrecovery.log.LogGap;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.LogRefused;
import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.log.PendingAckLog;
import io.ackrecovery.log.PendingAckLogs;
import io.ackrecovery.log.bookkeeper.ApplicationLogs;
import io.ackrecovery.log.bookkeeper.ManagedLedgerLogs;
import io.ackrecovery.log.bookkeeper.PlainLedgerLogs.LastLedger;
import io.ackrecovery.log.bookkeeper.ReadOnlyLogs;
import io.ackrecovery.log.bookkeeper.ReadSettings;
import io.ackrecovery.log.embedded.EmbeddedBookKeeper;
import io.ackrecovery.log.memory.InMemoryLogs;
import io.ackrecovery.store.replay.RecordHandler;
import io.ackrecovery.store.replay.StoreSettings;
import io.ackrecovery.supervisor.status.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.client.api.WriteHandle;
import org.apache.bookkeeper.mledger.ManagedLedgerConfig;
import org.apache.bookkeeper.mledger.impl.ManagedLedgerFactoryImpl;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** What the outcome of a recovery promises, for every kind of log. All but one are on a real bookie. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CompleteContractTest {

    private static final int LEDGERS = 5;

    /** The replay is interrupted before it reads this entry. */
    private static final int INTERRUPTED = 5;

    /** A trim ends at this entry, in the fourth ledger. */
    private static final int TRIMMED = 3 * PER_LEDGER + 2;

    enum Kind {
        IN_MEMORY,
        OWNED,
        APPLICATION,
        AFTER_CURSOR,
        PLAIN_FENCED,
        PLAIN_LEFT_OPEN,

        /** As {@code audit}, {@code inspect} and {@code node} read the logs of brokers. */
        OF_BROKER
    }

    enum When {
        BETWEEN_READS,
        BETWEEN_ATTEMPTS
    }

    private final EmbeddedBookKeeper bookKeeper =
            EmbeddedBookKeeper.builder().bookies(1).start();
    private final BookKeeper client = bookKeeper.newClient();
    private final ManagedLedgerFactoryImpl writer = bookKeeper.newManagedLedgerFactory(client);
    private final ManagedLedgerFactoryImpl other = bookKeeper.newManagedLedgerFactory(client);
    private final Map<String, PendingAckLogs> logsByName = new ConcurrentHashMap<>();
    private final AtomicInteger names = new AtomicInteger();
    private final RecoveryService service = RecoveryService.of(
                    ConfigFactory.parseString("""
                            ack-recovery.store { max-batch-entries = 5, reopen-after = 1 }
                            ack-recovery.supervisor.backoff { min = 10ms, max = 10ms }
                            """).withFallback(ConfigFactory.load()),
                    (name, abandoned) -> logsByName.get(name).open(name, abandoned))
            .silent()
            .start();

    CompleteContractTest() throws LogUnavailable {}

    @AfterAll
    void stop() {
        Answers.of(service.stop(Duration.ofSeconds(10)));
        bookKeeper.close();
    }

    static Stream<Kind> ofPrograms() {
        return Stream.of(Kind.values()).filter(kind -> kind != Kind.OF_BROKER);
    }

    static Stream<Arguments> ofProgramsAtAnyTime() {
        return ofPrograms().flatMap(kind -> Stream.of(When.values()).map(when -> Arguments.of(kind, when)));
    }

    @ParameterizedTest
    @MethodSource("ofProgramsAtAnyTime")
    void aTrimStopsTheRecoveryAtTheFirstEntryThatIsGone(Kind kind, When when) throws Exception {
        Run run = new Run(kind);
        run.interrupt(when, () -> run.log.trim(run.written.get(TRIMMED)));

        assertThat(run.recover(false))
                .isInstanceOfSatisfying(
                        Outcome.Stopped.class,
                        stopped -> assertThat(stopped.cause())
                                .isInstanceOfSatisfying(
                                        LedgerLost.class,
                                        lost -> assertThat(lost.gap().first())
                                                .isEqualTo(run.written.get(run.applied.size()))));
        assertThat(run.applied).isEqualTo(run.written.subList(0, run.applied.size()));
    }

    @ParameterizedTest
    @MethodSource("ofProgramsAtAnyTime")
    void eachTrimmedEntryIsAppliedOrInAGap(Kind kind, When when) throws Exception {
        Run run = new Run(kind);
        run.interrupt(when, () -> run.log.trim(run.written.get(TRIMMED)));

        run.assertPartial(run.recover(true));
        assertThat(run.applied).containsAll(run.written.subList(TRIMMED + 1, run.written.size()));
    }

    @ParameterizedTest
    @MethodSource("ofProgramsAtAnyTime")
    void aTrimOfAppliedEntriesChangesNothing(Kind kind, When when) throws Exception {
        Run run = new Run(kind);
        run.interrupt(when, () -> run.log.trim(run.written.get(INTERRUPTED - 1)));

        run.assertComplete(run.recover(false));
    }

    @ParameterizedTest
    @EnumSource
    void aLostLedgerIsAGap(Kind kind) throws Exception {
        Run run = new Run(kind);
        run.log.lose(run.written.get(PER_LEDGER).ledgerId());

        run.assertPartial(run.recover(true));
        assertThat(run.applied).hasSize(run.written.size() - PER_LEDGER);
    }

    @ParameterizedTest
    @EnumSource
    void anotherWriterFencesAnOwnerAndLeavesAReaderItsEnd(Kind kind) throws Exception {
        Run run = new Run(kind);
        run.interrupt(When.BETWEEN_READS, run.log::takeOver);

        Outcome outcome = run.recover(false);

        if (kind == Kind.IN_MEMORY || kind == Kind.OWNED || kind == Kind.PLAIN_FENCED) {
            assertThat(outcome).isInstanceOfSatisfying(Outcome.Partial.class, partial -> {
                assertThat(partial.cause()).isInstanceOf(LogFenced.class);
                assertThat(partial.end()).isEmpty();
            });
        } else {
            run.assertComplete(outcome);
        }
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "PLAIN_FENCED")
    void theEndIsTrueAfterTheLogHasGrownBetweenAttempts(Kind kind) throws Exception {
        Run run = new Run(kind);
        List<LogPosition> added = new CopyOnWriteArrayList<>();
        run.interrupt(When.BETWEEN_ATTEMPTS, () -> added.addAll(run.log.append()));

        Outcome outcome = run.recover(false);

        if (run.applied.size() > run.written.size()) {
            run.written.addAll(added);
        }
        run.assertComplete(outcome);
    }

    @Test
    void fencedLedgersAreNotCompleteAfterTheirListHasGrownBetweenAttempts() throws Exception {
        Run run = new Run(Kind.PLAIN_FENCED);
        run.interrupt(When.BETWEEN_ATTEMPTS, run.log::append);

        assertThat(run.recover(false))
                .isInstanceOfSatisfying(
                        Outcome.Partial.class,
                        partial -> assertThat(partial.cause()).isInstanceOf(LogFenced.class));
    }

    @Test
    void aSkipFencesNoWriterThatHasComeSinceTheStop() throws Exception {
        Run run = new Run(Kind.PLAIN_FENCED);
        run.log.lose(run.written.get(PER_LEDGER).ledgerId());
        RecoveryService own = RecoveryService.of(ConfigFactory.load(), run.log.logs())
                .silent()
                .start();
        try {
            Outcome stopped =
                    Answers.of(own.recoverStoppingAtLoss(run.name, LogRecovery.of(run.name, run, ApprovedGaps.NONE)));
            WriteHandle later = ((ContractLog.Plain) run.log).addOpenLedger();

            assertThat(Answers.of(own.skip((Outcome.Stopped) stopped)))
                    .isInstanceOfSatisfying(
                            Outcome.Partial.class,
                            partial -> assertThat(partial.cause()).isInstanceOf(LogFenced.class));
            assertThat(later.append(new byte[1])).isZero();
        } finally {
            Answers.of(own.stop(Duration.ofSeconds(10)));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"OWNED", "APPLICATION", "AFTER_CURSOR", "OF_BROKER"})
    void anEntryThatTheCursorDeletesBetweenAttemptsIsApplied(Kind kind) throws Exception {
        Run run = new Run(kind);
        run.interrupt(When.BETWEEN_ATTEMPTS, () -> ((ContractLog.Managed) run.log).delete(run.written.get(TRIMMED)));

        run.assertComplete(run.recover(false));
    }

    @ParameterizedTest
    @EnumSource
    void aReaderGoesOnBehindTheCursorWhileTheLedgerExists(When when) throws Exception {
        Run run = new Run(Kind.AFTER_CURSOR);
        run.interrupt(when, () -> run.log.trim(run.written.get(INTERRUPTED + 2)));

        run.assertComplete(run.recover(false));
    }

    @ParameterizedTest
    @MethodSource("ofPrograms")
    void aMisspeltNameIsRefusedAndNotCreated(Kind kind) throws Exception {
        Run run = new Run(kind);
        String misspelt = run.name + "x";
        logsByName.put(misspelt, run.log.logs());

        assertThat(Answers.of(service.recoverAllowingSkips(misspelt, LogRecovery.of(misspelt, run))))
                .isInstanceOfSatisfying(
                        Outcome.Stopped.class,
                        stopped -> assertThat(stopped.cause())
                                .isInstanceOf(LogRefused.class)
                                .hasMessageContainingAll(misspelt, "does not exist"));
        Answers.failure(run.log.logs().open(misspelt, Set.of()), LogRefused.class);
        assertThat(Answers.of(bookKeeper.metadataStore().exists("/managed-ledgers/" + misspelt)))
                .isFalse();
    }

    @ParameterizedTest
    @EnumSource
    void aBrokersTrimIsNoLossAndMovesTheStart(When when) throws Exception {
        Run run = new Run(Kind.OF_BROKER);
        run.interrupt(when, () -> run.log.trim(run.written.get(TRIMMED)));

        Outcome outcome = run.recover(false);

        assertThat(run.applied).contains(run.written.get(TRIMMED + 1));
        run.written.subList(0, run.written.size() - run.applied.size()).clear();
        run.assertComplete(outcome);
    }

    static Stream<Arguments> ofProgramsAfterAnyEntry() {
        return ofPrograms()
                .flatMap(kind -> Stream.of(0, PER_LEDGER - 1, PER_LEDGER, TRIMMED, LEDGERS * PER_LEDGER - 2)
                        .map(entry -> Arguments.of(kind, entry)));
    }

    @ParameterizedTest
    @MethodSource("ofProgramsAfterAnyEntry")
    void aRecoveryStartsAfterAStoredPosition(Kind kind, int entry) throws Exception {
        Run run = new Run(kind);
        run.startAfter(entry);

        run.assertComplete(run.recover(false));
        assertThat(Answers.of(service.recoveries(Duration.ofSeconds(10)).find(run.name)))
                .hasValueSatisfying(
                        status -> assertThat(status.progress().expected()).isEqualTo(run.written.size()));
    }

    @ParameterizedTest
    @MethodSource("ofPrograms")
    void withNothingAfterThePositionNoEntryIsRead(Kind kind) throws Exception {
        Run run = new Run(kind);
        String end = run.last();
        run.startAfter(run.written.size() - 1);
        AtomicInteger reads = new AtomicInteger();
        logsByName.put(
                run.name,
                (name, abandoned) -> run.log.logs().open(name, abandoned).thenApply(log -> new ForwardingLog(log) {
                    @Override
                    public CompletionStage<LogBatch> read(LogPosition from, int maxEntries, int maxBytes) {
                        reads.incrementAndGet();
                        return log.read(from, maxEntries, maxBytes);
                    }
                }));

        assertThat(run.recover(false))
                .isInstanceOfSatisfying(
                        Outcome.Complete.class,
                        complete -> assertThat(complete.end()).contains(end));
        assertThat(run.applied).isEmpty();
        assertThat(reads).hasValue(0);
    }

    @ParameterizedTest
    @MethodSource("ofProgramsAtAnyTime")
    void thePositionHoldsForAllAttempts(Kind kind, When when) throws Exception {
        Run run = new Run(kind);
        run.interrupt(when, () -> {});
        run.startAfter(INTERRUPTED - 3);

        run.assertComplete(run.recover(false));
    }

    @ParameterizedTest
    @MethodSource("ofPrograms")
    void ledgersUpToThePositionMayBeTrimmedOrLost(Kind kind) throws Exception {
        Run trimmed = new Run(kind);
        trimmed.log.trim(trimmed.written.get(2 * PER_LEDGER - 1));
        trimmed.startAfter(2 * PER_LEDGER - 1);
        Run lost = new Run(kind);
        lost.log.lose(lost.written.get(0).ledgerId());
        lost.startAfter(PER_LEDGER);

        trimmed.assertComplete(trimmed.recover(false));
        lost.assertComplete(lost.recover(false));
    }

    @ParameterizedTest
    @MethodSource("ofPrograms")
    void theRestOfTheLostLedgerOfThePositionIsAGap(Kind kind) throws Exception {
        for (int ledger : List.of(1, LEDGERS - 1)) {
            Run run = new Run(kind);
            run.startAfter(ledger * PER_LEDGER + 2);
            LogPosition next = run.written.get(0);
            run.log.lose(next.ledgerId());

            Outcome.Stopped stopped = (Outcome.Stopped) run.recover(false);

            assertThat(stopped.cause())
                    .isInstanceOfSatisfying(
                            LedgerLost.class,
                            lost -> assertThat(lost.gap().first()).isEqualTo(next));
            assertThat(Answers.of(service.skip(stopped))).isInstanceOf(Outcome.Partial.class);
            assertThat(run.applied).isEqualTo(run.written.subList(PER_LEDGER - 3, run.written.size()));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"OWNED", "APPLICATION", "AFTER_CURSOR"})
    void aLostLastLedgerWithThePositionCanBeSkipped(Kind kind) throws Exception {
        Run run = new Run(kind);
        run.after = ((ContractLog.Managed) run.log).endWithOneEntry();
        run.log.lose(run.after.ledgerId());

        assertThat(run.recover(true)).isInstanceOf(Outcome.Partial.class);
        assertThat(run.applied).isEmpty();
    }

    @Test
    void aRequestThatWrapsOneWithAPositionAppliesNothing() throws Exception {
        record Wrapper(String logName, ApprovedGaps approved, LogRecovery request) implements LogRecovery {
            @Override
            public RecordHandler<?> records(StoreSettings settings) {
                return request.records(settings);
            }
        }
        Run run = new Run(Kind.IN_MEMORY);
        LogRecovery later = LogRecovery.of(run.name, run).after(run.written.get(3));

        assertThat(Answers.of(service.recoverStoppingAtLoss(run.name, new Wrapper(run.name, later.approved(), later))))
                .isInstanceOfSatisfying(
                        Outcome.Stopped.class,
                        stopped -> assertThat(stopped.cause()).hasMessageContaining("call after() last"));
        assertThat(run.applied).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("ofPrograms")
    void aPositionAfterTheEndIsRefused(Kind kind) throws Exception {
        Run run = new Run(kind);
        run.after = new LogPosition(Long.MAX_VALUE, 0);

        assertThat(run.recover(true))
                .isInstanceOfSatisfying(
                        Outcome.Stopped.class,
                        stopped -> assertThat(stopped.cause())
                                .isInstanceOf(LogRefused.class)
                                .hasMessageContaining("the log ends at " + run.last()));
    }

    private ContractLog create(Kind kind, String name) {
        ManagedLedgerConfig config = bookKeeper.config(PER_LEDGER);
        ReadSettings reads = ReadSettings.DEFAULT;
        ApplicationLogs application = new ApplicationLogs(writer.getMetaStore(), client, config, reads);
        return switch (kind) {
            case IN_MEMORY -> new ContractLog.InMemory(name, new InMemoryLogs());
            case OWNED -> managed(name, new ManagedLedgerLogs(writer, client, any -> config, reads), config);
            case APPLICATION -> managed(name, application, config);
            case AFTER_CURSOR -> managed(name, application.after(ManagedLedgerLogs.CURSOR), config);
            case PLAIN_FENCED -> new ContractLog.Plain(name, client, LastLedger.FENCE);
            case PLAIN_LEFT_OPEN -> new ContractLog.Plain(name, client, LastLedger.LEAVE_OPEN);
            case OF_BROKER -> managed(name, new ReadOnlyLogs(writer.getMetaStore(), client, config, reads), config);
        };
    }

    private ContractLog managed(String name, PendingAckLogs logs, ManagedLedgerConfig config) {
        return new ContractLog.Managed(name, logs, client, writer, other, config);
    }

    /** A written log, and what its recovery has handed over. */
    private final class Run implements RecordHandler<LogPosition> {
        private final String name = "log-" + names.incrementAndGet();
        private final ContractLog log;
        private final List<LogPosition> written = new ArrayList<>();
        private final List<LogPosition> applied = new CopyOnWriteArrayList<>();
        private final List<LogGap> gaps = new CopyOnWriteArrayList<>();
        private @Nullable LogPosition after;

        Run(Kind kind) throws Exception {
            log = create(kind, name);
            for (int i = 0; i < LEDGERS; i++) {
                written.addAll(log.append());
            }
            logsByName.put(name, log.logs());
        }

        void interrupt(When when, Executable change) {
            logsByName.put(name, new Interrupted(log.logs(), written.get(INTERRUPTED), when, change));
        }

        Outcome recover(boolean skips) {
            LogRecovery whole = LogRecovery.of(name, this);
            return Answers.of(service.recover(name, after == null ? whole : whole.after(after), skips));
        }

        /** Expects only the later entries from now on. */
        void startAfter(int entry) {
            after = written.get(entry);
            written.subList(0, entry + 1).clear();
        }

        void assertComplete(Outcome outcome) {
            assertThat(outcome)
                    .isInstanceOfSatisfying(
                            Outcome.Complete.class,
                            complete -> assertThat(complete.end()).contains(last()));
            assertThat(applied).isEqualTo(written);
        }

        void assertPartial(Outcome outcome) {
            assertThat(outcome).isInstanceOfSatisfying(Outcome.Partial.class, partial -> {
                assertThat(partial.gaps()).hasSameSizeAs(gaps);
                assertThat(partial.end()).contains(last());
            });
            assertThat(applied)
                    .isEqualTo(written.stream().filter(this::isOutsideGaps).toList());
        }

        private boolean isOutsideGaps(LogPosition entry) {
            return gaps.stream()
                    .allMatch(
                            gap -> gap.first().isAfter(entry) || !gap.resumeAt().isAfter(entry));
        }

        private String last() {
            return written.get(written.size() - 1).toString();
        }

        @Override
        public Decoder<LogPosition> decoder() {
            return LogEntry::position;
        }

        @Override
        public CompletionStage<Void> apply(List<LogPosition> records) {
            applied.addAll(records);
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public void onSkipped(LogGap gap) {
            gaps.add(gap);
        }

        @Override
        public void onOvertaken() {
            applied.clear();
        }
    }

    /** Makes a change before the first read from an entry, or fails those reads and makes it before the next open. */
    private static final class Interrupted implements PendingAckLogs {
        private final PendingAckLogs logs;
        private final LogPosition at;
        private final When when;
        private final Executable change;
        private final AtomicInteger opens = new AtomicInteger();
        private @Nullable CompletableFuture<Void> changed;

        Interrupted(PendingAckLogs logs, LogPosition at, When when, Executable change) {
            this.logs = logs;
            this.at = at;
            this.when = when;
            this.change = change;
        }

        @Override
        public CompletionStage<PendingAckLog> open(String name, Set<Long> abandoned) {
            return opens.incrementAndGet() == 1
                    ? logs.open(name, abandoned).thenApply(FirstInstance::new)
                    : changeOnce().thenCompose(done -> logs.open(name, abandoned));
        }

        private synchronized CompletableFuture<Void> changeOnce() {
            if (changed == null) {
                changed = CompletableFuture.runAsync(() -> {
                    try {
                        change.execute();
                    } catch (Throwable failure) {
                        throw new CompletionException(failure);
                    }
                });
            }
            return changed;
        }

        private final class FirstInstance extends ForwardingLog {

            FirstInstance(PendingAckLog log) {
                super(log);
            }

            @Override
            public CompletionStage<LogBatch> read(LogPosition from, int maxEntries, int maxBytes) {
                if (at.isAfter(from)) {
                    return log.read(from, Math.min(maxEntries, (int) (at.entryId() - from.entryId())), maxBytes);
                }
                return when == When.BETWEEN_READS
                        ? changeOnce().thenCompose(done -> log.read(from, maxEntries, maxBytes))
                        : CompletableFuture.failedFuture(new LogUnavailable("interrupted", null));
            }
        }
    }
}
