package io.gramme.node.api.http.admin;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.node.api.http.exchange.HttpExchange;
import io.gramme.node.api.http.exchange.Json;
import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.api.http.exchange.Query;
import io.gramme.node.api.http.exchange.RouteTable;
import io.gramme.node.base.background.BudgetState;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.membership.ClusterViews;
import io.gramme.node.replication.repair.AntiEntropy.PairStatus;
import io.gramme.node.replication.repair.ExchangeResult;
import io.gramme.node.replication.repair.NodeRepair;
import io.gramme.node.replication.repair.RepairView;
import io.gramme.ring.Ring;
import java.util.Set;

/** {@code /v1/admin/repairs} reports anti-entropy progress; {@code POST /v1/admin/repair} starts a round. */
public final class RepairRoutes implements AdminRoutes {
    private static final Set<String> PARAMETERS = Set.of("partition");

    private final NodeRepair repair;
    private final ClusterViews views;

    /** @param views the control loop's cluster views */
    public RepairRoutes(NodeRepair repair, ClusterViews views) {
        this.repair = repair;
        this.views = views;
    }

    @Override
    public void addTo(RouteTable routes) {
        routes.on(
                "GET",
                "/v1/admin/repairs",
                exchange -> repair.collectStatus(view -> exchange.json(200, document(view))));
        routes.on("POST", "/v1/admin/repair", this::start);
    }

    private void start(HttpExchange exchange) {
        Ring ring = views.current().ring();
        if (ring == null) {
            exchange.problem(Problem.noRing());
            return;
        }
        Query query = exchange.parameters(PARAMETERS);
        Integer partition =
                query.number("partition", 0, ring.shape().partitions().count() - 1);
        if (query.problem() != null) {
            exchange.problem(query.problem());
        } else if (partition != null && !ring.isOwner(partition, views.current().selfIndex())) {
            exchange.problem(Problem.of(
                    409,
                    "conflict",
                    "this node does not own partition " + partition + "; send the request to one of its owners"));
        } else {
            TaskRoutes.respondAccepted(exchange, repair.start(partition));
        }
    }

    private ObjectNode document(RepairView view) {
        ObjectNode json = Json.object();
        json.put("due", view.duePairs());
        json.putObject("totals")
                .put("rounds", view.totals().rounds())
                .put("failed", view.totals().failed())
                .put("keysRepaired", view.totals().repaired())
                .put("bytes", view.totals().bytes());
        json.putObject("audit")
                .put("rounds", view.scrub().passes())
                .put("partitionsDone", view.scrub().partitionsDone())
                .put("partitions", view.scrub().partitions())
                .put("recordsRead", view.scrub().records());
        ArrayNode untrusted = json.putArray("untrusted");
        view.untrusted().forEach(untrusted::add);
        json.put("damagedRecords", view.damagedRecords());
        json.set("budget", budget(view.budget()));
        ArrayNode pairs = json.putArray("pairs");
        ClusterView cluster = views.current();
        view.pairs().forEach(pair -> pairs.add(pair(cluster, pair)));
        return json;
    }

    private static ObjectNode pair(ClusterView cluster, PairStatus pair) {
        ObjectNode json = Json.object();
        json.put("partition", pair.partition());
        json.put("peer", cluster.name(pair.peer()));
        json.put("state", pair.running() ? "running" : pair.due() ? "due" : "idle");
        if (pair.lastExchangeSecondsAgo() >= 0) {
            json.put("lastRoundSecondsAgo", pair.lastExchangeSecondsAgo());
        }
        ExchangeResult last = pair.lastResult();
        if (last != null) {
            ObjectNode exchange = json.putObject("lastExchange")
                    .put("pulled", last.pulled())
                    .put("pushed", last.pushed())
                    .put("bytes", last.bytes())
                    .put("complete", last.complete());
            if (last.failure() != null) {
                exchange.put("failure", last.failure());
            }
        }
        return json;
    }

    private static ObjectNode budget(BudgetState budget) {
        ObjectNode json = Json.object();
        json.put("bytesPerSecond", budget.bytesPerSecond());
        json.put("fullBytesPerSecond", budget.fullBytesPerSecond());
        json.put("foregroundP99Millis", budget.p99Micros() / 1_000.0);
        json.put("foregroundQuietP99Millis", budget.baselineMicros() / 1_000.0);
        json.put("shedding", budget.shedding());
        ArrayNode tasks = json.putArray("tasks");
        for (BudgetState.TaskUsage task : budget.tasks()) {
            tasks.addObject()
                    .put("task", task.task().text())
                    .put("waiting", task.waiting())
                    .put("waitingBytes", task.waitingBytes())
                    .put("grantedBytes", task.grantedBytes());
        }
        return json;
    }
}
