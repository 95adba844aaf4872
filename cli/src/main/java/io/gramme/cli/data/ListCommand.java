package io.gramme.cli.data;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.command.ShellQuoting;
import io.gramme.cli.output.Json;
import io.gramme.cli.output.TextTable;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Lists the keys of a bucket, which requires a query to every partition. */
@Command(
        name = "list",
        description = {
            "Lists the keys of a bucket, in no overall order.",
            "Queries every partition. To read entries in order from one partition, store them as a collection and use gramme range."
        })
public final class ListCommand implements Callable<Integer> {
    private final CliContext cli;

    @Parameters(paramLabel = "BUCKET", description = "The bucket.")
    String bucket = "";

    @Option(names = "--prefix", paramLabel = "TEXT", description = "Lists only keys with this prefix.")
    @Nullable
    String prefix;

    @Mixin
    PageOptions pages = new PageOptions();

    @Option(names = "--values", description = "Includes the values.")
    boolean values;

    @Option(names = "--items", description = "Also lists the items of collections, with their sort keys.")
    boolean items;

    @Option(
            names = "--strong",
            description = "Lists strong keys and locks instead of plain keys. The list is not linearizable.")
    boolean strong;

    @Mixin
    PartialOption partial = new PartialOption();

    public ListCommand(CliContext cli) {
        this.cli = cli;
    }

    @Override
    public Integer call() {
        Pager pager =
                pages.applyTo(Pager.ofKeys(cli, new Pager.Keys(bucket, prefix, scope(), partial.isAllowed()), values));
        ObjectNode document = Json.object().put("bucket", bucket);
        ArrayNode keys = document.putArray("keys");
        while (pager.hasNext()) {
            pager.next().forEach(keys::add);
        }
        boolean fullCoverage = pager.isCoverageFull();
        String nextCursor = pager.cursor();
        document.put("coverage", fullCoverage ? "full" : "partial").put("cursor", nextCursor);
        cli.console().document(document, () -> formatKeys(keys));
        if (!fullCoverage) {
            cli.console().warn("some partitions did not respond; keys may be missing");
        }
        if (nextCursor != null) {
            // A cursor is valid only with the same --prefix, --items and --strong.
            String prefixOption = prefix == null ? "" : ShellQuoting.formatOption("--prefix", prefix);
            cli.console()
                    .suggestNext("gramme list " + ShellQuoting.quoteIfNeeded(bucket) + prefixOption
                            + (values ? " --values" : "") + (items ? " --items" : "") + (strong ? " --strong" : "")
                            + (partial.isAllowed() ? " --allow-partial" : "") + " --cursor " + nextCursor);
        } else if (keys.isEmpty() && fullCoverage && pages.cursor == null) {
            reportEmpty();
        }
        return fullCoverage ? ExitCodes.OK : ExitCodes.UNAVAILABLE;
    }

    private Pager.Scope scope() {
        if (strong && items) {
            throw CommandFailure.usage("collections have no strong items; pass only one of --items and --strong");
        }
        return strong ? Pager.Scope.STRONG : items ? Pager.Scope.PLAIN_AND_ITEMS : Pager.Scope.PLAIN;
    }

    private void reportEmpty() {
        cli.console()
                .note("bucket " + bucket + " has no " + (strong ? "strong keys" : "keys")
                        + (prefix == null ? "" : " with this prefix"));
        int slash = bucket.indexOf('/');
        if (slash > 0 && prefix == null) {
            String keyPrefix = bucket.substring(slash + 1);
            cli.console()
                    .suggestNext("gramme list " + ShellQuoting.quoteIfNeeded(bucket.substring(0, slash))
                            + (keyPrefix.isEmpty() ? "" : ShellQuoting.formatOption("--prefix", keyPrefix))
                            + (strong ? " --strong" : "")
                            + (keyPrefix.isEmpty() || strong
                                    ? ""
                                    : ", or gramme range " + ShellQuoting.quoteIfNeeded(bucket) + " for a collection"));
        } else if (!items && !strong) {
            cli.console()
                    .suggestNext(
                            "add --items to list the items of its collections, or --strong to list its strong keys");
        }
    }

    private String formatKeys(ArrayNode keys) {
        if (!values && !items) {
            return keys.valueStream()
                    .map(key -> EntryText.formatKey(key) + "\n")
                    .collect(Collectors.joining());
        }
        TextTable table = new TextTable(cells("KEY", "SORT", "SIBLINGS", "VALUE"));
        for (JsonNode key : keys) {
            String siblings = Integer.toString(key.path("siblings").size());
            table.row((Object[]) cells(
                    EntryText.formatKey(key), EntryText.formatSortKey(key), siblings, EntryText.formatFirstValue(key)));
        }
        return table.text();
    }

    /** The cells of the columns that the options select. */
    private String[] cells(String key, String sort, String siblings, String value) {
        if (!values) {
            return new String[] {key, sort};
        }
        return items ? new String[] {key, sort, siblings, value} : new String[] {key, siblings, value};
    }
}
