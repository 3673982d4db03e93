package io.ackrecovery.cli;

import io.ackrecovery.admin.BuildInfo;
import io.ackrecovery.cli.audit.AuditCommand;
import io.ackrecovery.cli.check.CheckCommand;
import io.ackrecovery.cli.demo.DemoCommand;
import io.ackrecovery.cli.inspect.InspectCommand;
import io.ackrecovery.cli.node.NodeCommand;
import io.ackrecovery.cli.simulate.SimulateCommand;
import io.ackrecovery.operations.survey.ClientLimits;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.TypeConversionException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Entry point of the command line. Prints every failure as one line and maps it to an exit code. */
@Command(
        name = "ack-recovery",
        mixinStandardHelpOptions = true,
        versionProvider = AckRecovery.Version.class,
        synopsisSubcommandLabel = "COMMAND",
        description = "Recovers, audits and inspects the pending-ack logs of Apache Pulsar.",
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:success",
            "1:invalid option or setting",
            "2:at least one recovery stopped, was partial or had an unexpected outcome",
            "3:metadata or bookies unreachable",
            "130:interrupted by Ctrl-C",
        },
        subcommands = {
            DemoCommand.class,
            CheckCommand.class,
            AuditCommand.class,
            InspectCommand.class,
            NodeCommand.class,
            SimulateCommand.class,
            AutoComplete.GenerateCompletion.class,
            CommandLine.HelpCommand.class
        })
public final class AckRecovery implements Runnable {

    @CommandLine.Spec
    private CommandLine.Model.CommandSpec spec;

    public static void main(String[] args) {
        prepareJvm();
        System.exit(run(args));
    }

    static void prepareJvm() {
        Locale.setDefault(Locale.Category.FORMAT, Locale.ROOT);
        Logging.routeJavaUtilLogging();
        ClientLimits.acceptLargeAnswersOfZooKeeper();
    }

    /** Runs one command and returns its exit code. Never throws. */
    public static int run(String... args) {
        CommandLine commandLine = commandLine();
        try {
            return commandLine.execute(args);
        } catch (Error failure) {
            printError(commandLine, "unexpected error: " + oneLine(failure.toString()));
            return ExitCode.UNHEALTHY.code();
        }
    }

    static CommandLine commandLine() {
        return new CommandLine(new AckRecovery())
                .registerConverter(int.class, integer(Integer::valueOf))
                .registerConverter(long.class, integer(Long::valueOf))
                .registerConverter(Duration.class, new TimeSpan())
                .setOut(new PrintWriter(System.out, true, TerminalText.ENCODING))
                .setErr(new PrintWriter(System.err, true, TerminalText.ENCODING))
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setParameterExceptionHandler(AckRecovery::onUsageError)
                .setExecutionExceptionHandler(AckRecovery::onFailure);
    }

    static final class Version implements CommandLine.IVersionProvider {

        @Override
        public String[] getVersion() {
            BuildInfo build = BuildInfo.CURRENT;
            return new String[] {"ack-recovery " + build.version() + " (commit " + build.commit() + ")"};
        }
    }

    /** Replaces picocli's message for numbers, which names the Java type. */
    private static <T> ITypeConverter<T> integer(Function<String, T> parser) {
        return text -> {
            try {
                return parser.apply(text);
            } catch (NumberFormatException e) {
                throw new TypeConversionException("'" + text + "' is not an integer or is out of range");
            }
        };
    }

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "missing command");
    }

    private static int onUsageError(ParameterException error, String[] args) {
        CommandLine command = error.getCommandLine();
        printError(
                command,
                oneLine(message(error)) + " (see '" + command.getCommandSpec().qualifiedName() + " --help')");
        return ExitCode.USAGE.code();
    }

    private static String message(ParameterException error) {
        if (error instanceof UnmatchedArgumentException unmatched && !unmatched.isUnknownOption()) {
            String argument = unmatched.getUnmatched().get(0);
            Set<String> commands = error.getCommandLine().getSubcommands().keySet();
            return commands.isEmpty()
                    ? "unexpected argument '" + argument + "'"
                    : "unknown command '" + argument + "'; commands: " + String.join(", ", commands);
        }
        return error.getMessage();
    }

    private static int onFailure(Exception failure, CommandLine command, CommandLine.ParseResult parsed) {
        boolean verbose = command.getParseResult().hasMatchedOption("--verbose");
        if (failure instanceof CommandFailed expected) {
            printError(command, oneLine(expected.getMessage()));
        } else {
            printError(
                    command,
                    "unexpected error: " + oneLine(failure.toString())
                            + (verbose ? "" : " (use --verbose for the stack trace)"));
        }
        if (verbose) {
            failure.printStackTrace(command.getErr());
            command.getErr().flush();
        }
        return (failure instanceof CommandFailed expected ? expected.code() : ExitCode.UNHEALTHY).code();
    }

    private static void printError(CommandLine command, String message) {
        PrintWriter err = command.getErr();
        err.println("ack-recovery: " + TerminalText.of(message));
        err.flush();
    }

    private static String oneLine(String message) {
        return message.strip().replaceAll("\\s*[\\r\\n]+\\s*", " ");
    }
}
