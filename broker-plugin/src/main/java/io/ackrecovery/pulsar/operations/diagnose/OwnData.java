package io.ackrecovery.pulsar.operations.diagnose;

import static io.ackrecovery.pulsar.metadata.MetadataRequests.Kind.READ;
import static io.ackrecovery.pulsar.metadata.MetadataRequests.Kind.WRITE;
import static io.ackrecovery.pulsar.metadata.OwnNodes.ROOT;

import io.ackrecovery.pulsar.metadata.MetadataRequests.Kind;
import io.ackrecovery.pulsar.metadata.MetadataRequests.Request;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** What depends on the plug-in's requests to the metadata store. The first row that matches counts. */
final class OwnData {

    private record Row(String path, Set<Kind> kinds, boolean isAwaited, String consequence) {}

    private static final Set<Kind> ANY = Set.of(Kind.values());
    private static final String CLEAN_UP = "Coordinators need this to load, and so does the clean-up of ended"
            + " transactions in topics and subscriptions, which hold back their messages until then.";
    private static final String COORDINATOR = "A coordinator needs this to load.";
    private static final String SKIPS = "A topic with a stored skip needs this to load.";
    private static final String JOINING = "A broker needs this to join the cluster of Ack Recovery.";

    private static final List<Row> ROWS = List.of(
            new Row(ROOT + "/kept-open", Set.of(READ, WRITE), true, CLEAN_UP),
            new Row(ROOT + "/decisions", Set.of(READ), true, CLEAN_UP),
            new Row(ROOT + "/forgotten", Set.of(READ), true, COORDINATOR),
            new Row(ROOT + "/used-ledgers", Set.of(READ), true, COORDINATOR),
            new Row(ROOT + "/losses", Set.of(READ, WRITE), true, "A log or topic with lost data needs this to load."),
            new Row(ROOT + "/approvals", Set.of(READ, WRITE), true, SKIPS),
            new Row(ROOT + "/approvals-required-from", Set.of(READ), true, SKIPS),
            new Row(
                    ROOT + "/used-ledgers",
                    ANY,
                    false,
                    "Meanwhile a coordinator can overlook the loss of its last ledger, as on a stock broker."),
            new Row(
                    ROOT + "/forgotten",
                    ANY,
                    false,
                    "A coordinator can list an ended transaction as in doubt again after its next load."),
            new Row(ROOT + "/long-transactions", ANY, false, "Meanwhile hanging transactions can be reported late."),
            new Row(
                    ROOT + "/history",
                    ANY,
                    false,
                    "Meanwhile the history can lack skips, repairs and ended transactions."),
            new Row(ROOT + "/cluster", ANY, false, JOINING),
            new Row(ROOT + "/nodes", ANY, false, JOINING),
            new Row(
                    "/managed-ledgers",
                    ANY,
                    false,
                    "Meanwhile a topic can overlook the loss of its snapshot, as on a stock broker."));

    private OwnData() {}

    static boolean isAwaited(Request request) {
        return rowOf(request).filter(Row::isAwaited).isPresent();
    }

    /** A sentence; empty for what only an operator's command needs, or nothing. */
    static Optional<String> consequence(Request request) {
        return rowOf(request).map(Row::consequence);
    }

    private static Optional<Row> rowOf(Request request) {
        return ROWS.stream()
                .filter(row ->
                        row.kinds().contains(request.kind()) && (request.path() + "/").startsWith(row.path() + "/"))
                .findFirst();
    }
}
