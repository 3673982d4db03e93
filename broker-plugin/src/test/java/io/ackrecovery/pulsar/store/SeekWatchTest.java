package io.ackrecovery.pulsar.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.bookkeeper.LogParts;
import io.ackrecovery.store.checkpoint.Checkpoint;
import io.ackrecovery.store.checkpoint.Checkpoints;
import java.lang.reflect.Proxy;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.bookkeeper.mledger.ManagedCursorMXBean;
import org.apache.bookkeeper.mledger.Position;
import org.apache.bookkeeper.mledger.PositionFactory;
import org.junit.jupiter.api.Test;

class SeekWatchTest {

    private static final Checkpoint.Result SHORTENED = new Checkpoint.Result(new LogPosition(1, 0), 1, 0, "");

    private Position markDelete = PositionFactory.create(1, 9);

    @Test
    void aCheckpointThatBeganBeforeTheLastSeekIsNotEnough() {
        SeekWatch watch = watch();
        markDelete = PositionFactory.create(1, 5);
        assertThat(watch.check()).isTrue();
        long first = watch.noticed();
        markDelete = PositionFactory.create(1, 2);
        watch.check();

        watch.ended(SHORTENED, first);
        assertThat(watch.check()).isTrue();
        watch.ended(SHORTENED, watch.noticed());
        assertThat(watch.check()).isFalse();
    }

    private SeekWatch watch() {
        CheckpointedHandle log =
                new CheckpointedHandle(null, cursor(), new LogParts(null, cursor(), null, null, null), null);
        Checkpoints checkpoints = new Checkpoints(log, Runnable::run);
        checkpoints.replayed();
        return new SeekWatch(checkpoints, log, new LogGrowth(log));
    }

    /** A cursor at {@link #markDelete} with a backlog, which never stores itself. */
    private ManagedCursor cursor() {
        ClassLoader loader = getClass().getClassLoader();
        Object stats = Proxy.newProxyInstance(
                loader, new Class<?>[] {ManagedCursorMXBean.class}, (proxy, method, arguments) -> 0L);
        return (ManagedCursor) Proxy.newProxyInstance(
                loader, new Class<?>[] {ManagedCursor.class}, (proxy, method, arguments) -> switch (method.getName()) {
                    case "getMarkDeletedPosition", "getPersistentMarkDeletedPosition" -> markDelete;
                    case "isMessageDeleted" -> markDelete.compareTo((Position) arguments[0]) >= 0;
                    case "getNumberOfEntriesInBacklog" -> 1L;
                    case "getStats" -> stats;
                    default -> null;
                });
    }
}
