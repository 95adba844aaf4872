package io.gramme.cli.importer;

import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.output.Console;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** A CSV or TSV file. Each row below the header becomes a JSON object with one member per named column. */
final class TableFormat implements ImportFormat {
    private static final int SAMPLE_ROWS = 100;
    private static final int MAX_SAMPLE_CHARS = 1 << 18;
    private static final String COLUMNS_ADVICE = "if the file has no header, pass --columns NAME,NAME,…";

    private final ImportText text;
    private final RecordKeys keys;
    private final TableOptions options;
    private final TableLayout layout;
    private final TableColumns columns;
    private final Dialect likelyDialect;

    private interface RowSink {
        /** @param number the row's position among the records, from 1 */
        void accept(long number, TableRow row) throws IOException;
    }

    private TableFormat(ImportText text, RecordKeys keys, TableOptions options, TableLayout layout, Console console)
            throws IOException {
        this.text = text;
        this.keys = keys;
        this.options = options;
        this.layout = layout;
        this.columns = new TableColumns(layout, keys, options, console);
        this.likelyDialect = Dialect.guess(text.head());
    }

    /** A key field that the file's header must have, by which the header is found. */
    private static @Nullable String nameInHeader(RecordKeys keys, TableOptions options) {
        return keys.fields().stream()
                .filter(field -> options.columns.isEmpty())
                .filter(field -> options.newNames.values().stream().noneMatch(name -> RecordKeys.refersTo(field, name)))
                .findFirst()
                .orElse(null);
    }

    /**
     * Reads the whole table to determine the types of its columns, and reports them. Unless an option or the key field
     * confirms the header, any failure may be due to a file without one, and so first suggests {@code --columns}.
     */
    static TableFormat analyze(ImportText text, RecordKeys keys, TableOptions options, Console console)
            throws IOException {
        String keyField = nameInHeader(keys, options);
        boolean isConfirmed = options.headerLine != null || !options.columns.isEmpty();
        try {
            TableLayout layout =
                    TableLayout.detect(text.head(), text.input().hasExtension("tsv", "tab"), keyField, options);
            isConfirmed |= keyField != null
                    && !HeaderCheck.NOT_A_NAME.matcher(keyField).matches();
            TableFormat table = new TableFormat(text, keys, options, layout, console);
            List<TableRow> sample = new ArrayList<>();
            TableAnalysis analysis = new TableAnalysis(layout, table.columns);
            table.readRows("infer types", (number, row) -> {
                if (number <= SAMPLE_ROWS && row.chars() <= MAX_SAMPLE_CHARS) {
                    sample.add(row);
                }
                analysis.observe(row);
            });
            boolean isGuessed = !isConfirmed;
            isConfirmed = isConfirmed || !HeaderCheck.resembles(layout.names(), sample);
            if (!isConfirmed) {
                console.warn(layout.source() + " resembles a record or a comment, but is read as the header; "
                        + COLUMNS_ADVICE + "; otherwise, pass --header-line " + layout.line()
                        + ", or the line of the real header");
            }
            analysis.finish(console);
            if (isGuessed && isConfirmed) {
                console.note(COLUMNS_ADVICE);
            }
            return table;
        } catch (CommandFailure failure) {
            String advice = COLUMNS_ADVICE + "; otherwise, " + failure.nextStep();
            throw isConfirmed || failure.nextStep() == null
                    ? failure
                    : new CommandFailure(failure.exitCode(), String.valueOf(failure.getMessage()), advice);
        }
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
            CsvRows in = new CsvRows(reader, Math.max(1, layout.line()), layout.separator(), options, likelyDialect);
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
