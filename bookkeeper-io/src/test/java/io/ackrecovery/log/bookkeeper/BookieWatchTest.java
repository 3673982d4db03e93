package io.ackrecovery.log.bookkeeper;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.bookkeeper.discover.RegistrationClient;
import org.apache.bookkeeper.discover.RegistrationClient.RegistrationListener;
import org.apache.bookkeeper.net.BookieId;
import org.apache.bookkeeper.versioning.Version;
import org.apache.bookkeeper.versioning.Versioned;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class BookieWatchTest {
    private final List<CompletableFuture<Boolean>> probes = new ArrayList<>();
    private final List<String> returned = new ArrayList<>();
    private final Map<String, RegistrationListener> calls = new HashMap<>();
    private final RegistrationClient registrations = (RegistrationClient) Proxy.newProxyInstance(
            getClass().getClassLoader(), new Class<?>[] {RegistrationClient.class}, (proxy, method, arguments) -> {
                calls.put(method.getName(), (RegistrationListener) arguments[0]);
                return CompletableFuture.completedFuture(null);
            });
    private final BookieWatch watch = new BookieWatch(
            registrations,
            bookie -> {
                CompletableFuture<Boolean> probe = new CompletableFuture<>();
                probes.add(probe);
                return probe;
            },
            returned::add);

    @BeforeEach
    void start() {
        watch.start().join();
        register("a");
    }

    @Test
    void aHealthyBookieIsRarelyProbedAndNeverReturns() {
        for (int i = 0; i < 100; i++) {
            answer(true);
            watch.suspect(Set.of());
            watch.tick();
        }

        assertThat(probes).hasSize(11);
        assertThat(returned).isEmpty();
    }

    @Test
    void anUnreachableBookieIsProbedUntilItResponds() {
        for (int i = 0; i < 30; i++) {
            answer(i >= 3);
            watch.tick();
        }

        assertThat(probes).hasSize(4);
        assertThat(returned).containsExactly("a");
    }

    @Test
    void aHangingBookieGetsOneProbe() {
        for (int i = 0; i < 30; i++) {
            watch.tick();
        }
        answer(true);

        assertThat(probes).hasSize(1);
        assertThat(returned).containsExactly("a");
    }

    @Test
    void aStoppedBookieReturnsOnceItIsRegisteredAndResponds() {
        answer(false);
        register();
        watch.tick();
        assertThat(probes).hasSize(1);

        register("a");
        assertThat(returned).isEmpty();
        answer(true);

        assertThat(returned).containsExactly("a");
    }

    @Test
    void removesItsListeners() {
        watch.close();

        assertThat(calls)
                .containsEntry("unwatchWritableBookies", calls.get("watchWritableBookies"))
                .containsEntry("unwatchReadOnlyBookies", calls.get("watchReadOnlyBookies"));
    }

    private void register(String... bookies) {
        Set<BookieId> ids = Stream.of(bookies).map(BookieId::parse).collect(Collectors.toSet());
        calls.get("watchWritableBookies").onBookiesChanged(new Versioned<>(ids, Version.NEW));
    }

    private void answer(boolean responds) {
        probes.get(probes.size() - 1).complete(responds);
    }
}
