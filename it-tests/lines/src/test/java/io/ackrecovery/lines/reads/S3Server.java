package io.ackrecovery.lines.reads;

import static io.ackrecovery.log.bookkeeper.OffloaderContract.BUCKET;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import io.ackrecovery.it.support.FreePort;
import io.ackrecovery.it.support.JavaProcess;
import io.ackrecovery.it.support.Pause;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Base64;
import java.util.List;
import java.util.Properties;
import org.awaitility.Awaitility;

/** S3Proxy in its own process, on loopback, with its objects in memory. */
final class S3Server implements AutoCloseable {
    /** Names the folder to which Maven has copied S3Proxy and Pulsar's offloader. */
    static final String PROGRAMS = "ackrecovery.it.tiered";

    /** The offloader takes these from the environment, where the POM sets them. */
    private static final String KEY = "test-key";

    private static final String SECRET = "test-secret";
    private static final String REGION = "local";

    private final String url = "http://127.0.0.1:" + FreePort.take();
    private final JavaProcess process;

    S3Server(Path folder) throws IOException {
        Path conf = Files.write(
                folder.resolve("s3proxy.conf"),
                List.of(
                        "s3proxy.endpoint=" + url,
                        "s3proxy.authorization=aws-v2",
                        "s3proxy.identity=" + KEY,
                        "s3proxy.credential=" + SECRET,
                        "jclouds.provider=transient",
                        "jclouds.region=" + REGION,
                        "jclouds.identity=" + KEY,
                        "jclouds.credential=" + SECRET));
        process = JavaProcess.foreign(
                folder,
                List.of(),
                Path.of(System.getProperty(PROGRAMS), "s3proxy.jar").toString(),
                List.of("org.gaul.s3proxy.Main", "--properties", conf.toString()));
    }

    String url() {
        return url;
    }

    /**
     * The driver {@code S3} knows no address but its endpoint. {@code aws-s3} also knows those of Amazon's regions, and
     * can ask the instance metadata service for credentials.
     */
    static Properties offloaderSettings(String endpoint) {
        Properties settings = new Properties();
        settings.setProperty("offloadersDirectory", System.getProperty(PROGRAMS));
        settings.setProperty("managedLedgerOffloadDriver", "S3");
        settings.setProperty("managedLedgerOffloadServiceEndpoint", endpoint);
        settings.setProperty("managedLedgerOffloadRegion", REGION);
        settings.setProperty("managedLedgerOffloadBucket", BUCKET);
        settings.setProperty("managedLedgerOffloadDeletionLagInMillis", "0");
        return settings;
    }

    /** Waits for the server to start. */
    void createBucket(String bucket) {
        String date = DateTimeFormatter.RFC_1123_DATE_TIME.format(ZonedDateTime.now(ZoneOffset.UTC));
        byte[] signature = Hashing.hmacSha1(SECRET.getBytes(UTF_8))
                .hashString("PUT\n\n\n" + date + "\n/" + bucket, UTF_8)
                .asBytes();
        HttpRequest request = HttpRequest.newBuilder(URI.create(url + "/" + bucket))
                .version(HttpClient.Version.HTTP_1_1)
                .header("Date", date)
                .header(
                        "Authorization",
                        "AWS " + KEY + ":" + Base64.getEncoder().encodeToString(signature))
                .PUT(HttpRequest.BodyPublishers.noBody())
                .build();
        HttpClient client = HttpClient.newHttpClient();
        Awaitility.await()
                .atMost(Pause.TIMEOUT)
                .ignoreExceptions()
                .until(
                        () -> client.send(request, HttpResponse.BodyHandlers.discarding())
                                .statusCode(),
                        status -> status == 200);
    }

    @Override
    public void close() {
        process.close();
    }
}
