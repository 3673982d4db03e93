package io.ackrecovery.it.support;

import io.jsonwebtoken.Jwts;
import java.util.Map;
import java.util.stream.Stream;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;
import org.apache.pulsar.broker.authentication.AuthenticationProviderToken;
import org.apache.pulsar.broker.authentication.utils.AuthTokenUtils;
import org.apache.pulsar.client.impl.auth.AuthenticationToken;

/** The roles of a broker that authenticates its clients with tokens. */
public final class Roles {

    /** A superuser. */
    public static final String ADMIN = "admin";

    /** An ordinary role. */
    public static final String READER = "reader";

    /** Pulsar's proxy, which is a superuser. */
    public static final String PROXY = "proxy";

    private static final SecretKey KEY = new SecretKeySpec(new byte[32], "HmacSHA256");

    private Roles() {}

    /** The settings of such a broker in broker.conf. */
    public static Map<String, String> settings() {
        return Map.of(
                "authenticationEnabled",
                "true",
                "authenticationProviders",
                AuthenticationProviderToken.class.getName(),
                "tokenSecretKey",
                AuthTokenUtils.encodeKeyBase64(KEY),
                "authorizationEnabled",
                "true",
                "superUserRoles",
                ADMIN + "," + PROXY,
                "proxyRoles",
                PROXY,
                "brokerClientAuthenticationPlugin",
                AuthenticationToken.class.getName(),
                "brokerClientAuthenticationParameters",
                "token:" + token(ADMIN));
    }

    /** The claim {@code sub} has the first role, and {@code roles} has all. */
    public static String token(String role, String... further) {
        return Jwts.builder()
                .claim("sub", role)
                .claim(
                        "roles",
                        Stream.concat(Stream.of(role), Stream.of(further)).toList())
                .signWith(KEY)
                .compact();
    }
}
