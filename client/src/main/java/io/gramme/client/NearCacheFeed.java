package io.gramme.client;

import io.gramme.ring.Key;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Flow;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes a bucket's change feed to a near cache. A feed survives the failure of nodes by itself. If it ends, for
 * example because its cursor is too old, a token was revoked or the cluster is not upgraded yet, this class empties the
 * cache and opens another from the current time, until it is closed. Thread-safe.
 */
final class NearCacheFeed {
    private static final Logger LOG = LoggerFactory.getLogger(NearCache.class);
    private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(250), Duration.ofSeconds(10));

    private final AsyncBucket<?, ?> bucket;
    private final RequestDispatcher requests;
    private final ChangeOptions options;
    private final NearCacheCore<?> core;
    private @Nullable Connection current;
    private Runnable cancelRestart = () -> {};
    private long currentAsOfNanos;
    private int failures;
    private boolean closed;

    /** @param bucket a view whose callbacks do not wait for the application's */
    NearCacheFeed(AsyncBucket<?, ?> bucket, Duration heartbeat, NearCacheCore<?> core) {
        this.bucket = bucket;
        this.requests = bucket.callExecutor().requests();
        this.options = ChangeOptions.defaults().withHeartbeat(heartbeat);
        this.core = core;
        this.currentAsOfNanos = requests.wire().nanos();
    }

    /** Opens a feed in the client's current region. If another is open, it is cancelled and the cache is emptied. */
    void start() {
        Connection opened = new Connection();
        Connection previous;
        synchronized (this) {
            if (closed) {
                return;
            }
            previous = disconnect();
            current = opened;
        }
        cancel(previous);
        bucket.changes(From.now(), options).subscribe(opened);
    }

    /** One feed. Its events are ignored once it is no longer the current one. */
    private final class Connection implements Flow.Subscriber<ChangePage<?, ?>> {
        private volatile Flow.@Nullable Subscription subscription;

        @Override
        public void onSubscribe(Flow.Subscription opened) {
            subscription = opened;
            if (isCurrent(this)) {
                opened.request(Long.MAX_VALUE);
            } else {
                opened.cancel();
            }
        }

        @Override
        public void onNext(ChangePage<?, ?> page) {
            onPage(this, page);
        }

        @Override
        public void onError(Throwable failure) {
            restart(this, String.valueOf(failure.getMessage()));
        }

        @Override
        public void onComplete() {
            restart(this, "the feed has ended");
        }
    }

    private synchronized boolean isCurrent(Connection connection) {
        return connection == current;
    }

    private synchronized void onPage(Connection connection, ChangePage<?, ?> page) {
        if (connection != current) {
            return;
        }
        List<Key> changedKeys = new ArrayList<>(page.changes().size());
        for (Change<?, ?> change : page.changes()) {
            if (!change.isItem()) {
                changedKeys.add(Key.of(bucket.name(), change.keyBytes()));
            }
        }
        // Until a connection has caught up, its lag may come from the cursor, and so from another node's wall clock.
        currentAsOfNanos = page.caughtUp() ? page.currentAsOfNanos() : currentAsOfNanos;
        core.onPage(changedKeys, currentAsOfNanos);
        page.slowestMemberAsOfNanos().ifPresent(core::onAllLogsDelivered);
        if (failures > 0) {
            LOG.info("the near cache of bucket {} follows its change feed now", Paths.encodeBytes(bucket.name()));
            failures = 0;
        }
    }

    private synchronized void restart(Connection ended, String reason) {
        if (ended != current) {
            return;
        }
        disconnect();
        if (requests.isClosed()) {
            return;
        }
        if (failures++ == 0) {
            LOG.warn(
                    "the near cache of bucket {} reads from the cluster until it can open a change feed: {}",
                    Paths.encodeBytes(bucket.name()),
                    reason);
        }
        cancelRestart = requests.wire()
                .after(BACKOFF.delayBefore(failures, requests.wire().random()), this::start);
    }

    void close() {
        Connection previous;
        synchronized (this) {
            closed = true;
            previous = disconnect();
        }
        cancel(previous);
    }

    /** Empties the cache, and returns the connection that the caller must cancel without the lock. */
    private @Nullable Connection disconnect() {
        Connection previous = current;
        current = null;
        cancelRestart.run();
        if (previous != null) {
            core.onFeedEnded();
        }
        return previous;
    }

    private static void cancel(@Nullable Connection connection) {
        Flow.Subscription subscription = connection == null ? null : connection.subscription;
        if (subscription != null) {
            subscription.cancel();
        }
    }
}
