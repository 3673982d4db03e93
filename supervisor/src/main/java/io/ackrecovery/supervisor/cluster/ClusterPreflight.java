package io.ackrecovery.supervisor.cluster;

import io.ackrecovery.supervisor.internal.CertificateExpiry;
import java.io.File;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collections;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/**
 * Checks the cluster settings before the first start. A {@link ClusterNode} that cannot start retries forever; this check reports wrong
 * settings immediately.
 */
public final class ClusterPreflight {
    private static final String KEY_STORE = "ack-recovery.cluster.tls.key-store";
    private static final String TRUST_STORE = "ack-recovery.cluster.tls.trust-store";

    /** A name, an IPv4 address, or an IPv6 address with or without brackets. */
    private static final Pattern HOST = Pattern.compile("[\\w.-]+|\\[?(\\p{XDigit}*:){2,}[\\w.%-]*]?");

    private ClusterPreflight() {}

    /**
     * Opens the key stores and the port, and closes them again. Blocks.
     *
     * @throws IllegalArgumentException naming the key, its value and the problem
     * @throws IllegalStateException naming an optional dependency that is missing
     */
    public static void check(ClusterSettings settings) {
        ClusterLibraries.require(ClusterPreflight.class.getClassLoader());
        ClusterTls tls = settings.tls();
        if (tls.isOn()) {
            open(KEY_STORE, tls.keyStore(), tls.password());
            open(TRUST_STORE, tls.trustStore(), tls.password());
        }
        listen(settings, settings.port());
    }

    /**
     * Like {@link #check}, for a node that may be running and holding its port. Also checks what would keep it from joining
     * other nodes. Resolves a host name, but connects to nothing. Blocks.
     *
     * @param warnings receives what is wrong only in some installations
     */
    public static void checkBeforeRestart(ClusterSettings settings, Consumer<String> warnings) {
        checkBeforeRestart(settings, Optional.empty(), warnings);
    }

    /** Also fails if a certificate has expired at this time, and warns if one expires within 30 days of it. */
    public static void checkBeforeRestart(ClusterSettings settings, Instant now, Consumer<String> warnings) {
        checkBeforeRestart(settings, Optional.of(now), warnings);
    }

    private static void checkBeforeRestart(ClusterSettings settings, Optional<Instant> now, Consumer<String> warnings) {
        ClusterLibraries.require(ClusterPreflight.class.getClassLoader());
        if (settings.tls().isOn()) {
            checkCertificates(settings.tls(), now, warnings);
        }
        String address = "ack-recovery.cluster.bind-address = " + settings.bindAddress();
        if (!HOST.matcher(settings.bindAddress()).matches() || isWildcard(settings.bindAddress())) {
            throw new IllegalArgumentException(address + " is no address that other nodes can connect to:"
                    + " write this host's name or IP address, without a port or a variable");
        }
        listen(settings, 0);
        if (settings.isUnprotected()) {
            warnings.accept(address + " accepts nodes without TLS: see docs/cluster.md#tls");
        }
        try {
            listen(settings, settings.port());
        } catch (IllegalArgumentException taken) {
            warnings.accept(taken.getMessage() + ". Choose another port, unless this node is running and holds it");
        }
    }

    /** A node need not trust itself, but usually all nodes have the same trust store. */
    private static void checkCertificates(ClusterTls tls, Optional<Instant> now, Consumer<String> warnings) {
        KeyStore keys = open(KEY_STORE, tls.keyStore(), tls.password());
        KeyStore trusted = open(TRUST_STORE, tls.trustStore(), tls.password());
        String keyStore = KEY_STORE + " = " + tls.keyStore();
        try {
            X509Certificate[] chain = firstChain(keys)
                    .orElseThrow(() ->
                            new IllegalArgumentException(keyStore + " has no private key: see docs/cluster.md#tls"));
            if (now.isPresent()) {
                checkExpiry(keyStore, CertificateExpiry.of(keys).orElseThrow(), now.get(), warnings);
            }
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(trusted);
            ((X509TrustManager) trust.getTrustManagers()[0])
                    .checkClientTrusted(chain, chain[0].getPublicKey().getAlgorithm());
        } catch (GeneralSecurityException refused) {
            warnings.accept("%s has a certificate that %s does not accept (%s): see docs/cluster.md#tls"
                    .formatted(keyStore, TRUST_STORE, refused.getMessage()));
        }
    }

    private static void checkExpiry(String keyStore, CertificateExpiry expiry, Instant now, Consumer<String> warnings) {
        String message = keyStore + ": " + expiry.describe(now) + ". Renew it: " + expiry.section();
        if (expiry.hasPassed(now)) {
            throw new IllegalArgumentException(message);
        }
        if (expiry.isNear(now)) {
            warnings.accept(message);
        }
    }

    private static Optional<X509Certificate[]> firstChain(KeyStore keys) throws GeneralSecurityException {
        for (String alias : Collections.list(keys.aliases())) {
            Certificate[] chain = keys.getCertificateChain(alias);
            if (chain != null) {
                return Optional.of(Arrays.copyOf(chain, chain.length, X509Certificate[].class));
            }
        }
        return Optional.empty();
    }

    private static boolean isWildcard(String host) {
        InetSocketAddress address = new InetSocketAddress(host, 0);
        return !address.isUnresolved() && address.getAddress().isAnyLocalAddress();
    }

    private static void listen(ClusterSettings settings, int port) {
        InetSocketAddress address = new InetSocketAddress(settings.bindAddress(), port);
        try (ServerSocket socket = new ServerSocket()) {
            socket.bind(address);
        } catch (IOException | RuntimeException cannotListen) {
            String why = address.isUnresolved() ? "unknown host" : cannotListen.getMessage();
            throw new IllegalArgumentException(
                    "cannot listen at ack-recovery.cluster.bind-address = %s, ack-recovery.cluster.port = %d: %s"
                            .formatted(settings.bindAddress(), settings.port(), why),
                    cannotListen);
        }
    }

    private static KeyStore open(String key, String file, String password) {
        try {
            KeyStore store = KeyStore.getInstance(new File(file), password.toCharArray());
            if (store.size() == 0) {
                throw new IOException("the file has no entries");
            }
            return store;
        } catch (IOException | GeneralSecurityException | IllegalArgumentException unreadable) {
            throw new IllegalArgumentException(
                    "%s = %s cannot be opened with ack-recovery.cluster.tls.password: %s"
                            .formatted(key, file, unreadable.getMessage()),
                    unreadable);
        }
    }
}
