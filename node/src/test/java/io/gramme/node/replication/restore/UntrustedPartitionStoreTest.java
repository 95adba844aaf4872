package io.gramme.node.replication.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.CellWriter;
import io.gramme.node.base.runtime.DurableCell;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.replication.restore.PartitionTrust.Level;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class UntrustedPartitionStoreTest {
    private static final int TERM = 3;

    private final DurableCell cell = new DurableCell(SimFiles.empty(), "", "doubts");
    private final CellWriter writer =
            new CellWriter(cell, "the doubts", Runnable::run, Runnable::run, (message, cause) -> {
                throw new AssertionError(message, cause);
            });

    private static byte[] encodeUntrusted(int partition) {
        PartitionTrust trust = new PartitionTrust();
        trust.markUntrusted(new int[] {partition}, Level.NOTHING);
        return trust.encode();
    }

    private byte[] savedBytes() throws IOException {
        return cell.read().orElseThrow();
    }

    private PartitionTrust read() throws IOException {
        PartitionTrust trust = new PartitionTrust();
        trust.decode(savedBytes(), new int[] {0, 1});
        return trust;
    }

    /**
     * A crash during startup must lose no untrusted partition: the cell has the only copy of those of the other shards.
     */
    @Test
    void keepsUntrustedPartitionsThatTheirShardHasNotLoadedYet() throws IOException {
        UntrustedPartitionStore before = new UntrustedPartitionStore(writer, 2, 0);
        before.update(0, encodeUntrusted(0));
        before.update(1, encodeUntrusted(1));
        assertThat(read().untrusted()).containsExactly(0, 1);

        UntrustedPartitionStore restarted = new UntrustedPartitionStore(writer, 2, 0);
        restarted.update(0, encodeUntrusted(0));
        restarted.saveTerm(TERM);
        assertThat(read().untrusted()).containsExactly(0, 1);
        restarted.update(1, encodeUntrusted(1));
        assertThat(read().untrusted()).containsExactly(0, 1);
        assertThat(RestoredTerm.decode(savedBytes())).isEqualTo(TERM);
    }

    @Test
    void keepsTheTermWhileAnyPartitionIsUntrusted() throws IOException {
        UntrustedPartitionStore store = new UntrustedPartitionStore(writer, 2, TERM);
        store.update(0, encodeUntrusted(0));
        store.update(1, new byte[0]);
        store.saveTerm(TERM + 1);
        assertThat(RestoredTerm.decode(savedBytes())).isEqualTo(TERM);
        store.update(0, new byte[0]);
        assertThat(savedBytes()).isEmpty();
    }
}
