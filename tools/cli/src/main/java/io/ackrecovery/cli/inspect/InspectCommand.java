package io.ackrecovery.cli.inspect;

import com.typesafe.config.Config;
import io.ackrecovery.cli.Await;
import io.ackrecovery.cli.CommandFailed;
import io.ackrecovery.cli.ExitCode;
import io.ackrecovery.cli.Logging;
import io.ackrecovery.cli.OutputOptions;
import io.ackrecovery.cli.PulsarClusterOptions;
import io.ackrecovery.cli.Replays;
import io.ackrecovery.cli.Settings;
import io.ackrecovery.cli.SettingsOptions;
import io.ackrecovery.cli.hanging.HangingOptions;
import io.ackrecovery.cli.internal.TopicEntries;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.operations.survey.ClusterAddress;
import io.ackrecovery.store.RecoverySettings;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code ack-recovery inspect}. */
@Command(
        name = "inspect",
        mixinStandardHelpOptions = true,
        showDefaultValues = true,
        description = {
            "Shows one log: ledgers, losses, open transactions and the positions they hold.",
            "",
            "Reads the log of a subscription or a transaction coordinator, or the transactions in a topic, while the brokers keep"
                    + " running. Or reads entries of a subscription's log from an exported file. Read-only; never fences a ledger. Skips"
                    + " and lists everything that is lost. Compares its transactions with their coordinators, and lists"
                    + " those that hang.",
            ""
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:the log can be replayed completely, or the entry can be decoded",
            "1:invalid option or setting, unknown log, not a Pulsar cluster, or a topic with payload processors",
            "2:data is lost, or the entry cannot be read or decoded",
            "3:metadata or bookies unreachable",
            "130:interrupted by Ctrl-C",
        })
public final class InspectCommand implements Callable<Integer> {

    private static final int MAX_RECORDS = 1_000_000;

    @Spec
    private CommandSpec spec;

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "LOG",
            description =
                    "Name of the log as listed by audit, or a topic: shows its transactions or, with --subscription, the"
                            + " acknowledgements of a subscription. A partitioned topic includes its partitions.")
    private String log;

    @Option(names = "--subscription", paramLabel = "NAME", description = "The subscription of the topic.")
    private String subscription;

    @Option(
            names = "--file",
            paramLabel = "FILE",
            description = "Read entries from this file: lines of LEDGER:ENTRY HEX, or the output of '"
                    + RawEntries.SHELL_COMMAND + "'.")
    private Path file;

    @Option(names = "--records", description = "List the records in each entry.")
    private boolean records;

    @Option(names = "--from", paramLabel = "L:E", description = "First entry for --records.")
    private String from;

    @Option(
            names = "--limit",
            paramLabel = "N",
            defaultValue = "1000",
            description = "Maximum number of entries for --records, 1 to 1000000.")
    private int limit;

    @Option(names = "--entry", paramLabel = "L:E", description = "Show the bytes and records of this entry.")
    private String entry;

    @Mixin
    private PulsarClusterOptions cluster;

    @Mixin
    private HangingOptions hanging;

    @Mixin
    private OutputOptions output;

    @Mixin
    private SettingsOptions settingsOptions;

    @Override
    public Integer call() throws Exception {
        if (limit < 1 || limit > MAX_RECORDS) {
            throw CommandFailed.usage("--limit " + limit + ": must be from 1 to " + MAX_RECORDS);
        }
        LogPosition start = from == null ? LogPosition.EARLIEST : position("--from", from);
        Supplier<RecordWindow> window = () -> new RecordWindow(start, records ? limit : 0);
        Config loaded = settingsOptions.load(Replays.defaults(Inspection.PARALLELISM));
        RecoverySettings settings = Settings.recovery(loaded);
        if (settingsOptions.isVerbose()) {
            Logging.verbose();
        }
        if (file != null) {
            rejectOptionsWithFile();
            return print(new FileInspection(file, window.get(), records).run());
        }
        if (log == null) {
            throw CommandFailed.usage("missing argument LOG");
        }
        ClusterAddress address = cluster.address();
        LogSelection selection = LogSelection.of(log, Optional.ofNullable(subscription));
        Inspection inspection = new Inspection(address, cluster.topicEntries(), selection);
        int code = inspect(inspection, loaded, settings, window);
        if (cluster.topicEntries() == TopicEntries.TRANSFORMED) {
            spec.commandLine().getErr().println("Not examined: " + TopicEntries.LEFT_OUT);
        }
        return code;
    }

    private int inspect(Inspection inspection, Config loaded, RecoverySettings settings, Supplier<RecordWindow> window)
            throws Exception {
        if (entry != null) {
            LogPosition position = position("--entry", entry);
            return print(Await.interruptibly(() -> inspection.entry(position)));
        }
        List<InspectReport> reports =
                Await.interruptibly(() -> inspection.run(loaded, settings, window, records, hanging));
        return inspection.selection().names().contains(reports.get(0).source())
                ? print(reports.get(0))
                : print(new PartitionsReport(InspectReport.VERSION, reports));
    }

    private static LogPosition position(String option, String text) {
        return RawEntries.position(text)
                .orElseThrow(() -> CommandFailed.usage(option + " '" + text + "': must be LEDGER:ENTRY"));
    }

    private void rejectOptionsWithFile() {
        if (log != null || subscription != null || entry != null || cluster.isGiven()) {
            throw CommandFailed.usage(
                    "--file: cannot be combined with LOG, --subscription, --entry, --broker-conf or --metadata-url");
        }
    }

    private int print(InspectReport report) {
        PrintWriter out = spec.commandLine().getOut();
        output.write(out, report, paint -> new InspectTable(out, paint).print(report));
        return report.exitCode().code();
    }

    private int print(PartitionsReport report) {
        PrintWriter out = spec.commandLine().getOut();
        output.write(out, report, paint -> new InspectTable(out, paint).print(report));
        return report.exitCode().code();
    }

    private int print(EntryReport report) {
        PrintWriter out = spec.commandLine().getOut();
        output.write(out, report, paint -> new InspectTable(out, paint).print(report));
        return (report.isReadable() ? ExitCode.OK : ExitCode.UNHEALTHY).code();
    }
}
