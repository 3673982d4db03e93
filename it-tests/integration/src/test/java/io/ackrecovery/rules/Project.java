package io.ackrecovery.rules;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The source checkout. Maven runs the tests in this module's folder. */
final class Project {

    static final Path ROOT = Path.of("").toAbsolutePath().getParent().getParent();

    private Project() {}

    /** The pages of the manual, relative to {@link #ROOT}. */
    static List<String> pages() throws IOException {
        try (Stream<Path> files = Stream.concat(Files.list(ROOT), Files.walk(ROOT.resolve("docs")))) {
            return files.map(file -> ROOT.relativize(file).toString())
                    .filter(file -> file.endsWith(".md"))
                    .toList();
        }
    }

    /** The pages that teach the libraries, as one text. */
    static String libraryManual() {
        return read("docs/embedding.md") + read("docs/libraries/recover.md") + read("docs/libraries/simulate.md");
    }

    static String read(String file) {
        try {
            return Files.readString(ROOT.resolve(file));
        } catch (IOException missing) {
            throw new UncheckedIOException(missing);
        }
    }
}
