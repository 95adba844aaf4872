package io.gramme.cli.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.command.AmountConverters;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.output.Json;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Prints the merged audit log of all nodes. */
@Command(name = "audit", description = "Shows the audit log of all nodes, oldest event first.")
public final class AuditCommand implements Callable<Integer> {
    private final CliContext cli;

    @Option(
            names = "--since",
            paramLabel = "TIME",
            defaultValue = "7d",
            converter = AmountConverters.Time.class,
            description = "Period to show, such as 12h (default: ${DEFAULT-VALUE}).")
    String since = "7d";

    @Option(names = "--node", paramLabel = "NODE", description = "Shows only the events of this node.")
    @Nullable
    String node;

    public AuditCommand(CliContext cli) {
        this.cli = cli;
    }

    @Override
    public Integer call() {
        List<JsonNode> events = new ArrayList<>();
        for (LiveMember member : LiveMember.all(cli, node)) {
            CliResponse response = member.admin().get("/v1/admin/audit?since=" + since);
            if (response.problemType().equals("no-such-route")) {
                cli.console().warn(member.name() + " runs an older release that has no audit log");
            } else {
                response.orFail().json().path("events").forEach(events::add);
            }
        }
        events.sort(Comparator.comparing(event -> Instant.parse(event.path("at").asText())));
        ArrayNode eventsJson = Json.object().putArray("events");
        events.forEach(eventsJson::add);
        cli.console().document(Json.object().set("events", eventsJson), () -> formatEvents(events));
        if (events.isEmpty()) {
            cli.console().note("no audit events in the last " + since);
        }
        return ExitCodes.OK;
    }

    static String formatEvents(List<JsonNode> events) {
        StringBuilder lines = new StringBuilder();
        for (JsonNode event : events) {
            String reason = event.path("why").asText();
            String line = event.path("at").asText()
                    + "  " + event.path("node").asText()
                    + "  " + event.path("who").asText()
                    + " from " + event.path("from").asText()
                    + ": " + event.path("what").asText()
                    + ": " + event.path("outcome").asText()
                    + (reason.isEmpty() ? "" : ", " + reason);
            // Events can contain text from unauthenticated requests, so mask control characters.
            lines.append(line.replaceAll("\\p{Cntrl}", "?")).append('\n');
        }
        return lines.toString();
    }
}
