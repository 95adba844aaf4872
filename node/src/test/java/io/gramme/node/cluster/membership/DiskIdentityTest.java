package io.gramme.node.cluster.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.ring.NodeId;
import org.junit.jupiter.api.Test;

class DiskIdentityTest {
    private static final NodeId NODE = new NodeId(1, 2);

    /** A copy of a disk that was stopped cleanly has its markers, too. */
    @Test
    void everyStartInvalidatesTheMarkersOfEarlierRuns() {
        DiskIdentity restarted =
                DiskIdentity.fresh(NODE).withCounterRangeEnd(100_000).restarted();
        assertThat(restarted).isEqualTo(new DiskIdentity(NODE, 2, 0, 1, 100_000, 0));
        assertThat(restarted.restarted().startNumber()).isEqualTo(2);
    }

    @Test
    void aStartBeginsANewGenerationWhenCountersRunLow() {
        long threshold = DiskIdentity.ROLLOVER_THRESHOLD;
        assertThat(new DiskIdentity(NODE, 5, 3, 4, threshold - 1, 9).restarted())
                .isEqualTo(new DiskIdentity(NODE, 6, 3, 5, threshold - 1, 9));
        assertThat(new DiskIdentity(NODE, 5, 3, 4, threshold, 9).restarted())
                .isEqualTo(new DiskIdentity(NODE, 6, 4, 5, 0, 9));
        assertThat(new DiskIdentity(NODE, 5, DiskIdentity.GENERATION_LIMIT - 1, 4, threshold, 9).restarted())
                .isEqualTo(new DiskIdentity(NODE, 6, DiskIdentity.GENERATION_LIMIT - 1, 5, threshold, 9));
    }
}
