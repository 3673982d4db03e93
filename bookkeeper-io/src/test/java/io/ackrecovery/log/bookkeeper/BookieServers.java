package io.ackrecovery.log.bookkeeper;

import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.embedded.EmbeddedBookKeeper;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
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

    /** Each bookie answers with an I/O error for this entry, until it restarts. */
    static void makeUnreadable(EmbeddedBookKeeper bookKeeper, LogPosition entry) {
        try {
            for (BookieServer server : running(bookKeeper)) {
                new BookieDisk(server).makeUnreadable(entry.ledgerId(), entry.entryId());
            }
        } catch (ReflectiveOperationException failed) {
            throw new IllegalStateException(failed);
        }
    }
}
