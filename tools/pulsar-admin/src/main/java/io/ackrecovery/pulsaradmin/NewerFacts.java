package io.ackrecovery.pulsaradmin;

import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.apache.pulsar.client.admin.PulsarAdminException;

/** The facts that an earlier release refuses. Without them a broker allows no more, so it is asked again. */
final class NewerFacts {

    /** The newest first. */
    private static final List<String> OPTIONAL =
            List.of("kept_open", "no_coordinator", "entries_lost", "search_failed");

    @FunctionalInterface
    interface Call<T> {
        T with(Set<String> facts) throws Exception;
    }

    private NewerFacts() {}

    static <T> T send(Collection<String> facts, Call<T> call) throws Exception {
        Set<String> sent = new TreeSet<>(facts);
        while (true) {
            try {
                return call.with(sent);
            } catch (PulsarAdminException failed) {
                if (failed.getStatusCode() != 400) {
                    throw failed;
                }
                sent.remove(OPTIONAL.stream().filter(sent::contains).findFirst().orElseThrow(() -> failed));
            }
        }
    }
}
