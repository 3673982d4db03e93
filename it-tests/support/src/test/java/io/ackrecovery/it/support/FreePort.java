package io.ackrecovery.it.support;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.Random;

/** Finds free ports for processes that must know each other's ports before they start. */
public final class FreePort {
    private static final Random RANDOM = new Random();

    private FreePort() {}

    /** Returns a port below the ephemeral range, so that no outgoing connection takes it before the process does. */
    public static int take() {
        while (true) {
            int port = 20_000 + RANDOM.nextInt(12_000);
            try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getByName("127.0.0.1"))) {
                return socket.getLocalPort();
            } catch (BindException taken) {
                // Try another port.
            } catch (IOException broken) {
                throw new UncheckedIOException(broken);
            }
        }
    }
}
