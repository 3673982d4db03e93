package io.ackrecovery.supervisor.status;

/** Whether many recoveries fail at the same time. */
public enum OutageState {
    /** No outage: recoveries that have failed may use all retry permits. */
    CLOSED,
    /** Outage: one retry at a time probes whether it is over. */
    OPEN,
    /** A probe succeeded: the number of retry permits doubles with each further success until the fourth frees all. */
    HALF_OPEN
}
