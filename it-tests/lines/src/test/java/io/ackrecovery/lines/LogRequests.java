package io.ackrecovery.lines;

import io.ackrecovery.it.support.Interception;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.bookkeeper.mledger.ManagedLedgerException.MetaStoreException;
import org.apache.bookkeeper.mledger.impl.ManagedLedgerFactoryImpl;
import org.apache.bookkeeper.mledger.impl.ManagedLedgerImpl;
import org.apache.bookkeeper.mledger.impl.MetaStore.MetaStoreCallback;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.service.TopicPoliciesService.GetType;
import org.apache.pulsar.common.naming.TopicName;
import org.apache.pulsar.metadata.api.MetadataStoreException;

/** Records a broker's requests for the metadata and the policies of each managed ledger, and lets some of them fail. Thread-safe. */
final class LogRequests {

    /** A lookup of the configuration. Each asks once for the local policies of its topic. */
    static final String POLICIES = "policies";

    /** The first request of a managed ledger that is being opened. */
    static final String OPEN = "open";

    private final PulsarService broker;
    private final Map<String, Queue<String>> requests = new ConcurrentHashMap<>();
    private final Set<List<String>> failing = ConcurrentHashMap.newKeySet();

    LogRequests(PulsarService broker) throws ReflectiveOperationException {
        this.broker = broker;
        Interception.wrapField(
                ManagedLedgerFactoryImpl.class, "store", broker.getDefaultManagedLedgerFactory(), this::onMetadata);
        Interception.wrapField(PulsarService.class, "topicPoliciesService", broker, this::onPolicies);
    }

    /** Returns {@link #POLICIES}, {@link #OPEN} and names of methods, and forgets them. */
    List<String> take(String log) {
        List<String> taken = List.copyOf(of(log));
        of(log).clear();
        return taken;
    }

    int count(String log, String request) {
        return (int) of(log).stream().filter(request::equals).count();
    }

    /** @param request {@link #POLICIES} or {@link #OPEN} */
    void fail(String log, String request) {
        failing.add(List.of(log, request));
    }

    void heal(String log, String request) {
        failing.remove(List.of(log, request));
    }

    private Queue<String> of(String log) {
        return requests.computeIfAbsent(log, first -> new ConcurrentLinkedQueue<>());
    }

    private boolean recordAndFails(String log, String request) {
        boolean fails = failing.contains(List.of(log, request));
        of(log).add(request);
        return fails;
    }

    private Object onMetadata(Object store, Method method, Object[] arguments) throws Throwable {
        if (arguments != null && arguments[0] instanceof String log) {
            Object last = arguments[arguments.length - 1];
            boolean opens = method.getName().equals("getManagedLedgerInfo")
                    && last.getClass().getEnclosingClass() == ManagedLedgerImpl.class;
            if (recordAndFails(log, opens ? OPEN : method.getName())) {
                MetaStoreCallback<?> callback = (MetaStoreCallback<?>) last;
                // The factory cannot take a failure on the thread that opens the log.
                broker.getExecutor()
                        .execute(() -> callback.operationFailed(new MetaStoreException("the metadata store is full")));
                return null;
            }
        }
        return Interception.proceed(store, method, arguments);
    }

    private Object onPolicies(Object service, Method method, Object[] arguments) throws Throwable {
        boolean fails = method.getName().equals("getTopicPoliciesAsync")
                && arguments[1] == GetType.LOCAL_ONLY
                && recordAndFails(((TopicName) arguments[0]).getPersistenceNamingEncoding(), POLICIES);
        return fails
                ? CompletableFuture.failedFuture(new MetadataStoreException("connection lost"))
                : Interception.proceed(service, method, arguments);
    }
}
