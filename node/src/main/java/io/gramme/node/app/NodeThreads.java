package io.gramme.node.app;

import io.gramme.node.base.config.GrammeConfig;
import io.gramme.node.base.runtime.nio.ReaderPool;
import io.gramme.node.base.runtime.nio.ThreadExecutor;
import io.gramme.node.base.runtime.vertx.EventLoop;
import io.gramme.node.cluster.transport.Shards;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.file.FileSystemOptions;
import io.vertx.core.internal.VertxInternal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The event loops and the other threads of a node's process. An exception on any of them stops the process. */
final class NodeThreads {
    private static final Logger LOG = LoggerFactory.getLogger("io.gramme");
    private static final int MAX_SHARDS = 16;
    private static final int READERS_PER_SHARD = 16;
    private static final int MAX_READERS = 128;
    private static final int QUEUE_CAPACITY = 1 << 16;

    final Vertx vertx;
    final List<Context> contexts = new ArrayList<>();
    final List<EventLoop> loops = new ArrayList<>();
    final ThreadExecutor admin = newThread("admin");
    final ThreadExecutor writer = newThread("log-writer");
    final ThreadExecutor background = newThread("background");
    final ThreadExecutor cells = newThread("cells");
    final ReaderPool readers;

    NodeThreads(GrammeConfig config) {
        int shards = config.node().shards().orElseGet(NodeThreads::defaultShardCount);
        this.readers = new ReaderPool(
                Math.min(MAX_READERS, READERS_PER_SHARD * shards),
                failure -> FatalStop.halt("a disk read threw an exception", failure));
        this.vertx = Vertx.vertx(new VertxOptions()
                .setPreferNativeTransport(true)
                .setEventLoopPoolSize(shards)
                // Vert.x serves nothing from the class path, and its cache would outlive a killed process.
                .setFileSystemOptions(new FileSystemOptions().setClassPathResolvingEnabled(false)));
        vertx.exceptionHandler(NodeThreads::onHandlerFailure);
        for (int shard = 0; shard < shards; shard++) {
            Context context = ((VertxInternal) vertx).createEventLoopContext();
            contexts.add(context);
            loops.add(new EventLoop(
                    context, failure -> FatalStop.halt("an event loop task threw an exception", failure)));
        }
    }

    private static void onHandlerFailure(Throwable failure) {
        if (failure instanceof OutOfMemoryError) {
            FatalStop.halt("the memory for connections is exhausted; raise -XX:MaxDirectMemorySize", failure);
        }
        LOG.error("a connection's handler threw an exception", failure);
    }

    private static int defaultShardCount() {
        return Math.min(MAX_SHARDS, Integer.highestOneBit(Runtime.getRuntime().availableProcessors()));
    }

    private static ThreadExecutor newThread(String name) {
        return new ThreadExecutor(
                name,
                QUEUE_CAPACITY,
                failure -> FatalStop.halt("a task on thread " + name + " threw an exception", failure));
    }

    EventLoop control() {
        return loops.get(Shards.CONTROL);
    }

    /** Divides a limit of the process among its event loops. */
    int perLoop(int connections) {
        return Math.max(1, connections / loops.size());
    }

    void stop(Duration timeout) throws InterruptedException, ExecutionException, TimeoutException {
        readers.stop(Duration.ofSeconds(1));
        vertx.close().toCompletionStage().toCompletableFuture().get(timeout.toSeconds(), TimeUnit.SECONDS);
        for (ThreadExecutor executor : List.of(writer, background, cells, admin)) {
            executor.stop(Duration.ofSeconds(1));
        }
    }
}
