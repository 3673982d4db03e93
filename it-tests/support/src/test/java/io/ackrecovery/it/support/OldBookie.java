package io.ackrecovery.it.support;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A bookie 4.16 in a separate process. It cannot decode a batch read, and closes the connection on which it receives one. */
public final class OldBookie implements AutoCloseable {

    private static final String NOT_DECODED = "unknown request op code";

    private final JavaProcess process;

    /**
     * @param folder empty folder for configuration and data
     * @param metadata host and port of the ZooKeeper with BookKeeper's metadata
     */
    public OldBookie(Path folder, String metadata) throws IOException {
        Path conf = Files.writeString(folder.resolve("bookie.conf"), """
                metadataServiceUri=zk+null://%s/ledgers
                bookieId=old
                bookiePort=%d
                advertisedAddress=127.0.0.1
                allowLoopback=true
                journalDirectory=%s
                ledgerDirectories=%s
                journalSyncData=false
                diskUsageThreshold=0.999
                diskUsageWarnThreshold=0.99
                """.formatted(
                        metadata, FreePort.take(), folder.resolve("journal"), folder.resolve("ledgers")));
        process = JavaProcess.bookie(folder, libraries(), conf);
    }

    /** The folder to which the build copies the jars of BookKeeper 4.16. */
    private static Path libraries() {
        return Path.of("target", "old-bookie").toAbsolutePath();
    }

    /** Number of connections that the bookie has closed because of an unknown request. */
    public long closedConnections() throws IOException {
        return process.out().stream().filter(line -> line.contains(NOT_DECODED)).count();
    }

    @Override
    public void close() {
        process.close();
    }
}
