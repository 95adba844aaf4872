package io.gramme.cli.data;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.Await;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.CollectionSupport;
import io.gramme.cli.api.ConfirmationPrompt;
import io.gramme.cli.api.KeyName;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.api.PrintableName;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.command.ShellQuoting;
import io.gramme.cli.output.Json;
import io.gramme.cli.output.ProgressBar;
import io.gramme.cli.output.TextTable;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Creates, lists and drops secondary indexes. */
@Command(name = "index", description = "Manages secondary indexes, which gramme find queries.")
public final class IndexCommand {
    static final String ROUTE = "/v1/indexes/";
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    private final CliContext cli;

    public IndexCommand(CliContext cli) {
        this.cli = cli;
    }

    @Command(
            name = "create",
            description = {
                "Creates an index on fields of a bucket's JSON values, and waits until it is built.",
                "Exits with 4 if the index exists with another definition, and with 6 if --timeout passes first."
            })
    void create(
            @Parameters(index = "0", paramLabel = "BUCKET", description = "The bucket.") String bucket,
            @Parameters(index = "1", paramLabel = "NAME", description = "A name for the index, such as by-city.")
                    String name,
            @Parameters(
                            index = "2..*",
                            arity = "1..*",
                            paramLabel = "FIELD",
                            description = "One to three JSON Pointers, such as /city, /items/sku or /position/0.")
                    List<String> fields,
            @Option(names = "--no-wait", description = "Returns while the nodes build the index.") boolean noWait,
            @Option(names = "--ignore-case", description = "Ignores the letter case of strings.") boolean ignoreCase) {
        fields.forEach(IndexCommand::requirePointer);
        ObjectNode definition = new IndexDefinition(fields, ignoreCase).toJson();
        String path = path(ROUTE, bucket, name);
        ObjectNode status = (ObjectNode)
                send(CliRequest.json("PUT", path, definition), bucket).json();
        status.path("warnings").forEach(warning -> cli.console().warn(warning.asText()));
        cli.console().note("note: a find searches the whole cluster, so more nodes barely add finds per second");
        if (!noWait) {
            awaitReady(status, path, bucket);
        }
        cli.console().document(status, () -> "");
        cli.console()
                .note(describe(bucket, name) + " is " + (hasOverflowed(status) ? "unusable" : formatState(status)));
        if (!noWait) {
            new IndexProbe(cli, bucket, name).check();
        }
        cli.console()
                .suggestNext(
                        isReady(status)
                                ? "gramme find " + ShellQuoting.quoteIfNeeded(bucket) + " " + name + " VALUE"
                                : listCommand(bucket));
    }

    private static void requirePointer(String field) {
        if (!field.startsWith("/")) {
            String pointer = "/" + field.replaceFirst("^\\$?\\.", "").replace('.', '/');
            throw CommandFailure.usage(
                    "the field '" + PrintableName.escapeControls(field) + "' does not start with a slash",
                    "write each field as a JSON Pointer, such as "
                            + PrintableName.escapeControls(ShellQuoting.quoteIfNeeded(pointer))
                            + ", and quote one that has a space, such as '/Postal Code'");
        }
    }

    /** Updates the status until the index is ready. A build can take hours, so only --timeout limits the wait. */
    private void awaitReady(ObjectNode status, String path, String bucket) {
        long startNanos = System.nanoTime();
        IndexDefinition definition = IndexDefinition.of(status);
        try (ProgressBar bar = new ProgressBar(cli.console(), "building", "partitions")) {
            while (!isReady(status)) {
                String progress = "the index is ready in " + formatPartitions(status)
                        + " partitions; nodes that are building or down: " + formatList(status.path("pendingNodes"));
                Duration waited = Duration.ofNanos(System.nanoTime() - startNanos);
                if (waited.compareTo(cli.timeoutOr(waited)) > 0) {
                    throw new CommandFailure(
                            ExitCodes.TIMEOUT, progress + "; the build continues", listCommand(bucket));
                }
                String pace = ProgressBar.formatPace(status);
                bar.show(status.path("paused").asText(pace.isEmpty() ? progress : "building: " + pace));
                Await.pause(POLL_INTERVAL);
                CliResponse response = cli.send(CliRequest.get(path));
                if (!response.isRetryable()) {
                    status.retain("warnings").setAll((ObjectNode)
                            requireSuccess(response, bucket).json());
                }
                if (!IndexDefinition.of(status).equals(definition)) {
                    throw new CommandFailure(
                            ExitCodes.CONFLICT,
                            "another client has defined this index with the fields " + formatFields(status),
                            listCommand(bucket));
                }
            }
        }
    }

    @Command(name = "list", description = "Lists a bucket's indexes and the progress of their builds.")
    void list(@Parameters(paramLabel = "BUCKET", description = "The bucket.") String bucket) {
        JsonNode document = send(CliRequest.get(ROUTE + KeyName.percentEncode(bucket)), bucket)
                .json();
        JsonNode indexes = document.path("indexes");
        cli.console().document(document, () -> indexes.isEmpty() ? "" : formatTable(indexes));
        if (indexes.isEmpty()) {
            cli.console().note("bucket " + PrintableName.text(bucket) + " has no indexes");
        } else if (!indexes.valueStream().allMatch(IndexCommand::isReady)) {
            cli.console().note("a pending node is still building or is down; check with gramme cluster status");
        }
        for (JsonNode status : indexes) {
            String name = status.path("name").asText();
            if (hasOverflowed(status)) {
                cli.console()
                        .warn("finds in " + describe(bucket, name) + " fail, and name the keys that cannot be indexed");
            }
            if (status.has("paused")) {
                cli.console()
                        .warn(describe(bucket, name) + ": "
                                + status.path("paused").asText());
            }
            IndexProbe.explainArrays(cli, status);
        }
    }

    @Command(name = "drop", description = "Removes an index. Does not delete any values.")
    void drop(
            @Parameters(index = "0", paramLabel = "BUCKET", description = "The bucket.") String bucket,
            @Parameters(index = "1", paramLabel = "INDEX", description = "The index.") String name) {
        String path = path(ROUTE, bucket, name);
        String index = describe(bucket, name);
        ConfirmationPrompt.get(
                cli, "finds that use " + index + " will fail until it is built again", "drop it?", "to drop it");
        JsonNode document =
                send(new CliRequest("DELETE", path, Map.of(), null), bucket).json();
        cli.console().document(document, () -> "");
        cli.console().note("dropped " + index);
        if (!document.path("pendingNodes").isEmpty()) {
            cli.console()
                    .warn("not yet applied on " + formatList(document.path("pendingNodes"))
                            + " (unreachable); a node drops the index when it reconnects");
        }
    }

    private static String describe(String bucket, String name) {
        return "the index " + PrintableName.text(name) + " of " + PrintableName.text(bucket);
    }

    private static boolean isReady(JsonNode status) {
        return status.path("state").asText().equals("ready");
    }

    private static boolean hasOverflowed(JsonNode status) {
        return status.path("overflow").asBoolean();
    }

    private static String formatState(JsonNode status) {
        return hasOverflowed(status) ? "overflow" : status.path("state").asText();
    }

    private static String formatFields(JsonNode status) {
        return formatList(status.path("fields")) + IndexDefinition.of(status).suffix();
    }

    private static String formatTable(JsonNode statuses) {
        TextTable table = new TextTable("NAME", "FIELDS", "STATE", "PARTITIONS", "PENDING NODES");
        statuses.forEach(status -> table.row(
                status.path("name").asText(),
                formatFields(status),
                formatState(status) + (status.has("progress") ? " (" + ProgressBar.formatPace(status) + ")" : ""),
                formatPartitions(status),
                formatList(status.path("pendingNodes"))));
        return table.text();
    }

    private static String formatPartitions(JsonNode status) {
        return status.path("readyPartitions").asInt() + "/"
                + status.path("partitions").asInt();
    }

    private static String formatList(JsonNode array) {
        return array.isEmpty() ? "-" : PrintableName.escapeControls(String.join(" ", Json.strings(array)));
    }

    private static String listCommand(String bucket) {
        return "gramme index list " + PrintableName.escapeControls(ShellQuoting.quoteIfNeeded(bucket));
    }

    static String path(String route, String bucket, String name) {
        if (bucket.isEmpty() || name.isEmpty()) {
            throw CommandFailure.usage("the bucket and the name of the index must not be empty");
        }
        return route + KeyName.percentEncode(bucket) + "/" + KeyName.percentEncode(name);
    }

    private CliResponse send(CliRequest request, String bucket) {
        return requireSuccess(cli.http(Pager.TIMEOUT).send(cli.baseUris(), request), bucket);
    }

    /** Returns a successful response, or throws its failure with the exit code and remedy that suit an index. */
    static CliResponse requireSuccess(CliResponse response, String bucket) {
        if (response.isSuccess()) {
            return response;
        }
        CommandFailure failure = response.failure();
        List<String> lines = String.valueOf(failure.getMessage()).lines().toList();
        String message = lines.stream().map(PrintableName::escapeControls).collect(Collectors.joining("\n"));
        throw switch (response.problemType()) {
            case "no-such-route" ->
                new CommandFailure(
                        ExitCodes.ERROR,
                        response.baseUri() + " does not support indexes: it runs an older release, or"
                                + " this is not its data port",
                        CollectionSupport.olderNodeFailure(response).nextStep());
            case "older-members", "index-overflow" -> new CommandFailure(ExitCodes.ERROR, message);
            case "no-such-index", "index-building", "conflict" ->
                new CommandFailure(failure.exitCode(), message, listCommand(bucket));
            default -> new CommandFailure(failure.exitCode(), message, failure.nextStep());
        };
    }
}
