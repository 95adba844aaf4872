package io.gramme.ring.plan;

import static io.gramme.ring.RingFixture.commit;
import static io.gramme.ring.RingFixture.join;
import static io.gramme.ring.RingFixture.plan;
import static io.gramme.ring.RingFixture.ring;
import static io.gramme.ring.RingFixture.switchAll;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.ring.Ring;
import org.junit.jupiter.api.Test;

class ShardLevellingTest {
    @Test
    void aNewRingLoadsTheShardsOfEachNodeEvenly() {
        // The means are 4 and 6.4 partitions per shard.
        assertThat(maxPartitionsPerShard(ring(256, 3, 12, 3))).isLessThanOrEqualTo(5);
        assertThat(maxPartitionsPerShard(ring(1024, 3, 30, 1))).isLessThanOrEqualTo(8);
    }

    @Test
    void aRingThatGrowsByOneNodeAtATimeStaysEvenWithoutAdditionalMoves() {
        Ring ring = ring(256, 3, 3, 1);
        for (int node = 3; node < 12; node++) {
            Plan plan = plan(ring, join(node, "z0"));
            new PlanChecks(plan).assertValidReplicaSets();
            assertThat(plan.moveCount()).isEqualTo(plan.owners().loads(node + 1)[node]);
            ring = switchAll(commit(ring, join(node, "z0")));
        }
        assertThat(maxPartitionsPerShard(ring)).isLessThanOrEqualTo(5);
    }

    /** The most partitions on any shard, if every node has 16 shards. */
    private static int maxPartitionsPerShard(Ring ring) {
        int[][] counts = new int[ring.members().nextIndex()][16];
        int max = 0;
        for (int p = 0; p < ring.shape().partitions().count(); p++) {
            for (int node : ring.current(p).toArray()) {
                counts[node][p % 16]++;
                max = Math.max(max, counts[node][p % 16]);
            }
        }
        return max;
    }
}
