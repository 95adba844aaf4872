package io.gramme.node.base.admission;

import io.gramme.node.base.metrics.AdmissionMetrics;
import io.gramme.node.base.metrics.AdmissionMetrics.RequestOrigin;
import io.gramme.node.base.metrics.AdmissionMetrics.ShedReason;
import io.gramme.node.base.runtime.Invariants;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Limits the number of requests in flight on one shard. Client requests and replica requests have separate limits: a
 * replica request has already been admitted by its coordinator, so rejecting it wastes more work, and clients must not
 * be able to starve it. Client requests that wait for other regions have a third limit, so that a slow link cannot use
 * up the limit of local requests.
 *
 * <p>Confined to the shard's event loop.
 */
public final class AdmissionGate {
    /** Slots beyond the clients' limit that only feeds may use, so that clients cannot stop a backup. */
    private static final int FEED_RESERVE = 16;

    /** One batch, range query or find has up to this many requests in flight, which must fit any share. */
    private static final int MIN_SHARE = 16;

    private static final int MIN_RETRY_MILLIS = 50;
    private static final int MAX_RETRY_MILLIS = 2_000;

    private final int clientLimit;
    private final int replicaLimit;
    private final AdmissionMetrics metrics;
    private final FairSlots byBucket;
    private final List<Runnable> drainListeners = new ArrayList<>();
    private int clientRequests;
    private int replicaRequests;
    private int crossRegionRequests;
    private int consecutiveRejections;
    private boolean draining;

    /**
     * @param clientLimit maximum concurrent client requests on this shard, at least 1
     * @param replicaLimit maximum concurrent replica requests on this shard, at least 1
     */
    public AdmissionGate(int clientLimit, int replicaLimit, AdmissionMetrics metrics) {
        Invariants.check(clientLimit > 0 && replicaLimit > 0, "limits %d and %d", clientLimit, replicaLimit);
        this.clientLimit = clientLimit;
        this.replicaLimit = replicaLimit;
        this.byBucket = new FairSlots(clientLimit);
        this.metrics = metrics;
        metrics.setInFlightLimit(clientLimit);
    }

    /** Tries to admit a request. If it is admitted, the caller must call {@link #leave} exactly once. */
    public boolean tryAdmit(RequestOrigin kind) {
        return tryAdmit(kind, false);
    }

    /**
     * Tries to admit a client request. If it is admitted, the caller must call both {@link #leave} and {@link #release}.
     *
     * @param share {@code null} for a feed's read, which the limits on feeds bound, and which may use the reserved slots
     */
    public boolean tryAdmitClient(@Nullable BucketShare share) {
        long held = share == null ? 0 : byBucket.held(share);
        if (share != null
                && held >= MIN_SHARE
                && hasClientSlot()
                && !share.allows(held, (long) clientLimit - clientRequests)) {
            metrics.shed(ShedReason.BUCKET_SHARE);
            return false;
        }
        boolean admitted = tryAdmit(RequestOrigin.CLIENT, share == null);
        if (admitted && share != null) {
            byBucket.add(share, 1);
        }
        return admitted;
    }

    public void release(@Nullable BucketShare share) {
        if (share != null) {
            byBucket.add(share, -1);
        }
    }

    /** The slots of client requests, for inspection only. */
    public FairSlots shares() {
        return byBucket;
    }

    /** Whether a bucket without requests would be admitted. */
    public boolean hasClientSlot() {
        return !draining && clientRequests < clientLimit;
    }

    private boolean tryAdmit(RequestOrigin kind, boolean isForFeed) {
        int limit = isForFeed ? clientLimit + FEED_RESERVE : clientLimit;
        boolean full = kind == RequestOrigin.CLIENT ? clientRequests >= limit : replicaRequests >= replicaLimit;
        if (draining && kind == RequestOrigin.CLIENT) {
            metrics.shed(ShedReason.DRAINING);
            return false;
        }
        if (full) {
            consecutiveRejections++;
            metrics.shed(ShedReason.INFLIGHT);
            return false;
        }
        consecutiveRejections = 0;
        if (kind == RequestOrigin.CLIENT) {
            clientRequests++;
        } else {
            replicaRequests++;
        }
        metrics.admitted(kind);
        return true;
    }

    /**
     * Moves an admitted client request to the limit for requests that wait for other regions, which is as large as the
     * limit for clients. If it returns {@code true}, the request must be released as {@link
     * RequestOrigin#CROSS_REGION}.
     */
    public boolean tryMoveToCrossRegion() {
        if (crossRegionRequests >= clientLimit) {
            metrics.shed(ShedReason.CROSS_REGION);
            return false;
        }
        leave(RequestOrigin.CLIENT);
        crossRegionRequests++;
        metrics.admitted(RequestOrigin.CROSS_REGION);
        return true;
    }

    /** Records that an admitted request has finished. */
    public void leave(RequestOrigin kind) {
        if (kind == RequestOrigin.CLIENT) {
            clientRequests--;
        } else if (kind == RequestOrigin.REPLICA) {
            replicaRequests--;
        } else {
            crossRegionRequests--;
        }
        Invariants.check(
                clientRequests >= 0 && replicaRequests >= 0 && crossRegionRequests >= 0,
                "more %s requests finished than were admitted",
                kind);
        metrics.ended(kind);
    }

    /** Like {@link #leave}, for a client request that did not wait for other regions, and is no read of a feed. */
    public void leaveAfter(long nanos) {
        leave(RequestOrigin.CLIENT);
        metrics.served(nanos);
    }

    /** Whether the deadline passed before work began, so that the sender no longer waits for a response. */
    public boolean isExpired(long deadlineNanos, long nowNanos) {
        boolean expired = nowNanos - deadlineNanos >= 0;
        if (expired) {
            metrics.shed(ShedReason.DEADLINE);
        }
        return expired;
    }

    /** Records the rejection of a request because it would wait too long, for the disk or for other requests. */
    public void onQueueTooLong() {
        metrics.shed(ShedReason.QUEUE_DELAY);
    }

    public void countRefusal(ShedReason reason) {
        metrics.shed(reason);
    }

    /** The retry delay for a rejected request. It grows with the number of consecutive rejections. */
    public int retryAfterMillis() {
        return Math.min(MAX_RETRY_MILLIS, MIN_RETRY_MILLIS + consecutiveRejections);
    }

    /** Starts rejecting new client requests. The transport rejects replica requests separately. */
    public void drain() {
        setPaused(true);
    }

    /** Starts or stops rejecting new client requests; see {@link #drain}. */
    public void setPaused(boolean paused) {
        draining = paused;
        if (paused) {
            drainListeners.forEach(Runnable::run);
        }
    }

    /** Registers a task that ends long-lived client requests whenever the gate starts to reject new ones. */
    public void onDrain(Runnable listener) {
        drainListeners.add(listener);
    }

    public boolean isDraining() {
        return draining;
    }

    /** The client requests that wait for other regions. They keep their bucket's share, but no client slot. */
    public int crossRegionRequests() {
        return crossRegionRequests;
    }

    /** The number of client requests in flight. */
    public int clientsInFlight() {
        return clientRequests + crossRegionRequests;
    }
}
