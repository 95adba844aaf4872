package io.gramme.testkit.real;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.client.Batch;
import io.gramme.client.Bucket;
import io.gramme.client.Codec;
import io.gramme.client.Context;
import io.gramme.client.GrammeClient;
import io.gramme.client.GrammeException;
import io.gramme.client.KeySelection;
import io.gramme.client.NearCache;
import io.gramme.client.NearCacheStats;
import io.gramme.client.Versioned;
import io.gramme.client.WriteOptions;
import io.gramme.testkit.Await;
import io.gramme.testkit.RealCluster;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the SDK's near cache on real nodes. */
class NearCacheIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String BUCKET = "near cache/..";
    private static final String KEY = "flag/%ü";
    private static final String ABSENT = "absent";

    @RegisterExtension
    final FreshCluster freshCluster = new FreshCluster(3);

    private static GrammeClient newClient(RealCluster cluster) {
        return cluster.clientBuilder().requestTimeout(Duration.ofSeconds(15)).build();
    }

    private static String read(NearCache<String, String> cache, String key) {
        return cache.get(key).map(Versioned::value).orElse(ABSENT);
    }

    /** A hit of a new value shows that the feed has invalidated the old one and is current. */
    private static void awaitHit(NearCache<String, String> cache, String key, String expected) {
        Await.until("no hit of " + expected, TIMEOUT, () -> {
            NearCacheStats before = cache.stats();
            try {
                String value = before.serving() ? read(cache, key) : "";
                return value.equals(expected) && cache.stats().hits() > before.hits() ? "" : value + ", " + before;
            } catch (GrammeException e) {
                return e.toString();
            }
        });
    }

    @Test
    void followsWritesExpiryAndTheLossOfNodes(RealCluster cluster) {
        try (GrammeClient cachingClient = newClient(cluster);
                GrammeClient otherClient = newClient(cluster)) {
            Bucket<String, String> cachedBucket = cachingClient.bucket(BUCKET, Codec.utf8(), Codec.utf8());
            Bucket<String, String> otherBucket = otherClient.bucket(BUCKET, Codec.utf8(), Codec.utf8());
            NearCache<String, String> cache = cachedBucket.nearCache();

            awaitHit(cache, KEY, ABSENT);
            Context written = otherBucket.put(KEY, "theirs", Context.none()).context();
            awaitHit(cache, KEY, "theirs");
            otherBucket.delete(KEY, written);
            awaitHit(cache, KEY, ABSENT);

            assertSeesOwnWrites(cachingClient, cachedBucket, cache);

            cachedBucket.put(
                    "brief", "x", Context.none(), WriteOptions.defaults().withTtl(Duration.ofSeconds(1)));
            awaitHit(cache, "brief", ABSENT);

            cluster.node(1).kill();
            otherBucket.update(KEY, () -> "", old -> "without n1");
            awaitHit(cache, KEY, "without n1");

            cluster.killAll();
            Await.until(
                    "the cache still serves",
                    TIMEOUT,
                    () -> cache.stats().serving() ? cache.stats().toString() : "");
            assertThatThrownBy(() -> cache.get(KEY)).isInstanceOf(GrammeException.class);

            cluster.startAll();
            awaitHit(cache, KEY, "without n1");
            otherBucket.update(KEY, () -> "", old -> "restarted");
            awaitHit(cache, KEY, "restarted");
        }
    }

    private static void assertSeesOwnWrites(
            GrammeClient client, Bucket<String, String> bucket, NearCache<String, String> cache) {
        WriteOptions oneAck = WriteOptions.defaults().withW(1);
        for (int i = 0; i < 50; i++) {
            Context context = cache.getAll(KEY).context();
            if (i % 2 == 0) {
                bucket.put(KEY, "own " + i, context, oneAck);
            } else {
                Batch batch = client.batch();
                batch.put(bucket, KEY, "own " + i, context, oneAck);
                batch.send().join();
            }
            assertThat(read(cache, KEY)).isEqualTo("own " + i);
        }
        awaitHit(cache, KEY, "own 49");
        bucket.clear(KeySelection.all());
        assertThat(read(cache, KEY)).isEqualTo(ABSENT);
    }
}
