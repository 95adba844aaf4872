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
import io.gramme.node.store.storage.mapdb.MapDbRuns;
import io.gramme.node.store.tree.TreeKey;
import io.gramme.ring.Key;
import io.gramme.ring.Partitions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** A storage engine on a real disk, with one shard. */
final class EngineUnderTest implements AutoCloseable {
    static final Partitions PARTITIONS = new Partitions(256);
    private static final int QUEUE_CAPACITY = 1 << 20;

    final Engine engine;
    final ThreadExecutor loop = executor("shard");
    private final ThreadExecutor writer = executor("log-writer");
    private final ThreadExecutor background = executor("background");
    private final ScheduledExecutorService scheduler = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread thread = new Thread(task, "timers");
        thread.setDaemon(true);
        return thread;
    });

    EngineUnderTest(Path directory) throws IOException {
        NioFiles files = new NioFiles(directory);
        Timers timers = (delayMillis, task) -> {
            var handle = scheduler.schedule(() -> writer.execute(task), delayMillis, TimeUnit.MILLISECONDS);
            return () -> handle.cancel(false);
        };
        EnginePorts ports = new EnginePorts(
                files,
                List.<SerialExecutor>of(loop),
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
        engine = Engine.open(EngineSettings.of(PARTITIONS, new TreeKey(1, 2), 1), ports);
    }

    private static ThreadExecutor executor(String name) {
        return new ThreadExecutor(name, QUEUE_CAPACITY, failure -> {
            failure.printStackTrace();
            Runtime.getRuntime().halt(1);
        });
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

    @Override
    public void close() {
        CountDownLatch closed = new CountDownLatch(1);
        engine.close(closed::countDown);
        try {
            if (!closed.await(1, TimeUnit.MINUTES)) {
                throw new IllegalStateException("the engine did not close");
            }
            for (ThreadExecutor executor : List.of(loop, writer, background)) {
                executor.stop(Duration.ofSeconds(10));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        scheduler.shutdownNow();
    }
}
