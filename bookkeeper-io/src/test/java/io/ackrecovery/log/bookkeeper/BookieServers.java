package io.ackrecovery.log.bookkeeper;

import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.embedded.EmbeddedBookKeeper;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.apache.bookkeeper.bookie.Bookie;
import org.apache.bookkeeper.common.component.LifecycleComponentStack;
import org.apache.bookkeeper.proto.BookieServer;
import org.apache.bookkeeper.server.service.BookieService;
import org.apache.commons.lang3.reflect.FieldUtils;

/** Reaches into embedded bookies. */
public final class BookieServers {

    private BookieServers() {}

    public static List<BookieServer> running(EmbeddedBookKeeper bookKeeper) throws IllegalAccessException {
        List<BookieServer> servers = new ArrayList<>();
        for (Object bookie : (Collection<?>) FieldUtils.readField(bookKeeper, "bookies", true)) {
            LifecycleComponentStack running = (LifecycleComponentStack) FieldUtils.readField(bookie, "running", true);
            for (int i = 0; running != null && i < running.getNumComponents(); i++) {
                if (running.getComponent(i) instanceof BookieService service) {
                    servers.add(service.getServer());
                }
            }
        }
        return servers;
    }

    /** Each bookie answers with an I/O error for this entry, until it restarts or another entry is chosen. */
    static void makeUnreadable(EmbeddedBookKeeper bookKeeper, LogPosition entry) {
        try {
            for (BookieServer server : running(bookKeeper)) {
                Object damaged = Proxy.newProxyInstance(
                        Bookie.class.getClassLoader(),
                        new Class<?>[] {Bookie.class},
                        failingAt(entry, server.getBookie()));
                FieldUtils.writeField(server.getBookieRequestProcessor(), "bookie", damaged, true);
            }
        } catch (IllegalAccessException failed) {
            throw new IllegalStateException(failed);
        }
    }

    private static InvocationHandler failingAt(LogPosition entry, Bookie bookie) {
        return (proxy, method, arguments) -> {
            if (method.getName().equals("readEntry")
                    && entry.equals(new LogPosition((Long) arguments[0], (Long) arguments[1]))) {
                throw new IOException("bad sector at " + entry);
            }
            try {
                return method.invoke(bookie, arguments);
            } catch (InvocationTargetException thrown) {
                throw thrown.getCause();
            }
        };
    }
}
