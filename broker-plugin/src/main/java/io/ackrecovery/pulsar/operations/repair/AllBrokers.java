package io.ackrecovery.pulsar.operations.repair;

import io.ackrecovery.admin.brokers.Brokers;
import io.ackrecovery.admin.brokers.Gathered;
import io.ackrecovery.admin.recoveries.Answer;
import io.ackrecovery.admin.recoveries.Json;
import io.ackrecovery.admin.recoveries.Request;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;

/** The requests of a repair to the brokers. None assigns a bundle, which would load its topics. Waits for the answers. */
record AllBrokers(Brokers brokers, Operator operator) {

    /** Returns the facts of each broker. Stops the repair unless every broker supports the losses that a repair stores. */
    Map<String, RepairFacts> facts() {
        Gathered gathered = Work.await(brokers.askAll(count -> request("GET", "facts", Map.of())));
        if (!gathered.missing().isEmpty()) {
            throw new RepairStopped("Every broker must run this version of the plug-in, and answer: "
                    + String.join("; ", gathered.missing().values()) + ".");
        }
        Map<String, RepairFacts> all = new TreeMap<>();
        gathered.answers().forEach((broker, answer) -> {
            RepairFacts facts = Json.read(answer.toString(), RepairFacts.class)
                    .filter(read -> read.functions() != null)
                    .orElseThrow(() -> new RepairStopped(
                            "Broker " + broker + " runs another version of the plug-in. Finish the upgrade."));
            if (!facts.inactive().isEmpty()) {
                throw new RepairStopped(
                        "Broker " + broker + " uses Pulsar's own recovery for " + String.join(", ", facts.inactive())
                                + ", which would ignore the repair. Run bin/ack-recovery check there.");
            }
            if (facts.isRepairing() && !broker.equals(brokers.link().self())) {
                throw new RepairStopped("Broker " + broker + " is running a repair. Wait for its end.");
            }
            all.put(broker, facts);
        });
        return all;
    }

    /** Does nothing if the topic, or the coordinator that it assigns, is not loaded. */
    void unload(String topic) {
        Work.await(brokers.owner(topic))
                .map(owner ->
                        Work.await(brokers.ask(owner, request("POST", "unload", Map.of("topic", topic)), Work.TIMEOUT)))
                .flatMap(Answer::error)
                .ifPresent(error -> {
                    throw new CompletionException(new IOException("cannot unload " + topic + ": " + error));
                });
    }

    /** Ignores a failure, because the recovery may have ended or moved meanwhile. */
    void resume(String broker, String log, boolean withoutSnapshot) {
        Work.await(brokers.ask(
                broker,
                request("POST", "resume", Map.of("log", log, "withoutSnapshot", String.valueOf(withoutSnapshot))),
                Duration.ZERO));
    }

    private Request request(String method, String path, Map<String, String> parameters) {
        return Brokers.request(method, List.of("repair", path), parameters, operator);
    }
}
