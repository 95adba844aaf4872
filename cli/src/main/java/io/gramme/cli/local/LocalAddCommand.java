package io.gramme.cli.local;

import io.gramme.cli.api.Await;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.NodeHttp;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

/** Starts an additional node in a local cluster. The node joins the ring only through a plan. */
@Command(
        name = "add",
        description = "Starts an additional node with the next number. Use a plan to assign partitions to it.")
final class LocalAddCommand implements Callable<Integer> {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final CliContext tool;

    private final LocalCommand local;

    LocalAddCommand(CliContext tool, LocalCommand local) {
        this.tool = tool;
        this.local = local;
    }

    @Override
    public Integer call() throws IOException {
        Path directory = local.directory;
        LocalCluster known = LocalCluster.open(directory)
                .orElseThrow(() -> new CommandFailure(
                        ExitCodes.NOT_FOUND, "there is no local cluster in " + directory, "gramme local up"));
        LocalCluster grown = LocalCluster.grow(directory, known);
        LocalNode added = grown.nodes().get(grown.nodes().size() - 1);
        grown.start(added);
        NodeHttp http = new NodeHttp(Duration.ofSeconds(2), tool.target().credentials());
        Await.until(
                added.name() + " is not ready, see " + added.log(),
                ExitCodes.UNHEALTHY,
                tool.timeoutOr(PATIENCE),
                () -> waitingFor(http, added));
        tool.console().done(added.name() + " is ready at " + added.data() + "; it has not joined the ring yet");
        String where = local.endpointOption(grown);
        tool.console().next("gramme plan join " + added.name() + where + "; gramme plan commit" + where);
        return ExitCodes.OK;
    }

    /** A node that has not joined the ring is ready once it has fetched the ring. */
    private static String waitingFor(NodeHttp http, LocalNode node) {
        if (node.process().isEmpty()) {
            throw node.folder().ended(node.name());
        }
        try {
            return http.send(node.data(), NodeHttp.CliRequest.get("/v1/ring")).isGood() ? "" : "no ring yet";
        } catch (CommandFailure notYet) {
            return String.valueOf(notYet.getMessage());
        }
    }
}
