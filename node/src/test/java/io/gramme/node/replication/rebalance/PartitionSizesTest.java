package io.gramme.node.replication.rebalance;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.store.storage.Header;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.Storage;
import io.gramme.node.store.storage.memory.MemoryStorage;
import io.gramme.node.store.tree.PartitionTree;
import io.gramme.node.store.tree.TreeKey;
import io.gramme.ring.Key;
import io.gramme.ring.Partitions;
import org.assertj.core.data.Percentage;
import org.junit.jupiter.api.Test;

class PartitionSizesTest {
    private static final Partitions PARTITIONS = new Partitions(16);
    private static final Key ROOM = Key.of("chat", "room7");
    private static final int PARTITION = PARTITIONS.of(ROOM);

    private final PartitionTree tree = PartitionTree.standalone(PARTITIONS.fanout(), new TreeKey(1, 2));
    private final Storage storage = new MemoryStorage(
            PARTITIONS,
            new MemoryStorage.Loops(Runnable::run, Runnable::run, (message, cause) -> {}),
            MemoryStorage.Limits.GENEROUS);
    private long storedBytes;

    private void store(Key key, int bytes) {
        Storage.Reserved reserved = (Storage.Reserved) storage.reserve(Storage.WriteKind.ORDINARY, bytes);
        Storage.Entry entry = new Storage.Entry(new Header(1, 0, 1, 0), new byte[bytes]);
        storage.write(reserved.reservation(), KeySpace.LIVE, key, entry, durability -> {});
        tree.add(PARTITIONS.leaf(key.hash()), key.hash(), 1);
        storedBytes += bytes;
    }

    private void storePlainKeys(int count) {
        for (int i = 0; tree.keyCount() < count; i++) {
            Key key = Key.of("plain", "k" + i);
            if (PARTITIONS.of(key) == PARTITION) {
                store(key, 10 + i % 3);
            }
        }
    }

    @Test
    void isExactForASmallPartition() {
        storePlainKeys(32);
        assertThat(PartitionSizes.estimateBytes(storage, tree, PARTITIONS, PARTITION))
                .isEqualTo(storedBytes);
    }

    @Test
    void accountsForACollectionOfLargeItemsAmongSmallKeys() {
        storePlainKeys(1_000);
        for (int i = 0; i < 1_000; i++) {
            store(ROOM.item("s" + i), 2_000);
        }
        assertThat(PartitionSizes.estimateBytes(storage, tree, PARTITIONS, PARTITION))
                .isCloseTo(storedBytes, Percentage.withPercentage(30));
    }
}
