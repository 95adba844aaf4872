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
 * The ways to all nodes, and what they share: threads, timers, names. Knows nothing of the {@link SocketWire} that it serves,
 * so that one that is forgotten can be collected, and this be closed. Thread-safe.
 */
final class Links implements ThreadFactory, Executor {
    /** Addresses kept; beyond, those without a connection go. */
    private static final int MOST_LINKS = 1_024;

    private static final int THREAD_REST_SECONDS = 5;
    /** How long requests wait for callers that were woken and do not run. */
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
     * What differs between wires.
     *
     * @param connections by HTTP to one node
     * @param idleNanos after which an unused stream is closed; up to twice that
     * @param askAgainNanos after which a node that offers no stream is asked for one again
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

    /** @param listener held weakly: it knows the wire */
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

    /** On another thread if there is one to be had. */
    @Override
    public void execute(Runnable task) {
        if (!run(task)) {
            task.run();
        }
    }

    /** On a thread that may block; not at all once closed, or while the system gives this process no more threads. */
    boolean run(Runnable task) {
        try {
            io.execute(task);
            return true;
        } catch (RejectedExecutionException | OutOfMemoryError none) {
            return false;
        }
    }

    /** Why {@link #run} did not. */
    IOException noThread() {
        return new IOException(io.isShutdown() ? "the client is closed" : "this process can have no more threads");
    }

    /**
     * Tells somebody that a request has failed, always, and on another thread than the one that asked: that may hold locks which
     * whoever is told wants too.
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

    /** Ends connections, timers and threads; what is under way fails. */
    void close() {
        timers.close();
        io.shutdown();
        connector.close();
    }
}
