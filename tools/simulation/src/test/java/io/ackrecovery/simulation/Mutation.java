package io.ackrecovery.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * A bug to inject into the production code.
 *
 * @param name description of the bug
 * @param file source file, relative to the root of the checkout
 * @param before code to replace, which must occur exactly once
 * @param after replacement
 */
public record Mutation(String name, Path file, String before, String after) {

    private static final Path ROOT = Stream.iterate(Path.of("").toAbsolutePath(), Objects::nonNull, Path::getParent)
            .filter(folder -> Files.isDirectory(folder.resolve("store-actors")))
            .findFirst()
            .orElseThrow();

    static Mutation inSupervisor(String type, String name, String before, String after) {
        return new Mutation(
                name, Path.of("supervisor/src/main/java/io/ackrecovery/supervisor", type + ".java"), before, after);
    }

    public static Mutation inStore(String type, String name, String before, String after) {
        return new Mutation(
                name, Path.of("store-actors/src/main/java/io/ackrecovery/store", type + ".java"), before, after);
    }

    static Mutation inReplay(String type, String name, String before, String after) {
        return inStore("replay/" + type, name, before, after);
    }

    /** @param simulation has a public static method {@code breachOf(long)} that returns a seed's violation, or null */
    public void requireDetected(Class<?> simulation, int seeds) {
        Mutant mutant = new Mutant(this);
        assertThat(LongStream.range(0, seeds).anyMatch(seed -> mutant.breachOf(simulation, seed) != null))
                .as("'%s' is not detected with %d seeds", this, seeds)
                .isTrue();
    }

    /** The source with the bug. Fails if the code to replace does not occur exactly once. */
    String source() {
        try {
            String source = Files.readString(ROOT.resolve(file));
            int place = source.indexOf(before);
            if (place < 0 || source.indexOf(before, place + 1) >= 0) {
                throw new AssertionError(
                        "update mutation '" + name + "': " + file + " must contain this code exactly once:\n" + before);
            }
            return source.replace(before, after);
        } catch (IOException missing) {
            throw new UncheckedIOException(missing);
        }
    }

    @Override
    public String toString() {
        return name;
    }
}
