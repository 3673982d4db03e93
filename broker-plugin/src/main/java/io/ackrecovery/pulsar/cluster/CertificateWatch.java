package io.ackrecovery.pulsar.cluster;

import io.ackrecovery.supervisor.cluster.ClusterTls;
import io.ackrecovery.supervisor.internal.CertificateExpiry;
import java.io.File;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Announces the expiry of the certificate with which this broker has started. Open connections outlast it, so it would
 * otherwise show only when another broker restarts. A renewed file takes effect with a restart, and is not read again.
 * One thread checks; any thread may read.
 */
public final class CertificateWatch {

    private static final Logger LOG = LoggerFactory.getLogger(CertificateWatch.class);
    private static final Duration REMINDER = Duration.ofDays(1);
    private static final Duration READ_AGAIN = Duration.ofMinutes(1);

    private final ClusterTls tls;
    private volatile Optional<CertificateExpiry> expiry = Optional.empty();
    private CompletableFuture<Void> reading = CompletableFuture.completedFuture(null);
    private Instant readAt = Instant.MIN;
    private Instant loggedAt = Instant.MIN;

    CertificateWatch(ClusterTls tls) {
        this.tls = tls;
    }

    /** Empty without TLS, and until the key store has been read. */
    public Optional<CertificateExpiry> expiry() {
        return expiry;
    }

    /** Call this periodically. Only the executor blocks. */
    public void check(Instant now, Executor blocking) {
        if (expiry.isEmpty() && !tls.keyStore().isEmpty() && reading.isDone() && now.isAfter(readAt.plus(READ_AGAIN))) {
            readAt = now;
            reading = CompletableFuture.runAsync(this::read, blocking);
        }
        expiry.filter(known -> known.isNear(now)).ifPresent(known -> announce(known, now));
    }

    private void read() {
        try {
            expiry = CertificateExpiry.of(KeyStore.getInstance(
                    new File(tls.keyStore()), tls.password().toCharArray()));
        } catch (IOException | GeneralSecurityException | IllegalArgumentException unreadable) {
            // The node cannot start either, and warns of that.
            LOG.debug("Cannot read the cluster certificate", unreadable);
        }
    }

    private void announce(CertificateExpiry known, Instant now) {
        if (now.isBefore(loggedAt.plus(REMINDER)) && known.hasPassed(now) == known.hasPassed(loggedAt)) {
            return;
        }
        loggedAt = now;
        String remedy = "Renew it, and restart this broker: " + known.section();
        if (known.hasPassed(now)) {
            LOG.error("Cluster certificate has expired: {}. {}", known.describe(now), remedy);
        } else {
            LOG.warn("Cluster certificate expires soon: {}. {}", known.describe(now), remedy);
        }
    }
}
