package io.gramme.gossip;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Random;

/**
 * A cluster of gossip state machines on virtual time, with one seed and one queue ordered by (time, sequence). Links
 * deliver packets, lose them or are cut. A stalled node handles its queued events when the stall ends.
 */
final class SimNetwork {
    /** Decides whether a link currently delivers messages. */
    interface Link {
        boolean delivers(SimNode from, SimNode to);
    }

    /** Observes every change of every node's view. */
    interface Observer {
        void changed(long now, SimNode node, Effect.MemberChanged change);
    }

    static final ClusterId CLUSTER = new ClusterId(0x6772616d6d65L, 1);
    static final Secrets SECRETS =
            new Secrets("a key for the simulated cluster".getBytes(java.nio.charset.StandardCharsets.UTF_8));
    private static final long MAX_STEPS = 50_000_000;

    final List<SimNode> nodes = new ArrayList<>();
    final Random random;
    final GossipConfig config;
    private final Map<Address, SimNode> nodesByAddress = new HashMap<>();
    private final PriorityQueue<Event> queue = new PriorityQueue<>();
    private long sequence;
    private long now;

    /** The fraction of packets lost. TCP retransmits after 200 ms, then 400 ms and so on. */
    double lossRate;

    /** Whether TCP connections that are opened under packet loss fail instead. */
    boolean tcpFails;

    Link link = (from, to) -> true;
    boolean fixedDelays;
    java.util.function.BiConsumer<SimNode, Effect> listener = (node, effect) -> {};
    Observer observer = (now, source, change) -> {};

    private record Event(long atMillis, long sequence, Runnable action) implements Comparable<Event> {
        @Override
        public int compareTo(Event other) {
            return atMillis != other.atMillis
                    ? Long.compare(atMillis, other.atMillis)
                    : Long.compare(sequence, other.sequence);
        }
    }

    SimNetwork(long seed, GossipConfig config) {
        this.random = new Random(seed);
        this.config = config;
    }

    long now() {
        return now;
    }

    /** Adds a node with its own address, without starting it. */
    SimNode add(int number) {
        SimNode node = new SimNode(this, number, new Address("10.0." + number / 250 + "." + (number % 250 + 1), 7000));
        nodes.add(node);
        return node;
    }

    void listen(SimNode node) {
        nodesByAddress.put(node.address, node);
    }

    void schedule(long atMillis, Runnable action) {
        queue.add(new Event(Math.max(atMillis, now), sequence++, action));
    }

    /** Runs all events that are due within the given milliseconds. */
    void run(long millis) {
        long endMillis = now + millis;
        long steps = 0;
        while (!queue.isEmpty() && queue.peek().atMillis <= endMillis) {
            Event event = queue.poll();
            now = event.atMillis;
            event.action.run();
            if (++steps > MAX_STEPS) {
                throw new IllegalStateException("the simulation does not move on at " + now);
            }
        }
        now = endMillis;
    }

    /** Delivers to the node that listens at the address on arrival, and passes that node to the action. */
    void transmit(SimNode from, Address to, boolean tcp, java.util.function.Consumer<SimNode> action) {
        long delayMillis = tcp ? 2 + random.nextInt(5) : 1 + random.nextInt(3);
        if (fixedDelays) {
            delayMillis = tcp ? 2 : 1;
        }
        boolean lost = random.nextDouble() < lossRate;
        for (long backoffMillis = 200; lost && tcp && !tcpFails; backoffMillis *= 2) {
            delayMillis += backoffMillis;
            lost = random.nextDouble() < lossRate;
        }
        SimNode target = nodesByAddress.get(to);
        if (lost || target == null || !link.delivers(from, target)) {
            return;
        }
        long arrivalMillis = now + delayMillis;
        schedule(arrivalMillis, () -> {
            SimNode receiver = nodesByAddress.get(to);
            if (receiver != null && receiver.running) {
                receiver.afterStall(() -> action.accept(receiver));
            }
        });
    }

    SimNode byAddress(Address address) {
        return nodesByAddress.get(address);
    }
}
