package io.gramme.cli.setup;

import io.gramme.cli.api.CliContext;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.local.ThisMachine;
import io.gramme.common.text.TextDecoding;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Sets up this machine as a node of a cluster that was initialized on another machine. */
@Command(
        name = "join",
        description = {
            "Sets up this machine as a node of a cluster that gramme init created on another machine.",
            "Writes the node's files to one directory, starts the node, and waits until it is ready."
        })
public final class JoinCommand implements Callable<Integer> {
    private final CliContext tool;

    @Parameters(
            arity = "1..*",
            paramLabel = "CODE",
            description = "The secret join code for this machine; - reads it from stdin, which keeps it out of the"
                    + " shell history.")
    List<String> code = List.of();

    @Mixin
    InstallOptions place = new InstallOptions();

    public JoinCommand(CliContext tool) {
        this.tool = tool;
    }

    @Override
    public Integer call() throws IOException {
        String text = String.join(" ", code);
        NodeSetup setup = JoinCode.read(text.equals("-") ? TextDecoding.of(System.in.readAllBytes()) : text);
        NodeInstaller here = new NodeInstaller(tool, place.directory, place.noStart);
        InstalledNode known = InstalledNode.in(place.directory).orElse(null);
        if (known != null && !place.force) {
            return stays(here, known, setup);
        }
        if (!ThisMachine.is(setup.host())) {
            throw new CommandFailure(
                    ExitCodes.USAGE,
                    "this code is for " + setup.host() + ", but this machine has "
                            + String.join(", ", ThisMachine.addresses()),
                    "each machine needs its own code; create one on the first machine with gramme init --add HOST");
        }
        here.makeRoom(setup.host(), setup.cluster().basePort(), known);
        here.write(setup);
        boolean serves = here.start(true);
        tool.console()
                .document(
                        NodeInstaller.document(InstalledNode.in(place.directory).orElseThrow()), () -> "");
        if (serves) {
            tool.console()
                    .next(
                            setup.isInitialMember()
                                    ? "gramme cluster status"
                                    : "gramme plan join " + setup.name() + " assigns partitions to it");
        }
        return ExitCodes.OK;
    }

    /** Handles an existing node: repeating its join succeeds, and a code for another node is a conflict. */
    private int stays(NodeInstaller here, InstalledNode known, NodeSetup setup) {
        here.tell(known);
        if (known.cluster().equals(setup.cluster().name()) && known.name().equals(setup.name())) {
            tool.console().document(NodeInstaller.document(known), () -> "");
            return ExitCodes.OK;
        }
        throw new CommandFailure(
                ExitCodes.CONFLICT,
                "nothing was changed: the code is for " + setup.name() + " of "
                        + setup.cluster().name(),
                "use --force to start over (the old directory is renamed), or --dir DIR for a different directory");
    }
}
