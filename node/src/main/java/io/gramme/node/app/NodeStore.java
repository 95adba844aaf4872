package io.gramme.node.app;

import io.gramme.node.base.config.GrammeConfig;
import io.gramme.node.base.logging.Logging;
import io.gramme.node.base.runtime.DurableCell;
import io.gramme.node.cluster.buckets.StoredBuckets;
import io.gramme.node.store.storage.engine.Compression;
import io.gramme.node.store.storage.engine.Engine;
import io.gramme.node.store.storage.engine.EngineMeter;
import io.gramme.node.store.storage.engine.EnginePorts;
import io.gramme.node.store.storage.engine.EngineSettings;
import io.gramme.node.store.storage.log.LogSettings;
import io.gramme.node.store.storage.log.SyncMode;
import io.gramme.node.store.storage.zstd.ZstdCodec;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Partitions;
import java.io.IOException;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A node's storage engine and its hash keys. */
record NodeStore(Engine engine, ClusterKeys keys) {
    private static final Logger LOG = LoggerFactory.getLogger("io.gramme.storage");

    /**
     * Opens the store, running recovery if necessary. Blocks.
     *
     * @param keyBytes the cluster's keys, which are made durable before anything is hashed with them
     * @throws IOException if the directory is unusable; the message gives the remedy
     */
    static NodeStore open(GrammeConfig config, NodePorts ports, byte[] keyBytes, EngineHooks hooks) throws IOException {
        ClusterKeys keys = ClusterKeys.of(keyBytes);
        DurableCell cell = NodeDisk.Cell.KEYS.in(ports.files());
        if (cell.read().isEmpty()) {
            cell.write(keyBytes);
        }
        long volumeBytes = ports.files().space().totalBytes();
        EngineSettings settings = ports.engineSizes()
                .apply(settings(config, keys, ports, volumeBytes))
                .scaledToVolume(volumeBytes);
        EnginePorts enginePorts = new EnginePorts(
                ports.files(),
                ports.loops(),
                ports.writer().loop(),
                ports.writer().timers(),
                ports.background(),
                directory ->
                        ports.runStores().apply(directory, () -> hooks.level().allows(FeatureLevel.COMPRESSION)),
                hooks.throttle(),
                hooks.damageReports(),
                ports.fatal(),
                new EngineMeter(
                        ports.clock(),
                        () -> hooks.slowSyncs()
                                .observe(ports.metrics().storage().get())),
                ports.readers(),
                compression(config, hooks, settings),
                hooks.usage());
        hooks.usage().prefer(bucketsWithSettings(ports));
        Engine engine = Engine.open(settings, enginePorts);
        return new NodeStore(engine, keys);
    }

    private static List<byte[]> bucketsWithSettings(NodePorts ports) throws IOException {
        StoredBuckets buckets = new StoredBuckets();
        try {
            NodeDisk.Cell.BUCKETS.in(ports.files()).read().ifPresent(buckets::add);
        } catch (IllegalArgumentException e) {
            // The registry reports unreadable settings.
            return List.of();
        }
        return buckets.names();
    }

    /** Returns one shard's part of the store. */
    NodeShard.Store shard(int shard) {
        return new NodeShard.Store(
                engine.storage(shard),
                engine.trees(shard),
                keys.versionKey(),
                () -> engine.compact((segments, bytes) -> {}),
                engine::compactAfterDrop);
    }

    private static Compression compression(GrammeConfig config, EngineHooks hooks, EngineSettings settings) {
        Compression compression = Compression.load(
                ZstdCodec::load,
                config.storage().compression(),
                () -> hooks.level().allows(FeatureLevel.COMPRESSION),
                settings.maxDecoders());
        if (compression.isUnavailable()) {
            LOG.warn(
                    Logging.SETUP, "this node stores its data without compression, because {}", compression.obstacle());
        }
        return compression;
    }

    private static EngineSettings settings(GrammeConfig config, ClusterKeys keys, NodePorts ports, long volumeBytes) {
        GrammeConfig.Storage storage = config.storage();
        SyncMode sync = storage.sync() == GrammeConfig.Sync.GROUP ? SyncMode.GROUP : SyncMode.INTERVAL;
        LogSettings base = LogSettings.DEFAULT;
        LogSettings log = new LogSettings(
                sync,
                (int) Math.min(storage.segmentBytes(), 1 << 30),
                base.batchBytes(),
                base.outstandingBytes(),
                ports.maxRecordBytes(),
                storage.syncInterval().toMillis(),
                base.preallocate(),
                new LogSettings.DiskLimits(
                        storage.freeFraction(volumeBytes), base.disk().maxReserveBytes()));
        return EngineSettings.of(
                        new Partitions(config.replication().partitions()),
                        keys.treeKey(),
                        ports.shards().size())
                .withLog(log);
    }
}
