package io.gramme.cli.setup;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.command.PrivateFiles;
import io.gramme.cli.command.ShellQuoting;
import io.gramme.cli.local.LocalPorts;
import io.gramme.cli.local.ThisMachine;
import io.gramme.cli.output.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The steps that {@code gramme init} and {@code join} share: create the directory, write the files and a profile, and
 * start the node.
 */
final class NodeInstaller {
    /** What a node's directory may contain before the setup: restored data, a CA and a file system's own entry. */
    private static final Set<String> EXPECTED_ENTRIES =
            Set.of("data", CaFiles.CERTIFICATE_FILE, CaFiles.KEY_FILE, "lost+found");

    private final CliContext cli;
    private final Path directory;
    private final boolean noStart;

    NodeInstaller(CliContext cli, Path directory, boolean noStart) {
        this.cli = cli;
        this.directory = directory.toAbsolutePath().normalize();
        this.noStart = noStart;
    }

    Path directory() {
        return directory;
    }

    /**
     * Checks that the ports are free, moves any existing node aside and creates the directory.
     *
     * @param existing the existing node, or {@code null}
     */
    void prepare(String host, int basePort, @Nullable InstalledNode existing) throws IOException {
        if (existing != null && existing.managedDirectory().process().isPresent()) {
            throw new CommandFailure(
                    ExitCodes.CONFLICT,
                    existing.name() + " of " + existing.clusterName() + " is running on this machine",
                    existing.managedDirectory().managedProcess().isPresent()
                            ? "gramme node stop" + directoryOption(directory)
                            : "stop it first; under systemd: sudo systemctl stop gramme");
        }
        int usedPort = ThisMachine.firstUsedPort(host, basePort, LocalPorts.PORTS_PER_NODE);
        if (usedPort != 0) {
            throw new CommandFailure(
                    ExitCodes.ERROR,
                    "port " + usedPort + " is in use on this machine, and the node needs " + basePort + " to "
                            + (basePort + 2),
                    "stop the process that listens there (perhaps gramme local down, or sudo systemctl stop gramme), or"
                            + " run gramme init with another --base-port");
        }
        if (existing != null) {
            Path backup = unusedPath(directory.resolveSibling(directory.getFileName() + ".old"));
            Files.move(directory, backup);
            cli.console().warn("moved the previous node to " + backup);
        }
        PrivateFiles.createDirectory(directory);
        restrictAccess();
    }

    /** Closes an existing directory to other users, unless it also has other uses, as a home directory does. */
    private void restrictAccess() throws IOException {
        if (PrivateFiles.isPrivate(directory)) {
            return;
        }
        boolean dedicated;
        try (Stream<Path> entries = Files.list(directory)) {
            dedicated = entries.allMatch(
                    entry -> EXPECTED_ENTRIES.contains(entry.getFileName().toString()));
        }
        if (!dedicated || !PrivateFiles.tryRestrict(directory)) {
            cli.console()
                    .warn("other users can open " + directory + ", where the node stores its data; to prevent that:"
                            + " chmod 700 " + ShellQuoting.quoteIfNeeded(directory.toString()));
        }
    }

    private static Path unusedPath(Path preferred) {
        Path candidate = preferred;
        for (int i = 2; Files.exists(candidate); i++) {
            candidate = preferred.resolveSibling(preferred.getFileName() + "." + i);
        }
        return candidate;
    }

    void write(NodeSetup setup) throws IOException {
        new SetupFiles(directory).write(setup);
        NodeProfile.create(cli, InstalledNode.load(directory).orElseThrow());
    }

    /**
     * Completes a repeated {@code init} or {@code join}: recreates a missing profile and starts a stopped node.
     *
     * @return as for {@link #start}
     */
    @Nullable
    String resume(InstalledNode existing, boolean awaitCluster) throws IOException {
        NodeProfile.createIfMissing(cli, existing);
        return start(awaitCluster);
    }

    /**
     * Starts the node, unless {@code --no-start} is set, and prints instructions for managing it.
     *
     * @return the command to suggest if the node is serving, otherwise {@code null}
     */
    @Nullable
    String start(boolean awaitCluster) throws IOException {
        InstalledNode node = InstalledNode.load(directory).orElseThrow();
        if (noStart) {
            printInstructions(node);
            return null;
        }
        InstalledNodeStarter starter = new InstalledNodeStarter(cli, node);
        starter.start();
        InstalledNodeStarter.StartupState status = awaitCluster ? starter.awaitCluster(true) : null;
        printInstructions(node);
        if (status == null) {
            return null;
        }
        if (!status.missingHosts().isEmpty()) {
            cli.console().note("\n" + status.waitingNote());
            return null;
        }
        if (!status.needsPlan() || !node.setting("node", "replaceAfter").isEmpty()) {
            return "gramme cluster status";
        }
        String region = node.setting("node", "region").toLowerCase(Locale.ROOT);
        return region.isEmpty() || starter.ringHasRegion(region)
                ? "gramme plan join " + node.name()
                        + " assigns partitions to it; to replace a dead member, use gramme plan replace instead"
                : "once all nodes of the new region run, gramme plan region add " + region + " adds it to the ring";
    }

    /** Prints the node's state and instructions for managing it. */
    private void printInstructions(InstalledNode node) {
        boolean isRunning = node.managedDirectory().process().isPresent();
        String dirOption = directoryOption(directory);
        cli.console()
                .note(node.name() + " of " + node.clusterName()
                        + (isRunning ? " runs at " + node.dataUri() : " can be started"));
        cli.console().note("  directory    " + directory + ": settings, keys, data; the log is node.log");
        cli.console().note("  console      " + node.consoleUrl() + " (sign in with " + SetupFiles.TOKEN_FILE + ")");
        if (isRunning && node.managedDirectory().managedProcess().isEmpty()) {
            cli.console().note("  stop, start  where it was started; under systemd: sudo systemctl stop gramme");
            return;
        }
        cli.console()
                .note("  start, stop  gramme node start" + dirOption + " (also after a reboot), gramme node stop"
                        + dirOption);
        cli.console()
                .note("  or systemd   " + (isRunning ? "gramme node stop" + dirOption + "; " : "")
                        + systemdInstallCommand());
        if (System.getProperty("user.name").equals("root")) {
            cli.console()
                    .note("  user         root, also under systemd; to avoid that, set the node up as another user");
        }
    }

    /** Uses {@code restart}, because {@code start} does nothing while the package's service of the same name runs. */
    private String systemdInstallCommand() {
        return "sudo cp "
                + ShellQuoting.quoteIfNeeded(
                        directory.resolve(SetupFiles.UNIT_FILE).toString())
                + " /etc/systemd/system/ && sudo systemctl daemon-reload && sudo systemctl enable gramme"
                + " && sudo systemctl restart gramme";
    }

    /** The option that suggested commands need for a node outside the default directory. */
    static String directoryOption(Path directory) {
        Path absolute = directory.toAbsolutePath().normalize();
        return absolute.equals(InstalledNode.defaultDirectory().toAbsolutePath().normalize())
                ? ""
                : " --dir " + ShellQuoting.quoteIfNeeded(absolute.toString());
    }

    /** The node's state, for JSON output. */
    static ObjectNode document(InstalledNode node) {
        return Json.object()
                .put("node", node.name())
                .put("cluster", node.clusterName())
                .put("folder", node.managedDirectory().directory().toString())
                .put("running", node.managedDirectory().process().isPresent())
                .put("data", node.dataUri().toString())
                .put("admin", node.adminUri().toString());
    }
}
