package io.ackrecovery.cli;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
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
                Files.walkFileTree(path, new DeleteAll());
            } catch (IOException e) {
                // Try again in the next pass.
            }
        }
    }

    private static final class DeleteAll extends SimpleFileVisitor<Path> {
        @Override
        public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
            Files.deleteIfExists(file);
            return FileVisitResult.CONTINUE;
        }

        @Override
        public FileVisitResult visitFileFailed(Path file, IOException failure) {
            return FileVisitResult.CONTINUE;
        }

        @Override
        public FileVisitResult postVisitDirectory(Path folder, IOException failure) throws IOException {
            Files.deleteIfExists(folder);
            return FileVisitResult.CONTINUE;
        }
    }
}
