package io.gramme.cli.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.AdminClient;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.Member;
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
    private static final DateTimeFormatter NAME_FORMAT =
            DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss").withZone(ZoneOffset.UTC);

    private final CliContext cli;

    public SnapshotCommand(CliContext cli) {
        this.cli = cli;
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
            throw CommandFailure.usage("--node and --region cannot be combined; pass one of them");
        }
        if (node != null) {
            return createOnNode(name, node);
        }
        ClusterSnapshot snapshot = ClusterSnapshot.take(
                cli,
                name == null ? "s-" + NAME_FORMAT.format(Instant.now()) : name,
                region == null ? null : RegionNames.parse(region));
        cli.console().document(snapshot.document(), snapshot::table);
        if (!snapshot.isComplete()) {
            cli.console().warn("the snapshot is not complete; " + snapshot.describeMissingParts());
            snapshot.completeRegion()
                    .ifPresent(completeRegion -> cli.console()
                            .suggestNext("gramme snapshot create --region " + completeRegion
                                    + " takes a complete snapshot of that region"));
            return ExitCodes.ERROR;
        }
        cli.console().suggestNext("copy the directories off the nodes; gramme snapshot list");
        return ExitCodes.OK;
    }

    private int createOnNode(@Nullable String name, String node) {
        ObjectNode document = Json.object();
        ArrayNode snapshots = document.putArray("snapshots");
        ObjectNode body = Json.object();
        if (name != null) {
            body.put("name", name);
        }
        TextTable table = new TextTable("NODE", "STATE", "SNAPSHOT");
        AdminClient admin = AdminClient.of(cli, node);
        for (Member member : LiveMember.select(cli, admin, node)) {
            ClusterSnapshot.warnOfUnreadableRecords(cli, member);
            Task task = NodeTask.run(cli, admin.connectTo(member), ClusterSnapshot.ROUTE, body);
            snapshots.add(task.document().put("node", member.name()));
            table.row(member.name(), task.state().isEmpty() ? "done" : task.state(), ClusterSnapshot.location(task));
        }
        cli.console().document(document, table::text);
        cli.console().suggestNext("copy the directory off the node; gramme snapshot list");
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
        return new ClusterSnapshotDeletion(cli, name).run(node);
    }

    @Command(name = "list", description = "Lists the snapshots on the nodes' disks.")
    int list(@Option(names = "--node", paramLabel = "NODE", description = "Only this node.") @Nullable String node) {
        ObjectNode document = Json.object();
        ArrayNode snapshots = document.putArray("snapshots");
        Set<String> warnings = new TreeSet<>();
        TextTable table = new TextTable("NODE", "SNAPSHOT", "COMPLETE", "FILES", "BYTES", "PATH");
        for (LiveMember member : LiveMember.all(cli, node)) {
            for (JsonNode snapshot : ClusterSnapshot.listParts(member.admin())) {
                ObjectNode entry = snapshots.addObject().put("node", member.name());
                entry.setAll((ObjectNode) snapshot);
                table.row(
                        member.name(),
                        snapshot.path("name").asText(),
                        describeCompleteness(snapshot, warnings),
                        snapshot.path("files").asText("-"),
                        snapshot.path("bytes").asText("-"),
                        snapshot.path("path").asText("-"));
            }
        }
        cli.console().document(document, table::text);
        warnings.forEach(cli.console()::warn);
        return ExitCodes.OK;
    }

    /** Whether the cluster snapshot is complete; "alone" for a complete part that belongs to no cluster snapshot. */
    private static String describeCompleteness(JsonNode part, Set<String> warnings) {
        JsonNode cluster = part.path("cluster");
        if (!part.path("complete").asBoolean()) {
            return "no";
        }
        for (JsonNode otherPart : cluster.path("parts")) {
            if (!otherPart.path("complete").asBoolean()) {
                warnings.add(part.path("name").asText() + " is not complete; "
                        + otherPart.path("node").asText() + ": "
                        + otherPart.path("problem").asText());
            }
        }
        return cluster.isMissingNode() ? "alone" : cluster.path("complete").asBoolean() ? "yes" : "no";
    }
}
