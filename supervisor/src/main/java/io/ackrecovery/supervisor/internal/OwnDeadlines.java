package io.ackrecovery.supervisor.internal;

/** Marks a request whose actor limits each of its waits itself, so that {@code attempt-timeout} does not apply. */
public interface OwnDeadlines {}
