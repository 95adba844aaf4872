package io.gramme.node.cluster.membership;

import io.gramme.ring.Epoch;
import io.gramme.ring.Member;
import io.gramme.ring.NodeId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Holds the view that {@link ClusterViewPublisher} last published to one shard. Confined to the shard's event loop. */
final class ShardViews implements ClusterViews {
    /** The minimum interval between failure reports for one peer. */
    private static final long REPORT_INTERVAL_MILLIS = 200;

    private final ClusterViewPublisher publisher;
    private final List<Listener> listeners = new ArrayList<>();
    private final Map<NodeId, Long> failedAtMillis = new HashMap<>();
    private ClusterView current;
    /** The last epoch for which a delta was forwarded. Avoids duplicates when many requests get the same refusal. */
    private Epoch lastOfferedEpoch = Epoch.NONE;

    ShardViews(ClusterViewPublisher publisher, ClusterView initial) {
        this.publisher = publisher;
        this.current = initial;
    }

    void update(ClusterView view) {
        ClusterView before = current;
        current = view;
        listeners.forEach(listener -> listener.onView(before, view));
    }

    @Override
    public ClusterView current() {
        return current;
    }

    @Override
    public void onChange(Listener listener) {
        listeners.add(listener);
    }

    @Override
    public void requestRing(Epoch epoch, NodeId from) {
        if (current.epoch().compareTo(epoch) < 0) {
            publisher.onRingRequested(epoch, from);
        }
    }

    @Override
    public void offerRing(Epoch epoch, byte[] delta, NodeId from) {
        if (delta.length == 0) {
            requestRing(epoch, from);
        } else if (current.epoch().compareTo(epoch) < 0 && !epoch.equals(lastOfferedEpoch)) {
            lastOfferedEpoch = epoch;
            publisher.onRingOffered(epoch, delta, from);
        }
    }

    /** Drops most reports: successes of peers that have not failed, and failures that were just reported. */
    @Override
    public void reportPeerDelivery(NodeId peer, boolean delivered) {
        if (delivered) {
            if (failedAtMillis.remove(peer) != null) {
                publisher.onPeerDelivery(peer, true);
            }
            return;
        }
        long now = publisher.nowMillis();
        Long reportedMillis = failedAtMillis.get(peer);
        if (reportedMillis == null && failedAtMillis.size() >= Member.MAX_INDICES) {
            return;
        }
        if (reportedMillis == null || now - reportedMillis >= REPORT_INTERVAL_MILLIS) {
            failedAtMillis.put(peer, now);
            publisher.onPeerDelivery(peer, false);
        }
    }
}
