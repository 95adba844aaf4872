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
    private final int count = first.shape().partitions().count();

    private void queryAll(Ring ring) {
        for (int p = 0; p < count; p++) {
            assertThat(order.of(ring, p)).containsExactly(ring.fallbacks(p));
        }
    }

    private Ring moving(Ring base, int partition) {
        int[] others = base.fallbacks(partition);
        Ownership.ReplicaSets rows =
                new Ownership.ReplicaSets(base.current(partition), ReplicaSet.of(others[0], others[1], others[2]));
        Epoch epoch = base.epoch().next();
        Ownership ownership = base.ownership().with(Map.of(partition, rows), epoch);
        return new Ring(base.shape(), epoch, base.members(), ownership, base.group(), base.level());
    }

    @Test
    void recomputesOnlyThePartitionsThatANewRingChanges() {
        queryAll(first);
        int[] before = order.of(first, 1);
        Ring second = moving(first, 0);
        assertThat(order.of(second, 1)).isSameAs(before);
        queryAll(second);
        queryAll(first);
    }

    @Test
    void aMembershipChangeInvalidatesAllFallbacks() {
        queryAll(first);
        Member leaving = Objects.requireNonNull(first.member(2)).withState(MemberState.LEAVING);
        Members members = first.members().with(List.of(leaving));
        queryAll(new Ring(
                first.shape(), first.epoch().next(), members, first.ownership(), first.group(), first.level()));
    }
}
