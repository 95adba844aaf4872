package io.gramme.cli.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.AdminClient;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.Member;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.api.NodeTask;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.output.Json;
import io.gramme.cli.output.TextTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Deletes a snapshot's part on each member, and reports the members on which a part may remain. */
final class ClusterSnapshotDeletion {
    private static final int METHOD_NOT_ALLOWED = 405;

    private final CliContext cli;
    private final String name;

    private enum State {
        DELETED,
        ABSENT,
        FAILED
    }

    /** @param detail the path of a deleted part, or the reason for a failure */
    private record Outcome(String node, State state, String detail) {}

    ClusterSnapshotDeletion(CliContext cli, String name) {
        if (!name.matches("[A-Za-z0-9][A-Za-z0-9.-]{0,63}")) {
            throw CommandFailure.usage("'" + name + "' is not a snapshot name", "gramme snapshot list");
        }
        this.cli = cli;
        this.name = name;
    }

    /** Deletes the parts of all members, or that of one node, and returns the exit code. */
    int run(@Nullable String node) {
        AdminClient client = AdminClient.of(cli, node);
        List<Outcome> outcomes = new ArrayList<>();
        for (Member member : Member.sortedByName(client.fetchStatus().members())) {
            if (node == null || node.equals(member.name())) {
                outcomes.add(deleteAt(client, member));
            }
        }
        if (outcomes.stream().allMatch(outcome -> outcome.state() == State.ABSENT)) {
            throw new CommandFailure(
                    ExitCodes.NOT_FOUND,
                    (node == null ? "no member has a snapshot named " : node + " has no snapshot named ") + name,
                    "gramme snapshot list");
        }
        return report(outcomes);
    }

    private Outcome deleteAt(AdminClient client, Member member) {
        String node = member.name();
        if (!member.isAlive()) {
            return new Outcome(node, State.FAILED, "the node is " + member.state());
        }
        try {
            AdminClient admin = client.connectTo(member);
            // Every release can list its parts, so an older one is reported only if it has this part.
            for (JsonNode part : ClusterSnapshot.listParts(admin)) {
                if (part.path("name").asText().equals(name)) {
                    return delete(node, admin, part.path("path").asText());
                }
            }
            return new Outcome(node, State.ABSENT, "");
        } catch (CommandFailure failure) {
            return new Outcome(node, State.FAILED, String.valueOf(failure.getMessage()));
        }
    }

    private Outcome delete(String node, AdminClient admin, String path) {
        CliResponse accepted = admin.send(new CliRequest("DELETE", ClusterSnapshot.ROUTE + "/" + name, Map.of(), null));
        if (accepted.status() == METHOD_NOT_ALLOWED) {
            return new Outcome(
                    node, State.FAILED, "its release cannot delete snapshots; remove " + path + " on that machine");
        }
        if (accepted.problemType().equals("no-such-snapshot")) {
            return new Outcome(node, State.ABSENT, "");
        }
        NodeTask.follow(cli, admin, accepted.orFail());
        return new Outcome(node, State.DELETED, path);
    }

    private int report(List<Outcome> outcomes) {
        List<String> failed = outcomes.stream()
                .filter(outcome -> outcome.state() == State.FAILED)
                .map(Outcome::node)
                .toList();
        ObjectNode document = Json.object().put("name", name).put("complete", failed.isEmpty());
        ArrayNode partsJson = document.putArray("snapshots");
        TextTable table = new TextTable("NODE", "STATE", "SNAPSHOT");
        for (Outcome outcome : outcomes) {
            String state = outcome.state().name().toLowerCase(Locale.ROOT);
            ObjectNode entry = partsJson.addObject().put("node", outcome.node()).put("state", state);
            if (outcome.state() != State.ABSENT) {
                entry.put(outcome.state() == State.FAILED ? "problem" : "path", outcome.detail());
            }
            table.row(outcome.node(), state, outcome.state() == State.ABSENT ? "-" : outcome.detail());
        }
        cli.console().document(document, table::text);
        if (failed.isEmpty()) {
            return ExitCodes.OK;
        }
        cli.console()
                .warn("parts of " + name + " may remain on " + String.join(", ", failed)
                        + "; correct the cause and repeat this command");
        return ExitCodes.ERROR;
    }
}
