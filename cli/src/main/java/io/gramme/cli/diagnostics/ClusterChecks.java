package io.gramme.cli.diagnostics;

import io.gramme.cli.api.AdminClient;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.ClusterStatus;
import io.gramme.cli.api.Member;
import io.gramme.cli.api.Metrics;
import io.gramme.cli.cluster.FeatureLevel;
import io.gramme.cli.command.CommandFailure;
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

    private final AdminClient admin;

    ClusterChecks(AdminClient admin) {
        this.admin = admin;
    }

    List<Finding> all() {
        List<Finding> all = new ArrayList<>();
        ClusterStatus cluster = admin.cluster();
        all.add(quorum(cluster.partitions()));
        all.addAll(partitions(cluster));
        Map<String, List<String>> versions = new TreeMap<>();
        Map<String, List<String>> names = new TreeMap<>();
        Map<String, List<String>> reasons = new TreeMap<>();
        double skew = 0;
        long hints = 0;
        for (Member member : Member.byName(cluster.members())) {
            String name = member.name();
            try {
                AdminClient node = admin.to(member);
                CliResponse ready = node.get("/health/ready");
                all.add(
                        ready.isSuccess()
                                ? Finding.ok("node " + name, "ready, admin at " + member.admin())
                                : Finding.fail(
                                        "node " + name,
                                        "not ready, waiting for: " + AdminClient.waitingFor(ready),
                                        ""));
                String version = node.get("/version").json().path("version").asText();
                versions.computeIfAbsent(version, any -> new ArrayList<>()).add(name);
                ClusterStatus view = node.cluster();
                if (!view.clusterName().isEmpty()) {
                    names.computeIfAbsent(view.clusterName(), any -> new ArrayList<>())
                            .add(name);
                }
                for (String reason : reasons(view)) {
                    reasons.computeIfAbsent(reason, any -> new ArrayList<>()).add(name);
                }
                Metrics metrics = node.metrics();
                skew = Math.max(skew, Math.abs(metrics.sum("gramme_clock_skew_seconds")));
                hints += Math.round(metrics.sum("gramme_hints_pending"));
            } catch (CommandFailure failure) {
                all.add(unreachable(member, failure));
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

    private static Finding unreachable(Member member, CommandFailure failure) {
        boolean alive = member.isAlive();
        String next = failure.next();
        return Finding.fail(
                "node " + member.name(),
                alive ? "alive, but " + failure.getMessage() : member.state() + "; no response from " + member.admin(),
                alive && next != null ? next : "restart or replace the node");
    }

    /** The problems that a node reports. If its release provides a remedy, it follows after a line break. */
    private static List<String> reasons(ClusterStatus view) {
        List<String> all = new ArrayList<>(view.reasons());
        view.troubles().forEach(trouble -> all.add(trouble.text() + "\n" + trouble.next()));
        return all;
    }

    static Finding quorum(ClusterStatus.Partitions partitions) {
        long without = partitions.withoutQuorum();
        long degraded = partitions.degraded();
        if (without > 0) {
            return Finding.fail("quorum", without + " partitions lack a quorum of owners", "gramme cluster status");
        }
        return degraded > 0
                ? Finding.warn("quorum", degraded + " partitions have an unavailable owner", "gramme cluster status")
                : Finding.ok("quorum", "all owners of every partition are available");
    }

    /** Warns if the cluster has outgrown its partition count. With N nodes or fewer, every node owns everything. */
    static List<Finding> partitions(ClusterStatus cluster) {
        int nodes = cluster.members().size();
        int replicas = cluster.members().stream().mapToInt(Member::partitions).sum();
        if (nodes <= cluster.n() || replicas >= nodes * FEW_PARTITIONS) {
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
            String reporters = " (reported by " + String.join(", ", nodes) + ")";
            found.add(Finding.warn("health", parts[0] + reporters, parts.length > 1 ? parts[1] : ""));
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
        CliResponse response = admin.get(FeatureLevel.ROUTE);
        return response.isSuccess() ? List.of(level(FeatureLevel.of(response.json()))) : List.of();
    }

    private static Finding level(FeatureLevel level) {
        if (level.canRise()) {
            return Finding.warn(
                    "feature level",
                    level.current() + ", but all nodes support " + level.possible(),
                    "gramme cluster upgrade, once you no longer need to roll back to the older release");
        }
        return level.blockers().isEmpty()
                ? Finding.ok("feature level", level.current() + ", the highest supported")
                : Finding.warn(
                        "feature level",
                        level.current() + ": " + String.join("; ", level.blockers()),
                        "finish the upgrade");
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
