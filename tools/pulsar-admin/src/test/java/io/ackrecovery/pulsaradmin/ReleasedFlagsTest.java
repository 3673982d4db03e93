package io.ackrecovery.pulsaradmin;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReleasedFlagsTest {

    /** The file has the {@link #flags} of release 3.0.0. */
    @Test
    void everyFlagOfTheReleaseStillExists() throws IOException {
        assertThat(Files.readAllLines(Path.of("src/test/resources/released/flags.txt")))
                .isNotEmpty()
                .isSubsetOf(flags());
    }

    private static List<String> flags() {
        AckRecoveryCommands group = new AckRecoveryCommands();
        List<String> flags = new ArrayList<>();
        for (var command : group.commands(null)) {
            for (var parameter : command.parameters()) {
                for (String name : parameter.getNames()) {
                    flags.add(String.join(
                            " ",
                            group.name(),
                            command.name(),
                            name,
                            parameter.getType().name()));
                }
            }
        }
        return flags;
    }
}
