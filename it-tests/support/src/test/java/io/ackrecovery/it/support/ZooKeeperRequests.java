package io.ackrecovery.it.support;

import java.io.IOException;
import java.util.concurrent.atomic.LongAdder;
import org.apache.zookeeper.MultiOperationRecord;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.server.Request;
import org.apache.zookeeper.server.ZooKeeperServer;

/** Counts what a ZooKeeper receives from all its clients, except pings. Thread-safe. */
public final class ZooKeeperRequests {

    private final LongAdder requests = new LongAdder();
    private final LongAdder operations = new LongAdder();

    private ZooKeeperRequests() {}

    public static ZooKeeperRequests watch(ZooKeeperServer server) throws ReflectiveOperationException {
        ZooKeeperRequests watch = new ZooKeeperRequests();
        Interception.wrapField(ZooKeeperServer.class, "firstProcessor", server, (processor, method, arguments) -> {
            if (arguments != null && arguments[0] instanceof Request request && request.type != OpCode.ping) {
                watch.count(request);
            }
            return Interception.proceed(processor, method, arguments);
        });
        return watch;
    }

    private void count(Request request) throws IOException {
        boolean isBatch = request.type == OpCode.multi || request.type == OpCode.multiRead;
        requests.increment();
        operations.add(
                isBatch ? request.readRequestRecord(MultiOperationRecord::new).size() : 1);
    }

    public long requests() {
        return requests.sum();
    }

    /** Pulsar sends operations that coincide in one request. */
    public long operations() {
        return operations.sum();
    }
}
