package io.gramme.gossip;

import java.util.ArrayList;
import java.util.List;

/** The fixture of the scenarios: a running, converged cluster and queries on its state. */
public final class SimCluster {
    final SimNetwork network;
    /** The time at which all members first saw each other. */
    long joinedMillis;

    final List<SimNode> nodes;
    final List<Address> seeds = new ArrayList<>();

    public SimCluster(long seed, int size) {
        this(seed, size, GossipConfig.lan());
    }

    public SimCluster(long seed, int size, GossipConfig config) {
        network = new SimNetwork(seed, config);
        nodes = network.nodes;
        for (int number = 0; number < size; number++) {
            SimNode node = network.add(number);
            if (number < 3) {
                seeds.add(node.address);
            }
        }
    }

    /** Starts all members within half a second, then runs until all changes are disseminated. */
    SimCluster start() {
        for (SimNode node : nodes) {
            network.schedule(network.now() + network.random.nextInt(500), () -> {
                node.start(seeds);
                node.applyEffects(node.gossip.onRingMembers(network.now(), ids()), null);
            });
        }
        network.run(600);
        runUntil(120_000, this::isConverged);
        joinedMillis = network.now();
        runUntil(
                120_000,
                () -> nodes.stream().filter(node -> node.running).allMatch(node -> node.gossip.backlog() == 0));
        return this;
    }

    List<NodeId> ids() {
        return nodes.stream().map(SimNode::id).toList();
    }

    boolean isConverged() {
        List<SimNode> running = running();
        return running.stream()
                .allMatch(
                        observer -> observer.gossip != null && running.stream().allMatch(observer::seesAlive));
    }

    List<SimNode> running() {
        return nodes.stream().filter(node -> node.running).toList();
    }

    boolean allSee(SimNode node, MemberState state) {
        return running().stream().filter(at -> at != node).allMatch(at -> at.stateOf(node) == state);
    }

    /**
     * Runs in steps of 50 ms (250 in large clusters) until the condition holds, and returns the elapsed milliseconds.
     * Fails on timeout.
     */
    public long runUntil(long timeoutMillis, java.util.function.BooleanSupplier condition) {
        long startMillis = network.now();
        while (!condition.getAsBoolean()) {
            if (network.now() - startMillis > timeoutMillis) {
                throw new AssertionError("not reached within " + timeoutMillis + " ms of virtual time");
            }
            network.run(nodes.size() > 100 ? 250 : 50);
        }
        return network.now() - startMillis;
    }
}
