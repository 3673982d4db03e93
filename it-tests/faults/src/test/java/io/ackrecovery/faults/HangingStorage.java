package io.ackrecovery.faults;

import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import org.apache.bookkeeper.bookie.BookieException;
import org.apache.bookkeeper.bookie.storage.ldb.DbLedgerStorage;

/**
 * A bookie's storage whose writes hang while the bookie's folder has the file {@link #HANGS}. Unlike a frozen process,
 * the bookie stays registered, so brokers keep choosing it. It runs in the bookie, which has no other class of the tests.
 */
public final class HangingStorage extends DbLedgerStorage {

    static final String HANGS = "hangs";

    /** Puts this class on the class path of the bookie in this folder. */
    static void install(Path bookie) throws IOException {
        String name = HangingStorage.class.getName().replace('.', '/') + ".class";
        Path jar = Files.createDirectories(bookie.resolve("lib")).resolve("hanging-storage.jar");
        try (InputStream code = HangingStorage.class.getResourceAsStream("/" + name);
                JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar))) {
            out.putNextEntry(new JarEntry(name));
            code.transferTo(out);
        }
    }

    @Override
    public long addEntry(ByteBuf entry) throws IOException, BookieException {
        while (Files.exists(Path.of(HANGS))) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
        }
        return super.addEntry(entry);
    }
}
