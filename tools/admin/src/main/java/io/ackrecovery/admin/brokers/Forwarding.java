package io.ackrecovery.admin.brokers;

import io.ackrecovery.admin.TermNames;
import io.ackrecovery.admin.recoveries.Addressed;
import io.ackrecovery.admin.recoveries.Caller;
import io.ackrecovery.admin.recoveries.Caller.Need;
import io.ackrecovery.admin.recoveries.Refusal;
import io.ackrecovery.admin.recoveries.Request;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.stream.Stream;

/**
 * A request for one broker. Clients send it to {@code api/v1/brokers/ID/PATH} of any broker, and that broker sends it on
 * to {@code api/v1/forwarded}. The second path contains no text of the client, because it is requested with the broker's
 * credentials, and a web server may resolve encoded dots and slashes to a path of Pulsar's own API.
 *
 * @param request as if it had been sent to that broker directly
 * @param origin empty if the request comes from a client
 */
public record Forwarding(String broker, Request request, Optional<Origin> origin) {

    static final int MISDIRECTED = 421;

    private static final List<String> API = List.of("api", "v1");
    private static final List<String> BROKERS = path(List.of("brokers"));
    private static final List<String> FORWARDED = path(List.of("forwarded"));
    private static final String TO = "x-to";
    private static final String PATH = "x-path";
    private static final String CALLER = "x-caller";
    private static final String CHECKS = "x-checks";
    private static final List<String> RESERVED = List.of(TO, PATH, CALLER, CHECKS, "scope", "node", "broker");

    /** A second value of {@link #CHECKS}, without which a broker that authorizes answers no read. */
    private static final String READS = "reads";

    /** A further value, with which the sender promises to check its caller's right to keys. */
    private static final String KEYS = "keys";

    /** The longest name of a caller. It leaves room for the sender in a line of the audit log. */
    private static final int MAX_CALLER = 256;

    /** What the sender says about its caller. It can only reduce the sender's own rights. */
    public record Origin(String caller, Checks checks, boolean authorizesReads, boolean checksKeys) {}

    /** Empty unless the path addresses a broker. Throws a {@link Refusal} if the request is malformed. */
    public static Optional<Forwarding> parse(Request received) {
        List<String> path = received.path();
        if (path.size() > BROKERS.size() + 1 && Collections.indexOfSubList(path, BROKERS) == 0) {
            Request request = unwrap(received, path.subList(BROKERS.size() + 1, path.size()), received.parameters());
            return Optional.of(new Forwarding(path.get(BROKERS.size()), request, Optional.empty()));
        }
        if (!path.equals(FORWARDED)) {
            return Optional.empty();
        }
        Checks checks = TermNames.parse(Checks.class, received.parameter(CHECKS))
                .orElseThrow(() -> new Refusal(400, "this path is for brokers; use /api/v1/brokers/ID/PATH"));
        List<String> promised = received.parameters().getOrDefault(CHECKS, List.of());
        Map<String, List<String>> parameters = new HashMap<>(received.parameters());
        List.of(TO, PATH, CALLER, CHECKS).forEach(parameters::remove);
        return Optional.of(new Forwarding(
                received.parameter(TO),
                unwrap(received, received.parameters().getOrDefault(PATH, List.of()), parameters),
                Optional.of(new Origin(
                        shortened(received.parameter(CALLER)),
                        checks,
                        promised.contains(READS),
                        promised.contains(KEYS)))));
    }

    private static Request unwrap(Request received, List<String> below, Map<String, List<String>> parameters) {
        for (String name : RESERVED) {
            if (parameters.containsKey(name)) {
                throw new Refusal(400, "the path names a broker; omit the parameter " + name);
            }
        }
        if (below.equals(List.of("events"))) {
            throw new Refusal(400, "events are not forwarded; poll /api/v1/recoveries?scope=brokers");
        }
        return new Request(
                received.method(), path(below), parameters, received.body(), received.caller(), received.forgeable());
    }

    static List<String> path(List<String> below) {
        return Stream.concat(API.stream(), below.stream()).toList();
    }

    /** The path and parameters with which a broker sends this request on. */
    static String target(String broker, Request request, BrokerLink sender) {
        StringJoiner target = new StringJoiner("&", "/" + String.join("/", FORWARDED) + "?", "");
        target.add(pair(TO, broker)).add(pair(CHECKS, TermNames.of(sender.checks())));
        if (sender.authorizesReads()) {
            target.add(pair(CHECKS, READS));
        }
        target.add(pair(CHECKS, KEYS));
        if (request.method().equals("POST")) {
            target.add(pair(CALLER, shortened(request.caller().name())));
        }
        request.path().stream().skip(API.size()).forEach(segment -> target.add(pair(PATH, segment)));
        request.parameters().forEach((name, values) -> values.forEach(value -> target.add(pair(name, value))));
        return target.toString();
    }

    private static String pair(String name, String value) {
        return URLEncoder.encode(name, StandardCharsets.UTF_8) + "=" + URLEncoder.encode(value, StandardCharsets.UTF_8);
    }

    private static String shortened(String caller) {
        return caller.substring(0, Math.min(caller.length(), MAX_CALLER));
    }

    /** Whether the broker with this link sends the request on, and does not answer it itself. */
    public boolean leaves(BrokerLink here) {
        return origin.isEmpty() && !broker.equals(here.self());
    }

    /**
     * The request that this broker answers, or a {@link Refusal}. Call this after the check of the sender's rights, so
     * that only a role that may send a command can name its caller.
     */
    public Request accept(BrokerLink here, Need need) {
        if (!broker.equals(here.self())) {
            throw new Refusal(MISDIRECTED, "its advertised web address leads to broker " + here.self());
        }
        if (origin.isPresent() && !origin.get().checks().suffice(here.checks(), need)) {
            throw new Refusal(
                    403, "it has " + TermNames.of(here.checks()) + " enabled, and the forwarding broker has not");
        }
        if (need == Need.READ
                && here.authorizesReads()
                && origin.filter(from -> !from.authorizesReads()).isPresent()) {
            throw new Refusal(403, "it authorizes reads, and the forwarding broker lets any role read");
        }
        Caller sender = request.caller();
        String name = origin.map(from -> from.caller() + " forwarded by ").orElse("") + sender.name();
        return new Request(
                request.method(),
                request.path(),
                request.parameters(),
                request.body(),
                new Addressed(sender, name, origin.map(Origin::checksKeys).orElse(true)),
                request.forgeable());
    }
}
