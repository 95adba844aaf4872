package io.gramme.client;

import io.gramme.client.json.Json;
import io.gramme.client.transport.Wire;
import io.gramme.ring.Key;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The open near caches of one client. Every write is reported here before the application receives its result, so that
 * the next read of a cache sees it. Thread-safe.
 */
final class NearCaches {
    private final List<OpenCache> open = new CopyOnWriteArrayList<>();
    private final Wire wire;
    private final Executor background;

    private static final class OpenCache {
        final byte[] bucket;
        final NearCacheCore<?> core;

        OpenCache(byte[] bucket, NearCacheCore<?> core) {
            this.bucket = bucket;
            this.core = core;
        }
    }

    NearCaches(Wire wire, Executor background) {
        this.wire = wire;
        this.background = background;
    }

    /** Returns the executor of feeds and loads, which must not wait for the application's callbacks. */
    Executor background() {
        return background;
    }

    /** @return removes the cache */
    Runnable add(byte[] bucket, NearCacheCore<?> core) {
        OpenCache added = new OpenCache(bucket, core);
        open.add(added);
        return () -> open.remove(added);
    }

    /**
     * Handles the end of any call. The operations of a batch are reported separately.
     *
     * @param response {@code null} if the call failed without one
     */
    void onEnd(Call call, byte @Nullable [] bucket, @Nullable FinalResponse response) {
        if (open.isEmpty() || call.isRead()) {
            return;
        }
        Key key = call.key();
        if (key != null && call.path().startsWith(Paths.KV)) {
            onWritten(
                    key,
                    response != null && response.raw().status() < 300
                            ? ValueDecoder.context(response.raw())
                            : Context.none());
        } else if (key == null && call.path().startsWith(Paths.CLEAR)) {
            for (OpenCache cache : open) {
                if (Arrays.equals(cache.bucket, bucket)) {
                    cache.core.onCleared();
                }
            }
        }
    }

    /** @param result {@code null} if the operation's request failed as a whole */
    void onEnd(BatchOperation operation, @Nullable Json result) {
        if (!open.isEmpty() && !operation.isRead()) {
            onWritten(
                    operation.key(),
                    result != null && BatchResults.status(result) < 300
                            ? BatchResults.writeResult(result).context()
                            : Context.none());
        }
    }

    private void onWritten(Key key, Context context) {
        for (OpenCache cache : open) {
            if (key.isPlain() && Arrays.equals(cache.bucket, key.bucket())) {
                cache.core.onWritten(Key.of(cache.bucket, key.name().clone()), context, wire.nanos());
            }
        }
    }
}
