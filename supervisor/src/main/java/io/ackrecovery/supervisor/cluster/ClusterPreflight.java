package io.ackrecovery.supervisor.cluster;

import java.io.File;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;

/**
 * Checks the cluster settings before the first start. A {@link ClusterNode} that cannot start retries forever; this check reports wrong
 * settings immediately.
 */
public final class ClusterPreflight {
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
            open("ack-recovery.cluster.tls.key-store", tls.keyStore(), tls.password());
            open("ack-recovery.cluster.tls.trust-store", tls.trustStore(), tls.password());
        }
        InetSocketAddress address = new InetSocketAddress(settings.bindAddress(), settings.port());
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

    private static void open(String key, String file, String password) {
        try {
            if (KeyStore.getInstance(new File(file), password.toCharArray()).size() == 0) {
                throw new IOException("the file has no entries");
            }
        } catch (IOException | GeneralSecurityException | IllegalArgumentException unreadable) {
            throw new IllegalArgumentException(
                    "%s = %s cannot be opened with ack-recovery.cluster.tls.password: %s"
                            .formatted(key, file, unreadable.getMessage()),
                    unreadable);
        }
    }
}
