package io.ackrecovery.cli.node;

import io.ackrecovery.admin.recoveries.Answer;
import io.ackrecovery.admin.recoveries.Caller;
import io.ackrecovery.admin.recoveries.Refusal;
import io.netty.util.NetUtil;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A client of a node's own port. If the node has a token, reads and commands need it. Without one, it takes no command.
 *
 * @param host the Host header; may be null
 * @param authorization the Authorization header; may be null
 */
record TokenCaller(ServerSettings settings, String name, String host, String authorization) implements Caller {
    private static final Pattern BEARER = Pattern.compile("(?i)bearer +(.+)");
    private static final Pattern PORT = Pattern.compile(":\\d*$");

    @Override
    public CompletionStage<Void> require(Need need) {
        if (settings.isLoopback() && !isLocalHost()) {
            return refused(Answer.error(403, "the Host header must be an IP address or localhost"));
        }
        if (need == Need.COMMAND && settings.token().isEmpty()) {
            return refused(Answer.error(403, "commands are disabled because ack-recovery.http.token is not set"));
        }
        boolean needsToken = need != Need.NOTHING && !settings.token().isEmpty();
        return needsToken && !hasToken()
                ? refused(Answer.error(401, "missing or invalid token: send it as Authorization: Bearer TOKEN")
                        .with("WWW-Authenticate", "Bearer realm=\"ack-recovery\""))
                : CompletableFuture.completedStage(null);
    }

    private static CompletionStage<Void> refused(Answer answer) {
        return CompletableFuture.failedStage(new Refusal(answer));
    }

    /** Prevents DNS rebinding: a web page whose host name resolves to a loopback address must not read from this server. */
    private boolean isLocalHost() {
        if (host == null) {
            return true;
        }
        String name = PORT.matcher(host).replaceFirst("");
        return name.equalsIgnoreCase("localhost")
                || NetUtil.isValidIpV4Address(name)
                || name.startsWith("[") && NetUtil.isValidIpV6Address(name);
    }

    /** Compares in constant time. */
    private boolean hasToken() {
        Matcher given = BEARER.matcher(authorization == null ? "" : authorization);
        return given.matches()
                && MessageDigest.isEqual(
                        settings.token().getBytes(StandardCharsets.ISO_8859_1),
                        given.group(1).trim().getBytes(StandardCharsets.ISO_8859_1));
    }

    /** Without the token. */
    @Override
    public String toString() {
        return name;
    }
}
