package io.gramme.cli.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.api.AdminClient;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.ConfirmationPrompt;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.command.RegionNames;

/** Shows the operator which writes a lost region takes with it, and asks for confirmation. */
final class RegionLossPrompt {
    private RegionLossPrompt() {}

    /** @throws CommandFailure if the cluster has no such region, or the operator does not confirm */
    static void confirm(CliContext tool, String given) {
        String name = RegionNames.checked(given);
        AdminClient node = AdminClient.of(tool);
        JsonNode regions = orFail(node.http().send(node.admin(), CliRequest.get("/v1/admin/regions")))
                .json()
                .path("regions");
        JsonNode region = regions.valueStream()
                .filter(each -> each.path("name").asText().equals(name))
                .findFirst()
                .orElseThrow(() -> new CommandFailure(
                        ExitCodes.USAGE,
                        "the cluster has no region " + name + "; it has "
                                + String.join(", ", regions.findValuesAsText("name"))));
        tool.console().warn(missingWrites(name, region));
        if (region.path("home").asBoolean() && node.cluster().path("strongKeys").asBoolean()) {
            tool.console()
                    .warn(name + " is the home region: strong keys may lose acknowledged changes, and a lock may be"
                            + " granted while its former holder still runs; stop the holders of locks first");
        }
        ConfirmationPrompt.get(
                tool,
                "the nodes of " + name + " can never rejoin with their data; go on only if they will not return",
                "declare " + name + " lost?",
                "to declare " + name + " lost");
    }

    private static String missingWrites(String name, JsonNode region) {
        JsonNode since = region.path("replicatedUntil");
        return since.isTextual()
                ? "writes that " + name + " has acknowledged since " + since.asText()
                        + " with regions=local may be missing"
                : "this node lacks a lag report from a node of " + name + ", so any write that " + name
                        + " has acknowledged with regions=local may be missing";
    }

    /** Like {@link CliResponse#orFail}, but explains the response of a release that has no regions. */
    static CliResponse orFail(CliResponse response) {
        if (response.problem().equals("no-such-route")) {
            throw new CommandFailure(
                    response.failure().exitCode(),
                    AdminClient.answerer(response) + " runs a release without regions",
                    "upgrade all nodes, then run gramme cluster upgrade");
        }
        return response.orFail();
    }
}
