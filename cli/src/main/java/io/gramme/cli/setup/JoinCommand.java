package io.gramme.cli.setup;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.local.ThisMachine;
import io.gramme.common.text.TextDecoding;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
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
    private static final String START_OVER =
            "use --force to start over (the old directory is renamed), or --dir DIR for a different directory";

    private final CliContext tool;

    @Parameters(
            arity = "1..*",
            paramLabel = "CODE",
            description = "The secret join code for this machine; - reads it from stdin, which keeps it out of the"
                    + " shell history.")
    List<String> code = List.of();

    @Mixin
    InstallOptions install = new InstallOptions();

    public JoinCommand(CliContext tool) {
        this.tool = tool;
    }

    @Override
    public Integer call() throws IOException {
        String text = String.join(" ", code);
        NodeSetup setup = JoinCode.read(text.equals("-") ? TextDecoding.of(System.in.readAllBytes()) : text);
        NodeInstaller installer = new NodeInstaller(tool, install.directory, install.noStart);
        InstalledNode known = InstalledNode.in(install.directory).orElse(null);
        if (known != null && !install.force) {
            requireSameNode(known, setup);
            return finish(installer.resume(known, true));
        }
        if (!ThisMachine.is(setup.host())) {
            throw new CommandFailure(
                    ExitCodes.USAGE,
                    "this code is for " + setup.host() + ", but this machine has "
                            + String.join(", ", ThisMachine.addresses()),
                    "each machine needs its own code; create one on the first machine with gramme init --add HOST");
        }
        installer.prepare(setup.host(), setup.cluster().basePort(), known);
        installer.write(setup);
        JoinInvitations.report(tool, setup.shared());
        return finish(installer.start(true));
    }

    private int finish(@Nullable String next) {
        tool.console()
                .document(
                        NodeInstaller.document(
                                InstalledNode.in(install.directory).orElseThrow()),
                        () -> "");
        if (next != null) {
            tool.console().next(next);
        }
        return ExitCodes.OK;
    }

    /** Repeating a join succeeds. A code that would have set up the node differently is a conflict. */
    private static void requireSameNode(InstalledNode known, NodeSetup setup) {
        String installed = known.name() + " of " + known.cluster();
        String requested = setup.name() + " of " + setup.cluster().name();
        if (!installed.equals(requested)) {
            throw conflict("the code is for " + requested + ", but this machine has " + installed, START_OVER);
        }
        List<String> differences = differences(known, setup);
        if (differences.contains("cluster.secret") && differences.contains(CaFiles.CERTIFICATE)) {
            throw conflict(
                    "the code is for another cluster that is also named " + known.cluster()
                            + ": its secret and its CA differ from those of " + known.name(),
                    START_OVER);
        }
        if (!differences.isEmpty()) {
            throw conflict(
                    "the code differs from the installed " + installed + " in " + String.join(", ", differences),
                    "to keep the node's data, edit the files in "
                            + known.managedDirectory().directory() + " and restart it; otherwise " + START_OVER);
        }
    }

    /** The names of the settings that the code specifies and that the node does not have. */
    private static List<String> differences(InstalledNode known, NodeSetup setup) {
        List<String> differences = new ArrayList<>();
        Map<String, String> files = known.sharedFiles();
        SetupFiles.sharedFiles(setup).forEach((name, text) -> {
            // The operator may have added tokens and CAs to a file.
            Set<String> lines =
                    files.getOrDefault(name, "").lines().map(String::strip).collect(Collectors.toSet());
            if (!text.lines().map(String::strip).allMatch(line -> line.isEmpty() || lines.contains(line))) {
                differences.add(SharedSettings.settingOf(name));
            }
        });
        Map<String, JsonNode> settings =
                SharedSettings.of(known, setup.cluster(), List.of()).settings();
        setup.shared().settings().forEach((key, value) -> {
            if (!value.equals(settings.get(key))) {
                differences.add(key);
            }
        });
        if (!known.data()
                .getRawAuthority()
                .equals(HostName.at(setup.host(), setup.cluster().basePort()))) {
            differences.add("listen.data");
        }
        if (!known.setting("node", "zone").equals(setup.zone())) {
            differences.add("node.zone");
        }
        if (!known.setting("node", "region").equalsIgnoreCase(setup.region())) {
            differences.add("node.region");
        }
        return differences;
    }

    private static CommandFailure conflict(String problem, String remedy) {
        return new CommandFailure(ExitCodes.CONFLICT, "nothing was changed: " + problem, remedy);
    }
}
