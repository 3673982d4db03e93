package io.ackrecovery.it.support;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.client.impl.auth.AuthenticationToken;
import org.apache.pulsar.common.util.FieldParser;

/**
 * Two brokers with the plug-in, the tokens of {@link Roles} and TLS, behind a balancer that passes each connection to the
 * next broker. The first broker owns the coordinator and {@link #FIRST}, the second {@link #SECOND}. Blocking.
 */
public final class SecuredBrokers implements AutoCloseable {

    public static final String FIRST = "persistent://public/default/";
    public static final String SECOND = "persistent://public/second/";

    /** The superuser as which the brokers call each other. */
    public static final String BROKER_ROLE = "broker";

    /** The role of this fixture's requests to a broker that authenticates them by their certificate. */
    public static final String CERTIFICATE_ROLE = "127.0.0.1";

    private static final String PATH = "/admin/v3/ack-recovery";
    private static final String API = PATH + "/api/v1/";

    private final Path certificate;
    private final Path key;
    private final SSLContext tls;
    private final HttpClient http;
    private final BrokerCluster cluster;
    private final RunningBroker first;
    private final RunningBroker second;
    private final TcpRelay balancer;
    private final TcpRelay plainBalancer;

    /** Keeps its keys in the folder. */
    public SecuredBrokers(Path folder, int bookies, Consumer<ServiceConfiguration> change) throws Exception {
        certificate = folder.resolve("broker.crt");
        key = folder.resolve("broker.key");
        tls = makeKeys(folder.resolve("broker.p12"));
        http = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .sslContext(tls)
                .build();
        cluster = new BrokerCluster(bookies);
        Consumer<ServiceConfiguration> secured = this::configure;
        first = cluster.runOwnerOf("public/default", secured.andThen(change));
        second = cluster.runOwnerOf("public/second", secured.andThen(change));
        balancer = TcpRelay.balancing(List.of(first, second), PulsarService::getListenPortHTTPS);
        plainBalancer = TcpRelay.balancing(List.of(first, second), PulsarService::getListenPortHTTP);
    }

    private SSLContext makeKeys(Path file) throws Exception {
        TlsCluster.keytool(
                "-genkeypair",
                "-alias",
                "it",
                "-keyalg",
                "RSA",
                "-keysize",
                "2048",
                "-dname",
                "CN=" + CERTIFICATE_ROLE,
                "-ext",
                "SAN=ip:127.0.0.1,dns:localhost",
                file);
        char[] password = TlsCluster.PASSWORD.toCharArray();
        KeyStore store = KeyStore.getInstance(file.toFile(), password);
        writePem(certificate, "CERTIFICATE", store.getCertificate("it").getEncoded());
        writePem(key, "PRIVATE KEY", store.getKey("it", password).getEncoded());
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(store, password);
        context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
        return context;
    }

    private static void writePem(Path file, String type, byte[] content) throws IOException {
        Files.write(
                file,
                List.of(
                        "-----BEGIN " + type + "-----",
                        Base64.getMimeEncoder().encodeToString(content),
                        "-----END " + type + "-----"));
    }

    /** The settings of both brokers, for a further one. */
    public void configure(ServiceConfiguration conf) {
        BrokerCluster.serveApi(conf);
        conf.getProperties().putAll(Roles.settings());
        FieldParser.update(Roles.settings(), conf);
        conf.setSuperUserRoles(Set.of(Roles.ADMIN, Roles.PROXY, BROKER_ROLE));
        conf.setBrokerClientAuthenticationParameters("token:" + Roles.token(BROKER_ROLE));
        conf.setWebServicePortTls(Optional.of(0));
        conf.setBrokerServicePortTls(Optional.of(0));
        conf.setTlsCertificateFilePath(certificate.toString());
        conf.setTlsKeyFilePath(key.toString());
        conf.setTlsTrustCertsFilePath(certificate.toString());
        conf.setBrokerClientTlsEnabled(true);
        conf.setBrokerClientTrustCertsFilePath(certificate.toString());
        conf.setTlsHostnameVerificationEnabled(true);
        conf.setBrokerDeleteInactiveTopicsEnabled(false);
        // Each port takes threads of this pool for its connections.
        conf.setNumHttpServerThreads(Math.max(16, conf.getNumHttpServerThreads()));
    }

    /** With the same certificate. */
    public SimulatedBrokers simulated() {
        return new SimulatedBrokers(first.broker(), Optional.of(tls));
    }

    public BrokerCluster cluster() {
        return cluster;
    }

    public RunningBroker first() {
        return first;
    }

    public RunningBroker second() {
        return second;
    }

    /** The lines of a client.conf that leads this role to the balancer. */
    public List<String> clientConf(String role) {
        return List.of(
                "webServiceUrl=https://" + balancer.address(),
                "tlsTrustCertsFilePath=" + certificate,
                "authPlugin=" + AuthenticationToken.class.getName(),
                "authParams=token:" + Roles.token(role));
    }

    /** Through a balancer without TLS, because a browser does not trust the certificate. */
    public String dashboard() {
        return "http://" + plainBalancer.address() + PATH + "/";
    }

    /** Reads a path below {@code /api/v1/} over TLS. */
    public HttpResponse<String> get(PulsarService asked, String role, String path) throws Exception {
        return http.send(request(asked, role, API + path).build(), HttpResponse.BodyHandlers.ofString());
    }

    /** Sends a request without a body to any path of the web port: directly, or as Pulsar's proxy passes it on. */
    public HttpResponse<String> send(PulsarService asked, String role, boolean isProxied, String method, String path)
            throws Exception {
        HttpRequest.Builder request = request(asked, isProxied ? Roles.PROXY : role, path)
                .method(method, HttpRequest.BodyPublishers.noBody());
        if (isProxied) {
            request.header("X-Original-Principal", role);
        }
        return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    /** Sends a request without a body, with only these headers and {@link #CERTIFICATE_ROLE}'s certificate. */
    public HttpResponse<String> send(PulsarService asked, String method, String path, Map<String, String> headers)
            throws Exception {
        HttpRequest.Builder request = request(asked, path).method(method, HttpRequest.BodyPublishers.noBody());
        headers.forEach(request::header);
        return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    /** Like {@link #get}, for a command. The headers are names and values in turn. */
    public HttpResponse<String> post(PulsarService asked, String role, String path, String body, String... headers)
            throws Exception {
        HttpRequest.Builder request = request(asked, role, API + path).POST(HttpRequest.BodyPublishers.ofString(body));
        return http.send(
                (headers.length == 0 ? request : request.headers(headers)).build(),
                HttpResponse.BodyHandlers.ofString());
    }

    private static HttpRequest.Builder request(PulsarService asked, String role, String path) {
        return request(asked, path).header("Authorization", "Bearer " + Roles.token(role));
    }

    private static HttpRequest.Builder request(PulsarService asked, String path) {
        return HttpRequest.newBuilder(URI.create(asked.getWebServiceAddressTls() + path))
                .timeout(Duration.ofMinutes(2));
    }

    @Override
    public void close() throws IOException {
        try (cluster;
                first;
                second;
                balancer) {
            plainBalancer.close();
        }
    }
}
