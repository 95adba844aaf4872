package io.gramme.cli.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.AdminClient;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.ConfirmationPrompt;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.output.Json;
import io.gramme.cli.output.TextTable;
import io.gramme.cli.setup.CaKeyWarning;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Stages, reviews and commits ring changes. The plan is stored only on the node that responds. */
@Command(
        name = "plan",
        description = "Stages ring changes (joins, leaves, replacements, weights, zones, regions), shows their cost"
                + " and commits them.")
public final class PlanCommand {
    private static final String PLAN_ROUTE = "/v1/admin/plan";
    /** A commit may conflict with concurrent ring changes and be retried. */
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final CliContext cli;

    public PlanCommand(CliContext cli) {
        this.cli = cli;
    }

    public CommandLine commandLine() {
        return new CommandLine(this).addSubcommand(new PlanRegionCommand(cli, this));
    }

    @Command(name = "join", description = "Plans to add a node to the ring.")
    int join(@Parameters(paramLabel = "NODE", description = "The node's name or id.") String node) {
        return stage("join", Json.object().put("node", node));
    }

    @Command(
            name = "leave",
            description = "Plans to remove a node from the ring and move its partitions to other nodes.")
    int leave(@Parameters(paramLabel = "NODE", description = "The node's name or id.") String node) {
        return stage("leave", Json.object().put("node", node));
    }

    @Command(
            name = "replace",
            description = "Plans to replace a ring member, dead or alive, with a node that has not joined yet.")
    int replace(
            @Parameters(index = "0", paramLabel = "OLD", description = "The member to replace.") String oldNode,
            @Parameters(index = "1", paramLabel = "NEW", description = "The replacement node.") String newNode) {
        return stage("replace", Json.object().put("node", oldNode).put("by", newNode));
    }

    @Command(
            name = "weight",
            description = "Plans to change a node's weight, which determines its share of the partitions.")
    int weight(
            @Parameters(index = "0", paramLabel = "NODE", description = "The node's name or id.") String node,
            @Parameters(
                            index = "1",
                            paramLabel = "WEIGHT",
                            description = "Weight relative to the other nodes; the default weight is 1.")
                    double weight) {
        if (!(weight > 0)) {
            throw CommandFailure.usage("WEIGHT must be above 0; the default weight is 1");
        }
        return stage("weight", Json.object().put("node", node).put("weight", weight));
    }

    @Command(name = "zone", description = "Plans to change a node's zone (failure domain).")
    int zone(
            @Parameters(index = "0", paramLabel = "NODE", description = "The node's name or id.") String node,
            @Parameters(index = "1", paramLabel = "ZONE", description = "The new zone.") String zone) {
        return stage("zone", Json.object().put("node", node).put("zone", zone));
    }

    private static CliResponse send(AdminClient admin, String kind, ObjectNode body) {
        return RegionLossPrompt.orFail(admin.post(PLAN_ROUTE + "/" + kind, body));
    }

    /**
     * Stages a change, commits the plan and waits until the ring has settled.
     *
     * @param editCount the number of edits in the body; a plan with more also has earlier ones, which need confirmation
     */
    int stageAndCommit(String kind, ObjectNode body, int editCount) {
        AdminClient admin = connect();
        CliResponse staged = send(admin, kind, body);
        ObjectNode plan = (ObjectNode) staged.json();
        if (cli.console().isTable()) {
            cli.console().document(plan, () -> formatPlan(plan));
        }
        printWarnings(plan);
        if (plan.path("edits").size() > editCount) {
            ConfirmationPrompt.get(
                    cli,
                    "the plan also has changes that were staged earlier; gramme plan clear discards all of them",
                    "commit the whole plan?",
                    "to commit the whole plan");
        }
        if (plan.path("needsAllowFewer").asBoolean()) {
            throw CommandFailure.usage(
                    "the plan is staged but not committed, because the region would have fewer than N nodes",
                    "add nodes with gramme plan join, or run gramme plan commit --allow-fewer, or gramme plan clear");
        }
        String epoch = commit(admin, staged, false).path("epoch").asText();
        cli.console().document(plan.put("epoch", epoch), () -> "committed: epoch " + epoch + "\n");
        new WaitCommand(cli).awaitSettled(epoch);
        return ExitCodes.OK;
    }

    int stage(String kind, ObjectNode body) {
        CliResponse response = send(connect(), kind, body);
        JsonNode plan = response.json();
        show(plan);
        if (kind.equals("leave") || kind.equals("replace")) {
            CaKeyWarning.printIfRemoved(cli, body.path("node").asText());
        }
        cli.console()
                .suggestNext(nextStep(plan) + "; the plan is stored only on " + AdminClient.responderName(response));
        return ExitCodes.OK;
    }

    private static String nextStep(JsonNode plan) {
        if (plan.has("unreplaced")) {
            return "replace the next lost member with gramme plan replace "
                    + plan.at("/unreplaced/0").asText() + " NEW";
        }
        return plan.path("needsAllowFewer").asBoolean()
                ? "gramme plan clear, or gramme plan commit --allow-fewer"
                : "gramme plan commit";
    }

    private AdminClient connect() {
        return AdminClient.of(cli).with(cli.http(TIMEOUT));
    }

    @Command(name = "show", description = "Shows the staged plan: moves, bytes, estimated duration and warnings.")
    int show() {
        show(fetchPlan(connect()).json());
        return ExitCodes.OK;
    }

    /** Plans are not replicated, so the error for a missing plan names the node that was queried. */
    private static CliResponse fetchPlan(AdminClient admin) {
        CliResponse response = admin.get(PLAN_ROUTE);
        if (response.problemType().equals("no-plan")) {
            throw new CommandFailure(
                    response.failure().exitCode(),
                    "no plan is staged on " + AdminClient.responderName(response),
                    "stage one with gramme plan join, leave, replace, weight, zone or region, or use --admin URL for"
                            + " the node that has the plan");
        }
        return response.orFail();
    }

    private void show(JsonNode plan) {
        cli.console().document(plan, () -> formatPlan(plan));
        printWarnings(plan);
    }

    private void printWarnings(JsonNode plan) {
        plan.path("warnings").forEach(warning -> cli.console().warn(warning.asText()));
    }

    private static String formatPlan(JsonNode plan) {
        StringBuilder text = new StringBuilder();
        plan.path("edits").forEach(edit -> text.append(edit.asText()).append('\n'));
        if (plan.path("nodes").isEmpty()) {
            return text.toString();
        }
        text.append(plan.path("moves").asText())
                .append(" partition replicas move")
                .append(plan.has("region") ? " in region " + plan.path("region").asText() : "")
                .append(", about ")
                .append(plan.path("bytes").asText())
                .append(plan.has("diskBytes") ? " bytes (" + plan.path("diskBytes") + " on disk), " : " bytes, ")
                .append(plan.path("seconds").asText())
                .append(" s at the current load\n");
        TextTable table = new TextTable("NODE", "BEFORE", "AFTER", "FAIR SHARE");
        List<JsonNode> nodes = new ArrayList<>();
        plan.path("nodes").forEach(nodes::add);
        nodes.sort(Comparator.comparing(node -> node.path("node").asText()));
        for (JsonNode node : nodes) {
            table.row(
                    node.path("node").asText(),
                    node.path("before").asText(),
                    node.path("after").asText(),
                    node.path("fairShare").asText());
        }
        return text.append(table.text()).toString();
    }

    @Command(name = "commit", description = "Commits the staged plan and starts moving partitions.")
    int commit(
            @Option(names = "--allow-fewer", description = "Commits even if partitions will have fewer than N owners.")
                    boolean allowFewer) {
        AdminClient admin = connect();
        CliResponse staged = fetchPlan(admin);
        JsonNode response = commit(admin, staged, allowFewer);
        cli.console()
                .document(
                        response,
                        () -> "committed: epoch " + response.path("epoch").asText() + "\n");
        cli.console()
                .suggestNext(
                        "gramme cluster wait --for " + (staged.json().has("region") ? "balanced" : "no-transfers"));
        return ExitCodes.OK;
    }

    private static JsonNode commit(AdminClient admin, CliResponse staged, boolean allowFewer) {
        String etag = staged.header("ETag");
        String path = PLAN_ROUTE + "/commit" + (allowFewer ? "?allowFewer=true" : "");
        CliRequest request = new CliRequest("POST", path, Map.of("If-Match", etag == null ? "" : etag), new byte[0]);
        return admin.send(request).orFail().json();
    }

    @Command(name = "clear", description = "Discards the staged plan; with --cancel, cancels the moves in progress.")
    int clear(
            @Option(
                            names = "--cancel",
                            description = "Cancels the moves in progress; those partitions keep their current owners.")
                    boolean cancel) {
        AdminClient admin = connect();
        CliResponse staged = cancel ? null : admin.get(PLAN_ROUTE);
        if (staged != null && staged.problemType().equals("no-plan")) {
            cli.console().reportSuccess("no plan is staged on " + AdminClient.responderName(staged));
            cli.console().suggestNext("use --admin URL for a plan on another node, or --cancel for moves in progress");
            return ExitCodes.OK;
        }
        CliRequest request = new CliRequest("DELETE", PLAN_ROUTE + (cancel ? "?cancel=true" : ""), Map.of(), null);
        admin.send(request).orFail();
        cli.console().reportSuccess(cancel ? "cancelled the moves" : "discarded the staged changes");
        return ExitCodes.OK;
    }
}
