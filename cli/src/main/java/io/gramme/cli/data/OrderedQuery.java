package io.gramme.cli.data;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.QueryStringBuilder;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.output.Console;
import io.gramme.cli.output.TextTable;
import java.io.IOException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options and the output that range and find share. */
final class OrderedQuery {
    /** The table and NDJSON are printed in chunks of about this size, so that --all needs little memory. */
    static final int CHUNK_BYTES = 1 << 20;

    @Option(names = "--reverse", description = "Starts with the highest. The bounds keep their meaning.")
    boolean reverse;

    @Mixin
    PageOptions pages = new PageOptions();

    @Option(
            names = "--keys-only",
            description =
                    "Prints one name per line: a range's sort keys, or a find's keys, with a tab before a sort key.")
    boolean keysOnly;

    @Option(names = "--r", paramLabel = "N", description = "Number of replica responses to wait for.")
    @Nullable
    Integer r;

    @Mixin
    RecordOptions records = new RecordOptions();

    private boolean counting;
    private boolean headerPrinted;
    private boolean hasResults;

    /** Adds the parameters of a page to a condition. */
    QueryStringBuilder query(CliContext cli, QueryStringBuilder condition, long limit, @Nullable String cursor) {
        return condition
                .add("reverse", reverse ? "true" : null)
                .add("limit", limit)
                .add("cursor", cursor)
                .add("values", keysOnly || counting ? "false" : null)
                .add("r", r)
                .add("timeout", cli.timeout);
    }

    /** Prints the results as a member of the document, and returns the cursor of the remaining ones. */
    @Nullable
    String print(
            CliContext cli,
            ObjectNode document,
            String field,
            Pager.Source source,
            Function<ArrayNode, String> format) {
        if (records.isRequested()) {
            return printRecords(cli, document, new Pager(field, source));
        }
        Pager pager = pages.applyTo(new Pager(field, source));
        boolean inChunks = cli.console().isTable() || cli.format == Console.Format.ndjson;
        ArrayNode results = document.putArray(field);
        for (long printedBytes = 0; pager.hasNext(); ) {
            pager.next().forEach(results::add);
            hasResults |= !results.isEmpty();
            if (inChunks && pager.bytes() - printedBytes >= CHUNK_BYTES) {
                cli.console().document(document, () -> format.apply(results));
                results.removeAll();
                printedBytes = pager.bytes();
            }
        }
        cli.console().document(document.put("cursor", pager.cursor()), () -> format.apply(results));
        return pager.cursor();
    }

    /** Records have no cursor that would show a truncated file, so there is no default limit. */
    private @Nullable String printRecords(CliContext cli, ObjectNode document, Pager pager) {
        if (keysOnly || !cli.console().isTable()) {
            throw CommandFailure.usage(
                    "--records selects the output; remove " + (keysOnly ? "--keys-only" : "-o " + cli.format));
        }
        pages.all |= pages.limit == null;
        pages.applyTo(pager);
        // The items of a range lack their collection's key.
        String collection = records.fields.contains("_key") ? JsonNames.get(document, "key") : null;
        try (RecordWriter writer = new RecordWriter(records, cli.console().out(), cli.console())) {
            while (pager.hasNext()) {
                for (JsonNode entry : pager.next()) {
                    if (collection != null) {
                        JsonNames.put((ObjectNode) entry, "key", collection);
                    }
                    writer.write(entry);
                    hasResults = true;
                }
            }
            writer.finish();
        } catch (IOException e) {
            throw new CommandFailure(ExitCodes.ERROR, "cannot write the records: " + e.getMessage());
        }
        return pager.cursor();
    }

    /** Counts the results of all pages, without fetching their values. */
    long count(String field, Pager.Source source) {
        if (keysOnly || records.isRequested() || pages.limit != null || pages.cursor != null) {
            throw CommandFailure.usage("--count counts all rows; remove --limit, --cursor, --keys-only and --records");
        }
        counting = true;
        long total = 0;
        for (Pager pager = new Pager(field, source); pager.hasNext(); ) {
            total += pager.next().size();
        }
        return total;
    }

    /** Whether the query began at its first page and found nothing. */
    boolean foundNothing() {
        return !hasResults && pages.cursor == null;
    }

    /** The text of a chunk. Only the first has the header. */
    String text(TextTable chunk) {
        String text = chunk.text();
        int start = headerPrinted ? text.indexOf('\n') + 1 : 0;
        headerPrinted = true;
        return text.substring(start);
    }

    /** The options with which a suggested command continues this one. */
    String toCliArguments() {
        return (reverse ? " --reverse" : "")
                + (pages.limit == null ? "" : " --limit " + pages.limit)
                + (keysOnly ? " --keys-only" : "")
                + (r == null ? "" : " --r " + r)
                + records.toCliArguments();
    }
}
