package io.ackrecovery.operations.advice;

import io.ackrecovery.operations.advice.Advice.Step;

/** The part of {@link Advice} about requests to the metadata store. */
public final class MetadataAdvice {

    public static final Step TO_GRANT_RIGHTS = Step.of(
            "Give the brokers the rights to read, write, create and delete on /ack-recovery and all nodes below it."
                    + " They retry, and need no restart.");

    public static final Step TO_BRING_BACK =
            Step.of("Check the metadata store and the network to it. The brokers go on when it answers.");

    private MetadataAdvice() {}
}
