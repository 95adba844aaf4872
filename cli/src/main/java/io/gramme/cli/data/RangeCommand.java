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
    /** The table and NDJSON are printed in parts of about this size, so that --all needs little memory. */
    private static final int PART_BYTES = 1 << 20;

    private final CliContext tool;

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

    public RangeCommand(CliContext tool) {
        this.tool = tool;
    }

    @Override
    public void run() {
        KeyName name = KeyName.of(key);
        long limit = Listing.limit(limitOption, all);
        boolean inParts = tool.console().isTable() || tool.format == Console.Format.ndjson;
        ObjectNode document = Json.object();
        JsonNames.put(document, "bucket", name.bucket());
        JsonNames.put(document, "key", name.key());
        ArrayNode items = document.putArray("items");
        long count = 0;
        long bufferedBytes = 0;
        String next = cursor;
        do {
            CliResponse response = page(name, Math.min(limit - count, Listing.PAGE), next);
            JsonNode page = response.storedJson();
            page.path("items").forEach(items::add);
            count += page.path("items").size();
            next = page.path("next").textValue();
            bufferedBytes += response.body().length;
            if (inParts && bufferedBytes >= PART_BYTES) {
                tool.console().document(document, () -> text(items));
                items.removeAll();
                bufferedBytes = 0;
            }
        } while (next != null && count < limit);
        tool.console().document(document.put("cursor", next), () -> text(items));
        if (next != null) {
            tool.console().next(continuation(name, next));
        } else if (count == 0 && cursor == null) {
            String where = bounds.parameters().isEmpty() ? "" : " in this range";
            tool.console().note("collection " + name + " has no items" + where);
        }
    }

    private CliResponse page(KeyName name, long limit, @Nullable String from) {
        QueryStringBuilder query = bounds.query()
                .add("reverse", reverse ? "true" : null)
                .add("limit", limit)
                .add("cursor", from)
                .add("values", keysOnly ? "false" : null)
                .add("r", r)
                .add("timeout", tool.timeout);
        CliRequest request = CliRequest.get("/v1/items/" + name.path() + query);
        return CollectionSupport.require(tool.http(Listing.TIMEOUT).send(tool.bases(), request))
                .orFail();
    }

    private String continuation(KeyName name, String next) {
        return "gramme range " + name.arguments() + bounds.arguments()
                + (reverse ? " --reverse" : "")
                + (limitOption == null ? "" : " --limit " + limitOption)
                + (keysOnly ? " --keys-only" : "")
                + (r == null ? "" : " --r " + r)
                + ShellQuoting.option("--cursor", next);
    }

    private String text(ArrayNode items) {
        if (keysOnly || items.isEmpty()) {
            return items.valueStream().map(item -> Listing.sort(item) + "\n").collect(Collectors.joining());
        }
        TextTable table = new TextTable("SORT", "SIBLINGS", "VALUE");
        items.forEach(
                item -> table.row(Listing.sort(item), item.path("siblings").size(), Listing.firstValue(item)));
        String text = table.text();
        int start = headerPrinted ? text.indexOf('\n') + 1 : 0;
        headerPrinted = true;
        return text.substring(start);
    }
}
