package io.gramme.node.replication.coordinator.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.replication.coordinator.quorum.ConsistencyLevel;
import io.gramme.node.replication.coordinator.quorum.PreferenceList;
import io.gramme.ring.ReplicaSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.Test;

class SpareOwnersTest {
    private static final PreferenceList OWNERS =
            new PreferenceList(ReplicaSet.of(0, 1, 2), ReplicaSet.EMPTY, 0, new int[0], node -> true);

    /** The distinct choices of a busy shard on node 0, with more requests in flight to higher nodes. */
    private static Set<Integer> spareMasks(int r, int pr, IntPredicate reachable) {
        SpareOwners spareOwners = new SpareOwners(0, node -> node);
        Set<Integer> masks = new TreeSet<>();
        for (int i = 0; i < 100; i++) {
            masks.add(spareOwners.choose(OWNERS, new ConsistencyLevel(r, pr, true), reachable, 0));
        }
        return masks;
    }

    @Test
    void leavesOutTheBusiestOwnersThatTheQuorumDoesNotNeed() {
        assertThat(spareMasks(1, 0, node -> true)).containsExactly(0, 0b110);
        assertThat(spareMasks(2, 0, node -> true)).containsExactly(0, 0b100);
        assertThat(spareMasks(1, 2, node -> true)).containsExactly(0, 0b100);
        assertThat(spareMasks(3, 0, node -> true)).containsExactly(0);
    }

    @Test
    void leavesOutNoOwnerWhileOneIsUnreachable() {
        assertThat(spareMasks(2, 0, node -> node != 1)).containsExactly(0);
    }
}
