package io.ackrecovery.pulsar.operations.diagnose;

/** The kinds of findings, in the order of the output. The names are part of the JSON. */
enum Cause {
    OWNER_NOT_EXAMINED("It is not known whether consumers of {} get messages.", "docs/diagnose.md#one-topic"),
    RECOVERY_STOPPED("Consumers of {} are blocked.", "docs/operations.md#restore-or-skip-lost-data"),
    LOAD_FAILING("Clients of {} are blocked.", "docs/diagnose.md#one-topic"),
    FENCED("Consumers of {} are blocked.", "docs/diagnose.md#one-topic"),
    SNAPSHOT_UNAVAILABLE("Consumers of {} are blocked.", "docs/storage.md#a-snapshot-stays-unavailable"),
    SNAPSHOT_UNREADABLE(
            "Consumers of {} can be blocked at its next load.", "docs/storage.md#a-snapshot-stays-unavailable"),
    STORAGE_UNAVAILABLE("Consumers of {} are blocked.", "docs/storage.md#a-ledger-stays-unavailable"),
    POLICIES_UNRESOLVED("Consumers of {} are blocked.", "docs/storage.md#a-policy-cannot-be-resolved"),
    RECOVERING("Consumers of {} are blocked.", "docs/operations.md#ackrecoverylong"),
    MESSAGES_LOST("Consumers of {} are blocked.", "docs/diagnose.md#unreadable-entries"),
    MESSAGES_UNAVAILABLE("Consumers of {} are blocked.", "docs/diagnose.md#unreadable-entries"),
    COMPACTED_UNREADABLE("Readers of the compacted view of {} are blocked.", "docs/repair.md#compacted-topics"),
    SCHEMA_UNREADABLE("Clients of {} that have a schema can fail.", "docs/repair.md#schemas"),
    SCHEMA_LOST("Clients of {} that have a schema can fail.", "docs/repair.md#schemas"),
    TRANSACTION_IN_DOUBT("Consumers of {} are blocked.", "docs/hanging.md#transactions-in-doubt"),
    TRANSACTION_HANGING("Consumers of {} are blocked.", "docs/hanging.md#find-and-end-them"),
    TRANSACTION_ENDING("Consumers of {} are blocked.", "docs/hanging.md#find-and-end-them"),
    COORDINATOR_UNAVAILABLE("Consumers of {} are blocked.", "docs/operations.md#ackrecoveryhangingnotknown"),
    TRANSACTION_RUNNING("Consumers of {} wait for an open transaction.", "docs/operations.md#ackrecoverytopicheldback"),
    LOADING("Clients of {} are blocked.", "docs/diagnose.md#one-topic"),
    CLOSING("Clients of {} are blocked.", "docs/diagnose.md#one-topic"),
    NOT_LOADED("Consumers of {} get no messages.", "docs/diagnose.md#one-topic"),
    NO_SUBSCRIPTION("Messages for {} are not delivered.", "docs/diagnose.md#one-topic"),
    UNACKED_LIMIT("Consumers of {} are blocked.", "docs/diagnose.md#one-topic"),
    NO_PERMITS("Consumers of {} get no messages.", "docs/diagnose.md#one-topic"),
    NOT_DISPATCHED("Consumers of {} get no messages.", "docs/diagnose.md#one-topic"),
    NOT_ACKNOWLEDGED("The backlog of {} does not shrink.", "docs/diagnose.md#one-topic"),
    NO_CONSUMER("Messages for {} are not delivered.", "docs/diagnose.md#one-topic"),
    LEDGER_MISSING("Messages of {} may be lost.", "docs/operations.md#a-last-ledger-is-missing"),
    SHARED_LOG(
            "Consumers of {} cannot acknowledge in transactions.",
            "docs/operations.md#subscriptions-with-the-same-log-name"),
    SNAPSHOT_DAMAGED(
            "Consumers of {} can wait long at its next load.", "docs/snapshots.md#a-snapshot-topic-is-damaged"),
    // These causes concern only the Pulsar cluster, whose findings have the order of ClusterFindings.
    BROKERS_MISSING(
            "It is not known whether the clients of {a broker|some brokers} are served.",
            "docs/diagnose.md#the-pulsar-cluster"),
    METADATA_AWAITED(
            "Loads and consumers on {a broker|some brokers} can be blocked.",
            "docs/storage.md#the-metadata-store-does-not-serve-a-request"),
    BOOKIES_DOWN("Clients can be blocked, because {a bookie is|bookies are} down.", "docs/lost-disk.md"),
    BOOKIES_EMPTIED(
            "Confirmed messages can be lost, because {a bookie|bookies} may have come back empty.",
            "docs/lost-disk.md#if-a-bookie-already-runs-empty"),
    TOO_FEW_BOOKIES(
            "Sends and loads hang or fail, except in namespaces with a smaller ensemble.",
            "docs/lost-disk.md#without-a-spare-bookie"),
    TOO_FEW_RACKS(
            "Sends and loads hang or fail as soon as they need a new ledger.", "docs/storage.md#racks-are-missing"),
    CONNECTION_STUCK(
            "Reads, sends and loads on {a broker|some brokers} can hang.",
            "docs/storage.md#a-broker-no-longer-connects-to-a-bookie"),
    COORDINATORS_NOT_INITIALISED("No client with transactions can start.", "docs/diagnose.md#the-pulsar-cluster"),
    COORDINATOR_STOPPED(
            "No client with transactions can start, and running ones can fail.",
            "docs/operations.md#restore-or-skip-lost-data"),
    COORDINATOR_RECOVERING(
            "No client with transactions can start, and running ones can fail.", "docs/operations.md#ackrecoverylong"),
    COORDINATOR_FULL("Clients can time out when they begin a transaction.", "docs/operations.md#other-symptoms"),
    SNAPSHOT_SKIPPED(
            "Consumers of {} can be blocked at the next load.", "docs/storage.md#a-snapshot-stays-unavailable"),
    LEDGERS_UNREADABLE(
            "Clients that need unreadable data are blocked, now or at the next load.",
            "docs/storage.md#a-ledger-stays-unavailable"),
    METADATA_NOT_STORED(
            "{A broker|Some brokers} cannot store data of Ack Recovery, for which no client waits.",
            "docs/storage.md#the-metadata-store-does-not-serve-a-request"),
    GUARDS_BYPASSED("Subscriptions can have defects of a stock broker again.", "docs/upgrading.md#upgrade-pulsar"),
    CERTIFICATE_EXPIRED(
            "A broker that restarts can be kept out of the cluster of Ack Recovery.",
            "docs/cluster.md#renew-a-certificate"),
    OUTSIDE_CLUSTER(
            "{A broker does|Some brokers do} not share the limit on retries, although {its|their} recoveries go on.",
            "docs/cluster.md#a-broker-is-outside"),
    CERTIFICATE_EXPIRING(
            "Within 30 days, brokers can be kept out of the cluster of Ack Recovery.",
            "docs/cluster.md#renew-a-certificate");

    /** The usual effect on users, as a sentence. The subscription or topic takes the place of {}, and the count
     * of the finding chooses from {singular|plural}. */
    final String effect;

    /** The usual section of the manual. */
    final String section;

    Cause(String effect, String section) {
        this.effect = effect;
        this.section = section;
    }
}
