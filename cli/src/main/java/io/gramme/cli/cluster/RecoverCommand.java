package io.gramme.cli.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.AdminClient;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.ClusterStatus;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.output.Json;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Declares nodes permanently lost, and forms a new voter group if they include a majority of the voters. Also drops
 * a lost region that held such a majority, and lets strong keys continue after too many of their owners were lost or
 * restored.
 */
@Command(
        name = "recover",
        description = {
            "Abandons permanently lost nodes, and accepts the loss of data that only they had.",
            "Use it if the ring can no longer change because a majority of the voters is lost, if moves cannot end"
                    + " because most owners of a partition are lost, or if strong keys wait for lost or restored owners."
                    + " cluster status suggests it in these cases."
        })
final class RecoverCommand implements Callable<Integer> {
    private static final String RISK_WARNING =
            "recovery bypasses consensus: if the lost nodes are still running, both sides may"
                    + " change the ring, and the lost side's changes are discarded. Writes stored only on lost"
                    + " nodes are lost, including acknowledged changes of strong keys and locks."
                    + " Run it once, on one node, and only if those nodes are certainly dead";

    private static final String STRONG_RISK_WARNING =
            "the strong keys that wait for a recovery will continue from the data that"
                    + " survives. Acknowledged changes may be missing, and a lock may be granted while its former holder still"
                    + " runs; stop the holders of locks first";

    private final CliContext cli;

    @Option(
            names = "--lost",
            paramLabel = "NODE",
            split = ",",
            description =
                    "The permanently lost nodes. Omit it only if cluster status reports a ring-conflict, or that strong keys wait for a recovery although their owners are up.")
    List<String> lostNodes = List.of();

    @Option(
            names = "--lost-region",
            paramLabel = "REGION",
            description = "Drops a permanently lost region without which the voters have no majority, usually the home"
                    + " region. For any other region, use plan region remove --lost.")
    @Nullable
    String lostRegion;

    RecoverCommand(CliContext cli) {
        this.cli = cli;
    }

    @Override
    public Integer call() {
        if (lostRegion != null) {
            return dropLostRegion(lostRegion);
        }
        cli.console().warn(lostNodes.isEmpty() ? riskWithoutLostNodes() : RISK_WARNING);
        if (!cli.yes) {
            throw CommandFailure.usage("to recover anyway, confirm with --yes");
        }
        ObjectNode body = Json.object();
        ArrayNode names = body.putArray("lost");
        lostNodes.forEach(names::add);
        recover(body);
        cli.console()
                .suggestNext(
                        lostNodes.isEmpty()
                                ? "gramme cluster status"
                                : "gramme plan replace " + lostNodes.get(0) + " NEW, or gramme plan leave "
                                        + lostNodes.get(0) + ", unless the node or its region is already leaving");
        return ExitCodes.OK;
    }

    private String riskWithoutLostNodes() {
        ClusterStatus status = AdminClient.of(cli).fetchStatus();
        if (status.problems().stream().anyMatch(problem -> problem.reason().equals("ring-conflict"))) {
            return "the nodes will adopt the ring of " + status.node() + ", and the other ring's changes are discarded,"
                    + " including acknowledged changes of strong keys and locks. A node whose ring has removed the"
                    + " others keeps that ring: save its writes, stop it and replace it. Run this once, on one node";
        } else if (status.hasStrongKeys()) {
            return STRONG_RISK_WARNING;
        }
        throw CommandFailure.usage(
                "--lost is required, because the cluster has no strong keys to recover",
                "name the permanently lost nodes: gramme cluster recover --lost NODE,NODE");
    }

    private int dropLostRegion(String region) {
        if (!lostNodes.isEmpty()) {
            throw CommandFailure.usage(
                    "--lost and --lost-region cannot be combined",
                    "drop the region first, then recover from the loss of other nodes");
        }
        RegionLossPrompt.confirm(cli, region);
        recover(Json.object().put("lostRegion", region));
        cli.console().suggestNext("gramme cluster status");
        return ExitCodes.OK;
    }

    private void recover(ObjectNode body) {
        AdminClient admin = AdminClient.of(cli);
        JsonNode response = admin.post("/v1/admin/recover", body).orFail().json();
        cli.console()
                .document(
                        response,
                        () -> "recovered: epoch " + response.path("epoch").asText() + "\n");
        int partitionsAtRisk = response.path("strongHistoryAtRisk").size();
        if (partitionsAtRisk > 0) {
            cli.console()
                    .warn("the strong keys and locks of " + partitionsAtRisk
                            + " partitions may lack acknowledged changes; gramme"
                            + " cluster events names the partitions, and gramme locate shows the partition of a key");
        }
    }
}
