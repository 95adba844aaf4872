package io.gramme.node.app;

import io.gramme.node.app.SimCluster.Process;
import io.gramme.node.app.SimCluster.Spec;
import io.gramme.node.cluster.transport.Message;
import io.gramme.node.cluster.transport.MessageCodec;
import io.gramme.node.cluster.transport.TransferMessage.MovesRequest;
import io.gramme.node.cluster.transport.kryo.KryoCodec;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.Storage;
import io.gramme.ring.Key;
import io.gramme.ring.plan.Edit;
import io.gramme.ring.plan.PlanRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * A simulated cluster that changes its ring while one member needs 1.2 s for every round trip, and counts the messages
 * between nodes.
 */
public final class SlowMemberFixture {
    private static final Duration ONE_WAY_DELAY = Duration.ofMillis(600);
    private static final int KEYS = 300;

    private final SimCluster cluster = new SimCluster(14);
    private final List<Process> nodes = new ArrayList<>();
    private final int partitions;
    private long messages;
    private long progressPolls;

    /** The traffic during one step: messages on connections, the progress requests among them, and all packets. */
    public record Traffic(int nodes, double seconds, long messages, long progressPolls, long packets) {
        @Override
        public String toString() {
            double nodeSeconds = nodes * seconds;
            return String.format(
                    Locale.ROOT,
                    "%d nodes, %.0f s; per node and second: %.1f messages, %.2f polls, %.1f packets including gossip",
                    nodes,
                    seconds,
                    messages / nodeSeconds,
                    progressPolls / nodeSeconds,
                    packets / nodeSeconds);
        }
    }

    public SlowMemberFixture(int size, int partitions) throws IOException {
        this.partitions = partitions;
        for (int i = 0; i < size; i++) {
            startNode();
            if (i == 2) {
                RingChangeFixture.awaitServing(cluster, nodes);
            }
        }
        await("all nodes have the ring", () -> nodes.stream().allMatch(node -> node.ring() != null));
        cluster.run(Duration.ofSeconds(10));
        RingChangeFixture.commit(
                cluster,
                first(),
                RingChangeFixture.joinPlan(nodes.subList(3, size).toArray(Process[]::new)));
        awaitBalance();
        keys().forEach(key -> RingChangeFixture.put(cluster, first(), key, "value", 3));
    }

    private static List<Key> keys() {
        return IntStream.range(0, KEYS).mapToObj(i -> Key.of("b", "key" + i)).toList();
    }

    private Process first() {
        return nodes.get(0);
    }

    private Process startNode() throws IOException {
        int number = cluster.processes.size() + 1;
        Spec spec = new Spec("n" + number, 6972 + 100 * number, RingChangeFixture.PORTS)
                .with("replication.partitions", Integer.toString(partitions))
                .with("storage.segment", "1MiB");
        spec.codec = CountingCodec::new;
        Process node = cluster.start(spec);
        nodes.add(node);
        return node;
    }

    /** Starts another node, and then slows down the fourth member. */
    private Process startJoiningNode() throws IOException {
        Process node = startNode();
        await("the new node has the ring", () -> node.ring() != null);
        cluster.run(Duration.ofSeconds(10));
        cluster.net.addLatency(nodes.get(3).spec.address.host(), ONE_WAY_DELAY);
        return node;
    }

    Traffic measureIdle(Duration duration) {
        return measure(() -> cluster.run(duration));
    }

    public Traffic measureJoin() throws IOException {
        return measureMove(RingChangeFixture.joinPlan(startJoiningNode()), Set.of());
    }

    /** Kills the fifth member and replaces it. */
    public Traffic replace() throws IOException {
        Process dead = nodes.remove(4);
        int index = RingChangeFixture.index(dead);
        dead.kill();
        return measureMove(
                PlanRequest.of(new Edit.Replace(index, RingChangeFixture.asJoiningNode(startJoiningNode()))),
                Set.of(index));
    }

    /** Measures a join that makes no progress, as if its partitions were very large: the new node is down. */
    public Traffic measureStalledJoin(Duration duration) throws IOException {
        Process node = startJoiningNode();
        nodes.remove(node);
        node.kill();
        RingChangeFixture.commit(cluster, first(), RingChangeFixture.joinPlan(node));
        return measureIdle(duration);
    }

    private Traffic measureMove(PlanRequest plan, Set<Integer> deadIndexes) {
        Traffic traffic = measure(() -> {
            RingChangeFixture.commit(cluster, first(), plan, deadIndexes);
            awaitBalance();
        });
        Process newest = nodes.get(nodes.size() - 1);
        for (Key key : keys()) {
            boolean owns =
                    newest.knownRing().isOwner(newest.knownRing().partition(key), RingChangeFixture.index(newest));
            if (owns && !hasRecord(newest, key)) {
                throw new AssertionError(newest.spec.name + " lacks " + key);
            }
        }
        return traffic;
    }

    private static boolean hasRecord(Process node, Key key) {
        return node.node.records(0).storage().header(KeySpace.LIVE, key) instanceof Storage.HeaderFound;
    }

    private Traffic measure(Runnable step) {
        messages = 0;
        progressPolls = 0;
        long packetsBefore = cluster.net.packetCount();
        long startMillis = first().clock.monotonicMillis();
        step.run();
        double seconds = (first().clock.monotonicMillis() - startMillis) / 1000.0;
        return new Traffic(nodes.size(), seconds, messages, progressPolls, cluster.net.packetCount() - packetsBefore);
    }

    private void awaitBalance() {
        await(
                "no partition is moving",
                () -> first().knownRing().ownership().movingCount() == 0
                        && nodes.stream()
                                .allMatch(node -> node.knownRing()
                                        .epoch()
                                        .equals(first().knownRing().epoch())));
    }

    private void await(String description, BooleanSupplier condition) {
        if (!cluster.loop.runUntil(Duration.ofMinutes(3), Duration.ofMillis(250), condition)) {
            throw new AssertionError("not within three minutes: " + description);
        }
    }

    private final class CountingCodec implements MessageCodec {
        private final MessageCodec codec = new KryoCodec();

        @Override
        public int encodeToBuffer(Message message) {
            messages++;
            progressPolls += message instanceof MovesRequest ? 1 : 0;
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
