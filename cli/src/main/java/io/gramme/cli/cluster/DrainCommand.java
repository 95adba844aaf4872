package io.gramme.cli.cluster;

import io.gramme.cli.api.AdminClient;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.ClusterStatus;
import io.gramme.cli.api.Member;
import io.gramme.cli.api.NodeTask;
import io.gramme.cli.api.StopPermission;
import io.gramme.cli.api.StopPermission.ForceOption;
import io.gramme.cli.api.Task;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.output.Json;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Stops or resumes the coordination of client requests on one node. */
@Command(name = "drain")
final class DrainCommand implements Callable<Integer> {
    private final CliContext cli;
    private final String action;
    private final ForceOption force = new ForceOption();

    @Parameters(
            arity = "0..1",
            paramLabel = "NODE",
            description = "The node's name (default: the node at the first endpoint).")
    @Nullable
    String node;

    private DrainCommand(CliContext cli, String action) {
        this.cli = cli;
        this.action = action;
    }

    /** {@code node drain}, which also waits until the node has handed off the data that it holds for others. */
    static CommandLine drain(CliContext cli) {
        CommandLine drain = subcommand(
                cli,
                "drain",
                "Stops a node from serving clients and hands off the data it holds for others. It remains"
                        + " a replica.");
        return drain.addMixin("force", drain.<DrainCommand>getCommand().force);
    }

    /** {@code node undrain}. */
    static CommandLine undrain(CliContext cli) {
        return subcommand(cli, "undrain", "Lets a drained node serve clients again.");
    }

    private static CommandLine subcommand(CliContext cli, String action, String description) {
        CommandLine commandLine = new CommandLine(new DrainCommand(cli, action));
        commandLine.getCommandSpec().name(action).usageMessage().description(description);
        return commandLine;
    }

    @Override
    public Integer call() {
        AdminClient admin = AdminClient.ofExactNode(cli, node);
        if (action.equals("drain") && !force.isSet) {
            StopPermission.require(() -> StopPermission.refusal(admin, null));
            warnIfOnlyMember(admin);
        }
        Task task = NodeTask.run(cli, admin, "/v1/admin/" + action, Json.object());
        cli.console().document(task.document(), () -> task.node() + ": " + task.detailOr(action + " is done") + "\n");
        return ExitCodes.OK;
    }

    /** The only member of a region may stop, and may be drained before a restart, but a drain does not end by itself. */
    private void warnIfOnlyMember(AdminClient admin) {
        CliResponse response = admin.get(ClusterStatus.ROUTE);
        if (!response.isSuccess()) {
            return;
        }
        ClusterStatus status = ClusterStatus.of(response.json());
        for (Member self : status.members()) {
            if (self.name().equals(status.node())
                    && status.members().stream()
                                    .filter(member -> member.region().equals(self.region()))
                                    .count()
                            == 1) {
                String scope = self.region().isEmpty() ? "the cluster" : "region " + self.region();
                cli.console()
                        .warn(self.name() + " is the only member of " + scope
                                + ", whose requests fail until you restart it or run gramme node undrain "
                                + self.name());
            }
        }
    }
}
