package io.ackrecovery.pulsar.operations;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.ackrecovery.admin.recoveries.Answer;
import java.io.IOException;
import java.util.Map;
import javax.servlet.GenericServlet;
import javax.servlet.ServletRequest;
import javax.servlet.ServletResponse;
import javax.servlet.http.HttpServletResponse;

/** Answers all requests to an admin API that is off. */
@SuppressWarnings("serial") // Servlets are never serialized.
final class RefusingServlet extends GenericServlet {

    private final ObjectMapper json = new ObjectMapper();
    private final Answer refusal;

    RefusingServlet(Answer refusal) {
        this.refusal = refusal;
    }

    @Override
    public void service(ServletRequest request, ServletResponse response) throws IOException {
        ((HttpServletResponse) response).setStatus(refusal.status());
        response.setContentType("application/json");
        json.writeValue(
                response.getOutputStream(), Map.of("error", refusal.error().orElseThrow()));
    }
}
