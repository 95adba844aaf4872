package io.gramme.node.store.storage.engine;

import io.gramme.node.base.runtime.Files;
import io.gramme.node.store.storage.log.DiskSpaceState;
import io.gramme.node.store.storage.log.LogListener;
import java.util.List;
import java.util.function.BiConsumer;

/** Forwards the log writer's events to the shards and the background executor. */
final class LogEventForwarder implements LogListener {
    /** Still under construction when it creates this listener, so its parts are read only when an event arrives. */
    private final Engine engine;

    private final EnginePorts ports;
    private final List<ShardStorage> shards;
    private final List<List<GroupMaintenance>> maintenance;

    LogEventForwarder(
            Engine engine, EnginePorts ports, List<ShardStorage> shards, List<List<GroupMaintenance>> maintenance) {
        this.engine = engine;
        this.ports = ports;
        this.shards = shards;
        this.maintenance = maintenance;
    }

    @Override
    public void onSegment(int segment, Files.ReadFile file) {
        ports.background().execute(() -> engine.context.segments().onOpened(segment, file));
        forEachShard((storage, groups) -> {
            storage.segmentReader().add(segment, file);
            storage.log().onNewSegment(segment);
            groups.forEach(GroupMaintenance::flushIfDue);
        });
    }

    @Override
    public void onSealed(int segment, int endOffset, int framingBytes) {
        ports.background().execute(() -> {
            engine.context.segments().onSealed(segment, endOffset);
            engine.context.segments().get(segment).framingBytes = framingBytes;
            engine.compactor.checkForWork();
        });
    }

    @Override
    public void onShortened(int segment) {
        ports.background().execute(() -> {
            if (SegmentWatch.reportShortened(
                    engine.context, engine.context.segments().get(segment))) {
                engine.compact((segments, bytes) -> {});
            }
        });
    }

    @Override
    public void onForced(long position) {
        ports.shardLoops().get(0).execute(() -> engine.forcedEnd = position);
    }

    @Override
    public void onDiskSpace(DiskSpaceState diskSpace) {
        ports.background().execute(() -> engine.compactor.checkForWork());
        forEachShard((storage, groups) -> {
            storage.log().onDiskSpace(diskSpace);
            if (diskSpace.isFull()) {
                groups.forEach(GroupMaintenance::onDiskFull);
            }
        });
    }

    private void forEachShard(BiConsumer<ShardStorage, List<GroupMaintenance>> task) {
        for (int shard = 0; shard < shards.size(); shard++) {
            ShardStorage storage = shards.get(shard);
            List<GroupMaintenance> groups = maintenance.get(shard);
            ports.shardLoops().get(shard).execute(() -> task.accept(storage, groups));
        }
    }
}
