package io.gramme.node.replication.purge;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.background.Background;
import io.gramme.node.base.metrics.PurgeMetrics;
import io.gramme.node.replication.coordinator.TestCluster;
import io.gramme.node.replication.coordinator.TestCluster.TestNode;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.LedgerEntry;
import io.gramme.node.store.causality.PurgeLedgerCodec;
import io.gramme.node.store.causality.SipHash;
import io.gramme.node.store.storage.Header;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.Storage;
import io.gramme.node.store.storage.TrustedRecords;
import io.gramme.node.store.storage.memory.ScanCounter;
import io.gramme.ring.Key;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The index entries that purging visits in a large partition whose contents change all the time. */
class PurgeScanCostTest {
    private static final int PARTITION = 0;
    private static final int ENTRIES = 20_000;

    private final TestCluster cluster = new TestCluster(3);
    private final ScanCounter scans = new ScanCounter();
    private long changes;

    private void start(Duration purgeAfter) {
        for (TestNode node : cluster.nodes) {
            Storage storage = node.index == 0 ? scans.instrument(node.merkleStorage) : node.merkleStorage;
            PurgeLedger ledger = new PurgeLedger(storage, cluster.ring().shape().partitions(), node.clock, 0);
            PurgePeers peers = new PurgePeers(node.transport, node);
            peers.listen();
            PurgeService.Ports ports = new PurgeService.Ports(
                    node.clock,
                    node.timers,
                    peers,
                    node,
                    partition -> changes++,
                    partition -> false,
                    Background.unlimited(node.executor),
                    PurgeHorizon.NONE,
                    () -> {},
                    PurgeMetrics.NONE);
            RecordStore records = TrustedRecords.of(storage, node.records.identity(), SipHash.withKey(1, 2), ledger);
            new PurgeService(
                            ports, PurgeSettings.withDelay(purgeAfter.toMillis()), ledger, records, new int[] {PARTITION
                            })
                    .start();
        }
    }

    private List<Key> keys() {
        return IntStream.range(0, Integer.MAX_VALUE)
                .mapToObj(i -> Key.of("b", "key" + i))
                .filter(key -> cluster.ring().partition(key) == PARTITION)
                .limit(ENTRIES)
                .toList();
    }

    private void write(KeySpace space, Key key, long expiryMillis) {
        Storage storage = cluster.node(0).merkleStorage;
        byte[] payload = PurgeLedgerCodec.encode(new LedgerEntry(LedgerEntry.Kind.PURGED, CausalContext.EMPTY));
        Storage.Reserved reserved = (Storage.Reserved) storage.reserve(Storage.WriteKind.RELIEF, payload.length);
        Storage.Entry entry = new Storage.Entry(new Header(1, 0, 1, expiryMillis), payload);
        storage.write(reserved.reservation(), space, key, entry, durability -> {});
    }

    @Test
    void scansAboutAThousandEntriesASecond() {
        keys().forEach(key -> write(KeySpace.LIVE, key, 0));
        start(Duration.ofMinutes(2));
        cluster.loop.runFor(Duration.ofSeconds(100));
        assertThat(scans.visited()).isBetween(80_000L, 120_000L);
    }

    @Test
    void pausesNoLongerThanARecordWaitsForItsPurge() {
        assertThat(PurgeSettings.withDelay(60_000).pauseMillis(1_000_000_000)).isEqualTo(60_000);
    }

    @Test
    void scansALargeLedgerOnceAndInShortSteps() {
        List<Key> keys = keys();
        for (int i = 0; i < ENTRIES; i++) {
            write(KeySpace.LEDGER, keys.get(i), i % 5 == 0 ? 1 : Long.MAX_VALUE);
        }
        start(Duration.ofDays(1));
        cluster.loop.runFor(Duration.ofMinutes(1));
        assertThat(keys.stream()
                        .filter(key ->
                                cluster.node(0).merkleStorage.header(KeySpace.LEDGER, key) instanceof Storage.Absent))
                .hasSize(ENTRIES / 5);
        assertThat(scans.longestScan()).isLessThanOrEqualTo(2_048);
        assertThat(scans.visited()).isLessThan(ENTRIES + 100);
    }
}
