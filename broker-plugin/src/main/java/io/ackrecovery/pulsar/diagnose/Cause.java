package io.ackrecovery.pulsar.diagnose;

/** What holds consumers back, in the order of the output. The names are part of the JSON. */
enum Cause {
    OWNER_NOT_EXAMINED,
    RECOVERY_STOPPED,
    SNAPSHOT_UNAVAILABLE,
    STORAGE_UNAVAILABLE,
    RECOVERING,
    MESSAGES_LOST,
    MESSAGES_UNAVAILABLE,
    TRANSACTION_IN_DOUBT,
    TRANSACTION_HANGING,
    TRANSACTION_ENDING,
    COORDINATOR_UNAVAILABLE,
    TRANSACTION_RUNNING,
    LOADING,
    CLOSING,
    NOT_LOADED,
    NO_SUBSCRIPTION,
    UNACKED_LIMIT,
    NO_PERMITS,
    NOT_DISPATCHED,
    NO_CONSUMER,
    SNAPSHOT_DAMAGED,

    // These causes concern only the Pulsar cluster, whose findings have the order of ClusterFindings.
    BROKERS_MISSING,
    BOOKIES_DOWN,
    TOO_FEW_BOOKIES,
    COORDINATORS_NOT_INITIALISED,
    COORDINATOR_STOPPED,
    COORDINATOR_RECOVERING,
    GUARDS_BYPASSED
}
