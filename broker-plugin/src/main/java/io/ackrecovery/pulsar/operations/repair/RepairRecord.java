package io.ackrecovery.pulsar.operations.repair;

import io.ackrecovery.admin.history.Account;
import io.ackrecovery.admin.history.HistoryRecord;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The stored record of a repair that has begun to change data. */
final class RepairRecord {

    private static final String PLANNED =
            "These losses were planned. The repair is running, or its broker has stopped.";

    private final Consumer<HistoryRecord> history;
    private final HistoryRecord record;

    RepairRecord(Consumer<HistoryRecord> history, Instant at, String broker, Operator operator, RepairRequest request) {
        this.history = history;
        String scope = "bookies " + String.join(", ", request.bookies())
                + (request.namespace().isEmpty() ? "" : ", namespace " + request.namespace());
        record = HistoryRecord.of(at, HistoryRecord.REPAIR, broker, operator.name(), null, scope);
    }

    void begun(List<RepairReport.Loss> planned) {
        history.accept(record.with(new Account(List.of(), List.of(), parts(planned), null, PLANNED, 0)));
    }

    void ended(String state, List<RepairReport.Loss> losses) {
        history.accept(record.with(record.detail() + ": " + state, Account.ofParts(parts(losses), null)));
    }

    private static List<Account.Part> parts(List<RepairReport.Loss> losses) {
        return losses.stream()
                .map(loss -> new Account.Part(loss.topic(), null, text(loss)))
                .toList();
    }

    private static String text(RepairReport.Loss loss) {
        return Stream.of(
                        "entries " + loss.entries(),
                        "ends of ledgers " + loss.ends(),
                        "cursors " + loss.cursors(),
                        "compacted ledgers " + loss.compacted(),
                        "schemas " + loss.schemas())
                .filter(count -> !count.endsWith(" 0"))
                .collect(Collectors.joining(", ", "lost (" + loss.kind().replace('_', ' ') + "): ", ""));
    }
}
