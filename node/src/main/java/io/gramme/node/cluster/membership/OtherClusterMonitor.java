package io.gramme.node.cluster.membership;

import io.gramme.gossip.MemberView;
import io.gramme.node.cluster.membership.OtherClusterEvidence.Caller;
import io.gramme.node.cluster.membership.OtherClusterEvidence.Removal;
import io.gramme.node.cluster.transport.HandshakePolicy.Verdict;
import io.gramme.node.cluster.transport.NodeTransport.OtherClusterListener;
import io.gramme.node.cluster.transport.PeerAddress;
import io.gramme.ring.Epoch;
import io.gramme.ring.Member;
import io.gramme.ring.NodeId;
import io.gramme.ring.Ring;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Collects the evidence that two clusters claim the same address, which happens if a node has lost its data and
 * bootstrapped again, and of members that refuse connections. Evidence expires when the contacts stop. It also records that a member has removed this
 * node, which does not expire. Confined to the control loop.
 */
final class OtherClusterMonitor implements OtherClusterListener {
    /** Members try to reach an absent seed at least twice a minute. */
    static final long EXPIRY_MILLIS = 90_000;

    private static final long CHECK_INTERVAL_MILLIS = 5_000;

    private final ClusterViewPublisher.Ports ports;
    private final ClusterViews views;
    private final MemberReports reports;
    private final Consumer<OtherClusterEvidence> onChange;
    private final Map<String, Refusal> refusals = new TreeMap<>();
    private final Map<String, Refusal> unjoinedRefusals = new TreeMap<>();
    private Set<NodeId> heard = Set.of();
    private @Nullable Caller caller;
    private long callerSeenMillis;
    private @Nullable Removal removal;
    private OtherClusterEvidence published = OtherClusterEvidence.NONE;
    private boolean expiryScheduled;

    private record Refusal(int member, Verdict verdict, long seenMillis) {}

    OtherClusterMonitor(
            ClusterViewPublisher.Ports ports,
            ClusterViews views,
            MemberReports reports,
            Consumer<OtherClusterEvidence> onChange) {
        this.reports = reports;
        this.ports = ports;
        this.views = views;
        this.onChange = onChange;
    }

    @Override
    public void onInboundConnection(String sourceAddress, Epoch callerEpoch, boolean conflict) {
        if (!conflict && caller != null && caller.conflict()) {
            return;
        }
        caller = new Caller(sourceAddress, callerEpoch, conflict);
        callerSeenMillis = ports.clock().monotonicMillis();
        publish();
    }

    @Override
    public void onRefused(PeerAddress address, Verdict verdict) {
        Ring ring = views.current().ring();
        if (ring == null) {
            return;
        }
        for (Member member : ring.members().all()) {
            if (PeerAddress.parse(member.addresses().peer()).equals(address)) {
                refusals.put(
                        member.addresses().peer(),
                        new Refusal(member.index(), verdict, ports.clock().monotonicMillis()));
            }
        }
        for (MemberView node : reports.members()) {
            if (ring.members().byId(Membership.idOf(node)).isEmpty()
                    && GossipConversions.toPeerAddress(node.meta().peerAddress())
                            .equals(address)) {
                unjoinedRefusals.put(
                        node.meta().name(),
                        new Refusal(
                                ClusterView.NOT_JOINED, verdict, ports.clock().monotonicMillis()));
            }
        }
        publish();
    }

    /** Reads which absent members gossip has received packets from. */
    void onTick() {
        heard = reports.heardWhileAbsent(ports.clock().monotonicMillis());
        publish();
    }

    /**
     * A removed node that returns would serve outdated values, and accept writes that never reach the cluster. A peer
     * of an earlier term is ignored: the cluster may have been restored to a time before the removal.
     */
    @Override
    public void onRemovedBy(NodeId peer, Epoch peerEpoch) {
        Ring ring = views.current().ring();
        Member member = ring == null ? null : ring.members().byId(peer).orElse(null);
        if (ring != null && member != null && peerEpoch.term() >= ring.epoch().term()) {
            removal = new Removal(member.name(), ring.epoch().term());
            publish();
        }
    }

    private static Map<String, Verdict> verdicts(Map<String, Refusal> refusals) {
        Map<String, Verdict> verdicts = new TreeMap<>();
        refusals.forEach((key, refusal) -> verdicts.put(key, refusal.verdict));
        return verdicts;
    }

    private void publish() {
        OtherClusterEvidence evidence =
                new OtherClusterEvidence(caller, verdicts(refusals), removal, verdicts(unjoinedRefusals), heard);
        if (!evidence.equals(published)) {
            published = evidence;
            onChange.accept(evidence);
        }
        if (!expiryScheduled && (caller != null || !refusals.isEmpty() || !unjoinedRefusals.isEmpty())) {
            expiryScheduled = true;
            ports.timers().schedule(CHECK_INTERVAL_MILLIS, this::expire);
        }
    }

    private void expire() {
        expiryScheduled = false;
        long cutoffMillis = ports.clock().monotonicMillis() - EXPIRY_MILLIS;
        refusals.values()
                .removeIf(refusal -> refusal.seenMillis < cutoffMillis
                        || views.current().peer(refusal.member).liveness() == Liveness.ALIVE);
        unjoinedRefusals.values().removeIf(refusal -> refusal.seenMillis < cutoffMillis);
        caller = callerSeenMillis < cutoffMillis ? null : caller;
        publish();
    }
}
