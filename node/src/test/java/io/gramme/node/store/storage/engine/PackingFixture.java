package io.gramme.node.store.storage.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.store.storage.sim.CompressibleText;
import io.gramme.node.store.storage.zstd.ZstdCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** An engine that packs its segments, and the values that it must return. */
final class PackingFixture {
    static final long AGE_MILLIS = 600_000;

    final Map<String, String> values = new TreeMap<>();
    EngineSettings settings = EngineFixture.settings(2);
    BackgroundThrottle throttle = BackgroundThrottle.UNLIMITED;
    Compression.Loader codec = ZstdCodec::load;
    boolean enabled = true;
    boolean isLevelReached = true;
    long seed = 1;
    EngineFixture store;
    private int writes;

    /** Starts an engine with the present settings. */
    PackingFixture open(SimFiles files) {
        Compression compression = Compression.load(codec, enabled, () -> isLevelReached, 8);
        store = new EngineFixture(
                files, seed, settings, new EngineFixture.Services(throttle, EngineMeter.NONE, compression));
        store.holdsReads = false;
        return this;
    }

    /** Writes the keys {@code k0} and so on, with a kilobyte each. */
    PackingFixture fill(int keys) {
        for (int i = 0; i < keys; i++) {
            put("k" + i);
        }
        return this;
    }

    void put(String name) {
        put(name, CompressibleText.TENFOLD.of(++writes, 1_000));
    }

    void put(String name, String value) {
        values.put(name, value);
        store.put(name, value);
    }

    /** Starts what {@code gramme node compact} does. The list receives the log's size on disk at the end. */
    List<Long> startCompaction() {
        List<Long> result = new ArrayList<>();
        store.engine.compactThoroughly((segments, bytes) -> result.add(bytes));
        return result;
    }

    long compact() {
        List<Long> result = startCompaction();
        store.loops.settle();
        assertThat(result).as("the result of the compaction").hasSize(1);
        return result.get(0);
    }

    void assertIntact() {
        values.forEach((name, value) -> assertThat(store.get(name)).as(name).isEqualTo(value));
        assertThat(store.logDamage).isEmpty();
        assertThat(store.indexDamage).isEmpty();
        assertThat(store.fatalErrors).isEmpty();
    }
}
