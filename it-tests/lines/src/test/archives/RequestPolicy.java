package example;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.util.Properties;
import javax.servlet.ServletRequest;
import javax.servlet.ServletResponse;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.intercept.BrokerInterceptor;
import org.apache.pulsar.broker.service.ServerCnx;
import org.apache.pulsar.broker.web.RequestWrapper;
import org.apache.pulsar.common.api.proto.BaseCommand;
import org.apache.pulsar.common.intercept.InterceptException;

/** Ignores, reads, drains or rejects the commands of the plug-in, as the broker's property {@code requestPolicy} says. */
public final class RequestPolicy implements BrokerInterceptor {

    private Properties settings;

    @Override
    public void initialize(PulsarService broker) {
        settings = broker.getConfiguration().getProperties();
    }

    @Override
    public void onWebserviceRequest(ServletRequest received) throws IOException, InterceptException {
        RequestWrapper request = (RequestWrapper) received;
        String policy = settings.getProperty("requestPolicy", "ignore");
        boolean isCommand = request.getMethod().equals("POST") && request.getRequestURI().contains("/ack-recovery/");
        if (policy.equals("read")) {
            String body = new String(request.getBody(), UTF_8);
            if (isCommand) {
                settings.setProperty("lastCommandBody", body);
            }
        } else if (policy.equals("drain") && isCommand) {
            request.getInputStream().readAllBytes();
        } else if (policy.equals("reject") && isCommand) {
            throw new InterceptException(403, "changes are frozen");
        }
    }

    @Override
    public void onWebserviceResponse(ServletRequest request, ServletResponse response) {}

    @Override
    public void onPulsarCommand(BaseCommand command, ServerCnx connection) {}

    @Override
    public void onConnectionClosed(ServerCnx connection) {}

    @Override
    public void close() {}
}
