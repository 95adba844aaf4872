package io.gramme.node.cluster.membership;

import io.gramme.node.cluster.membership.OtherClusters.Caller;
import io.gramme.node.cluster.membership.OtherClusters.Removal;
import io.gramme.node.cluster.transport.NodeTransport.OtherClusterListener;
import io.gramme.node.cluster.transport.PeerAddress;
import io.gramme.ring.Epoch;
import io.gramme.ring.Member;
import io.gramme.ring.NodeId;
import io.gramme.ring.Ring;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Collects the evidence that two clusters claim the same address, which happens if a node has lost its data and
 * bootstrapped again. Evidence expires when the contacts stop. It also records that another region has removed this
 * node, which does not expire. Confined to the control loop.
 */
final class OtherClusterMonitor implements OtherClusterListener {
    /** Members try to reach an absent seed at least twice a minute. */
    static final long EXPIRY_MILLIS = 90_000;

    private static final long CHECK_MILLIS = 5_000;

    private final ClusterViewPublisher.Ports ports;
    private final ClusterViews views;
    private final Consumer<OtherClusters> onChange;
    private final Map<String, Long> occupiedMillis = new TreeMap<>();
    private @Nullable Caller caller;
    private long calledMillis;
    private @Nullable Removal removal;
    private OtherClusters published = OtherClusters.NONE;
    private boolean checking;

    OtherClusterMonitor(ClusterViewPublisher.Ports ports, ClusterViews views, Consumer<OtherClusters> onChange) {
        this.ports = ports;
        this.views = views;
        this.onChange = onChange;
    }

    @Override
    public void onCalled(String sourceAddress, Epoch callerEpoch, boolean conflict) {
        if (!conflict && caller != null && caller.conflict()) {
            return;
        }
        caller = new Caller(sourceAddress, callerEpoch, conflict);
        calledMillis = ports.clock().monotonicMillis();
        publish();
    }

    @Override
    public void onRefused(PeerAddress address) {
        Ring ring = views.current().ring();
        if (ring == null) {
            return;
        }
        for (Member member : ring.members().all()) {
            if (PeerAddress.parse(member.addresses().peer()).equals(address)) {
                occupiedMillis.put(member.addresses().peer(), ports.clock().monotonicMillis());
                publish();
            }
        }
    }

    /** The nodes of a lost region that return still reach each other, and would accept writes that never leave it. */
    @Override
    public void onRemovedBy(NodeId peer) {
        Ring ring = views.current().ring();
        Member member = ring == null ? null : ring.members().byId(peer).orElse(null);
        if (ring != null && member != null && !ring.isLocal(member.index())) {
            removal = new Removal(member.name(), ring.epoch().term());
            publish();
        }
    }

    private void publish() {
        OtherClusters now = new OtherClusters(caller, new TreeSet<>(occupiedMillis.keySet()), removal);
        if (!now.equals(published)) {
            published = now;
            onChange.accept(now);
        }
        if (!checking && (caller != null || !occupiedMillis.isEmpty())) {
            checking = true;
            ports.timers().schedule(CHECK_MILLIS, this::expire);
        }
    }

    private void expire() {
        checking = false;
        long oldest = ports.clock().monotonicMillis() - EXPIRY_MILLIS;
        occupiedMillis.values().removeIf(millis -> millis < oldest);
        caller = calledMillis < oldest ? null : caller;
        publish();
    }
}
