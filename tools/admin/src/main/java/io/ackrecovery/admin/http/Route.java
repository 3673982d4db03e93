package io.ackrecovery.admin.http;

import io.ackrecovery.admin.recoveries.Answer;
import io.ackrecovery.admin.recoveries.Caller.Need;
import io.ackrecovery.admin.recoveries.Refusal;
import io.ackrecovery.admin.recoveries.Request;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Maps a method and a path to an endpoint.
 *
 * @param method GET includes HEAD
 * @param path its segments; {@value #ID} matches any segment
 * @param tenants applies only to a read
 */
record Route(String method, List<String> path, Need need, Endpoint endpoint, TenantRule tenants) {
    private static final String ID = "{id}";

    /** Answers a request or throws a {@link Refusal}. */
    interface Endpoint {
        /** @param id the segment at {@value #ID}; empty if the path has none */
        CompletionStage<Answer> answer(Request request, String id);
    }

    static Route of(String method, String path, Need need, Endpoint endpoint) {
        return new Route(method, List.of(path.split("/")), need, endpoint, TenantReads::refuse);
    }

    Route forTenants(TenantRule rule) {
        return new Route(method, path, need, endpoint, rule);
    }

    boolean matches(List<String> requested) {
        if (path.size() != requested.size()) {
            return false;
        }
        for (int i = 0; i < path.size(); i++) {
            if (!path.get(i).equals(ID) && !path.get(i).equals(requested.get(i))) {
                return false;
            }
        }
        return true;
    }

    boolean accepts(String requested) {
        return method.equals(requested) || method.equals("GET") && requested.equals("HEAD");
    }

    String methods() {
        return method.equals("GET") ? "GET, HEAD" : method;
    }

    String id(List<String> requested) {
        int index = path.indexOf(ID);
        return index < 0 ? "" : requested.get(index);
    }

    String name() {
        return path.get(path.size() - 1);
    }
}
