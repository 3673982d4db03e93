package io.ackrecovery.cli.check;

import io.ackrecovery.cli.ExitCode;
import io.ackrecovery.cli.OutputOptions;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code ack-recovery check}. */
@Command(
        name = "check",
        mixinStandardHelpOptions = true,
        description = {
            "Checks before a restart whether the plug-in fits a Pulsar installation and its broker.conf.",
            "",
            "Makes the checks of a starting broker with the jars in PULSAR_HOME/lib. Connects to nothing.",
            "Run it as the broker's user: it tests whether that user can write to the broker's folders.",
            ""
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {"0:the plug-in would start", "1:invalid option", "2:an error must be corrected before a restart"
        })
@SuppressWarnings("NullAway.Init") // Picocli sets the fields.
public final class CheckCommand implements Callable<Integer> {

    @Spec
    private CommandSpec spec;

    @Parameters(paramLabel = "PULSAR_HOME", description = "The folder with Pulsar's lib and conf.")
    private Path home;

    @Option(
            names = "--broker-conf",
            paramLabel = "FILE",
            description = "Default: PULSAR_HOME/conf/broker.conf, or standalone.conf if only that names the plug-in.")
    private Optional<Path> brokerConf = Optional.empty();

    @Option(names = "--java-home", paramLabel = "FOLDER", description = "The broker's Java. Default: this command's.")
    private Path javaHome = Path.of(System.getProperty("java.home"));

    @Mixin
    private OutputOptions output;

    @Override
    public Integer call() throws IOException {
        Installation installation = new Installation(
                home,
                brokerConf.orElseGet(() -> Installation.defaultConf(home)),
                javaHome.toAbsolutePath().resolve("bin/java"));
        CheckReport report = CheckReport.of(installation.check());
        PrintWriter out = spec.commandLine().getOut();
        output.write(out, report, colors -> report.print(out));
        return (report.passed() ? ExitCode.OK : ExitCode.UNHEALTHY).code();
    }
}
