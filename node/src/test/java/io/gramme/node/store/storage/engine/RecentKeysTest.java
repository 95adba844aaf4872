package io.gramme.node.store.storage.engine;

import static io.gramme.node.store.storage.engine.EngineFixture.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.store.storage.IndexKey;
import io.gramme.node.store.storage.IndexLookup;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.ring.Partitions;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RecentKeysTest {
    /** Enough to fill both generations several times. */
    private static final int MANY_KEYS = 100_000;

    private final RecentKeys keys = new RecentKeys();

    @BeforeEach
    void rememberOneKey() {
        keys.setEnabled(true);
        keys.put(indexKey("cart"), IndexLookup.Missing.MISSING);
    }

    private static byte[] indexKey(String name) {
        return IndexKey.of(new Partitions(8), KeySpace.LIVE, key(name));
    }

    private void useOtherKeys() {
        IntStream.range(0, MANY_KEYS).forEach(i -> keys.put(indexKey("other" + i), IndexLookup.Missing.MISSING));
    }

    @Test
    void keepsALookupUntilTheLastWriteOfItsKeyCommits() {
        keys.addUncommitted(indexKey("cart"), 1);
        keys.addUncommitted(indexKey("cart"), 1);
        keys.addUncommitted(indexKey("cart"), -1);
        useOtherKeys();
        assertThat(keys.lookup(indexKey("cart"))).isNotNull();

        keys.addUncommitted(indexKey("cart"), -1);
        useOtherKeys();
        assertThat(keys.lookup(indexKey("cart"))).isNull();
    }
}
