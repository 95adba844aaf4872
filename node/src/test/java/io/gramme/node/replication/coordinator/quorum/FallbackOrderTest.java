package io.gramme.node.replication.coordinator.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.replication.coordinator.TestCluster;
import io.gramme.ring.Epoch;
import io.gramme.ring.Member;
import io.gramme.ring.MemberState;
import io.gramme.ring.Members;
import io.gramme.ring.Ownership;
import io.gramme.ring.ReplicaSet;
import io.gramme.ring.Ring;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class FallbackOrderTest {
    private final FallbackOrder order = new FallbackOrder();
    private final Ring first = new TestCluster(6).ring();
    private final int partitionCount = first.shape().partitions().count();

    private void assertMatchesRing(Ring ring) {
        for (int p = 0; p < partitionCount; p++) {
            assertThat(order.of(ring, p)).containsExactly(ring.fallbacks(p));
        }
    }

    private Ring withMove(Ring base, int partition) {
        int[] fallbacks = base.fallbacks(partition);
        Ownership.ReplicaSets replicaSets = new Ownership.ReplicaSets(
                base.current(partition), ReplicaSet.of(fallbacks[0], fallbacks[1], fallbacks[2]));
        Epoch epoch = base.epoch().next();
        Ownership ownership = base.ownership().with(Map.of(partition, replicaSets), epoch);
        return new Ring(base.shape(), epoch, base.members(), ownership, base.voters(), base.level());
    }

    @Test
    void recomputesOnlyThePartitionsThatANewRingChanges() {
        assertMatchesRing(first);
        int[] cached = order.of(first, 1);
        Ring second = withMove(first, 0);
        assertThat(order.of(second, 1)).isSameAs(cached);
        assertMatchesRing(second);
        assertMatchesRing(first);
    }

    @Test
    void aMembershipChangeInvalidatesAllFallbacks() {
        assertMatchesRing(first);
        Member leaving = Objects.requireNonNull(first.member(2)).withState(MemberState.LEAVING);
        Members members = first.members().with(List.of(leaving));
        assertMatchesRing(new Ring(
                first.shape(), first.epoch().next(), members, first.ownership(), first.voters(), first.level()));
    }
}
