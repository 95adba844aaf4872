package io.gramme.node.store.storage.engine;

import static io.gramme.node.store.tree.TreeComparison.differingLeaves;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.SeededRandomness;
import io.gramme.node.base.runtime.sim.Crash;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.store.storage.IndexKey;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.Storage;
import io.gramme.node.store.tree.PartitionTree;
import io.gramme.node.store.tree.TreeKey;
import io.gramme.ring.Key;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The engine against a sorted map, over flushes, merges, compactions and restarts of both kinds. {@code
 * -Dtwin.operations} sets how many operations.
 */
@Tag("full")
class EngineModelTest {
    private static final int OPERATIONS = Integer.getInteger("twin.operations", 25_000);
    private static final long SEED = Long.getLong("twin.seed", 31);
    private static final int KEYS = 300;

    private final Randomness randomness = new SeededRandomness(SEED);
    private final TreeMap<byte[], byte[]> model = new TreeMap<>(IndexKey::compare);
    private EngineFixture fixture = new EngineFixture(SimFiles.empty(), SEED);

    @Test
    void agreesWithASortedMap() {
        for (int i = 0; i < OPERATIONS; i++) {
            applyRandomOperation(i);
            if (i % 2_500 == 2_499) {
                compareAll();
            }
            if (i % 2_500 == 2_499) {
                restart(i % 10_000 == 4_999);
                compareAll();
            }
        }
        assertThat(fixture.files.list("log")).hasSizeLessThan(80);
    }

    private void applyRandomOperation(int number) {
        KeySpace space = randomness.nextInt(5) == 0 ? KeySpace.HINT : KeySpace.LIVE;
        Key key = EngineFixture.key("k" + randomness.nextInt(KEYS));
        byte[] indexKey = IndexKey.of(EngineFixture.PARTITIONS, space, key);
        switch (randomness.nextInt(10)) {
            case 0, 1 -> compareRead(space, key, indexKey);
            case 2 -> {
                fixture.remove(space, key, durability -> {});
                model.remove(indexKey);
            }
            case 3 -> compareScan(space, EngineFixture.PARTITIONS.of(key), randomness.nextInt(2) == 0 ? null : key);
            default -> {
                byte[] value = Arrays.copyOf(
                        ("value " + number).getBytes(StandardCharsets.UTF_8), 12 + randomness.nextInt(60));
                fixture.put(space, key, value, durability -> {});
                model.put(indexKey, value);
            }
        }
        fixture.loops.runSome(randomness.nextInt(14));
    }

    private void compareRead(KeySpace space, Key key, byte[] indexKey) {
        Storage.ReadOutcome outcome = fixture.storage(key).read(space, key);
        byte[] expected = model.get(indexKey);
        if (expected == null) {
            assertThat(outcome).isEqualTo(Storage.Absent.ABSENT);
        } else {
            assertThat(((Storage.Found) outcome).entry().payload()).isEqualTo(expected);
            var header = (Storage.HeaderFound) fixture.storage(key).header(space, key);
            assertThat(header.payloadBytes()).isEqualTo(expected.length);
            assertThat(header.header()).isEqualTo(EngineFixture.entry(expected).header());
        }
    }

    private void compareScan(KeySpace space, int partition, Key after) {
        byte[] from = after == null
                ? IndexKey.partitionBound(space, partition)
                : IndexKey.after(IndexKey.of(EngineFixture.PARTITIONS, space, after));
        List<String> expected = new ArrayList<>();
        model.subMap(from, IndexKey.partitionBound(space, partition + 1))
                .forEach((key, value) -> expected.add(IndexKey.key(key) + "=" + Arrays.hashCode(value)));
        List<String> found = new ArrayList<>();
        try (Storage.Cursor cursor = fixture.storage(partition).scan(space, partition, after)) {
            while (cursor.next()) {
                byte[] payload = ((Storage.Found) cursor.read()).entry().payload();
                assertThat(cursor.payloadBytes()).isEqualTo(payload.length);
                found.add(cursor.key() + "=" + Arrays.hashCode(payload));
            }
            assertThat(cursor.readFailure()).isNull();
        }
        assertThat(found).isEqualTo(expected);
    }

    private void compareAll() {
        for (int partition = 0; partition < EngineFixture.PARTITIONS.count(); partition++) {
            compareScan(KeySpace.LIVE, partition, null);
            compareScan(KeySpace.HINT, partition, null);
        }
        fixture.loops.settle();
        compareTrees();
    }

    private void compareTrees() {
        Map<Integer, PartitionTree> expectedTrees = new TreeMap<>();
        for (int partition = 0; partition < EngineFixture.PARTITIONS.count(); partition++) {
            expectedTrees.put(
                    partition, PartitionTree.standalone(EngineFixture.PARTITIONS.fanout(), new TreeKey(1, 2)));
        }
        model.forEach((key, value) -> {
            if (IndexKey.spaceCode(key) == KeySpace.LIVE.code()) {
                expectedTrees
                        .get(IndexKey.partition(key))
                        .add(
                                IndexKey.leaf(key),
                                IndexKey.hash(key),
                                EngineFixture.entry(value).header().versionHash());
            }
        });
        expectedTrees.forEach((partition, expectedTree) -> {
            PartitionTree tree = fixture.engine
                    .trees(IndexGroups.shardOf(IndexGroups.ofPartition(partition), 2))
                    .tree(partition);
            compareOccupied(partition, expectedTree);
            if (tree == null) {
                assertThat(expectedTree.isEmpty()).isTrue();
            } else {
                assertThat(differingLeaves(tree, expectedTree)).isEmpty();
            }
        });
    }

    /** Iterating over the occupied leaves visits every key. */
    private void compareOccupied(int partition, PartitionTree expectedTree) {
        int leaves = EngineFixture.PARTITIONS.leaves();
        int from = randomness.nextInt(leaves);
        int end = from + randomness.nextInt(leaves - from + 1);
        int expected = from;
        while (expected < end && expectedTree.leaf(expected).counts()[0] == 0) {
            expected++;
        }
        assertThat(fixture.engine
                        .trees(IndexGroups.shardOf(IndexGroups.ofPartition(partition), 2))
                        .nextOccupied(partition, from, end))
                .isEqualTo(expected);
    }

    private void restart(boolean clean) {
        fixture.loops.settle();
        if (clean) {
            fixture.close();
        }
        fixture = new EngineFixture(fixture.files.crash(Crash.syncedOnly()), randomness.nextLong());
        assertThat(fixture.engine.wasUnclean()).isEqualTo(!clean);
        assertThat(fixture.logDamage).isEmpty();
        assertThat(fixture.indexDamage).isEmpty();
    }
}
