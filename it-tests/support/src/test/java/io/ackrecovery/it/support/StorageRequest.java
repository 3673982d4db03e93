package io.ackrecovery.it.support;

import com.google.common.collect.Streams;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;
import org.apache.bookkeeper.proto.BookieProtocol;
import org.apache.jute.BinaryInputArchive;
import org.apache.jute.InputArchive;
import org.apache.zookeeper.MultiOperationRecord;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.server.Request;

/**
 * One operation that a client asks of ZooKeeper or of a bookie.
 *
 * @param subject a path, or what {@link #ledger} returns
 */
public record StorageRequest(String operation, String subject) {
    private static final String LEDGER = "ledger ";

    /** Pulsar checks its session, and Pulsar 5 sweeps the transactions of scalable topics. */
    private static final Pattern PERIODIC = Pattern.compile("exists /|[a-zA-Z]+ /txn/.*");

    public static String ledger(long id) {
        return LEDGER + id;
    }

    public boolean isForBookie() {
        return subject.startsWith(LEDGER);
    }

    /** Without the numbers, which differ between two loads. */
    public String kind() {
        return toString().replaceAll("[0-9]+", "N");
    }

    /** Pulsar sends operations that coincide in one request. Pings and periodic ones are left out. */
    static List<StorageRequest> ofZooKeeper(Request request) throws IOException {
        return operationsOf(request).stream()
                .filter(operation -> !PERIODIC.matcher(operation.toString()).matches())
                .toList();
    }

    private static List<StorageRequest> operationsOf(Request request) throws IOException {
        return switch (request.type) {
            case OpCode.multi, OpCode.multiRead -> {
                MultiOperationRecord batch = new MultiOperationRecord();
                batch.deserialize(contentOf(request), "");
                yield Streams.stream(batch)
                        .map(operation ->
                                new StorageRequest(Request.op2String(operation.getType()), operation.getPath()))
                        .toList();
            }
            // These requests begin with their path.
            case OpCode.exists,
                    OpCode.getData,
                    OpCode.getChildren,
                    OpCode.getChildren2,
                    OpCode.sync,
                    OpCode.addWatch,
                    OpCode.create,
                    OpCode.create2,
                    OpCode.createContainer,
                    OpCode.setData,
                    OpCode.delete ->
                List.of(new StorageRequest(
                        Request.op2String(request.type), contentOf(request).readString("")));
            default -> List.of();
        };
    }

    private static InputArchive contentOf(Request request) {
        return BinaryInputArchive.getArchive(new ByteArrayInputStream(request.readRequestBytes()));
    }

    /** Only the wire protocol v2, which is the default of a broker, shows the ledger. */
    static StorageRequest ofBookie(Object request) throws ReflectiveOperationException {
        return new StorageRequest(
                BookieRequests.kind(request),
                request instanceof BookieProtocol.Request
                        ? ledger((Long) Interception.field(BookieProtocol.Request.class, "ledgerId", request))
                        : LEDGER + "unknown");
    }

    @Override
    public String toString() {
        return operation + " " + subject;
    }
}
