package io.ackrecovery.pulsar.diagnose;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.log.bookkeeper.SnapshotDamage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class SnapshotScansTest {

    private final SnapshotScans scans = new SnapshotScans();
    private final List<CompletableFuture<Optional<SnapshotDamage>>> begun = new ArrayList<>();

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

    private CompletableFuture<Optional<SnapshotDamage>> find(String namespace) {
        return scans.find(namespace, () -> {
            begun.add(new CompletableFuture<>());
            return begun.get(begun.size() - 1);
        });
    }
}
