package io.gramme.bench.micro;

import io.gramme.ring.Addresses;
import io.gramme.ring.ClusterId;
import io.gramme.ring.Mix;
import io.gramme.ring.NodeId;
import io.gramme.ring.Ring;
import io.gramme.ring.RingShape;
import io.gramme.ring.change.Change;
import io.gramme.ring.change.InitialRing;
import io.gramme.ring.plan.JoiningNode;
import java.util.ArrayList;
import java.util.List;

/** Builds rings for the benchmarks. */
final class Rings {
    private Rings() {}

    /** Bootstraps a ring with N = 3 whose nodes are spread over four zones. */
    static Ring founded(ClusterId cluster, int partitions, int nodes) {
        List<JoiningNode> initialMembers = new ArrayList<>();
        for (int i = 0; i < nodes; i++) {
            initialMembers.add(node(i));
        }
        Change change = InitialRing.found(RingShape.of(cluster, partitions, 3), initialMembers);
        if (change instanceof Change.Changed changed) {
            return changed.next();
        }
        throw new IllegalStateException(change.toString());
    }

    static JoiningNode node(int number) {
        Addresses addresses = new Addresses("h" + number + ":7000", "h" + number + ":7001", "h" + number + ":7002");
        NodeId id = new NodeId(Mix.of(number, 1), Mix.of(number, 2));
        return new JoiningNode(id, "n" + number, "z" + number % 4, 100, addresses);
    }
}
