package io.gramme.cli.cluster;

import io.gramme.cli.api.AdminClient;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.ConfirmationPrompt;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.RegionNames;
import java.util.List;

/** Shows the operator which writes a lost region takes with it, and asks for confirmation. */
final class RegionLossPrompt {
    private RegionLossPrompt() {}

    /** @throws CommandFailure if the cluster has no such region, or the operator does not confirm */
    static void confirm(CliContext cli, String regionName) {
        String name = RegionNames.parse(regionName);
        AdminClient admin = AdminClient.of(cli);
        List<RegionStatus> regions =
                RegionStatus.listOf(orFail(admin.get(RegionStatus.ROUTE)).json());
        List<String> names = regions.stream().map(RegionStatus::name).toList();
        RegionStatus region = regions.stream()
                .filter(each -> each.name().equals(name))
                .findFirst()
                .orElseThrow(() -> CommandFailure.usage(
                        "the cluster has no region " + name + "; it has " + String.join(", ", names)));
        cli.console().warn(describeMissingWrites(name, region.replicatedUntil()));
        if (region.home() && admin.fetchStatus().hasStrongKeys()) {
            cli.console()
                    .warn(name + " is the home region: strong keys may lose acknowledged changes, and a lock may be"
                            + " granted while its former holder still runs; stop the holders of locks first");
        }
        ConfirmationPrompt.get(
                cli,
                "the nodes of " + name + " can never rejoin with their data; go on only if they will not return",
                "declare " + name + " lost?",
                "to declare " + name + " lost");
    }

    private static String describeMissingWrites(String name, String since) {
        return !since.isEmpty()
                ? "writes that " + name + " has acknowledged since " + since + " with regions=local may be missing"
                : "this node lacks a lag report from a node of " + name + ", so any write that " + name
                        + " has acknowledged with regions=local may be missing";
    }

    /** Like {@link CliResponse#orFail}, but explains the response of a release that has no regions. */
    static CliResponse orFail(CliResponse response) {
        if (response.problemType().equals("no-such-route")) {
            throw new CommandFailure(
                    response.failure().exitCode(),
                    AdminClient.responderName(response) + " runs a release without regions",
                    "upgrade all nodes, then run gramme cluster upgrade");
        }
        return response.orFail();
    }
}
