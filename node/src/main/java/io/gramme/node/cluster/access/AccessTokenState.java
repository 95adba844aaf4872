package io.gramme.node.cluster.access;

import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The runtime state of an access token: its permissions and its rate limit usage on this node. Thread-safe; all event
 * loops share one instance.
 */
public final class AccessTokenState {
    /** Resolution of the last-used time, so that only one request per second writes to it. */
    private static final long LAST_USED_RESOLUTION_MILLIS = 1_000;

    /** Bounds the renewals of leases while a token that has only a byte limit exceeds it. */
    private static final long DEFAULT_LEASE_REQUESTS_PER_SECOND = 100;

    private final AccessTokenSpec spec;
    private final Grant grant;
    private final long expiresMillis;
    private final @Nullable RateLimit requestLimit;
    private final @Nullable RateLimit byteLimit;
    private final RateLimit leaseLimit;
    private final AtomicLong lastUsedMillis = new AtomicLong();

    AccessTokenState(AccessTokenSpec spec, long expiresMillis) {
        this.spec = spec;
        this.grant = Grant.of(spec.sortedPermissions(), spec.buckets());
        this.expiresMillis = expiresMillis;
        this.requestLimit = spec.requestsPerSecond() == 0 ? null : new RateLimit(spec.requestsPerSecond());
        this.byteLimit = spec.bytesPerSecond() == 0 ? null : new RateLimit(spec.bytesPerSecond());
        this.leaseLimit =
                new RateLimit(requestLimit == null ? DEFAULT_LEASE_REQUESTS_PER_SECOND : spec.requestsPerSecond());
    }

    public AccessTokenSpec spec() {
        return spec;
    }

    public String name() {
        return spec.name();
    }

    public Grant grant() {
        return grant;
    }

    boolean isExpired(long nowMillis) {
        return expiresMillis > 0 && expiresMillis <= nowMillis;
    }

    /**
     * Admits and counts a request if the rate limits allow it.
     *
     * @return 0 if admitted, otherwise the nanoseconds to wait
     */
    public long tryAdmit(long nowNanos, long wallMillis) {
        if (wallMillis - lastUsedMillis.get() >= LAST_USED_RESOLUTION_MILLIS) {
            lastUsedMillis.set(wallMillis);
        }
        long waitNanos = byteDelayNanos(nowNanos);
        return waitNanos > 0 || requestLimit == null ? waitNanos : requestLimit.tryAcquire(nowNanos);
    }

    /**
     * Admits the renewal or release of a lease that {@link #tryAdmit} has refused, because a lease cannot wait until the
     * token's debt is paid. The request adds to the debt, so the token's mean rate stays within its limit.
     *
     * @return 0 if admitted, otherwise the nanoseconds to wait
     */
    public long tryAdmitForLease(long nowNanos) {
        long waitNanos = leaseLimit.tryAcquire(nowNanos);
        if (waitNanos == 0 && requestLimit != null) {
            requestLimit.charge(nowNanos, 1);
        }
        return waitNanos;
    }

    /** Returns the nanoseconds until the byte rate limit allows more, or 0 if it does now. */
    public long byteDelayNanos(long nowNanos) {
        return byteLimit == null ? 0 : byteLimit.nanosUntilAvailable(nowNanos);
    }

    /** Whether the token has a byte rate limit. */
    public boolean hasByteLimit() {
        return byteLimit != null;
    }

    /** Charges received or sent bytes to the byte rate limit. */
    public void charge(long nowNanos, long amount) {
        if (byteLimit != null) {
            byteLimit.charge(nowNanos, amount);
        }
    }

    /** Charges work to the rate limits, if the token pays for it. */
    public void chargeWork(long nowNanos, long requests, long bytes) {
        if (spec.chargesWork() && requestLimit != null && requests > 0) {
            requestLimit.charge(nowNanos, requests);
        }
        if (spec.chargesWork() && bytes > 0) {
            charge(nowNanos, bytes);
        }
    }

    /** The time of the token's last use on this node, or 0 if it has not been used since startup. */
    long lastUsedMillis() {
        return lastUsedMillis.get();
    }
}
