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

/** {@code /v1/admin/regions}: lists the regions with their state and replication lag, as far as this node knows them. */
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
        RegionStatus now = status.get();
        ObjectNode json = Json.object().put("local", ring.region().name());
        ArrayNode regions = json.putArray("regions");
        for (Region region : ring.regions().all()) {
            ObjectNode one = regions.addObject();
            describe(one, new OwnerLiveness(view, ring), region);
            now.roundTripMillis(region.id()).ifPresent(millis -> one.put("roundTripMillis", millis));
            progress(one, now.progress(region.id()));
            now.missingSinceMillis(region.id())
                    .ifPresent(millis -> one.put(
                            "replicatedUntil", Instant.ofEpochMilli(millis).toString()));
            ArrayNode lags = one.putArray("lag");
            ring.regions().all().forEach(to -> lag(lags, to, now.lag(region.id(), to.id())));
        }
        exchange.json(200, json);
    }

    private static void describe(ObjectNode json, OwnerLiveness liveness, Region region) {
        Ring ring = liveness.ring();
        List<Integer> members =
                ring.members().in(region.id()).stream().map(Member::index).toList();
        json.put("name", region.name())
                .put("state", region.state().text())
                .put("n", region.replicas())
                .put("home", region.id() == ring.regions().home().id())
                .put("nodes", members.size())
                .put("nodesAlive", members.stream().filter(liveness::isUp).count())
                .put("voters", members.stream().filter(ring.group()::contains).count());
    }

    private static void progress(ObjectNode json, @Nullable RegionProgress progress) {
        if (progress != null) {
            ObjectNode one =
                    json.putObject("progress").put("done", progress.done()).put("total", progress.total());
            progress.waitingFor().forEach(one.putArray("waitingFor")::add);
        }
    }

    private static void lag(ArrayNode lags, Region to, @Nullable RegionLag lag) {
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
