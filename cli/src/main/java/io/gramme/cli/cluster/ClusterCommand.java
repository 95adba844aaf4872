package io.gramme.cli.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.AdminClient;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.ClusterStatus;
import io.gramme.cli.api.ClusterStatus.MemberProblem;
import io.gramme.cli.api.Member;
import io.gramme.cli.api.Membership;
import io.gramme.cli.api.Region;
import io.gramme.cli.command.CliDirectory;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.local.LocalCluster;
import io.gramme.cli.local.LocalNode;
import io.gramme.cli.output.Json;
import io.gramme.cli.output.TextTable;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** Shows the state of the cluster and groups the cluster-wide operations. */
@Command(
        name = "cluster",
        description = "Shows the status, members and ring of a cluster; runs cluster-wide operations.")
public final class ClusterCommand {
    private static final List<String> ABSENCE_REASONS = List.of("dead", "stopped", "unknown");
    private static final int REGION_COLUMN = 4;

    private final CliContext cli;

    public ClusterCommand(CliContext cli) {
        this.cli = cli;
    }

    public CommandLine commandLine() {
        return new CommandLine(this)
                .addSubcommand(new WaitCommand(cli))
                .addSubcommand(new RegionsCommand(cli))
                .addSubcommand(new EventsCommand(cli))
                .addSubcommand(new RestartCommand(cli))
                .addSubcommand(new UpgradeCommand(cli))
                .addSubcommand(new EnableCommand(cli))
                .addSubcommand(new BootstrapCommand(cli))
                .addSubcommand(new RecoverCommand(cli));
    }

    @Command(
            name = "status",
            description =
                    "Shows health, quorum, nodes and when a disk will be full. Exits with 10 if a partition lacks a quorum.")
    int status() {
        AdminClient admin = AdminClient.of(cli);
        JsonNode document = admin.fetch(ClusterStatus.ROUTE);
        boolean allResponded = admin.addHintCounts(document.path("members"));
        DiskForecast.addTo(document.path("members"), admin);
        ClusterStatus cluster = ClusterStatus.of(document);
        if (document.has(ClusterStaleness.FIELD)) {
            JsonNode own = document.get(ClusterStaleness.FIELD);
            ((ObjectNode) document).set(ClusterStaleness.FIELD, ClusterStaleness.collect(admin, cluster, own));
        }
        cli.console()
                .document(
                        document,
                        () -> summary(cluster, document)
                                + DiskForecast.line(document.path("members"))
                                + singleFailureLines(document.path("singleFailure"), cluster)
                                + movesLine(admin, document)
                                + replacementLine(document)
                                + membersTable(cluster.membership(), document));
        advise(cluster, document.has("reasons"));
        adviseUnjoinedNodes(cluster.membership(), spares(document));
        if (allResponded && cluster.featureLevel() > 0) {
            adviseUpgrade(admin, cluster.featureLevel());
        }
        return cluster.lacksQuorum() ? ExitCodes.UNHEALTHY : ExitCodes.OK;
    }

    private String summary(ClusterStatus cluster, JsonNode document) {
        ClusterStatus.Partitions partitions = cluster.partitions();
        String health = cluster.healthy()
                ? cli.console().green("healthy")
                : cli.console().bold(cluster.lacksQuorum() ? "unavailable" : "degraded");
        String strongKeys = cluster.hasStrongKeys() ? "enabled" : "not enabled";
        return "cluster " + (cluster.clusterName().isEmpty() ? "" : cluster.clusterName() + "  ")
                + document.path("cluster").asText()
                + "  epoch " + document.path("epoch").asText()
                + (cluster.featureLevel() > 0 ? "  level " + cluster.featureLevel() : "")
                + "  N=" + cluster.n()
                + " R=" + document.path("r").asText()
                + " W=" + document.path("w").asText()
                + "  " + health
                + "\npartitions: " + partitions.ok() + " healthy, "
                + partitions.degraded() + " degraded, "
                + partitions.withoutQuorum() + " without quorum"
                + (cluster.node().isEmpty() ? "" : "; reported by " + cluster.node()) + "\n"
                + (cluster.strongKeys() == null ? "" : "strong keys: " + strongKeys + "\n")
                + ClusterStaleness.lines(
                        document.path(ClusterStaleness.FIELD),
                        cluster.membership().regions().size() > 1)
                + regionLines(cluster.membership().regions());
    }

    /** During an outage, the next failure is not the question. */
    private static String singleFailureLines(JsonNode failures, ClusterStatus cluster) {
        StringBuilder lines = new StringBuilder();
        if (failures.path("survivesNodeLoss").asBoolean()) {
            lines.append("single failure: survives the loss of any node, with the default quorums\n");
        }
        failures.path("risks")
                .forEach(risk -> lines.append("risk: " + risk.path("text").asText() + "\n"));
        return cluster.lacksQuorum() ? "" : lines.toString();
    }

    /** The problems that follow the table name the nodes that block a move. */
    private String movesLine(AdminClient admin, JsonNode status) {
        long moving = status.path("movingPartitions").asLong();
        if (moving == 0) {
            return "";
        }
        String progress;
        try {
            progress = new MoveProgress().fetch(admin, Ring.of(admin.fetch("/v1/admin/ring")));
        } catch (CommandFailure unavailable) {
            progress = "";
        }
        return "moves: " + moving + " partitions, "
                + (progress.isEmpty() ? "progress unknown, because a receiving node has not reported it" : progress)
                + "\n";
    }

    private static String replacementLine(JsonNode status) {
        JsonNode text = status.at("/replacement/outage/text");
        return text.isMissingNode() ? "" : "replacement: " + text.asText() + "\n";
    }

    private static List<String> spares(JsonNode status) {
        return Json.strings(status.at("/replacement/spares"));
    }

    private static String regionLines(List<Region> regions) {
        StringBuilder lines = new StringBuilder();
        for (Region region : regions) {
            lines.append("region " + region.name() + ": " + region.state() + ", N=" + region.n())
                    .append(regions.size() > 1 && region.home() ? ", home" : "")
                    .append(
                            region.movingPartitions() > 0
                                    ? ", " + region.movingPartitions() + " partitions moving"
                                    : "")
                    .append('\n');
        }
        return lines.toString();
    }

    private void adviseUpgrade(AdminClient admin, int level) {
        CliResponse response = admin.get(FeatureLevel.ROUTE);
        if (response.isSuccess() && FeatureLevel.of(response.json()).maxSupported() > level) {
            cli.console()
                    .suggestNext("gramme cluster upgrade, once you no longer need to roll back to the older release");
        }
    }

    /** @param reportsDeadMembers false for a node of the first release, which reports no problems */
    private void advise(ClusterStatus cluster, boolean reportsDeadMembers) {
        adviseProblems(cli, cluster, "");
        cluster.reasons().forEach(cli.console()::warn);
        for (Member member : cluster.members()) {
            String name = member.name();
            String state = member.state();
            if (state.equals("suspect") || (state.equals("dead") && !reportsDeadMembers)) {
                cli.console().warn(name + " is " + state + ": its writes are stored as hints until it returns");
            } else if (member.isDraining()) {
                cli.console()
                        .suggestNext("gramme node undrain " + name + ", if " + name + " should serve clients again");
            }
        }
    }

    private static boolean hasOtherClusterAtAddress(ClusterStatus cluster, String name) {
        return cluster.problems().stream()
                .anyMatch(problem ->
                        problem.member().equals(name) && problem.reason().equals("other-cluster"));
    }

    /** Whether a node that has not joined runs at a member's address, as one does after losing its disk. */
    private static boolean isAddressTaken(ClusterStatus cluster, String name) {
        List<String> unjoinedPeers = cluster.unjoined().stream()
                .map(Member::peerAddress)
                .filter(peer -> !peer.isEmpty())
                .toList();
        return cluster.members().stream()
                .anyMatch(member -> member.name().equals(name) && unjoinedPeers.contains(member.peerAddress()));
    }

    /** Prints the problems that a node reports, each with its remedy, unless that is {@code runningCommand}. */
    static void adviseProblems(CliContext cli, ClusterStatus cluster, String runningCommand) {
        for (MemberProblem problem : cluster.problems()) {
            cli.console().warn(problem.text() + " (since " + problem.since() + ")");
            if (!runningCommand.isEmpty() && problem.remedy().equals(runningCommand)) {
                // The command that has just failed is no remedy.
                continue;
            }
            if (!ABSENCE_REASONS.contains(problem.reason())) {
                cli.console().suggestNext(problem.remedy());
            } else if (!hasOtherClusterAtAddress(cluster, problem.member())) {
                adviseOnAbsence(cli, cluster, problem);
            }
        }
    }

    /** With a quorum, the advice to the node at a taken address suffices. Without one, its plan cannot be committed. */
    private static void adviseOnAbsence(CliContext cli, ClusterStatus cluster, MemberProblem problem) {
        if (!isAddressTaken(cluster, problem.member())) {
            cli.console().suggestNext(remedyForAbsence(cluster, problem));
        } else if (cluster.lacksQuorum()) {
            cli.console()
                    .suggestNext("a new node runs at the address of " + problem.member()
                            + "; stop it, put the original data directory back, and run " + problem.remedy());
        }
    }

    /**
     * The remedy that the node suggests. For a node of the local cluster, it names the command that starts it, and
     * nothing else unless the node is being removed or a quorum is lost.
     */
    private static String remedyForAbsence(ClusterStatus cluster, MemberProblem problem) {
        List<LocalNode> localNodes = LocalCluster.open(CliDirectory.localCluster())
                .map(LocalCluster::nodes)
                .orElse(List.of());
        for (Member member : cluster.members()) {
            if (member.name().equals(problem.member())
                    && localNodes.stream()
                            .anyMatch(node -> node.dataUri().getAuthority().equals(member.dataAddress()))) {
                String startCommand = "gramme local start " + member.name();
                boolean needsFullRemedy = member.isBeingRemoved()
                        || Region.isLeaving(cluster.membership().regions(), member.region())
                        || cluster.lacksQuorum();
                return needsFullRemedy ? problem.remedy().replace("gramme node start", startCommand) : startCommand;
            }
        }
        return problem.remedy();
    }

    /** Suggests a plan for each waiting node but the spares. A node named NAME~suffix may replace NAME, even as a spare. */
    private void adviseUnjoinedNodes(Membership membership, List<String> spares) {
        List<String> knownRegions = membership.regions().isEmpty()
                ? List.of("default")
                : membership.regions().stream().map(Region::name).toList();
        Set<String> newRegions = new HashSet<>();
        for (Member unjoined : membership.unjoined()) {
            if (spares.contains(unjoined.name()) && !unjoined.name().contains("~")) {
                continue;
            }
            String region = unjoined.region();
            if (!region.isEmpty() && !knownRegions.contains(region)) {
                if (newRegions.add(region)) {
                    cli.console().suggestNext("gramme plan region add " + region + ", once all its nodes are listed");
                }
                continue;
            }
            String name = unjoined.name();
            int suffixStart = name.indexOf('~');
            cli.console()
                    .suggestNext(
                            suffixStart < 0
                                    ? "gramme plan join " + name
                                    : "gramme plan replace " + name.substring(0, suffixStart) + " " + name
                                            + ", if the data directory of that node is gone for good");
        }
    }

    private static String membersTable(Membership membership, JsonNode document) {
        List<String> spares = spares(document);
        boolean showRegions = membership.regions().size() > 1
                || membership.unjoined().stream()
                        .anyMatch(node -> !node.region().isEmpty());
        List<String> headers =
                new ArrayList<>(List.of("NODE", "STATE", "DATA", "ADMIN", "ZONE", "WEIGHT", "PARTITIONS", "HINTS"));
        if (showRegions) {
            headers.add(REGION_COLUMN, "REGION");
        }
        TextTable table = new TextTable(headers.toArray(String[]::new));
        List<Member> members = new ArrayList<>(membership.members());
        members.sort(Comparator.comparing(Member::region).thenComparing(Member::name));
        for (Member member : members) {
            table.row(memberRow(member, state(member), showRegions ? "default" : null));
        }
        for (Member unjoined : Member.sortedByName(membership.unjoined())) {
            table.row(memberRow(
                    unjoined, spares.contains(unjoined.name()) ? "spare" : "not joined", showRegions ? "-" : null));
        }
        for (String name : Json.strings(document.at("/replacement/deadSpares"))) {
            List<String> row = new ArrayList<>(List.of(name, "dead spare"));
            row.addAll(Collections.nCopies(headers.size() - row.size(), "-"));
            table.row(row.toArray());
        }
        return table.text();
    }

    /** @param defaultRegion the region of a node that reports none; {@code null} if the table has no such column */
    private static Object[] memberRow(Member node, String state, @Nullable String defaultRegion) {
        String hints = node.pendingHints() < 0 ? "-" : Long.toString(node.pendingHints());
        List<Object> row = new ArrayList<>(List.of(
                node.name(),
                state,
                node.dataAddress(),
                node.adminAddress(),
                node.zone(),
                node.weight(),
                node.partitions(),
                hints));
        if (defaultRegion != null) {
            row.add(REGION_COLUMN, node.region().isEmpty() ? defaultRegion : node.region());
        }
        return row.toArray();
    }

    /** The member's liveness, followed by its removal and the conditions that it reports. */
    private static String state(Member member) {
        return member.state()
                + (member.isBeingRemoved() ? ", " + member.removal() : "")
                + (member.conditions().isEmpty() ? "" : ", " + String.join(", ", member.conditions()));
    }

    @Command(
            name = "health",
            description = "Prints the cluster's health as one word. Exits with 10 if a partition lacks a quorum.")
    int health() {
        CliResponse response = AdminClient.of(cli).get("/health/cluster");
        JsonNode document = response.json();
        if (!document.has("partitions")) {
            response.orFail();
        }
        cli.console().document(document, () -> document.path("status").asText() + "\n");
        if (document.path("state").asText().equals("unavailable")) {
            cli.console()
                    .warn("unavailable: " + document.at("/partitions/withoutQuorum") + " partitions lack a quorum");
        }
        return response.isSuccess() ? ExitCodes.OK : ExitCodes.UNHEALTHY;
    }

    @Command(name = "members", description = "Lists the nodes with their addresses and states.")
    int members() {
        JsonNode document = AdminClient.of(cli).fetch(Membership.ROUTE);
        Membership membership = Membership.of(document);
        cli.console().document(document, () -> membersTable(membership, document));
        adviseUnjoinedNodes(membership, spares(document));
        return ExitCodes.OK;
    }

    @Command(
            name = "ring",
            description = "Shows how many partitions each node owns; -o json includes every replica set.")
    int ring() {
        JsonNode ring = AdminClient.fetchRing(cli, cli.http());
        cli.console().document(ring, () -> ringText(ring));
        return ExitCodes.OK;
    }

    private static String ringText(JsonNode document) {
        Ring ring = Ring.of(document);
        Map<Integer, Integer> partitionsByOwner = new TreeMap<>();
        ring.replicaSets()
                .forEach(replicaSet -> replicaSet.forEach(owner -> partitionsByOwner.merge(owner, 1, Integer::sum)));
        TextTable table = new TextTable("INDEX", "NODE", "ZONE", "STATE", "PARTITIONS", "SHARE");
        double totalReplicas =
                partitionsByOwner.values().stream().mapToInt(Integer::intValue).sum();
        for (Member member : Member.sortedByName(ring.members())) {
            int count = partitionsByOwner.getOrDefault(member.index(), 0);
            table.row(
                    member.index(),
                    member.name(),
                    member.zone(),
                    state(member),
                    count,
                    String.format(Locale.ROOT, "%.1f%%", totalReplicas == 0 ? 0 : 100 * count / totalReplicas));
        }
        return (ring.regions().size() > 1 ? "region " + ring.region() + "  " : "")
                + "epoch " + ring.epoch() + "  " + document.path("partitions").asText() + " partitions  N="
                + document.path("n").asText() + "  " + ring.movingPartitions() + " moving\n" + table.text();
    }
}
