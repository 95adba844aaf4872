package io.gramme.cli.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.api.NodeTask;
import io.gramme.cli.api.Task;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.output.Json;
import io.gramme.cli.output.TextTable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows the progress of anti-entropy and triggers an immediate round. Anti-entropy also runs automatically. */
@Command(name = "repair", description = "Monitors anti-entropy repair or runs it now. Nodes also run it automatically.")
public final class RepairCommand {
    private static final String TASKS_ROUTE = "/v1/admin/tasks";

    private final CliContext cli;

    public RepairCommand(CliContext cli) {
        this.cli = cli;
    }

    public CommandLine commandLine() {
        return new CommandLine(this).addSubcommand(new ThrottleCommand(cli));
    }

    @Command(name = "start", description = "Repairs all partitions of every live node, or of one node, now.")
    int start(
            @Parameters(arity = "0..1", paramLabel = "NODE", description = "Only this node.") @Nullable String node,
            @Option(
                            names = "--partition",
                            paramLabel = "N",
                            description = "Repairs only this partition; also pass one of its owners as NODE.")
                    @Nullable
                    Integer partition) {
        ObjectNode document = Json.object();
        ArrayNode repairs = document.putArray("repairs");
        TextTable table = new TextTable("NODE", "STATE", "WHAT");
        String route = "/v1/admin/repair" + (partition == null ? "" : "?partition=" + partition);
        for (LiveMember member : LiveMember.all(cli, node)) {
            Task task = NodeTask.run(cli, member.admin(), route, Json.object());
            repairs.add(task.document().put("node", member.name()));
            table.row(member.name(), task.state(), task.detailOr("-"));
        }
        cli.console().document(document, table::text);
        return ExitCodes.OK;
    }

    @Command(
            name = "status",
            description = "Shows pending and completed repairs and the background budget of each node.")
    int status(
            @Parameters(arity = "0..1", paramLabel = "NODE", description = "Only this node.") @Nullable String node) {
        ObjectNode document = Json.object();
        ArrayNode nodes = document.putArray("nodes");
        TextTable table =
                new TextTable("NODE", "DUE", "UNTRUSTED", "DAMAGED", "ROUNDS", "FAILED", "REPAIRED", "BUDGET");
        for (LiveMember member : LiveMember.all(cli, node)) {
            ObjectNode repairs = nodes.addObject().put("node", member.name());
            repairs.setAll((ObjectNode) member.admin().fetch("/v1/admin/repairs"));
            JsonNode totals = repairs.path("totals");
            table.row(
                    member.name(),
                    repairs.path("due").asText(),
                    String.valueOf(repairs.path("untrusted").size()),
                    repairs.path("damagedRecords").asText(),
                    totals.path("rounds").asText(),
                    totals.path("failed").asText(),
                    totals.path("keysRepaired").asText(),
                    formatBudget(repairs.path("budget")));
        }
        cli.console().document(document, table::text);
        return ExitCodes.OK;
    }

    private static String formatBudget(JsonNode budget) {
        long currentKibPerSecond = budget.path("bytesPerSecond").asLong() >> 10;
        long fullKibPerSecond = budget.path("fullBytesPerSecond").asLong() >> 10;
        return currentKibPerSecond + " of " + fullKibPerSecond + " KiB/s";
    }

    @Command(name = "stop", description = "Stops manually started repairs; automatic anti-entropy continues.")
    int stop(@Parameters(arity = "0..1", paramLabel = "NODE", description = "Only this node.") @Nullable String node) {
        ObjectNode document = Json.object();
        ArrayNode stopped = document.putArray("stopped");
        TextTable table = new TextTable("NODE", "TASK", "DONE", "OF");
        for (LiveMember member : LiveMember.all(cli, node)) {
            for (JsonNode entry : member.admin().fetch(TASKS_ROUTE).path("tasks")) {
                Task task = Task.of(member.name(), entry);
                if (task.state().equals("running") && task.kind().equals("repair")) {
                    member.admin()
                            .send(CliRequest.json("DELETE", TASKS_ROUTE + "/" + task.id(), Json.object()))
                            .orFail();
                    stopped.addObject().put("node", member.name()).put("task", task.id());
                    table.row(
                            member.name(),
                            task.id(),
                            task.done(),
                            entry.path("total").asText("-"));
                }
            }
        }
        cli.console().document(document, table::text);
        return ExitCodes.OK;
    }
}
