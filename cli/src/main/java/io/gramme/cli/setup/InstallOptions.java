package io.gramme.cli.setup;

import java.nio.file.Path;
import picocli.CommandLine.Option;

/** The options that {@code init} and {@code join} share. */
final class InstallOptions {
    @Option(names = "--dir", paramLabel = "DIR", description = "The node's directory (default: ~/.gramme/node).")
    Path directory = InstalledNode.defaultDirectory();

    @Option(names = "--no-start", description = "Does not start the node; use this if systemd will start it.")
    boolean noStart;

    @Option(names = "--force", description = "Replaces an existing node. Its directory is renamed, not deleted.")
    boolean force;
}
