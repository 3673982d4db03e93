package io.ackrecovery.operations.advice;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code io.ackrecovery.lines.audit.AuditIT} runs the commands on brokers of each Pulsar line. */
class AdminCommandsTest {

    @Test
    void aShellReadsTheNameAsOneWord() throws Exception {
        for (String topic : List.of(
                "persistent://t/n/orders-eu%3Abilling",
                "persistent://t/n/the orders", "persistent://t/n/$(date)`date`;date&'date'\"\\*")) {
            String command = AdminCommands.onTopic("topics delete", topic);

            Process shell = new ProcessBuilder("sh", "-c", "printf '%s\\n' " + command).start();
            assertThat(shell.inputReader().lines()).containsExactly("pulsar-admin", "topics", "delete", topic);
        }
        assertThat(AdminCommands.onTopic("topics delete", "persistent://t/n/orders"))
                .doesNotContain("'");
    }

    @ParameterizedTest
    @ValueSource(strings = {"müller-日本", "ü1 100% 'a' \"b\" \\n $HOME!", "a\nb\u001b[31m", "end\n", "-ü", "@file"})
    void aCommandIsPrintableAndPassesTheExactName(String name) throws Exception {
        String command = AdminCommands.onSubscription("skip", "persistent://t/n/o", name) + " --yes";

        Process shell =
                new ProcessBuilder(name.endsWith("\n") ? "bash" : "sh", "-c", "printf '%s|' " + command).start();

        assertThat(command).matches("[ -~]+");
        assertThat(new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .endsWith("|--subscription" + (name.matches("[-@].*") ? "=" : "|") + name + "|--yes|");
    }
}
