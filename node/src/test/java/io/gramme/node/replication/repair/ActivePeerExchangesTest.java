package io.gramme.node.replication.repair;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ActivePeerExchangesTest {
    private static final long QUIET = ActivePeerExchanges.QUIET_NANOS;

    private final ActivePeerExchanges rounds = new ActivePeerExchanges();

    @Test
    void allowsOnePeerAtATimePerPartition() {
        rounds.differs(7, 1, 0);
        assertThat(rounds.isActive(7, 1)).isTrue();
        assertThat(rounds.isActive(8, 1)).isFalse();
        assertThat(rounds.isOther(7, 1, 1)).isFalse();
        assertThat(rounds.isOther(7, 2, 1)).isTrue();
    }

    @Test
    void anExchangeEndsWhenThePeerIsInSyncOrIdle() {
        rounds.differs(7, 1, 0);
        rounds.onRequest(7, 1, 10);
        rounds.onRequest(7, 2, 20);
        rounds.equal(7, 2);
        assertThat(rounds.isActive(7, QUIET + 9)).isTrue();
        assertThat(rounds.isActive(7, QUIET + 10)).isFalse();
        rounds.differs(7, 1, 0);
        rounds.equal(7, 1);
        assertThat(rounds.isActive(7, 0)).isFalse();
        rounds.onRequest(7, 1, 1);
        assertThat(rounds.isActive(7, 1)).as("what never began does not go on").isFalse();
    }
}
