package io.gramme.cli.importer;

import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.data.JsonText;
import io.gramme.cli.output.Console;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** A CSV or TSV file. Each row below the header becomes a JSON object with one member per named column. */
final class TableFormat implements ImportFormat {
    private final ImportText text;
    private final RecordKeys keys;
    private final TableOptions options;
    private final TableLayout layout;
    private final TableColumns columns;

    private interface RowSink {
        /** @param number the row's position among the records, from 1 */
        void accept(long number, TableRow row) throws IOException;
    }

    private TableFormat(ImportText text, RecordKeys keys, TableOptions options) throws IOException {
        this.text = text;
        this.keys = keys;
        this.options = options;
        this.layout = TableLayout.detect(
                text.head(), text.input().hasExtension("tsv", "tab"), nameInHeader(keys, options), options);
        this.columns = new TableColumns(layout, keys, options);
    }

    /** A key field that the file's header must have, by which the header is found. */
    private static @Nullable String nameInHeader(RecordKeys keys, TableOptions options) {
        return keys.fields().stream()
                .filter(field -> options.newNames.values().stream().noneMatch(name -> RecordKeys.refersTo(field, name)))
                .findFirst()
                .orElse(null);
    }

    /** Reads the whole table to determine the types of its columns, and reports them. */
    static TableFormat analyze(ImportText text, RecordKeys keys, TableOptions options, Console console)
            throws IOException {
        TableFormat table = new TableFormat(text, keys, options);
        TableLayout layout = table.layout;
        if (nameInHeader(keys, options) == null
                && options.headerLine == null
                && layout.names().stream().anyMatch(JsonText::isNumber)) {
            console.warn(
                    "line " + layout.line() + " has a number, but is read as the header, not as a record; add a header"
                            + " if the file has none, or confirm with --header-line " + layout.line());
        }
        TableAnalysis analysis = new TableAnalysis(layout, table.columns);
        table.readRows("infer types", (number, row) -> analysis.observe(row));
        analysis.finish(console);
        return table;
    }

    @Override
    public void read(String label, Sink sink) throws IOException {
        List<Column> amounts = columns.all().stream()
                .filter(column -> column.type().isAmount())
                .toList();
        readRows(label, (number, row) -> {
            amounts.forEach(column -> column.requireOneCurrency(row));
            sink.accept(row.line(), row.chars(), () -> toLine(number, row));
        });
    }

    private ImportLine toLine(long number, TableRow row) {
        RecordKeys.requireStorable(
                columns.all().stream().mapToLong(row::escapedLength).sum(), row::failure);
        StringJoiner json = new StringJoiner(",", "{", "}");
        columns.all().forEach(column -> json.add(column.toMember(row)));
        List<String> names =
                columns.names().stream().map(column -> column.toKeyPart(row)).toList();
        return keys.toLine(number, names, json.toString(), row::failure);
    }

    /** Reads the rows below the header that are neither empty nor skipped. */
    private void readRows(String label, RowSink sink) throws IOException {
        Set<Long> unmatchedSkips = new TreeSet<>(options.skippedLines);
        String remedy = "close its quote, or split it into several records";
        try (BoundedReader reader = text.reader(label, BoundedReader.MAX_RECORD_CHARS, remedy)) {
            reader.skip(layout.offset());
            CsvRows in = new CsvRows(reader, layout.line(), layout.separator(), options);
            long number = 0;
            for (TableRow row = in.next(); row != null; row = in.next()) {
                if (row.line() > layout.line()
                        && !unmatchedSkips.remove(row.line())
                        && !row.firstValue().isEmpty()) {
                    sink.accept(++number, row);
                }
                reader.startRecord(in.line());
            }
        }
        if (!unmatchedSkips.isEmpty()) {
            throw CommandFailure.usage(
                    "--skip-line " + unmatchedSkips.iterator().next() + " is not the start of a row below the header");
        }
    }
}
