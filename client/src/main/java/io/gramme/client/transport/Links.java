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
    private static final int MOST_LINKS = 1_024;

    private static final int THREAD_REST_SECONDS = 5;
    /** The longest time that requests wait for woken callers to run. */
    private static final long LONGEST_WAKING_NANOS = 10_000_000;

    private final Settings settings;
    private final TimerWheel timers = new TimerWheel("gramme-timer");
    private final WakingCallers callers = new WakingCallers(task -> timers.after(LONGEST_WAKING_NANOS, task));
    private final AtomicInteger threads = new AtomicInteger();
    private final ThreadPoolExecutor io = new ThreadPoolExecutor(
            0, Integer.MAX_VALUE, THREAD_REST_SECONDS, TimeUnit.SECONDS, new SynchronousQueue<>(), this);
    private final Connector connector;
    private final ConcurrentMap<URI, NodeLink> links = new ConcurrentHashMap<>();
    private volatile WeakReference<@Nullable NodeNews> news = new WeakReference<>(null);

    /**
     * The settings of one wire.
     *
     * @param connections the maximum number of HTTP connections per node
     * @param idleNanos an unused stream is closed after one to two times this period
     * @param askAgainNanos the delay before requesting a stream again from a node that offered none
     */
    record Settings(int connections, long idleNanos, long askAgainNanos) {}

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
    NodeNews news() {
        return news.get();
    }

    /** @param listener held weakly, because it references the wire */
    void hear(NodeNews listener) {
        news = new WeakReference<>(listener);
    }

    NodeLink to(URI node) {
        NodeLink known = links.get(node);
        if (known != null) {
            return known;
        }
        if (links.size() >= MOST_LINKS) {
            links.values().removeIf(NodeLink::isIdle);
        }
        NodeLink made = new NodeLink(this, node, settings.connections());
        NodeLink before = links.putIfAbsent(node, made);
        return before == null ? made : before;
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
    void end(Runnable telling) {
        if (run(telling)) {
            return;
        }
        if (io.isShutdown()) {
            newThread(telling).start();
        } else {
            timers.after(0, telling);
        }
    }

    /** Stops all connections, timers and threads. Requests in flight fail. */
    void close() {
        timers.close();
        io.shutdown();
        connector.close();
    }
}
