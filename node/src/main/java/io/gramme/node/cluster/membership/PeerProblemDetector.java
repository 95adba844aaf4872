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
    /** This many suspicions within {@link #FLAPPING_WINDOW_MILLIS} count as flapping. */
    static final int FLAPPING_SUSPICIONS = 4;

    static final long FLAPPING_WINDOW_MILLIS = 120_000;
    /** A restart cannot explain connections that fail for this long while the peer's gossip arrives. */
    static final long UNCONNECTED_MILLIS = 10_000;
    /** After this long without an attempt, the connection state is unknown again. */
    static final long FAILURE_TTL_MILLIS = 30_000;

    private final Map<NodeId, PeerHistory> histories = new HashMap<>();

    private static final class PeerHistory {
        private Liveness liveness = Liveness.UNKNOWN;
        /** The times of the last {@link #FLAPPING_SUSPICIONS} suspicions. */
        private final Deque<Long> suspectedAtMillis = new ArrayDeque<>();

        private long failingSinceMillis;
        private long lastFailureMillis;
        private boolean failing;
    }

    /** Records the failure detector's verdict, whether or not it has changed. */
    void onLiveness(NodeId peer, Liveness liveness, long nowMillis) {
        PeerHistory history = histories.computeIfAbsent(peer, id -> new PeerHistory());
        if (history.liveness == Liveness.ALIVE && liveness == Liveness.SUSPECT) {
            if (history.suspectedAtMillis.size() == FLAPPING_SUSPICIONS) {
                history.suspectedAtMillis.removeFirst();
            }
            history.suspectedAtMillis.addLast(nowMillis);
        }
        if (liveness == Liveness.DEAD || liveness == Liveness.LEFT) {
            history.failing = false;
        }
        history.liveness = liveness;
    }

    /** Records that a request did not reach the peer. */
    void onRequestFailed(NodeId peer, long nowMillis) {
        PeerHistory history = histories.computeIfAbsent(peer, id -> new PeerHistory());
        if (!history.failing || nowMillis - history.lastFailureMillis > FAILURE_TTL_MILLIS) {
            history.failingSinceMillis = nowMillis;
        }
        history.failing = true;
        history.lastFailureMillis = nowMillis;
    }

    /** Records that a request reached the peer. */
    void onRequestDelivered(NodeId peer) {
        PeerHistory history = histories.get(peer);
        if (history != null) {
            history.failing = false;
        }
    }

    /** Forgets all peers except these. */
    void retainOnly(Collection<NodeId> peers) {
        histories.keySet().retainAll(peers);
    }

    /** Returns the problems detected with the peer. */
    Set<PeerProblem> problemsOf(NodeId peer, long nowMillis) {
        Set<PeerProblem> problems = EnumSet.noneOf(PeerProblem.class);
        PeerHistory history = histories.get(peer);
        if (history == null || !history.liveness.isAliveOrSuspect()) {
            return problems;
        }
        if (history.suspectedAtMillis.size() == FLAPPING_SUSPICIONS
                && nowMillis - history.suspectedAtMillis.getFirst() <= FLAPPING_WINDOW_MILLIS) {
            problems.add(PeerProblem.FLAPPING);
        }
        boolean failedRecently = nowMillis - history.lastFailureMillis <= FAILURE_TTL_MILLIS;
        if (history.failing && failedRecently && nowMillis - history.failingSinceMillis >= UNCONNECTED_MILLIS) {
            problems.add(PeerProblem.UNCONNECTED);
        }
        return problems;
    }
}
