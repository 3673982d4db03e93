package io.ackrecovery.log.bookkeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.log.Answers;
import io.ackrecovery.log.ApprovedGaps;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.log.ObjectMissing;
import io.ackrecovery.log.PendingAckLog;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.stream.Stream;
import org.apache.bookkeeper.client.BKException;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.mledger.LedgerOffloader;
import org.apache.bookkeeper.mledger.ManagedLedgerConfig;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Failures of the offloader while reading a ledger that is only in tiered storage. */
class OffloaderFailureTest {
    private static final String LOG = "tenant/ns/persistent/offloaded";

    @AutoClose
    private static final RealLogs logs = RealLogs.start();

    private static final MemoryOffloader offloader = new MemoryOffloader();
    private static final ManagedLedgerConfig config = logs.config();
    private static List<LogPosition> written;

    @BeforeAll
    static void offload() throws Exception {
        config.setLedgerOffloader(offloader);
        written = logs.write(LOG, 2, 10, config);
        try (Writer writer = new Writer(logs.factory, LOG, config)) {
            writer.managedLedger().offloadPrefix(Positions.toManagedLedger(writer.append(new byte[100])));
        }
        logs.client.deleteLedger(written.get(0).ledgerId());
    }

    @Nested
    class Contract extends OffloaderContract {
        @Override
        protected LedgerOffloader offloader() {
            return offloader;
        }

        @Override
        protected BookKeeper client() {
            return logs.client;
        }
    }

    /** The name of the exception in jclouds. Only the class loader of the offloader has the original class. */
    private static final class KeyNotFoundException extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    static Stream<Throwable> missingObjects() {
        return Stream.of(
                new KeyNotFoundException(),
                new IOException("cannot read from the store", new KeyNotFoundException()),
                new FileNotFoundException("text"),
                new NoSuchFileException("text"),
                new BKException.BKNoSuchLedgerExistsException());
    }

    static Stream<Throwable> transientFailures() {
        return Stream.of(
                new IllegalStateException("503 Service Unavailable"),
                new BKException.BKUnexpectedConditionException(),
                new BKException.BKIncorrectParameterException(),
                new NoClassDefFoundError("text"));
    }

    @ParameterizedTest
    @MethodSource("missingObjects")
    void aMissingObjectIsNamedWithItsBucket(Throwable failure) {
        PendingAckLog log = logs.open(LOG, config, RealLogs.READS);
        offloader.failure = failure;
        try {
            ObjectMissing missing = Answers.failure(log.read(written.get(0), 1, 1_000), ObjectMissing.class);
            assertThat(missing).hasMessageEndingWith("in tiered-storage/ledgers: object not found");
            assertThat(missing).rootCause().as("which findings quote").isNotInstanceOf(BKException.class);
            assertThat(ApprovedGaps.of(missing).toText())
                    .as("as earlier releases have stored its skip")
                    .isEqualTo("1 " + written.get(0).ledgerId());
        } finally {
            offloader.failure = null;
            Answers.of(log.close());
        }
    }

    @ParameterizedTest
    @MethodSource("transientFailures")
    void otherFailuresAreUnavailable(Throwable failure) {
        PendingAckLog log = logs.open(LOG, config, RealLogs.READS);
        offloader.failure = failure;
        try {
            Answers.failure(log.read(written.get(0), 1, 1_000), LogUnavailable.class);
        } finally {
            offloader.failure = null;
        }

        assertThat(Answers.positions(Answers.readAll(log))).startsWith(written.get(0));
        Answers.of(log.close());
    }

    @Test
    void aFailedReadIsUnavailable() {
        PendingAckLog log = logs.open(LOG, config, RealLogs.READS);
        offloader.readFailure = new IllegalStateException("503 Service Unavailable");
        try {
            Answers.failure(log.read(written.get(0), 1, 1_000), LogUnavailable.class);
        } finally {
            offloader.readFailure = null;
        }

        assertThat(Answers.positions(Answers.readAll(log))).startsWith(written.get(0));
        Answers.of(log.close());
    }
}
