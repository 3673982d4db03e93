package io.ackrecovery.supervisor.internal;

import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * When a node's certificate, or one that has signed it, expires.
 *
 * @param subject of the one that expires first
 * @param isAuthority whether that one has signed the node's certificate, which a renewal of the latter does not cure
 */
public record CertificateExpiry(String subject, Instant at, boolean isAuthority) {

    /** The alert rule has the same period. */
    private static final Duration NOTICE = Duration.ofDays(30);

    /** Empty if the store has no private key. */
    public static Optional<CertificateExpiry> of(KeyStore keys) throws GeneralSecurityException {
        List<CertificateExpiry> all = new ArrayList<>();
        for (String alias : Collections.list(keys.aliases())) {
            Certificate[] chain = Objects.requireNonNullElse(keys.getCertificateChain(alias), new Certificate[0]);
            for (int index = 0; index < chain.length; index++) {
                if (chain[index] instanceof X509Certificate certificate) {
                    all.add(new CertificateExpiry(
                            certificate.getSubjectX500Principal().getName(),
                            certificate.getNotAfter().toInstant(),
                            index > 0));
                }
            }
        }
        return all.stream().min(Comparator.comparing(CertificateExpiry::at));
    }

    public boolean hasPassed(Instant now) {
        return now.isAfter(at);
    }

    /** Also true once it has passed. */
    public boolean isNear(Instant now) {
        return hasPassed(now.plus(NOTICE));
    }

    /** The section of the manual with the steps. */
    public String section() {
        return isAuthority ? "docs/cluster.md#renew-the-authority" : "docs/cluster.md#renew-a-certificate";
    }

    /** As a clause, with the date. */
    public String describe(Instant now) {
        return (isAuthority ? "the authority " : "the certificate ")
                + subject
                + (hasPassed(now) ? " expired at " : " expires at ")
                + at;
    }
}
