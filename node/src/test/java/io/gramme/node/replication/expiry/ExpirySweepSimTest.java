package io.gramme.node.replication.expiry;

import static io.gramme.node.app.ExpiryFixture.BUCKET;
import static io.gramme.node.app.ExpiryFixture.KEY;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.ExpiryFixture;
import io.gramme.node.app.PurgeFixture;
import io.gramme.node.app.SimCluster.Process;
import io.gramme.node.app.SlowDisk;
import io.gramme.node.base.runtime.sim.DiskLatency;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.cluster.buckets.BucketSettings;
import io.gramme.node.store.storage.ChangeCause;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.NameCursor;
import io.gramme.node.store.storage.NameRange;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.Storage;
import io.gramme.ring.Key;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Which records the sweep for expiry events stores again, as seen on one owner. */
@Tag("full")
class ExpirySweepSimTest {
    private static final Duration SHORT_TTL = Duration.ofSeconds(5);
    private static final Duration TWO_MINUTES = Duration.ofMinutes(2);

    private final ExpiryFixture expiryFixture = new ExpiryFixture();
    private final PurgeFixture fixture = expiryFixture.purgeFixture;
    private final List<Key> rewrittenKeys = new ArrayList<>();

    @BeforeEach
    void observeRewrites() {
        fixture.records(0).onChange((key, header, cause, durability) -> {
            if (cause == ChangeCause.EXPIRY) {
                rewrittenKeys.add(key);
            }
        });
    }

    private Storage.Entry entry() {
        return ((RecordStore.Present) fixture.records(0).lookup(KeySpace.LIVE, KEY)).entry();
    }

    private List<Key> putExpiringItems(int count) {
        List<Key> items = IntStream.range(0, count)
                .mapToObj(i -> KEY.item(("item" + i).getBytes(UTF_8)))
                .toList();
        items.forEach(item -> fixture.putExpiring(0, item, "v", SHORT_TTL));
        return items;
    }

    @Test
    void storesEachExpiredRecordOfTheBucketOnceAndUnchanged() {
        List<Key> expected = new ArrayList<>(putExpiringItems(300));
        fixture.putExpiring(0, KEY, "v", SHORT_TTL);
        expected.add(KEY);
        fixture.put(0, Key.of(BUCKET, "lasting"), "v");
        fixture.putExpiring(0, Key.of(BUCKET, "later"), "v", Duration.ofHours(1));
        fixture.putExpiring(0, Key.of(BUCKET + "2", "other"), "v", SHORT_TTL);
        Storage.Entry before = entry();

        fixture.run(Duration.ofMinutes(4));

        assertThat(rewrittenKeys).containsExactlyInAnyOrderElementsOf(expected);
        assertThat(entry().header()).isEqualTo(before.header());
        assertThat(entry().payload()).as("with its actor marker").isEqualTo(before.payload());
        assertThat(expiryFixture.metrics.prometheusText()).contains("gramme_expiry_sweeps_late_total 0");
    }

    @Test
    void findsItemsThatRangesSkipAndLetsThemContinueToSkip() {
        List<Key> items = putExpiringItems(40);
        fixture.run(Duration.ofSeconds(6));
        try (NameCursor cursor = scanItems()) {
            while (cursor.next() == NameCursor.Step.NAME) {
                cursor.markExpired(fixture.nodes.get(0).clock.wallMillis());
            }
        }

        fixture.run(TWO_MINUTES);

        assertThat(rewrittenKeys).containsExactlyInAnyOrderElementsOf(items);
        try (NameCursor cursor = scanItems()) {
            assertThat(cursor.next()).isEqualTo(NameCursor.Step.JUMPED);
        }
    }

    private NameCursor scanItems() {
        return fixture.records(0)
                .storage()
                .names()
                .scan(
                        fixture.ring().partition(KEY),
                        NameRange.ofItems(KEY.bucket(), new byte[0]),
                        fixture.nodes.get(0).clock.wallMillis());
    }

    @Test
    void storesARecordAgainForEachSiblingThatExpires() {
        fixture.putExpiring(0, KEY, "first", SHORT_TTL);
        fixture.run(TWO_MINUTES);
        fixture.putExpiring(0, KEY, "second", TWO_MINUTES);
        assertThat(fixture.storedRecord(0, KEY).siblings()).hasSize(2);
        fixture.run(TWO_MINUTES);
        assertThat(rewrittenKeys).hasSize(1);
        fixture.run(TWO_MINUTES);
        assertThat(rewrittenKeys).hasSize(2);
    }

    @Test
    void doesNotStoreAValueAgainThatWasAlreadyEmptied() {
        fixture.putExpiring(0, KEY, "x".repeat(10_000), SHORT_TTL);
        fixture.run(TWO_MINUTES);
        assertThat(fixture.storedRecord(0, KEY).hasEmptiedValue()).isTrue();
        assertThat(rewrittenKeys).containsExactly(KEY);
    }

    @Test
    void followsTheSettingAndCatchesUpWhenItIsSwitchedOn() {
        expiryFixture.configure(BucketSettings.NONE.withExpiryEvents(false));
        fixture.putExpiring(0, KEY, "v", SHORT_TTL);
        fixture.run(TWO_MINUTES);
        assertThat(rewrittenKeys).isEmpty();

        expiryFixture.configure(ExpiryFixture.WITH_EXPIRY_EVENTS);
        fixture.run(TWO_MINUTES);
        assertThat(rewrittenKeys).containsExactly(KEY);
    }

    @Test
    void coversTheTimeForWhichTheNodeWasDown() throws Exception {
        fixture.putExpiring(0, KEY, "v", SHORT_TTL);
        fixture.kill(0);
        fixture.run(TWO_MINUTES);
        fixture.restart(0);
        observeRewrites();
        fixture.run(TWO_MINUTES);
        assertThat(rewrittenKeys).containsExactly(KEY);
    }

    @Test
    void waitsForSpaceOnAFullDiskAndReportsTheDelay() {
        long volumeBytes = 1L << 30;
        Process node = fixture.nodes.get(0);
        fixture.putExpiring(0, KEY, "v", SHORT_TTL);
        node.spec.files.setCapacity(volumeBytes);
        node.spec.files.setOtherUsageBytes(volumeBytes * 92 / 100);
        fixture.run(TWO_MINUTES);
        assertThat(rewrittenKeys).isEmpty();

        node.spec.files.setOtherUsageBytes(0);
        fixture.run(Duration.ofSeconds(10));
        assertThat(rewrittenKeys).containsExactly(KEY);
        assertThat(expiryFixture.metrics.prometheusText()).contains("gramme_expiry_sweeps_late_total 1");
    }

    @Test
    void leavesUncachedRecordsToTheReaderThreads() {
        SimFiles files = fixture.nodes.get(0).spec.files;
        List<Key> items = putExpiringItems(300);
        files.setLatency(new SlowDisk(fixture.cluster.loop, DiskLatency.Access.UNCACHED_READ, Duration.ofMillis(1)));

        fixture.run(TWO_MINUTES);

        assertThat(rewrittenKeys).containsExactlyInAnyOrderElementsOf(items);
        assertThat(files.pageCache().prefetchedMisses()).isGreaterThan(3);
        assertThat(files.pageCache().blockingMisses())
                .as("the read that starts the probing")
                .isEqualTo(1);
    }
}
