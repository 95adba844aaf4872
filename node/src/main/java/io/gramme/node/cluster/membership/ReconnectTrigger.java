package io.gramme.node.cluster.membership;

import io.gramme.node.cluster.transport.Transport;
import io.gramme.ring.Member;
import io.gramme.ring.Ring;

/**
 * Notifies a shard's transport when the failure detector sees a member alive again. Otherwise the member would stay
 * unreachable until the reconnect backoff ends, and a second failure during those seconds would cost quorums. Confined
 * to the shard's event loop.
 */
public final class ReconnectTrigger implements ClusterViews.Listener {
    private final Transport transport;

    public ReconnectTrigger(Transport transport) {
        this.transport = transport;
    }

    @Override
    public void onView(ClusterView before, ClusterView after) {
        Ring ring = after.ring();
        if (ring == null) {
            return;
        }
        for (Member member : ring.members().all()) {
            boolean alive = after.peer(member.index()).liveness() == Liveness.ALIVE;
            if (alive && before.peer(member.index()).liveness() != Liveness.ALIVE) {
                transport.onPeerAlive(member.id());
            }
        }
    }
}
