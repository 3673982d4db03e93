package io.ackrecovery.cli;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;

/** A folder that is deleted with its contents on close. */
public record TemporaryFolder(Path path) implements AutoCloseable {

    /** Other threads may still create files while the folder is being deleted. */
    private static final int MAX_PASSES = 5;

    /** Chooses a unique name but does not create the folder yet, so that cleanup can be registered first. */
    public static TemporaryFolder named(String prefix) {
        return new TemporaryFolder(Path.of(System.getProperty("java.io.tmpdir"), prefix + UUID.randomUUID()));
    }

    /** @throws CommandFailed if this user cannot write to the parent */
    public Path create() throws IOException {
        try {
            return Files.createDirectory(path);
        } catch (FileSystemException e) {
            throw new CommandFailed(
                    ExitCode.USAGE,
                    "cannot write to the temporary folder " + path.getParent()
                            + "; name another one with ACK_RECOVERY_JAVA_OPTS=-Djava.io.tmpdir=FOLDER",
                    e);
        }
    }

    @Override
    public void close() {
        delete();
    }

    /** Deletes as much as possible. Ignores files that are deleted concurrently. */
    public void delete() {
        for (int pass = 0; pass < MAX_PASSES && Files.exists(path); pass++) {
            try {
                MoreFiles.deleteRecursively(path, RecursiveDeleteOption.ALLOW_INSECURE);
            } catch (IOException e) {
                // Try again in the next pass.
            }
        }
    }
}
