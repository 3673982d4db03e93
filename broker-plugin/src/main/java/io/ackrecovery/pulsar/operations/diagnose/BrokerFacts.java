package io.ackrecovery.pulsar.operations.diagnose;

import io.ackrecovery.admin.hanging.HangingReport;
import io.ackrecovery.supervisor.internal.CertificateExpiry;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What is wrong in one broker. Healthy logs and transactions are only counted. Brokers exchange this as JSON.
 *
 * @param coordinators the recoveries of coordinators that have failed or are slow
 * @param groups the failed or slow recoveries of topics and subscriptions
 * @param recoveries the number of all recoveries, also of the finished ones
 * @param storage null if only the coordinators were requested
 * @param outsideCluster the id of this broker if it has clustering enabled and is in no cluster; otherwise null
 * @param certificate null without TLS in the cluster
 * @param stuck null unless {@link StuckConnections} has found any
 * @param metadata null unless a request for the plug-in's own data has stalled
 */
record BrokerFacts(
        List<RecoveryFacts> coordinators,
        List<RecoveryGroup> groups,
        int recoveries,
        Transactions transactions,
        List<String> bypassedGuards,
        @Nullable StorageFacts storage,
        List<Full> full,
        @Nullable String outsideCluster,
        @Nullable Certificate certificate,
        @Nullable Stuck stuck,
        @Nullable MetadataFacts metadata) {

    BrokerFacts(
            List<RecoveryFacts> coordinators,
            List<RecoveryGroup> groups,
            int recoveries,
            Transactions transactions,
            List<String> bypassedGuards,
            List<Full> full) {
        this(coordinators, groups, recoveries, transactions, bypassedGuards, null, full, null, null, null, null);
    }

    BrokerFacts with(StorageFacts found) {
        return new BrokerFacts(
                coordinators,
                groups,
                recoveries,
                transactions,
                bypassedGuards,
                found,
                full,
                outsideCluster,
                certificate,
                stuck,
                metadata);
    }

    BrokerFacts with(List<RecoveryFacts> ofCoordinators, List<RecoveryGroup> others) {
        return new BrokerFacts(
                ofCoordinators,
                others,
                recoveries,
                transactions,
                bypassedGuards,
                storage,
                full,
                outsideCluster,
                certificate,
                stuck,
                metadata);
    }

    BrokerFacts with(Stuck found) {
        return new BrokerFacts(
                coordinators,
                groups,
                recoveries,
                transactions,
                bypassedGuards,
                storage,
                full,
                outsideCluster,
                certificate,
                found,
                metadata);
    }

    /** A broker, and the running bookies to which it no longer connects. */
    record Stuck(String broker, List<String> bookies) {}

    /** The cluster certificate of a broker. The time is in milliseconds since 1970. */
    record Certificate(String broker, String subject, long expiresAt, boolean isAuthority) {

        CertificateExpiry expiry() {
            return new CertificateExpiry(subject, Instant.ofEpochMilli(expiresAt), isAuthority);
        }
    }

    /** A coordinator that has reached {@code maxActiveTransactionsPerCoordinator}. */
    record Full(long coordinator, int open, long limit) {}

    /**
     * The transactions that hold back topics.
     *
     * @param isChecked whether the periodic check for hanging transactions is on and has a result
     * @param old the transactions that the coordinators of this broker have had open for long
     * @param hasSkipped whether a recent skip in this broker outdates the periodic checks of all
     * @param cautions the lasting ones of the hanging transactions
     */
    record Transactions(
            int readyCoordinators,
            boolean isChecked,
            Sample hanging,
            Sample old,
            List<HangingReport.NotKnown> notKnown,
            boolean hasSkipped,
            List<String> cautions,
            HeldTopics held) {

        static final Transactions NONE = new Transactions(0, false, Sample.NONE, Sample.NONE, List.of());

        Transactions {
            cautions = List.copyOf(cautions);
            // The answer of a broker that is too old then counts as missing.
            Objects.requireNonNull(held);
        }

        Transactions(int ready, boolean isChecked, Sample hanging, Sample old, List<HangingReport.NotKnown> notKnown) {
            this(ready, isChecked, hanging, old, notKnown, false, List.of(), HeldTopics.NONE);
        }
    }

    /** The oldest of some transactions. Their ids are kept, because several brokers can report one transaction. */
    record Sample(List<Held> oldest, boolean hasMore) {

        static final int MAX = 100;
        static final Sample NONE = new Sample(List.of(), false);
    }

    /**
     * A transaction with one of its topics.
     *
     * @param since milliseconds since 1970
     */
    record Held(String transaction, String topic, long since) {}
}
