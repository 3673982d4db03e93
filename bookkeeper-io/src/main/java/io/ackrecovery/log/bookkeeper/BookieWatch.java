package io.ackrecovery.log.bookkeeper;

import io.ackrecovery.log.internal.loss.RegisteredBookies;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.discover.RegistrationClient;
import org.apache.bookkeeper.discover.RegistrationClient.RegistrationListener;
import org.apache.bookkeeper.net.BookieId;
import org.apache.bookkeeper.versioning.Versioned;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices when a bookie returns. After a failure, one probe per bookie finds the bookies that do not respond, which are
 * then probed until they do. A bookie that is not registered gets no probe until it registers; its registration alone
 * would be too early, because a bookie registers before it accepts requests. A bookie has at most one unanswered probe.
 *
 * <p>Thread-safe. The monitor is held while a probe is submitted or a return is reported; neither may take a lock.
 */
public final class BookieWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BookieWatch.class);

    /** Failures cause a probe of a responding bookie at most once in this many ticks. */
    private static final int TICKS_PER_CHECK = 10;

    private final Function<BookieId, CompletableFuture<Boolean>> probe;
    private final Consumer<String> onReturn;
    private final RegistrationClient registrations;
    private final Listing writable = new Listing();
    private final Listing readOnly = new Listing();
    private final Map<BookieId, State> bookies = new HashMap<>();
    private long ticks;

    private static final class State {
        boolean suspected = true;
        boolean unavailable;
        boolean probing;
        long probedAt = -TICKS_PER_CHECK;
    }

    private final class Listing implements RegistrationListener {
        Set<BookieId> ids = Set.of();
        boolean known;

        @Override
        public void onBookiesChanged(Versioned<Set<BookieId>> listed) {
            onListed(this, listed.getValue());
        }
    }

    BookieWatch(
            RegistrationClient registrations,
            Function<BookieId, CompletableFuture<Boolean>> probe,
            Consumer<String> onReturn) {
        this.registrations = registrations;
        this.probe = probe;
        this.onReturn = onReturn;
    }

    /**
     * Creates a watch that does nothing before {@link #start}.
     *
     * @param onReturn receives the id of each bookie that is new or responds again; must not block
     */
    public static BookieWatch of(BookKeeper client, Consumer<String> onReturn) {
        return new BookieWatch(
                RegisteredBookies.registry(client), bookie -> Bookies.responds(client, bookie), onReturn);
    }

    /** Watches the registrations until {@link #close}, and checks all bookies. Can be repeated if it has failed. */
    public CompletableFuture<Void> start() {
        return Stages.all(List.of(
                () -> registrations.watchWritableBookies(writable),
                () -> registrations.watchReadOnlyBookies(readOnly)));
    }

    /** A request has failed at the bookies with these ids; at unknown bookies if the set is empty. */
    public synchronized void suspect(Set<String> ids) {
        bookies.forEach((bookie, state) -> state.suspected |= ids.isEmpty() || ids.contains(bookie.toString()));
    }

    /** Sends the probes that are due. To be called at a fixed interval. */
    public synchronized void tick() {
        ticks++;
        bookies.forEach((bookie, state) -> {
            if (state.probing) {
                // The probe of a hanging bookie succeeds when the bookie continues.
                state.unavailable |= ticks - state.probedAt > 1;
            } else if (state.unavailable || (state.suspected && ticks - state.probedAt >= TICKS_PER_CHECK)) {
                probe(bookie, state);
            }
        });
    }

    private synchronized void onListed(Listing listing, Set<BookieId> ids) {
        for (BookieId bookie : ids) {
            if (!listing.ids.contains(bookie)) {
                // A new state, because a probe of the bookie's previous process may never be answered.
                State state = new State();
                state.unavailable = listing.known;
                bookies.put(bookie, state);
                probe(bookie, state);
            }
        }
        listing.ids = Set.copyOf(ids);
        listing.known = true;
        bookies.keySet().removeIf(bookie -> !writable.ids.contains(bookie) && !readOnly.ids.contains(bookie));
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The callback handles both results.
    private void probe(BookieId bookie, State state) {
        state.probing = true;
        state.suspected = false;
        state.probedAt = ticks;
        Stages.call(() -> probe.apply(bookie))
                .whenComplete((responds, failure) -> onProbed(bookie, state, failure == null && responds));
    }

    private synchronized void onProbed(BookieId bookie, State state, boolean responds) {
        boolean returned = responds && state.unavailable;
        state.probing = false;
        state.unavailable = !responds;
        if (returned) {
            LOG.debug("Bookie responds again: bookie={}", bookie);
            onReturn.accept(bookie.toString());
        }
    }

    @Override
    public void close() {
        registrations.unwatchWritableBookies(writable);
        registrations.unwatchReadOnlyBookies(readOnly);
    }
}
