package io.ackrecovery.it.support;

import org.apache.bookkeeper.bookie.storage.ldb.DbLedgerStorage;
import org.apache.bookkeeper.common.allocator.PoolingPolicy;
import org.apache.bookkeeper.conf.ServerConfiguration;

/** Configurations of bookies in this JVM. All have a read cache of 16 MB, and refuse reads as in production. */
public final class BookieSettings {

    private BookieSettings() {}

    /** For tests: no sync of the journal, and few threads. */
    static ServerConfiguration quick() {
        ServerConfiguration conf = withSmallCaches();
        conf.setProperty("journalMaxGroupWaitMSec", 0L);
        conf.setGcWaitTime(60_000);
        conf.setJournalSyncData(false);
        conf.setServerNumIOThreads(1);
        conf.setNumLongPollWorkerThreads(1);
        conf.setAllocatorPoolingPolicy(PoolingPolicy.UnpooledHeap);
        return conf;
    }

    /** For benchmarks: what Pulsar's {@code bookkeeper.conf} sets for reads, writes and storage, except the caches. */
    public static ServerConfiguration ofPulsar() {
        ServerConfiguration conf = withSmallCaches();
        // An entry of 5 MB must fit into half of it.
        conf.setProperty("dbStorage_writeCacheMaxSizeMb", 16);
        conf.setProperty("dbStorage_readAheadCacheBatchSize", 1_000);
        conf.setProperty("readBufferSizeBytes", 4_096);
        conf.setProperty("flushEntrylogBytes", 32 << 20);
        conf.setProperty("nettyMaxFrameSizeBytes", 5_253_120);
        conf.setProperty("journalMaxGroupWaitMSec", 1L);
        conf.setProperty("journalAlignmentSize", 4_096);
        conf.setProperty("journalFormatVersionToWrite", 5);
        conf.setProperty("fileInfoFormatVersionToWrite", 0);
        conf.setGcWaitTime(900_000);
        return conf;
    }

    private static ServerConfiguration withSmallCaches() {
        ServerConfiguration conf = new ServerConfiguration();
        conf.setLedgerStorageClass(DbLedgerStorage.class.getName());
        conf.setProperty("dbStorage_writeCacheMaxSizeMb", 8);
        conf.setProperty("dbStorage_readAheadCacheMaxSizeMb", 16);
        conf.setProperty("dbStorage_rocksDB_writeBufferSizeMB", 1);
        conf.setProperty("dbStorage_rocksDB_blockCacheSize", 1 << 20);
        conf.setFlushInterval(60_000);
        conf.setAllowLoopback(true);
        conf.setNumAddWorkerThreads(0);
        BookieLoad.useProductionQueues(conf);
        return conf;
    }
}
