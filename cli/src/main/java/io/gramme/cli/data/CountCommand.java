package io.gramme.cli.data;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.api.QueryStringBuilder;
import io.gramme.cli.output.ProgressBar;
import io.gramme.cli.output.TextTable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Counts the keys, items and bytes of a bucket or a collection by adding up the steps that nodes return. */
@Command(
        name = "count",
        description = {
            "Counts the plain keys, items and bytes of a bucket or a collection.",
            "Visits every selected key, so it takes longer for more keys. Bytes approximate the size of one replica,"
                    + " including version metadata. Strong keys are not counted."
        })
public final class CountCommand implements Runnable {
    private final CliContext cli;

    @Parameters(paramLabel = "B[/K]", description = "A bucket, or the bucket and key of a collection.")
    String target = "";

    @Mixin
    Bounds bounds = new Bounds();

    @Option(names = "--r", paramLabel = "N", description = "Number of replica responses to wait for.")
    @Nullable
    Integer r;

    private long keys;
    private long items;
    private long bytes;

    public CountCommand(CliContext cli) {
        this.cli = cli;
    }

    @Override
    public void run() {
        Selection selection = Selection.of(target, bounds);
        StepSender sender = new StepSender(cli);
        try (ProgressBar bar = new ProgressBar(cli.console(), "count " + selection, "keys")) {
            String cursor = null;
            do {
                QueryStringBuilder query =
                        bounds.query().add("cursor", cursor).add("r", r).add("timeout", cli.timeout);
                JsonNode step = sender.send(CliRequest.get("/v1/count/" + selection.path() + query));
                keys += step.path("keys").asLong();
                items += step.path("items").asLong();
                bytes += step.path("bytes").asLong();
                cursor = StepSender.nextCursor(step);
                bar.showAt(keys + items, step.path("progress").asDouble());
            } while (cursor != null);
        }
        cli.console()
                .document(
                        selection
                                .document()
                                .put("keys", keys)
                                .put("items", items)
                                .put("bytes", bytes),
                        () -> new TextTable("KEYS", "ITEMS", "BYTES")
                                .row(keys, items, bytes)
                                .text());
    }
}
