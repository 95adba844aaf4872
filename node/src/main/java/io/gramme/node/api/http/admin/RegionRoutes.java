package io.gramme.node.api.http.admin;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.node.api.http.exchange.HttpExchange;
import io.gramme.node.api.http.exchange.Json;
import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.api.http.exchange.RouteTable;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.membership.ClusterViews;
import io.gramme.node.cluster.membership.OwnerLiveness;
import io.gramme.node.replication.region.RegionLag;
import io.gramme.node.replication.region.RegionProgress;
import io.gramme.node.replication.region.RegionStatus;
import io.gramme.ring.Member;
import io.gramme.ring.Region;
import io.gramme.ring.Ring;
import java.time.Instant;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** {@code /v1/admin/regions}: lists the regions with their state and replication lag, in this node's view. */
public final class RegionRoutes implements AdminRoutes {
    private final Supplier<RegionStatus> status;
    private final ClusterViews views;

    /** @param views the control loop's cluster views */
    public RegionRoutes(Supplier<RegionStatus> status, ClusterViews views) {
        this.status = status;
        this.views = views;
    }

    @Override
    public void addTo(RouteTable routes) {
        routes.on("GET", "/v1/admin/regions", this::list);
    }

    private void list(HttpExchange exchange) {
        ClusterView view = views.current();
        Ring ring = view.ring();
        if (ring == null) {
            exchange.problem(Problem.noRing());
            return;
        }
        RegionStatus current = status.get();
        ObjectNode json = Json.object().put("local", ring.region().name());
        ArrayNode regions = json.putArray("regions");
        for (Region region : ring.regions().all()) {
            ObjectNode entry = regions.addObject();
            describe(entry, new OwnerLiveness(view, ring), region);
            current.roundTripMillis(region.id()).ifPresent(millis -> entry.put("roundTripMillis", millis));
            putProgress(entry, current.progress(region.id()));
            current.missingSinceMillis(region.id())
                    .ifPresent(millis -> entry.put(
                            "replicatedUntil", Instant.ofEpochMilli(millis).toString()));
            ArrayNode lags = entry.putArray("lag");
            ring.regions().all().forEach(to -> addLag(lags, to, current.lag(region.id(), to.id())));
        }
        exchange.json(200, json);
    }

    private static void describe(ObjectNode json, OwnerLiveness liveness, Region region) {
        Ring ring = liveness.ring();
        List<Integer> members =
                ring.members().inRegion(region.id()).stream().map(Member::index).toList();
        json.put("name", region.name())
                .put("state", region.state().text())
                .put("n", region.replicas())
                .put("home", region.id() == ring.regions().home().id())
                .put("nodes", members.size())
                .put("nodesAlive", members.stream().filter(liveness::isUp).count())
                .put("voters", members.stream().filter(ring.voters()::contains).count());
    }

    private static void putProgress(ObjectNode json, @Nullable RegionProgress progress) {
        if (progress != null) {
            ObjectNode progressJson =
                    json.putObject("progress").put("done", progress.done()).put("total", progress.total());
            progress.waitingFor().forEach(progressJson.putArray("waitingFor")::add);
        }
    }

    private static void addLag(ArrayNode lags, Region to, @Nullable RegionLag lag) {
        // A partial lag may be too low, and operators wait for a low one before they switch regions.
        if (lag != null && !lag.partial()) {
            lags.addObject()
                    .put("to", to.name())
                    .put("seconds", lag.millis() / 1_000.0)
                    .put("partitionsDue", lag.partitionsDue())
                    .put("reportedSecondsAgo", lag.reportedMillisAgo() / 1_000);
        }
    }
}
