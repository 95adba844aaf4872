package io.gramme.cli.cluster;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.AdminClient;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.ConfirmationPrompt;
import io.gramme.cli.api.StopPermission.ForceOption;
import io.gramme.cli.command.AmountConverters;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.output.Json;
import io.gramme.cli.output.TextTable;
import io.gramme.common.text.Units;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Performs a rolling restart with a user-supplied command, to apply new settings or another release. */
@Command(
        name = "restart",
        description = {
            "Restarts all nodes, one at a time, to apply changed settings or a new release.",
            "Checks that a node can stop and start again, drains it, runs your command for it, and waits until all nodes are ready. Stops at"
                    + " the first failure and shows how to resume."
        })
final class RestartCommand implements Callable<Integer> {
    private final CliContext cli;

    @Option(names = "--rolling", description = "Restarts one node at a time; this is the only mode.")
    boolean rolling;

    @Option(
            names = "--command",
            paramLabel = "COMMAND",
            required = true,
            description = "Command that restarts a node, run locally by sh: 'ssh {host} sudo systemctl restart gramme'."
                    + " Placeholders: " + CommandTemplate.PLACEHOLDERS + ".")
    String command = "";

    @Option(names = "--only", paramLabel = "NODE", split = ",", description = "Restarts only these nodes.")
    List<String> onlyNodes = List.of();

    @Option(
            names = "--since",
            paramLabel = "TIME",
            converter = AmountConverters.Time.class,
            description = "Skips nodes that were started within this period, such as 2h.")
    @Nullable
    String since;

    @Option(names = "--dry-run", description = "Shows the planned restarts without performing them.")
    boolean dryRun;

    @Mixin
    ForceOption force = new ForceOption();

    RestartCommand(CliContext cli) {
        this.cli = cli;
    }

    @Override
    public Integer call() {
        CommandTemplate template = new CommandTemplate(command);
        RestartStatusPoller poller = new RestartStatusPoller(cli);
        List<RestartStatus> statuses = poller.poll();
        RestartPlan plan = RestartPlan.of(statuses, onlyNodes, since == null ? 0 : parseSeconds(since));
        if (onlyNodes.isEmpty()) {
            poller.unjoined()
                    .forEach(spare -> cli.console()
                            .warn(spare.name()
                                    + " has not joined the ring and is not restarted; restart it on its machine"));
        }
        if (!force.isSet) {
            OkToStopCommand.warnOfUncheckedLinks(cli, AdminClient.of(cli));
        }
        if (dryRun || plan.toRestart().isEmpty()) {
            cli.console().document(document(plan, template), () -> formatPlan(plan, template));
            return ExitCodes.OK;
        }
        ConfirmationPrompt.get(
                cli,
                "these nodes will be restarted one at a time: " + joinNames(plan.toRestart()),
                "restart " + (plan.toRestart().size() == 1 ? "it" : "them") + " now?",
                "to restart");
        RestartStep step = new RestartStep(cli, poller, template, force.isSet);
        ObjectNode summary = Json.object();
        ArrayNode restarted = summary.putArray("restarted");
        TextTable table = new TextTable("NODE", "WAS", "IS", "SECONDS");
        for (int i = 0; i < plan.toRestart().size(); i++) {
            String name = plan.toRestart().get(i).name();
            try {
                RestartStep.Result result = step.restart(name);
                restarted
                        .addObject()
                        .put("node", name)
                        .put("was", result.oldVersion())
                        .put("is", result.newVersion())
                        .put("seconds", result.seconds());
                table.row(
                        name,
                        result.oldVersion().isEmpty() ? "-" : result.oldVersion(),
                        result.newVersion(),
                        result.seconds());
            } catch (CommandFailure failure) {
                throw withResumeAdvice(
                        failure, plan.toRestart().subList(i, plan.toRestart().size()));
            }
        }
        cli.console().document(summary, table::text);
        return ExitCodes.OK;
    }

    private static double parseSeconds(String time) {
        return Units.parseMillis(time) / 1e3;
    }

    private static String joinNames(List<RestartStatus> nodes) {
        return nodes.stream().map(RestartStatus::name).collect(Collectors.joining(", "));
    }

    private static CommandFailure withResumeAdvice(CommandFailure failure, List<RestartStatus> remaining) {
        String remainingNames = joinNames(remaining).replace(" ", "");
        return new CommandFailure(
                failure.exitCode(),
                "stopped at " + remaining.get(0).name() + ": " + failure.getMessage(),
                (failure.nextStep() == null ? "after fixing the problem: " : failure.nextStep() + "; then: ")
                        + "the same command with --only " + remainingNames);
    }

    private static ObjectNode document(RestartPlan plan, CommandTemplate template) {
        ObjectNode document = Json.object();
        ArrayNode nodes = document.putArray("nodes");
        plan.toRestart().forEach(node -> addNode(nodes, node).put("command", template.expand(node.member())));
        plan.skipped().forEach(node -> addNode(nodes, node));
        return document;
    }

    private static ObjectNode addNode(ArrayNode nodes, RestartStatus node) {
        return nodes.addObject()
                .put("node", node.name())
                .put("version", node.version())
                .put("uptimeSeconds", Math.round(node.uptimeSeconds()));
    }

    private static String formatPlan(RestartPlan plan, CommandTemplate template) {
        TextTable table = new TextTable("NODE", "RELEASE", "RUNS FOR", "COMMAND");
        plan.toRestart().forEach(node -> addRow(table, node, template.expand(node.member())));
        plan.skipped().forEach(node -> addRow(table, node, "none (skipped)"));
        return table.text();
    }

    private static void addRow(TextTable table, RestartStatus node, String action) {
        boolean responds = node.uptimeSeconds() >= 0;
        table.row(
                node.name(),
                responds ? node.version() : "-",
                responds ? Math.round(node.uptimeSeconds()) + " s" : node.problem(),
                action);
    }
}
