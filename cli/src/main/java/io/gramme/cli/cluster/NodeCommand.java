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
    private static final String STORAGE_METRIC = "gramme_storage_bytes";
    private static final String COMPRESSION_METRIC = "gramme_storage_compression";
    private static final String NODE_HELP = "The node's name (default: the node that responds).";

    private final CliContext cli;

    public NodeCommand(CliContext cli) {
        this.cli = cli;
    }

    public CommandLine commandLine() {
        return new CommandLine(this)
                .addSubcommand("start", NodeLifecycleCommand.start(cli))
                .addSubcommand("stop", NodeLifecycleCommand.stop(cli))
                .addSubcommand("restart", NodeLifecycleCommand.restart(cli))
                .addSubcommand("ok-to-stop", new OkToStopCommand(cli))
                .addSubcommand("drain", DrainCommand.drain(cli))
                .addSubcommand("undrain", DrainCommand.undrain(cli));
    }

    @Command(name = "info", description = "Shows the name, addresses, version, health, disk usage and load of a node.")
    int info(@Parameters(arity = "0..1", paramLabel = "NODE", description = NODE_HELP) @Nullable String node) {
        AdminClient admin = AdminClient.of(cli, node);
        String name = admin.fetchStatus().node();
        ObjectNode document = (ObjectNode) admin.fetch("/v1/admin/members/" + KeyName.percentEncode(name));
        JsonNode version = admin.fetch("/version");
        document.put("version", version.path("version").asText());
        document.put("java", version.path("java").asText());
        CliResponse readiness = admin.get("/health/ready");
        document.put("ready", readiness.isSuccess());
        Metrics metrics = admin.fetchMetrics();
        putMetric(document, "keys", metrics, "gramme_storage_keys");
        if (metrics.has(STORAGE_METRIC)) {
            // The same metric reports both free and used space.
            double freeBytes = metrics.sum(STORAGE_METRIC, "kind=\"free\"");
            document.put("storageBytes", Math.round(metrics.sum(STORAGE_METRIC) - freeBytes));
            document.put("freeBytes", Math.round(freeBytes));
        }
        putMetric(document, "logicalBytes", metrics, "gramme_storage_logical_bytes");
        if (metrics.has(COMPRESSION_METRIC)) {
            document.put("compression", metrics.sum(COMPRESSION_METRIC) > 0);
        }
        putMetric(document, "hintsPending", metrics, "gramme_hints_pending");
        putMetric(document, "inFlight", metrics, "gramme_inflight");
        putMetric(document, "uptimeSeconds", metrics, "jvm_uptime_seconds");
        cli.console().document(document, () -> Json.outline(document));
        return readiness.isSuccess() ? ExitCodes.OK : ExitCodes.UNHEALTHY;
    }

    private static void putMetric(ObjectNode document, String field, Metrics metrics, String name) {
        if (metrics.has(name)) {
            document.put(field, Math.round(metrics.sum(name)));
        }
    }

    @Command(name = "stats", description = "Shows a node's metrics, with histograms as count, mean and quantiles.")
    int stats(
            @Parameters(arity = "0..1", paramLabel = "NODE", description = NODE_HELP) @Nullable String node,
            @Option(
                            names = "--match",
                            paramLabel = "TEXT",
                            description = "Shows only metrics whose name contains this text.")
                    @Nullable
                    String match) {
        CliResponse response = AdminClient.of(cli, node).get("/metrics").orFail();
        Metrics metrics = Metrics.parse(new String(response.body(), StandardCharsets.UTF_8));
        ObjectNode document = AdminClient.documentWithResponder(response);
        ArrayNode metricsJson = document.putArray("metrics");
        TextTable table = new TextTable("METRIC", "LABELS", "VALUE");
        for (Metrics.DisplayedMetric metric : metrics.displayed()) {
            if (match == null || metric.name().contains(match)) {
                metricsJson.add(metric.document());
                table.row(metric.name(), metric.labels().isEmpty() ? "-" : metric.labels(), metric.text());
            }
        }
        cli.console().document(document, table::text);
        printResponder(node, document);
        return ExitCodes.OK;
    }

    /** Names the responding node if the user did not choose one. */
    private void printResponder(@Nullable String requestedNode, JsonNode document) {
        if (requestedNode == null && cli.console().isTable()) {
            cli.console().note("reported by " + document.path("node").asText());
        }
    }

    @Command(name = "config", description = "Shows a node's effective configuration, without secrets.")
    int config(@Parameters(arity = "0..1", paramLabel = "NODE", description = NODE_HELP) @Nullable String node) {
        CliResponse response = AdminClient.of(cli, node).get("/v1/admin/config").orFail();
        ObjectNode document = AdminClient.documentWithResponder(response);
        document.set("settings", response.json().path("settings"));
        cli.console().document(document, () -> {
            TextTable table = new TextTable("SETTING", "VALUE", "FROM");
            document.path("settings")
                    .forEach(setting -> table.row(
                            setting.path("key").asText(),
                            setting.path("value").asText(),
                            setting.path("origin").asText()));
            return table.text();
        });
        printResponder(node, document);
        return ExitCodes.OK;
    }

    @Command(
            name = "compact",
            description = "Flushes a node's index, reclaims dead space in its value log and packs the rest.")
    int compact(@Parameters(arity = "0..1", paramLabel = "NODE", description = NODE_HELP) @Nullable String node) {
        Task task = NodeTask.run(cli, AdminClient.of(cli, node), "/v1/admin/compact", Json.object());
        cli.console().document(task.document(), () -> task.node() + ": " + task.detailOr("compaction is done") + "\n");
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
            @Option(names = "--node", paramLabel = "NODE", description = NODE_HELP) @Nullable String node) {
        Task task = NodeTask.run(
                cli,
                AdminClient.of(cli, node),
                "/v1/admin/loglevel",
                Json.object().put("logger", logger).put("level", level));
        cli.console().reportSuccess("set the log level of " + logger + " to " + level + " on " + task.node());
        return ExitCodes.OK;
    }
}
