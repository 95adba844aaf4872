package io.gramme.node.replication.region;

import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.transport.Failure;
import io.gramme.node.cluster.transport.Refusal;
import io.gramme.node.cluster.transport.RoundMessage.MarkDue;
import io.gramme.node.cluster.transport.RoundMessage.RoundAck;
import io.gramme.ring.Member;
import io.gramme.ring.Ring;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Requests that the owners in other regions push partitions to this one, and repeats each request until it is
 * acknowledged. Holds at most one entry for each partition and owner. Confined to the shard's event loop.
 */
final class PushRequests {
    private static final int TIMEOUT_MILLIS = 5_000;
    private static final int MAX_CONCURRENT = 256;

    private final RegionPorts ports;
    private final Set<Pending> pending = new LinkedHashSet<>();
    private int outstanding;

    private record Pending(int partition, int owner) {}

    PushRequests(RegionPorts ports) {
        this.ports = ports;
    }

    /** Sends a mark to an owner, and reports whether that owner has accepted it. */
    static void send(RegionPorts ports, Member owner, MarkDue mark, Consumer<Boolean> onEnd) {
        ports.transport().request(owner.id(), mark, TIMEOUT_MILLIS, outcome -> {
            if (outcome instanceof Failure.Refused refused && refused.refusal() instanceof Refusal.StaleRing stale) {
                ports.views().requestRing(stale.epoch(), owner.id());
            }
            onEnd.accept(outcome instanceof RoundAck);
        });
    }

    void add(Ring ring, int partition) {
        for (int owner : ring.ownersInAllRegions(partition)) {
            if (!ring.isLocal(owner)) {
                pending.add(new Pending(partition, owner));
            }
        }
    }

    void sendPending(ClusterView view, Ring ring) {
        // A node that gains a partition pushes it anyway.
        pending.removeIf(entry -> !ring.isOwnerAnywhere(entry.partition, entry.owner));
        for (Pending request : List.copyOf(pending)) {
            Member owner = ring.member(request.owner);
            if (owner != null
                    && outstanding < MAX_CONCURRENT
                    && view.peer(request.owner).reachable()) {
                pending.remove(request);
                outstanding++;
                send(
                        ports,
                        owner,
                        new MarkDue(
                                request.partition, ring.epoch(), ring.region().id(), 0),
                        accepted -> {
                            outstanding--;
                            if (!accepted) {
                                pending.add(request);
                            }
                        });
            }
        }
    }
}
