package io.gramme.node.app;

import io.gramme.node.base.config.GrammeConfig;
import io.gramme.node.base.runtime.CellWriter;
import io.gramme.node.base.runtime.DiskHeadroom;
import io.gramme.node.base.runtime.DurableCell;
import io.gramme.node.base.runtime.Files;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.node.cluster.membership.DiskIdentity;
import io.gramme.node.cluster.membership.LocalIdentity;
import io.gramme.node.cluster.topology.RingService;
import io.gramme.node.replication.purge.PurgeHorizonStore;
import io.gramme.node.replication.rebalance.Rebalancer.SavedOwnerships;
import io.gramme.node.replication.region.SavedReports;
import io.gramme.node.replication.restore.QuarantineFiles;
import io.gramme.node.replication.strong.PromiseStore;
import io.gramme.ring.Ring;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * An open data directory: the storage engine, and the small metadata files (cells) beside it. The engine defines the
 * layout of its own files.
 *
 * <pre>
 * LOCK, CLEAN, MANIFEST, log/, index/   the engine
 * meta/identity    the identity of this directory
 * meta/ring        the newest ring
 * meta/register    promises and votes for the next ring
 * meta/founding    promises and votes for the first ring
 * meta/founders    the nodes that the seeds identified before the first ring
 * meta/peers       the last known addresses and disk positions of ring members
 * meta/buckets     bucket settings
 * meta/tokens      access tokens created at run time
 * meta/backup      the state of continuous backups, once they have been enabled
 * meta/indexes     the definitions of secondary indexes, once one has been created
 * meta/tenures     this node's role for each partition, and the progress of transfers
 * meta/doubts      untrusted partitions: lost or restored, and not repaired yet
 * meta/keys        hash keys fixed at bootstrap
 * meta/fences      purge horizons
 * meta/term        the time at which the ring's term began, after a restore or recovery
 * meta/lags        the last lag reports of all members, if there are several regions
 * meta/promises    the highest ballot for the strong keys of each partition
 * </pre>
 *
 * @param lock held while the node runs
 * @param store {@code null} until the first ring and the cluster's keys are known
 * @param identity the durable identity of this start
 * @param ring the newest ring, or {@code null} before bootstrap or joining
 */
record NodeDisk(
        AutoCloseable lock,
        @Nullable NodeStore store,
        Optional<byte[]> clusterKeys,
        DiskIdentity identity,
        @Nullable Ring ring,
        RingService.StoredState ringState,
        Optional<byte[]> peers,
        Optional<byte[]> buckets,
        Optional<byte[]> tokens,
        Optional<byte[]> backup,
        Optional<byte[]> indexes,
        Optional<byte[]> horizons,
        Optional<byte[]> termStart,
        Optional<byte[]> untrustedPartitions,
        SavedOwnerships savedRoles,
        byte[] lagReports,
        List<PromiseStore.Entry> promises) {
    static final String META = "meta";
    static final String LOCK = META + "/LOCK";

    /** One metadata file of the directory. */
    enum Cell {
        IDENTITY("identity", "the node's identity"),
        RING("ring", "the ring"),
        RING_REGISTER("register", "the state of the ring register"),
        BOOTSTRAP_REGISTER("founding", "the state of the bootstrap register"),
        INITIAL_MEMBERS("founders", "the list of initial members"),
        PEERS("peers", "the list of known peers"),
        BUCKETS("buckets", "the bucket settings"),
        TOKENS("tokens", "the access tokens"),
        BACKUP("backup", "the state of the backup"),
        INDEXES("indexes", "the index definitions"),
        PURGE_HORIZONS("fences", "the purge horizons"),
        PARTITION_OWNERSHIP("tenures", "this node's partition roles"),
        UNTRUSTED_PARTITIONS("doubts", "the list of untrusted partitions"),
        PROMISES("promises", "the promises for strong keys"),
        TERM_START("term", "the start of the ring's term"),
        LAG_REPORTS("lags", "the lag reports"),
        KEYS("keys", "the cluster's keys");

        private final String file;
        private final String description;

        Cell(String file, String description) {
            this.file = file;
            this.description = description;
        }

        /** Returns the file's name within {@link #META}. */
        String file() {
            return file;
        }

        DurableCell in(Files files) {
            return new DurableCell(files, META, file);
        }

        CellWriter writer(NodePorts ports) {
            return new CellWriter(
                            in(ports.files()),
                            description,
                            ports.cellExecutor(),
                            ports.control().loop(),
                            (message, cause) -> ports.fatal().onFatal(message, cause))
                    .waitingForSpace(ports.files(), ports.control().timers());
        }
    }

    /**
     * Opens the directory. Blocks; nothing may run on the event loops until it returns.
     *
     * @throws IOException if the directory is unusable; the message gives the remedy
     */
    static NodeDisk open(GrammeConfig config, NodePorts ports, EngineHooks hooks) throws IOException {
        try {
            return lockAndOpen(config, ports, hooks);
        } catch (DurableCell.DamagedCell damage) {
            throw new IOException(
                    damage.getMessage() + "; check the disk, and do not delete only this file. If other nodes hold the"
                            + " data, move the data directory aside, start the node again and run gramme plan replace;"
                            + " otherwise restore a snapshot or a backup",
                    damage);
        } catch (IOException fault) {
            throw explainIfDiskFull(ports.files(), fault);
        }
    }

    /** Startup writes a few files. If the disk is full, reports that rather than just the failed file. */
    private static IOException explainIfDiskFull(Files files, IOException fault) throws IOException {
        long freeBytes = files.space().freeBytes();
        return !DiskHeadroom.explainsFailedSmallWrite(freeBytes)
                ? fault
                : new IOException(
                        "the disk of node.dataDir is full (" + freeBytes / 1024
                                + " KiB free): free a few MiB and start again; " + fault.getMessage(),
                        fault);
    }

    private static NodeDisk lockAndOpen(GrammeConfig config, NodePorts ports, EngineHooks hooks) throws IOException {
        Files files = ports.files();
        files.createDirectories(META);
        files.forceDirectory("");
        Ring ring =
                RingService.readRing(Cell.RING.in(files), ports.supportedLevel().number());
        String difference =
                ring == null ? null : ClusterSettings.configuredShape(config).differenceFrom(ring);
        if (difference != null) {
            throw new IOException(difference + ": correct the file and start again");
        }
        if (ring != null) {
            hooks.level().onRing(ring);
        }
        AutoCloseable lock = files.lock(LOCK);
        try {
            return open(config, ports, new OpenContext(hooks, lock, ring));
        } catch (IOException | RuntimeException fault) {
            closeQuietly(lock, fault);
            throw fault;
        }
    }

    private record OpenContext(
            EngineHooks hooks, AutoCloseable lock, @Nullable Ring ring) {}

    private static NodeDisk open(GrammeConfig config, NodePorts ports, OpenContext context) throws IOException {
        Files files = ports.files();
        Ring ring = context.ring();
        Optional<byte[]> keys = Cell.KEYS.in(files).read();
        NodeStore store =
                ring == null || keys.isEmpty() ? null : NodeStore.open(config, ports, keys.get(), context.hooks());
        Randomness randomness = ports.randomness().fork("identity");
        int generation = LocalIdentity.generationIn(Cell.IDENTITY.in(files));
        DiskIdentity identity = LocalIdentity.open(Cell.IDENTITY.in(files), randomness);
        return new NodeDisk(
                context.lock(),
                store,
                keys,
                identity,
                ring,
                RingService.StoredState.read(
                        Cell.RING_REGISTER.in(files),
                        Cell.BOOTSTRAP_REGISTER.in(files),
                        Cell.INITIAL_MEMBERS.in(files)),
                Cell.PEERS.in(files).read(),
                Cell.BUCKETS.in(files).read(),
                Cell.TOKENS.in(files).read(),
                Cell.BACKUP.in(files).read(),
                Cell.INDEXES.in(files).read(),
                Cell.PURGE_HORIZONS.in(files).read(),
                Cell.TERM_START.in(files).read(),
                Cell.UNTRUSTED_PARTITIONS.in(files).read(),
                SavedOwnerships.read(Cell.PARTITION_OWNERSHIP.in(files)),
                SavedReports.read(Cell.LAG_REPORTS.in(files)),
                PromiseStore.read(
                        Cell.PROMISES.in(files), config.replication().partitions(), generation, identity.generation()));
    }

    /** Creates the stores through which the shards write cells and files. */
    NodeShard.SharedStores stores(GrammeConfig config, NodePorts ports) {
        SerialExecutor control = ports.control().loop();
        return new NodeShard.SharedStores(
                new QuarantineFiles(
                        new QuarantineFiles.Ports(ports.files(), ports.clock(), ports.cellExecutor(), ports.fatal())),
                new PurgeHorizonStore(
                        config.replication().partitions(), horizons, Cell.PURGE_HORIZONS.writer(ports), control),
                new PromiseStore(promises, Cell.PROMISES.writer(ports), control));
    }

    /** Releases the directory's lock, then runs a task. Blocks. */
    void release(NodePorts ports, Runnable onReleased) {
        try {
            lock.close();
        } catch (Exception fault) {
            ports.fatal().onFatal("the lock of the data directory could not be released", fault);
        }
        onReleased.run();
    }

    private static void closeQuietly(AutoCloseable lock, Exception fault) {
        try {
            lock.close();
        } catch (Exception closeFailure) {
            fault.addSuppressed(closeFailure);
        }
    }
}
