package io.ackrecovery.store;

import static io.ackrecovery.store.OwnLog.NAME;
import static io.ackrecovery.store.OwnLog.TIMEOUT;
import static io.ackrecovery.store.OwnLog.expect;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.ackrecovery.log.LogRefused;
import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.log.PendingAckLogs;
import io.ackrecovery.log.bookkeeper.ManagedLedgerLogs;
import io.ackrecovery.log.bookkeeper.PlainLedgerLogs;
import io.ackrecovery.log.bookkeeper.PlainLedgerLogs.LastLedger;
import io.ackrecovery.log.bookkeeper.ReadSettings;
import io.ackrecovery.log.embedded.EmbeddedBookKeeper;
import io.ackrecovery.store.replay.RecordHandler;
import io.ackrecovery.supervisor.policy.FailurePolicy;
import io.ackrecovery.supervisor.policy.Rule;
import io.ackrecovery.supervisor.status.Outcome;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.client.api.DigestType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A function that the program has passed to its logs throws once. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ProgramFunctionsTest {
    private static final FailurePolicy STANDARD = PendingAckFailurePolicy.standard();

    private final EmbeddedBookKeeper bookKeeper =
            EmbeddedBookKeeper.builder().bookies(1).start();
    private final BookKeeper client = bookKeeper.newClient();
    private final RuntimeException unknown = new IllegalStateException("the catalog is away");
    private final TimeoutException timeout = new TimeoutException("the catalog is slow");
    private RecoveryService service;

    ProgramFunctionsTest() throws LogUnavailable {}

    @AfterEach
    void stopService() {
        assertThat(service.stop(TIMEOUT)).succeedsWithin(TIMEOUT);
    }

    @AfterAll
    void stopBookies() {
        bookKeeper.close();
    }

    /** The first call is for the open, and the second for the check of the owner at the end. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void theRowOfItsExceptionApplies(int failingCall) {
        FailurePolicy policy = STANDARD.with(IllegalStateException.class, Rule.restart(), "it returns");

        expect(Outcome.Complete.class, recover(policy, listFailing(failingCall, unknown)));
    }

    @Test
    void theRowAlsoAppliesToTheFunctionThatConfiguresManagedLedgers() throws LogUnavailable {
        AtomicInteger calls = new AtomicInteger();
        ManagedLedgerLogs logs = new ManagedLedgerLogs(
                bookKeeper.newManagedLedgerFactory(client),
                client,
                name -> {
                    if (calls.incrementAndGet() == 1) {
                        throw unknown;
                    }
                    return bookKeeper.config(10);
                },
                ReadSettings.DEFAULT);
        FailurePolicy policy = STANDARD.with(IllegalStateException.class, Rule.restart(), "it returns");

        expect(Outcome.Complete.class, recover(policy, logs.creatingMissing()));
    }

    @Test
    void itsRowOverrulesTheClassification() {
        FailurePolicy policy = STANDARD.with(TimeoutException.class, Rule.stop(), "must not wait");

        Outcome.Stopped stopped =
                expect(Outcome.Stopped.class, recover(policy, listFailing(1, new CompletionException(timeout))));

        assertThat(stopped.cause()).isSameAs(timeout);
        expect(Outcome.Complete.class, service.retry(stopped));
    }

    @Test
    void withoutARowATimeoutIsRetried() {
        expect(Outcome.Complete.class, recover(STANDARD, listFailing(1, new CompletionException(timeout))));
    }

    @Test
    void withoutARowAnUnknownExceptionStops() {
        Outcome.Stopped stopped = expect(Outcome.Stopped.class, recover(STANDARD, listFailing(1, unknown)));

        assertThat(stopped.cause()).isInstanceOf(LogRefused.class).cause().isSameAs(unknown);
    }

    private PendingAckLogs listFailing(int failingCall, RuntimeException failure) {
        AtomicInteger calls = new AtomicInteger();
        return new PlainLedgerLogs(client, DigestType.CRC32C, new byte[0], LastLedger.FENCE, name -> {
            if (calls.incrementAndGet() == failingCall) {
                throw failure;
            }
            return List.of();
        });
    }

    private CompletionStage<Outcome> recover(FailurePolicy policy, PendingAckLogs logs) {
        service = RecoveryService.of(ConfigFactory.load(), logs).policy(policy).start();
        return service.recoverStoppingAtLoss(
                NAME, LogRecovery.of(NAME, RecordHandler.of(OwnLog::decode, letter -> {})));
    }
}
