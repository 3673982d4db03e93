package io.ackrecovery.cli.audit;

import io.ackrecovery.cli.Colors;
import io.ackrecovery.cli.TerminalText;
import io.ackrecovery.cli.audit.LogReport.Kind;
import io.ackrecovery.cli.hanging.HangingTable;
import io.ackrecovery.cli.internal.ReportText;
import io.ackrecovery.cli.internal.TopicEntries;
import io.ackrecovery.log.LogRefused;
import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.log.UnexpectedFailure;
import io.ackrecovery.operations.advice.Advice;
import io.ackrecovery.operations.advice.BookieAdvice;
import io.ackrecovery.operations.advice.EmptiedBookieAdvice;
import io.ackrecovery.operations.advice.NewLedgerAdvice;
import io.ackrecovery.operations.advice.OfflineAdvice;
import io.ackrecovery.operations.advice.TieredStorageAdvice;
import io.ackrecovery.operations.bookies.EmptiedBookies;
import io.ackrecovery.operations.survey.LogFilter;
import io.ackrecovery.operations.text.CheckResult;
import io.ackrecovery.store.internal.Plural;
import io.ackrecovery.supervisor.status.Gap;
import java.io.PrintWriter;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Prints the report as a table: logs with problems first, then the totals. */
final class AuditTable {

    private static final int MAX_LOADING = 20;
    private static final String ROW = "%-10s %10s %10s %9s %6s  %s%n";
    private static final String DETAIL = "           %-9s ";
    private static final String[] UNITS = {"B", "KiB", "MiB", "GiB", "TiB"};

    private final PrintWriter out;
    private final Colors paint;
    private final boolean all;
    private final ReportText text;

    /** The title of the first log that had each explanation. */
    private final Map<String, String> explained = new HashMap<>();

    /** @param all whether to list every log */
    AuditTable(ReportText text, Colors paint, boolean all) {
        this.text = text;
        this.out = text.out();
        this.paint = paint;
        this.all = all;
    }

    void print(AuditReport report) {
        List<LogReport> problems =
                report.logs().stream().filter(AuditTable::hasProblem).toList();
        List<LogReport> loading =
                report.logs().stream().filter(log -> !hasProblem(log)).toList();
        out.printf(ROW, "VERDICT", "ENTRIES", "BYTES", "REPLAY", "OPEN", "LOG");
        List<LogReport> listed = Stream.concat(
                        problems.stream(), loading.stream().limit(all ? loading.size() : MAX_LOADING))
                .toList();
        listed.forEach(this::print);
        if (!all && loading.size() > MAX_LOADING) {
            out.printf("... and %d more that load (use --all to list them)%n", loading.size() - MAX_LOADING);
        }
        out.println();
        new AuditSteps(text, paint).print(listed, report.hanging().ids());
        report.damagedSnapshots().forEach(this::print);
        printEmptiedBookies(report);
        if (report.hasOnlyReadOnlyBookies()) {
            printReadOnly(report.bookies());
        }
        if (report.repairCommand() != null) {
            bad("Clients that need the unreadable logs are blocked, now or at the next load.");
            detail("cause:", "Bookies are down, empty or faulty.");
            detail(
                    "remedy:",
                    BookieAdvice.toRepair(LogReport.toRepair(report.logs())).text());
            command("repair:", report.repairCommand());
            detail("more:", "docs/repair.md");
            out.println();
        }
        HangingTable hanging = new HangingTable(out, paint, all);
        hanging.print(report.hanging(), text.width());

        summary(report);
        hanging.printConclusion(report.hanging(), report.coverage(), text.width());
    }

    private void printEmptiedBookies(AuditReport report) {
        EmptiedBookies emptied = report.emptiedBookies();
        if (emptied.notExamined() != null) {
            plain("Not examined: whether bookies have come back empty: " + emptied.notExamined());
        }
        if (emptied.ledgers() > 0) {
            EmptiedBookieAdvice advice = new EmptiedBookieAdvice(emptied);
            Set<String> toRepair = new HashSet<>(LogReport.toRepair(report.logs()));
            toRepair.addAll(emptied.bookies());
            bad("Confirmed messages can be lost.");
            detail("cause:", advice.summary());
            advice.details().forEach(line -> detail("", line));
            advice.advice(BookieAdvice.toRepair(toRepair)).steps().forEach(step -> {
                detail("remedy:", step.text());
                command("run:", step.command());
            });
            detail("more:", "docs/lost-disk.md#if-a-bookie-already-runs-empty");
            out.println();
        }
    }

    private void printReadOnly(BookieStates bookies) {
        bad("All sends and loads hang or fail.");
        detail(
                "cause:",
                Plural.count(bookies.readOnly(), "bookie is", "bookies are") + " read-only, and none is writable.");
        new NewLedgerAdvice(bookies.writable(), bookies.readOnly(), bookies.down())
                .advice()
                .steps()
                .forEach(step -> detail("remedy:", step.text()));
        detail("more:", NewLedgerAdvice.SECTION);
        out.println();
    }

    private void print(DamagedSnapshots damaged) {
        bad("At their next load, topics can keep their consumers waiting, or deliver aborted messages.");
        detail("cause:", "Damaged snapshot topic " + damaged.topic() + ": ledger " + damaged.ledger());
        detail("topics:", damaged.affectedTopics() + "; " + damaged.effect());
        detail("remedy:", damaged.remedy());
        damaged.commands().forEach(command -> command("run:", command));
        detail("more:", "docs/snapshots.md#a-snapshot-topic-is-damaged");
        out.println();
    }

    private static boolean hasProblem(LogReport log) {
        return log.verdict() != LogVerdict.LOADS
                || !log.goneLedgers().isEmpty()
                || isAtRisk(log)
                || log.snapshot() != null
                || log.isWorseOnStock();
    }

    private static boolean isAtRisk(LogReport log) {
        return log.dependentLedgers() != null && !log.dependentLedgers().isEmpty();
    }

    private void print(LogReport log) {
        out.printf(
                ROW,
                log.kind() == Kind.subscription || log.verdict() != LogVerdict.NOT_LOADED
                        ? log.verdict().label()
                        : log.kind(),
                log.entries() == null ? "-" : log.entries(),
                log.entries() == null ? bytes(log.storedBytes()) : bytes(log.bytes()),
                log.estimatedReplayMillis() == null ? "-" : log.estimatedReplayMillis() + " ms",
                log.entries() == null ? "-" : log.openTransactions(),
                TerminalText.of(log.title()));
        if (log.cause() != null) {
            text.sentences(
                    DETAIL.formatted("cause:"),
                    log.cause().message(),
                    line -> log.verdict().needsAction() ? paint.bad(line) : line);
            detail(
                    "bookies:",
                    log.cause().bookies().isEmpty()
                            ? null
                            : "of ledger " + log.cause().ledger() + ": "
                                    + String.join(", ", log.cause().bookies()));
            if (log.advice().isEmpty()) {
                explain(log, "remedy:", log.cause().steps());
            }
        }
        log.gaps().forEach(gap -> detail("gap:", describe(gap)));
        if (log.kind() == Kind.foreign) {
            detail("note:", "not a log: it has other cursors");
        }
        if (!log.goneLedgers().isEmpty()) {
            detail("missing:", (log.goneLedgers().size() == 1 ? "ledger " : "ledgers ") + list(log.goneLedgers()));
            explain(log, "note:", Stream.ofNullable(log.goneNote()).toList());
        }
        if (log.snapshot() != null) {
            detail(
                    "snapshot:",
                    log.snapshot().losses().isEmpty()
                            ? "none; until the topic writes one, a stock broker would deliver its aborted messages"
                            : "in a damaged snapshot topic, see below");
        }
        if (log.isWorseOnStock()) {
            explain(log, "stock:", List.of(String.join(" ", log.onStock())));
        }
        if (isAtRisk(log)) {
            detail("at risk:", "ledgers " + list(log.dependentLedgers()) + " would lose entries without these bookies");
        }

        if (log.oldestTransaction() != null) {
            detail("oldest:", age(log.oldestTransaction()));
        }
        if (log.shrinking() != null) {
            detail("trimming:", log.shrinking().why());
            detail(
                    "history:",
                    log.shrinking().endedRecords() == null
                            ? null
                            : "%d records of ended transactions; a checkpoint would leave about %d of %d entries"
                                    .formatted(
                                            log.shrinking().endedRecords(),
                                            log.shrinking().entriesAfterCheckpoint(),
                                            log.entries()));
        }
    }

    /** Prints an explanation once. Later logs refer to the first that had it. */
    private void explain(LogReport log, String what, List<String> steps) {
        if (!steps.isEmpty()) {
            String first = explained.putIfAbsent(OfflineAdvice.text(steps), log.title());
            if (first == null) {
                steps.forEach(step -> detail(what, step));
            } else {
                detail(what, "as for " + first);
            }
        }
    }

    private void command(String what, String command) {
        if (command != null) {
            text.command(DETAIL.formatted(what), command);
        }
    }

    private void detail(String what, String sentences) {
        if (sentences != null) {
            text.sentences(DETAIL.formatted(what), sentences);
        }
    }

    private void plain(String sentences) {
        text.sentences("", sentences);
    }

    private void bad(String sentences) {
        text.sentences("", sentences, paint::bad);
    }

    private void waiting(String sentences) {
        text.sentences("", sentences, paint::waiting);
    }

    private void summary(AuditReport report) {
        out.printf(
                "%s in %.1f s: %d load, %d partial, %d would stop, %d unknown; %d orphaned (%s), %d foreign%n",
                Plural.count(report.logCount(), "log", "logs"),
                report.seconds(),
                report.loads(),
                report.partial(),
                report.stops(),
                report.unknown(),
                report.orphans(),
                bytes(report.orphanBytes()),
                report.foreign());
        String rate = report.entriesPerSecond() == null
                ? "no replay rate measured"
                : "replay rate of one log: " + report.entriesPerSecond() + " entries/s";
        out.printf(
                "%s to replay, %s read; %s%n",
                Plural.count(report.entries(), "entry", "entries"), bytes(report.bytes()), rate);
        if (!report.shard().equals(Shard.ALL)) {
            out.printf(
                    "Result of shard %s only. Use --merge to combine the JSON documents of all shards.%n",
                    report.shard());
        }
        scope(report);
        long worse = report.logs().stream().filter(LogReport::isWorseOnStock).count();
        if (worse > 0) {
            waiting("Do not remove the plug-in yet. Logs with which a stock broker would do worse: " + worse);
            plain(Advice.more("docs/removal.md"));
        }
        conclude(report);
    }

    private void scope(AuditReport report) {
        out.printf(
                "Examined: %s, %s, %s; filter: %s%n",
                Plural.count(examined(report, Kind.subscription), "subscription", "subscriptions"),
                Plural.count(examined(report, Kind.coordinator), "coordinator", "coordinators"),
                Plural.count(examined(report, Kind.topic), "topic", "topics"),
                report.scope().coversAllTopics()
                        ? "none"
                        : TerminalText.of(report.scope().topics()));
        report.scope().notExamined().forEach(what -> plain("Not examined: " + what));
        if (!report.scope().bookies().isEmpty()) {
            long atRisk = report.logs().stream().filter(AuditTable::isAtRisk).count();
            long notKnown = report.logs().stream()
                    .filter(log -> log.dependentLedgers() == null)
                    .count();
            String line = TerminalText.of("Logs at risk without "
                    + String.join(", ", report.scope().bookies()) + ": " + atRisk
                    + (notKnown == 0 ? "" : "; not known for " + notKnown + ", whose ledgers cannot be listed")
                    + " (counts only transaction logs, not other topics, cursors or schemas)");
            text.sentences("", line, part -> atRisk + notKnown == 0 ? part : paint.bad(part));
            plain(BookieAdvice.KEEP_DISKS);
            plain(Advice.more("docs/lost-disk.md"));
        }
        if (report.scope()
                        .equals(AuditScope.of(
                                LogFilter.ALL, Set.copyOf(report.scope().bookies())))
                && report.shard().equals(Shard.ALL)
                && report.logs().stream().noneMatch(log -> log.kind() == Kind.coordinator)) {
            waiting("No coordinator has a log: no client has used transactions yet, or"
                    + " initialize-transaction-coordinator-metadata was never run.");
        }
    }

    private static long examined(AuditReport report, Kind kind) {
        return report.logs().stream()
                .filter(log -> log.kind() == kind && log.verdict() != LogVerdict.UNKNOWN)
                .count();
    }

    private void conclude(AuditReport report) {
        if (report.stops() > 0) {
            bad("Not every log would load.");
            return;
        }
        if (report.hasOnlyReadOnlyBookies()) {
            bad("No log would load now, because a load creates a ledger, and no bookie is writable.");
            return;
        }
        if (!report.damagedSnapshots().isEmpty()) {
            bad("A snapshot topic is damaged.");
            return;
        }
        if (report.unknown() > 0) {
            waiting("Not every log could be read: " + whyUnknown(report) + ".");
            return;
        }
        String every = report.coverage() instanceof CheckResult.Clear ? "Every transaction log" : "Every examined log";
        String condition = condition(report.bookies());
        long lacking = report.logs().stream()
                .filter(log -> log.kind() == Kind.topic && !log.goneLedgers().isEmpty())
                .count();
        if (lacking > 0) {
            waiting(every + " can be replayed" + (report.partial() > 0 ? ", " + report.partial() + " with gaps" : "")
                    + ". But " + Plural.count(lacking, "topic lacks", "topics lack")
                    + " a ledger, and may not load with deduplication. If a load fails, diagnose that topic.");
            return;
        }
        if (report.partial() > 0) {
            waiting(every + " would load" + condition + ", but " + report.partial() + " with gaps.");
            return;
        }
        if (report.loads() == 0) {
            waiting("Nothing was examined: no log in use was found.");
            return;
        }
        if (report.logs().stream().anyMatch(AuditTable::isAtRisk)) {
            waiting(every + " would load now" + condition + ", but some need these bookies.");
            return;
        }
        if (report.logs().stream().anyMatch(LogReport::isWorseOnStock)) {
            waiting(every + " would load with the plug-in" + condition + ".");
        } else if (report.result() instanceof CheckResult.Finding) {
            bad(every + " would load" + condition + ", but bookies have come back empty.");
        } else if (report.result() instanceof CheckResult.NotExamined open) {
            waiting(every + " would load" + condition + ". Not known: " + String.join("; ", open.notExamined()) + ".");
        } else {
            text.sentences(
                    "", every + " would load" + condition + ".", condition.isEmpty() ? paint::good : paint::waiting);
        }
    }

    /** The audit does not know the ensembles that the namespaces' policies ask for. */
    private static String condition(BookieStates bookies) {
        if (bookies == null || bookies.readOnly() + bookies.down() == 0) {
            return "";
        }
        return " if its ensemble needs no more than %s (%d read-only, %d down)"
                .formatted(
                        Plural.count(bookies.writable(), "writable bookie", "writable bookies"),
                        bookies.readOnly(),
                        bookies.down());
    }

    private static String whyUnknown(AuditReport report) {
        return report.logs().stream()
                .filter(log -> log.verdict() == LogVerdict.UNKNOWN)
                .map(AuditTable::whyUnknown)
                .distinct()
                .sorted()
                .collect(Collectors.joining("; "));
    }

    private static String whyUnknown(LogReport log) {
        if (log.cause() != null
                && TieredStorageAdvice.WITHOUT_BROKER.equals(log.cause().remedy())) {
            return "only a broker can read tiered storage";
        }
        if (log.cause() != null && log.cause().isRefusal()) {
            return "access was refused, as with a wrong managedLedgerPassword";
        }
        if (log.kind() == Kind.topic
                && log.cause() != null
                && (log.cause().is(UnexpectedFailure.class) || log.cause().is(LogRefused.class))) {
            return "see the causes above, and pass --broker-conf if the brokers set " + TopicEntries.SETTING;
        }
        return log.cause() != null
                        && log.cause().is(LogUnavailable.class)
                        && !log.cause().steps().contains(OfflineAdvice.UNKNOWN_CAUSE)
                ? "bookies or metadata are unreachable"
                : "see the causes above";
    }

    private static String age(TransactionAge age) {
        String limit = age.atMostSeconds() == null ? "" : " and at most " + age.atMostSeconds() + " s";
        return "transaction " + age.transaction() + ", first record in entry " + age.firstRecord() + ", "
                + "open for at least " + age.atLeastSeconds() + " s" + limit;
    }

    private static String describe(Gap gap) {
        String size = gap.entries() == Gap.UNKNOWN
                ? "unknown number of entries"
                : Plural.count(gap.entries(), "entry", "entries");
        return gap.where() + ", " + size;
    }

    private static String list(List<Long> ledgers) {
        return ledgers.stream().map(String::valueOf).collect(Collectors.joining(", "));
    }

    static String bytes(long count) {
        double value = count;
        int unit = 0;
        while (value >= 1024 && unit < UNITS.length - 1) {
            value /= 1024;
            unit++;
        }
        return unit == 0 ? count + " B" : String.format(Locale.ROOT, "%.1f %s", value, UNITS[unit]);
    }
}
