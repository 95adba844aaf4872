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
    private static final String START_OVER_ADVICE =
            "use --force to start over (the old directory is renamed), or --dir DIR for a different directory";

    private final CliContext cli;

    @Parameters(
            arity = "1..*",
            paramLabel = "CODE",
            description = "The secret join code for this machine; - reads it from stdin, which keeps it out of the"
                    + " shell history.")
    List<String> code = List.of();

    @Mixin
    InstallOptions install = new InstallOptions();

    public JoinCommand(CliContext cli) {
        this.cli = cli;
    }

    @Override
    public Integer call() throws IOException {
        String text = String.join(" ", code);
        NodeSetup setup = JoinCode.decode(text.equals("-") ? TextDecoding.decode(System.in.readAllBytes()) : text);
        NodeInstaller installer = new NodeInstaller(cli, install.directory, install.noStart);
        InstalledNode existing = InstalledNode.load(install.directory).orElse(null);
        if (existing != null && !install.force) {
            requireSameNode(existing, setup);
            return finish(installer.resume(existing, true));
        }
        if (!ThisMachine.isLocalHost(setup.host())) {
            throw CommandFailure.usage(
                    "this code is for " + setup.host() + ", but this machine has "
                            + String.join(", ", ThisMachine.addresses()),
                    "each machine needs its own code; create one on the first machine with gramme init --add HOST");
        }
        installer.prepare(setup.host(), setup.cluster().basePort(), existing);
        installer.write(setup);
        JoinInvitations.reportSharedSettings(cli, setup.shared());
        return finish(installer.start(true));
    }

    private int finish(@Nullable String nextCommand) {
        cli.console()
                .document(
                        NodeInstaller.document(
                                InstalledNode.load(install.directory).orElseThrow()),
                        () -> "");
        if (nextCommand != null) {
            cli.console().suggestNext(nextCommand);
        }
        return ExitCodes.OK;
    }

    /** Repeating a join succeeds. A code that would have set up the node differently is a conflict. */
    private static void requireSameNode(InstalledNode existing, NodeSetup setup) {
        String installed = existing.name() + " of " + existing.clusterName();
        String requested = setup.name() + " of " + setup.cluster().name();
        if (!installed.equals(requested)) {
            throw conflict("the code is for " + requested + ", but this machine has " + installed, START_OVER_ADVICE);
        }
        List<String> differences = differences(existing, setup);
        if (differences.contains("cluster.secret") && differences.contains(CaFiles.CERTIFICATE_FILE)) {
            throw conflict(
                    "the code is for another cluster that is also named " + existing.clusterName()
                            + ": its secret and its CA differ from those of " + existing.name(),
                    START_OVER_ADVICE);
        }
        if (!differences.isEmpty()) {
            throw conflict(
                    "the code differs from the installed " + installed + " in " + String.join(", ", differences),
                    "to keep the node's data, edit the files in "
                            + existing.managedDirectory().directory() + " and restart it; otherwise "
                            + START_OVER_ADVICE);
        }
    }

    /** The names of the settings that the code specifies and that the node does not have. */
    private static List<String> differences(InstalledNode existing, NodeSetup setup) {
        List<String> differences = new ArrayList<>();
        Map<String, String> files = existing.sharedFiles();
        SetupFiles.sharedFiles(setup).forEach((name, text) -> {
            // The operator may have added tokens and CAs to a file.
            Set<String> lines =
                    files.getOrDefault(name, "").lines().map(String::strip).collect(Collectors.toSet());
            if (!text.lines().map(String::strip).allMatch(line -> line.isEmpty() || lines.contains(line))) {
                differences.add(SharedSettings.settingOf(name));
            }
        });
        Map<String, JsonNode> settings = SharedSettings.of(existing, setup.cluster(), List.of())
                .withReplaceAfter(existing.setting("node", "replaceAfter"))
                .settings();
        setup.shared().settings().forEach((key, value) -> {
            // The contacts change with the ring.
            if (!key.equals(JoinContacts.SETTING) && !value.equals(settings.get(key))) {
                differences.add(key);
            }
        });
        if (!existing.dataUri()
                .getRawAuthority()
                .equals(HostName.withPort(setup.host(), setup.cluster().basePort()))) {
            differences.add("listen.data");
        }
        if (!existing.setting("node", "zone").equals(setup.zone())) {
            differences.add("node.zone");
        }
        if (!existing.setting("node", "region").equalsIgnoreCase(setup.region())) {
            differences.add("node.region");
        }
        return differences;
    }

    private static CommandFailure conflict(String problem, String remedy) {
        return new CommandFailure(ExitCodes.CONFLICT, "nothing was changed: " + problem, remedy);
    }
}
