package io.ackrecovery.store.internal;

import java.util.Optional;

/**
 * What the plug-in's buffers and stores do with an open transaction that a low-water mark has passed. Pulsar's own abort
 * it. Both the clean-up and the advice on running clients ask this.
 *
 * @param decision that of an operator
 * @param isKept whether it is one of the {@link KeptIds}
 * @param isInDoubt whether skipped entries of the topic may have ended it
 */
public record Leftover(Optional<Decision> decision, boolean isKept, boolean isInDoubt) {

    /** Whether a topic keeps the transaction open whatever is stored about it. */
    public static boolean staysUnread(boolean isInDoubt) {
        return new Leftover(Optional.empty(), false, isInDoubt).ofMessages().isEmpty();
    }

    /** Empty if the topic must keep the transaction open. */
    public Optional<Decision> ofMessages() {
        return isInDoubt
                ? Optional.empty()
                : decision.or(() -> isKept ? Optional.empty() : Optional.of(Decision.ABORT));
    }

    /** A stored commit does not say whether to apply the acknowledgements. Only {@code end-transaction} finds that out. */
    public boolean releasesAcknowledgements() {
        return !isKept || decision.equals(Optional.of(Decision.ABORT));
    }
}
