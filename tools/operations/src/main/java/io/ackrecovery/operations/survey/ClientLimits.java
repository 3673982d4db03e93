package io.ackrecovery.operations.survey;

import io.ackrecovery.log.bookkeeper.Stages;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.bookkeeper.client.api.BKException;
import org.apache.pulsar.metadata.api.MetadataStoreException;
import org.apache.pulsar.metadata.api.extended.MetadataStoreExtended;
import org.jspecify.annotations.Nullable;

/** What the clients of a command cannot do although a broker can, and the errors that say so. */
public final class ClientLimits {

    private static final String MAX_BUFFER = "jute.maxbuffer";

    /**
     * Pulsar's script sets 10 MiB, and no file shows whether an operator has raised that. The client allocates what the
     * first four bytes of an answer announce, so this stays below what the answer of a TLS or HTTP port reads as.
     */
    private static final int MAX_BUFFER_BYTES = 128 << 20;

    private static final Set<String> READS = Set.of("get", "getChildren", "getChildrenFromStore", "exists");

    /** As a broker's {@code metadataStoreOperationTimeoutSeconds}. */
    private static final Duration MIN_TIMEOUT = Duration.ofSeconds(30);

    private static final int MAX_CAUSES = 20;

    private ClientLimits() {}

    /** For the whole process, unless an option of the JVM sets it. Call this before a class of ZooKeeper is loaded. */
    public static void acceptLargeAnswersOfZooKeeper() {
        System.getProperties().putIfAbsent(MAX_BUFFER, Integer.toString(MAX_BUFFER_BYTES));
    }

    /**
     * Fails each read that gets no answer in time. ZooKeeper's client drops its connection at an answer that is too
     * large, and Pulsar repeats the request forever without reporting it. The requests behind it starve too.
     */
    static MetadataStoreExtended withTimeout(MetadataStoreExtended zooKeeper, Duration timeout) {
        return (MetadataStoreExtended) Proxy.newProxyInstance(
                ClientLimits.class.getClassLoader(),
                new Class<?>[] {MetadataStoreExtended.class},
                (proxy, method, arguments) -> {
                    Object result = invoke(zooKeeper, method, arguments);
                    return READS.contains(method.getName()) && result instanceof CompletableFuture<?> answer
                            ? withTimeout(answer, timeout, "Path: " + arguments[0])
                            : result;
                });
    }

    /** The same for any reads from ZooKeeper. The subject ends the error. */
    static <T> CompletableFuture<T> withTimeout(CompletableFuture<T> reads, Duration timeout, String subject) {
        return Stages.withTimeout(timeout, reads, () -> unanswered(subject, timeout));
    }

    static Duration zooKeeperTimeout(Duration connectTimeout) {
        return connectTimeout.compareTo(MIN_TIMEOUT) > 0 ? connectTimeout : MIN_TIMEOUT;
    }

    private static @Nullable Object invoke(MetadataStoreExtended store, Method method, Object @Nullable [] arguments)
            throws Throwable {
        try {
            return method.invoke(store, arguments);
        } catch (InvocationTargetException thrown) {
            throw thrown.getCause();
        }
    }

    /** The subject comes last, because reports cut a long message. */
    private static MetadataStoreException unanswered(String subject, Duration timeout) {
        return new MetadataStoreException("no answer from ZooKeeper within " + timeout.toSeconds()
                + " s. If it runs, an answer exceeds this command's limit: raise it with ACK_RECOVERY_JAVA_OPTS=-D"
                + MAX_BUFFER + "=BYTES. " + subject);
    }

    /** The class that the settings name, but that this process lacks. */
    static Optional<String> missingClass(Throwable failure) {
        return causes(failure)
                .filter(ClassNotFoundException.class::isInstance)
                .findFirst()
                .map(missing -> "the settings of the BookKeeper client need the class " + missing.getMessage()
                        + ", which this command lacks: copy its jar from the broker into the command's folder lib");
    }

    /** To append to the text of a failed read; empty unless a bookie was too slow for this command. */
    public static String hint(Throwable failure) {
        return causes(failure)
                        .anyMatch(cause -> cause instanceof BKException read
                                && read.getCode() == BKException.Code.TimeoutException)
                ? ". A broker may wait longer: this command gives a bookie " + ClusterAddress.READ_TIMEOUT.toSeconds()
                        + " s, unless --broker-conf sets bookkeeper_readEntryTimeoutSec"
                : "";
    }

    private static Stream<Throwable> causes(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause).limit(MAX_CAUSES);
    }
}
