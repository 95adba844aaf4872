package io.gramme.cli.cluster;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.output.Json;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Stages changes of whole regions. With {@code --commit}, each command also commits the plan and waits for its end. */
@Command(
        name = "region",
        description = "Plans to add or remove a region, or to change its replication factor (N) or name.")
final class PlanRegionCommand {
    private static final String COMMIT_DESCRIPTION =
            "Also commits the plan, and shows its progress until it has finished or"
                    + " --timeout has passed. The change continues if the command ends earlier.";

    private final CliContext cli;
    private final PlanCommand plan;

    PlanRegionCommand(CliContext cli, PlanCommand plan) {
        this.cli = cli;
        this.plan = plan;
    }

    @Command(
            name = "add",
            description = "Plans to add a region, with all nodes that wait to join and have this node.region. The"
                    + " region serves clients once it has received all data.")
    int add(
            @Parameters(paramLabel = "REGION", description = "The new region's name.") String region,
            @Option(
                            names = "--n",
                            paramLabel = "N",
                            description = "The region's replication factor; by default, that of the home region.")
                    @Nullable
                    Integer replicas,
            @Option(names = "--commit", description = COMMIT_DESCRIPTION) boolean commit) {
        ObjectNode body = Json.object().put("region", region);
        if (replicas != null) {
            body.put("n", replicas);
        }
        return run("add", body, 1, commit);
    }

    @Command(
            name = "set",
            description = "Plans to change a region's replication factor or name, or to make it the home region.")
    int set(
            @Parameters(
                            paramLabel = "REGION",
                            arity = "0..1",
                            description = "The region; may be omitted if the cluster has only one.")
                    @Nullable
                    String region,
            @Option(names = "--n", paramLabel = "N", description = "The new replication factor, from 1 to 7.") @Nullable
                    Integer replicas,
            @Option(names = "--name", paramLabel = "NAME", description = "The region's new name.") @Nullable
                    String name,
            @Option(
                            names = "--decides",
                            description =
                                    "Makes it the home region, which serves strong keys and, of two regions, has the majority of the voters.")
                    boolean home,
            @Option(names = "--commit", description = COMMIT_DESCRIPTION) boolean commit) {
        ObjectNode changes = Json.object();
        if (replicas != null) {
            changes.put("n", replicas);
        }
        if (name != null) {
            changes.put("name", name);
        }
        if (home) {
            changes.put("home", true);
        }
        if (changes.isEmpty()) {
            throw CommandFailure.usage("nothing to change; pass --n, --name or --decides");
        }
        ObjectNode body = region == null ? Json.object() : Json.object().put("region", region);
        return run("set", body.setAll(changes), changes.size(), commit);
    }

    @Command(
            name = "remove",
            description = "Plans to remove a region. It stops serving clients, and leaves once the other regions have"
                    + " all its writes.")
    int remove(
            @Parameters(paramLabel = "REGION", description = "The region to remove.") String region,
            @Option(
                            names = "--lost",
                            description = "Drops a region whose nodes will never return, without the writes that only"
                                    + " it has. Requires confirmation.")
                    boolean lost,
            @Option(names = "--commit", description = COMMIT_DESCRIPTION) boolean commit) {
        ObjectNode body = Json.object().put("region", region);
        if (lost) {
            RegionLossPrompt.confirm(cli, region);
            body.put("lost", true);
        }
        return run("remove", body, 1, commit);
    }

    private int run(String kind, ObjectNode body, int editCount, boolean commit) {
        return commit ? plan.stageAndCommit("region/" + kind, body, editCount) : plan.stage("region/" + kind, body);
    }
}
