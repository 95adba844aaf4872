package io.gramme.client;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The options of a change of a strong key. Start with {@link #defaults()} and override individual settings: {@code
 * StrongOptions.defaults().withFence(lease.token())}. Immutable.
 */
public final class StrongOptions {
    private static final StrongOptions DEFAULTS = new StrongOptions(null, 0, null, null);

    private final @Nullable Duration ttl;
    private final long fence;
    private final @Nullable String etag;
    private final @Nullable String requestId;

    private StrongOptions(@Nullable Duration ttl, long fence, @Nullable String etag, @Nullable String requestId) {
        this.ttl = ttl;
        this.fence = fence;
        this.etag = etag;
        this.requestId = requestId;
    }

    /** Returns the options of an unconditional change with the bucket's TTL. */
    public static StrongOptions defaults() {
        return DEFAULTS;
    }

    /**
     * Returns a copy with which the value expires after the given time. An add applies the TTL only if it creates the
     * key, and a delete ignores it.
     */
    public StrongOptions withTtl(Duration lifetime) {
        if (requireNonNull(lifetime, "the TTL is null").toMillis() < 1) {
            throw new IllegalArgumentException("a TTL is at least 1 ms, not " + lifetime);
        }
        return new StrongOptions(lifetime, fence, etag, requestId);
    }

    /**
     * Returns a copy that fails with {@link FencedException} if the key has accepted a change with a higher token.
     * Changes without a token are not checked, so every writer of the key must pass one.
     *
     * @param token the {@linkplain Lease#token() fencing token} of the lock that protects the key
     */
    public StrongOptions withFence(long token) {
        if (token < 1) {
            throw new IllegalArgumentException("a fencing token is positive, not " + token + ": pass Lease.token()");
        }
        return new StrongOptions(ttl, token, etag, requestId);
    }

    /**
     * Returns a copy that fails with {@link PreconditionFailedException} unless the key has the given ETag.
     *
     * @param expected a {@linkplain StrongValue#etag() value's ETag}, or {@code *} to require any value
     */
    public StrongOptions ifMatch(String expected) {
        requireNonNull(expected, "the ETag is null");
        if (expected.isBlank() || !expected.chars().allMatch(c -> c >= ' ' && c <= '~')) {
            throw new IllegalArgumentException("'" + expected + "' is not an ETag: pass StrongValue.etag() or *");
        }
        return new StrongOptions(ttl, fence, expected, requestId);
    }

    /**
     * Returns a copy with the given request id (idempotency key), so that a change that failed with {@link
     * Outcome#UNKNOWN} can be sent again. The second call returns the result of the first if that was applied, and
     * applies the change otherwise. Every other change of the key needs its own id.
     *
     * <p>Nodes recognise the id by its receipt. A key keeps the receipts of its last 8 changes, and of up to 256
     * changes in the last minute. Once the receipt may be gone, a call from the same client fails with an unknown
     * outcome instead of applying the change twice; a client remembers its last 10,000 ids for this. A call from
     * another client is then applied as a new change, and its failures other than refusals describe only its own
     * attempts.
     *
     * @param id 1 to 255 visible ASCII characters, such as a UUID
     */
    public StrongOptions withRequestId(String id) {
        return new StrongOptions(ttl, fence, etag, WriteOptions.checkedId(id));
    }

    /** Returns these options after checking that they suit an operation that sets its own condition. */
    StrongOptions requireUnconditional(String operation) {
        if (etag != null) {
            throw new IllegalArgumentException(operation + " sets its own condition: remove ifMatch from the options");
        }
        return this;
    }

    static StrongOptions requireOptions(StrongOptions options) {
        return requireNonNull(options, "options are null: use StrongOptions.defaults()");
    }

    @Nullable
    Duration ttl() {
        return ttl;
    }

    @Nullable
    String fenceText() {
        return fence == 0 ? null : Long.toString(fence);
    }

    @Nullable
    String etag() {
        return etag;
    }

    @Nullable
    String requestId() {
        return requestId;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof StrongOptions options
                && Objects.equals(ttl, options.ttl)
                && fence == options.fence
                && Objects.equals(etag, options.etag)
                && Objects.equals(requestId, options.requestId);
    }

    @Override
    public int hashCode() {
        return Objects.hash(ttl, fence, etag, requestId);
    }

    @Override
    public String toString() {
        return "StrongOptions[ttl=" + ttl + ", fence=" + fenceText() + ", ifMatch=" + etag + ", requestId=" + requestId
                + "]";
    }
}
