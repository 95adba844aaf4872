package io.gramme.node.replication.coordinator.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.replication.coordinator.quorum.ConsistencyLevel;
import io.gramme.node.replication.coordinator.quorum.PreferenceList;
import io.gramme.node.replication.coordinator.write.WriteEffect.Respond;
import io.gramme.node.replication.coordinator.write.WriteEffect.SendMissMark;
import io.gramme.ring.Epoch;
import io.gramme.ring.ReplicaSet;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The owner count that a write to a moving partition reports must still hold after the switch. */
class TargetQuorumTest {
    private static final Epoch EPOCH = new Epoch(1, 2);

    /** Node 3 is a future owner, so it coordinates on a hint. The current owners are 0, 1, 2; the target is 0, 3, 4. */
    private static WriteCore writeByFutureOwner(ConsistencyLevel level) {
        int[] fallbacks = {3};
        return new WriteCore(
                level, new PreferenceList(ReplicaSet.of(0, 1, 2), ReplicaSet.of(0, 3, 4), 3, fallbacks, node -> true));
    }

    private static boolean hasResult(List<WriteEffect> effects) {
        return effects.stream().anyMatch(Respond.class::isInstance);
    }

    @Test
    void aStrictQuorumDoesNotCountTheHintOfACoordinatorThatIsNoOwner() {
        WriteCore core = new WriteCore(
                new ConsistencyLevel(2, 0, false),
                new PreferenceList(ReplicaSet.of(0, 1, 2), ReplicaSet.EMPTY, 3, new int[0], node -> true));
        core.start();
        core.onAck(3, true);
        assertThat(hasResult(core.onAck(0, true))).isFalse();
        assertThat(hasResult(core.onAck(1, true))).isTrue();
    }

    @Test
    void anOwnerWhoseSuccessorHasOnlyAHintIsNotCounted() {
        WriteCore core = writeByFutureOwner(new ConsistencyLevel(2, 0, true));
        core.start();
        core.onAck(3, true);
        assertThat(hasResult(core.onAck(1, true))).isFalse();
        assertThat(hasResult(core.onAck(0, true))).isTrue();
        assertThat(core.achievedQuorum(EPOCH).replies()).isEqualTo(3);
        assertThat(core.achievedQuorum(EPOCH).owners()).isEqualTo(1);
    }

    @Test
    void aWriteThatRequiresOwnersWaitsForSuccessorsOrRecordedMisses() {
        WriteCore core = writeByFutureOwner(new ConsistencyLevel(2, 2, true));
        core.start();
        core.onAck(3, true);
        core.onAck(1, true);
        assertThat(hasResult(core.onAck(0, true))).isFalse();
        List<WriteEffect> effects = core.onFailed(4, "down", false);
        assertThat(effects).contains(new SendMissMark(0), new SendMissMark(1));
        assertThat(hasResult(core.onMissMarkResult(0, true))).isFalse();
        assertThat(hasResult(core.onMissMarkResult(1, true))).isTrue();
        assertThat(core.achievedQuorum(EPOCH).owners()).isEqualTo(2);
    }

    @Test
    void aMajorityOfOneOwnerNeedsTwoOfATargetOfThree() {
        WriteCore core = new WriteCore(
                new ConsistencyLevel(1, 0, true, true),
                new PreferenceList(ReplicaSet.of(0), ReplicaSet.of(0, 1, 2), 0, new int[0], node -> true));
        core.start();
        assertThat(hasResult(core.onAck(0, true))).isFalse();
        assertThat(hasResult(core.onAck(2, true))).isTrue();
    }

    @Test
    void aWriteThatIsReroutedAfterTheSwitchNeedsAMajorityOfTheLargerReplicaSet() {
        WriteCore core = new WriteCore(
                new ConsistencyLevel(1, 0, true, true),
                new PreferenceList(ReplicaSet.of(0, 1, 2), ReplicaSet.EMPTY, 0, new int[0], node -> true));
        core.start();
        assertThat(hasResult(core.onAck(0, true))).isFalse();
        assertThat(hasResult(core.onAck(2, true))).isTrue();
    }

    @Test
    void aBucketsQuorumThatIsLoweredToOneOwnerStillAppliesToTheTarget() {
        WriteCore core = new WriteCore(
                new ConsistencyLevel(2, 0, true, false),
                new PreferenceList(ReplicaSet.of(0), ReplicaSet.of(0, 1, 2), 0, new int[0], node -> true));
        core.start();
        assertThat(hasResult(core.onAck(0, true))).isFalse();
        assertThat(hasResult(core.onAck(2, true))).isTrue();
    }
}
