package io.ackrecovery.pulsar.brokers;

import io.ackrecovery.admin.brokers.BrokerLink.Response;
import io.ackrecovery.admin.brokers.GatherSettings;
import io.ackrecovery.pulsar.compat.StockInternals;
import io.netty.handler.codec.http.HttpHeaders;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.pulsar.client.admin.PulsarAdminBuilder;
import org.apache.pulsar.client.admin.internal.PulsarAdminImpl;
import org.apache.pulsar.client.api.Authentication;
import org.apache.pulsar.client.api.AuthenticationDataProvider;
import org.asynchttpclient.AsyncHandler;
import org.asynchttpclient.HttpResponseBodyPart;
import org.asynchttpclient.HttpResponseStatus;
import org.asynchttpclient.RequestBuilder;
import org.asynchttpclient.uri.Uri;
import org.jspecify.annotations.Nullable;

/**
 * Sends HTTP requests with the TLS settings and credentials of the broker's admin client. It has a copy of that client:
 * the original allows few connections per host, and Pulsar's own requests must not wait for ours. Thread-safe.
 */
final class WebClient implements AutoCloseable {

    private final Supplier<PulsarAdminBuilder> builder;
    private final GatherSettings settings;

    /** Creating the client, fetching a token and resolving a host name block, so each request may need a thread. */
    private final ThreadPoolExecutor threads;

    private @Nullable PulsarAdminImpl admin;

    WebClient(Supplier<PulsarAdminBuilder> builder, GatherSettings settings) {
        this.builder = builder;
        this.settings = settings;
        // A thread can outlast its request, which is why there are more threads than requests.
        threads = new ThreadPoolExecutor(
                0, 2 * settings.maxRequests(), 10, TimeUnit.SECONDS, new SynchronousQueue<>(), WebClient::newThread);
    }

    private static Thread newThread(Runnable task) {
        Thread thread = new Thread(task, "ack-recovery-gather");
        thread.setDaemon(true);
        // Pulsar's client finds its parts with this class loader.
        thread.setContextClassLoader(PulsarAdminImpl.class.getClassLoader());
        return thread;
    }

    /** Completes the result with the response. If the caller completes the result first, the request ends. */
    void send(String method, String url, byte[] body, CompletableFuture<Response> result) {
        step(result, () -> {
            PulsarAdminImpl client = admin();
            RequestBuilder request = new RequestBuilder(method).setUrl(url).setFollowRedirect(false);
            if (method.equals("POST")) {
                request.setHeader("Content-Type", "application/json").setBody(body);
            }
            Authentication authentication = client.getClientConfigData().getAuthentication();
            AuthenticationDataProvider credentials =
                    authentication.getAuthData(Uri.create(url).getHost());
            if (!credentials.hasDataForHttp()) {
                execute(client, request, result);
                return;
            }
            CompletableFuture<Map<String, String>> negotiated = new CompletableFuture<>();
            // SASL sends requests to this URL, so it must not contain the forwarded request.
            String endpoint = url.split("\\?", 2)[0];
            authentication.authenticationStage(endpoint, credentials, null, negotiated);
            negotiated.whenComplete((any, failure) -> step(result, () -> {
                Set<Map.Entry<String, String>> headers =
                        authentication.newRequestHeader(endpoint, credentials, negotiated.getNow(null));
                if (headers != null) {
                    headers.forEach(header -> request.setHeader(header.getKey(), header.getValue()));
                }
                execute(client, request, result);
            }));
        });
    }

    private interface Step {
        void run() throws Exception;
    }

    private void step(CompletableFuture<Response> result, Step step) {
        try {
            threads.execute(() -> {
                try {
                    if (!result.isDone()) {
                        step.run();
                    }
                } catch (Exception | LinkageError failed) {
                    result.completeExceptionally(failed);
                }
            });
        } catch (RejectedExecutionException full) {
            result.completeExceptionally(
                    new IOException("the forwarding broker is stopping, or waits for too many host names or tokens"));
        }
    }

    private void execute(PulsarAdminImpl client, RequestBuilder request, CompletableFuture<Response> result) {
        if (!result.isDone()) {
            Future<?> sent = StockInternals.connector(client)
                    .getHttpClient()
                    .executeRequest(request.build(), new Receiver(settings.maxAnswerBytes(), result));
            result.exceptionally(failure -> {
                sent.cancel(true);
                return null;
            });
        }
    }

    private synchronized PulsarAdminImpl admin() throws IOException {
        if (threads.isShutdown()) {
            throw new IOException("the forwarding broker is stopping");
        }
        if (admin == null) {
            // The caller limits the number of requests, and the time of each.
            admin = (PulsarAdminImpl) builder.get()
                    .maxConnectionsPerHost(0)
                    .connectionTimeout((int) settings.timeout().toMillis(), TimeUnit.MILLISECONDS)
                    .readTimeout(1, TimeUnit.HOURS)
                    .requestTimeout(1, TimeUnit.HOURS)
                    .build();
        }
        return admin;
    }

    @Override
    public void close() {
        threads.shutdown();
        if (threads.getLargestPoolSize() > 0) {
            newThread(this::closeAdmin).start();
        }
    }

    private synchronized void closeAdmin() {
        if (admin != null) {
            admin.close();
        }
    }

    /** Ends the connection as soon as the body is too long. */
    private static final class Receiver implements AsyncHandler<Boolean> {
        private final int maxBytes;
        private final CompletableFuture<Response> result;
        private final ByteArrayOutputStream body = new ByteArrayOutputStream();
        private int status;

        Receiver(int maxBytes, CompletableFuture<Response> result) {
            this.maxBytes = maxBytes;
            this.result = result;
        }

        @Override
        public AsyncHandler.State onStatusReceived(HttpResponseStatus received) {
            status = received.getStatusCode();
            // The client repeats a request whose connection was closed.
            body.reset();
            return AsyncHandler.State.CONTINUE;
        }

        @Override
        public AsyncHandler.State onHeadersReceived(HttpHeaders headers) {
            return AsyncHandler.State.CONTINUE;
        }

        @Override
        public AsyncHandler.State onBodyPartReceived(HttpResponseBodyPart part) {
            if (body.size() + part.length() > maxBytes) {
                result.completeExceptionally(
                        new IOException("the answer is longer than ackRecoveryGatherMaxAnswerBytes"));
                return AsyncHandler.State.ABORT;
            }
            body.writeBytes(part.getBodyPartBytes());
            return AsyncHandler.State.CONTINUE;
        }

        @Override
        public void onThrowable(Throwable failure) {
            result.completeExceptionally(failure);
        }

        @Override
        public Boolean onCompleted() {
            return result.complete(new Response(status, body.toString(StandardCharsets.UTF_8), body.size()));
        }
    }
}
