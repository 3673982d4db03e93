package io.ackrecovery.supervisor.status;

/** Whether many recoveries fail at the same time. */
public enum OutageState {
    /** No outage: each recovery retries after its own backoff. */
    CLOSED,
    /** Outage: backoffs last until {@code backoff.max}, except for one probe in each interval. */
    OPEN,
    /** A probe succeeded: backoffs are as usual. The fourth success in a row ends the outage. */
    HALF_OPEN
}
