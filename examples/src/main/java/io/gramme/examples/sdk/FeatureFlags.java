package io.gramme.examples.sdk;

import io.gramme.client.Bucket;
import io.gramme.client.Codec;
import io.gramme.client.GrammeClient;
import io.gramme.client.GrammeException;
import io.gramme.client.NearCache;
import io.gramme.client.NearCacheOptions;
import io.gramme.client.NearCacheStats;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Feature flags in a near cache, and the source of the snippets in its guide. The bucket needs {@code siblings: lww}.
 */
public final class FeatureFlags implements AutoCloseable {
    private final Bucket<String, Flag> bucket;
    private final NearCache<String, Flag> flags;

    /** A flag that is on for a percentage of the users. */
    public record Flag(int percent) {
        boolean covers(String user) {
            return Math.floorMod(user.hashCode(), 100) < percent;
        }
    }

    public FeatureFlags(GrammeClient gramme) {
        Bucket<String, Flag> bucket = gramme.bucket("flags", Codec.utf8(), Codec.json(Flag.class));
        NearCache<String, Flag> flags = bucket.nearCache(NearCacheOptions.defaults()
                .withMaxStaleness(Duration.ofSeconds(10))
                .withSharedValues());
        this.bucket = bucket;
        this.flags = flags;
    }

    /** Returns whether a flag is on for a user. A flag that does not exist or cannot be read is off. */
    public boolean isOn(String name, String user) {
        try {
            return flags.get(name).map(flag -> flag.value().covers(user)).orElse(false);
        } catch (GrammeException unavailable) {
            return false;
        }
    }

    /** Returns a flag's percentage without blocking. */
    public CompletableFuture<Integer> percent(String name) {
        return flags.async()
                .get(name)
                .thenApply(found -> found.map(flag -> flag.value().percent()).orElse(0));
    }

    /** Turns a flag on for a percentage of the users. */
    public void rollOut(String name, int percent) {
        bucket.update(name, () -> new Flag(0), old -> new Flag(percent));
    }

    /** Returns the cache's statistics. */
    public NearCacheStats stats() {
        return flags.stats();
    }

    @Override
    public void close() {
        flags.close();
    }
}
