package io.gramme.node.store.storage.engine;

import io.gramme.node.base.runtime.FatalHandler;
import io.gramme.node.base.runtime.Files;
import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.node.base.runtime.Timers;
import io.gramme.node.store.storage.RunStore;
import io.gramme.node.store.storage.StoredUsage;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * The engine's dependencies.
 *
 * @param files the data directory
 * @param shardLoops one event loop per shard
 * @param writer the log writer's executor, which blocks on fsyncs
 * @param writerTimers the timers of the writer's executor
 * @param background the executor for flushes, merges and compaction, which blocks on disk I/O
 * @param runStores opens the store of sorted runs in an existing directory
 * @param throttle throttles background work
 * @param events receives reports of damage and disk space
 * @param fatal stops the node
 * @param meter receives metrics
 * @param readers the threads that read uncached data for the event loops, and train dictionaries
 * @param compression reads and writes packed segments
 * @param usage receives the buckets' sizes and the disk's free space
 */
public record EnginePorts(
        Files files,
        List<SerialExecutor> shardLoops,
        SerialExecutor writer,
        Timers writerTimers,
        SerialExecutor background,
        Function<String, RunStore> runStores,
        BackgroundThrottle throttle,
        EngineEvents events,
        FatalHandler fatal,
        EngineMeter meter,
        Executor readers,
        Compression compression,
        StoredUsage usage) {
    public EnginePorts {
        shardLoops = List.copyOf(shardLoops);
    }

    /** Creates ports without metrics, reader threads and compression. */
    public EnginePorts(
            Files files,
            List<SerialExecutor> shardLoops,
            SerialExecutor writer,
            Timers writerTimers,
            SerialExecutor background,
            Function<String, RunStore> runStores,
            BackgroundThrottle throttle,
            EngineEvents events,
            FatalHandler fatal) {
        this(
                files,
                shardLoops,
                writer,
                writerTimers,
                background,
                runStores,
                throttle,
                events,
                fatal,
                EngineMeter.NONE,
                Runnable::run,
                Compression.NONE,
                new StoredUsage());
    }

    EnginePorts with(Compression newCompression) {
        return new EnginePorts(
                files,
                shardLoops,
                writer,
                writerTimers,
                background,
                runStores,
                throttle,
                events,
                fatal,
                meter,
                readers,
                newCompression,
                usage);
    }
}
