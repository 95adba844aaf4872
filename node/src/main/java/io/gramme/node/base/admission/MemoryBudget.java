package io.gramme.node.base.admission;

import io.gramme.node.base.metrics.AdmissionMetrics;
import io.gramme.node.base.metrics.AdmissionMetrics.ShedReason;
import io.gramme.node.base.metrics.MemoryPool;
import io.gramme.node.base.runtime.Clock;
import java.util.ArrayDeque;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The node's memory for everything whose size a client or a peer decides (decision 80). Such data is counted in a
 * {@link MemoryHold} of one {@link MemoryPool}, before it is allocated if its size is known. Thread-safe.
 *
 * <p>A request fits while the <em>other</em> requests hold less than the pool's limit, so the largest one fits too. If
 * its bucket holds more, the two together must be within the bucket's share. What one bucket holds beyond four fifths of
 * a pool does not count against the others, so that a slow transfer of the largest size blocks only its own bucket.
 * Against a bucket that needs less than a fifth, all larger ones count as one. A ceiling on all pools together keeps several requests from overshooting at once.
 *
 * <p>Waits cannot form a cycle, even between nodes: a body waits before its request holds anything, a coordinator waits
 * for a record while it holds only a body, and replicas never wait. Only bodies of unknown length wait for more of
 * a pool that they hold already. If they all do, the largest is kept and the others are refused.
 */
public final class MemoryBudget {
    /** A client's hold of up to this size counts in the pool for small requests, which takes no lock. */
    public static final int SMALL_BYTES = 64 << 10;

    /** Holds of up to this size have the last quarter of that pool to themselves, and do not queue. */
    public static final int TINY_BYTES = 4 << 10;

    /** A waiting request keeps what its connection had read, and may keep its place among the requests in flight. */
    private static final long HEAP_BYTES_PER_WAITER = 2 << 20;

    /** The heap that a node uses outside the pools, such as its metrics, buffers and recently read records. */
    private static final long UNCOUNTED_BYTES = 64 << 20;

    private static final int MIN_SMALL_HOLDS = 128;
    private static final int MIN_WAITERS = 64;
    private static final int MAX_WAITERS = 256;
    private static final long SCAN_INTERVAL_MILLIS = 50;

    private final Clock clock;
    private final AdmissionMetrics metrics;
    private final Map<MemoryPool, Pool> pools = new EnumMap<>(MemoryPool.class);
    private final Set<MemoryHold.Watch> watches = new LinkedHashSet<>();
    private final long ceilingBytes;
    private final long smallBytes;
    private final int maxWaiters;
    private final int shards;

    /** All pools but that of small requests. */
    private long largeBytes;

    private volatile int waiters;
    private volatile long nextScanMillis;

    /** The memory limits of a JVM, and the number of its shards. */
    public record Size(long heapBytes, long directBytes, int shards) {
        public static final Size UNLIMITED = new Size(1L << 50, 1L << 50, 1);

        /**
         * G1 may need twice a large array's size, and the storage index takes a quarter of the heap. Each unsent
         * response has one of its parts in direct memory.
         */
        public long limitBytes(MemoryPool pool) {
            return switch (pool) {
                case SMALL -> Math.min(heapBytes / 12, directBytes / 5);
                case RECORDS -> heapBytes / 10;
                case READS -> Math.min(heapBytes / 8, directBytes / 3);
                case UPLOADS, PEER_INPUT, PEER_OUTPUT -> heapBytes / 8;
                case RELAYS -> heapBytes / 32;
            };
        }
    }

    /**
     * A change of one hold.
     *
     * @param share {@code null} if no share limits it
     * @param heldBytes what the hold has in this pool already
     * @param addedBytes negative to free bytes
     */
    record Claim(
            MemoryPool pool,
            @Nullable String requestId,
            @Nullable BucketShare share,
            long heldBytes,
            long addedBytes) {}

    private static final class Pool {
        final long limitBytes;
        final AtomicLong usedBytes = new AtomicLong();
        final Map<String, Long> bytesByRequest = new HashMap<>();
        final FairSlots bytesByBucket = new FairSlots(Long.MAX_VALUE);
        final Map<@Nullable BucketShare, ArrayDeque<MemoryHold.Wait>> queues = new LinkedHashMap<>();
        int waiters;

        Pool(long limitBytes) {
            this.limitBytes = limitBytes;
        }
    }

    public MemoryBudget(Size size, Clock clock, AdmissionMetrics metrics) {
        this.clock = clock;
        this.metrics = metrics;
        // G1 may need twice a large array's size.
        this.ceilingBytes = (size.heapBytes - Math.min(size.heapBytes / 4, UNCOUNTED_BYTES)) / 2;
        this.smallBytes = Math.min(SMALL_BYTES, size.limitBytes(MemoryPool.SMALL) / MIN_SMALL_HOLDS);
        this.shards = size.shards;
        this.maxWaiters = (int) Math.max(MIN_WAITERS, Math.min(MAX_WAITERS, size.heapBytes / HEAP_BYTES_PER_WAITER));
        this.nextScanMillis = clock.monotonicMillis();
        for (MemoryPool pool : MemoryPool.values()) {
            Pool state = new Pool(size.limitBytes(pool));
            pools.put(pool, state);
            metrics.addMemoryPool(pool, state.limitBytes, state.usedBytes::get);
        }
    }

    /** Returns a budget that counts, but never refuses. */
    public static MemoryBudget unlimited(Clock clock) {
        return new MemoryBudget(Size.UNLIMITED, clock, AdmissionMetrics.NONE);
    }

    /** Opens an empty hold, which the caller must release. */
    public MemoryHold hold(MemoryPool pool) {
        return new MemoryHold(this, pool, null);
    }

    /** Opens a hold that may grow beyond its pool's limit. Holds with the same id count as one request. */
    public MemoryHold hold(MemoryPool pool, String requestId) {
        return new MemoryHold(this, pool, requestId);
    }

    /** Opens a hold for the results of a read. */
    public MemoryHold holdResults(String requestId) {
        return hold(MemoryPool.READS, requestId);
    }

    boolean isSmall(long bytes) {
        return bytes <= smallBytes;
    }

    private Pool pool(MemoryPool pool) {
        return Objects.requireNonNull(pools.get(pool));
    }

    public long usedBytes(MemoryPool pool) {
        return pool(pool).usedBytes.get();
    }

    /** What one share holds of a pool, without its tiny holds. */
    public synchronized long usedBytes(MemoryPool pool, BucketShare share) {
        return pool(pool).bytesByBucket.held(share);
    }

    /** The bytes in all pools. */
    public long totalBytes() {
        return pools.keySet().stream().mapToLong(this::usedBytes).sum();
    }

    public long limitBytes(MemoryPool pool) {
        return pool(pool).limitBytes;
    }

    /** One shard's equal part of a pool. */
    public long shardLimitBytes(MemoryPool pool) {
        return limitBytes(pool) / shards;
    }

    /** Whether half of a pool is used. */
    public boolean isTight(MemoryPool pool) {
        return usedBytes(pool) >= limitBytes(pool) / 2;
    }

    public void countRefusal(ShedReason reason) {
        metrics.shed(reason);
    }

    /** Whether a large hold without a share would fit. If not, stalled transfers are evicted. */
    public boolean hasRoom(MemoryPool pool, long bytes) {
        return fits(new Claim(pool, null, null, 0, bytes));
    }

    /** If the claim does not fit, stalled transfers are evicted. */
    synchronized boolean fits(Claim claim) {
        Pool state = pool(claim.pool);
        long ownBytes = claim.requestId == null || claim.pool == MemoryPool.SMALL
                ? claim.heldBytes
                : state.bytesByRequest.getOrDefault(claim.requestId, 0L);
        long othersBytes = state.usedBytes.get() - ownBytes;
        if (claim.share != null && claim.pool != MemoryPool.SMALL) {
            long fifthBytes = state.limitBytes / 5;
            long bulkBytes = state.bytesByBucket.held(claim.share) + claim.addedBytes <= fifthBytes
                    ? state.bytesByBucket.heldByThoseAbove(fifthBytes)
                    : state.bytesByBucket.mostHeldByOthers(claim.share);
            othersBytes -= Math.max(0, bulkBytes - 4 * fifthBytes);
        }
        boolean fits = isWithinShare(claim, ownBytes, othersBytes)
                && (claim.pool == MemoryPool.SMALL || isWithinLimit(claim, ownBytes, othersBytes));
        if (!fits) {
            lookForStalledTransfers(claim);
        }
        return fits;
    }

    private boolean isWithinShare(Claim claim, long ownBytes, long othersBytes) {
        if (claim.share == null) {
            return true;
        }
        Pool state = pool(claim.pool);
        long bucketBytes = state.bytesByBucket.held(claim.share) - ownBytes;
        long wantedBytes = ownBytes + claim.addedBytes;
        long limitBytes = claim.pool == MemoryPool.SMALL ? state.limitBytes / 4 * 3 : state.limitBytes;
        return bucketBytes <= 0
                || claim.share.allows(bucketBytes + wantedBytes, limitBytes - othersBytes - wantedBytes);
    }

    private boolean isWithinLimit(Claim claim, long ownBytes, long othersBytes) {
        long limitBytes = limitBytes(claim.pool);
        boolean isBelowCeiling =
                largeBytes + claim.addedBytes <= ceilingBytes || largeBytes - ownBytes <= ceilingBytes / 2;
        // A request takes several pools in turn, and must not be stopped by what it holds in the earlier ones.
        boolean isAlone = othersBytes == 0 && claim.pool != MemoryPool.UPLOADS;
        return isAlone
                || (othersBytes < limitBytes && isBelowCeiling)
                || (claim.pool.isForPeers() && usedBytes(claim.pool) + claim.addedBytes <= limitBytes);
    }

    /** The number of shares that buckets hold of the pools and their queues. */
    public synchronized int heldShares() {
        return pools.values().stream()
                .mapToInt(state -> state.bytesByBucket.holders() + state.queues.size())
                .sum();
    }

    synchronized void countShare(BucketShare share, MemoryPool from, long oldBytes, MemoryPool to, long newBytes) {
        pool(from).bytesByBucket.add(share, -oldBytes);
        pool(to).bytesByBucket.add(share, newBytes);
        if (newBytes < oldBytes && waiters > 0) {
            wakeFirstWaiters();
        }
    }

    /** Returns {@code false} if the claim does not fit. */
    boolean count(Claim claim, boolean evenIfFull) {
        boolean counted =
                claim.pool == MemoryPool.SMALL ? countSmall(claim, evenIfFull) : countLarge(claim, evenIfFull);
        if (claim.addedBytes < 0 && waiters > 0) {
            wakeFirstWaiters();
        }
        return counted;
    }

    private boolean countSmall(Claim claim, boolean evenIfFull) {
        long bytes = claim.addedBytes;
        if (bytes > 0 && claim.share != null && !evenIfFull && !fits(claim)) {
            return false;
        }
        Pool state = pool(MemoryPool.SMALL);
        long othersBytes = state.usedBytes.getAndAdd(bytes);
        boolean isTiny = claim.heldBytes + bytes <= TINY_BYTES;
        if (bytes <= 0 || othersBytes < (isTiny ? state.limitBytes : state.limitBytes / 4 * 3)) {
            return true;
        }
        lookForStalledTransfers(claim);
        if (!evenIfFull) {
            state.usedBytes.addAndGet(-bytes);
        }
        return evenIfFull;
    }

    private synchronized boolean countLarge(Claim claim, boolean evenIfFull) {
        long bytes = claim.addedBytes;
        if (bytes > 0 && !fits(claim) && !evenIfFull) {
            return false;
        }
        Pool state = pool(claim.pool);
        state.usedBytes.addAndGet(bytes);
        largeBytes += bytes;
        if (claim.requestId != null && bytes != 0) {
            state.bytesByRequest.merge(claim.requestId, bytes, (held, more) -> held + more == 0 ? null : held + more);
        }
        return true;
    }

    /** The monotonic time by which waits are measured. */
    public long nowMillis() {
        return clock.monotonicMillis();
    }

    private void lookForStalledTransfers(Claim refused) {
        long nowMillis = nowMillis();
        if (nowMillis - nextScanMillis >= 0) {
            nextScanMillis = nowMillis + SCAN_INTERVAL_MILLIS;
            synchronized (this) {
                watches.forEach(watch -> watch.onShortage(refused, nowMillis));
            }
        }
    }

    synchronized void setWatched(MemoryHold.Watch watch, boolean watched) {
        if (watched) {
            watches.add(watch);
        } else {
            watches.remove(watch);
        }
    }

    boolean hasWaiters(MemoryPool pool, @Nullable BucketShare share) {
        return waiters > 0 && first(pool, share) != null;
    }

    boolean isFirst(MemoryHold.Wait wait) {
        return wait.equals(first(wait.queue, wait.bucket));
    }

    private synchronized MemoryHold.@Nullable Wait first(MemoryPool pool, @Nullable BucketShare share) {
        ArrayDeque<MemoryHold.Wait> queue = pool(pool).queues.get(share);
        return queue == null ? null : queue.peek();
    }

    /** Whether all holders of the pool, or of the waiter's share of it, wait for more, and another one holds as much. */
    synchronized boolean isInDeadlock(MemoryHold.Wait wait) {
        Pool state = pool(wait.queue);
        List<MemoryHold.Wait> all =
                state.queues.values().stream().flatMap(ArrayDeque::stream).toList();
        List<MemoryHold.Wait> ownBucket = List.copyOf(state.queues.getOrDefault(wait.bucket, new ArrayDeque<>()));
        return wait.isInDeadlockWith(all, state.usedBytes.get())
                || (wait.bucket != null && wait.isInDeadlockWith(ownBucket, state.bytesByBucket.held(wait.bucket)));
    }

    /** Returns {@code false} if too many are waiting. */
    @SuppressWarnings("NonAtomicVolatileUpdate") // only reads take no lock
    synchronized boolean enqueue(MemoryHold.Wait wait, boolean goesFirst) {
        Pool state = pool(wait.queue);
        ArrayDeque<MemoryHold.Wait> queue = state.queues.getOrDefault(wait.bucket, new ArrayDeque<>());
        int free = maxWaiters - state.waiters;
        if (wait.bucket == null ? free <= 0 : !wait.bucket.allows(queue.size(), free)) {
            return false;
        }
        state.queues.put(wait.bucket, queue);
        if (goesFirst) {
            queue.addFirst(wait);
        } else {
            queue.addLast(wait);
        }
        state.waiters++;
        waiters++;
        return true;
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // only reads take no lock
    synchronized void dequeue(MemoryHold.Wait wait) {
        Pool state = pool(wait.queue);
        ArrayDeque<MemoryHold.Wait> queue = state.queues.get(wait.bucket);
        if (queue != null && queue.remove(wait)) {
            state.queues.values().removeIf(ArrayDeque::isEmpty);
            state.waiters--;
            waiters--;
            wakeFirstWaiters();
        }
    }

    private synchronized void wakeFirstWaiters() {
        for (Pool state : pools.values()) {
            state.queues.values().forEach(queue -> queue.element().wake());
        }
    }
}
