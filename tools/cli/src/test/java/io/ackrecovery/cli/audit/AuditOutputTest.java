package io.ackrecovery.cli.audit;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.cli.Colors;
import io.ackrecovery.cli.audit.LogReport.Kind;
import io.ackrecovery.cli.hanging.HangingComparison;
import io.ackrecovery.cli.hanging.HangingTransaction;
import io.ackrecovery.cli.hanging.ParticipantReport;
import io.ackrecovery.cli.internal.ReportText;
import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.bookkeeper.SnapshotDamage;
import io.ackrecovery.operations.advice.Caution;
import io.ackrecovery.operations.advice.StockRisk;
import io.ackrecovery.operations.bookies.EmptiedBookies;
import io.ackrecovery.operations.hanging.Fact;
import io.ackrecovery.operations.hanging.HangingKind;
import io.ackrecovery.operations.hanging.Ruling;
import io.ackrecovery.operations.survey.LogFilter;
import io.ackrecovery.store.record.TxnId;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

/** What {@code audit} prints in a terminal for each kind of finding. */
class AuditOutputTest {

    private static final String TOPIC = "persistent://shop/live/orders";
    private static final String TABLES = "../../tools/operations/src/test/resources/cautions/";
    private static final BookieStates WRITABLE = new BookieStates(3, 0, 0);
    private static final LogReport HEALTHY = log(Kind.subscription, "billing", null, null);

    @Test
    void logsWithOneCauseShareTheirSteps() throws IOException {
        compare(
                "stops",
                log(Kind.subscription, "billing", lost(52), null),
                log(Kind.subscription, "shipping", lost(53), null));
        compare("orphans", log(Kind.orphan, "old", null, null), log(Kind.orphan, "older", null, null));
        String risk = StockRisk.WIDENED_ACK.text();
        compare(
                "stock",
                log(Kind.subscription, "billing", null, null, risk),
                log(Kind.subscription, "shipping", null, null, risk));
    }

    @Test
    void damagedStorage() throws IOException {
        compare("repair", log(Kind.subscription, "billing", lost(52, "bk1:3181"), null));
        SnapshotReport.Loss loss = new SnapshotReport.Loss(
                "persistent://shop/live/__transaction_buffer_snapshot", 7, SnapshotDamage.Part.LAST_LEDGER);
        compare("snapshots", log(Kind.topic, null, null, new SnapshotReport(List.of(loss), true, false, List.of())));
        List<String> one = List.of("bk1:3181");
        compare(
                "emptied",
                Set.of(),
                HangingComparison.NONE,
                new EmptiedBookies(one, one, 3, 0, List.of(), List.of(), null),
                HEALTHY);
    }

    @Test
    void aLoadNeedsWritableBookies() throws IOException {
        compare("read-only", Set.of(), HangingComparison.NONE, EmptiedBookies.NONE, new BookieStates(0, 2, 0), HEALTHY);
        compare(
                "one-read-only",
                Set.of(),
                HangingComparison.NONE,
                EmptiedBookies.NONE,
                new BookieStates(1, 1, 0),
                HEALTHY);
    }

    @Test
    void aBookieIsNotCleared() throws IOException {
        compare("bookie", Set.of("bk1:3181"), HangingComparison.NONE, EmptiedBookies.NONE, HEALTHY);
    }

    @Test
    void transactionsWithOneCauseShareTheirExplanation() throws IOException {
        compare("hanging", Set.of(), hanging(2, "never_assigned messages_open"), EmptiedBookies.NONE, HEALTHY);
    }

    @ParameterizedTest
    @CsvFileSource(files = TABLES + "ends.csv")
    void anEndFollowsItsCautions(String end, String facts, String cautions) {
        String one = print(Set.of(), hanging(1, facts), EmptiedBookies.NONE, WRITABLE, HEALTHY);
        String five = print(Set.of(), hanging(5, facts), EmptiedBookies.NONE, WRITABLE, HEALTHY);

        assertThat(cautionsBefore("pulsar-admin ack-recovery end-", five)).isEqualTo(cautions);
        assertThat(five.split("\n\n", -1))
                .filteredOn(paragraph -> paragraph.contains("pulsar-admin ack-recovery end-"))
                .hasSize(5);
        String finding = one.substring(one.indexOf("Consumers of"), one.indexOf("These commands need"));
        assertThat(finding.lines()
                        .mapToInt(line -> 1 + Math.max(0, line.length() - 1) / 100)
                        .sum())
                .isLessThanOrEqualTo(40);
    }

    @ParameterizedTest
    @CsvFileSource(files = TABLES + "losses.csv")
    void aSkipFollowsItsCautions(LogKind kind, String cautions) {
        LogReport stops = switch (kind) {
            case PENDING_ACKS -> log(Kind.subscription, "billing", lost(52), null);
            case TRANSACTION_BUFFER -> log(Kind.topic, null, lost(52), null);
            case COORDINATOR -> log(Kind.coordinator, null, lost(52), null);
        };
        String output = print(Set.of(), HangingComparison.NONE, EmptiedBookies.NONE, WRITABLE, stops);

        assertThat(cautionsBefore("pulsar-admin ack-recovery skip", output)).isEqualTo(cautions);
    }

    private static String cautionsBefore(String command, String output) {
        String unwrapped = output.substring(0, output.indexOf(command)).replaceAll("\\s+", " ");
        return Stream.of(Caution.values())
                .filter(caution -> unwrapped.contains(caution.line()))
                .map(Caution::name)
                .collect(Collectors.joining(" "));
    }

    private static HangingComparison hanging(int count, String names) {
        Set<Fact> facts = Stream.of(names.split(" ", -1))
                .map(name -> Fact.named(name).orElseThrow())
                .collect(Collectors.toSet());
        List<HangingTransaction> all = IntStream.range(0, count)
                .mapToObj(index -> new TxnId(0, 900L + index))
                .map(id -> new HangingTransaction(
                        id.toString(),
                        HangingKind.UNKNOWN_TO_COORDINATOR,
                        480,
                        null,
                        "its coordinator does not have it",
                        null,
                        List.of(new ParticipantReport(
                                TOPIC,
                                null,
                                ParticipantReport.State.held,
                                null,
                                "holds entry 52:" + id.leastBits(),
                                null)),
                        null,
                        Ruling.of(facts).commands(id, List.of(TOPIC), false),
                        facts.stream().sorted().map(Fact::toString).toList()))
                .toList();
        return new HangingComparison(all, List.of());
    }

    private static CauseReport lost(long ledger, String... toRepair) {
        return new CauseReport(
                "LedgerLost",
                "LedgerLost: cannot open ledger " + ledger,
                ledger,
                null,
                null,
                List.of(),
                List.of(toRepair),
                List.of());
    }

    private static LogReport log(
            Kind kind, String subscription, CauseReport cause, SnapshotReport snapshot, String... onStock) {
        LogVerdict verdict = cause == null ? LogVerdict.LOADS : LogVerdict.STOPS;
        return new LogReport(
                kind == Kind.coordinator
                        ? LogKind.logOfCoordinator(0)
                        : "shop/live/persistent/orders-" + subscription + "__transaction_pending_ack",
                kind,
                TOPIC,
                subscription,
                kind == Kind.orphan ? LogVerdict.NOT_LOADED : verdict,
                cause,
                List.of(),
                35L,
                400,
                400,
                4,
                10L,
                null,
                0,
                null,
                null,
                List.of(),
                null,
                List.of(),
                null,
                null,
                snapshot,
                List.of(onStock),
                false);
    }

    private static void compare(String name, LogReport... logs) throws IOException {
        compare(name, Set.of(), HangingComparison.NONE, EmptiedBookies.NONE, logs);
    }

    private static void compare(
            String name, Set<String> bookies, HangingComparison hanging, EmptiedBookies emptied, LogReport... logs)
            throws IOException {
        compare(name, bookies, hanging, emptied, WRITABLE, logs);
    }

    private static void compare(
            String name,
            Set<String> bookies,
            HangingComparison hanging,
            EmptiedBookies emptied,
            BookieStates states,
            LogReport... logs)
            throws IOException {
        String text = print(bookies, hanging, emptied, states, logs);
        Path file = Path.of("src/test/resources/findings/audit-" + name + ".txt");
        if (Boolean.getBoolean("findings.update")) {
            Files.writeString(file, text);
        }
        assertThat(file).hasContent(text);
    }

    private static String print(
            Set<String> bookies,
            HangingComparison hanging,
            EmptiedBookies emptied,
            BookieStates states,
            LogReport... logs) {
        StringWriter text = new StringWriter();
        new AuditTable(new ReportText(new PrintWriter(text), 100), Colors.NONE, false)
                .print(AuditReport.of(
                        "zk:x",
                        Shard.ALL,
                        AuditScope.of(LogFilter.ALL, bookies),
                        false,
                        Instant.EPOCH,
                        Duration.ofSeconds(1),
                        List.of(logs),
                        hanging,
                        emptied,
                        states));
        return text.toString();
    }
}
