package io.gramme.node.replication.repair;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ActivePeerExchangesTest {
    private static final long IDLE_NANOS = ActivePeerExchanges.IDLE_TIMEOUT_NANOS;

    private final ActivePeerExchanges exchanges = new ActivePeerExchanges();

    @Test
    void allowsOnePeerAtATimePerPartition() {
        exchanges.onTreesDiffer(7, 1, 0);
        assertThat(exchanges.isActive(7, 1)).isTrue();
        assertThat(exchanges.isActive(8, 1)).isFalse();
        assertThat(exchanges.isActiveWithOtherPeer(7, 1, 1)).isFalse();
        assertThat(exchanges.isActiveWithOtherPeer(7, 2, 1)).isTrue();
    }

    @Test
    void anExchangeEndsWhenThePeerIsInSyncOrIdle() {
        exchanges.onTreesDiffer(7, 1, 0);
        exchanges.onRequest(7, 1, 10);
        exchanges.onRequest(7, 2, 20);
        exchanges.onTreesEqual(7, 2);
        assertThat(exchanges.isActive(7, IDLE_NANOS + 9)).isTrue();
        assertThat(exchanges.isActive(7, IDLE_NANOS + 10)).isFalse();
        exchanges.onTreesDiffer(7, 1, 0);
        exchanges.onTreesEqual(7, 1);
        assertThat(exchanges.isActive(7, 0)).isFalse();
        exchanges.onRequest(7, 1, 1);
        assertThat(exchanges.isActive(7, 1))
                .as("a request alone starts no exchange")
                .isFalse();
    }
}
