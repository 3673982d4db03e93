package io.ackrecovery.it.support;

import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.bookkeeper.proto.BookieProtocol;
import org.apache.bookkeeper.proto.BookieServer;

/** Records the kinds of requests that bookies receive on new connections. */
public final class BookieRequests {

    private static final Map<Byte, String> OPERATIONS = Map.of(
            BookieProtocol.ADDENTRY, "add",
            BookieProtocol.READENTRY, "read",
            BookieProtocol.AUTH, "authenticate",
            BookieProtocol.READ_LAC, "read last confirmed",
            BookieProtocol.WRITE_LAC, "write last confirmed",
            BookieProtocol.GET_BOOKIE_INFO, "bookie info",
            BookieProtocol.BATCH_READ_ENTRY, "read batch");

    private final Set<String> kinds = ConcurrentHashMap.newKeySet();

    private BookieRequests() {}

    public static BookieRequests watch(List<BookieServer> bookies) throws ReflectiveOperationException {
        BookieRequests requests = new BookieRequests();
        for (BookieServer bookie : bookies) {
            Object connections = Interception.field(BookieServer.class, "nettyServer", bookie);
            Interception.wrapField(connections.getClass(), "requestProcessor", connections, requests::onCall);
        }
        return requests;
    }

    private Object onCall(Object real, Method method, Object[] arguments) throws Throwable {
        if (method.getName().equals("processRequest")) {
            kinds.add(kind(arguments[0]));
        }
        return Interception.proceed(real, method, arguments);
    }

    /** The name of a v2 request's operation. Of v3, only a read without a fence has a name; else the whole request. */
    static String kind(Object request) throws ReflectiveOperationException {
        if (!(request instanceof BookieProtocol.Request)) {
            String text = request.toString();
            return text.contains("operation: READ_ENTRY") && !text.contains("FENCE_LEDGER") ? "read" : text;
        }
        Object operation = Interception.field(BookieProtocol.Request.class, "opCode", request);
        short flags = (short) Interception.field(BookieProtocol.Request.class, "flags", request);
        String name = OPERATIONS.getOrDefault(operation, "operation " + operation);
        return (flags & BookieProtocol.FLAG_DO_FENCING) != 0 ? name + " and fence" : name;
    }

    /** The distinct kinds of requests. */
    public Set<String> kinds() {
        return new TreeSet<>(kinds);
    }
}
