package io.gramme.cli.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.NodeTask;
import io.gramme.cli.api.Task;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.command.RegionNames;
import io.gramme.cli.output.Json;
import io.gramme.cli.output.TextTable;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Creates, lists and deletes cluster snapshots, which consist of hard links to immutable files on each node's disk. */
@Command(
        name = "snapshot",
        description = {
            "Creates, lists and deletes cluster snapshots, which have one part on each node's disk.",
            "gramme snapshot restore PART DIR turns a part into a data directory for starting a node.",
            "gramme snapshot mark-restored DIR marks a data directory that was rolled back by a volume snapshot.",
            "gramme snapshot export PART... > FILE exports the data of all parts for gramme import."
        })
public final class SnapshotCommand {
    private static final DateTimeFormatter NAME =
            DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss").withZone(ZoneOffset.UTC);

    private final CliContext tool;

    public SnapshotCommand(CliContext tool) {
        this.tool = tool;
    }

    public CommandLine commandLine() {
        return new CommandLine(this);
    }

    @Command(
            name = "create",
            description = "Takes a snapshot of all members. Exits with 1 if any member's part is missing.")
    int create(
            @Parameters(
                            arity = "0..1",
                            paramLabel = "NAME",
                            description = "Letters, digits, dots and dashes (default: the current time).")
                    @Nullable
                    String name,
            @Option(
                            names = "--node",
                            paramLabel = "NODE",
                            description = "Takes a snapshot of only this node; it cannot restore the cluster.")
                    @Nullable
                    String node,
            @Option(
                            names = "--region",
                            paramLabel = "REGION",
                            description =
                                    "Takes a snapshot of only this region, without the writes that have not reached it.")
                    @Nullable
                    String region) {
        if (node != null && region != null) {
            throw new CommandFailure(ExitCodes.USAGE, "--node and --region cannot be combined; pass one of them");
        }
        if (node != null) {
            return createAt(name, node);
        }
        ClusterSnapshot snapshot = ClusterSnapshot.take(
                tool,
                name == null ? "s-" + NAME.format(Instant.now()) : name,
                region == null ? null : RegionNames.checked(region));
        tool.console().document(snapshot.document(), snapshot::table);
        if (!snapshot.isComplete()) {
            tool.console().warn("the snapshot is not complete; " + snapshot.missing());
            snapshot.completeRegion()
                    .ifPresent(whole -> tool.console()
                            .next("gramme snapshot create --region " + whole
                                    + " takes a complete snapshot of that region"));
            return ExitCodes.ERROR;
        }
        tool.console().next("copy the directories off the nodes; gramme snapshot list");
        return ExitCodes.OK;
    }

    private int createAt(@Nullable String name, String node) {
        ObjectNode document = Json.object();
        ArrayNode all = document.putArray("snapshots");
        ObjectNode body = Json.object();
        if (name != null) {
            body.put("name", name);
        }
        TextTable table = new TextTable("NODE", "STATE", "SNAPSHOT");
        for (LiveMember member : LiveMember.all(tool, node)) {
            Task task = NodeTask.run(tool, member.admin(), ClusterSnapshot.ROUTE, body);
            all.add(task.document().put("node", member.name()));
            table.row(member.name(), task.state().isEmpty() ? "done" : task.state(), ClusterSnapshot.location(task));
        }
        tool.console().document(document, table::text);
        tool.console().next("copy the directory off the node; gramme snapshot list");
        return ExitCodes.OK;
    }

    @Command(
            name = "delete",
            description =
                    "Deletes a snapshot from all members. Exits with 1 if a part may remain, and with 3 if none exists.")
    int delete(
            @Parameters(paramLabel = "NAME", description = "The snapshot's name.") String name,
            @Option(names = "--node", paramLabel = "NODE", description = "Only this node's part.") @Nullable
                    String node) {
        return new ClusterSnapshotDeletion(tool, name).run(node);
    }

    @Command(name = "list", description = "Lists the snapshots on the nodes' disks.")
    int list(@Option(names = "--node", paramLabel = "NODE", description = "Only this node.") @Nullable String node) {
        ObjectNode document = Json.object();
        ArrayNode all = document.putArray("snapshots");
        Set<String> warnings = new TreeSet<>();
        TextTable table = new TextTable("NODE", "SNAPSHOT", "COMPLETE", "FILES", "BYTES", "PATH");
        for (LiveMember member : LiveMember.all(tool, node)) {
            for (JsonNode snapshot : ClusterSnapshot.listParts(member.admin())) {
                ObjectNode one = all.addObject().put("node", member.name());
                one.setAll((ObjectNode) snapshot);
                table.row(
                        member.name(),
                        snapshot.path("name").asText(),
                        complete(snapshot, warnings),
                        snapshot.path("files").asText("-"),
                        snapshot.path("bytes").asText("-"),
                        snapshot.path("path").asText("-"));
            }
        }
        tool.console().document(document, table::text);
        warnings.forEach(tool.console()::warn);
        return ExitCodes.OK;
    }

    /** Whether the cluster snapshot is complete; "alone" for a complete part that belongs to no cluster snapshot. */
    private static String complete(JsonNode part, Set<String> warnings) {
        JsonNode cluster = part.path("cluster");
        if (!part.path("complete").asBoolean()) {
            return "no";
        }
        for (JsonNode other : cluster.path("parts")) {
            if (!other.path("complete").asBoolean()) {
                warnings.add(part.path("name").asText() + " is not complete; "
                        + other.path("node").asText() + ": "
                        + other.path("problem").asText());
            }
        }
        return cluster.isMissingNode() ? "alone" : cluster.path("complete").asBoolean() ? "yes" : "no";
    }
}
