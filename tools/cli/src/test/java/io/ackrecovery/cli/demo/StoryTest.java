package io.ackrecovery.cli.demo;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.cli.demo.FaultScript.Stage;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.Test;

class StoryTest {

    @Test
    void eachStepIsPrintedOnce() {
        assertThat(firstSentences(Stage.BEFORE, Stage.BEFORE, Stage.OUTAGE, Stage.OUTAGE, Stage.AFTER, Stage.AFTER))
                .containsExactly("Replaying the logs", "All bookies are down", "The outage is over");
    }

    @Test
    void aRunWithoutAnOutageMentionsNone() {
        assertThat(firstSentences(Stage.BEFORE, Stage.AFTER)).containsExactly("Replaying the logs");
    }

    private static List<String> firstSentences(Stage... stages) {
        StringWriter text = new StringWriter();
        Story story = new Story(new PrintWriter(text));
        for (Stage stage : stages) {
            story.recoveries(List.of(), stage);
        }
        return text.toString()
                .lines()
                .map(line -> line.substring(0, line.indexOf('.')))
                .toList();
    }
}
