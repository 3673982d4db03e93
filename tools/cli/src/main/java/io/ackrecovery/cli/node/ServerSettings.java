package io.ackrecovery.cli.node;

import com.typesafe.config.Config;
import io.ackrecovery.supervisor.settings.SettingsBinder;
import io.ackrecovery.supervisor.settings.SettingsBinder.Bounds;
import io.ackrecovery.supervisor.settings.SettingsBinder.Section;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.regex.Pattern;

/** Settings of a {@link NodeServer}; see {@code reference.conf}. {@link #toString} omits the token. */
@Section("ack-recovery.http")
record ServerSettings(
        String bindAddress,
        @Bounds(min = "0", max = "65535") int port,
        String token,
        @Bounds(min = "1", max = "10000") int maxConnections,
        @Bounds(min = "1KiB", max = "64KiB") int maxHeaderBytes) {
    static final Pattern TOKEN = Pattern.compile("[!-~]{16,256}");

    ServerSettings {
        SettingsBinder.check(ServerSettings.class, bindAddress, port, token, maxConnections, maxHeaderBytes);
        if (!token.isEmpty() && !TOKEN.matcher(token).matches()) {
            throw new IllegalArgumentException(
                    "ack-recovery.http.token must be empty or 16 to 256 visible ASCII characters");
        }
        if (!NetUtil.isValidIpV4Address(bindAddress) && !NetUtil.isValidIpV6Address(bindAddress)) {
            throw new IllegalArgumentException("ack-recovery.http.bind-address must be an IP address: " + bindAddress);
        }
        if (token.isEmpty() && !isLoopback(bindAddress)) {
            throw new IllegalArgumentException("ack-recovery.http.bind-address = " + bindAddress
                    + " is not a loopback address, so ack-recovery.http.token must be set");
        }
    }

    /**
     * Reads {@code ack-recovery.http}.
     *
     * @throws IllegalArgumentException if a key is missing, unknown, of the wrong type or out of range
     */
    static ServerSettings create(Config config) {
        return SettingsBinder.read(config, ServerSettings.class);
    }

    /** Whether only processes on this machine can connect. */
    boolean isLoopback() {
        return isLoopback(bindAddress);
    }

    private static boolean isLoopback(String address) {
        try {
            return InetAddress.getByAddress(NetUtil.createByteArrayFromIpAddressString(address))
                    .isLoopbackAddress();
        } catch (UnknownHostException impossible) {
            throw new IllegalArgumentException(impossible);
        }
    }

    @Override
    public String toString() {
        return "ServerSettings[%s:%d, token %s]".formatted(bindAddress, port, token.isEmpty() ? "not set" : "set");
    }
}
