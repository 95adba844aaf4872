package io.gramme.node.replication.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.node.replication.restore.PartitionTrust.Level;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

class PartitionTrustTest {
    private final PartitionTrust trust = new PartitionTrust();

    @Test
    void oneRoundWithEachOtherOwnerRestoresTrust() {
        trust.markUntrusted(new int[] {3, 4}, Level.NOTHING);
        trust.onExchangeComplete(3, 1, new int[] {1, 2});
        trust.onExchangeComplete(3, 1, new int[] {1, 2});
        assertThat(trust.level(3)).isEqualTo(Level.NOTHING);
        trust.onExchangeComplete(3, 2, new int[] {1, 2});
        assertThat(trust.level(3)).isEqualTo(Level.FULL);
        assertThat(trust.level(4)).isEqualTo(Level.NOTHING);
        assertThat(trust.untrusted()).containsExactly(4);
    }

    @Test
    void waitsForNewOwnersButNotForFormerOnes() {
        trust.markUntrusted(new int[] {3}, Level.NO_ABSENCE);
        trust.onExchangeComplete(3, 1, new int[] {1, 2});
        trust.onOwnersChanged(3, new int[] {1, 5});
        assertThat(trust.level(3)).isEqualTo(Level.NO_ABSENCE);
        trust.onOwnersChanged(3, new int[] {1});
        assertThat(trust.level(3)).isEqualTo(Level.FULL);
    }

    @Test
    void theOnlyOwnerIsTrusted() {
        trust.markUntrusted(new int[] {3}, Level.NOTHING);
        trust.onOwnersChanged(3, new int[0]);
        assertThat(trust.level(3)).isEqualTo(Level.FULL);
    }

    @Test
    void distrustingAgainResetsProgressAndKeepsTheStricterLevel() {
        trust.markUntrusted(new int[] {3}, Level.NOTHING);
        trust.onExchangeComplete(3, 1, new int[] {1, 2});
        trust.markUntrusted(new int[] {3}, Level.NO_ABSENCE);
        trust.onExchangeComplete(3, 2, new int[] {1, 2});
        assertThat(trust.level(3)).isEqualTo(Level.NOTHING);
    }

    @Test
    void untrustedPartitionsSurviveARestartOnTheirShards() {
        trust.markUntrusted(new int[] {3, 4_095}, Level.NOTHING);
        trust.markUntrusted(new int[] {8}, Level.NO_ABSENCE);
        trust.onExchangeComplete(3, 4_094, new int[] {4_094, 2});
        byte[] encoded = trust.encode();
        PartitionTrust restarted = new PartitionTrust();
        restarted.decode(encoded, new int[] {3, 8});
        assertThat(restarted.untrusted()).containsExactly(3, 8);
        assertThat(restarted.level(8)).isEqualTo(Level.NO_ABSENCE);
        restarted.onExchangeComplete(3, 2, new int[] {4_094, 2});
        assertThat(restarted.level(3)).isEqualTo(Level.FULL);
        assertThatThrownBy(() -> restarted.decode(Arrays.copyOf(encoded, encoded.length - 1), new int[] {3}))
                .isInstanceOf(IllegalArgumentException.class);
    }

    /** Releases that predate the term decode the same bytes. */
    @Test
    void decodingSkipsTheTermOfARestore() {
        trust.markUntrusted(new int[] {3}, Level.NOTHING);
        byte[] untrusted = trust.encode();
        byte[] withTerm = Arrays.copyOf(untrusted, untrusted.length + 8);
        System.arraycopy(RestoredTerm.encode(70_000), 0, withTerm, untrusted.length, 8);
        PartitionTrust restarted = new PartitionTrust();
        restarted.decode(withTerm, new int[] {3, 8});
        assertThat(restarted.untrusted()).containsExactly(3);
        assertThat(RestoredTerm.decode(withTerm)).isEqualTo(70_000);
        assertThat(RestoredTerm.decode(untrusted)).isZero();
        assertThat(RestoredTerm.decode(RestoredTerm.encode(0))).isZero();
    }
}
