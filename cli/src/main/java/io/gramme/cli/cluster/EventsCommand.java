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
    private final CliContext cli;

    @Option(names = "--node", paramLabel = "NODE", description = "The node to query (default: the node that responds).")
    @Nullable
    String node;

    @Option(
            names = {"-f", "--follow"},
            description = "Prints new events until interrupted, or until --timeout has passed.")
    boolean follow;

    @Option(names = "--alarms", description = "Shows only the events that need an operator's attention.")
    boolean alarmsOnly;

    EventsCommand(CliContext cli) {
        this.cli = cli;
    }

    @Override
    public Integer call() {
        AdminClient admin = AdminClient.of(cli, node);
        long lastSequence = 0;
        long startNanos = System.nanoTime();
        while (true) {
            JsonNode document = admin.fetch("/v1/admin/events" + (lastSequence == 0 ? "" : "?after=" + lastSequence));
            for (JsonNode event : document.path("events")) {
                lastSequence = event.path("sequence").asLong();
                if (!alarmsOnly || event.path("alarm").asBoolean()) {
                    cli.console().document(event, () -> format(event));
                }
            }
            boolean timedOut = cli.timeout != null
                    && System.nanoTime() - startNanos
                            > cli.timeoutOr(Duration.ZERO).toNanos();
            if (!follow || timedOut) {
                return ExitCodes.OK;
            }
            Await.pause();
        }
    }

    private static String format(JsonNode event) {
        String separator = event.path("alarm").asBoolean() ? "  ALARM  " : "  ";
        return event.path("at").asText() + separator + event.path("text").asText() + "\n";
    }
}
