package io.gramme.cli.setup;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.Profiles;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.command.PrivateFiles;
import io.gramme.cli.local.LocalPorts;
import io.gramme.cli.local.ThisMachine;
import io.gramme.cli.output.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The steps that {@code gramme init} and {@code join} share: create the directory, write the files and a profile, and
 * start the node.
 */
final class NodeInstaller {
    private final CliContext tool;
    private final Path directory;
    private final boolean noStart;

    NodeInstaller(CliContext tool, Path directory, boolean noStart) {
        this.tool = tool;
        this.directory = directory.toAbsolutePath().normalize();
        this.noStart = noStart;
    }

    Path folder() {
        return directory;
    }

    /**
     * Checks that the ports are free, moves any existing node aside and creates the directory.
     *
     * @param known the existing node, or {@code null}
     */
    void makeRoom(String host, int basePort, @Nullable InstalledNode known) throws IOException {
        if (known != null && known.folder().process().isPresent()) {
            throw new CommandFailure(
                    ExitCodes.CONFLICT,
                    known.name() + " of " + known.cluster() + " is running on this machine",
                    "gramme node stop");
        }
        int taken = ThisMachine.taken(host, basePort, LocalPorts.PER_NODE);
        if (taken != 0) {
            throw new CommandFailure(
                    ExitCodes.ERROR,
                    "port " + taken + " is in use on this machine, and the node needs " + basePort + " to "
                            + (basePort + 2),
                    "stop the process that listens there (perhaps gramme local down), or run gramme init with"
                            + " another --base-port");
        }
        if (known != null) {
            Path aside = free(directory.resolveSibling(directory.getFileName() + ".old"));
            Files.move(directory, aside);
            tool.console().warn("moved the previous node to " + aside);
        }
        PrivateFiles.makeFolder(directory);
    }

    private static Path free(Path wanted) {
        Path free = wanted;
        for (int i = 2; Files.exists(free); i++) {
            free = wanted.resolveSibling(wanted.getFileName() + "." + i);
        }
        return free;
    }

    void write(NodeSetup setup) throws IOException {
        new SetupFiles(directory).write(setup);
        Profiles profiles = Profiles.open();
        String name = setup.cluster().name().replace('.', '-');
        String before = profiles.current();
        InstalledNode node = InstalledNode.in(directory).orElseThrow();
        StringBuilder endpoints = new StringBuilder(node.data().toString());
        for (String initialMember : setup.cluster().initialMembers()) {
            if (!initialMember.equals(setup.host())) {
                String scheme = node.data().getScheme();
                endpoints
                        .append(',')
                        .append(scheme)
                        .append("://")
                        .append(HostName.at(initialMember, setup.cluster().basePort()));
            }
        }
        profiles.set(name, "endpoints", endpoints.toString());
        profiles.set(name, "token-file", directory.resolve(SetupFiles.TOKEN).toString());
        profiles.set(name, "ca", directory.resolve(CaFiles.CERTIFICATE).toString());
        profiles.use(name);
        profiles.save();
        if (before != null && !before.equals(name)) {
            tool.console().warn("the profile " + name + " is now active; to switch back: gramme profile use " + before);
        }
    }

    /**
     * Starts the node, unless {@code --no-start} is set, and prints instructions for managing it.
     *
     * @return whether the node is already serving
     */
    boolean start(boolean awaitCluster) throws IOException {
        InstalledNode node = InstalledNode.in(directory).orElseThrow();
        if (noStart) {
            tool.console().note(node.name() + " of " + node.cluster() + " can be started");
            tool.console().note("  directory    " + directory);
            tool.console()
                    .note("  manually     gramme server -c " + node.folder().configuration());
            tool.console().note("  with systemd " + service());
            return false;
        }
        InstalledNodeStarter start = new InstalledNodeStarter(tool, node);
        start.start();
        List<String> missing = awaitCluster ? start.awaitCluster() : List.of();
        tell(node);
        if (!missing.isEmpty()) {
            tool.console()
                    .note("\nThe cluster starts once " + String.join(" and ", missing)
                            + (missing.size() == 1 ? " has" : " have") + " also joined: run the join command there.");
        }
        return awaitCluster && missing.isEmpty();
    }

    /** Prints the node's state and instructions for managing it. */
    void tell(InstalledNode node) {
        boolean runs = node.folder().process().isPresent();
        String state = runs ? " runs at " + node.data() : " is installed here; the CLI has not started it";
        tool.console().note(node.name() + " of " + node.cluster() + state);
        tool.console().note("  directory    " + directory + ": settings, keys, data; the log is node.log");
        tool.console().note("  stop, start  gramme node stop, gramme node start (also after a reboot)");
        tool.console().note("  or systemd   " + (runs ? "gramme node stop; " : "") + service());
    }

    private String service() {
        return "sudo cp " + directory.resolve(SetupFiles.UNIT)
                + " /etc/systemd/system/ && sudo systemctl enable --now gramme";
    }

    /** The node's state, for JSON output. */
    static ObjectNode document(InstalledNode node) {
        return Json.object()
                .put("node", node.name())
                .put("cluster", node.cluster())
                .put("folder", node.folder().directory().toString())
                .put("running", node.folder().process().isPresent())
                .put("data", node.data().toString())
                .put("admin", node.admin().toString());
    }
}
