package io.gramme.node.store.storage.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.store.storage.Header;
import io.gramme.node.store.storage.IndexEntry;
import io.gramme.node.store.storage.IndexKey;
import io.gramme.node.store.storage.IndexLookup;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.ring.Key;
import io.gramme.ring.Partitions;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class IndexEntryCacheTest {
    /** More keys than slots, so that keys evict each other. */
    private static final int KEYS = 3_000;

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void everyHitMatchesTheIndex(long seed) {
        Random random = new Random(seed);
        IndexEntryCache cache = new IndexEntryCache();
        List<IndexLookup> index = new ArrayList<>();
        for (int i = 0; i < KEYS; i++) {
            index.add(IndexLookup.Missing.MISSING);
        }
        int hits = 0;
        for (int step = 0; step < 50_000; step++) {
            int key = random.nextInt(KEYS);
            IndexLookup cached = cache.get(bytes(key));
            if (cached != null) {
                hits++;
                assertThat(cached).as("key %d at step %d", key, step).isEqualTo(index.get(key));
            }
            if (random.nextInt(3) == 0) {
                IndexEntry entry = random.nextInt(4) == 0
                        ? IndexEntry.removal(1, step, 20)
                        : IndexEntry.live(1, step, 20, new Header(step, 0, step, 0));
                index.set(key, IndexLookup.of(entry));
                cache.onReplaced(bytes(key), entry);
            } else {
                cache.onLookup(bytes(key), index.get(key));
            }
        }
        assertThat(hits).as("seed %d", seed).isGreaterThan(1_000);
    }

    private static byte[] bytes(int key) {
        return IndexKey.of(new Partitions(256), KeySpace.LIVE, Key.of("b", "key" + key));
    }
}
