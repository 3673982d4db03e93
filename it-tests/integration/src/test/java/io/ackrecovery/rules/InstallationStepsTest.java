package io.ackrecovery.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** There is one installation. The tests with brokers follow these lines. */
class InstallationStepsTest {

    /** A command, a setting, or the name of the file that gets the lines after it. */
    private static final Pattern STEP = Pattern.compile(
            "(?m)^((cp|install|source) .*|\\w+=\\S+)$|`customCommandFactories=\\S+`|`conf/\\w+\\.(conf|sh)`");

    @ParameterizedTest
    @ValueSource(strings = {"README.md", "distribution/src/main/broker-texts/INSTALL.md"})
    void hasTheLinesOfTheManual(String page) {
        assertThat(steps(page))
                .contains("additionalServlets=ack-recovery", "`customCommandFactories=ack-recovery`")
                .isEqualTo(steps("docs/install.md"));
    }

    /** Later text names the files again. */
    private static List<String> steps(String page) {
        String text = Project.read(page);
        int end = text.indexOf('\n', text.lastIndexOf("\nsource ") + 1);
        return STEP.matcher(text.substring(0, end))
                .results()
                .map(MatchResult::group)
                .toList();
    }
}
