package io.gramme.node.replication.coordinator.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.ring.Key;
import io.gramme.ring.NodeId;
import org.junit.jupiter.api.Test;

class SubscriptionsTest {
    private static final Key KEY = Key.of("b", "k");
    private static final NodeId NODE = new NodeId(0, 1);
    private static final NodeId OTHER_NODE = new NodeId(0, 2);

    private final Subscriptions subscriptions = new Subscriptions();

    @Test
    void lastsUntilTheNextChangeOrForTwoAges() {
        subscriptions.add(KEY, NODE);
        subscriptions.age();
        subscriptions.add(KEY, OTHER_NODE);
        assertThat(subscriptions.remove(KEY)).containsExactly(NODE, OTHER_NODE);
        assertThat(subscriptions.isEmpty()).isTrue();

        subscriptions.add(KEY, NODE);
        subscriptions.age();
        assertThat(subscriptions.contains(KEY)).isTrue();
        subscriptions.age();
        assertThat(subscriptions.contains(KEY)).isFalse();
    }

    @Test
    void ignoresKeysBeyondItsBound() {
        for (int i = 0; i < Subscriptions.MAX_KEYS; i++) {
            subscriptions.add(Key.of("b", "k" + i), NODE);
        }
        subscriptions.add(KEY, NODE);
        assertThat(subscriptions.contains(KEY)).isFalse();
    }
}
