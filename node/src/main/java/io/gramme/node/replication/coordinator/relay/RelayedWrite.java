package io.gramme.node.replication.coordinator.relay;

import io.gramme.node.base.requests.Phases.ReplicaAction;
import io.gramme.node.cluster.buckets.RegionQuorum;
import io.gramme.node.cluster.transport.NamedQuorum;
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
 * The relays of one write: one for each other region, sent beside the local replication. If the client asked for more
 * than the local region, it also holds back the result until enough regions have acknowledged. Confined to the shard's
 * event loop.
 */
public final class RelayedWrite {
    private final Relays relays;
    private final WriteRequest request;
    private final RegionQuorum regions;
    private final long deadlineNanos;
    private final BitSet sent = new BitSet();
    private @Nullable RegionWait wait;

    public RelayedWrite(Relays relays, WriteRequest request, RegionQuorum regions, long deadlineNanos) {
        this.relays = relays;
        this.request = request;
        this.regions = regions;
        this.deadlineNanos = deadlineNanos;
    }

    /** Relays the encoded record to each region of the route's ring that has not been sent it yet. */
    public void send(Route route, byte[] wire) {
        RegionWait waiting = regions == RegionQuorum.LOCAL ? null : waitUnder(route);
        NamedQuorum quorum = waiting == null
                ? NamedQuorum.DEFAULT
                : new NamedQuorum(request.options().w(), request.options().pw());
        Relays.Parcel parcel = new Relays.Parcel(route.partition(), request.key(), wire, quorum);
        for (Region region : route.ring().regions().others()) {
            if (sent.get(region.id())) {
                continue;
            }
            sent.set(region.id());
            if (waiting == null) {
                relays.relay(region, parcel, null, () -> {});
            } else {
                GatewayCall.Client client =
                        new GatewayCall.Client(request.phases(), ReplicaAction.RELAY, deadlineNanos);
                waiting.add(relays.relay(region, parcel, client, waiting::decide));
            }
        }
    }

    private RegionWait waitUnder(Route route) {
        RegionGoal goal = RegionGoal.ofWrite(route.ring().regions(), regions);
        if (wait == null) {
            wait = new RegionWait(relays.shard, route, goal, deadlineNanos);
        } else {
            wait.reroute(route, goal);
        }
        return wait;
    }

    /** Completes the result of a write that has reached W in this region, at once or when other regions have too. */
    public void complete(WriteResult.Written local, Route route, Consumer<WriteResult> onResult) {
        RegionWait waiting = wait;
        if (waiting == null) {
            onResult.accept(local.in(AchievedRegions.onlyLocal(route.ring())));
            return;
        }
        waiting.await(() -> true, () -> {
            if (waiting.isReached()) {
                onResult.accept(local.in(waiting.achieved()));
            } else {
                String consequence = "; the write is stored in "
                        + route.ring().region().name() + ", and the other regions receive it when they can";
                Outcome outcome = waiting.mayBeReached() ? Outcome.UNKNOWN : Outcome.PARTIAL;
                onResult.accept(waiting.missed(request.operation(), outcome, consequence));
            }
        });
    }
}
