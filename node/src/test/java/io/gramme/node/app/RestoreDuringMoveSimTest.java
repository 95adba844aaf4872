package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.SimCluster.Process;
import io.gramme.node.app.SimCluster.Spec;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.requests.RequestTimeline;
import io.gramme.node.base.runtime.Files;
import io.gramme.node.base.runtime.sim.Crash;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.cluster.transport.Message;
import io.gramme.node.cluster.transport.MessageCodec;
import io.gramme.node.cluster.transport.TransferMessage.TreeSumsRequest;
import io.gramme.node.cluster.transport.kryo.KryoCodec;
import io.gramme.node.replication.coordinator.StrongCommand;
import io.gramme.node.replication.coordinator.StrongRequest;
import io.gramme.node.replication.coordinator.StrongResult;
import io.gramme.ring.Key;
import io.gramme.ring.Ring;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A restore also sets a node's ring back. These rules keep it from voting on strong keys under a ring that it had
 * already left; the model in {@code chaos/model} shows the writes that are lost without them.
 */
@Tag("full")
class RestoreDuringMoveSimTest {
    private static final int NEW_OWNER = 3;

    private final SimCluster cluster = new SimCluster(40);
    private final List<Process> nodes = new ArrayList<>();
    private int treeSumsRequests;

    @BeforeEach
    void startThreeMembersAndAJoiningNode() throws IOException {
        for (int i = 0; i <= NEW_OWNER; i++) {
            Spec spec = new Spec("n" + (i + 1), 7072 + 100 * i, RingChangeFixture.PORTS);
            spec.codec = i == NEW_OWNER ? CountingCodec::new : spec.codec;
            nodes.add(cluster.start(spec));
        }
        RingChangeFixture.awaitServing(cluster, nodes.subList(0, NEW_OWNER));
        cluster.enableStrongKeys();
        cluster.run(Duration.ofSeconds(2));
    }

    private Ring beginMove() {
        return RingChangeFixture.commit(cluster, nodes.get(0), RingChangeFixture.joinPlan(nodes.get(NEW_OWNER)));
    }

    private void start(int node) throws IOException {
        nodes.set(node, cluster.start(nodes.get(node).spec));
    }

    private boolean votes(int node, int partition) {
        return nodes.get(node).node.shards.get(0).strong().canVote(partition);
    }

    @Test
    void aRestoredOwnerDoesNotVoteUntilTheTargetOwnersHaveConfirmedItsRing() throws IOException {
        SimFiles backup = nodes.get(1).spec.files.crashImage(Crash.syncedOnly());
        nodes.get(1).kill();
        start(1);
        RingChangeFixture.awaitServing(cluster, nodes.subList(0, NEW_OWNER));
        Ring moving = beginMove();
        nodes.get(NEW_OWNER).kill();
        nodes.get(1).kill();
        nodes.get(1).spec.files = backup;
        start(1);

        cluster.run(Duration.ofSeconds(40));
        assertThat(moving.ownership().movingCount()).isBetween(1, 15);
        assertThat(IntStream.range(0, 16))
                .allMatch(partition ->
                        votes(1, partition) == moving.target(partition).isEmpty());

        start(NEW_OWNER);
        RingChangeFixture.awaitBalanced(cluster, nodes);
        Ring moved = nodes.get(1).knownRing();
        int restoredIndex = RingChangeFixture.index(nodes.get(1));
        cluster.runUntil(
                "the restored node votes",
                () -> IntStream.range(0, 16).allMatch(p -> votes(1, p) == moved.isOwner(p, restoredIndex)));
    }

    @Test
    void aNewOwnerVerifiesNoCopyUntilHalfOfTheOwnersHaveTheRing() throws IOException {
        beginMove();
        nodes.get(1).kill();
        nodes.get(2).kill();

        cluster.run(Duration.ofSeconds(30));
        assertThat(treeSumsRequests).isZero();

        start(1);
        start(2);
        RingChangeFixture.awaitBalanced(cluster, nodes);
        assertThat(treeSumsRequests).isPositive();
    }

    @Test
    void aKeyThatIsWrittenAllTheTimeDoesNotDelayAMoveToANodeThatMustRejoin() throws IOException {
        nodes.get(NEW_OWNER).kill();
        try (Files.AppendFile damaged = nodes.get(NEW_OWNER).spec.files.create("meta/promises")) {
            damaged.append(ByteBuffer.wrap(new byte[3]));
        }
        start(NEW_OWNER);
        cluster.run(Duration.ofSeconds(5));
        Ring moving = beginMove();
        Key hotKey = IntStream.range(0, 100)
                .mapToObj(i -> Key.of("b", "k" + i).strong())
                .filter(key -> !moving.target(moving.partition(key)).isEmpty())
                .findFirst()
                .orElseThrow();
        List<StrongResult> results = new ArrayList<>();
        for (int writer = 0; writer < 3; writer++) {
            keepAdding(hotKey, results);
        }
        cluster.run(Duration.ofMillis(200));
        assertThat(nodes.get(NEW_OWNER).knownRing()).isEqualTo(moving);
        assertThat(votes(NEW_OWNER, moving.partition(hotKey))).isFalse();

        cluster.run(Duration.ofSeconds(4));

        assertThat(nodes.get(0).knownRing().ownership().movingCount()).isZero();
        assertThat(results).hasSizeGreaterThan(50).hasOnlyElementsOfType(StrongResult.Applied.class);
    }

    private void keepAdding(Key key, List<StrongResult> results) {
        Node node = nodes.get(0).node;
        StrongRequest add = new StrongRequest(
                key,
                StrongCommand.add(1, 0),
                StrongRequest.Attempt.NO_RETRY,
                "add",
                new RequestTimeline(),
                Deadline.after(2_000));
        nodes.get(0)
                .ports
                .control()
                .timers()
                .schedule(
                        0,
                        () -> node.coordinator(0).execute(add, result -> {
                            results.add(result);
                            keepAdding(key, results);
                        }));
    }

    private final class CountingCodec implements MessageCodec {
        private final MessageCodec codec = new KryoCodec();

        @Override
        public int encodeToBuffer(Message message) {
            treeSumsRequests += message instanceof TreeSumsRequest ? 1 : 0;
            return codec.encodeToBuffer(message);
        }

        @Override
        public byte[] buffer() {
            return codec.buffer();
        }

        @Override
        public Message decode(byte[] bytes, int offset, int length) throws MalformedMessage {
            return codec.decode(bytes, offset, length);
        }
    }
}
