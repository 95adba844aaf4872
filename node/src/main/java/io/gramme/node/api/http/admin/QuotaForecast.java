package io.gramme.node.api.http.admin;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.node.api.http.admin.ForwardedCall.ForwardedRequestHead;
import io.gramme.node.api.http.exchange.Json;
import io.gramme.node.base.runtime.ScatterGather;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.membership.ClusterViews;
import io.gramme.node.cluster.transport.AdminMessage.ForwardedAdminReply;
import io.gramme.node.cluster.transport.AdminMessage.ForwardedAdminRequest;
import io.gramme.node.cluster.transport.Transport;
import io.gramme.ring.Member;
import io.gramme.ring.Ring;
import io.gramme.ring.plan.PlanCost;
import io.vertx.core.MultiMap;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Names the buckets that a plan may make full, from the usage that the reachable members report.
 *
 * <p>A node's allowance follows the number of its partitions. Evenly spread data follows it too, but a large collection
 * stays whole in one partition. Nodes do not count sizes by partition, so the forecast assumes the unfavourable case: a
 * node keeps all its uneven bytes, and if it receives partitions, also gets those of the node that has the most.
 */
public final class QuotaForecast {
    private static final int TIMEOUT_MILLIS = 2_000;

    private final UsageRoutes localUsage;
    private final Transport peers;
    private final ClusterViews views;

    public QuotaForecast(UsageRoutes localUsage, Transport peers, ClusterViews views) {
        this.localUsage = localUsage;
        this.peers = peers;
        this.views = views;
    }

    /** Collects a warning for each bucket. No peer is queried unless a bucket has a quota. */
    void collect(PlanCost plan, Consumer<List<String>> onWarnings) {
        ClusterView view = views.current();
        Ring ring = view.ring();
        Map<ByteBuffer, Spread> spreads = new TreeMap<>();
        add(view.selfIndex(), localUsage.report(bucket -> true), spreads);
        if (ring == null || spreads.isEmpty()) {
            onWarnings.accept(List.of());
            return;
        }
        List<Member> others = ring.members().all().stream()
                .filter(member -> member.index() != view.selfIndex()
                        && view.peer(member.index()).reachable())
                .toList();
        ScatterGather.<Member, Boolean>queryEach(others, (member, onDone) -> query(member, spreads, onDone), done -> {
            List<String> warnings = new ArrayList<>();
            int partitions = ring.shape().partitions().count();
            spreads.forEach((bucket, spread) -> spread.addWarning(bucket, plan, partitions, warnings));
            onWarnings.accept(warnings);
        });
    }

    private void query(Member member, Map<ByteBuffer, Spread> spreads, Consumer<Boolean> onDone) {
        byte[] head = new ForwardedRequestHead("GET", UsageRoutes.PATH, MultiMap.caseInsensitiveMultiMap()).encode();
        peers.request(member.id(), new ForwardedAdminRequest(head, new byte[0]), TIMEOUT_MILLIS, outcome -> {
            if (outcome instanceof ForwardedAdminReply reply) {
                add(member.index(), Json.parseResponse(reply.body()), spreads);
            }
            onDone.accept(true);
        });
    }

    private static void add(int node, JsonNode report, Map<ByteBuffer, Spread> spreads) {
        for (JsonNode entry : report.path("buckets")) {
            if (entry.has("quota") && !entry.path("state").asText().equals("dropped")) {
                spreads.computeIfAbsent(ByteBuffer.wrap(UsageRoutes.nameOf(entry)), name -> new Spread())
                        .add(node, entry);
            }
        }
    }

    /** How one bucket's data is spread over the nodes. All sizes are the bytes that the quota counts. */
    private static final class Spread {
        private final Map<Integer, Double> unevenBytes = new HashMap<>();
        private double quotaBytes;
        private double allowanceBytes;
        private double evenBytes;
        private double fullest;

        void add(int node, JsonNode entry) {
            double used = entry.path("used").asDouble();
            double bytes = used * entry.path("allowance").asDouble();
            // Release 0.7.0 does not report how much is uneven.
            double uneven = entry.path("uneven").asDouble(1);
            unevenBytes.put(node, bytes * uneven);
            evenBytes += bytes * (1 - uneven);
            allowanceBytes += entry.path("allowance").asDouble();
            quotaBytes = entry.path("quota").asDouble();
            fullest = Math.max(fullest, used);
        }

        void addWarning(ByteBuffer bucket, PlanCost plan, int partitions, List<String> warnings) {
            DoubleSummaryStatistics uneven = unevenBytes.values().stream()
                    .mapToDouble(Double::doubleValue)
                    .summaryStatistics();
            // Replicas report the same collection, which no node can hold twice.
            double oneCopyBytes = Math.max(uneven.getMax(), uneven.getSum() * quotaBytes / allowanceBytes);
            double worst = 0;
            String worstNode = "";
            for (PlanCost.Load load : plan.loads()) {
                boolean receives = plan.pairs().stream().anyMatch(pair -> pair.to() == load.node());
                double bytes = unevenBytes.getOrDefault(load.node(), 0.0) + (receives ? uneven.getMax() : 0);
                double used = evenBytes / allowanceBytes
                        + Math.min(bytes, oneCopyBytes) / (quotaBytes * load.after() / partitions);
                if (load.after() > 0 && (receives || load.after() < load.before()) && used > worst) {
                    worst = used;
                    worstNode = load.name();
                }
            }
            if (worst >= 1 && percent(worst) > percent(fullest)) {
                warnings.add("the bucket " + StandardCharsets.UTF_8.decode(bucket.duplicate())
                        + " may become full, because its data is spread unevenly: its fullest node is at "
                        + percent(fullest) + "% of its part of the quota, and " + worstNode + " could reach "
                        + percent(worst) + "%; raise the quota before you commit, or split its large collections");
            }
        }

        private static long percent(double ratio) {
            return Math.round(100 * ratio);
        }
    }
}
