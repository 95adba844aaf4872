package io.gramme.cli.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.AdminClient;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.KeyName;
import io.gramme.cli.api.Metrics;
import io.gramme.cli.api.NodeTask;
import io.gramme.cli.api.Task;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.output.Json;
import io.gramme.cli.output.TextTable;
import io.gramme.cli.setup.NodeLifecycleCommand;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Commands for one node: the named node, or the node that responds at the data address. */
@Command(name = "node", description = "Inspects and controls a single node.")
public final class NodeCommand {
    private static final String STORAGE = "gramme_storage_bytes";
    private static final String NODE = "The node's name (default: the node that responds).";

    private final CliContext tool;

    public NodeCommand(CliContext tool) {
        this.tool = tool;
    }

    public CommandLine commandLine() {
        return new CommandLine(this)
                .addSubcommand("start", NodeLifecycleCommand.start(tool))
                .addSubcommand("stop", NodeLifecycleCommand.stop(tool))
                .addSubcommand("restart", NodeLifecycleCommand.restart(tool))
                .addSubcommand("drain", DrainCommand.drain(tool))
                .addSubcommand("undrain", DrainCommand.undrain(tool));
    }

    @Command(name = "info", description = "Shows the name, addresses, version, health, disk usage and load of a node.")
    int info(@Parameters(arity = "0..1", paramLabel = "NODE", description = NODE) @Nullable String node) {
        AdminClient admin = AdminClient.of(tool, node);
        String name = admin.cluster().node();
        ObjectNode document = (ObjectNode) admin.fetch("/v1/admin/members/" + KeyName.escaped(name));
        JsonNode version = admin.fetch("/version");
        document.put("version", version.path("version").asText());
        document.put("java", version.path("java").asText());
        CliResponse ready = admin.get("/health/ready");
        document.put("ready", ready.isSuccess());
        Metrics metrics = admin.metrics();
        put(document, "keys", metrics, "gramme_storage_keys");
        if (metrics.has(STORAGE)) {
            // The same metric reports both free and used space.
            double free = metrics.sum(STORAGE, "kind=\"free\"");
            document.put("storageBytes", Math.round(metrics.sum(STORAGE) - free));
            document.put("freeBytes", Math.round(free));
        }
        put(document, "hintsPending", metrics, "gramme_hints_pending");
        put(document, "inFlight", metrics, "gramme_inflight");
        put(document, "uptimeSeconds", metrics, "jvm_uptime_seconds");
        tool.console().document(document, () -> Json.outline(document));
        return ready.isSuccess() ? ExitCodes.OK : ExitCodes.UNHEALTHY;
    }

    private static void put(ObjectNode document, String field, Metrics metrics, String name) {
        if (metrics.has(name)) {
            document.put(field, Math.round(metrics.sum(name)));
        }
    }

    @Command(name = "stats", description = "Shows a node's metrics, with histograms as count, mean and quantiles.")
    int stats(
            @Parameters(arity = "0..1", paramLabel = "NODE", description = NODE) @Nullable String node,
            @Option(
                            names = "--match",
                            paramLabel = "TEXT",
                            description = "Shows only metrics whose name contains this text.")
                    @Nullable
                    String match) {
        CliResponse response = AdminClient.of(tool, node).get("/metrics").orFail();
        Metrics metrics = Metrics.parse(new String(response.body(), StandardCharsets.UTF_8));
        ObjectNode document = AdminClient.documentWithResponder(response);
        ArrayNode all = document.putArray("metrics");
        TextTable table = new TextTable("METRIC", "LABELS", "VALUE");
        for (Metrics.DisplayedMetric metric : metrics.displayed()) {
            if (match == null || metric.name().contains(match)) {
                all.add(metric.document());
                table.row(metric.name(), metric.labels().isEmpty() ? "-" : metric.labels(), metric.text());
            }
        }
        tool.console().document(document, table::text);
        noteResponder(node, document);
        return ExitCodes.OK;
    }

    /** Names the responding node if the user did not choose one. */
    private void noteResponder(@Nullable String requestedNode, JsonNode document) {
        if (requestedNode == null && tool.console().isTable()) {
            tool.console().note("reported by " + document.path("node").asText());
        }
    }

    @Command(name = "config", description = "Shows a node's effective configuration, without secrets.")
    int config(@Parameters(arity = "0..1", paramLabel = "NODE", description = NODE) @Nullable String node) {
        CliResponse response =
                AdminClient.of(tool, node).get("/v1/admin/config").orFail();
        ObjectNode document = AdminClient.documentWithResponder(response);
        document.setAll((ObjectNode) response.json());
        tool.console().document(document, () -> {
            TextTable table = new TextTable("SETTING", "VALUE", "FROM");
            document.path("settings")
                    .forEach(setting -> table.row(
                            setting.path("key").asText(),
                            setting.path("value").asText(),
                            setting.path("origin").asText()));
            return table.text();
        });
        noteResponder(node, document);
        return ExitCodes.OK;
    }

    @Command(name = "compact", description = "Flushes a node's index and reclaims dead space in its value log.")
    int compact(@Parameters(arity = "0..1", paramLabel = "NODE", description = NODE) @Nullable String node) {
        Task task = NodeTask.run(tool, AdminClient.of(tool, node), "/v1/admin/compact", Json.object());
        tool.console().document(task.document(), () -> task.node() + ": " + task.detailOr("compaction is done") + "\n");
        return ExitCodes.OK;
    }

    @Command(name = "loglevel", description = "Changes a node's log level until its next restart.")
    int loglevel(
            @Parameters(
                            index = "0",
                            paramLabel = "LOGGER",
                            description =
                                    "Logger name, such as io.gramme.node.replication.handoff, or root for all loggers.")
                    String logger,
            @Parameters(index = "1", paramLabel = "LEVEL", description = "error, warn, info, debug or trace.")
                    String level,
            @Option(names = "--node", paramLabel = "NODE", description = NODE) @Nullable String node) {
        Task task = NodeTask.run(
                tool,
                AdminClient.of(tool, node),
                "/v1/admin/loglevel",
                Json.object().put("logger", logger).put("level", level));
        tool.console().done("set the log level of " + logger + " to " + level + " on " + task.node());
        return ExitCodes.OK;
    }
}
