package io.ackrecovery.pulsar.operations.diagnose;

import io.ackrecovery.operations.bookies.CopyFacts;
import io.ackrecovery.operations.hanging.Fact;
import io.ackrecovery.operations.text.CheckResult;
import io.ackrecovery.pulsar.operations.hanging.evidence.TransactionLookup;
import io.ackrecovery.store.internal.CleanUp;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * All that was collected about one topic.
 *
 * @param earlier the first look at the partitions
 * @param partitions the second look, which came after the answers of the coordinators
 * @param transactions the transactions that were open at both looks
 * @param coordinators the unfinished recoveries of the coordinators that were asked
 * @param snapshotScan not examined if the scan has failed for a loaded topic, whose consumers do not depend on it
 * @param obstacles by partition, the unreadable ledger that its load needs
 * @param omitted what a limit or a failure has left out, as clauses
 * @param isForTenant whether the caller may read only some topics, see {@link TenantView}
 */
record Observations(
        String topic,
        @Nullable String subscription,
        List<TopicFacts> earlier,
        List<TopicFacts> partitions,
        List<Transaction> transactions,
        List<RecoveryFacts> coordinators,
        BookieFacts bookies,
        Optional<LedgerChecks.Snapshots> snapshots,
        CheckResult snapshotScan,
        Map<String, CopyFacts> obstacles,
        List<String> omitted,
        CleanUp cleanUp,
        boolean isForTenant) {

    /**
     * A transaction that holds back messages.
     *
     * @param known has no facts if the coordinator gave no answer
     * @param recorded the facts of the logs and of the stored decision
     * @param participants the topics that its coordinator waits for, if it is ending
     * @param hasHiddenTopics whether topics were left out, because the caller may not read them
     */
    record Transaction(
            TransactionLookup.Known known,
            Owner coordinator,
            Set<Fact> recorded,
            List<TopicFacts.Hold> holds,
            List<TopicFacts> participants,
            boolean hasHiddenTopics) {}
}
