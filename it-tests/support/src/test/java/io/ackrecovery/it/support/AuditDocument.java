package io.ackrecovery.it.support;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ackrecovery.it.support.DamagedLogs.Expected;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The JSON output of an audit. */
public record AuditDocument(JsonNode root) {

    public static AuditDocument of(List<String> lines) throws Exception {
        return new AuditDocument(new ObjectMapper().readTree(String.join("\n", lines)));
    }

    /** The pending-ack logs of one topic, by subscription. */
    public Map<String, JsonNode> logsOf(String topic) {
        Map<String, JsonNode> logs = new LinkedHashMap<>();
        root.get("logs").forEach(log -> {
            if (topic.equals(log.path("topic").asText()) && log.hasNonNull("subscription")) {
                logs.put(log.get("subscription").asText(), log);
            }
        });
        return logs;
    }

    /** The logs of one topic that cannot load, by subscription, with the reason. */
    public Map<String, Expected> damageOf(String topic) {
        Map<String, Expected> damage = new TreeMap<>();
        logsOf(topic).forEach((subscription, log) -> {
            if (!log.get("verdict").asText().equals("loads")) {
                JsonNode cause = log.get("cause");
                JsonNode entry = cause.get("entry");
                damage.put(
                        subscription,
                        new Expected(
                                cause.get("kind").asText(),
                                cause.get("ledger").asLong(),
                                entry.isNull() ? null : (Long) entry.asLong()));
            }
        });
        return damage;
    }

    public JsonNode log(String name) {
        for (JsonNode log : root.get("logs")) {
            if (log.get("log").asText().equals(name)) {
                return log;
            }
        }
        throw new AssertionError("log not found in the audit: " + name);
    }
}
