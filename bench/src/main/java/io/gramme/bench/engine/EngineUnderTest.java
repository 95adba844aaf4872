package io.gramme.bench.engine;

import io.gramme.node.base.metrics.StorageMetrics;
import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.node.base.runtime.Timers;
import io.gramme.node.base.runtime.nio.NioFiles;
import io.gramme.node.base.runtime.nio.SystemClock;
import io.gramme.node.base.runtime.nio.ThreadExecutor;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.Storage;
import io.gramme.node.store.storage.StoredUsage;
import io.gramme.node.store.storage.engine.BackgroundThrottle;
import io.gramme.node.store.storage.engine.Compression;
import io.gramme.node.store.storage.engine.Engine;
import io.gramme.node.store.storage.engine.EngineEvents;
import io.gramme.node.store.storage.engine.EngineMeter;
import io.gramme.node.store.storage.engine.EnginePorts;
import io.gramme.node.store.storage.engine.EngineSettings;
import io.gramme.node.store.storage.engine.IndexGroups;
import io.gramme.node.store.storage.mapdb.MapDbRuns;
import io.gramme.node.store.tree.TreeKey;
import io.gramme.ring.Key;
import io.gramme.ring.Partitions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** A storage engine on a real disk, with one thread per shard, for use by the benchmarks. */
final class EngineUnderTest implements AutoCloseable {
    static final Partitions PARTITIONS = new Partitions(256);
    private static final int QUEUE_CAPACITY = 1 << 20;

    final Engine engine;
    final int shards;
    final List<ThreadExecutor> loops = new ArrayList<>();
    private final ThreadExecutor writer = executor("log-writer");
    private final ThreadExecutor background = executor("background");
    private final ScheduledExecutorService scheduler = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread thread = new Thread(task, "timers");
        thread.setDaemon(true);
        return thread;
    });

    EngineUnderTest(Path directory, int shards) throws IOException {
        this.shards = shards;
        NioFiles files = new NioFiles(directory);
        List<SerialExecutor> shardLoops = new ArrayList<>();
        for (int i = 0; i < shards; i++) {
            loops.add(executor("shard-" + i));
            shardLoops.add(loops.get(i));
        }
        Timers timers = (delayMillis, task) -> {
            var handle = scheduler.schedule(() -> writer.execute(task), delayMillis, TimeUnit.MILLISECONDS);
            return () -> handle.cancel(false);
        };
        EnginePorts ports = new EnginePorts(
                files,
                shardLoops,
                writer,
                timers,
                background,
                path -> new MapDbRuns(files, path),
                BackgroundThrottle.UNLIMITED,
                EngineEvents.NONE,
                (message, cause) -> {
                    cause.printStackTrace();
                    Runtime.getRuntime().halt(1);
                },
                new EngineMeter(new SystemClock(), () -> StorageMetrics.NONE),
                Runnable::run,
                Compression.NONE,
                new StoredUsage());
        engine = Engine.open(EngineSettings.of(PARTITIONS, new TreeKey(1, 2), shards), ports);
    }

    private static ThreadExecutor executor(String name) {
        return new ThreadExecutor(name, QUEUE_CAPACITY, failure -> {
            failure.printStackTrace();
            Runtime.getRuntime().halt(1);
        });
    }

    int shardOf(Key key) {
        return IndexGroups.shardOf(IndexGroups.ofPartition(PARTITIONS.of(key)), shards);
    }

    /** Returns the key with the given number. */
    static Key key(long number) {
        byte[] name = new byte[16];
        for (int i = 15; i >= 0; i--) {
            name[i] = (byte) ('a' + (int) (number & 15));
            number >>>= 4;
        }
        return Key.of(new byte[] {'b'}, name);
    }

    static Storage.ReadOutcome read(Storage storage, Key key) {
        return storage.read(KeySpace.LIVE, key);
    }

    /** Blocks until every executor has run the tasks that were queued before this call. */
    void drain() throws InterruptedException {
        List<ThreadExecutor> executors = new ArrayList<>(loops);
        executors.add(writer);
        executors.add(background);
        CountDownLatch drained = new CountDownLatch(executors.size());
        executors.forEach(executor -> executor.execute(drained::countDown));
        drained.await();
    }

    /** Waits until background work has ended, that is, until all executors drain promptly 20 times in succession. */
    void awaitQuiet() throws InterruptedException {
        for (int fastRounds = 0; fastRounds < 20; ) {
            long startNanos = System.nanoTime();
            drain();
            fastRounds = System.nanoTime() - startNanos < 5_000_000 ? fastRounds + 1 : 0;
            Thread.sleep(20);
        }
    }

    @Override
    public void close() {
        CountDownLatch closed = new CountDownLatch(1);
        engine.close(closed::countDown);
        try {
            if (!closed.await(1, TimeUnit.MINUTES)) {
                throw new IllegalStateException("the engine did not close");
            }
            List<ThreadExecutor> executors = new ArrayList<>(loops);
            executors.add(writer);
            executors.add(background);
            for (ThreadExecutor executor : executors) {
                executor.stop(Duration.ofSeconds(10));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        scheduler.shutdownNow();
    }
}
