package io.gramme.cli.data;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.CollectionSupport;
import io.gramme.cli.api.KeyName;
import io.gramme.cli.command.ShellQuoting;
import io.gramme.cli.output.Json;
import io.gramme.cli.output.TextTable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Reads the items of a collection in the order of their sort keys. */
@Command(
        name = "range",
        description = {
            "Reads the items of a collection, ordered by sort key.",
            "The table shows each item's first sibling, and a sort key that is not printable text as base64:BASE64."
        })
public final class RangeCommand implements Runnable {
    private final CliContext cli;

    @Parameters(paramLabel = "B/K", description = "Bucket and key of the collection.")
    String key = "";

    @Mixin
    Bounds bounds = new Bounds();

    @Mixin
    OrderedQuery options = new OrderedQuery();

    public RangeCommand(CliContext cli) {
        this.cli = cli;
    }

    @Override
    public void run() {
        KeyName name = KeyName.of(key);
        ObjectNode document = Json.object();
        JsonNames.put(document, "bucket", name.bucket());
        JsonNames.put(document, "key", name.key());
        Pager.Source source = (limit, cursor) -> CollectionSupport.requireSupported(
                Pager.fetch(cli, "/v1/items/" + name.path() + options.query(cli, bounds.query(), limit, cursor)));
        String next = options.print(cli, document, "items", source, this::formatItems);
        if (next != null) {
            cli.console()
                    .suggestNext("gramme range " + name.toCliArguments() + bounds.toCliArguments()
                            + options.toCliArguments() + ShellQuoting.formatOption("--cursor", next));
        } else if (options.foundNothing()) {
            String rangeSuffix = bounds.parameters().isEmpty() ? "" : " in this range";
            cli.console().note("collection " + name + " has no items" + rangeSuffix);
        }
    }

    private String formatItems(ArrayNode items) {
        if (options.keysOnly || items.isEmpty()) {
            return items.valueStream()
                    .map(item -> EntryText.formatSortKey(item) + "\n")
                    .collect(Collectors.joining());
        }
        TextTable table = new TextTable("SORT", "SIBLINGS", "VALUE");
        items.forEach(item -> table.row(
                EntryText.formatSortKey(item), item.path("siblings").size(), EntryText.formatFirstValue(item)));
        return options.text(table);
    }
}
