package io.ackrecovery.pulsar.topics;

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
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class SnapshotScansTest {
    private static final Duration SHORT = Duration.ofMillis(200);
    private static final Duration LONG = Duration.ofMinutes(1);

    private final SnapshotScans scans = new SnapshotScans();
    private final List<CompletableFuture<Optional<SnapshotDamage>>> begun = new ArrayList<>();
    private final List<Runnable> progress = new ArrayList<>();

    @Test
    void concurrentCallersShareAScanAndNothingIsKept() {
        find("a");
        CompletableFuture<Optional<SnapshotDamage>> joined = find("a");
        find("b");
        begun.get(0).complete(Optional.empty());
        begun.get(1).completeExceptionally(new TimeoutException());
        assertThat(joined).isCompletedWithValue(Optional.empty());
        assertThat(begun).hasSize(2);
        find("a");
        find("b");
        assertThat(begun).hasSize(4);
    }

    @Test
    void aCallerAfterARepairDoesNotGetTheDamageOfAnEarlierScan() {
        Optional<SnapshotDamage> damage = Optional.of(new SnapshotDamage("a", SnapshotDamage.Part.MESSAGES, null));
        CompletableFuture<Optional<SnapshotDamage>> before = find("a");
        CompletableFuture<Optional<SnapshotDamage>> after = find("a");
        find("a");
        begun.get(0).complete(damage);
        begun.get(1).complete(Optional.empty());
        assertThat(before).isCompletedWithValue(damage);
        assertThat(after).isCompletedWithValue(Optional.empty());
        assertThat(begun).hasSize(2);
    }

    @Test
    void aLongScanKeepsItsLossForTheNextCaller() {
        SnapshotDamage loss =
                new SnapshotDamage("snapshots", SnapshotDamage.Part.MESSAGES, new LedgerLost("ledger 5", null, null));
        assertThat(load()).isEmpty();

        begun.get(0).complete(Optional.of(loss));

        assertThat(load()).contains(loss);
        assertThat(begun).hasSize(1);
        load();
        assertThat(begun).as("the snapshots may have been repaired").hasSize(2);
    }

    @Test
    void aScanWithoutProgressIsEndedAndReplaced() {
        load();
        load();

        assertThat(begun).hasSize(1);
        assertThatThrownBy(progress.get(0)::run).isInstanceOf(CancellationException.class);
        load();
        assertThat(begun).hasSize(2);
    }

    @Test
    void aFailedScanFailsADiagnosisButNoLoad() {
        SnapshotScans.Scan failing = onProgress -> CompletableFuture.failedFuture(new IllegalStateException());

        assertThat(scans.findNow("a", LONG, failing)).isCompletedExceptionally();
        assertThat(scans.findEventually("a", LONG, failing)).isCompletedWithValue(Optional.empty());
    }

    @Test
    void theTimeoutOfADiagnosisEndsItsScan() {
        assertThatThrownBy(scans.findNow("a", SHORT, this::scan)::join).hasCauseInstanceOf(TimeoutException.class);
        assertThatThrownBy(progress.get(0)::run).isInstanceOf(CancellationException.class);
    }

    private Optional<SnapshotDamage> load() {
        return scans.findEventually("a", SHORT, this::scan).join();
    }

    private CompletableFuture<Optional<SnapshotDamage>> find(String namespace) {
        return scans.findNow(namespace, LONG, this::scan);
    }

    private CompletableFuture<Optional<SnapshotDamage>> scan(Runnable onProgress) {
        progress.add(onProgress);
        onProgress.run();
        begun.add(new CompletableFuture<>());
        return begun.get(begun.size() - 1);
    }
}
