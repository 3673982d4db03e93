package io.ackrecovery.admin.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.admin.AdminContext;
import io.ackrecovery.admin.RawClient;
import io.ackrecovery.admin.RecoveryFeed;
import io.ackrecovery.admin.ScriptedRecoveries;
import io.ackrecovery.admin.SubscriptionNames;
import io.ackrecovery.admin.TestNode;
import io.ackrecovery.supervisor.status.LossPreviews;
import io.ackrecovery.supervisor.status.RecoveryPhase;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.awaitility.Awaitility;
import org.eclipse.jetty.ee8.proxy.ProxyServlet;
import org.eclipse.jetty.ee8.servlet.ServletContextHandler;
import org.eclipse.jetty.ee8.servlet.ServletHolder;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The event stream. */
class EventsTest {
    private static final String WATCH = "GET /base/api/v1/events HTTP/1.0\r\nHost: localhost\r\n\r\n";

    private final ScriptedRecoveries recoveries =
            new ScriptedRecoveries().add("a", RecoveryPhase.STOPPED).add("b", RecoveryPhase.RECOVERED);
    private final RecoveryFeed feed = new RecoveryFeed();
    private final List<RawClient> clients = new ArrayList<>();
    private TestServer served;

    @AfterEach
    void close() throws Exception {
        for (RawClient client : clients) {
            client.close();
        }
        served.close();
    }

    @Test
    void startsWithHello() throws Exception {
        serve("");
        BufferedReader events = watch();
        assertThat(next(events)).isEqualTo("hello {\"node\":\"here\",\"pageSize\":1000,\"maxQuietMillis\":5100}");
    }

    @Test
    void sendsChangedRecoveryOnceWithSummary() throws Exception {
        serve("");
        BufferedReader events = watch();
        next(events);
        feed.phaseChanged("a", RecoveryPhase.BACKING_OFF, RecoveryPhase.STOPPED);
        feed.attemptBegan("a", 2);
        assertThat(next(events))
                .startsWith("changes {\"recoveries\":[{\"id\":\"a\",\"phase\":\"stopped\"")
                .doesNotContain("\"id\":\"b\"")
                .contains("\"closed\":[],\"summary\":{\"total\":2,\"byPhase\":{\"awaiting_permit\":0,")
                .contains(
                        "\"outage\":\"half_open\",\"permits\":{\"limit\":32,\"inUse\":3,\"retryLimit\":4,\"retriesInUse\":1}}}");
    }

    @Test
    void sendsClosedRecoveries() throws Exception {
        serve("");
        BufferedReader events = watch();
        next(events);
        feed.phaseChanged("gone", RecoveryPhase.CLOSING, null);
        assertThat(next(events)).startsWith("changes {\"recoveries\":[],\"closed\":[\"gone\"]");
    }

    @Test
    void splitsChangesAboveLimit() throws Exception {
        serve("events.max-changes = 1");
        BufferedReader events = watch();
        next(events);
        feed.attemptBegan("b", 1);
        feed.attemptBegan("a", 1);
        assertThat(next(events)).contains("\"id\":\"b\"").doesNotContain("\"id\":\"a\"");
        assertThat(next(events)).contains("\"id\":\"a\"").doesNotContain("\"id\":\"b\"");
    }

    @Test
    void sendsOutageWithoutChangedRecoveries() throws Exception {
        serve("");
        BufferedReader events = watch();
        next(events);
        feed.outageBegan(5);
        assertThat(next(events)).startsWith("changes {\"recoveries\":[],\"closed\":[],\"summary\"");
    }

    @Test
    void sendsHeartbeat() throws Exception {
        serve("events.heartbeat = 1s");
        BufferedReader events = watch();
        next(events);
        assertThat(events.readLine()).isEmpty();
        assertThat(events.readLine()).isEqualTo(": heartbeat");
    }

    @Test
    void namesSettingWhenTooManyClientsWatch() throws Exception {
        serve("events.max-streams = 1");
        next(watch());
        assertThat(served.get("/api/v1/events")).contains(" 503 ", "ack-recovery.api.events.max-streams is reached");
    }

    @Test
    void disconnectedClientFreesItsStream() throws Exception {
        serve("events.max-streams = 1, events.heartbeat = 1s");
        next(watch());
        clients.remove(0).close();
        Awaitility.await().untilAsserted(() -> assertThat(next(watch())).startsWith("hello "));
    }

    @Test
    void streamsDoNotCountAsRequests() throws Exception {
        serve("max-requests = 1");
        next(watch());
        next(watch());
        assertThat(served.get("/health")).contains(" 200 ");
    }

    @Test
    void disconnectsClientsWhenSupervisorDoesNotAnswer() throws Exception {
        serve("");
        BufferedReader events = watch();
        next(events);
        recoveries.failure = new IllegalStateException("no answer");
        feed.attemptBegan("a", 1);
        assertThat(next(events)).isEqualTo("dropped {\"reason\":\"the supervisor did not answer in time\"}");
        assertThat(next(events)).isEqualTo("closed");
    }

    @Test
    void passesThroughPulsarsProxy() throws Exception {
        serve("");
        ServletHolder servlet = new ServletHolder(new ProxyServlet.Transparent());
        servlet.setInitParameter(
                "proxyTo", "http://127.0.0.1:" + served.address().getPort());
        ServletContextHandler context = new ServletContextHandler();
        context.addServlet(servlet, "/*");
        Server proxy = new Server(new InetSocketAddress("127.0.0.1", 0));
        proxy.setHandler(context);
        proxy.start();
        try {
            BufferedReader events = watch(
                    new InetSocketAddress("127.0.0.1", ((ServerConnector) proxy.getConnectors()[0]).getLocalPort()));
            assertThat(next(events)).startsWith("hello ");
            feed.attemptBegan("a", 1);
            assertThat(next(events)).startsWith("changes ");
        } finally {
            proxy.stop();
        }
    }

    @Test
    void disconnectsOnlySlowClient() throws Exception {
        for (int i = 0; i < 1000; i++) {
            recoveries.add("a".repeat(300) + i, RecoveryPhase.STOPPED);
        }
        serve("events.max-backlog-bytes = 64KiB, events.interval = 100ms, response-timeout = 300ms");
        RawClient slow = new RawClient(served.address(), 4096).send(WATCH);
        clients.add(slow);
        assertThat(slow.in().read()).isEqualTo('H');
        BufferedReader events = watch();
        next(events);
        for (int round = 0; round < 20; round++) {
            // One event for each round. The other client would be too slow as well if it missed a second one.
            synchronized (feed) {
                for (int i = 0; i < 1000; i++) {
                    feed.attemptBegan("a".repeat(300) + i, 1);
                }
            }
            assertThat(next(events)).startsWith("changes ");
        }
        assertThat(isClosedByServer(slow)).isTrue();
        feed.attemptBegan("a", 1);
        assertThat(next(events)).startsWith("changes ");
    }

    /** Waits until the server closes the connection; throws if it does not. */
    private static boolean isClosedByServer(RawClient client) throws IOException {
        try {
            client.readAll();
        } catch (SocketException reset) {
            return true;
        }
        return true;
    }

    private void serve(String settings) throws Exception {
        served = TestServer.start(
                "events.interval = 100ms, " + settings,
                new AdminContext(
                        "here",
                        recoveries,
                        feed,
                        TestNode.history(),
                        SubscriptionNames.NONE,
                        LossPreviews.NONE,
                        Optional.empty(),
                        Optional.empty()));
    }

    private BufferedReader watch() throws IOException {
        return watch(served.address());
    }

    private BufferedReader watch(InetSocketAddress server) throws IOException {
        RawClient client = new RawClient(server).send(WATCH);
        clients.add(client);
        return new BufferedReader(new InputStreamReader(client.in(), StandardCharsets.UTF_8));
    }

    /** Returns the name and the data of the next event. */
    private static String next(BufferedReader events) throws IOException {
        for (String line = events.readLine(); line != null; line = events.readLine()) {
            if (line.startsWith("event: ")) {
                return line.substring("event: ".length()) + " "
                        + events.readLine().substring("data: ".length());
            }
        }
        return "closed";
    }
}
