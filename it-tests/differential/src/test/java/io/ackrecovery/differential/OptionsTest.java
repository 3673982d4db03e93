package io.ackrecovery.differential;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class OptionsTest {

    @Test
    void thePrintedOptionsRunOnlyTheFailure() {
        String printed = Options.parse("--minutes", "15", "--settings", "a=b").repeat(71, List.of(2, 5));

        assertThat(Options.parse(printed.split(" ")))
                .extracting(Options::seed, Options::sequences, Options::steps, Options::settings)
                .containsExactly(71L, 1L, List.of(2, 5), Map.of("a", "b"));
    }

    @Test
    void thePrintedOptionsKeepTheSubject() {
        String printed = Options.parse("--subject", "topics").repeat(71, List.of(2));

        assertThat(Options.parse(printed.split(" ")).subject()).isInstanceOf(Topics.class);
        assertThat(Options.parse().subject()).isInstanceOf(Subscriptions.class);
    }

    @Test
    void namesTheWrongOption() {
        for (String wrong : List.of(
                "--sead 1",
                "--seed",
                "--seed x",
                "--minutes 0",
                "--steps 1,",
                "--settings a",
                "--subject x",
                "--max-batch 1 --subject topics")) {
            String[] arguments = wrong.split(" ");
            assertThatThrownBy(() -> Options.parse(arguments))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining(arguments[0]);
        }
    }
}
