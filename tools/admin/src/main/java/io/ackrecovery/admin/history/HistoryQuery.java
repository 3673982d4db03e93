package io.ackrecovery.admin.history;

import java.util.Comparator;
import java.util.List;

/**
 * Selects stored records.
 *
 * @param topic a full name, which stands for its partitions too; empty for all
 * @param namespace TENANT/NAMESPACE; empty for all
 */
public record HistoryQuery(String topic, String namespace, int limit) {

    /** Tests the full name of a topic. */
    public boolean covers(String name) {
        return (topic.isEmpty() || Partitions.covers(topic, name))
                && (namespace.isEmpty() || name.startsWith("persistent://" + namespace + "/"));
    }

    /** The latest that match, first, with one record for each command. */
    public List<HistoryRecord> select(List<HistoryRecord> records) {
        return EndRecords.joined(records).stream()
                .filter(record -> covers(record.topic() == null ? "" : record.topic())
                        || record.account().parts().stream().anyMatch(part -> covers(part.topic())))
                .sorted(Comparator.comparing(HistoryRecord::time).reversed())
                .limit(limit)
                .toList();
    }
}
