package io.gramme.chaos.regions;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.oracle.BucketHistory;
import io.gramme.chaos.oracle.ReplicaInspector;
import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.requests.RequestTimeline;
import io.gramme.node.cluster.buckets.RegionQuorum;
import io.gramme.node.cluster.transport.Failure;
import io.gramme.node.cluster.transport.ForwardMessage;
import io.gramme.node.cluster.transport.PeerOutcome;
import io.gramme.node.cluster.transport.PurgeMessage;
import io.gramme.node.cluster.transport.RelayMessage;
import io.gramme.node.cluster.transport.ReplicaMessage;
import io.gramme.node.cluster.transport.Request;
import io.gramme.node.cluster.transport.RoundMessage;
import io.gramme.node.replication.coordinator.ReadRequest;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.write.ForwardCodec;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.node.store.causality.RecordCodec;
import io.gramme.node.store.causality.RequestId;
import io.gramme.ring.Key;
import io.gramme.ring.NodeId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks that, without faults, each dot crosses once to each other region. A record that brings a region no new dot may
 * be relayed only for a retry, for a consistent read or after a refusal, and pushed only while the relay is still in
 * flight, while the key is being purged, as the outdated copy of a key whose write an owner has refused, or to a
 * gateway that lacks it.
 */
final class WanTrafficCheck {
    /** Longer than a relay and a push round that overlap. */
    private static final long MAX_OVERLAP_NANOS = 2_000_000_000;

    private final Cluster cluster;
    private final FindingsSink findings;
    private final Map<Route, RelayedDots> dotsByRoute = new HashMap<>();
    private final Map<Key, Integer> allowedRepeats = new HashMap<>();
    private final Map<Key, Long> purgedNanos = new HashMap<>();
    private final Set<Key> refusedKeys = new HashSet<>();
    private final Set<RequestId> seenIds = new HashSet<>();

    private record Route(Key key, String to) {}

    private static final class RelayedDots {
        private CausalContext dots = CausalContext.EMPTY;
        private long lastNanos;
        private int repeats;
        private final Set<String> reconciledBy = new HashSet<>();

        /**
         * If a write overlaps a purge, only some regions drop the tombstone beside it. Their records then differ with
         * equal dots, so each region may push its own once.
         */
        boolean reconcilesPurge(String from, long purgeNanos) {
            return Math.abs(lastNanos - purgeNanos) <= MAX_OVERLAP_NANOS && reconciledBy.add(from);
        }
    }

    WanTrafficCheck(Cluster cluster, FindingsSink findings) {
        this.cluster = cluster;
        this.findings = findings;
    }

    void onWrite(WriteRequest request) {
        RequestId id = request.id();
        if (id != null && !seenIds.add(id)) {
            allowedRepeats.merge(request.key(), 1, Integer::sum);
        }
    }

    /** A forwarding node tries the next owner after half of a short timeout, which may be less than a round trip. */
    void onForward(ForwardMessage.Forward forward, BucketHistory buckets) {
        try {
            WriteRequest request =
                    ForwardCodec.decode(forward.body(), new RequestTimeline(), startByMillis -> Deadline.NONE);
            if (buckets.allSettings(request.key()).regions(request.options().regions(), true) != RegionQuorum.LOCAL) {
                allowedRepeats.merge(request.key(), 1, Integer::sum);
            }
        } catch (MalformedRecordException e) {
            findings.reportProblem("a forwarded write cannot be decoded: " + e.getMessage());
        }
    }

    void onRead(ReadRequest request, BucketHistory.PossibleSettings settings) {
        if (request.consistent() && settings.regions(request.regions(), false) != RegionQuorum.LOCAL) {
            allowedRepeats.merge(request.key(), 1, Integer::sum);
        }
    }

    /** Even without faults, large values and batches can fill the small write queues of the simulated stores. */
    void onOutcome(Request request, PeerOutcome outcome) {
        if (request instanceof RelayMessage.Relay relay
                && outcome instanceof RelayMessage.RelayAck relayed
                && !relayed.stored()) {
            allowedRepeats.merge(relay.key(), 1, Integer::sum);
        } else if (request instanceof ReplicaMessage.ReplicaWrite write && outcome instanceof Failure.Refused) {
            refusedKeys.add(write.key());
        }
    }

    /** Checks a request that a node sends to another region. */
    void onCrossing(String from, String to, NodeId peer, Request request) {
        if (request instanceof RelayMessage.Relay relay && !relay.key().isStrong()) {
            RelayedDots relayed = recordCrossing(new Route(relay.key(), to), dotsOf(from, relay.key(), relay.record()));
            if (relayed != null && ++relayed.repeats > allowedRepeats.getOrDefault(relay.key(), 0)) {
                findings.reportProblem(relay.key() + " was relayed from region " + from + " to " + to
                        + " again without a new dot, at " + relayed.dots);
            }
        } else if (request instanceof PurgeMessage.PurgeApply purge) {
            purge.items().forEach(item -> purgedNanos.put(item.key(), nowNanos()));
        } else if (request instanceof RoundMessage.RoundRecords round) {
            round.records().stream()
                    .filter(pushed -> !pushed.key().isStrong())
                    .forEach(pushed -> checkPush(
                            from, peer, new Route(pushed.key(), to), dotsOf(from, pushed.key(), pushed.record())));
        }
    }

    private void checkPush(String from, NodeId gateway, Route route, CausalContext dots) {
        RelayedDots relayed = recordCrossing(route, dots);
        // A small record is pushed without an offer, so its owner does not learn that the gateway's is newer.
        if (relayed == null || (refusedKeys.contains(route.key) && !dots.covers(relayed.dots))) {
            return;
        }
        long lastPurgeNanos = purgedNanos.getOrDefault(route.key, 0L);
        if (nowNanos() - Math.max(relayed.lastNanos, lastPurgeNanos) > MAX_OVERLAP_NANOS
                && !(purgedNanos.containsKey(route.key) && relayed.reconcilesPurge(from, lastPurgeNanos))
                && !lacks(gateway, route.key, dots)) {
            findings.reportProblem(route.key + " was pushed from region " + from + " to " + route.to
                    + ", which has long had " + relayed.dots);
        }
    }

    /** A gateway whose own write queue is full still acknowledges a relay that W other replicas have stored. */
    private boolean lacks(NodeId gateway, Key key, CausalContext dots) {
        return cluster.running().stream()
                .filter(node -> node.id().equals(gateway) && !ReplicaInspector.isInLedger(node, key))
                .anyMatch(node -> {
                    KeyRecord stored = ReplicaInspector.liveRecord(node, key);
                    return stored == null || !stored.context().covers(dots);
                });
    }

    private long nowNanos() {
        return cluster.simulation().loop().nowNanos();
    }

    private CausalContext dotsOf(String from, Key key, byte[] record) {
        try {
            return RecordCodec.decode(record).context();
        } catch (MalformedRecordException e) {
            findings.reportProblem("region " + from + " sent a record of " + key + " that cannot be decoded");
            return CausalContext.EMPTY;
        }
    }

    /** Records a crossing. Returns the earlier ones if it brings no new dot, and otherwise {@code null}. */
    private @Nullable RelayedDots recordCrossing(Route route, CausalContext dots) {
        RelayedDots relayed = dotsByRoute.computeIfAbsent(route, _ -> new RelayedDots());
        if (relayed.dots.covers(dots)) {
            return relayed;
        }
        relayed.dots = relayed.dots.union(dots);
        relayed.lastNanos = nowNanos();
        relayed.reconciledBy.clear();
        findings.count(CoverageEvent.DOT_CROSSED_REGIONS);
        return null;
    }
}
