package io.gramme.node.replication.restore;

import io.gramme.node.base.runtime.Timers;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.membership.ClusterViews;
import io.gramme.node.cluster.membership.OwnerLiveness;
import io.gramme.ring.Ring;

/**
 * Delays the check of a restored disk while its ring may still be the backup's. That ring lacks the owners that were
 * added since, which may be the only ones that know of a purge. Confined to the shard's event loop.
 */
final class RingDiscovery {
    /** The time from the first contact with a running cluster until its ring has been fetched. */
    private static final long FETCH_MILLIS = 3_000;

    private final ClusterViews views;
    private final Timers timers;
    private State state = State.IDLE;

    private enum State {
        IDLE,
        WAITING,
        FETCHING,
        OVER
    }

    RingDiscovery(ClusterViews views, Timers timers) {
        this.views = views;
        this.timers = timers;
    }

    /** Whether the check may begin. Must be called again until it may. */
    boolean isFinished() {
        ClusterView view = views.current();
        Ring ring = view.ring();
        if (ring == null || !view.isRestoreRuledOut()) {
            return false;
        }
        boolean isolated = new OwnerLiveness(view, ring).mayMissRunningCluster();
        if (state == State.IDLE && isolated) {
            endAfter(State.WAITING, OwnerLiveness.PEER_DISCOVERY_MILLIS);
        } else if (state == State.WAITING && !isolated) {
            endAfter(State.FETCHING, FETCH_MILLIS);
        }
        return state == State.IDLE || state == State.OVER;
    }

    private void endAfter(State next, long delayMillis) {
        state = next;
        timers.schedule(delayMillis, () -> state = State.OVER);
    }
}
