package io.ackrecovery.operations.advice;

import io.ackrecovery.operations.advice.Advice.Step;

/** The part of {@link Advice} for when no ledger can be created, although enough bookies are writable. */
public final class PlacementAdvice {

    public static final String RACKS = "docs/storage.md#racks-are-missing";

    private PlacementAdvice() {}

    public static Advice forRacks() {
        return Advice.inOrder(
                Step.of("List the racks of the bookies. This changes nothing.", "pulsar-admin bookies racks-placement"),
                Step.of("Set the true rack of each bookie that lacks one, which needs no restart:"
                        + " 'pulsar-admin bookies set-bookie-rack' with --bookie and --rack."
                        + " Add --group if you use affinity or isolation groups."));
    }

    public static Step forUnknownCause() {
        return Step.of("Check whether the namespace asks for more bookies than it can get:"
                + " 'pulsar-admin namespaces get-persistence' and 'get-bookie-affinity-group'. A topic can have its own"
                + " persistence policy, and broker.conf can demand racks, regions or isolation groups.");
    }
}
