package io.gramme.cli.setup;

import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.Credentials;
import io.gramme.cli.api.Profiles;
import io.gramme.cli.command.CommandFailure;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Writes the profile through which the CLI reaches the cluster of this machine's node. */
final class NodeProfile {
    private NodeProfile() {}

    /** Creates and activates the profile of a new node. It replaces a profile of the same name completely. */
    static void create(CliContext tool, InstalledNode node) {
        Profiles profiles = Profiles.open();
        String name = name(node);
        String before = profiles.current();
        profiles.delete(name);
        fill(profiles, node);
        profiles.use(name);
        profiles.save();
        if (before != null && !before.equals(name)) {
            tool.console().warn("the profile " + name + " is now active; to switch back: gramme profile use " + before);
        }
        ProfileCommand.warnIfOverridden(tool, name);
    }

    /** Recreates the profile if it is missing, as it is after the node's directory was restored on a new machine. */
    static void createIfMissing(CliContext tool, InstalledNode node) {
        String name = name(node);
        try {
            Profiles profiles = Profiles.open();
            if (profiles.names().contains(name) || !Files.exists(token(node))) {
                return;
            }
            fill(profiles, node);
            boolean activates = profiles.current() == null;
            if (activates) {
                profiles.use(name);
            }
            profiles.save();
            tool.console()
                    .note("created the profile " + name
                            + (activates ? "" : "; gramme profile use " + name + " activates it"));
        } catch (CommandFailure unwritable) {
            tool.console().warn("cannot create the profile " + name + ": " + unwritable.getMessage());
        }
    }

    private static void fill(Profiles profiles, InstalledNode node) {
        String name = name(node);
        String endpoints = Stream.concat(
                        Stream.of(node.data()), node.seeds().stream().map(node::dataOf))
                .map(URI::toString)
                .distinct()
                .collect(Collectors.joining(","));
        Credentials credentials = node.credentials();
        profiles.set(name, "endpoints", endpoints);
        profiles.set(name, "token-file", token(node).toString());
        profiles.set(name, "ca", text(credentials.ca()));
        if (!node.setting("tls", "clientCa").isEmpty()) {
            profiles.set(name, "cert", text(credentials.cert()));
            profiles.set(name, "key", text(credentials.key()));
        }
    }

    private static String text(@Nullable Path file) {
        return file == null ? "" : file.toString();
    }

    private static Path token(InstalledNode node) {
        return node.managedDirectory().directory().resolve(SetupFiles.TOKEN);
    }

    private static String name(InstalledNode node) {
        return node.cluster().replace('.', '-');
    }
}
