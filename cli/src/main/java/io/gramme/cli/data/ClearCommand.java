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
    private final CliContext cli;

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

    public ClearCommand(CliContext cli) {
        this.cli = cli;
    }

    @Override
    public Integer call() {
        Selection selection = Selection.of(target, bounds);
        bounds.parameters().forEach(ClearCommand::requireNotEmpty);
        StepSender sender = new StepSender(cli);
        ConfirmationPrompt.get(
                cli,
                "this permanently deletes " + selection.description() + " from the cluster at " + sender.node(),
                "delete them?",
                "to delete them");
        try {
            clear(selection, sender);
        } catch (CommandFailure failure) {
            cli.console().fail(failure);
            if (!Objects.equals(cursor, startCursor) || failure.isTransient()) {
                reportIncomplete();
            }
            return failure.exitCode();
        }
        boolean isLowerBound = sender.hasRetried() || hasUnconfirmed;
        String text = "cleared " + selection + bounds.toCliArguments() + (isLowerBound ? ": at least " : ": ")
                + deleted.get() + " deleted\n";
        ObjectNode document = selection.document().put("deleted", deleted.get());
        cli.console().document(isLowerBound ? document.put("atLeast", true) : document, () -> text);
        return ExitCodes.OK;
    }

    /** Nodes treat an empty bound as absent, so an unset variable in a script would widen the clear. */
    private static void requireNotEmpty(String name, String value) {
        if (value.isEmpty()) {
            throw CommandFailure.usage(
                    "--" + name + " is empty, so it would not limit what is deleted; give a value, or omit the option");
        }
    }

    private void clear(Selection selection, StepSender sender) {
        cursor = startCursor;
        ProgressBar bar = new ProgressBar(cli.console(), "clear " + selection, "keys");
        ShutdownHook reportHook = new ShutdownHook("report-clear", () -> {
            bar.close();
            reportIncomplete();
        });
        try (bar;
                reportHook) {
            do {
                QueryStringBuilder query = bounds.query()
                        .add("cursor", cursor)
                        .add("r", r)
                        .add("w", w)
                        .add("regions", regions.value)
                        .add("timeout", cli.timeout);
                JsonNode step =
                        sender.send(new CliRequest("POST", "/v1/clear/" + selection.path() + query, Map.of(), null));
                deleted.addAndGet(step.path("deleted").asLong());
                hasUnconfirmed |= step.has("unconfirmed");
                cursor = StepSender.nextCursor(step);
                bar.showAt(deleted.get(), step.path("progress").asDouble());
            } while (cursor != null);
        }
    }

    /**
     * Explains how to resume. It refers to the user's own command, because a generated one could lack the options that
     * select the cluster.
     */
    private void reportIncomplete() {
        String lastCursor = cursor;
        cli.console().warn("the clear is incomplete; at least " + deleted.get() + " deleted so far");
        String skipAdvice = lastCursor == null
                ? ""
                : "; to skip the completed part, pass" + ShellQuoting.formatOption("--cursor", lastCursor);
        cli.console().suggestNext("run the same command again to resume" + skipAdvice);
    }
}
