package io.ackrecovery.operations.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class EndCommandsTest {

    @Test
    void namesEachTopicOnceWithoutCharactersThatAShellInterprets() {
        List<String> topics = List.of("persistent://t/n/b", "persistent://t/n/a, *'$%2F\u00e9", "persistent://t/n/b");

        assertThat(command("(1,17)", "commit", topics, false))
                .isEqualTo("pulsar-admin ack-recovery end-transaction --transaction '(1,17)' --topics"
                        + " persistent://t/n/a%2C%20%2A%27%24%252F%C3%A9,persistent://t/n/b --commit --yes");
    }

    @Test
    void needsNoTopic() {
        assertThat(command("(0,2)", "abort", List.of(), true))
                .endsWith("--transaction '(0,2)' --abort --give-up --yes");
        assertThat(command("(0,2)", "abort", List.of(), false)).endsWith("--transaction '(0,2)' --abort --yes");
    }

    @Test
    void aPreviewLacksOnlyTheConfirmation() {
        EndCommands ends = new EndCommands("(0,2)", List.of("commit", "abort"), List.of("a"), false, true);

        assertThat(ends.previews())
                .hasSize(2)
                .map(preview -> preview + " --yes")
                .isEqualTo(ends.commands());
    }

    private static String command(String transaction, String end, List<String> topics, boolean giveUp) {
        return new EndCommands(transaction, List.of(end), topics, giveUp, true).command(end);
    }
}
