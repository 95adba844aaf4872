package io.gramme.cli.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.api.AdminClient;
import io.gramme.cli.api.Await;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.command.ExitCodes;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Prints the cluster events that one node has observed. */
@Command(name = "events", description = "Shows the cluster events that a node has observed, oldest first.")
final class EventsCommand implements Callable<Integer> {
    private final CliContext tool;

    @Option(names = "--node", paramLabel = "NODE", description = "The node to query (default: the node that responds).")
    @Nullable
    String node;

    @Option(
            names = {"-f", "--follow"},
            description = "Prints new events until interrupted, or until --timeout has passed.")
    boolean follow;

    @Option(names = "--alarms", description = "Shows only the events that need an operator's attention.")
    boolean alarms;

    EventsCommand(CliContext tool) {
        this.tool = tool;
    }

    @Override
    public Integer call() {
        AdminClient admin = AdminClient.of(tool, node);
        long after = 0;
        long startNanos = System.nanoTime();
        while (true) {
            JsonNode document = admin.fetch("/v1/admin/events" + (after == 0 ? "" : "?after=" + after));
            for (JsonNode event : document.path("events")) {
                after = event.path("sequence").asLong();
                if (!alarms || event.path("alarm").asBoolean()) {
                    tool.console().document(event, () -> format(event));
                }
            }
            boolean timedOut = tool.timeout != null
                    && System.nanoTime() - startNanos
                            > tool.timeoutOr(Duration.ZERO).toNanos();
            if (!follow || timedOut) {
                return ExitCodes.OK;
            }
            Await.pause();
        }
    }

    private static String format(JsonNode event) {
        String mark = event.path("alarm").asBoolean() ? "  ALARM  " : "  ";
        return event.path("at").asText() + mark + event.path("text").asText() + "\n";
    }
}
