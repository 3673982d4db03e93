package io.ackrecovery.lines.metadata;

import io.ackrecovery.it.support.ZooKeeperRelay.Kind;
import io.ackrecovery.it.support.ZooKeeperRelay.Write;
import java.util.function.Predicate;

/** All that the plug-in writes to the metadata store. Each has a row in docs/development/stored-data.md. */
enum MetadataWrite implements Predicate<Write> {
    HAD_TRANSACTIONS("ackRecoveryTransactions", Form.PROPERTY),
    CLAIM("ackRecoveryTopic", Form.PROPERTY),
    APPROVED_GAPS("ack-recovery.approved-gaps", Form.PROPERTY),
    COUNTER("max_local_txn_id", Form.PROPERTY),

    REQUIRED_FROM("/ack-recovery/approvals-required-from", Form.NODE),
    APPROVAL("/ack-recovery/approvals/", Form.NODE),
    APPROVAL_DELETION("/ack-recovery/approvals/", Form.DELETION),
    LOSSES("/ack-recovery/losses/", Form.NODE),
    LOSSES_DELETION("/ack-recovery/losses/", Form.DELETION),
    FORGOTTEN("/ack-recovery/forgotten/", Form.NODE),
    FORGOTTEN_DELETION("/ack-recovery/forgotten/", Form.DELETION),
    SAVED_LEDGER("/ack-recovery/saved-ledgers/", Form.NODE),
    DECISION("/ack-recovery/decisions/", Form.NODE),
    USED_LEDGER("/ack-recovery/used-ledgers/", Form.NODE),
    KEPT_OPEN("/ack-recovery/kept-open/", Form.NODE),
    LONG_TRANSACTIONS("/ack-recovery/long-transactions/", Form.NODE),
    HISTORY("/ack-recovery/history/", Form.NODE),
    HISTORY_DELETION("/ack-recovery/history/", Form.DELETION),
    CLUSTER("/ack-recovery/cluster", Form.NODE),
    NODE("/ack-recovery/nodes/", Form.NODE),
    NODE_DELETION("/ack-recovery/nodes/", Form.DELETION),

    // Pulsar writes these paths too, so a test must choose the moment.
    IDLE_CURSOR("the cursor of an idle log", Kind.SET, "/managed-ledgers/.*/__pending_ack_state"),
    REWOUND_CURSOR("a cursor whose ledger is lost", Kind.SET, "/managed-ledgers/.*/sub"),
    COMPACTOR_CURSOR("the cursor of the compactor", Kind.SET, "/managed-ledgers/.*/__compaction"),
    ROLL_OVER("the ledgers and the index of a topic", Kind.SET, "/managed-ledgers/.*/persistent/[^/]*"),
    SCHEMA("the versions of a schema", Kind.SET, "/schemas/.*"),
    SCHEMA_DELETION("the versions of a schema", Kind.DELETE, "/schemas/.*"),
    LEDGER_STATE("the state and the end of a ledger", Kind.SET, "/ledgers/.*/L\\d+"),
    NEW_LEDGER("a new ledger", Kind.CREATE, "/ledgers/.*/L\\d+"),
    LEDGER_DELETION("the deletion of a ledger", Kind.DELETE, "/ledgers/.*/L\\d+");

    private enum Form {
        PROPERTY,
        NODE,
        DELETION
    }

    /** The first cell of its row. */
    final String row;

    @SuppressWarnings("ImmutableEnumChecker") // The conditions have no state.
    private final Predicate<Write> condition;

    MetadataWrite(String name, Form form) {
        row = name;
        condition = write -> form == Form.PROPERTY
                ? write.kind() == Kind.SET && write.content().contains(name)
                : write.path().startsWith(name) && (write.kind() == Kind.DELETE) == (form == Form.DELETION);
    }

    MetadataWrite(String row, Kind kind, String paths) {
        this.row = row;
        condition = write -> write.kind() == kind && write.path().matches(paths);
    }

    @Override
    public boolean test(Write write) {
        return condition.test(write);
    }
}
