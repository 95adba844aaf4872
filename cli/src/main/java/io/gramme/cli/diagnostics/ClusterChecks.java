package io.gramme.cli.diagnostics;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.api.AdminClient;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.ClusterStatus;
import io.gramme.cli.api.Member;
import io.gramme.cli.api.Metrics;
import io.gramme.cli.cluster.FeatureLevel;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.output.Json;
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
    private static final int MIN_PARTITIONS_PER_NODE = 16;

    private final AdminClient admin;

    ClusterChecks(AdminClient admin) {
        this.admin = admin;
    }

    List<Finding> runAll() {
        List<Finding> findings = new ArrayList<>();
        JsonNode status = admin.fetch(ClusterStatus.ROUTE);
        ClusterStatus cluster = ClusterStatus.of(status);
        findings.add(checkQuorum(cluster.partitions()));
        findings.addAll(checkSingleFailures(status.path("singleFailure")));
        findings.addAll(checkPartitionCount(cluster));
        Map<String, List<String>> nodesByVersion = new TreeMap<>();
        Map<String, List<String>> nodesByClusterName = new TreeMap<>();
        Map<String, List<String>> nodesByProblem = new TreeMap<>();
        SettingsComparison settings = new SettingsComparison();
        double skewSeconds = 0;
        long pendingHints = 0;
        for (Member member : Member.sortedByName(cluster.members())) {
            String name = member.name();
            try {
                AdminClient node = admin.connectTo(member);
                CliResponse readiness = node.get("/health/ready");
                findings.add(
                        readiness.isSuccess()
                                ? Finding.ok("node " + name, "ready, admin at " + member.adminAddress())
                                : Finding.fail(
                                        "node " + name,
                                        "not ready, waiting for: " + AdminClient.describeUnmetConditions(readiness),
                                        ""));
                addVersion(name, node, nodesByVersion);
                ClusterStatus view = node.fetchStatus();
                if (!view.clusterName().isEmpty()) {
                    nodesByClusterName
                            .computeIfAbsent(view.clusterName(), newName -> new ArrayList<>())
                            .add(name);
                }
                addProblems(name, view, nodesByProblem);
                Metrics metrics = node.fetchMetrics();
                findings.addAll(checkCounters(name, metrics));
                CliResponse config = node.get("/v1/admin/config");
                findings.addAll(checkSetup(name, config));
                settings.add(name, node, config);
                skewSeconds = Math.max(skewSeconds, Math.abs(metrics.sum("gramme_clock_skew_seconds")));
                pendingHints += Math.round(metrics.sum("gramme_hints_pending"));
            } catch (CommandFailure failure) {
                findings.add(unreachable(member, failure));
            }
        }
        findings.addAll(checkUnjoined(cluster, settings, nodesByProblem, nodesByVersion));
        findings.addAll(checkHealth(nodesByProblem));
        findings.addAll(settings.findings());
        findings.add(checkClusterNames(nodesByClusterName));
        findings.add(checkVersions(nodesByVersion));
        findings.addAll(checkFeatureLevel());
        findings.add(checkClocks(skewSeconds));
        findings.add(checkHints(pendingHints));
        return findings;
    }

    /** Spares and other nodes that have not joined the ring serve clients too, with their own settings. */
    private List<Finding> checkUnjoined(
            ClusterStatus cluster,
            SettingsComparison settings,
            Map<String, List<String>> nodesByProblem,
            Map<String, List<String>> nodesByVersion) {
        List<Finding> findings = new ArrayList<>();
        for (Member member : cluster.unjoined()) {
            try {
                AdminClient node = admin.connectTo(member);
                addVersion(member.name(), node, nodesByVersion);
                settings.add(member.name(), node, node.get("/v1/admin/config"));
                addProblems(member.name(), node.fetchStatus(), nodesByProblem);
            } catch (CommandFailure failure) {
                findings.add(Finding.warn("node " + member.name(), "not checked: " + failure.getMessage(), ""));
            }
        }
        return findings;
    }

    private static void addVersion(String name, AdminClient node, Map<String, List<String>> nodesByVersion) {
        String version = node.get("/version").json().path("version").asText();
        nodesByVersion.computeIfAbsent(version, newVersion -> new ArrayList<>()).add(name);
    }

    private static void addProblems(String name, ClusterStatus view, Map<String, List<String>> nodesByProblem) {
        for (String problem : problemsOf(view)) {
            nodesByProblem
                    .computeIfAbsent(problem, newProblem -> new ArrayList<>())
                    .add(name);
        }
    }

    private static Finding unreachable(Member member, CommandFailure failure) {
        boolean alive = member.isAlive();
        String remedy = failure.nextStep();
        return Finding.fail(
                "node " + member.name(),
                alive
                        ? "alive, but " + failure.getMessage()
                        : member.state() + "; no response from " + member.adminAddress(),
                alive && remedy != null ? remedy : "start the node, or check the network to it");
    }

    /** Running without a spare or a second backup agent is a common choice, so it is only mentioned. */
    static List<Finding> checkSingleFailures(JsonNode failures) {
        return Json.list(failures.path("risks"), risk -> {
            String text = risk.path("text").asText();
            String remedy = risk.path("next").asText();
            return List.of("spare", "backup-agent").contains(risk.path("risk").asText())
                    ? Finding.ok("single failure", text + " (" + remedy + ")")
                    : Finding.warn("single failure", text, remedy);
        });
    }

    /** The faults that a node only counts and logs. */
    static List<Finding> checkCounters(String name, Metrics metrics) {
        List<Finding> findings = new ArrayList<>();
        long unreadable = Math.round(metrics.sum("gramme_storage_errors_total"));
        if (unreadable > 0) {
            findings.add(Finding.warn(
                    "disk " + name,
                    unreadable + " records or pages were unreadable since the node started",
                    "gramme cluster events --node " + name + " --alarms; unless they name missing files, which the"
                            + " node repairs, dmesg and smartctl -a on its machine;"
                            + " a restart rebuilds a damaged index"));
        }
        long dropped = Math.round(metrics.sum("gramme_trace_spans_dropped_total"));
        if (dropped > 0) {
            findings.add(Finding.warn(
                    "traces " + name,
                    dropped + " spans were dropped since the node started",
                    "check traces.endpoint and the collector; the node's log has the cause"));
        }
        return findings;
    }

    /** The warnings that a node logged about its configuration and its machine. Each names its own remedy. */
    private static List<Finding> checkSetup(String name, CliResponse config) {
        return config.isSuccess()
                ? Json.list(
                        config.json().path("warnings"),
                        warning -> Finding.warn("setup " + name, "at its last start: " + warning.asText(), ""))
                : List.of();
    }

    /** The problems that a node reports. If its release provides a remedy, it follows after a line break. */
    private static List<String> problemsOf(ClusterStatus view) {
        List<String> problems = new ArrayList<>(view.reasons());
        view.problems().forEach(problem -> problems.add(problem.text() + "\n" + problem.remedy()));
        return problems;
    }

    static Finding checkQuorum(ClusterStatus.Partitions partitions) {
        long withoutQuorum = partitions.withoutQuorum();
        long degraded = partitions.degraded();
        if (withoutQuorum > 0) {
            return Finding.fail(
                    "quorum", withoutQuorum + " partitions lack a quorum for reads or writes", "gramme cluster status");
        }
        return degraded > 0
                ? Finding.warn("quorum", degraded + " partitions have an unavailable owner", "gramme cluster status")
                : Finding.ok("quorum", "all owners of every partition are available");
    }

    /** Warns if the cluster has outgrown its partition count. With N nodes or fewer, every node owns everything. */
    static List<Finding> checkPartitionCount(ClusterStatus cluster) {
        int nodes = cluster.members().size();
        int replicas = cluster.members().stream().mapToInt(Member::partitions).sum();
        if (nodes <= cluster.n() || replicas >= nodes * MIN_PARTITIONS_PER_NODE) {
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

    /** @param nodesByProblem each problem (with its remedy after a line break), mapped to the nodes that report it */
    static List<Finding> checkHealth(Map<String, List<String>> nodesByProblem) {
        List<Finding> findings = new ArrayList<>();
        nodesByProblem.forEach((problem, nodes) -> {
            // A problem's own text may have several lines.
            String[] parts = problem.split("\n(?!.*\n)", 2);
            String reporters = " (reported by " + String.join(", ", nodes) + ")";
            findings.add(Finding.warn("health", parts[0] + reporters, parts.length > 1 ? parts[1] : ""));
        });
        return findings.isEmpty() ? List.of(Finding.ok("health", "no node reports a problem")) : findings;
    }

    /** @param nodesByClusterName each configured cluster name, mapped to the nodes that use it */
    static Finding checkClusterNames(Map<String, List<String>> nodesByClusterName) {
        return nodesByClusterName.size() <= 1
                ? Finding.ok(
                        "cluster name",
                        nodesByClusterName.isEmpty() ? "not reported" : String.join("", nodesByClusterName.keySet()))
                : Finding.warn(
                        "cluster name",
                        "the nodes' configurations differ: " + nodesByClusterName,
                        "set the same cluster.name on all nodes; a node can join only if its cluster name matches");
    }

    public static Finding checkVersions(Map<String, List<String>> nodesByVersion) {
        return nodesByVersion.size() <= 1
                ? Finding.ok(
                        "versions",
                        nodesByVersion.isEmpty()
                                ? "none"
                                : "all nodes run "
                                        + nodesByVersion.keySet().iterator().next())
                : Finding.warn("versions", "nodes run different versions: " + nodesByVersion, "finish the upgrade");
    }

    /** Empty if the node runs the first release, which has no feature levels. */
    private List<Finding> checkFeatureLevel() {
        CliResponse response = admin.get(FeatureLevel.ROUTE);
        return response.isSuccess() ? List.of(checkFeatureLevel(FeatureLevel.of(response.json()))) : List.of();
    }

    private static Finding checkFeatureLevel(FeatureLevel level) {
        if (level.canRise()) {
            return Finding.warn(
                    "feature level",
                    level.current() + ", but all nodes support " + level.maxSupported(),
                    "gramme cluster upgrade, once you no longer need to roll back to the older release");
        }
        return level.blockers().isEmpty()
                ? Finding.ok("feature level", level.current() + ", the highest supported")
                : Finding.warn(
                        "feature level",
                        level.current() + ": " + String.join("; ", level.blockers()),
                        "finish the upgrade");
    }

    public static Finding checkClocks(double skewSeconds) {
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

    static Finding checkHints(long pending) {
        return pending > 0
                ? Finding.warn("hints", pending + " hints are pending for unavailable nodes", "gramme cluster status")
                : Finding.ok("hints", "none pending");
    }
}
