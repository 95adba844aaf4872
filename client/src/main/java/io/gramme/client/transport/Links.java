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
 * The links to all nodes and their shared threads, timers and name resolution. Holds no reference to its
 * {@link SocketWire}, so that an abandoned wire can be garbage-collected, which closes this. Thread-safe.
 */
final class Links implements ThreadFactory, Executor {
    /** The number of links above which idle ones are evicted. */
    private static final int MAX_LINKS = 1_024;

    private static final int THREAD_IDLE_SECONDS = 5;
    /** The longest time that requests wait for woken callers to run. */
    private static final long MAX_WAKING_NANOS = 10_000_000;

    private final Settings settings;
    private final TimerWheel timers = new TimerWheel("gramme-timer");
    private final WakingCallers callers = new WakingCallers(task -> timers.after(MAX_WAKING_NANOS, task));
    private final AtomicInteger threads = new AtomicInteger();
    private final ThreadPoolExecutor io = new ThreadPoolExecutor(
            0, Integer.MAX_VALUE, THREAD_IDLE_SECONDS, TimeUnit.SECONDS, new SynchronousQueue<>(), this);
    private final Connector connector;
    private final ConcurrentMap<URI, NodeLink> links = new ConcurrentHashMap<>();
    private volatile WeakReference<@Nullable NodeNews> nodeListener = new WeakReference<>(null);

    /**
     * The settings of one wire.
     *
     * @param connections the maximum number of HTTP connections per node
     * @param idleNanos an unused stream is closed after one to two times this period
     * @param upgradeRetryNanos the delay before requesting a stream again from a node that offered none
     */
    record Settings(int connections, long idleNanos, long upgradeRetryNanos) {}

    Links(Settings settings, ClientTls tls, HostNames.Lookup lookup) {
        this.settings = settings;
        this.connector = new Connector(new HostNames(this, lookup), tls, timers);
    }

    Settings settings() {
        return settings;
    }

    TimerWheel timers() {
        return timers;
    }

    WakingCallers callers() {
        return callers;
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

    NodeLink to(URI node) {
        NodeLink known = links.get(node);
        if (known != null) {
            return known;
        }
        if (links.size() >= MAX_LINKS) {
            links.values().removeIf(NodeLink::isIdle);
        }
        NodeLink created = new NodeLink(this, node, settings.connections());
        NodeLink before = links.putIfAbsent(node, created);
        return before == null ? created : before;
    }

    @Override
    public Thread newThread(Runnable task) {
        Thread thread = new Thread(null, task, "gramme-io-" + threads.incrementAndGet(), 0, false);
        thread.setDaemon(true);
        return thread;
    }

    /** Runs the task on another thread if one is available, and otherwise inline. */
    @Override
    public void execute(Runnable task) {
        if (!run(task)) {
            task.run();
        }
    }

    /** Runs the task on a thread that may block. Returns false if closed or if no thread can be created. */
    boolean run(Runnable task) {
        try {
            io.execute(task);
            return true;
        } catch (RejectedExecutionException | OutOfMemoryError none) {
            return false;
        }
    }

    /** Returns the reason that {@link #run} failed. */
    IOException noThread() {
        return new IOException(io.isShutdown() ? "the client is closed" : "this process cannot create more threads");
    }

    /**
     * Delivers a request's failure. It always runs, and never on the requesting thread, which may hold locks that the
     * callback needs.
     */
    void end(Runnable completion) {
        if (run(completion)) {
            return;
        }
        if (io.isShutdown()) {
            newThread(completion).start();
        } else {
            timers.after(0, completion);
        }
    }

    /** Stops all connections, timers and threads. Requests in flight fail. */
    void close() {
        timers.close();
        io.shutdown();
        connector.close();
    }
}
