package io.gramme.cli.data;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.CollectionSupport;
import io.gramme.cli.api.KeyName;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.api.QueryStringBuilder;
import io.gramme.cli.command.ShellQuoting;
import io.gramme.cli.output.Console;
import io.gramme.cli.output.Json;
import io.gramme.cli.output.TextTable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Reads the items of a collection in the order of their sort keys. */
@Command(
        name = "range",
        description = {
            "Reads the items of a collection, ordered by sort key.",
            "The table shows each item's first sibling, and a sort key that is not printable text as base64:BASE64."
        })
public final class RangeCommand implements Runnable {
    /** The table and NDJSON are printed in chunks of about this size, so that --all needs little memory. */
    static final int CHUNK_BYTES = 1 << 20;

    private final CliContext cli;

    @Parameters(paramLabel = "B/K", description = "Bucket and key of the collection.")
    String key = "";

    @Mixin
    Bounds bounds = new Bounds();

    @Option(names = "--reverse", description = "Starts with the highest sort key. The bounds keep their meaning.")
    boolean reverse;

    @Option(names = "--limit", paramLabel = "N", description = "Maximum number of items (default: 100).")
    @Nullable
    Integer limitOption;

    @Option(names = "--all", description = "Reads all selected items, without a limit.")
    boolean all;

    @Option(
            names = "--cursor",
            paramLabel = "CURSOR",
            description = "Continues an earlier range, with the same bounds and direction, from its cursor.")
    @Nullable
    String cursor;

    @Option(names = "--keys-only", description = "Prints only the sort keys, one per line.")
    boolean keysOnly;

    @Option(names = "--r", paramLabel = "N", description = "Number of replica responses to wait for.")
    @Nullable
    Integer r;

    private boolean headerPrinted;

    public RangeCommand(CliContext cli) {
        this.cli = cli;
    }

    @Override
    public void run() {
        KeyName name = KeyName.of(key);
        long limit = KeyLister.totalLimit(limitOption, all);
        boolean inChunks = cli.console().isTable() || cli.format == Console.Format.ndjson;
        ObjectNode document = Json.object();
        JsonNames.put(document, "bucket", name.bucket());
        JsonNames.put(document, "key", name.key());
        ArrayNode items = document.putArray("items");
        long count = 0;
        long bufferedBytes = 0;
        String nextCursor = cursor;
        do {
            CliResponse response = fetchPage(name, Math.min(limit - count, KeyLister.MAX_PAGE_SIZE), nextCursor);
            JsonNode page = response.storedJson();
            page.path("items").forEach(items::add);
            count += page.path("items").size();
            nextCursor = page.path("next").textValue();
            bufferedBytes += response.body().length;
            if (inChunks && bufferedBytes >= CHUNK_BYTES) {
                cli.console().document(document, () -> formatItems(items));
                items.removeAll();
                bufferedBytes = 0;
            }
        } while (nextCursor != null && count < limit);
        cli.console().document(document.put("cursor", nextCursor), () -> formatItems(items));
        if (nextCursor != null) {
            cli.console().suggestNext(continuationCommand(name, nextCursor));
        } else if (count == 0 && cursor == null) {
            String rangeSuffix = bounds.parameters().isEmpty() ? "" : " in this range";
            cli.console().note("collection " + name + " has no items" + rangeSuffix);
        }
    }

    private CliResponse fetchPage(KeyName name, long limit, @Nullable String pageCursor) {
        QueryStringBuilder query = bounds.query()
                .add("reverse", reverse ? "true" : null)
                .add("limit", limit)
                .add("cursor", pageCursor)
                .add("values", keysOnly ? "false" : null)
                .add("r", r)
                .add("timeout", cli.timeout);
        CliRequest request = CliRequest.get("/v1/items/" + name.path() + query);
        return CollectionSupport.requireSupported(KeyLister.sendPageRequest(cli, request))
                .orFail();
    }

    private String continuationCommand(KeyName name, String nextCursor) {
        return "gramme range " + name.toCliArguments() + bounds.toCliArguments()
                + (reverse ? " --reverse" : "")
                + (limitOption == null ? "" : " --limit " + limitOption)
                + (keysOnly ? " --keys-only" : "")
                + (r == null ? "" : " --r " + r)
                + ShellQuoting.formatOption("--cursor", nextCursor);
    }

    private String formatItems(ArrayNode items) {
        if (keysOnly || items.isEmpty()) {
            return items.valueStream()
                    .map(item -> KeyLister.formatSortKey(item) + "\n")
                    .collect(Collectors.joining());
        }
        TextTable table = new TextTable("SORT", "SIBLINGS", "VALUE");
        items.forEach(item -> table.row(
                KeyLister.formatSortKey(item), item.path("siblings").size(), KeyLister.formatFirstValue(item)));
        String text = table.text();
        int start = headerPrinted ? text.indexOf('\n') + 1 : 0;
        headerPrinted = true;
        return text.substring(start);
    }
}
