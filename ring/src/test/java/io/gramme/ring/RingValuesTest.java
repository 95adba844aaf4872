package io.gramme.ring;

import static io.gramme.ring.RingFixture.ring;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RingValuesTest {
    @Test
    void identitiesReadBackFromTheirText() {
        Random random = new Random(3);
        for (int i = 0; i < 1000; i++) {
            NodeId id = new NodeId(random.nextLong(), random.nextLong());
            NodeId other = new NodeId(random.nextLong(), random.nextLong());
            assertThat(NodeId.parse(id.toString())).isEqualTo(id);
            assertThat(Integer.signum(id.compareTo(other)))
                    .isEqualTo(Integer.signum(id.toString().compareTo(other.toString())));
        }
        assertThat(new NodeId(0xab12L << 48, 0).prefix()).isEqualTo("ab12");
        assertThatThrownBy(() -> NodeId.parse("ab")).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> NodeId.parse("g".repeat(32))).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void aHigherTermWinsOverAnyNumber() {
        Epoch old = new Epoch(1, Epoch.MAX_NUMBER);
        Epoch recovered = new Epoch(2, 1);
        assertThat(recovered).isGreaterThan(old);
        assertThat(recovered.isAfter(old)).isTrue();
        assertThat(new Epoch(1, 7)).isGreaterThan(new Epoch(1, 6));
        assertThat(Epoch.NONE).isLessThan(Epoch.FIRST);
    }

    @Test
    void epochsReadBackFromTextAndPackedForm() {
        for (Epoch epoch : List.of(Epoch.NONE, Epoch.FIRST, new Epoch(Epoch.MAX_TERM, Epoch.MAX_NUMBER))) {
            assertThat(Epoch.parse(epoch.toString())).isEqualTo(epoch);
            assertThat(Epoch.unpack(epoch.packed())).isEqualTo(epoch);
        }
        assertThat(Epoch.FIRST.nextTerm()).isEqualTo(new Epoch(2, 2));
        assertThatThrownBy(() -> Epoch.unpack(5)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> Epoch.unpack(-1)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> Epoch.parse("7")).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void aReplicaSetNeverContainsANodeTwice() {
        assertThatThrownBy(() -> ReplicaSet.of(1, 2, 1)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> ReplicaSet.of(4096)).isInstanceOf(IllegalArgumentException.class);
        assertThat(ReplicaSet.of(1, 2).sameOwners(ReplicaSet.of(2, 1))).isTrue();
        assertThat(ReplicaSet.of(1, 2).sameOwners(ReplicaSet.of(1, 3))).isFalse();
        assertThat(ReplicaSet.of(5, 3).slotOf(3)).isEqualTo(1);
        assertThat(ReplicaSet.of(5, 3).slotOf(4)).isEqualTo(-1);
    }

    @Test
    void membersRejectADuplicateIndexIncludingThatOfADepartedNode() {
        Members members = ring(8, 3, 4, 2).members();
        Members fewer = members.withDeparted(Set.of(1));
        Member departed = members.all().get(1);
        assertThat(fewer.at(1)).isNull();
        assertThat(fewer.hasDeparted(departed.id())).isTrue();
        assertThat(fewer.nextIndex()).isEqualTo(4);
        assertThatThrownBy(() -> fewer.with(List.of(departed))).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> members.with(List.of(departed.withName("n3"))))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void membersRejectValuesOutOfRange() {
        Member member = ring(8, 1, 1, 1).members().all().get(0);
        assertThatThrownBy(() -> member.withWeight(0)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> member.withWeight(65536)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> member.withName("a b")).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> member.withName("n".repeat(65))).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> member.withZone("")).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void aRingRejectsInvalidReplicaSetsAndVoters() {
        Ring ring = ring(8, 3, 4, 2);
        assertRejected(ring, ReplicaSet.of(0, 1, 9));
        assertRejected(ring, ReplicaSet.of(0, 1, 2, 3));
        assertRejected(ring, ReplicaSet.EMPTY);
        assertThatThrownBy(() -> new Ring(
                        ring.shape(),
                        ring.epoch(),
                        ring.members(),
                        ring.ownership(),
                        new VoterGroup(List.of(9)),
                        ring.level()))
                .hasMessageContaining("voter 9");
    }

    private static void assertRejected(Ring ring, ReplicaSet replicaSet) {
        Ownership broken = ring.ownership()
                .with(
                        Map.of(3, new Ownership.ReplicaSets(replicaSet, ReplicaSet.EMPTY)),
                        ring.epoch().next());
        assertThatThrownBy(() -> new Ring(
                        ring.shape(), ring.epoch().next(), ring.members(), broken, ring.voters(), ring.level()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("partition 3");
    }

    @Test
    void findsTheOwnersOfAKeyByItsPartition() {
        Ring ring = ring(256, 3, 5, 3);
        for (int i = 0; i < 1000; i++) {
            Key key = Key.of("users", "user" + i);
            int partition = ring.partition(key);
            assertThat(partition).isEqualTo((int) (key.hash() >>> 56));
            assertThat(ring.ownersOf(key)).isSameAs(ring.current(partition));
            for (int node = 0; node < 5; node++) {
                boolean isOwner = ring.isOwner(partition, node);
                assertThat(isOwner).isEqualTo(ring.ownersOf(key).slotOf(node) >= 0);
                assertThat(ring.isOwnerOrTarget(partition, node)).isEqualTo(isOwner);
            }
        }
    }

    @Test
    void tablesShareUnchangedReplicaSets() {
        Ring ring = ring(64, 3, 4, 2);
        Ring next = RingFixture.switchAll(RingFixture.commit(ring, RingFixture.join(4, "z0")));
        int shared = 0;
        for (int p = 0; p < 64; p++) {
            boolean changed = !ring.current(p).equals(next.current(p));
            assertThat(next.changedAt(p) > ring.changedAt(p)).isEqualTo(changed);
            shared += ring.current(p) == next.current(p) ? 1 : 0;
        }
        assertThat(shared).isPositive();
    }
}
