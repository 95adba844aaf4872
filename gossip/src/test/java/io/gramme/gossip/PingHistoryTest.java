package io.gramme.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PingHistoryTest {
    private final PingHistory history = new PingHistory();

    private void ackOverTcp(boolean lateUdpAck) {
        for (long sequence = 1; sequence <= PingHistory.LINK_DOWN_LOSSES; sequence++) {
            history.onIndirectAck(sequence, true, 1_000, 4_000);
            if (lateUdpAck) {
                history.onPacket(1_000);
                history.onLateAck(sequence);
            }
        }
    }

    @Test
    void aLinkIsGoodIfTcpIsMerelyFasterThanUdp() {
        ackOverTcp(true);
        assertThat(history.link()).isEqualTo(LinkState.GOOD);
    }

    @Test
    void aLinkIsTcpOnlyIfNoUdpAckArrives() {
        ackOverTcp(false);
        assertThat(history.link()).isEqualTo(LinkState.TCP_ONLY);
    }
}
