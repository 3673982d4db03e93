package io.ackrecovery.rules;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The source checkout. Maven runs the tests in this module's folder. */
final class Project {

    static final Path ROOT = Path.of("").toAbsolutePath().getParent().getParent();

    private Project() {}

    static String read(String file) {
        try {
            return Files.readString(ROOT.resolve(file));
        } catch (IOException missing) {
            throw new UncheckedIOException(missing);
        }
    }
}
