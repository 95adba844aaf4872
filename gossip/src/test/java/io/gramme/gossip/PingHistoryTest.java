package io.gramme.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PingHistoryTest {
    private final PingHistory answers = new PingHistory();

    private void answeredByTcp(boolean ackComesLate) {
        for (long sequence = 1; sequence <= PingHistory.CUT; sequence++) {
            answers.onDetour(sequence, true, 1_000, 4_000);
            if (ackComesLate) {
                answers.onHeard(1_000);
                answers.onLateAck(sequence);
            }
        }
    }

    @Test
    void tcpThatIsFasterThanUdpIsNotAlone() {
        answeredByTcp(true);
        assertThat(answers.link()).isEqualTo(LinkState.GOOD);
    }

    @Test
    void tcpIsAloneWhenNoAckEverComes() {
        answeredByTcp(false);
        assertThat(answers.link()).isEqualTo(LinkState.TCP_ALONE);
    }
}
