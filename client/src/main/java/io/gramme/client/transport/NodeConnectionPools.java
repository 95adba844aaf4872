package io.gramme.client.transport;

import io.gramme.client.tls.ClientTls;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.net.URI;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The connection pools of all nodes and their shared threads, timers and name resolution. Holds no reference to its
 * {@link SocketWire}, so that an abandoned wire can be garbage-collected, which closes this. Thread-safe.
 */
final class NodeConnectionPools implements ThreadFactory, Executor {
    /** The number of pools above which idle ones are evicted. */
    private static final int MAX_POOLS = 1_024;

    private static final int THREAD_IDLE_SECONDS = 5;
    /** The longest time that requests wait for woken callers to run. */
    private static final long MAX_WAKING_NANOS = 10_000_000;

    private final Settings settings;
    private final TimerWheel timers = new TimerWheel("gramme-timer");
    private final WriteCoalescer coalescer = new WriteCoalescer(task -> timers.after(MAX_WAKING_NANOS, task));
    private final AtomicInteger threadCount = new AtomicInteger();
    private final ThreadPoolExecutor ioExecutor = new ThreadPoolExecutor(
            0, Integer.MAX_VALUE, THREAD_IDLE_SECONDS, TimeUnit.SECONDS, new SynchronousQueue<>(), this);
    private final Connector connector;
    private final ConcurrentMap<URI, NodeConnectionPool> pools = new ConcurrentHashMap<>();
    private volatile WeakReference<@Nullable NodeNews> nodeListener = new WeakReference<>(null);

    /**
     * The settings of one wire.
     *
     * @param maxConnections the maximum number of HTTP connections per node
     * @param idleNanos an unused stream is closed after one to two times this period
     * @param upgradeRetryNanos the delay before requesting a stream again from a node that offered none
     * @param maxSilenceNanos how long a node may take to accept a connection, or to respond to an upgrade or a ping
     */
    record Settings(int maxConnections, long idleNanos, long upgradeRetryNanos, long maxSilenceNanos) {}

    NodeConnectionPools(Settings settings, ClientTls tls, HostResolver.Lookup lookup) {
        this.settings = settings;
        this.connector = new Connector(new HostResolver(this, lookup), tls, timers, settings.maxSilenceNanos());
    }

    Settings settings() {
        return settings;
    }

    TimerWheel timers() {
        return timers;
    }

    WriteCoalescer coalescer() {
        return coalescer;
    }

    Connector connector() {
        return connector;
    }

    @Nullable
    NodeNews nodeListener() {
        return nodeListener.get();
    }

    /** @param listener held weakly, because it references the wire */
    void setListener(NodeNews listener) {
        nodeListener = new WeakReference<>(listener);
    }

    NodeConnectionPool poolFor(URI node) {
        NodeConnectionPool existing = pools.get(node);
        if (existing != null) {
            return existing;
        }
        if (pools.size() >= MAX_POOLS) {
            pools.values().removeIf(NodeConnectionPool::isIdle);
        }
        NodeConnectionPool created = new NodeConnectionPool(this, node, settings.maxConnections());
        NodeConnectionPool previous = pools.putIfAbsent(node, created);
        return previous == null ? created : previous;
    }

    @Override
    public Thread newThread(Runnable task) {
        Thread thread = new Thread(null, task, "gramme-io-" + threadCount.incrementAndGet(), 0, false);
        thread.setDaemon(true);
        return thread;
    }

    /** Runs the task on another thread if one is available, and otherwise inline. */
    @Override
    public void execute(Runnable task) {
        if (!tryExecute(task)) {
            task.run();
        }
    }

    /** Runs the task on a thread that may block. Returns false if closed or if no thread can be created. */
    boolean tryExecute(Runnable task) {
        try {
            ioExecutor.execute(task);
            return true;
        } catch (RejectedExecutionException | OutOfMemoryError e) {
            return false;
        }
    }

    /** Returns the reason that {@link #tryExecute} failed. */
    IOException noThreadException() {
        return new IOException(
                ioExecutor.isShutdown() ? "the client is closed" : "this process cannot create more threads");
    }

    /**
     * Delivers a request's failure. It always runs, and never on the requesting thread, which may hold locks that the
     * callback needs.
     */
    void deliverFailure(Runnable completion) {
        if (tryExecute(completion)) {
            return;
        }
        if (ioExecutor.isShutdown()) {
            newThread(completion).start();
        } else {
            timers.after(0, completion);
        }
    }

    /** Stops all connections, timers and threads. Requests in flight fail. */
    void close() {
        timers.close();
        ioExecutor.shutdown();
        connector.close();
    }
}
