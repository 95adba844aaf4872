package io.gramme.node.replication.strong;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.ring.ReplicaSet;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class MajorityTrackerTest {
    private static final ReplicaSet CURRENT = ReplicaSet.of(0, 1, 2);

    @Test
    void aQuorumIsAMajorityOfBothReplicaSets() {
        for (ReplicaSet target :
                List.of(ReplicaSet.EMPTY, ReplicaSet.of(1, 2, 3), ReplicaSet.of(2, 3), ReplicaSet.of(3, 4, 5))) {
            for (int yesMask = 0; yesMask < 1 << 6; yesMask++) {
                MajorityTracker allVotes = new MajorityTracker(CURRENT, target);
                MajorityTracker onlyRefusals = new MajorityTracker(CURRENT, target);
                for (int node : allVotes.members()) {
                    allVotes.recordVote(node, (yesMask >> node & 1) == 1);
                    if ((yesMask >> node & 1) == 0) {
                        onlyRefusals.recordVote(node, false);
                    }
                }
                boolean expected = hasMajority(CURRENT, yesMask) && (target.isEmpty() || hasMajority(target, yesMask));

                assertThat(allVotes.isReached()).as("%s of %s", yesMask, target).isEqualTo(expected);
                assertThat(onlyRefusals.isPossible())
                        .as("%s of %s", yesMask, target)
                        .isEqualTo(expected);
                assertThat(onlyRefusals.isReached()).isFalse();
            }
        }
    }

    private static boolean hasMajority(ReplicaSet owners, int yesMask) {
        return 2
                        * Arrays.stream(owners.toArray())
                                .filter(node -> (yesMask >> node & 1) == 1)
                                .count()
                > owners.size();
    }
}
