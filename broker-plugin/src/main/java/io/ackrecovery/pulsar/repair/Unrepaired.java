package io.ackrecovery.pulsar.repair;

import io.ackrecovery.pulsar.repair.Damage.Kind;
import io.ackrecovery.pulsar.repair.Damage.Trait;
import io.ackrecovery.store.internal.Advice;
import io.ackrecovery.store.internal.RepairAdvice;
import java.util.Optional;

/** The damage that a repair leaves unchanged and names. With any of it, the repair is not complete. */
enum Unrepaired {
    LOAD_MANAGER("Brokers with the extensible load manager cannot start without it."),
    SHADOW("The repair does not know shadow topics."),
    /** No topic of its namespace loads meanwhile. */
    POLICIES("Without their lost policies, topics could delete messages."),
    /** To merge the two, the repair would have to copy the whole topic, and know each aborted transaction. */
    COMPACTED("Its compacted ledger and its own ledgers have each lost a part.");

    private final String reason;

    Unrepaired(String reason) {
        this.reason = reason;
    }

    static Optional<Unrepaired> of(Damage damage) {
        if (damage.isAffected() && (damage.kind() == Kind.LOAD_MANAGER || damage.is(Trait.SHADOW))) {
            return Optional.of(damage.is(Trait.SHADOW) ? SHADOW : LOAD_MANAGER);
        }
        if (damage.kind() == Kind.TOPIC_POLICIES && damage.needsCompactedLedger() && damage.is(Trait.EXPIRING)) {
            return Optional.of(POLICIES);
        }
        return damage.compacted()
                .filter(compacted -> damage.kind() == Kind.TOPIC && damage.is(Trait.LOST_BEFORE_HORIZON))
                .filter(compacted ->
                        compacted.ledger().isAny() && compacted.ledger().lastReadable() >= 0)
                .map(both -> COMPACTED);
    }

    /** Whether the repair changes nothing of the log. Otherwise it leaves only the compacted ledger. */
    boolean isWhole() {
        return this == LOAD_MANAGER || this == SHADOW;
    }

    String describe(Damage damage) {
        return damage + " stays damaged. " + reason;
    }

    Optional<Advice.Step> remedy(Damage damage) {
        return switch (this) {
            case LOAD_MANAGER -> Optional.of(RepairAdvice.forLoadManager(damage.topic()));
            case POLICIES -> Optional.of(RepairAdvice.forPolicies(damage.namespace()));
            case COMPACTED -> Optional.of(RepairAdvice.forCompaction(damage.topic()));
            case SHADOW -> Optional.empty();
        };
    }
}
