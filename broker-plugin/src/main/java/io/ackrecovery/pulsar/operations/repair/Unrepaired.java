package io.ackrecovery.pulsar.operations.repair;

import io.ackrecovery.operations.advice.Advice;
import io.ackrecovery.operations.advice.RepairAdvice;
import io.ackrecovery.pulsar.operations.repair.Damage.Kind;
import io.ackrecovery.pulsar.operations.repair.Damage.Trait;
import java.util.Optional;

/** The damage that a repair leaves unchanged and names. With any of it, the repair is not complete. */
enum Unrepaired {
    LOAD_MANAGER("Brokers with the extensible load manager cannot start without it."),
    SHADOW("The repair does not know shadow topics."),
    /** No topic of its namespace loads meanwhile. */
    POLICIES("It has the topic policies of its namespace. Without those, topics could delete messages."),
    /** The repair cannot read tiered storage, so a merge would hide its keys from compacted readers. */
    COMPACTED("Its compacted ledger has lost entries, and tiered storage may have their only copy."),
    /** A merge would have to guess the outcome of a transaction whose marker is lost. */
    TRANSACTIONS("It has transactions, and both the topic and its compacted ledger have lost entries."),
    /** It does not load meanwhile, and for a system topic neither does its namespace. */
    UNDECIDED("Its compactor has lost its pointer, and nothing proves which compacted ledger is right.");

    private final String reason;

    Unrepaired(String reason) {
        this.reason = reason;
    }

    static Optional<Unrepaired> of(Damage damage) {
        if (damage.isAffected() && (damage.kind() == Kind.LOAD_MANAGER || damage.is(Trait.SHADOW))) {
            return Optional.of(damage.is(Trait.SHADOW) ? SHADOW : LOAD_MANAGER);
        }
        if (damage.is(Trait.UNDECIDED) || damage.is(Trait.TRANSACTIONAL)) {
            return Optional.of(damage.is(Trait.UNDECIDED) ? UNDECIDED : TRANSACTIONS);
        }
        if (damage.hasLostPolicies() && damage.is(Trait.EXPIRING)) {
            return Optional.of(POLICIES);
        }
        return damage.needsMerge() && damage.is(Trait.OFFLOADED) ? Optional.of(COMPACTED) : Optional.empty();
    }

    /** Whether the repair changes nothing of the log. Otherwise it still unloads it. */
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
            case COMPACTED, TRANSACTIONS -> Optional.of(RepairAdvice.forDamagedCompaction(damage.topic()));
            case UNDECIDED -> Optional.of(RepairAdvice.toChooseCompacted(damage.topic(), damage.candidates()));
            case SHADOW -> Optional.empty();
        };
    }
}
