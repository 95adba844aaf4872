package io.gramme.spring.cache;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.gramme.client.Context;
import io.gramme.client.KeyQuery;
import io.gramme.client.Siblings;
import io.gramme.spring.cache.CacheStore.Encoded;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Performs the requests of a put, an eviction or a clear. Never blocks. Thread-safe. */
final class CacheWriter {
    private static final Logger LOG = LoggerFactory.getLogger(CacheWriter.class);
    private static final int MAX_ATTEMPTS = 3;
    private static final int KEYS_PER_PAGE = 100;
    private static final int MAX_SIBLINGS = 2;

    private final String cacheName;
    private final String bucket;
    private final CacheStore store;
    private final CacheCounts counts;
    private final Set<String> keysBeingDiscarded = ConcurrentHashMap.newKeySet();

    /** Reports a value that exceeds the bucket's limit. */
    static final class ValueTooLargeException extends IllegalArgumentException {
        private static final long serialVersionUID = 1L;

        ValueTooLargeException(String message, Throwable cause) {
            super(message, cause);
        }
    }

    CacheWriter(String cacheName, String bucket, CacheStore store, CacheCounts counts) {
        this.cacheName = cacheName;
        this.bucket = bucket;
        this.store = store;
        this.counts = counts;
    }

    /**
     * Replaces the value of a key, or removes it if {@code value} is {@code null}. If a put fails for any reason, the
     * previous value is outdated, so it is removed too.
     *
     * @return whether the key had a value
     */
    CompletableFuture<Boolean> write(String key, @Nullable Encoded value) {
        CompletableFuture<Boolean> written = store.readAsync(key)
                .thenCompose(siblings -> (value == null
                                ? remove(key, siblings)
                                : replace(key, value, siblings.context(), MAX_ATTEMPTS))
                        .thenApply(done -> !siblings.isEmpty()));
        return value == null
                ? written
                : written.exceptionallyCompose(failure -> discardOutdated(key).thenCompose(done -> written));
    }

    private CompletableFuture<Boolean> discardOutdated(String key) {
        return write(key, null).exceptionally(failure -> {
            LOG.warn(
                    "the cache {} may return an outdated value, because it can neither replace nor evict it: {}",
                    cacheName,
                    CacheStore.unwrap(failure).getMessage());
            return false;
        });
    }

    private CompletableFuture<?> replace(String key, Encoded value, Context context, int attemptsLeft) {
        return store.replace(key, value, context).thenCompose(result -> {
            if (result instanceof CacheStore.Contended contended && attemptsLeft > 1) {
                return replace(key, value, contended.current(), attemptsLeft - 1)
                        .thenAccept(done -> {});
            }
            if (result instanceof CacheStore.TooLarge rejection) {
                throw tooLarge(value, rejection);
            }
            // A put that is still contended has been overwritten by the concurrent puts, which is not an error.
            return completedFuture(null);
        });
    }

    ValueTooLargeException tooLarge(Encoded value, CacheStore.TooLarge rejection) {
        return new ValueTooLargeException(
                "cannot store a value of " + value.bytes().length + " bytes in the cache " + cacheName
                        + ": it exceeds the value limit of the bucket " + bucket + " (1 MiB by default); cache a"
                        + " smaller value, or raise the limit to at most 8 MiB with: gramme bucket set " + bucket
                        + " maxValueBytes=8MiB",
                rejection.cause());
    }

    private CompletableFuture<?> remove(String key, Siblings<byte[]> siblings) {
        if (siblings.isEmpty()) {
            return completedFuture(null);
        }
        counts.onEvictions(1);
        return store.delete(key, siblings.context());
    }

    /**
     * Deletes accumulated siblings in the background, so that later reads do not fetch them all. Writing the newest one
     * back instead could undo a concurrent eviction.
     */
    void discardExcessSiblings(String key, Siblings<byte[]> siblings) {
        if (siblings.all().size() > MAX_SIBLINGS && keysBeingDiscarded.add(key)) {
            store.delete(key, siblings.context()).whenComplete((done, failure) -> {
                keysBeingDiscarded.remove(key);
                if (failure != null) {
                    LOG.debug("cannot delete siblings in the cache {}; the next read retries", cacheName, failure);
                }
            });
        }
    }

    /**
     * Lets the cluster delete all keys, in steps that cannot exclude any key.
     *
     * @param shouldContinue called after each step; returns whether to continue
     * @return whether the clear is complete
     */
    CompletableFuture<Boolean> clearInSteps(BooleanSupplier shouldContinue) {
        return store.clear(deleted -> {
            counts.onEvictions(deleted);
            return shouldContinue.getAsBoolean();
        });
    }

    /**
     * Lists the keys and deletes them, one page at a time.
     *
     * @param shouldKeep called after a key has been read; returns whether the value that was read must stay
     */
    CompletableFuture<Void> clearByKey(Function<String, CompletableFuture<Boolean>> shouldKeep) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        clearPage(KeyQuery.all().withLimit(KEYS_PER_PAGE), shouldKeep, done);
        return done;
    }

    private void clearPage(
            KeyQuery query, Function<String, CompletableFuture<Boolean>> shouldKeep, CompletableFuture<Void> done) {
        completedFuture(query)
                .thenCompose(store::keys)
                .thenCompose(page -> CompletableFuture.allOf(page.keys().stream()
                                .map(key -> clearKey(key, shouldKeep))
                                .toArray(CompletableFuture<?>[]::new))
                        .thenApply(deleted -> page))
                .whenComplete((page, failure) -> {
                    if (failure != null) {
                        done.completeExceptionally(failure);
                    } else if (!page.isComplete()) {
                        done.completeExceptionally(new IllegalStateException("cannot clear the cache " + cacheName
                                + ": too few owners of some partition responded; retry when the nodes are up"));
                    } else if (page.next().isPresent()) {
                        clearPage(query.from(page.next().get()), shouldKeep, done);
                    } else {
                        done.complete(null);
                    }
                });
    }

    private CompletableFuture<?> clearKey(String key, Function<String, CompletableFuture<Boolean>> shouldKeep) {
        return store.readAsync(key)
                .thenCompose(siblings -> shouldKeep
                        .apply(key)
                        .thenCompose(keep -> keep
                                ? completedFuture(null)
                                : remove(key, siblings).thenAccept(done -> {})));
    }
}
