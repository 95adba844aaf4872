package io.gramme.node.replication.coordinator;

import io.gramme.node.base.metrics.CoordinatorMetrics.Operation;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.ValueBytes;

/**
 * What a request does to a strong key.
 *
 * @param content the value of a put, or the owner of a lock; its times are ignored, because the proposer sets them
 * @param ttlMillis the lifetime of the value or lease, or 0 for none
 * @param amountOrToken the amount of an add, or the token of a renewal or release
 * @param conditions the conditions of a put, delete or add
 * @param fencingToken the fencing token of a put, delete or add, or 0 for none
 * @param restore whether a put or delete restores a saved state: the content's expiry time applies instead of a TTL,
 *     and a fencing token below the key's fence is accepted and leaves the fence as it is
 */
public record StrongCommand(
        Kind kind,
        Content content,
        long ttlMillis,
        long amountOrToken,
        Preconditions conditions,
        long fencingToken,
        boolean restore) {
    private static final Content EMPTY = Content.value(ValueBytes.EMPTY, "", 0);

    /** Reads the key. */
    public static final StrongCommand GET = of(Kind.GET, 0, 0);
    /** Reads the key and rewrites it, so that no write that has reached only some owners can appear later. */
    public static final StrongCommand SETTLE = of(Kind.SETTLE, 0, 0);

    /** Like {@link #GET}, for a change feed. The result is a {@link StrongResult.State}. Needs feature level 5. */
    public static final StrongCommand FEED_GET = of(Kind.FEED_GET, 0, 0);
    /** Like {@link #FEED_GET}, with the rewrite of {@link #SETTLE}. */
    public static final StrongCommand FEED_SETTLE = of(Kind.FEED_SETTLE, 0, 0);

    public static final StrongCommand DELETE = of(Kind.DELETE, 0, 0);

    /** The kinds of commands. Their codes must not change. */
    public enum Kind {
        GET(0, Operation.STRONG_GET),
        SETTLE(1, Operation.STRONG_GET),
        PUT(2, Operation.STRONG_WRITE),
        DELETE(3, Operation.STRONG_WRITE),
        ADD(4, Operation.STRONG_WRITE),
        ACQUIRE(5, Operation.LOCK),
        RENEW(6, Operation.LOCK),
        RELEASE(7, Operation.LOCK),
        FEED_GET(8, Operation.FEED),
        FEED_SETTLE(9, Operation.FEED);

        private final int code;
        private final Operation operation;

        Kind(int code, Operation operation) {
            this.code = code;
            this.operation = operation;
        }

        public int code() {
            return code;
        }

        public Operation operation() {
            return operation;
        }
    }

    private static StrongCommand of(Kind kind, long ttlMillis, long amountOrToken) {
        return new StrongCommand(kind, EMPTY, ttlMillis, amountOrToken, Preconditions.NONE, 0, false);
    }

    /** @param ttlMillis 0 for the bucket's TTL */
    public static StrongCommand put(Content value, long ttlMillis) {
        return new StrongCommand(Kind.PUT, value, ttlMillis, 0, Preconditions.NONE, 0, false);
    }

    /** @param ttlMillis applies only if the add creates the key; 0 for the bucket's TTL */
    public static StrongCommand add(long amount, long ttlMillis) {
        return of(Kind.ADD, ttlMillis, amount);
    }

    public static StrongCommand acquire(String owner, long ttlMillis) {
        Content ownerContent = Content.value(ValueBytes.of(owner), Leases.CONTENT_TYPE, 0);
        return new StrongCommand(Kind.ACQUIRE, ownerContent, ttlMillis, 0, Preconditions.NONE, 0, false);
    }

    public static StrongCommand renew(long token, long ttlMillis) {
        return of(Kind.RENEW, ttlMillis, token);
    }

    public static StrongCommand release(long token) {
        return of(Kind.RELEASE, 0, token);
    }

    /** Returns this put, delete or add with conditions and a fencing token, which may be 0 for none. */
    public StrongCommand withConditions(Preconditions required, long token) {
        return new StrongCommand(kind, content, ttlMillis, amountOrToken, required, token, restore);
    }

    public StrongCommand withTtl(long millis) {
        return new StrongCommand(kind, content, millis, amountOrToken, conditions, fencingToken, restore);
    }

    /** @param expiryMillis the expiry time of a put's value, or 0 for none */
    public StrongCommand asRestore(long expiryMillis) {
        return new StrongCommand(kind, content.expiringAt(expiryMillis), 0, 0, conditions, fencingToken, true);
    }

    /** Whether the command may change the key's value, and so must be applied at most once. */
    public boolean isChange() {
        return kind.operation != Operation.STRONG_GET && !isForFeed();
    }

    public boolean isForFeed() {
        return kind.operation == Operation.FEED;
    }

    /** Whether the command writes nothing if the owners agree. */
    public boolean isGet() {
        return kind == Kind.GET || kind == Kind.FEED_GET;
    }
}
