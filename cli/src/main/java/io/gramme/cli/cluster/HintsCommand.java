package io.gramme.cli.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.AdminClient;
import io.gramme.cli.api.Await;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.Member;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.output.Json;
import io.gramme.cli.output.TextTable;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** Shows the hints that nodes store for unreachable owners. */
@Command(name = "hints", description = "Inspects hints: writes that nodes store for unreachable owners.")
public final class HintsCommand {
    private final CliContext cli;
    private boolean allResponded = true;

    public HintsCommand(CliContext cli) {
        this.cli = cli;
    }

    public CommandLine commandLine() {
        return new CommandLine(this);
    }

    @Command(
            name = "list",
            description = "Lists the hints on every live node: target, count, age and estimated delivery time,"
                    + " based on a short sample. Exits with 5 if a live node does not report.")
    int list() {
        AdminClient admin = AdminClient.of(cli);
        List<Member> members = admin.fetchStatus().members();
        ArrayNode hints = fetchHints(admin, members);
        if (!hints.isEmpty()) {
            Map<String, Long> previousBytes = new HashMap<>();
            hints.forEach(hint ->
                    previousBytes.put(queueName(hint), hint.path("bytes").asLong()));
            long startNanos = System.nanoTime();
            Await.pause();
            hints = fetchHints(admin, members);
            putEta(hints, previousBytes, (System.nanoTime() - startNanos) / 1e9);
        }
        ObjectNode document = Json.object();
        document.set("hints", hints);
        ArrayNode rows = hints;
        cli.console().document(document, () -> allResponded || !rows.isEmpty() ? table(rows) : "");
        return allResponded ? ExitCodes.OK : ExitCodes.UNAVAILABLE;
    }

    private ArrayNode fetchHints(AdminClient admin, List<Member> members) {
        ArrayNode hints = Json.object().putArray("hints");
        for (Member member : members) {
            if (!member.isAlive()) {
                continue;
            }
            for (JsonNode target : fetchTargets(admin, member)) {
                ObjectNode row = Json.object().put("keeper", member.name());
                row.put("for", target.path("node").asText());
                row.put("pending", target.path("pending").asLong());
                row.put("bytes", target.path("bytes").asLong());
                row.put("oldestSeconds", target.path("oldestSeconds").asLong());
                hints.add(row);
            }
        }
        return hints;
    }

    /** Fetches a node's hints. Warns on failure, so that it is not mistaken for an empty list. */
    private JsonNode fetchTargets(AdminClient admin, Member member) {
        try {
            return admin.connectTo(member).fetch("/v1/admin/hints").path("targets");
        } catch (CommandFailure failure) {
            allResponded = false;
            cli.console().warn(member.name() + " did not report its hints: " + failure.getMessage());
            return Json.object();
        }
    }

    private static String queueName(JsonNode hint) {
        return hint.path("keeper").asText() + ' ' + hint.path("for").asText();
    }

    private static void putEta(ArrayNode hints, Map<String, Long> previousBytes, double seconds) {
        for (JsonNode hint : hints) {
            long bytes = hint.path("bytes").asLong();
            long delivered = previousBytes.getOrDefault(queueName(hint), bytes) - bytes;
            if (delivered > 0) {
                ((ObjectNode) hint).put("etaSeconds", (long) Math.ceil(bytes * seconds / delivered));
            }
        }
    }

    private static String table(ArrayNode hints) {
        if (hints.isEmpty()) {
            return "no live node has pending hints\n";
        }
        TextTable table = new TextTable("KEEPER", "FOR", "PENDING", "BYTES", "OLDEST", "ETA");
        for (JsonNode hint : hints) {
            table.row(
                    hint.path("keeper").asText(),
                    hint.path("for").asText(),
                    hint.path("pending").asText(),
                    hint.path("bytes").asText(),
                    hint.path("oldestSeconds").asText() + "s",
                    hint.has("etaSeconds") ? hint.path("etaSeconds").asText() + "s" : "-");
        }
        return table.text();
    }
}
