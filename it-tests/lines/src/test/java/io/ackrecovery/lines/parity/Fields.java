package io.ackrecovery.lines.parity;

import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.bookkeeper.mledger.Position;
import org.apache.bookkeeper.mledger.impl.AckSetStateUtil;
import org.apache.commons.lang3.reflect.FieldUtils;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.transaction.coordinator.impl.MLTransactionSequenceIdGenerator;

/**
 * Reads by reflection every field that Pulsar declares in an object, and in the objects that it refers to. The result
 * maps a path such as {@code store.maxIndexLag} to a text that is equal in two brokers if the state is.
 */
final class Fields {

    /** Services of the broker, and objects that are read under a name of their own. Only their presence counts. */
    private static final Pattern REFERENCES = Pattern.compile(
            ".*(Service|Provider|Executor|Config|Configuration|BookKeeper|LedgerHandle|ManagedLedger(Factory)?Impl"
                    + "|Writer|MXBeanImpl|HandleStatsImpl|Attributes|Backoff|PersistentTopic|(Persistent|Compactor)Subscription"
                    + "|ManagedCursorImpl|PendingAckHandleImpl|TransactionBuffer|ProcessorImpl|MLTransactionLogImpl"
                    + "|Policies|Replicator|Deduplication|Limiter(Impl)?|Logger|Metrics|ExpiryMonitor|\\$\\$Lambda.*)");

    private final long lastStoredLedger;
    private final SortedMap<String, String> values = new TreeMap<>();
    private final Set<Object> parents = Collections.newSetFromMap(new IdentityHashMap<>());

    /** @param lastStoredLedger later ledgers have other ids in each broker */
    Fields(long lastStoredLedger) {
        this.lastStoredLedger = lastStoredLedger;
    }

    SortedMap<String, String> values() {
        return values;
    }

    /** Returns a field of the object's class or of a superclass. */
    static Object get(Object owner, String name) {
        return read(FieldUtils.getField(owner.getClass(), name, true), owner);
    }

    Fields add(String path, Object object) {
        collect(path + ".", object, values);
        return this;
    }

    private void collect(String prefix, Object object, Map<String, String> into) {
        parents.add(object);
        for (Field field : FieldUtils.getAllFields(object.getClass())) {
            if (isPulsars(field.getDeclaringClass()) && !Modifier.isStatic(field.getModifiers())) {
                Object value = read(field, object);
                String path = prefix + field.getName();
                simpleText(value).ifPresentOrElse(text -> into.put(path, text), () -> collect(path + ".", value, into));
            }
        }
        parents.remove(object);
    }

    private static boolean isPulsars(Class<?> type) {
        return type.getName().startsWith("org.apache.") && !type.getSimpleName().equals("SupervisedTransactionBuffer");
    }

    private static Object read(Field field, Object owner) {
        try {
            return FieldUtils.readField(field, owner, true);
        } catch (IllegalAccessException impossible) {
            throw new LinkageError("cannot read " + field, impossible);
        }
    }

    private String text(Object value) {
        return simpleText(value).orElseGet(() -> {
            Map<String, String> fields = new TreeMap<>();
            collect("", value, fields);
            return fields.toString();
        });
    }

    /** Empty for an object whose fields must be read. */
    private Optional<String> simpleText(Object value) {
        return scalar(value).or(() -> container(value)).or(() -> {
            Class<?> type = value.getClass();
            // The plug-in extends the counter of a coordinator.
            boolean isRead = (isPulsars(type) || value instanceof MLTransactionSequenceIdGenerator)
                    && !parents.contains(value)
                    && !REFERENCES.matcher(type.getName()).matches();
            return isRead ? Optional.empty() : Optional.of("present");
        });
    }

    private Optional<String> scalar(Object value) {
        if (value instanceof Position position) {
            boolean isNew = position.getLedgerId() > lastStoredLedger && position.getLedgerId() < Long.MAX_VALUE;
            long[] ackSet = AckSetStateUtil.getAckSetArrayOrNull(position);
            return Optional.of((isNew ? "new" : position.getLedgerId()) + ":" + position.getEntryId()
                    + (ackSet == null ? "" : Arrays.toString(ackSet)));
        }
        if (value instanceof Number number) {
            // Pulsar 5.0 keeps a flag in the sign of a time.
            double fromNow = Math.abs(number.doubleValue()) - System.currentTimeMillis();
            return Optional.of(Math.abs(fromNow) < TimeUnit.DAYS.toMillis(1) ? "a time" : number.toString());
        }
        if (value instanceof CompletableFuture<?> future) {
            return Optional.of(future.isCompletedExceptionally() ? "failed" : future.isDone() ? "done" : "pending");
        }
        if (value instanceof Semaphore semaphore) {
            return Optional.of(semaphore.availablePermits() + " permits");
        }
        boolean printsItself = value == null
                || Stream.of(String.class, Boolean.class, AtomicBoolean.class, Enum.class, BitSet.class, TxnID.class)
                        .anyMatch(type -> type.isInstance(value))
                || value.getClass().getSimpleName().contains("RangeSet");
        return printsItself ? Optional.of(String.valueOf(value)) : Optional.empty();
    }

    private Optional<String> container(Object value) {
        if (value instanceof AtomicReference<?> reference) {
            return Optional.of(text(reference.get()));
        }
        if (value instanceof Optional<?> optional) {
            return Optional.of(text(optional.orElse(null)));
        }
        if (value instanceof Map.Entry<?, ?> pair) {
            return Optional.of(text(pair.getKey()) + "=" + text(pair.getValue()));
        }
        if (value instanceof Map<?, ?> map) {
            return elements(value, map.entrySet().stream());
        }
        if (value instanceof Collection<?> collection) {
            return elements(value, collection.isEmpty() ? Stream.empty() : collection.stream());
        }
        return value.getClass().isArray()
                ? elements(value, IntStream.range(0, Array.getLength(value)).mapToObj(i -> Array.get(value, i)))
                : Optional.empty();
    }

    private Optional<String> elements(Object container, Stream<?> elements) {
        Stream<String> texts = elements.map(this::text);
        boolean hasNoOrder = container.getClass().getSimpleName().matches("(Concurrent)?Hash.*");
        return Optional.of((hasNoOrder ? texts.sorted() : texts).toList().toString());
    }
}
