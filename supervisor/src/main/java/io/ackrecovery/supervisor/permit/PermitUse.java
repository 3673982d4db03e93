package io.ackrecovery.supervisor.permit;

/**
 * The permits of a supervisor. Recoveries that have failed ("retries") have separate permits; the first three values do not include them.
 * No value includes urgent recoveries.
 *
 * @param inUse permits held by recoveries that have not failed
 * @param waiting recoveries that have not failed and wait for a permit
 * @param leased permits of the current lease; 0 without a lease
 * @param retriesInUse permits held by recoveries that have failed
 * @param retriesWaiting recoveries that have failed and wait for a permit, excluding those that are backing off
 * @param retriesLeased retry permits of the current lease; 0 without a lease
 */
public record PermitUse(int inUse, int waiting, int leased, int retriesInUse, int retriesWaiting, int retriesLeased) {}
