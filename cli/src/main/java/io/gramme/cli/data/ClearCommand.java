package io.gramme.cli.data;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.ConfirmationPrompt;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.api.QueryStringBuilder;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.command.ShellQuoting;
import io.gramme.cli.command.ShutdownHook;
import io.gramme.cli.output.ProgressBar;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Deletes a bucket's keys or a collection's items in steps. The nodes keep no state between the steps. */
@Command(
        name = "clear",
        description = {
            "Deletes all plain keys and items of a bucket, the items of a collection, or a part of either.",
            "Requires confirmation. Concurrent writes may survive, and the bucket keeps its settings, strong keys and locks.",
            "Retries a failed step on another node. To resume an interrupted clear, run the same command again."
        })
public final class ClearCommand implements Callable<Integer> {
    private final CliContext tool;

    @Parameters(paramLabel = "B[/K]", description = "A bucket, or the bucket and key of a collection.")
    String target = "";

    @Mixin
    Bounds bounds = new Bounds();

    @Option(
            names = "--cursor",
            paramLabel = "CURSOR",
            description = "Skips the part that an interrupted clear completed, given the cursor that it printed.")
    @Nullable
    String startCursor;

    @Option(names = "--r", paramLabel = "N", description = "Number of replica responses to wait for.")
    @Nullable
    Integer r;

    @Option(names = "--w", paramLabel = "N", description = "Number of durable replicas to wait for.")
    @Nullable
    Integer w;

    @Mixin
    RegionsOption regions = new RegionsOption();

    private boolean hasUnconfirmed;

    // The shutdown hook reads these on its own thread.
    private final AtomicLong deleted = new AtomicLong();
    private volatile @Nullable String cursor;

    public ClearCommand(CliContext tool) {
        this.tool = tool;
    }

    @Override
    public Integer call() {
        Selection selection = Selection.of(target, bounds);
        bounds.parameters().forEach(ClearCommand::requireNotEmpty);
        Steps steps = new Steps(tool);
        ConfirmationPrompt.get(
                tool,
                "this permanently deletes " + selection.description() + " from the cluster at " + steps.node(),
                "delete them?",
                "to delete them");
        try {
            clear(selection, steps);
        } catch (CommandFailure failure) {
            tool.console().fail(failure);
            if (!Objects.equals(cursor, startCursor) || Steps.isTransient(failure)) {
                reportIncomplete();
            }
            return failure.exitCode();
        }
        boolean isLowerBound = steps.hasRetried() || hasUnconfirmed;
        String text = "cleared " + selection + bounds.arguments() + (isLowerBound ? ": at least " : ": ")
                + deleted.get() + " deleted\n";
        ObjectNode document = selection.document().put("deleted", deleted.get());
        tool.console().document(isLowerBound ? document.put("atLeast", true) : document, () -> text);
        return ExitCodes.OK;
    }

    /** Nodes treat an empty bound as absent, so an unset variable in a script would widen the clear. */
    private static void requireNotEmpty(String name, String value) {
        if (value.isEmpty()) {
            throw new CommandFailure(
                    ExitCodes.USAGE,
                    "--" + name + " is empty, so it would not limit what is deleted; give a value, or omit the option");
        }
    }

    private void clear(Selection selection, Steps steps) {
        cursor = startCursor;
        ProgressBar bar = new ProgressBar(tool.console(), "clear " + selection, "keys");
        ShutdownHook interrupted = new ShutdownHook("report-clear", () -> {
            bar.close();
            reportIncomplete();
        });
        try (bar;
                interrupted) {
            do {
                QueryStringBuilder query = bounds.query()
                        .add("cursor", cursor)
                        .add("r", r)
                        .add("w", w)
                        .add("regions", regions.value)
                        .add("timeout", tool.timeout);
                JsonNode step =
                        steps.send(new CliRequest("POST", "/v1/clear/" + selection.path() + query, Map.of(), null));
                deleted.addAndGet(step.path("deleted").asLong());
                hasUnconfirmed |= step.has("unconfirmed");
                cursor = Steps.next(step);
                bar.show(deleted.get(), 0);
            } while (cursor != null);
        }
    }

    /**
     * Explains how to resume. It refers to the user's own command, because a generated one could lack the options that
     * select the cluster.
     */
    private void reportIncomplete() {
        String reached = cursor;
        tool.console().warn("the clear is incomplete; at least " + deleted.get() + " deleted so far");
        String skip =
                reached == null ? "" : "; to skip the completed part, pass" + ShellQuoting.option("--cursor", reached);
        tool.console().next("run the same command again to resume" + skip);
    }
}
