package io.gramme.node.app;

import io.gramme.node.app.SimCluster.Process;
import io.gramme.node.app.SimCluster.Spec;
import io.gramme.node.cluster.transport.Message;
import io.gramme.node.cluster.transport.MessageCodec;
import io.gramme.node.cluster.transport.TransferMessage.MovesRequest;
import io.gramme.node.cluster.transport.kryo.KryoCodec;
import io.gramme.node.store.storage.Space;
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
final class SlowMemberMoves {
    private static final Duration ONE_WAY = Duration.ofMillis(600);
    private static final int KEYS = 300;

    private final SimCluster cluster = new SimCluster(14);
    private final List<Process> nodes = new ArrayList<>();
    private final int partitions;
    private long messages;
    private long polls;

    /** The traffic during one step: messages on connections, the progress requests among them, and all packets. */
    record Traffic(int nodes, double seconds, long messages, long polls, long packets) {
        @Override
        public String toString() {
            double share = nodes * seconds;
            return String.format(
                    Locale.ROOT,
                    "%d nodes, %.0f s; per node and second: %.1f messages, %.2f polls, %.1f packets including gossip",
                    nodes,
                    seconds,
                    messages / share,
                    polls / share,
                    packets / share);
        }
    }

    SlowMemberMoves(int size, int partitions) throws IOException {
        this.partitions = partitions;
        for (int i = 0; i < size; i++) {
            start();
            if (i == 2) {
                RingMoves.untilServing(cluster, nodes);
            }
        }
        await("all nodes have the ring", () -> nodes.stream().allMatch(node -> node.ring() != null));
        cluster.run(Duration.ofSeconds(10));
        RingMoves.commit(cluster, first(), RingMoves.join(nodes.subList(3, size).toArray(Process[]::new)));
        awaitBalance();
        keys().forEach(key -> RingMoves.put(cluster, first(), key, "value", 3));
    }

    private static List<Key> keys() {
        return IntStream.range(0, KEYS).mapToObj(i -> Key.of("b", "key" + i)).toList();
    }

    private Process first() {
        return nodes.get(0);
    }

    private Process start() throws IOException {
        int number = cluster.processes.size() + 1;
        Spec spec = new Spec("n" + number, 6972 + 100 * number, RingMoves.PORTS)
                .with("replication.partitions", Integer.toString(partitions))
                .with("storage.segment", "1MiB");
        spec.codec = CountingCodec::new;
        Process node = cluster.start(spec);
        nodes.add(node);
        return node;
    }

    /** Starts another node, and then slows down the fourth member. */
    private Process startJoiningNode() throws IOException {
        Process node = start();
        await("the new node has the ring", () -> node.ring() != null);
        cluster.run(Duration.ofSeconds(10));
        cluster.net.lag(nodes.get(3).spec.at.host(), ONE_WAY);
        return node;
    }

    Traffic idle(Duration duration) {
        return measure(() -> cluster.run(duration));
    }

    Traffic join() throws IOException {
        return move(RingMoves.join(startJoiningNode()), Set.of());
    }

    /** Kills the fifth member and replaces it. */
    Traffic replace() throws IOException {
        Process dead = nodes.remove(4);
        int index = RingMoves.index(dead);
        dead.kill();
        return move(PlanRequest.of(new Edit.Replace(index, RingMoves.card(startJoiningNode()))), Set.of(index));
    }

    /** Measures a join that makes no progress, as if its partitions were very large: the new node is down. */
    Traffic stall(Duration duration) throws IOException {
        Process node = startJoiningNode();
        nodes.remove(node);
        node.kill();
        RingMoves.commit(cluster, first(), RingMoves.join(node));
        return idle(duration);
    }

    private Traffic move(PlanRequest plan, Set<Integer> dead) {
        Traffic traffic = measure(() -> {
            RingMoves.commit(cluster, first(), plan, dead);
            awaitBalance();
        });
        Process newest = nodes.get(nodes.size() - 1);
        for (Key key : keys()) {
            boolean owns = newest.knownRing().isOwner(newest.knownRing().partition(key), RingMoves.index(newest));
            if (owns && !holds(newest, key)) {
                throw new AssertionError(newest.spec.name + " lacks " + key);
            }
        }
        return traffic;
    }

    private static boolean holds(Process node, Key key) {
        return node.node.records(0).storage().header(Space.LIVE, key) instanceof Storage.HeaderFound;
    }

    private Traffic measure(Runnable step) {
        messages = 0;
        polls = 0;
        long packets = cluster.net.packets();
        long startMillis = first().clock.monotonicMillis();
        step.run();
        double seconds = (first().clock.monotonicMillis() - startMillis) / 1000.0;
        return new Traffic(nodes.size(), seconds, messages, polls, cluster.net.packets() - packets);
    }

    private void awaitBalance() {
        await(
                "no partition is moving",
                () -> first().knownRing().ownership().pending() == 0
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
            polls += message instanceof MovesRequest ? 1 : 0;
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
