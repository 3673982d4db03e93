package io.ackrecovery.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Every invariant of the design has a test on real bookies, and most have a simulation test, marked with its tag. */
class InvariantsTest {

    private static final Pattern TAG = Pattern.compile("@Tag\\(\"(I\\d+)\"\\)");
    private static final Pattern INVARIANT = Pattern.compile("\\bI\\d+\\b");

    /** They are about a real broker and its stored data. */
    private static final Set<String> NOT_SIMULATED = Set.of("I12", "I16", "I17");

    private static final List<String> ALL = INVARIANT
            .matcher(Project.read("docs/development/design.md"))
            .results()
            .map(MatchResult::group)
            .toList();

    @Test
    void everyInvariantHasATestOnRealBookies() {
        assertThat(ALL).contains("I1", "I18");
        assertThat(tagsIn("IT.java")).containsAll(ALL);
    }

    @Test
    void everyInvariantThatCanBeSimulatedHasASimulationTest() {
        assertThat(ALL).filteredOn(name -> !NOT_SIMULATED.contains(name)).isSubsetOf(tagsIn("SimulationTest.java"));
    }

    private static Set<String> tagsIn(String nameEnd) {
        try (Stream<Path> files = Files.walk(Project.ROOT)) {
            return files.filter(file -> file.toString().endsWith(nameEnd))
                    .map(file -> Project.read(file.toString()))
                    .flatMap(source -> TAG.matcher(source).results().map(found -> found.group(1)))
                    .collect(Collectors.toCollection(TreeSet::new));
        } catch (IOException broken) {
            throw new UncheckedIOException(broken);
        }
    }
}
