package io.ackrecovery.admin.recoveries;

import java.util.List;
import java.util.Map;

/**
 * A complete, decoded request.
 *
 * @param path its decoded segments
 * @param forgeable whether a web page of another site could have made a browser send it
 */
public record Request(
        String method,
        List<String> path,
        Map<String, List<String>> parameters,
        byte[] body,
        Caller caller,
        boolean forgeable) {

    /** Refuses unknown and repeated parameters. */
    public void allowParameters(List<String> known) {
        parameters.forEach((name, values) -> {
            if (!known.contains(name)) {
                throw new Refusal(
                        400,
                        known.isEmpty()
                                ? "this path accepts no parameters"
                                : "unknown parameter; expected one of " + String.join(", ", known));
            }
            if (values.size() > 1) {
                throw new Refusal(400, "the parameter " + name + " is given more than once");
            }
        });
    }

    /** Empty if absent. */
    public String parameter(String name) {
        return parameters.getOrDefault(name, List.of("")).get(0);
    }
}
