package io.ackrecovery.pulsaradmin;

import java.util.Collection;
import java.util.Set;
import java.util.TreeSet;
import org.apache.pulsar.client.admin.PulsarAdminException;

/** The fact that release 1.7.0 refuses. Without it a broker allows no more, so it is asked again. */
final class NewerFacts {

    private static final String KEPT_OPEN = "kept_open";

    @FunctionalInterface
    interface Call<T> {
        T with(Set<String> facts) throws Exception;
    }

    private NewerFacts() {}

    static <T> T send(Collection<String> facts, Call<T> call) throws Exception {
        Set<String> sent = new TreeSet<>(facts);
        try {
            return call.with(sent);
        } catch (PulsarAdminException failed) {
            if (failed.getStatusCode() != 400 || !sent.remove(KEPT_OPEN)) {
                throw failed;
            }
            return call.with(sent);
        }
    }
}
