package io.gramme.gossip;

import java.util.List;

/** Fault scenarios for a cluster of any size. After each one, all members see each other again. */
final class Scenarios {
    private Scenarios() {}

    /** Stalls one member for the given time. Returns the false positives during the stall and the following 10 s. */
    static FalsePositives oneSlowMember(SimCluster cluster, long stallMillis) {
        FalsePositives falsePositives = new FalsePositives();
        SimNode slow = cluster.nodes.get(cluster.nodes.size() / 2);
        falsePositives.faulty.add(slow);
        cluster.network.observer = falsePositives;
        slow.stall(stallMillis);
        cluster.network.run(stallMillis);
        falsePositives.slowMemberDeclaredDead = cluster.nodes.get(0).stateOf(slow) == MemberState.DEAD;
        cluster.network.run(10_000);
        cluster.runUntil(60_000, cluster::isConverged);
        return falsePositives;
    }

    /**
     * memberlist#311: all members restart at once with low incarnations while old dead messages circulate. A tenth dies
     * first and is declared dead, and one member restarts last, so until then it gossips about the old processes.
     * Returns the milliseconds until every member sees every new process.
     */
    static long massRestart(SimCluster cluster) {
        SimNetwork network = cluster.network;
        int size = cluster.nodes.size();
        List<SimNode> killedFirst = cluster.nodes.subList(size - Math.max(1, size / 10), size);
        killedFirst.forEach(SimNode::kill);
        cluster.runUntil(
                60_000,
                () -> killedFirst.stream()
                        .allMatch(dead ->
                                cluster.running().stream().anyMatch(node -> node.stateOf(dead) == MemberState.DEAD)));
        SimNode lastToRestart = cluster.nodes.get(0);
        cluster.running().stream().filter(node -> node != lastToRestart).forEach(SimNode::kill);
        long startMillis = network.now();
        for (SimNode node : cluster.nodes) {
            long restartAtMillis = startMillis + (node == lastToRestart ? 1_500 : network.random.nextInt(1_000));
            network.schedule(restartAtMillis, () -> {
                node.kill();
                node.start(cluster.seeds);
            });
        }
        network.run(1_600);
        cluster.runUntil(90_000, cluster::isConverged);
        return network.now() - startMillis;
    }
}
