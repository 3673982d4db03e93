package io.ackrecovery.faults;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.apache.bookkeeper.bookie.storage.ldb.DbLedgerStorage;

/** A bookie's storage whose data integrity check reaches no ledger while a file exists, as if the disk were large. */
public final class HeldRefill extends DbLedgerStorage {

    private static final String FILE = "hold-refill";

    @Override
    public EnumSet<StorageState> getStorageStateFlags() throws IOException {
        return Files.exists(Path.of(FILE)) ? EnumSet.noneOf(StorageState.class) : super.getStorageStateFlags();
    }

    /** Puts this class on the class path of the bookie in this folder, and returns the file that holds the refill. */
    static Path install(Path home) throws IOException {
        String name = HeldRefill.class.getName().replace('.', '/') + ".class";
        Path jar = Files.createDirectories(home.resolve("lib")).resolve("held-refill.jar");
        try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(jar));
                InputStream code = HeldRefill.class.getResourceAsStream("/" + name)) {
            out.putNextEntry(new ZipEntry(name));
            code.transferTo(out);
        }
        return Files.createFile(home.resolve(FILE));
    }
}
