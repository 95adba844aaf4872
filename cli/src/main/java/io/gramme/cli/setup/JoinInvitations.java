package io.gramme.cli.setup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.Member;
import io.gramme.cli.api.NodeHttp;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.command.CommandFailure;
import io.gramme.client.tls.PemFile;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Creates and prints the join commands for other machines, from the current state of the first machine's node. */
final class JoinInvitations {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final CliContext cli;
    private final InstalledNode node;
    private final ClusterInventory inventory;

    JoinInvitations(CliContext cli, InstalledNode node, ClusterInventory inventory) {
        this.cli = cli;
        this.node = node;
        this.inventory = inventory;
    }

    /**
     * Prints a command for each machine.
     *
     * @param machineNumbers the zero-based numbers of the machines
     * @param nodes the cluster's current nodes; empty if they are not known
     */
    void print(List<Integer> machineNumbers, List<Member> nodes) throws IOException {
        ObjectNode document = NodeInstaller.document(node);
        ArrayNode joins = document.putArray("machines");
        if (machineNumbers.isEmpty()) {
            cli.console().document(document, () -> "");
            return;
        }
        SharedSettings shared = SharedSettings.of(node, inventory.cluster(), settingsOutsideTheFile());
        StringBuilder text = new StringBuilder();
        for (int number : machineNumbers) {
            NodeSetup generated = inventory.createSetup(number);
            NodeSetup setup = generated.with(shared.withReplaceAfter(inventory.replaceAfter(number))
                    .withContacts(JoinContacts.select(generated, nodes, inventory, node.contacts())));
            String code = JoinCode.encode(setup);
            ObjectNode join = joins.addObject()
                    .put("node", setup.name())
                    .put("host", setup.host())
                    .put("zone", setup.zone())
                    .put("code", code);
            if (!setup.region().isEmpty()) {
                join.put("region", setup.region());
            }
            text.append(text.isEmpty() ? "" : "\n").append("On " + setup.host() + ":\n  gramme join " + code + "\n");
        }
        reportSharedSettings(cli, shared);
        cli.console()
                .note("\nRun this on each of the other machines. Keep the codes secret: they grant access to the"
                        + " cluster. gramme join - reads a code from stdin.\n");
        cli.console().document(document, text::toString);
    }

    /** Names the first machine's settings that a code contains, and those that it lacks. */
    static void reportSharedSettings(CliContext cli, SharedSettings shared) {
        if (!shared.names().isEmpty()) {
            cli.console().note("copied from the first machine: " + String.join(", ", shared.names()));
        }
        if (!shared.omitted().isEmpty()) {
            cli.console()
                    .warn("not copied from the first machine: " + String.join(", ", shared.omitted())
                            + "; set on the new machine what it needs");
        }
    }

    private List<String> settingsOutsideTheFile() throws IOException {
        List<String> omitted = new ArrayList<>();
        if (!node.setting("tls", "cert").isEmpty()
                && !inventory.hasIssued(
                        PemFile.read(node.certificate()).certificates().get(0))) {
            omitted.add("tls.cert (issued by another CA; the new node gets a certificate from the CA of gramme init)");
        }
        if (node.managedDirectory().process().isPresent()) {
            omitted.addAll(overrides());
        }
        return omitted;
    }

    /** The settings that the running node takes from environment variables and flags, which only it can list. */
    private List<String> overrides() {
        List<String> overrides = new ArrayList<>();
        try {
            CliResponse response =
                    new NodeHttp(TIMEOUT, node.credentials()).send(node.adminUri(), CliRequest.get("/v1/admin/config"));
            for (JsonNode setting : response.orFail().json().path("settings")) {
                String origin = setting.path("origin").asText();
                String key = setting.path("key").asText();
                // The CLI itself passes the log file as a flag.
                if ((origin.startsWith("environment") || origin.startsWith("flag")) && !key.equals("log.file")) {
                    overrides.add(key + " (set by " + origin + ")");
                }
            }
        } catch (CommandFailure unavailable) {
            overrides.add("any settings from environment variables or flags (" + node.name() + " did not list them)");
        }
        return overrides;
    }
}
