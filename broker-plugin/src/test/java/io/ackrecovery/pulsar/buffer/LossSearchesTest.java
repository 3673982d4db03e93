package io.ackrecovery.pulsar.buffer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ackrecovery.log.LedgerLost;
import io.ackrecovery.log.bookkeeper.SnapshotDamage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class LossSearchesTest {

    private final LossSearches searches = new LossSearches();
    private final CompletableFuture<Optional<SnapshotDamage>> scanned = new CompletableFuture<>();
    private final List<Runnable> scans = new ArrayList<>();

    @Test
    void aLongSearchKeepsItsLossForTheNextCaller() {
        SnapshotDamage loss =
                new SnapshotDamage("snapshots", SnapshotDamage.Part.MESSAGES, new LedgerLost("ledger 5", null, null));
        assertThat(find()).isEmpty();

        scanned.complete(Optional.of(loss));

        assertThat(find()).contains(loss);
        assertThat(scans).hasSize(1);
        find();
        assertThat(scans).as("the snapshots may have been repaired").hasSize(2);
    }

    @Test
    void aSearchWithoutProgressIsEndedAndReplaced() {
        find();
        find();

        assertThat(scans).hasSize(1);
        assertThatThrownBy(scans.get(0)::run).isInstanceOf(CancellationException.class);
        find();
        assertThat(scans).hasSize(2);
    }

    private Optional<SnapshotDamage> find() {
        return searches.find("t/n", Duration.ofMillis(200), onProgress -> {
                    scans.add(onProgress);
                    onProgress.run();
                    return scanned;
                })
                .join();
    }
}
