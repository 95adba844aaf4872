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
    static void create(CliContext cli, InstalledNode node) {
        Profiles profiles = Profiles.open();
        String name = profileName(node);
        String previous = profiles.current();
        String previousToken = profiles.setting(name, "token-file");
        profiles.delete(name);
        writeSettings(profiles, node);
        profiles.use(name);
        profiles.save();
        if (previousToken != null && !previousToken.equals(profiles.setting(name, "token-file"))) {
            cli.console().warn("replaced the profile " + name + ", which used the token in " + previousToken);
        }
        if (previous != null && !previous.equals(name)) {
            cli.console()
                    .warn("the profile " + name + " is now active; to switch back: gramme profile use " + previous);
        }
        ProfileCommand.warnIfOverridden(cli, name);
    }

    /** Recreates the profile if it is missing, as it is after the node's directory was restored on a new machine. */
    static void createIfMissing(CliContext cli, InstalledNode node) {
        String name = profileName(node);
        try {
            Profiles profiles = Profiles.open();
            if (profiles.names().contains(name) || !Files.exists(tokenFile(node))) {
                return;
            }
            writeSettings(profiles, node);
            boolean shouldActivate = profiles.current() == null;
            if (shouldActivate) {
                profiles.use(name);
            }
            profiles.save();
            cli.console()
                    .note("created the profile " + name
                            + (shouldActivate ? "" : "; gramme profile use " + name + " activates it"));
        } catch (CommandFailure unwritable) {
            cli.console().warn("cannot create the profile " + name + ": " + unwritable.getMessage());
        }
    }

    private static void writeSettings(Profiles profiles, InstalledNode node) {
        String name = profileName(node);
        String endpoints = Stream.concat(
                        Stream.of(node.dataUri()), node.clusterHosts().stream().map(node::dataUriOf))
                .map(URI::toString)
                .distinct()
                .collect(Collectors.joining(","));
        Credentials credentials = node.credentials();
        profiles.set(name, "endpoints", endpoints);
        profiles.set(name, "token-file", tokenFile(node).toString());
        profiles.set(name, "ca", pathOrEmpty(credentials.ca()));
        if (!node.setting("tls", "clientCa").isEmpty()) {
            profiles.set(name, "cert", pathOrEmpty(credentials.cert()));
            profiles.set(name, "key", pathOrEmpty(credentials.key()));
        }
    }

    private static String pathOrEmpty(@Nullable Path file) {
        return file == null ? "" : file.toString();
    }

    private static Path tokenFile(InstalledNode node) {
        return node.managedDirectory().directory().resolve(SetupFiles.TOKEN_FILE);
    }

    private static String profileName(InstalledNode node) {
        return node.clusterName().replace('.', '-');
    }
}
