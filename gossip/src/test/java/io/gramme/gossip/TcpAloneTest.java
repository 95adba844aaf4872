package io.gramme.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** A peer whose UDP packets a firewall blocks stays alive through TCP, and the condition must be reported. */
class TcpAloneTest {
    private final Solo solo = new Solo().withMembers(1);

    private boolean tcpAlone() {
        return solo.gossip.member(Solo.process(1).node()).orElseThrow().link() == LinkState.TCP_ALONE;
    }

    private void runWithTcpAcks(long millis) {
        for (long end = solo.now + millis; solo.now < end; ) {
            solo.run(50);
            List<Effect> effects = List.copyOf(solo.effects);
            solo.effects.clear();
            for (Effect effect : effects) {
                if (effect instanceof Effect.TcpPing ping) {
                    solo.did(solo.gossip.onTcpAck(solo.now, ping.sequence(), Solo.process(1)));
                }
            }
        }
    }

    @Test
    void isDetectedAfterSeveralProbesAndClearedByTheFirstPacket() {
        runWithTcpAcks(2_000);
        assertThat(tcpAlone()).isFalse();
        runWithTcpAcks(8_000);
        assertThat(solo.state(1)).isEqualTo(MemberState.ALIVE);
        assertThat(tcpAlone()).isTrue();
        solo.runWithAcks(3_000);
        assertThat(tcpAlone()).isFalse();
    }
}
