package io.ackrecovery.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.faults.Checker.Rule;
import io.ackrecovery.faults.Checker.Violation;
import java.util.Set;
import org.junit.jupiter.api.Test;

class LogCheckerTest {

    private static final String STARTED = "INFO PulsarService Starting Pulsar Broker service\n";
    private static final String ACTIVE = "INFO BrokerSupervision Ack Recovery is active\n";

    private static final String ABORT =
            "org.apache.pulsar.broker.transaction.pendingack.impl.PendingAckHandleImpl.abort(PendingAckHandleImpl.java:1)";
    private static final String FAILED_ABORT = """
            ERROR TransactionMetadataStoreService End transaction fail!
            java.util.concurrent.CompletionException: java.lang.NullPointerException
            \tat java.base/java.util.concurrent.CompletableFuture.encodeThrowable(CompletableFuture.java:315)
            Caused by: java.lang.NullPointerException: Cannot invoke "getKey()"
            \tat %s ~[pulsar-broker.jar:4.2.4]
            """.formatted(ABORT);

    @Test
    void aRepeatedExceptionInPulsarsTransactionsIsReportedOnce() {
        assertThat(check(STARTED + ACTIVE + FAILED_ABORT + FAILED_ABORT))
                .containsExactly(new Violation(
                        Rule.UNEXPECTED_EXCEPTION, "broker-1", "java.lang.NullPointerException at " + ABORT, null));
    }

    @Test
    void theExceptionsOfAStockBrokerDoNotCount() {
        assertThat(check(STARTED + FAILED_ABORT + STARTED + ACTIVE + STARTED + FAILED_ABORT))
                .isEmpty();
    }

    @Test
    void anExceptionInALibraryBelongsToItsCaller() {
        assertThat(check(ACTIVE + """
                        io.netty.util.IllegalReferenceCountException: refCnt: 0
                        \tat io.netty.buffer.AbstractByteBuf.release(AbstractByteBuf.java:1)
                        \tat plugin//io.ackrecovery.Reader.read(Reader.java:2)
                        \tat plugin//io.ackrecovery.Reader.run(Reader.java:3)
                        java.lang.NullPointerException
                        \tat java.base/java.util.Objects.requireNonNull(Objects.java:4)
                        \tat org.apache.pulsar.broker.namespace.OwnedBundle.unload(OwnedBundle.java:5)
                        \tat plugin//io.ackrecovery.Reader.close(Reader.java:6)
                        """))
                .extracting(Violation::detail)
                .containsExactly(
                        "io.netty.util.IllegalReferenceCountException at io.ackrecovery.Reader.read(Reader.java:2)");
    }

    @Test
    void aCommitToAClosedHandleIsAKnownDefect() {
        assertThat(check(ACTIVE + commitWithoutStore("lambda$commitTxn$0"))).isEmpty();
    }

    @Test
    void aQueuedCommitThatFindsNoStoreIsReported() {
        assertThat(check(ACTIVE + commitWithoutStore("lambda$addCommitTxnRequest$0")))
                .hasSize(1);
    }

    @Test
    void aTimeoutIsExpected() {
        assertThat(check(ACTIVE + """
                        java.util.concurrent.TimeoutException: no answer
                        \tat io.ackrecovery.Reader.read(Reader.java:2)
                        """)).isEmpty();
    }

    @Test
    void onlyTheLogThatHasLostALedgerMayStop() {
        assertThat(check(ACTIVE + """
                        ERROR RecoveryLogger Recovery stopped: id=public/default/persistent/damaged-sub__transaction_pending_ack, entries=2, cause=LedgerLost: ledger 4
                        ERROR RecoveryLogger Recovery stopped: id=in-0-single, entries=2, cause=EntryLost: ledger 5
                        """))
                .containsExactly(new Violation(Rule.NEEDLESS_STOP, "in-0-single", "cause=EntryLost: ledger 5", null));
    }

    private static String commitWithoutStore(String caller) {
        return """
                java.lang.NullPointerException: Cannot invoke "thenAccept()" because "this.pendingAckStoreFuture" is null
                \tat %1$s.internalCommitTxn(PendingAckHandleImpl.java:504)
                \tat %1$s.%2$s(PendingAckHandleImpl.java:564)
                """.formatted("org.apache.pulsar.broker.transaction.pendingack.impl.PendingAckHandleImpl", caller);
    }

    private static Set<Violation> check(String log) {
        return LogChecker.check("broker-1", log.lines());
    }
}
