package io.gramme.node.cluster.membership;

import io.gramme.ring.NodeId;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Detects peers that look alive but serve nothing: the failure detector suspects them repeatedly, or their gossip
 * arrives while every connection to them fails. A state machine, confined to the control loop.
 */
final class PeerProblemDetector {
    /** This many suspicions within {@link #FLAPPING_MILLIS} count as flapping. */
    static final int FLAPS = 4;

    static final long FLAPPING_MILLIS = 120_000;
    /** A restart cannot explain connections that fail for this long while the peer's gossip arrives. */
    static final long UNCONNECTED_MILLIS = 10_000;
    /** After this long without an attempt, the connection state is unknown again. */
    static final long FORGET_MILLIS = 30_000;

    private final Map<NodeId, Seen> seen = new HashMap<>();

    private static final class Seen {
        private Liveness liveness = Liveness.UNKNOWN;
        /** The times of the last {@link #FLAPS} suspicions. */
        private final Deque<Long> suspectedMillis = new ArrayDeque<>();

        private long failingSinceMillis;
        private long failedMillis;
        private boolean failing;
    }

    /** Records the failure detector's verdict, whether or not it has changed. */
    void onLiveness(NodeId peer, Liveness now, long nowMillis) {
        Seen one = seen.computeIfAbsent(peer, first -> new Seen());
        if (one.liveness == Liveness.ALIVE && now == Liveness.SUSPECT) {
            if (one.suspectedMillis.size() == FLAPS) {
                one.suspectedMillis.removeFirst();
            }
            one.suspectedMillis.addLast(nowMillis);
        }
        if (now == Liveness.DEAD || now == Liveness.LEFT) {
            one.failing = false;
        }
        one.liveness = now;
    }

    /** Records that a request did not reach the peer. */
    void onFailed(NodeId peer, long nowMillis) {
        Seen one = seen.computeIfAbsent(peer, first -> new Seen());
        if (!one.failing || nowMillis - one.failedMillis > FORGET_MILLIS) {
            one.failingSinceMillis = nowMillis;
        }
        one.failing = true;
        one.failedMillis = nowMillis;
    }

    /** Records that a request reached the peer. */
    void onArrived(NodeId peer) {
        Seen one = seen.get(peer);
        if (one != null) {
            one.failing = false;
        }
    }

    /** Forgets all peers except these. */
    void keep(Collection<NodeId> peers) {
        seen.keySet().retainAll(peers);
    }

    /** Returns the problems detected with the peer. */
    Set<PeerProblem> of(NodeId peer, long nowMillis) {
        Set<PeerProblem> found = EnumSet.noneOf(PeerProblem.class);
        Seen one = seen.get(peer);
        if (one == null || !one.liveness.isPresent()) {
            return found;
        }
        if (one.suspectedMillis.size() == FLAPS && nowMillis - one.suspectedMillis.getFirst() <= FLAPPING_MILLIS) {
            found.add(PeerProblem.FLAPPING);
        }
        boolean tried = nowMillis - one.failedMillis <= FORGET_MILLIS;
        if (one.failing && tried && nowMillis - one.failingSinceMillis >= UNCONNECTED_MILLIS) {
            found.add(PeerProblem.UNCONNECTED);
        }
        return found;
    }
}
