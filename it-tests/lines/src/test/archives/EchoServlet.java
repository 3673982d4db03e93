package example;

import java.io.IOException;
import javax.servlet.GenericServlet;
import javax.servlet.ServletRequest;
import javax.servlet.ServletResponse;
import org.apache.pulsar.broker.web.plugin.servlet.AdditionalServlet;
import org.apache.pulsar.common.configuration.PulsarConfiguration;

/** Answers with the body of the request. */
public final class EchoServlet extends GenericServlet implements AdditionalServlet {

    @Override
    public void loadConfig(PulsarConfiguration conf) {}

    @Override
    public String getBasePath() {
        return "/echo";
    }

    public Object getServletInstance() {
        return this;
    }

    // Jetty 9: public org.eclipse.jetty.servlet.ServletHolder getServletHolder() {
    // Jetty 9:     return new org.eclipse.jetty.servlet.ServletHolder(this);
    // Jetty 9: }

    @Override
    public void service(ServletRequest request, ServletResponse response) throws IOException {
        request.getInputStream().transferTo(response.getOutputStream());
    }

    @Override
    public void close() {}
}
