package io.ackrecovery.pulsar.operations.repair;

import io.ackrecovery.log.TopicNames;
import io.ackrecovery.pulsar.operations.repair.Damage.Kind;
import java.util.Optional;

/**
 * What a repair does about each kind of damage, in this order. The preview, the progress and the result all use this
 * table. docs/development/repair.md lists what reads each kind of data.
 *
 * <p>All ledgers are repaired before any request to Pulsar's admin API. Such a request loads topics, and BookKeeper would
 * then close open ledgers too early, because an emptied bookie reports no entries.
 */
enum Stage {
    /** First, because Pulsar deletes all versions of a schema when it misses one. */
    SCHEMAS("Drop the lost versions of %s", "schema"),
    LEDGERS("Unload %s, and give up the lost entries for good", "topic"),
    COMPACTED("Give %s a new compacted ledger", "topic"),
    SNAPSHOTS("Give up the lost snapshots of %s", "namespace"),
    /** Before a load can end a transaction. */
    PROTECT("Protect the transactions that %s may have forgotten", "coordinator"),
    LOAD("Load %s again", "topic"),
    /** Last, so that a loaded coordinator can still finish the commits that have waited for a topic. */
    COORDINATORS("Close and load the logs of %s", "coordinator");

    private final String text;
    private final String noun;

    Stage(String text, String noun) {
        this.text = text;
        this.noun = noun;
    }

    boolean appliesTo(Damage damage) {
        Optional<Unrepaired> left = Unrepaired.of(damage);
        boolean isCoordinator = damage.kind() == Kind.COORDINATOR;
        return left.filter(Unrepaired::isWhole).isEmpty()
                && switch (this) {
                    case SCHEMAS -> !damage.schemas().isEmpty();
                    case LEDGERS -> !isCoordinator && damage.hasDamagedLedgers();
                    case COMPACTED ->
                        damage.kind() != Kind.SNAPSHOTS && damage.needsCompactedLedger() && left.isEmpty();
                    case SNAPSHOTS -> damage.hasLostSnapshots();
                    case PROTECT -> damage.mayForget();
                    case LOAD -> !isCoordinator && damage.isAffected();
                    case COORDINATORS -> isCoordinator && damage.isAffected();
                };
    }

    /** Whether this stage may change what the log stores. An undecided topic is only unloaded, which can save its cursor. */
    boolean mayChange(Damage damage) {
        return damage.isAny() && appliesTo(damage) && (this == SCHEMAS || !damage.is(Damage.Trait.UNDECIDED));
    }

    /** The name of the schema, topic, namespace or coordinator on which this stage acts. */
    String targetOf(Damage damage) {
        return switch (this) {
            case SCHEMAS -> TopicNames.withoutPartition(damage.topic());
            case SNAPSHOTS -> damage.namespace();
            default -> damage.topic();
        };
    }

    String describe(int targets) {
        return text.replace("%s", targets + " " + noun + (targets == 1 ? "" : "s"));
    }
}
