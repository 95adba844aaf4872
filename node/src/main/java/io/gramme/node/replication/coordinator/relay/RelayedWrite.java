package io.gramme.node.replication.coordinator.relay;

import io.gramme.node.base.requests.RequestTimeline.ReplicaAction;
import io.gramme.node.cluster.buckets.RegionQuorum;
import io.gramme.node.cluster.transport.RequestedQuorum;
import io.gramme.node.replication.coordinator.AchievedRegions;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.node.replication.coordinator.quorum.Route;
import io.gramme.ring.Region;
import java.util.BitSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The relays of one write: one for each other region, sent in parallel with the local replication. If the client asked
 * for more than the local region, it also holds back the result until enough regions have acknowledged. Confined to the
 * shard's event loop.
 */
public final class RelayedWrite {
    private final Relays relays;
    private final WriteRequest request;
    private final RegionQuorum regions;
    private final long deadlineNanos;
    private final BitSet sentRegions = new BitSet();
    private @Nullable RegionWait wait;

    public RelayedWrite(Relays relays, WriteRequest request, RegionQuorum regions, long deadlineNanos) {
        this.relays = relays;
        this.request = request;
        this.regions = regions;
        this.deadlineNanos = deadlineNanos;
    }

    /** Relays the encoded record to each region of the route's ring that has not been sent it yet. */
    public void send(Route route, byte[] encoded) {
        RegionWait regionWait = regions == RegionQuorum.LOCAL ? null : waitForRoute(route);
        RequestedQuorum quorum = regionWait == null
                ? RequestedQuorum.DEFAULT
                : new RequestedQuorum(request.options().w(), request.options().pw());
        Relays.Payload payload = new Relays.Payload(route.partition(), request.key(), encoded, quorum);
        for (Region region : route.ring().regions().remoteRegions()) {
            if (sentRegions.get(region.id())) {
                continue;
            }
            sentRegions.set(region.id());
            if (regionWait == null) {
                relays.relay(region, payload, null, () -> {});
            } else {
                GatewayCall.WaitingClient client =
                        new GatewayCall.WaitingClient(request.timeline(), ReplicaAction.RELAY, deadlineNanos);
                regionWait.add(relays.relay(region, payload, client, regionWait::decide));
            }
        }
    }

    private RegionWait waitForRoute(Route route) {
        RegionRequirement requirement = RegionRequirement.ofWrite(route.ring().regions(), regions);
        if (wait == null) {
            wait = new RegionWait(relays.shard, route, requirement, deadlineNanos);
        } else {
            wait.reroute(route, requirement);
        }
        return wait;
    }

    /** Completes the result of a write that has reached W in this region, at once or when other regions have too. */
    public void complete(WriteResult.Written localResult, Route route, Consumer<WriteResult> onResult) {
        RegionWait regionWait = wait;
        if (regionWait == null) {
            onResult.accept(localResult.withRegions(AchievedRegions.onlyLocal(route.ring())));
            return;
        }
        regionWait.await(() -> true, () -> {
            if (regionWait.isReached()) {
                onResult.accept(localResult.withRegions(regionWait.achievedRegions()));
            } else {
                String consequence = "; the write is stored in "
                        + route.ring().region().name() + ", and the other regions receive it when they can";
                Outcome outcome = regionWait.mayBeReached() ? Outcome.UNKNOWN : Outcome.PARTIAL;
                onResult.accept(regionWait.recordMiss(request.operation(), outcome, consequence));
            }
        });
    }
}
