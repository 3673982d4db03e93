package io.ackrecovery.log.embedded;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.ackrecovery.log.LogUnavailable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * The data directory of an {@link EmbeddedBookKeeper}. Locked while in use. A temporary directory is deleted on close.
 */
final class DataDirectory implements AutoCloseable {
    private final Path path;
    private final boolean temporary;
    private final FileChannel lockFile;

    private DataDirectory(Path path, boolean temporary, FileChannel lockFile) {
        this.path = path;
        this.temporary = temporary;
        this.lockFile = lockFile;
    }

    static DataDirectory temporary() throws LogUnavailable {
        try {
            return lock(Files.createTempDirectory("ack-recovery-bookies"), true);
        } catch (IOException e) {
            throw new LogUnavailable("cannot create a temporary data directory: " + e, e);
        }
    }

    static DataDirectory persistent(Path path) throws LogUnavailable {
        try {
            return lock(Files.createDirectories(path), false);
        } catch (IOException e) {
            throw new LogUnavailable("cannot use the data directory " + path + ": " + e, e);
        }
    }

    private static DataDirectory lock(Path path, boolean temporary) throws IOException, LogUnavailable {
        FileChannel file =
                FileChannel.open(path.resolve("in-use"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        if (!tryLock(file)) {
            file.close();
            throw new LogUnavailable(
                    "data directory " + path + " is in use by another process: stop it or use another directory", null);
        }
        return new DataDirectory(path, temporary, file);
    }

    private static boolean tryLock(FileChannel file) throws IOException {
        try {
            FileLock lock = file.tryLock();
            return lock != null;
        } catch (OverlappingFileLockException inThisProcess) {
            return false;
        }
    }

    Path path(String name) {
        return path.resolve(name);
    }

    @Override
    public void close() throws IOException {
        lockFile.close();
        if (temporary && Files.exists(path)) {
            MoreFiles.deleteRecursively(path, RecursiveDeleteOption.ALLOW_INSECURE);
        }
    }
}
