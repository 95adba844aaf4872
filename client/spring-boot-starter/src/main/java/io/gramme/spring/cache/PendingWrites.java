package io.gramme.spring.cache;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.gramme.spring.cache.CacheStore.Encoded;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Orders one process's writes to a cache, and makes them visible to its reads until they are stored. Never blocks.
 * Thread-safe; requests are started and futures are completed outside the lock.
 *
 * <p>Each key has at most one running write and one waiting write. A newer write takes the place of the waiting one and
 * shares its result. Clears are queued in the same way. A clear starts after the earlier writes have finished, and
 * skips the keys that have been written since it was requested.
 *
 * <p>A clear lets the cluster delete the keys for as long as there are none to skip. A put waits for the step in
 * progress, and the clear then continues key by key.
 */
final class PendingWrites {
    /** With this many keys or bytes pending, a background put evicts its key instead, which needs no value. */
    static final int MAX_PUTS = 10_000;

    static final long MAX_BYTES = 64L << 20;
    /** With this many keys pending, background writes are rejected. */
    static final int MAX_KEYS = 100_000;
    /** Leaves most of the client's capacity to requests that a caller waits for. */
    static final int MAX_IN_FLIGHT = 256;

    private static final Logger LOG = LoggerFactory.getLogger(PendingWrites.class);

    private final String cacheName;
    private final CacheWriter writer;
    private final Map<String, Lane> lanes = new HashMap<>();
    /** Starts the background writes that are first in their lanes. */
    private final Queue<Runnable> readyWrites = new ArrayDeque<>();
    /** The keys stored since the unfinished clear was requested. Keys beyond the bound are cleared as well. */
    private final Set<String> rewritten = new HashSet<>();

    private @Nullable Lane clearLane;
    private long clearsRequested;
    /** The value of {@link #clearsRequested} when the latest put was submitted. */
    private long clearsBeforeLastPut;
    /** Completes when the cluster is no longer deleting keys for a clear. */
    private CompletableFuture<?> clearSteps = completedFuture(null);

    private long bytes;
    private int inFlight;
    private boolean startingWrites;
    private boolean overflowLogged;

    /** The state of a key according to the unfinished writes; {@code value} is {@code null} if it was removed. */
    record Latest(@Nullable Encoded value) {}

    /** A put, an eviction or a clear. It changes only while it waits. */
    private static final class Write {
        final CompletableFuture<Boolean> done = new CompletableFuture<>();

        @Nullable
        Encoded value;

        long clearsBefore;
        boolean background;
    }

    private static final class Lane {
        Write running = new Write();

        @Nullable
        Write waiting;

        Write last() {
            return waiting == null ? running : waiting;
        }

        Write enqueue() {
            if (waiting == null) {
                waiting = new Write();
            }
            return waiting;
        }

        /** Promotes the waiting write, and returns whether there was one. */
        boolean advance() {
            if (waiting == null) {
                return false;
            }
            running = waiting;
            waiting = null;
            return true;
        }
    }

    PendingWrites(String cacheName, CacheWriter writer) {
        this.cacheName = cacheName;
        this.writer = writer;
    }

    /** Returns the state of a key, or {@code null} if no unfinished write affects it. */
    synchronized @Nullable Latest latest(String key) {
        Lane lane = lanes.get(key);
        if (lane != null) {
            Write last = lane.last();
            return new Latest(last.clearsBefore == clearsRequested ? last.value : null);
        }
        return clearLane == null || rewritten.contains(key) ? null : new Latest(null);
    }

    /**
     * Puts a value, or evicts the key if {@code value} is {@code null}.
     *
     * @return whether the key had a value
     */
    CompletableFuture<Boolean> write(String key, @Nullable Encoded value) {
        Write write = submit(key, value, false);
        return write.done.exceptionallyCompose(failure -> {
            // If a newer value took this write's place and was too large, the key has been evicted instead.
            boolean replaced = sizeOf(write.value) != sizeOf(value);
            return replaced && CacheStore.unwrap(failure) instanceof CacheWriter.ValueTooLargeException
                    ? completedFuture(false)
                    : CompletableFuture.failedFuture(failure);
        });
    }

    /**
     * Like {@link #write}, for a caller that does not wait. A failure is logged.
     *
     * @throws IllegalStateException if too many writes are unfinished
     */
    void writeInBackground(String key, @Nullable Encoded value) {
        submit(key, value, true);
    }

    private Write submit(String key, @Nullable Encoded value, boolean background) {
        Write write;
        boolean idle;
        synchronized (this) {
            Lane lane = lanes.get(key);
            idle = lane == null;
            if (background && idle && lanes.size() >= MAX_KEYS) {
                throw new IllegalStateException("cannot queue another write to the cache " + cacheName + ": " + MAX_KEYS
                        + " keys are already waiting for the cluster; check the cluster's health and latency");
            }
            write = lane == null ? lanes.computeIfAbsent(key, absent -> new Lane()).running : lane.enqueue();
            bytes -= sizeOf(write.value);
            write.value = background && value != null && !hasCapacityFor(value) ? null : value;
            write.clearsBefore = clearsRequested;
            write.background |= background;
            if (write.value != null) {
                clearsBeforeLastPut = clearsRequested;
            }
            bytes += sizeOf(write.value);
        }
        if (idle) {
            schedule(key, write);
        }
        return write;
    }

    private boolean hasCapacityFor(Encoded value) {
        boolean fits = lanes.size() <= MAX_PUTS && bytes + sizeOf(value) <= MAX_BYTES;
        if (!fits && !overflowLogged) {
            overflowLogged = true;
            LOG.warn(
                    "the cache {} skips new values, because {} keys and {} bytes are waiting for the cluster",
                    cacheName,
                    lanes.size(),
                    bytes);
        }
        return fits;
    }

    private void schedule(String key, Write write) {
        if (!write.background) {
            start(key, write);
            return;
        }
        synchronized (this) {
            readyWrites.add(() -> start(key, write));
        }
        startReady();
    }

    /** Runs on one thread at a time, so that writes which fail at once do not deepen the stack. */
    private void startReady() {
        for (Runnable next = pollReady(false); next != null; next = pollReady(true)) {
            next.run();
        }
    }

    private synchronized @Nullable Runnable pollReady(boolean continuing) {
        if (startingWrites && !continuing) {
            return null;
        }
        startingWrites = inFlight < MAX_IN_FLIGHT && !readyWrites.isEmpty();
        inFlight += startingWrites ? 1 : 0;
        return startingWrites ? readyWrites.remove() : null;
    }

    private static long sizeOf(@Nullable Encoded value) {
        return value == null ? 0 : value.bytes().length;
    }

    private void start(String key, Write write) {
        whenReady(write).thenCompose(ignored -> writer.write(key, write.value)).whenComplete((existed, failure) -> {
            Write next = onWritten(key, write, failure == null);
            if (next != null) {
                schedule(key, next);
            }
            startReady();
            finish(write, write.value == null ? "evict a key from" : "put a value into", existed, failure);
        });
    }

    private synchronized CompletableFuture<?> whenReady(Write write) {
        return write.value == null ? completedFuture(null) : clearSteps;
    }

    /** Returns the next write of the key, if there is one. */
    private synchronized @Nullable Write onWritten(String key, Write write, boolean succeeded) {
        inFlight -= write.background ? 1 : 0;
        bytes -= sizeOf(write.value);
        if (succeeded && clearLane != null && write.clearsBefore == clearsRequested && rewritten.size() < MAX_PUTS) {
            rewritten.add(key);
        }
        Lane lane = lanes.computeIfPresent(key, (ignored, current) -> current.advance() ? current : null);
        overflowLogged &= !lanes.isEmpty();
        return lane == null ? null : lane.running;
    }

    private void finish(Write write, String action, @Nullable Boolean existed, @Nullable Throwable failure) {
        if (failure == null) {
            write.done.complete(Boolean.TRUE.equals(existed));
            return;
        }
        if (write.background) {
            LOG.warn(
                    "cannot {} the cache {}: {}",
                    action,
                    cacheName,
                    CacheStore.unwrap(failure).getMessage());
        }
        write.done.completeExceptionally(failure);
    }

    /** @param background whether the caller does not wait, in which case a failure is logged */
    CompletableFuture<?> clear(boolean background) {
        Write clear;
        boolean idle;
        synchronized (this) {
            clearsRequested++;
            rewritten.clear();
            idle = clearLane == null;
            if (clearLane == null) {
                clearLane = new Lane();
                clear = clearLane.running;
            } else {
                clear = clearLane.enqueue();
            }
            clear.background |= background;
        }
        if (idle) {
            startClear(clear);
        }
        return clear.done;
    }

    private void startClear(Write clear) {
        long clearNumber;
        List<Write> earlierWrites;
        synchronized (this) {
            clearNumber = clearsRequested;
            earlierWrites = lastWrites();
        }
        whenFinished(earlierWrites)
                .thenCompose(ignored -> clearInSteps(clearNumber))
                .thenCompose(complete -> complete ? completedFuture(null) : writer.clearByKey(this::isRewritten))
                .whenComplete((done, failure) -> {
                    Write next = onCleared();
                    if (next != null) {
                        startClear(next);
                    }
                    finish(clear, "clear", false, failure);
                });
    }

    /** Returns whether the clear of the given number is complete. */
    private CompletableFuture<Boolean> clearInSteps(long clearNumber) {
        CompletableFuture<?> stopped = new CompletableFuture<>();
        synchronized (this) {
            if (hasPutAfter(clearNumber)) {
                return completedFuture(false);
            }
            clearSteps = stopped;
        }
        return completedFuture(clearNumber)
                .thenCompose(ignored -> writer.clearInSteps(() -> !hasPutAfter(clearNumber)))
                .whenComplete((complete, failure) -> stopped.complete(null));
    }

    private synchronized boolean hasPutAfter(long clearNumber) {
        return clearsBeforeLastPut >= clearNumber;
    }

    private synchronized @Nullable Write onCleared() {
        if (clearLane != null && clearLane.advance()) {
            return clearLane.running;
        }
        clearLane = null;
        rewritten.clear();
        return null;
    }

    /** Waits for the key's writes first, because the clear may have read one that is not acknowledged yet. */
    private CompletableFuture<Boolean> isRewritten(String key) {
        return whenFinished(lastWrite(key)).thenApply(done -> {
            synchronized (this) {
                return rewritten.contains(key);
            }
        });
    }

    /** Returns a future that completes when the current writes of a key, and any clear, have succeeded or failed. */
    synchronized CompletableFuture<?> whenFinished(String key) {
        return whenFinished(withLastClear(lastWrite(key)));
    }

    /** Returns a future that completes when all current writes have succeeded or failed. */
    synchronized CompletableFuture<?> whenFinished() {
        return whenFinished(withLastClear(lastWrites()));
    }

    private static CompletableFuture<?> whenFinished(List<Write> writes) {
        return CompletableFuture.allOf(writes.stream().map(write -> write.done).toArray(CompletableFuture<?>[]::new))
                .exceptionally(reportedElsewhere -> null);
    }

    private List<Write> withLastClear(List<Write> writes) {
        List<Write> all = new ArrayList<>(writes);
        if (clearLane != null) {
            all.add(clearLane.last());
        }
        return all;
    }

    private synchronized List<Write> lastWrite(String key) {
        Lane lane = lanes.get(key);
        return lane == null ? List.of() : List.of(lane.last());
    }

    private synchronized List<Write> lastWrites() {
        return lanes.values().stream().map(Lane::last).toList();
    }
}
