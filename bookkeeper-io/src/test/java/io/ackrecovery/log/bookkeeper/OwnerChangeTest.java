package io.ackrecovery.log.bookkeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.log.Answers;
import io.ackrecovery.log.LogException;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.log.PendingAckLog;
import java.util.List;
import java.util.Set;
import org.apache.bookkeeper.mledger.ManagedLedgerException.BadVersionException;
import org.apache.bookkeeper.mledger.impl.ManagedLedgerFactoryImpl;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Two successive owners of one log. */
class OwnerChangeTest {

    @AutoClose
    private static final RealLogs logs = RealLogs.start();

    private static PendingAckLog open(String name) throws Exception {
        ManagedLedgerFactoryImpl factory = logs.bookKeeper.newManagedLedgerFactory(logs.client);
        return Answers.of(
                new ManagedLedgerLogs(factory, logs.client, log -> logs.config(), RealLogs.READS).open(name, Set.of()));
    }

    /** The earlier owner writes the metadata of the cursor on closing, after the later owner has read it. */
    @Test
    void canRetryATrimAfterAVersionConflict() throws Exception {
        String name = "tenant/ns/persistent/trimmed";
        List<LogPosition> written = logs.write(name, 2, 10);
        PendingAckLog earlier = open(name);
        PendingAckLog later = logs.open(name);
        Answers.failure(earlier.close(), LogException.class);

        LogUnavailable first = Answers.failure(later.trim(written.get(5)), LogUnavailable.class);
        Cursors.createLedgers(logs.factory, name);
        Answers.of(later.trim(written.get(5)));

        assertThat(first).hasCauseInstanceOf(BadVersionException.class);
        Answers.of(later.close());
        assertThat(open(name).first()).isEqualTo(written.get(6));
    }
}
