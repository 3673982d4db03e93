package io.ackrecovery.pulsar.buffer;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.log.LedgerLost;
import io.ackrecovery.log.bookkeeper.SnapshotDamage;
import io.ackrecovery.log.bookkeeper.SnapshotDamage.Part;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class KnownDamageTest {

    private final CompletableFuture<Set<String>> scan = new CompletableFuture<>();
    private final KnownDamage known = known(Part.MESSAGES, scan);

    @Test
    void aReaderThatCanWorkIsAsked() {
        assertThat(known.stopsReader("old", false)).isFalse();
        scan.complete(Set.of("indexed"));

        assertThat(known.stopsReader("old", false)).isTrue();
        assertThat(known.stopsReader("old", true)).isFalse();
        assertThat(known.stopsReader("indexed", false)).isFalse();
        assertThat(known(Part.LAST_LEDGER, scan).stopsReader("old", false)).isFalse();
    }

    @Test
    void onlyAFailedScanIsRepeated() {
        KnownDamage later = known(Part.MESSAGES, new CompletableFuture<>());
        assertThat(known.updatedBy(later).spared()).isSameAs(scan);
        scan.completeExceptionally(new TimeoutException());

        assertThat(known.stopsReader("old", false)).isFalse();
        assertThat(known.updatedBy(later)).isSameAs(later);
    }

    private static KnownDamage known(Part part, CompletableFuture<Set<String>> spared) {
        return new KnownDamage(new SnapshotDamage("snapshots", part, new LedgerLost("ledger 5", null, null)), spared);
    }
}
