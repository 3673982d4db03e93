package io.ackrecovery.cli.audit;

import com.typesafe.config.Config;
import io.ackrecovery.cli.Await;
import io.ackrecovery.cli.CommandFailed;
import io.ackrecovery.cli.FilterOptions;
import io.ackrecovery.cli.Logging;
import io.ackrecovery.cli.OutputOptions;
import io.ackrecovery.cli.ProgressLine;
import io.ackrecovery.cli.PulsarClusterOptions;
import io.ackrecovery.cli.Replays;
import io.ackrecovery.cli.Settings;
import io.ackrecovery.cli.SettingsOptions;
import io.ackrecovery.cli.hanging.HangingOptions;
import io.ackrecovery.cli.hanging.LogAccess;
import io.ackrecovery.cli.internal.ReportText;
import io.ackrecovery.operations.bookies.BookieIds;
import io.ackrecovery.store.RecoverySettings;
import io.ackrecovery.supervisor.policy.Ticker;
import io.ackrecovery.supervisor.status.RecoveryLogger;
import io.ackrecovery.supervisor.status.RecoveryObserver;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Visibility;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code ack-recovery audit}. */
@Command(
        name = "audit",
        mixinStandardHelpOptions = true,
        showDefaultValues = true,
        description = {
            "Lists the subscriptions, transaction coordinators and topics whose transactions would not load, and why.",
            "",
            "Replays their logs as a broker does. The brokers can keep running: the audit is read-only and never fences"
                    + " a ledger. For each log it reports the verdict with ledger, entry, cause and remedy, the replay time, open"
                    + " transactions, and why the log cannot be trimmed. It also lists orphaned logs with their size. Use --shard to"
                    + " divide a large audit between several processes and --merge to combine their results.",
            "",
            "Then compares the logs, and lists the transactions that are unknown to their coordinator, overdue, or stuck"
                    + " while committing or aborting, each with the command that ends it.",
            ""
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:every examined log would load",
            "1:invalid option or setting, not a Pulsar cluster, or no log matches; nothing was examined",
            "2:at least one log would stop or be partial, an emptied bookie lacks copies, or no running bookie is"
                    + " writable; with --fail-on-hanging, also a hanging transaction, or a log that two subscriptions share",
            "3:metadata unreachable, or some logs could not be read and no other log has a problem; with"
                    + " --fail-on-hanging, also if it is not known whether transactions hang",
            "4:only with --for-stock: a stock broker would hang, or lose or deliver the wrong messages",
            "130:interrupted by Ctrl-C",
        })
public final class AuditCommand implements Callable<Integer> {

    private static final Set<String> ALLOWED_WITH_MERGE =
            Set.of("--merge", "--all", "--output", "--verbose", "--fail-on-hanging", "--for-stock");

    @Spec
    private CommandSpec spec;

    @Mixin
    private PulsarClusterOptions cluster;

    @Mixin
    private FilterOptions filter;

    @Option(
            names = "--parallelism",
            paramLabel = "N",
            defaultValue = "16",
            description = "Number of logs to read concurrently, 1 to 1000.")
    private int parallelism;

    @Option(
            names = "--skip-lost-data",
            description = "Report the verdicts for brokers that skip lost data of subscriptions.")
    private boolean skipLostData;

    @Option(
            names = {"--bookie", "--bookies"},
            paramLabel = "ID",
            showDefaultValue = Visibility.NEVER,
            description =
                    "List the transaction logs, but no other topics, that would lose entries if these bookies were lost: ids separated by commas, or lines of listbookies. Can be repeated.")
    private Set<String> bookies = Set.of();

    @Option(
            names = "--log-timeout",
            paramLabel = "TIME",
            defaultValue = "30m",
            description = "Timeout for reading one log, 1s to 24h.")
    private Duration logTimeout;

    @Option(
            names = "--shard",
            paramLabel = "K/N",
            defaultValue = "1/1",
            description = "Audit only shard K of N. The name of a log determines its shard.")
    private String shard;

    @Option(
            names = "--merge",
            paramLabel = "FILE",
            arity = "1..*",
            description = "Merge the JSON documents of all N shards into one result, without an audit.")
    private List<Path> merge;

    @Option(names = "--all", description = "List all logs, including those without problems.")
    private boolean all;

    @Option(
            names = "--fail-on-hanging",
            description = "Exit with 2 if a transaction is hanging or two subscriptions share a log, and with 3 if it"
                    + " is not known whether transactions hang.")
    private boolean failOnHanging;

    @Option(
            names = "--for-stock",
            description =
                    "Before you remove the plug-in: like --fail-on-hanging, and exit with 4 if a stock broker would do worse.")
    private boolean forStock;

    @Mixin
    private HangingOptions hanging;

    @Mixin
    private OutputOptions output;

    @Mixin
    private SettingsOptions settingsOptions;

    @Override
    public Integer call() throws Exception {
        PrintWriter out = spec.commandLine().getOut();
        AuditReport report = merge == null ? audit(out) : merge();
        output.write(out, report, paint -> new AuditTable(ReportText.of(out), paint, all).print(report));
        if (forStock) {
            return report.exitCodeForStock().code();
        }
        return (failOnHanging ? report.exitCodeWithHanging() : report.exitCode()).code();
    }

    private AuditReport audit(PrintWriter out) throws Exception {
        Set<String> ids = BookieIds.parse(bookies);
        if (ids.isEmpty() && !bookies.isEmpty()) {
            throw CommandFailed.usage("--bookie needs the id of a bookie");
        }
        AuditOptions options = new AuditOptions(
                cluster.address(),
                cluster.topicEntries(),
                filter.filter(),
                Shard.parse(shard),
                parallelism,
                skipLostData,
                logTimeout,
                ids);
        Config loaded = settingsOptions.load(Replays.defaults(options.parallelism()));
        RecoverySettings settings = Settings.recovery(loaded);
        if (settingsOptions.isVerbose()) {
            Logging.verbose();
        }
        ProgressLine line = output.terminal().isPresent() && !settingsOptions.isVerbose()
                ? new ProgressLine(out)
                : ProgressLine.NONE;
        AuditProgress progress = new AuditProgress(line, Ticker.system());
        RecoveryObserver observer = observer(settings);
        InstantSource clock = InstantSource.system();
        LogAccess access =
                new LogAccess(options.address(), loaded, settings, observer, parallelism, logTimeout, skipLostData);
        Audit audit = new Audit(
                options,
                loaded,
                settings,
                observer,
                clock,
                hanging.check(access, options.topicEntries(), clock),
                progress);
        return Await.interruptibly(audit::run);
    }

    private AuditReport merge() {
        spec.commandLine().getParseResult().matchedOptions().stream()
                .map(OptionSpec::longestName)
                .filter(name -> !ALLOWED_WITH_MERGE.contains(name))
                .findFirst()
                .ifPresent(name -> {
                    throw CommandFailed.usage("--merge cannot be combined with " + name);
                });
        return ShardMerge.of(merge);
    }

    /** Logs each failed attempt only with {@code --verbose}; the report contains the final cause. */
    private RecoveryObserver observer(RecoverySettings settings) {
        return settingsOptions.isVerbose()
                ? new RecoveryLogger(settings.supervisor().warningsPerSecond(), Ticker.system())
                : new RecoveryObserver() {};
    }
}
