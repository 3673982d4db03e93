package io.ackrecovery.store;

import io.ackrecovery.log.DigestMismatch;
import io.ackrecovery.log.EntryLost;
import io.ackrecovery.log.LedgerLost;
import io.ackrecovery.log.LogClosed;
import io.ackrecovery.log.LogCorrupted;
import io.ackrecovery.log.LogFenced;
import io.ackrecovery.log.LogRefused;
import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.log.ObjectMissing;
import io.ackrecovery.store.replay.ReplayTargetBusy;
import io.ackrecovery.store.replay.ReplayTargetFailed;
import io.ackrecovery.supervisor.policy.FailurePolicy;
import io.ackrecovery.supervisor.policy.Rule;

/** The failure policy of pending-ack recoveries: the verdict for each exception class. */
public final class PendingAckFailurePolicy {

    private PendingAckFailurePolicy() {}

    /** The policy that brokers, audits and the demo use. */
    public static FailurePolicy standard() {
        return table(Rule.stop());
    }

    /** A policy for inspecting a whole log: where skipping is allowed, it also skips damaged and malformed entries. */
    public static FailurePolicy skippingAnyLoss() {
        return table(Rule.stopOrSkip());
    }

    /** @param unreadable the rule for damaged and malformed entries */
    private static FailurePolicy table(Rule unreadable) {
        return FailurePolicy.builder()
                .on(
                        LogUnavailable.class,
                        Rule.restart(),
                        "bookies, the metadata store or the network are unavailable; this usually heals without intervention")
                .on(
                        LedgerLost.class,
                        Rule.stopOrSkip().withConfirmations(1),
                        "a deleted ledger does not come back; a wiped bookie can report one by mistake, so the loss is confirmed once")
                .on(
                        EntryLost.class,
                        Rule.stopOrSkip().withConfirmations(1),
                        "as for a ledger; the entries around the gap are read one at a time, so that only the lost one is skipped")
                .on(
                        ObjectMissing.class,
                        Rule.restartOrSkip().withConfirmations(1),
                        "tiered storage can deny an object that it still has")
                .on(
                        DigestMismatch.class,
                        unreadable.withConfirmations(2),
                        "a single bookie or transfer may be at fault; after three attempts the entry is considered corrupt")
                .on(
                        LogCorrupted.class,
                        unreadable,
                        "the entry cannot be decoded although it was stored as written; its bytes are kept for analysis")
                .on(LogFenced.class, Rule.complete(), "another owner has the log; reopening it would fence that owner")
                .on(LogClosed.class, Rule.complete(), "the subscription is being closed")
                .on(
                        LogRefused.class,
                        Rule.stop(),
                        "wrong password, digest, path or configuration, or an unexpected exception; a retry does not help")
                .on(
                        ReplayTargetBusy.class,
                        Rule.restart(),
                        "the shared thread is busy; the state of the target is known")
                .on(
                        ReplayTargetFailed.class,
                        Rule.stop().withTargetUnknown(),
                        "the state of the target is unknown, and no entry may be applied twice")
                .build();
    }
}
