package io.gramme.cli.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.AdminClient;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.api.StrongSupport;
import io.gramme.cli.command.CliDirectory;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.local.LocalCluster;
import io.gramme.cli.local.LocalNode;
import io.gramme.cli.output.TextTable;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** Shows the state of the cluster and groups the cluster-wide operations. */
@Command(
        name = "cluster",
        description = "Shows the status, members and ring of a cluster; runs cluster-wide operations.")
public final class ClusterCommand {
    private static final List<String> ABSENT = List.of("dead", "stopped", "unknown");
    private static final int REGION_COLUMN = 4;

    private final CliContext tool;

    public ClusterCommand(CliContext tool) {
        this.tool = tool;
    }

    public CommandLine commandLine() {
        return new CommandLine(this)
                .addSubcommand(new WaitCommand(tool))
                .addSubcommand(new RegionsCommand(tool))
                .addSubcommand(new EventsCommand(tool))
                .addSubcommand(new RestartCommand(tool))
                .addSubcommand(new UpgradeCommand(tool))
                .addSubcommand(new EnableCommand(tool))
                .addSubcommand(new BootstrapCommand(tool))
                .addSubcommand(new RecoverCommand(tool));
    }

    @Command(
            name = "status",
            description = "Shows health, quorum and nodes. Exits with 10 if a partition lacks a quorum.")
    int status() {
        AdminClient peek = AdminClient.of(tool);
        ObjectNode cluster = (ObjectNode) peek.cluster();
        boolean complete = peek.addHints(cluster.path("members"));
        tool.console().document(cluster, () -> summary(cluster) + membersTable(cluster));
        advise(cluster);
        if (complete) {
            adviseLevel(peek, cluster);
        }
        return cluster.path("partitions").path("withoutQuorum").asInt() > 0 ? ExitCodes.UNHEALTHY : ExitCodes.OK;
    }

    private String summary(JsonNode cluster) {
        JsonNode partitions = cluster.path("partitions");
        String health = cluster.path("healthy").asBoolean()
                ? tool.console().good("healthy")
                : tool.console().bold("degraded");
        String name = cluster.path("clusterName").asText();
        String node = cluster.path("node").asText();
        return "cluster " + (name.isEmpty() ? "" : name + "  ")
                + cluster.path("cluster").asText() + "  epoch "
                + cluster.path("epoch").asText() + level(cluster) + "  N="
                + cluster.path("n").asText() + " R="
                + cluster.path("r").asText() + " W=" + cluster.path("w").asText() + "  " + health + "\npartitions: "
                + partitions.path("ok").asText() + " healthy, "
                + partitions.path("degraded").asText() + " degraded, "
                + partitions.path("withoutQuorum").asText() + " without quorum"
                + (node.isEmpty() ? "" : "; reported by " + node) + "\n" + strongKeys(cluster) + regions(cluster);
    }

    /** The quorums and partitions of the summary are those of the reporting node's region. */
    private static String regions(JsonNode cluster) {
        StringBuilder lines = new StringBuilder();
        for (JsonNode region : cluster.path("regions")) {
            int moving = region.path("moving").asInt();
            boolean several = cluster.path("regions").size() > 1;
            lines.append("region " + region.path("name").asText() + ": ")
                    .append(region.path("state").asText() + ", N="
                            + region.path("n").asText())
                    .append(several && region.path("home").asBoolean() ? ", home" : "")
                    .append(moving > 0 ? ", " + moving + " partitions moving" : "")
                    .append('\n');
        }
        return lines.toString();
    }

    /** Nodes of older releases do not report strong keys. */
    private static String strongKeys(JsonNode cluster) {
        JsonNode enabled = cluster.path(StrongSupport.ENABLED);
        return enabled.isMissingNode()
                ? ""
                : "strong keys: " + (enabled.asBoolean() ? "enabled" : "not enabled") + "\n";
    }

    /** Nodes of the first release do not report a feature level. */
    private static String level(JsonNode cluster) {
        return cluster.has("level") ? "  level " + cluster.path("level").asText() : "";
    }

    private void adviseLevel(AdminClient peek, JsonNode cluster) {
        if (cluster.has("level")) {
            CliResponse answer = peek.http().send(peek.admin(), CliRequest.get(UpgradeCommand.UPGRADE));
            if (answer.isGood()
                    && answer.json().path("possible").asInt()
                            > cluster.path("level").asInt()) {
                tool.console()
                        .next("gramme cluster upgrade, once you no longer need to roll back to the older release");
            }
        }
    }

    private void advise(JsonNode cluster) {
        if (cluster.has("troubles")) {
            adviseTroubles(tool, cluster);
        } else {
            cluster.path("reasons").forEach(reason -> tool.console().warn(reason.asText()));
        }
        for (JsonNode member : cluster.path("members")) {
            String state = member.path("state").asText();
            // Nodes of the first release do not report reasons.
            if (state.equals("suspect") || (state.equals("dead") && !cluster.has("reasons"))) {
                tool.console()
                        .warn(member.path("name").asText() + " is " + state
                                + ": its writes are stored as hints until it returns");
            } else if (says(member, "draining")) {
                String name = member.path("name").asText();
                tool.console().next("gramme node undrain " + name + ", if " + name + " should serve clients again");
            }
        }
        adviseUnjoinedNodes(cluster);
    }

    /** Whether a member is absent because another node runs at its address, so that starting it is no remedy. */
    private static boolean isAddressTaken(JsonNode cluster, JsonNode trouble) {
        if (!ABSENT.contains(trouble.path("reason").asText())) {
            return false;
        }
        JsonNode name = trouble.path("member");
        for (JsonNode other : cluster.path("troubles")) {
            if (other.path("member").equals(name)
                    && other.path("reason").asText().equals("other-cluster")) {
                return true;
            }
        }
        List<JsonNode> unjoined = cluster.path("withoutSeat").findValues("peer");
        for (JsonNode member : cluster.path("members")) {
            if (member.path("name").equals(name) && unjoined.contains(member.path("peer"))) {
                return true;
            }
        }
        return false;
    }

    /** Prints the problems that a node reports, each with its remedy. */
    static void adviseTroubles(CliContext tool, JsonNode cluster) {
        for (JsonNode trouble : cluster.path("troubles")) {
            String since = trouble.path("since").asText();
            tool.console().warn(trouble.path("text").asText() + " (since " + since + ")");
            if (!isAddressTaken(cluster, trouble)) {
                tool.console().next(next(cluster, trouble));
            }
        }
    }

    /**
     * The remedy that the node suggests. For a node of the local cluster, it names the command that starts it, and
     * nothing else unless the node is being removed or a quorum is lost.
     */
    private static String next(JsonNode cluster, JsonNode trouble) {
        String name = trouble.path("member").asText();
        List<LocalNode> own = ABSENT.contains(trouble.path("reason").asText())
                ? LocalCluster.open(CliDirectory.local())
                        .map(LocalCluster::nodes)
                        .orElse(List.of())
                : List.of();
        for (JsonNode member : cluster.path("members")) {
            String data = member.path("data").asText();
            if (member.path("name").asText().equals(name)
                    && own.stream().anyMatch(node -> node.data().getAuthority().equals(data))) {
                String start = "gramme local start " + name;
                boolean needsMore = member.has("removal")
                        || isInLeavingRegion(cluster, member)
                        || cluster.path("partitions").path("withoutQuorum").asInt() > 0;
                return needsMore ? trouble.path("next").asText().replace("gramme node start", start) : start;
            }
        }
        return trouble.path("next").asText();
    }

    private static boolean isInLeavingRegion(JsonNode cluster, JsonNode member) {
        return cluster.path("regions")
                .valueStream()
                .anyMatch(region -> region.path("name").equals(member.path("region"))
                        && region.path("state").asText().equals("leaving"));
    }

    /** Suggests a plan for each node that has not joined. A node named NAME~suffix may be a replacement for NAME. */
    private void adviseUnjoinedNodes(JsonNode cluster) {
        List<String> known =
                cluster.has("regions") ? cluster.path("regions").findValuesAsText("name") : List.of("default");
        Set<String> newRegions = new HashSet<>();
        for (JsonNode waiting : cluster.path("withoutSeat")) {
            String region = waiting.path("region").asText();
            if (!region.isEmpty() && !known.contains(region)) {
                if (newRegions.add(region)) {
                    tool.console().next("gramme plan region add " + region + ", once all its nodes are listed");
                }
                continue;
            }
            String name = waiting.path("name").asText();
            int mark = name.indexOf('~');
            tool.console()
                    .next(
                            mark < 0
                                    ? "gramme plan join " + name
                                    : "gramme plan replace " + name.substring(0, mark) + " " + name
                                            + ", if it is a replacement for that node");
        }
    }

    /** @param cluster a document that lists the ring members and the nodes that have not joined */
    static String membersTable(JsonNode cluster) {
        JsonNode members = cluster.path("members");
        boolean regions = cluster.path("regions").size() > 1
                || cluster.path("withoutSeat").findValue("region") != null;
        List<String> titles =
                new ArrayList<>(List.of("NODE", "STATE", "DATA", "ADMIN", "ZONE", "WEIGHT", "PARTITIONS", "HINTS"));
        if (regions) {
            titles.add(REGION_COLUMN, "REGION");
        }
        TextTable table = new TextTable(titles.toArray(String[]::new));
        List<JsonNode> sorted = byName(members);
        sorted.sort(Comparator.comparing(member -> member.path("region").asText()));
        for (JsonNode member : sorted) {
            long hints = member.path("hints").asLong(-1);
            List<String> row = memberRow(
                    member, state(member), regions ? member.path("region").asText("default") : null);
            row.add(member.path("partitions").asText());
            row.add(hints < 0 ? "-" : Long.toString(hints));
            table.row(row.toArray());
        }
        for (JsonNode waiting : byName(cluster.path("withoutSeat"))) {
            List<String> row = memberRow(
                    waiting, "not joined", regions ? waiting.path("region").asText("-") : null);
            row.addAll(List.of("0", "-"));
            table.row(row.toArray());
        }
        return table.text();
    }

    /** @param region {@code null} if the table has no such column */
    private static List<String> memberRow(JsonNode node, String state, @Nullable String region) {
        List<String> row = new ArrayList<>(List.of(node.path("name").asText(), state));
        Stream.of("data", "admin", "zone", "weight")
                .forEach(field -> row.add(node.path(field).asText()));
        if (region != null) {
            row.add(REGION_COLUMN, region);
        }
        return row;
    }

    private static boolean says(JsonNode member, String condition) {
        for (JsonNode one : member.path("conditions")) {
            if (one.asText().equals(condition)) {
                return true;
            }
        }
        return false;
    }

    /** The member's liveness, followed by the conditions that it reports. */
    private static String state(JsonNode member) {
        StringBuilder state = new StringBuilder(member.path("state").asText());
        member.path("conditions").forEach(condition -> state.append(", ").append(condition.asText()));
        return state.toString();
    }

    /** Sorts by name for display, because the order of node indexes is decided at bootstrap. */
    public static List<JsonNode> byName(JsonNode members) {
        return byName(members, "name");
    }

    /** Sorts documents by the node name in the given field. */
    static List<JsonNode> byName(JsonNode documents, String field) {
        List<JsonNode> sorted = new ArrayList<>();
        documents.forEach(sorted::add);
        sorted.sort(Comparator.comparing(one -> one.path(field).asText()));
        return sorted;
    }

    @Command(
            name = "health",
            description = "Prints the cluster's health as one word. Exits with 10 if a partition lacks a quorum.")
    int health() {
        AdminClient peek = AdminClient.of(tool);
        CliResponse answer = peek.http().send(peek.admin(), CliRequest.get("/health/cluster"));
        JsonNode document = answer.json();
        if (!document.has("partitions")) {
            answer.orFail();
        }
        tool.console().document(document, () -> document.path("status").asText() + "\n");
        return answer.isGood() ? ExitCodes.OK : ExitCodes.UNHEALTHY;
    }

    @Command(name = "members", description = "Lists the nodes with their addresses and states.")
    int members() {
        AdminClient peek = AdminClient.of(tool);
        JsonNode document = peek.http()
                .send(peek.admin(), CliRequest.get("/v1/admin/members"))
                .orFail()
                .json();
        tool.console().document(document, () -> membersTable(document));
        adviseUnjoinedNodes(document);
        return ExitCodes.OK;
    }

    @Command(
            name = "ring",
            description = "Shows how many partitions each node owns; -o json includes every replica set.")
    int ring() {
        JsonNode ring = AdminClient.ring(tool, tool.http());
        tool.console().document(ring, () -> ringText(ring));
        return ExitCodes.OK;
    }

    private static String ringText(JsonNode ring) {
        Map<Integer, Integer> owned = new TreeMap<>();
        ring.path("rows").forEach(row -> row.forEach(owner -> owned.merge(owner.asInt(), 1, Integer::sum)));
        long moving = 0;
        for (JsonNode target : ring.path("targets")) {
            moving += target.isEmpty() ? 0 : 1;
        }
        TextTable table = new TextTable("INDEX", "NODE", "ZONE", "STATE", "PARTITIONS", "SHARE");
        double slots = owned.values().stream().mapToInt(Integer::intValue).sum();
        for (JsonNode member : byName(ring.path("members"))) {
            int count = owned.getOrDefault(member.path("index").asInt(), 0);
            table.row(
                    member.path("index").asText(),
                    member.path("name").asText(),
                    member.path("zone").asText(),
                    state(member),
                    count,
                    String.format(java.util.Locale.ROOT, "%.1f%%", slots == 0 ? 0 : 100 * count / slots));
        }
        String region = ring.path("regions").size() > 1
                ? "region " + ring.path("region").asText() + "  "
                : "";
        return region + "epoch " + ring.path("epoch").asText() + "  "
                + ring.path("partitions").asText() + " partitions  N="
                + ring.path("n").asText() + "  " + moving + " moving\n" + table.text();
    }
}
