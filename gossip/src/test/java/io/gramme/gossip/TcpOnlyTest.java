package io.gramme.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** A peer whose UDP packets a firewall blocks stays alive through TCP, and the condition must be reported. */
class TcpOnlyTest {
    private final SingleNodeFixture fixture = new SingleNodeFixture().withMembers(1);

    private boolean isTcpOnly() {
        return fixture.gossip
                        .member(SingleNodeFixture.process(1).node())
                        .orElseThrow()
                        .link()
                == LinkState.TCP_ONLY;
    }

    private void runWithTcpAcks(long millis) {
        for (long endMillis = fixture.now + millis; fixture.now < endMillis; ) {
            fixture.run(50);
            List<Effect> effects = List.copyOf(fixture.effects);
            fixture.effects.clear();
            for (Effect effect : effects) {
                if (effect instanceof Effect.TcpPing ping) {
                    fixture.recordStep(
                            fixture.gossip.onTcpAck(fixture.now, ping.sequence(), SingleNodeFixture.process(1)));
                }
            }
        }
    }

    @Test
    void isDetectedAfterSeveralProbesAndClearedByTheFirstPacket() {
        runWithTcpAcks(2_000);
        assertThat(isTcpOnly()).isFalse();
        runWithTcpAcks(8_000);
        assertThat(fixture.state(1)).isEqualTo(MemberState.ALIVE);
        assertThat(isTcpOnly()).isTrue();
        fixture.runWithAcks(3_000);
        assertThat(isTcpOnly()).isFalse();
    }
}
