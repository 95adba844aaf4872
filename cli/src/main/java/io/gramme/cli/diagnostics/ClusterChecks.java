package io.gramme.cli.diagnostics;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.api.AdminClient;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.Metrics;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.cluster.ClusterCommand;
import io.gramme.cli.cluster.UpgradeCommand;
import io.gramme.cli.command.CommandFailure;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** The checks that {@code gramme doctor} runs against a cluster through the admin API. */
public final class ClusterChecks {
    private static final double SKEW_WARN_SECONDS = 0.5;
    private static final double SKEW_FAIL_SECONDS = 10;
    /** Below this many partitions per node, one partition changes a node's load by more than 6 %. */
    private static final int FEW_PARTITIONS = 16;

    private final AdminClient peek;

    ClusterChecks(AdminClient peek) {
        this.peek = peek;
    }

    List<Finding> all() {
        List<Finding> all = new ArrayList<>();
        JsonNode cluster = peek.cluster();
        all.add(quorum(cluster.path("partitions")));
        all.addAll(partitions(cluster));
        Map<String, List<String>> versions = new TreeMap<>();
        Map<String, List<String>> names = new TreeMap<>();
        Map<String, List<String>> reasons = new TreeMap<>();
        double skew = 0;
        long hints = 0;
        for (JsonNode member : ClusterCommand.byName(cluster.path("members"))) {
            String name = member.path("name").asText();
            String address = member.path("admin").asText();
            try {
                URI admin = peek.to(member).admin();
                CliResponse ready = peek.http().send(admin, CliRequest.get("/health/ready"));
                all.add(
                        ready.isGood()
                                ? Finding.ok("node " + name, "ready, admin at " + address)
                                : Finding.fail(
                                        "node " + name,
                                        "not ready, waiting for: " + AdminClient.waitingFor(ready),
                                        ""));
                String version = peek.http()
                        .send(admin, CliRequest.get("/version"))
                        .json()
                        .path("version")
                        .asText();
                versions.computeIfAbsent(version, any -> new ArrayList<>()).add(name);
                JsonNode view = peek.http()
                        .send(admin, CliRequest.get("/v1/admin/cluster"))
                        .orFail()
                        .json();
                String called = view.path("clusterName").asText();
                if (!called.isEmpty()) {
                    names.computeIfAbsent(called, any -> new ArrayList<>()).add(name);
                }
                for (String reason : reasons(view)) {
                    reasons.computeIfAbsent(reason, any -> new ArrayList<>()).add(name);
                }
                CliResponse answer =
                        peek.http().send(admin, CliRequest.get("/metrics")).orFail();
                Metrics metrics = Metrics.parse(new String(answer.body(), StandardCharsets.UTF_8));
                skew = Math.max(skew, Math.abs(metrics.sum("gramme_clock_skew_seconds")));
                hints += Math.round(metrics.sum("gramme_hints_pending"));
            } catch (CommandFailure silent) {
                all.add(unreachable(member, silent));
            }
        }
        all.addAll(health(reasons));
        all.add(names(names));
        all.add(versions(versions));
        all.addAll(level());
        all.add(clocks(skew));
        all.add(hints(hints));
        return all;
    }

    private static Finding unreachable(JsonNode member, CommandFailure failure) {
        String state = member.path("state").asText();
        boolean alive = state.equals("alive");
        String next = failure.next();
        return Finding.fail(
                "node " + member.path("name").asText(),
                alive
                        ? "alive, but " + failure.getMessage()
                        : state + "; no response from " + member.path("admin").asText(),
                alive && next != null ? next : "restart or replace the node");
    }

    /** The problems that a node reports. If its release provides a remedy, it follows after a line break. */
    private static List<String> reasons(JsonNode view) {
        List<String> all = new ArrayList<>();
        if (view.has("troubles")) {
            view.path("troubles")
                    .forEach(one -> all.add(
                            one.path("text").asText() + "\n" + one.path("next").asText()));
        } else {
            view.path("reasons").forEach(one -> all.add(one.asText()));
        }
        return all;
    }

    static Finding quorum(JsonNode partitions) {
        long without = partitions.path("withoutQuorum").asLong();
        long degraded = partitions.path("degraded").asLong();
        if (without > 0) {
            return Finding.fail("quorum", without + " partitions lack a quorum of owners", "gramme cluster status");
        }
        return degraded > 0
                ? Finding.warn("quorum", degraded + " partitions have an unavailable owner", "gramme cluster status")
                : Finding.ok("quorum", "all owners of every partition are available");
    }

    /** Warns if the cluster has outgrown its partition count. With N nodes or fewer, every node owns everything. */
    static List<Finding> partitions(JsonNode cluster) {
        int nodes = cluster.path("members").size();
        int replicas = 0;
        for (JsonNode member : cluster.path("members")) {
            replicas += member.path("partitions").asInt();
        }
        if (nodes <= cluster.path("n").asInt() || replicas >= nodes * FEW_PARTITIONS) {
            return List.of();
        }
        return List.of(
                Finding.warn(
                        "partitions",
                        String.format(
                                Locale.ROOT,
                                "the %d nodes own only %.1f partitions each, so their load may be uneven",
                                nodes,
                                (double) replicas / nodes),
                        "prefer larger nodes to more nodes, or export the data into a new cluster with a higher replication.partitions"));
    }

    /** @param reasons each problem (with its remedy after a line break), mapped to the nodes that report it */
    static List<Finding> health(Map<String, List<String>> reasons) {
        List<Finding> found = new ArrayList<>();
        reasons.forEach((reason, nodes) -> {
            String[] parts = reason.split("\n", 2);
            String who = " (reported by " + String.join(", ", nodes) + ")";
            found.add(Finding.warn("health", parts[0] + who, parts.length > 1 ? parts[1] : ""));
        });
        return found.isEmpty() ? List.of(Finding.ok("health", "no node reports a problem")) : found;
    }

    /** @param names each configured cluster name, mapped to the nodes that use it */
    static Finding names(Map<String, List<String>> names) {
        return names.size() <= 1
                ? Finding.ok("cluster name", names.isEmpty() ? "not reported" : String.join("", names.keySet()))
                : Finding.warn(
                        "cluster name",
                        "the nodes' configurations differ: " + names,
                        "set the same cluster.name on all nodes; a node can join only if its cluster name matches");
    }

    public static Finding versions(Map<String, List<String>> versions) {
        return versions.size() <= 1
                ? Finding.ok(
                        "versions",
                        versions.isEmpty()
                                ? "none"
                                : "all nodes run "
                                        + versions.keySet().iterator().next())
                : Finding.warn("versions", "nodes run different versions: " + versions, "finish the upgrade");
    }

    /** Empty if the node runs the first release, which has no feature levels. */
    private List<Finding> level() {
        CliResponse answer = peek.http().send(peek.admin(), CliRequest.get(UpgradeCommand.UPGRADE));
        return answer.isGood() ? List.of(level(answer.json())) : List.of();
    }

    /** @param standing the current level, the highest possible level and the members that block a raise */
    static Finding level(JsonNode standing) {
        int level = standing.path("level").asInt();
        List<String> holders = new ArrayList<>();
        standing.path("heldBackBy").forEach(one -> holders.add(one.path("text").asText()));
        if (standing.path("possible").asInt() > level) {
            return Finding.warn(
                    "feature level",
                    level + ", but all nodes support "
                            + standing.path("possible").asText(),
                    "gramme cluster upgrade, once you no longer need to roll back to the older release");
        }
        return holders.isEmpty()
                ? Finding.ok("feature level", level + ", the highest supported")
                : Finding.warn("feature level", level + ": " + String.join("; ", holders), "finish the upgrade");
    }

    public static Finding clocks(double skewSeconds) {
        String detail = String.format(Locale.ROOT, "maximum skew between nodes %.3f s", skewSeconds);
        if (skewSeconds >= SKEW_FAIL_SECONDS) {
            return Finding.fail(
                    "clocks",
                    detail,
                    "run NTP on every node; TTLs, siblings=lww and displayed timestamps depend on the clocks");
        }
        return skewSeconds >= SKEW_WARN_SECONDS
                ? Finding.warn("clocks", detail, "run NTP on every node")
                : Finding.ok("clocks", detail);
    }

    static Finding hints(long pending) {
        return pending > 0
                ? Finding.warn("hints", pending + " hints are pending for unavailable nodes", "gramme cluster status")
                : Finding.ok("hints", "none pending");
    }
}
