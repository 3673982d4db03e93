package io.ackrecovery.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

class AckRecoveryTest {

    private static final String ZK = "--metadata-url=zk:127.0.0.1:1";

    static Stream<Arguments> invalidUsages() {
        return Stream.of(
                invalid("missing command"),
                invalid(
                        "unknown command 'bogus'; commands: demo, check, audit, inspect, node, simulate, generate-completion, help",
                        "bogus"),
                invalid("'--bogus'", "--bogus"),
                invalid("unexpected argument 'extra'", "demo", "extra"),
                invalid("'--bogus'", "demo", "--bogus"),
                invalid("--entries", "demo", "--entries"),
                invalid("'--logs': 'many' is not an integer", "demo", "--logs", "many"),
                invalid("'--seed': '99999999999999999999' is not an integer", "demo", "--seed", "9".repeat(20)),
                invalid("--logs 4: must be from 5 to 5000", "demo", "--logs", "4"),
                invalid("--logs 5001: must be from 5 to 5000", "demo", "--logs", "5001"),
                invalid("--entries 19: must be from 20 to 5000000", "demo", "--entries", "19"),
                invalid("--entries 5000001: must be from 20 to 5000000", "demo", "--entries", "5000001"),
                invalid("together may have 120000000 entries", "demo", "--logs", "25", "--entries", "5000000"),
                invalid("together may have 120000000", "node", "--embedded", "--logs", "5000", "--entries", "5000000"),
                invalid("--outage -1: must be from 0 to 3600", "demo", "--outage", "-1"),
                invalid("--outage 3601: must be from 0 to 3600", "demo", "--outage", "3601"),
                invalid("expected one of [table, json]", "demo", "--output", "xml"),
                invalid("--metadata-url 'ftp:x': must be zk:HOST:PORT", "demo", "--metadata-url", "ftp:x"),
                invalid("--policy 'x': must be one of supervised, hot-loop", "simulate", "--policy", "x"),
                invalid("--logs 0: must be from 1 to 20000", "simulate", "--logs", "0"),
                invalid("--logs 20001: must be from 1 to 20000", "simulate", "--logs", "20001"),
                invalid("--brokers 0: must be from 1 to 100", "simulate", "--brokers", "0"),
                invalid("--brokers 101: must be from 1 to 100", "simulate", "--brokers", "101"),
                invalid("'15' is not a duration such as 90s, 15m or 2h", "simulate", "--outage", "15"),
                invalid("'-1s' is not a duration", "simulate", "--outage=-1s"),
                invalid("--outage 0s: must be from 1s to 6h", "simulate", "--outage", "0s"),
                invalid("--outage 7h: must be from 1s to 6h", "simulate", "--outage", "7h"),
                invalid("missing option --broker-conf or --metadata-url", "audit"),
                invalid("'http://x' must be zk:HOST:PORT", "audit", "--metadata-url", "http://x"),
                invalid("--parallelism 0: must be from 1 to 1000", "audit", ZK, "--parallelism", "0"),
                invalid("--log-timeout 0s: must be from 1s to 24h", "audit", ZK, "--log-timeout", "0s"),
                invalid("--shard 3/2: must be K/N with 1 <= K <= N", "audit", ZK, "--shard", "3/2"),
                invalid("--merge cannot be combined with --metadata-url", "audit", ZK, "--merge", "x"),
                invalid("--merge x: must be a readable file", "audit", "--merge", "x"),
                invalid("--connect-timeout 1h: must be from 1s to 10m", "audit", ZK, "--connect-timeout", "1h"),
                invalid("--broker-conf nowhere: must be a readable file", "audit", "--broker-conf", "nowhere"),
                invalid("--tenant, --namespace and --topic must not be empty", "audit", ZK, "--topic="),
                invalid("unknown setting ack-recovery.foo", "audit", ZK, "--set", "ack-recovery.foo=1"),
                invalid("specify either --broker-conf or --metadata-url, or --embedded", "node"),
                invalid("specify either --broker-conf or --metadata-url, or --embedded", "node", ZK, "--embedded"),
                invalid("'http://x' must be zk:HOST:PORT", "node", "--metadata-url", "http://x"),
                invalid("--tenant, --namespace and --topic must not be empty", "node", ZK, "--tenant="),
                invalid("--outage 3601: must be from 0 to 3600", "node", "--embedded", "--outage", "3601"),
                invalid("--logs 4: must be from 5 to 5000", "node", "--embedded", "--logs", "4"),
                invalid("--token-file nowhere: must be a readable file", "node", ZK, "--token-file", "nowhere"),
                invalid(
                        "ack-recovery.http.port must be from 0 to 65535",
                        "node",
                        ZK,
                        "--set",
                        "ack-recovery.http.port=-1"),
                invalid(
                        "ack-recovery.node.scan-interval must be from 1s to 1d",
                        "node",
                        ZK,
                        "--set",
                        "ack-recovery.node.scan-interval=10ms"),
                invalid("missing argument LOG", "inspect"),
                invalid("missing option --broker-conf or --metadata-url", "inspect", "a__transaction_pending_ack"),
                invalid("'a/b' is not a topic or a log", "inspect", "a/b", ZK),
                invalid("'b' contradicts 'a'", "audit", ZK, "--tenant=a", "--namespace=b/n"),
                invalid("the topic must be TOPIC or", "audit", ZK, "--topic=n/orders"),
                invalid("the namespace must be NAMESPACE or", "audit", ZK, "--namespace=t/n/orders"),
                invalid(
                        "--entry '1': must be LEDGER:ENTRY",
                        "inspect",
                        "a__transaction_pending_ack",
                        ZK,
                        "--entry",
                        "1"),
                invalid("must be LEDGER:ENTRY", "inspect", "--from", "9223372036854775808:0"),
                invalid("missing argument LOG", "inspect", "--from", Long.MAX_VALUE + ":0"),
                invalid("--limit 0: must be from 1 to 1000000", "inspect", "--limit", "0"),
                invalid("--file nowhere: must be a readable file", "inspect", "--file", "nowhere"),
                invalid("--file: cannot be combined with LOG", "inspect", "a", "--file", "nowhere"),
                invalid("unknown setting ack-recovery.foo", "simulate", "--set", "ack-recovery.foo=1"),
                invalid("expected one of [table, json]", "simulate", "--output", "xml"),
                invalid("--set foo: must be KEY=VALUE", "demo", "--set", "foo"),
                invalid("--set foo: must start with 'ack-recovery.'", "demo", "--set", "foo=1"),
                invalid("unknown setting ack-recovery.foo", "demo", "--set", "ack-recovery.foo=1"),
                invalid("--config nowhere.conf: must be a readable file", "demo", "--config", "nowhere.conf"),
                invalid(
                        "ack-recovery.supervisor.max-permits must be from 1 to 100000: 0",
                        "demo",
                        "--set",
                        "ack-recovery.supervisor.max-permits=0"),
                invalid(
                        "ack-recovery.store.open-timeout must be a duration",
                        "demo",
                        "--set",
                        "ack-recovery.store.open-timeout=soon"));
    }

    private static Arguments invalid(String message, String... args) {
        return Arguments.of(message, args);
    }

    @ParameterizedTest
    @MethodSource("invalidUsages")
    void invalidUsagePrintsOneLineAndExitsWith1(String message, String[] args) {
        Ran ran = Ran.of(args);

        assertThat(ran.code()).isEqualTo(1);
        assertThat(ran.out()).isEmpty();
        assertThat(ran.err())
                .singleElement()
                .asString()
                .startsWith("ack-recovery: ")
                .contains(message);
    }

    @Test
    void helpListsOptionsAndExitCodes() {
        Ran ran = Ran.of("demo", "--help");

        assertThat(ran.code()).isZero();
        assertThat(ran.err()).isEmpty();
        assertThat(ran.out())
                .contains("--logs", "--entries", "--outage", "--skip-lost-data", "--output", "--data", "--set")
                .contains("130   interrupted by Ctrl-C");
    }

    @Test
    void completionScriptContainsCommandsAndOptions() {
        Ran ran = Ran.of("generate-completion");

        assertThat(ran.code()).isZero();
        assertThat(ran.out())
                .contains("complete -F _complete_ack-recovery", "audit inspect node simulate", "'--metadata-url'");
    }

    @Test
    void helpShowsTheUsageOfACommand() {
        Ran ran = Ran.of("help", "inspect");

        assertThat(ran.code()).isZero();
        assertThat(ran.out()).contains("--subscription=NAME", "--entry=L:E", "LOG", "2     data is lost");
    }

    @Test
    void unexpectedErrorIsPrintedAsOneLine() {
        Ran ran = Ran.of(withFailingCommand(), "failing");

        assertThat(ran.code()).isEqualTo(2);
        assertThat(ran.err())
                .containsExactly("ack-recovery: unexpected error: java.lang.IllegalStateException: one two"
                        + " (use --verbose for the stack trace)");
    }

    @Test
    void verbosePrintsTheStackTrace() {
        Ran ran = Ran.of(withFailingCommand(), "failing", "--verbose");

        assertThat(ran.code()).isEqualTo(2);
        assertThat(ran.err()).anyMatch(line -> line.startsWith("\tat " + FailingCommand.class.getName()));
    }

    private static CommandLine withFailingCommand() {
        return AckRecovery.commandLine().addSubcommand(new FailingCommand());
    }

    @Command(name = "failing")
    private static final class FailingCommand implements Callable<Integer> {

        @Option(names = "--verbose")
        private boolean verbose;

        @Override
        public Integer call() {
            throw new IllegalStateException("one\n  two");
        }
    }
}
