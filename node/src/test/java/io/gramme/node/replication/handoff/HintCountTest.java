package io.gramme.node.replication.handoff;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.ring.Key;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class HintCountTest {
    private final HandoffNode node = new HandoffNode(new HandoffSettings(16 << 20, 600_000, true));

    @Test
    void countsALargePartitionInStepsAndEachChangeMeanwhileOnce() {
        Key collection = node.unownedKey(0);
        int partition = node.ring.partition(collection);
        int owner = node.ring.ownersOf(collection).toArray()[0];
        List<Key> keys = IntStream.range(0, 700)
                .mapToObj(i -> collection.item("item" + i))
                .toList();
        keys.subList(0, 600).forEach(key -> node.storeHint(key, HandoffNode.record(1, "v"), owner));
        node.loop.runFor(Duration.ofMillis(100));
        node.restart();

        assertThat(node.hints.hasHintFor(partition, other -> false))
                .as("while it is unknown")
                .isTrue();
        assertThat(node.pendingHints).isBetween(1L, 599L);
        assertThat(node.hints.isCountComplete()).isFalse();
        keys.subList(600, 700).forEach(key -> node.storeHint(key, HandoffNode.record(1, "v"), owner));
        keys.subList(0, 50).forEach(key -> node.hints.discard(partition, key));
        node.loop.runFor(Duration.ofMillis(100));

        assertThat(node.hints.isCountComplete()).isTrue();
        assertThat(node.hints.counts().pending()).isEqualTo(650);
        assertThat(node.hints.hasHintFor(partition, other -> false)).isFalse();
    }
}
