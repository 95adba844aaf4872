package io.gramme.node.replication.coordinator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.node.base.admission.Deadline;
import io.gramme.node.replication.coordinator.Explanation.Replica;
import io.gramme.node.replication.coordinator.Explanation.Role;
import io.gramme.node.replication.coordinator.TestCluster.TestNode;
import io.gramme.node.replication.coordinator.replica.KeyReplicaStateCodec;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.node.store.causality.StrongBallot;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.ring.Key;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ExplainSimTest {
    private static final Key KEY = Key.of("cart", "alice");

    private final TestCluster cluster = new TestCluster(5);

    private Explanation explain(TestNode node) {
        return cluster.await(callback -> node.coordinator.explain(KEY, 2_000, callback));
    }

    private static List<KeyReplicaState> ownerStates(Explanation explanation) {
        return explanation.replicas().stream()
                .filter(replica -> replica.role() == Role.OWNER)
                .map(replica -> Objects.requireNonNull(replica.state()))
                .toList();
    }

    @Test
    void ownersInSyncReportTheSameVersionsAndFallbacksReportNone() {
        CausalContext first = CoordinationSimTest.written(cluster.node(0).put(KEY, "v1", null))
                .context();
        cluster.node(1).put(KEY, "v22", first);
        cluster.node(2).put(KEY, "blind", null);
        cluster.runFor(100);
        for (TestNode coordinator : cluster.nodes) {
            Explanation explanation = explain(coordinator);
            assertThat(explanation.replicas()).hasSize(5);
            assertThat(ownerStates(explanation)).hasSize(3).allSatisfy(state -> {
                KeyReplicaState.Copy live = Objects.requireNonNull(state.copyIn(KeySpace.LIVE));
                assertThat(live.versions()).hasSize(2).noneMatch(KeyReplicaState.Version::tombstone);
                assertThat(live.versions().stream()
                                .mapToInt(KeyReplicaState.Version::bytes)
                                .sum())
                        .isEqualTo(8);
                assertThat(live.durable()).isTrue();
            });
            assertThat(ownerStates(explanation).stream()
                            .map(ownerState -> Objects.requireNonNull(ownerState.copyIn(KeySpace.LIVE))
                                    .versionHash())
                            .distinct())
                    .hasSize(1);
            assertThat(explanation.replicas().subList(3, 5))
                    .allSatisfy(replica -> assertThat(
                                    Objects.requireNonNull(replica.state()).copies())
                            .isEmpty());
        }
    }

    @Test
    void reportsADeadOwnerAsUnreachableAndItsHintAtTheFallback() {
        TestNode dead = cluster.owner(KEY, 2);
        TestNode alive = cluster.owner(KEY, 0);
        cluster.kill(dead);
        CoordinationSimTest.written(alive.put(KEY, "v", null));
        cluster.runFor(500);
        Explanation explanation = explain(alive);
        Replica deadReplica = explanation.replicas().stream()
                .filter(replica -> replica.node() == dead.index)
                .findFirst()
                .orElseThrow();
        assertThat(deadReplica.state()).isNull();
        assertThat(deadReplica.failure()).isEqualTo("unreachable");
        List<KeyReplicaState.Copy> hints = explanation.replicas().stream()
                .filter(replica -> replica.role() == Role.FALLBACK && replica.state() != null)
                .map(replica -> Objects.requireNonNull(replica.state()).copyIn(KeySpace.HINT))
                .filter(Objects::nonNull)
                .toList();
        assertThat(hints)
                .isNotEmpty()
                .allSatisfy(hint -> assertThat(hint.hintedFor()).containsExactly(dead.index));
    }

    @Test
    void reportsADeletionAsATombstone() {
        TestNode node = cluster.owner(KEY, 0);
        CausalContext context =
                CoordinationSimTest.written(node.put(KEY, "v", null)).context();
        WriteRequest delete = new WriteRequest(
                KEY,
                new Mutation.Delete(1, false),
                context,
                null,
                WriteRequest.Options.DEFAULT,
                "d",
                Deadline.after(2_000));
        CoordinationSimTest.written(node.put(delete));
        KeyReplicaState.Copy copy =
                Objects.requireNonNull(ownerStates(explain(node)).get(0).copyIn(KeySpace.LIVE));
        assertThat(copy.versions()).hasSize(1).allMatch(KeyReplicaState.Version::tombstone);
    }

    @Test
    void aReplicaStateRoundTripsAndCorruptionIsRefused() throws MalformedRecordException {
        cluster.node(0).put(KEY, "v1", null);
        cluster.runFor(50);
        KeyReplicaState state = ownerStates(explain(cluster.node(0))).get(0);
        KeyReplicaState fullState = new KeyReplicaState(
                state.copies(),
                List.of("hint: page 3"),
                true,
                1_700_000_000_000L,
                KeyReplicaState.ReadAuthority.NO_ABSENCE,
                new KeyReplicaState.Acceptor(new StrongBallot(1, 2, 3, -4), true));
        byte[] bytes = KeyReplicaStateCodec.encode(fullState);
        assertThat(KeyReplicaStateCodec.decode(bytes)).isEqualTo(fullState);
        for (int length = 0; length < bytes.length; length++) {
            byte[] truncated = Arrays.copyOf(bytes, length);
            assertThatThrownBy(() -> KeyReplicaStateCodec.decode(truncated))
                    .isInstanceOf(MalformedRecordException.class);
        }
        Random random = new Random(176);
        for (int round = 0; round < 10_000; round++) {
            byte[] mutated = bytes.clone();
            mutated[random.nextInt(mutated.length)] = (byte) random.nextInt();
            try {
                KeyReplicaStateCodec.decode(mutated);
            } catch (MalformedRecordException e) {
                assertThat(e.getMessage()).isNotBlank();
            }
        }
    }
}
