package io.gramme.node.replication.coordinator.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.store.causality.HybridClock;
import io.gramme.ring.Key;
import io.gramme.ring.NodeId;
import org.junit.jupiter.api.Test;

class ConditionFencesTest {
    private static final Key KEY = Key.of("b", "k");
    private static final NodeId FIRST = new NodeId(0, 1);
    private static final NodeId SECOND = new NodeId(0, 2);

    private final ConditionFences fences = new ConditionFences(1, 100);

    private boolean promise(Key key, NodeId coordinator, long millis) {
        return fences.promise(key, coordinator, HybridClock.of(millis), 1_000);
    }

    private boolean admits(Key key, NodeId coordinator, long millis) {
        return fences.admits(key, coordinator, HybridClock.of(millis));
    }

    @Test
    void aPromiseFencesOnlyOtherCoordinators() {
        assertThat(promise(KEY, FIRST, 200)).isTrue();
        assertThat(promise(KEY, FIRST, 300)).isTrue();
        assertThat(admits(KEY, FIRST, 200)).isTrue();
        assertThat(promise(KEY, SECOND, 300)).isFalse();

        assertThat(promise(KEY, SECOND, 400)).isTrue();
        assertThat(promise(KEY, FIRST, 500)).isTrue();

        assertThat(admits(KEY, FIRST, 300)).isFalse();
        assertThat(admits(KEY, SECOND, 400)).isFalse();
        assertThat(admits(KEY, FIRST, 500)).isTrue();
    }

    @Test
    void ballotsFromBeforeTheStartDoNotCount() {
        assertThat(admits(KEY, FIRST, 100)).isFalse();
        assertThat(admits(KEY, FIRST, 101)).isTrue();
    }

    @Test
    void anEvictedPromiseStillHolds() {
        promise(KEY, SECOND, 300);
        promise(Key.of("b", "other"), SECOND, 400);

        assertThat(admits(KEY, FIRST, 200)).isFalse();
        assertThat(admits(KEY, FIRST, 301)).isTrue();
    }

    @Test
    void anEvictedBallotFromTheFutureBlocksNoOtherKey() {
        promise(KEY, SECOND, 1_000_000);
        promise(Key.of("b", "other"), SECOND, 400);

        assertThat(admits(Key.of("b", "third"), FIRST, 1_002)).isTrue();
    }
}
