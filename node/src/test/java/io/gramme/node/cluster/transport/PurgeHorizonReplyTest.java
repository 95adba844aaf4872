package io.gramme.node.cluster.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.cluster.transport.TransferMessage.TreeSums;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

/** Pins the released bytes of the reply, which the golden messages do not cover. */
class PurgeHorizonReplyTest {
    @Test
    void aVotingOwnerAddsANinthByte() {
        assertThat(PurgeHorizonReply.encode(0x0102, true)).asHexString().isEqualTo("000000000000010200");
        assertThat(decode("000000000000010200")).isEqualTo(new PurgeHorizonReply(true, 0x0102, true));
    }

    @Test
    void anOwnerThatDoesNotVoteSendsOnlyTheHorizon() {
        assertThat(PurgeHorizonReply.encode(0x0102, false)).asHexString().isEqualTo("0000000000000102");
        assertThat(decode("0000000000000102")).isEqualTo(new PurgeHorizonReply(true, 0x0102, false));
    }

    @Test
    void theEmptyReplyOfAnOlderReleaseHasNoHorizonAndNoVote() {
        assertThat(decode("")).isEqualTo(new PurgeHorizonReply(false, 0, false));
    }

    private static PurgeHorizonReply decode(String hex) {
        return PurgeHorizonReply.decode(new TreeSums(1, 0, HexFormat.of().parseHex(hex)));
    }
}
