package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.ring.Ring;
import java.util.stream.IntStream;

/** Describes moves that do not end, for the report of a failed run. */
final class StuckMoves {
    private StuckMoves() {}

    /** Returns their number, and the state of the first one's running owners. The ring must have a move. */
    static String describe(Cluster cluster, Ring ring) {
        int partition = IntStream.range(0, ring.shape().partitions().count())
                .filter(p -> !ring.target(p).isEmpty())
                .findFirst()
                .orElseThrow();
        StringBuilder text = new StringBuilder(ring.ownership().movingCount() + " partitions are moving, first "
                + partition + " from " + ring.current(partition) + " to " + ring.target(partition));
        for (RunningNode node : cluster.running()) {
            int index = node.node().views(0).current().selfIndex();
            if (index >= 0 && ring.isOwnerOrTarget(partition, index)) {
                text.append("; " + node.machine() + " is node " + index);
                text.append(ring.hasStrongKeys() && !node.inspector().canVote(partition) ? ", does not vote" : "");
                text.append(node.inspector().withholdsPartition(partition) ? ", holds it back" : "");
                text.append(" and has " + node.node().rebalancer().transfers());
            }
        }
        return text.toString();
    }
}
