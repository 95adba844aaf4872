package io.gramme.node.store.storage.mapdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.store.storage.IndexKey;
import io.gramme.node.store.storage.IndexKeys;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.ring.Key;
import java.util.Random;
import org.junit.jupiter.api.Test;

class KeyFilterTest {
    @Test
    void hasNoFalseNegativesAndFewFalsePositives() {
        int keys = 20_000;
        KeyFilter filter = KeyFilter.empty(keys);
        for (int i = 0; i < keys; i++) {
            filter.add(key(i));
        }
        KeyFilter reopened = KeyFilter.wrap(filter.bytes());
        int falsePositives = 0;
        for (int i = 0; i < keys; i++) {
            assertThat(reopened.mayContain(key(i))).isTrue();
            falsePositives += reopened.mayContain(key(keys + i)) ? 1 : 0;
        }
        assertThat(falsePositives / (double) keys).isLessThan(0.02);
    }

    @Test
    void aShrunkFilterKeepsEveryKey() {
        for (int keys : new int[] {1, 700, 3_001, 12_000}) {
            KeyFilter oversized = KeyFilter.empty(50_000);
            for (int i = 0; i < keys; i++) {
                oversized.add(key(i));
            }
            KeyFilter shrunk = oversized.shrunkTo(keys);
            int falsePositives = 0;
            for (int i = 0; i < keys; i++) {
                assertThat(shrunk.mayContain(key(i))).isTrue();
                falsePositives += shrunk.mayContain(key(keys + i)) ? 1 : 0;
            }
            assertThat(shrunk.bytes().capacity()).isEqualTo(KeyFilter.bytesFor(keys));
            assertThat(falsePositives).isLessThanOrEqualTo(keys / 20);
        }
    }

    /** In a group all keys share some partition bits: those must not spoil the filter. */
    @Test
    void worksForTheKeysOfOnePartition() {
        Random random = new Random(4);
        KeyFilter filter = KeyFilter.empty(2_000);
        int added = 0;
        int lookups = 0;
        int falsePositives = 0;
        while (lookups < 2_000) {
            byte[] key = key(random.nextInt());
            if (IndexKey.partition(key) != 3) {
                continue;
            }
            if (added < 2_000) {
                filter.add(key);
                added++;
            } else {
                falsePositives += filter.mayContain(key) ? 1 : 0;
                lookups++;
            }
        }
        assertThat(falsePositives / (double) lookups).isLessThan(0.03);
    }

    private static byte[] key(int number) {
        return IndexKey.of(IndexKeys.PARTITIONS, KeySpace.LIVE, Key.of("bucket", "key-" + number));
    }
}
