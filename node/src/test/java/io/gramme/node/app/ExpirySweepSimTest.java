package io.gramme.node.app;

import static io.gramme.node.app.ExpiryScene.BUCKET;
import static io.gramme.node.app.ExpiryScene.KEY;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.SimCluster.Process;
import io.gramme.node.base.runtime.sim.DiskLatency;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.cluster.buckets.BucketSettings;
import io.gramme.node.store.storage.Cause;
import io.gramme.node.store.storage.NameCursor;
import io.gramme.node.store.storage.NameRange;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.Space;
import io.gramme.node.store.storage.Storage;
import io.gramme.ring.Key;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which records the sweep for expiry events stores again, as seen on one owner. */
class ExpirySweepSimTest {
    private static final Duration SHORT_TTL = Duration.ofSeconds(5);
    private static final Duration TWO_MINUTES = Duration.ofMinutes(2);

    private final ExpiryScene expiry = new ExpiryScene();
    private final PurgeScene scene = expiry.scene;
    private final List<Key> stored = new ArrayList<>();

    @BeforeEach
    void observe() {
        scene.records(0).onChange((key, header, cause, durability) -> {
            if (cause == Cause.EXPIRY) {
                stored.add(key);
            }
        });
    }

    private Storage.Entry entry() {
        return ((RecordStore.Held) scene.records(0).lookup(Space.LIVE, KEY)).entry();
    }

    private List<Key> putExpiringItems(int count) {
        List<Key> items = IntStream.range(0, count)
                .mapToObj(i -> KEY.item(("item" + i).getBytes(UTF_8)))
                .toList();
        items.forEach(item -> scene.putExpiring(0, item, "v", SHORT_TTL));
        return items;
    }

    @Test
    void storesEachExpiredRecordOfTheBucketOnceAndUnchanged() {
        List<Key> expected = new ArrayList<>(putExpiringItems(300));
        scene.putExpiring(0, KEY, "v", SHORT_TTL);
        expected.add(KEY);
        scene.put(0, Key.of(BUCKET, "lasting"), "v");
        scene.putExpiring(0, Key.of(BUCKET, "later"), "v", Duration.ofHours(1));
        scene.putExpiring(0, Key.of(BUCKET + "2", "other"), "v", SHORT_TTL);
        Storage.Entry before = entry();

        scene.run(Duration.ofMinutes(4));

        assertThat(stored).containsExactlyInAnyOrderElementsOf(expected);
        assertThat(entry().header()).isEqualTo(before.header());
        assertThat(entry().payload()).as("with its actor marker").isEqualTo(before.payload());
        assertThat(expiry.metrics.prometheusText()).contains("gramme_expiry_sweeps_late_total 0");
    }

    @Test
    void findsItemsThatRangesSkipAndLetsThemContinueToSkip() {
        List<Key> items = putExpiringItems(40);
        scene.run(Duration.ofSeconds(6));
        try (NameCursor cursor = scanItems()) {
            while (cursor.next() == NameCursor.Step.NAME) {
                cursor.expired(scene.nodes.get(0).clock.wallMillis());
            }
        }

        scene.run(TWO_MINUTES);

        assertThat(stored).containsExactlyInAnyOrderElementsOf(items);
        try (NameCursor cursor = scanItems()) {
            assertThat(cursor.next()).isEqualTo(NameCursor.Step.JUMPED);
        }
    }

    private NameCursor scanItems() {
        return scene.records(0)
                .storage()
                .names()
                .scan(
                        scene.ring().partition(KEY),
                        NameRange.ofItems(KEY.bucket(), new byte[0]),
                        scene.nodes.get(0).clock.wallMillis());
    }

    @Test
    void storesARecordForAnExpiryThatWasWrittenBesideAnEarlierOne() {
        scene.putExpiring(0, KEY, "first", SHORT_TTL);
        scene.run(TWO_MINUTES);
        scene.putExpiring(0, KEY, "second", TWO_MINUTES);
        assertThat(scene.storedRecord(0, KEY).siblings()).hasSize(2);
        scene.run(TWO_MINUTES);
        assertThat(stored).hasSize(1);
        scene.run(TWO_MINUTES);
        assertThat(stored).hasSize(2);
    }

    @Test
    void doesNotStoreAValueAgainThatWasAlreadyEmptied() {
        scene.putExpiring(0, KEY, "x".repeat(10_000), SHORT_TTL);
        scene.run(TWO_MINUTES);
        assertThat(scene.storedRecord(0, KEY).holdsEmptied()).isTrue();
        assertThat(stored).containsExactly(KEY);
    }

    @Test
    void followsTheSettingAndCatchesUpWhenItIsSwitchedOn() {
        expiry.configure(BucketSettings.NONE.withExpiryEvents(false));
        scene.putExpiring(0, KEY, "v", SHORT_TTL);
        scene.run(TWO_MINUTES);
        assertThat(stored).isEmpty();

        expiry.configure(ExpiryScene.ON);
        scene.run(TWO_MINUTES);
        assertThat(stored).containsExactly(KEY);
    }

    @Test
    void coversTheTimeForWhichTheNodeWasDown() throws Exception {
        scene.putExpiring(0, KEY, "v", SHORT_TTL);
        scene.kill(0);
        scene.run(TWO_MINUTES);
        scene.restart(0);
        observe();
        scene.run(TWO_MINUTES);
        assertThat(stored).containsExactly(KEY);
    }

    @Test
    void waitsForSpaceOnAFullDiskAndReportsTheDelay() {
        long volume = 1L << 30;
        Process node = scene.nodes.get(0);
        scene.putExpiring(0, KEY, "v", SHORT_TTL);
        node.spec.files.capacity(volume);
        node.spec.files.setOthersBytes(volume * 92 / 100);
        scene.run(TWO_MINUTES);
        assertThat(stored).isEmpty();

        node.spec.files.setOthersBytes(0);
        scene.run(Duration.ofSeconds(10));
        assertThat(stored).containsExactly(KEY);
        assertThat(expiry.metrics.prometheusText()).contains("gramme_expiry_sweeps_late_total 1");
    }

    @Test
    void leavesUncachedRecordsToTheReaderThreads() {
        SimFiles files = scene.nodes.get(0).spec.files;
        List<Key> items = putExpiringItems(300);
        files.slowDown(new SlowAccess(scene.cluster.loop, DiskLatency.Access.UNCACHED_READ, Duration.ofMillis(1)));

        scene.run(TWO_MINUTES);

        assertThat(stored).containsExactlyInAnyOrderElementsOf(items);
        assertThat(files.pageCache().prefetchedMisses()).isGreaterThan(3);
        assertThat(files.pageCache().blockingMisses())
                .as("the read that starts the probing")
                .isEqualTo(1);
    }
}
