package io.gramme.cli.setup;

import io.gramme.cli.api.CliContext;
import io.gramme.cli.command.CommandFailure;
import java.nio.file.Files;
import java.nio.file.Path;

/** Warns before the removal of the machine that has the CA's key, which adding nodes and renewing certificates need. */
public final class CaKeyWarning {
    /** The node of the machine on which {@code gramme init} creates the key. */
    private static final String FIRST_NODE = "n1";

    private CaKeyWarning() {}

    /** Only a machine that {@code gramme init} or {@code join} has set up knows that the cluster has such a key. */
    public static void printIfRemoved(CliContext cli, String node) {
        Path directory = InstalledNode.defaultDirectory();
        if (!Files.exists(directory.resolve(CaFiles.CERTIFICATE_FILE))) {
            return;
        }
        String holder = FIRST_NODE;
        try {
            if (Files.exists(directory.resolve(CaFiles.KEY_FILE))) {
                holder = InstalledNode.load(directory).map(InstalledNode::name).orElse(FIRST_NODE);
            }
        } catch (CommandFailure invalidConfiguration) {
            // The plan does not depend on this machine's configuration.
        }
        if (node.equals(holder)) {
            cli.console()
                    .warn(
                            "unless you have moved them, the machine of " + node
                                    + " has ca.key and machines.properties, which gramme"
                                    + " init --add and gramme cert renew need; copy both into another member's directory first");
        }
    }
}
