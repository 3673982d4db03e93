package io.ackrecovery.store;

import static io.ackrecovery.store.OwnLog.NAME;
import static io.ackrecovery.store.OwnLog.TIMEOUT;
import static io.ackrecovery.store.OwnLog.expect;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.ackrecovery.log.ApprovedGaps;
import io.ackrecovery.log.LedgerLost;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.LogRefused;
import io.ackrecovery.log.memory.Call;
import io.ackrecovery.log.memory.Fault;
import io.ackrecovery.store.preview.LossBook;
import io.ackrecovery.store.preview.OwnLogPreviews;
import io.ackrecovery.store.replay.RecordHandler;
import io.ackrecovery.supervisor.Recoveries;
import io.ackrecovery.supervisor.status.Gap;
import io.ackrecovery.supervisor.status.LossPreview;
import io.ackrecovery.supervisor.status.Outcome;
import io.ackrecovery.supervisor.status.Outcome.Complete;
import io.ackrecovery.supervisor.status.Outcome.Partial;
import io.ackrecovery.supervisor.status.Outcome.Refused;
import io.ackrecovery.supervisor.status.Outcome.Stopped;
import io.ackrecovery.supervisor.status.RecoveryLogger;
import io.ackrecovery.supervisor.status.RecoveryObserver;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** What a program can do after its own log has stopped. */
@SuppressWarnings("JdkObsolete") // Several threads use the StringBuffer.
class AfterStopTest {
    private final Logger logger = (Logger) LoggerFactory.getLogger(RecoveryLogger.class);
    private final ListAppender<ILoggingEvent> errors = new ListAppender<>();
    private final LossBook losses = new LossBook();
    private final OwnLog log = new OwnLog("", losses, "ab", "cd", "ef");
    private final RecoveryService service = log.service;
    private final StringBuffer applied = new StringBuffer();
    private volatile String poison = "";

    @BeforeEach
    void listen() {
        errors.start();
        logger.setLevel(Level.ERROR);
        logger.addAppender(errors);
    }

    @AfterEach
    void stop() {
        log.close();
        logger.detachAppender(errors);
        logger.setLevel(null);
    }

    @Test
    void aRetryGivesTheNextOutcome() {
        log.logs.deleteLedger(NAME, 2);
        Stopped first = expect(Stopped.class, log.recover(request(ApprovedGaps.NONE)));
        Stopped second = expect(Stopped.class, service.retry(first));
        log.logs.repair(NAME);

        expect(Complete.class, service.retry(second));

        assertThat(applied).hasToString("abcdef");
        assertThat(expect(Refused.class, service.retry(second)).reason()).endsWith("the phase is RECOVERED");
    }

    @Test
    void aLogThatWasEmptyIsNotCompleteAfterLaterEntriesWereTrimmed() {
        log.logs.trim(NAME, log.logs.append(NAME, new byte[] {'g'}));
        log.logs.on(NAME, Call.CONFIRM, 1, Fault.fail(new LogRefused("no owner", null)));
        Stopped stopped = expect(Stopped.class, log.recover(request(ApprovedGaps.NONE)));
        log.logs.roll(NAME);
        LogPosition trimmed = log.logs.append(NAME, new byte[] {'h'});
        log.logs.roll(NAME);
        log.logs.append(NAME, new byte[] {'i'});
        log.logs.trim(NAME, trimmed);

        assertThat(expect(Stopped.class, service.retry(stopped)).cause()).isInstanceOf(LedgerLost.class);
    }

    @Test
    void aSkipTakesOnlyItsOwnStopEvenIfTheNextOneHasTheSameText() {
        poison = "cd";
        Stopped first = expect(Stopped.class, log.recover(request(ApprovedGaps.NONE)));
        Stopped second = expect(Stopped.class, service.skip(first));
        assertThat(second.cause()).hasToString(first.cause().toString());

        assertThat(expect(Refused.class, service.skip(first)).reason()).contains("has stopped again");

        assertThat(expect(Partial.class, service.skip(second)).gaps())
                .containsExactly(new Gap("entry 2:0", 1), new Gap("entry 2:1", 1));
        assertThat(applied).hasToString("abef");
        assertThat(errors.list).hasSize(2).allMatch(line -> line.toString().endsWith(". Retry or skip it"));
    }

    @Test
    void storedSkipsLetTheNextRecoveryPassExactlyTheSameLosses() {
        poison = "f";
        damage(log);
        LogRecovery request = request(ApprovedGaps.NONE);
        CompletionStage<Outcome> outcome = log.recover(request);
        for (int stops = 0; stops < 3; stops++) {
            outcome = service.skip(expect(Stopped.class, outcome));
        }
        List<Gap> gaps = expect(Partial.class, outcome).gaps();
        String stored = request.approved().toText();

        applied.setLength(0);
        try (OwnLog again = new OwnLog("", losses, "ab", "cd", "ef")) {
            damage(again);
            assertThat(expect(Partial.class, again.recover(request(ApprovedGaps.parse(stored))))
                            .gaps())
                    .isEqualTo(gaps);
        }
        assertThat(applied).hasToString("be");
        try (OwnLog worse = new OwnLog("", losses, "ab", "cd", "ef")) {
            damage(worse);
            worse.logs.loseEntry(NAME, new LogPosition(1, 1));
            expect(Stopped.class, worse.recover(request(ApprovedGaps.parse(stored))));
        }
    }

    @Test
    void aLogInMemoryDoesNotRememberWhatTheProgramHasNotStored() {
        log.logs.deleteLedger(NAME, 2);
        expect(Partial.class, service.skip(expect(Stopped.class, log.recover(request(ApprovedGaps.NONE)))));
        assertThat(service.recoveries(TIMEOUT).close(NAME)).succeedsWithin(TIMEOUT);

        expect(Stopped.class, log.recover(request(ApprovedGaps.NONE)));
    }

    @Test
    void aSkipOfAnOperatorIsInTheRequestWhenTheObserversGetTheOutcome() {
        LogRecovery request = request(ApprovedGaps.NONE);
        CompletableFuture<String> stored = new CompletableFuture<>();
        RecoveryObserver storing = new RecoveryObserver() {
            @Override
            public void ended(String id, Outcome outcome, int attempts, Duration took) {
                if (outcome instanceof Partial) {
                    stored.complete(request.approved().toText());
                }
            }
        };
        try (OwnLog observed = new OwnLog("", storing, "ab", "cd", "ef")) {
            observed.logs.deleteLedger(NAME, 2);
            expect(Stopped.class, observed.recover(request));
            Recoveries recoveries = observed.service.recoveries(TIMEOUT);

            recoveries
                    .find(NAME)
                    .thenCompose(
                            status -> recoveries.skip(NAME, status.orElseThrow().lastCause()));

            assertThat(stored).succeedsWithin(TIMEOUT).isEqualTo("1 2");
        }
    }

    @Test
    void theLogOffersNoSkipThatWouldBeRefused() {
        log.logs.on(NAME, Call.OPEN, 1, Fault.fail(new LogRefused("wrong password", null)));
        Stopped stopped = expect(Stopped.class, log.recover(request(ApprovedGaps.NONE)));

        assertThat(errors.list).singleElement().asString().endsWith("password. Correct the cause, and retry it");
        assertThat(expect(Refused.class, service.skip(stopped)).reason()).contains("cannot be skipped");
        expect(Complete.class, service.retry(stopped));
    }

    @Test
    void theLogOffersNoRetryThatWouldBeRefused() {
        RecordHandler<String> broken = RecordHandler.of(OwnLog::decode, letter -> {
            throw new IllegalStateException("no row");
        });
        Stopped stopped = expect(Stopped.class, log.recover(LogRecovery.of(NAME, broken)));

        assertThat(errors.list)
                .singleElement()
                .asString()
                .endsWith(". Close it, and start a new recovery with a new target");
        expect(Refused.class, service.retry(stopped));
        expect(Refused.class, service.skip(stopped));
        expect(Complete.class, log.recover(request(ApprovedGaps.NONE)));
    }

    @Test
    void aStoppedRecoveryWhoseTargetHasEntriesKeepsItsIdUntilItIsClosed() {
        poison = "c";
        LogRecovery request = request(ApprovedGaps.NONE);
        Stopped stopped = expect(Stopped.class, log.recover(request));
        poison = "";

        assertThat(expect(Refused.class, log.recover(request)).reason()).endsWith("with a new target");
        expect(Complete.class, service.retry(stopped));
        assertThat(applied).hasToString("abcdef");
    }

    @Test
    void aRequestWithoutSkipsTellsWhatItsRecoveryHasSkipped() {
        log.logs.deleteLedger(NAME, 2);
        LogRecovery first = LogRecovery.of(NAME, RecordHandler.of(OwnLog::decode, this::apply));
        expect(Partial.class, service.skip(expect(Stopped.class, log.recover(first))));
        assertThat(first.approved().toText()).isEqualTo("1 2");
        assertThat(service.recoveries(TIMEOUT).close(NAME)).succeedsWithin(TIMEOUT);

        LogRecovery second = LogRecovery.of(NAME, RecordHandler.of(OwnLog::decode, this::apply));
        expect(Partial.class, log.recover(second));
        assertThat(second.approved()).as("the log has kept the skip").isEqualTo(first.approved());
    }

    @Test
    void aSkipIsInTheRequestAlthoughTheLogDoesNotOpenAfterIt() {
        log.logs.deleteLedger(NAME, 2);
        log.logs.on(NAME, Call.OPEN, 2, Fault.fail(new LogRefused("wrong password", null)));
        LogRecovery request = request(ApprovedGaps.NONE);

        Stopped stopped = expect(Stopped.class, service.skip(expect(Stopped.class, log.recover(request))));

        assertThat(stopped.gaps()).hasSize(1);
        assertThat(request.approved().toText()).isEqualTo("1 2");
    }

    @Test
    void aCloseAnswersARetry() {
        poison = "a";
        Stopped stopped = expect(Stopped.class, log.recover(request(ApprovedGaps.NONE)));
        log.logs.faults((name, call, nth) -> call == Call.READ ? Fault.stall() : Fault.none());
        CompletionStage<Outcome> next = service.retry(stopped);

        assertThat(service.recoveries(TIMEOUT).close(NAME)).succeedsWithin(TIMEOUT);

        expect(Outcome.Closed.class, next);
        assertThat(expect(Refused.class, service.skip(stopped)).reason()).isEqualTo("no such recovery");
    }

    @Test
    void thePreviewNamesTheEntriesAndNothingOfPulsar() {
        log.logs.deleteLedger(NAME, 2);
        expect(Stopped.class, log.recover(request(ApprovedGaps.NONE)));

        assertThat(new OwnLogPreviews(losses).of(NAME))
                .isCompletedWithValue(Optional.of(new LossPreview(
                        new Gap("ledger 2 from entry 0", 2),
                        List.of(),
                        0,
                        List.of("The program goes on without the records of these entries."))));
    }

    private static void damage(OwnLog own) {
        own.logs.loseEntry(NAME, new LogPosition(1, 0));
        own.logs.deleteLedger(NAME, 2);
    }

    private LogRecovery request(ApprovedGaps skips) {
        return LogRecovery.of(NAME, RecordHandler.of(OwnLog::decode, this::apply), skips);
    }

    private void apply(String letter) throws SQLException {
        if (poison.contains(letter)) {
            throw new SQLException("constraint violated");
        }
        applied.append(letter);
    }
}
