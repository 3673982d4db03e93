package io.ackrecovery.it.support;

import java.lang.reflect.Field;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.bookkeeper.mledger.Position;
import org.apache.bookkeeper.mledger.impl.AckSetStateUtil;
import org.apache.commons.lang3.tuple.Pair;
import org.apache.pulsar.broker.service.persistent.PersistentSubscription;
import org.apache.pulsar.broker.transaction.pendingack.impl.PendingAckHandleImpl;

/**
 * A broker's state of a subscription's transactional acknowledgements, as text that can be compared.
 *
 * @param ready whether the handle became ready
 * @param cumulative transaction and position of the cumulative acknowledgement
 * @param byTransaction acknowledged positions of each transaction
 * @param byPosition pending acknowledgements of each position, except those that are acknowledged: the handle removes them later
 * @param acknowledged state of each message in the subscription's cursor
 */
public record HandleState(
        boolean ready,
        String cumulative,
        Map<String, List<String>> byTransaction,
        List<String> byPosition,
        List<String> acknowledged) {

    /** Waits until the handle has replayed its log. */
    public static HandleState of(PendingAckHandleImpl handle, PersistentSubscription subscription, List<Position> topic)
            throws Exception {
        boolean ready = handle.pendingAckHandleFuture()
                .thenApply(done -> true)
                .exceptionally(failure -> false)
                .get(Pause.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        Pair<?, ?> cumulative = (Pair<?, ?>) field(handle, "cumulativeAckOfTransaction");
        Map<?, ?> byTransaction = (Map<?, ?>) field(handle, "individualAckOfTransaction");
        return new HandleState(
                ready,
                cumulative == null ? "" : cumulative.getKey() + " " + text((Position) cumulative.getValue()),
                byTransaction == null ? Map.of() : positions(byTransaction),
                handle.getIndividualAckPositions() == null
                        ? List.of()
                        : handle.getIndividualAckPositions().values().stream()
                                .filter(held -> !subscription.getCursor().isMessageDeleted(held.getLeft()))
                                .map(held -> text(held.getLeft()) + " of " + held.getRight())
                                .toList(),
                acknowledged(subscription.getCursor(), topic));
    }

    private static Map<String, List<String>> positions(Map<?, ?> byTransaction) {
        Map<String, List<String>> positions = new TreeMap<>();
        byTransaction.forEach((txn, held) -> positions.put(
                txn.toString(),
                ((Map<?, ?>) held)
                        .values().stream()
                                .map(position -> text((Position) position))
                                .sorted()
                                .toList()));
        return positions;
    }

    /** Ignores the ack set of a fully acknowledged batch: it has no meaning, and the cursor removes it later. */
    private static List<String> acknowledged(ManagedCursor cursor, List<Position> topic) {
        return topic.stream()
                .map(position -> position
                        + (cursor.isMessageDeleted(position)
                                ? " acknowledged"
                                : " " + Arrays.toString(cursor.getBatchPositionAckSet(position))))
                .toList();
    }

    private static String text(Position position) {
        return position + " " + Arrays.toString(AckSetStateUtil.getAckSetArrayOrNull(position));
    }

    private static Object field(PendingAckHandleImpl handle, String name) throws ReflectiveOperationException {
        Field field = PendingAckHandleImpl.class.getDeclaredField(name);
        field.setAccessible(true);
        return field.get(handle);
    }
}
