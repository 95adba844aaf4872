package io.gramme.cli.importer;

import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.output.Console;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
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
    private final TableStyle style;
    private final TableColumns columns;
    final TableAnalysis analysis;
    private final List<TableRow> sample = new ArrayList<>();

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
        this.style = TableStyle.of(text.head(), String.valueOf(layout.separator()), options);
        this.analysis = new TableAnalysis(layout, columns, options);
    }

    /** A key field that the file's header must have, by which the header is found. */
    private static @Nullable String nameInHeader(RecordKeys keys, TableOptions options) {
        return keys.fields().stream()
                .filter(field -> options.columns.isEmpty())
                .filter(field -> options.newNames.values().stream().noneMatch(name -> RecordKeys.refersTo(field, name)))
                .findFirst()
                .orElse(null);
    }

    /** Observes every row, and suggests the dialect that settles a failure or a doubtful backslash. */
    private void observeRows(TableHints hints, Console console) throws IOException {
        try {
            readRows("infer types", (number, row) -> {
                if (number <= SAMPLE_ROWS && row.chars() <= MAX_SAMPLE_CHARS) {
                    sample.add(row);
                }
                analysis.observe(row);
            });
            analysis.requireValidRows(console);
        } catch (CommandFailure failure) {
            String advice = text.hasBackslash() ? hints.dialectAdvice(layout, analysis.suspectedDialect) : null;
            throw withRemedy(failure, advice == null && hints.failsDueToCr() ? TableHints.CR_ADVICE : advice);
        }
        Dialect suspected = analysis.suspectedDialect;
        String advice = suspected == null ? null : hints.dialectAdvice(layout, suspected);
        if (advice != null && suspected == Dialect.postgres && layout.separator() != '\t') {
            // The file is valid as CSV, which has no escapes.
            advice = advice.replaceFirst("pass", "pass --dialect none if backslashes are text, as in CSV, or");
        }
        // A path such as C:\temp looks like an escape, until another backslash rules that out.
        if (advice != null || suspected != Dialect.postgres) {
            String otherwise = "no dialect fits every row; --dialect none reads backslashes as text";
            analysis.warnOfEscapes(Objects.requireNonNullElse(advice, otherwise), console);
        }
    }

    /**
     * Reads the whole table to determine the types of its columns, and reports them. Unless an option or the key field
     * confirms the header, any failure may be due to a file without one, and so first suggests {@code --columns}.
     */
    static TableFormat analyze(ImportText text, RecordKeys keys, TableOptions options, Console console)
            throws IOException {
        String keyField = nameInHeader(keys, options);
        boolean isConfirmed = options.headerLine != null || !options.columns.isEmpty();
        TableHints hints = new TableHints(text, keys, options);
        try {
            TableLayout layout = TableLayout.detect(text, keyField, options);
            isConfirmed |= keyField != null
                    && !HeaderCheck.NOT_A_NAME.matcher(keyField).matches();
            TableFormat table = new TableFormat(text, keys, options, layout, console);
            table.observeRows(hints, console);
            boolean isGuessed = !isConfirmed;
            isConfirmed = isConfirmed || !HeaderCheck.resembles(layout.names(), table.sample);
            if (!isConfirmed) {
                console.warn(layout.source() + " resembles a record or a comment, but is read as the header; "
                        + (layout.names().get(0).startsWith("#") ? TableHints.COMMENT_ADVICE + "; " : "")
                        + COLUMNS_ADVICE + "; otherwise, pass --header-line " + layout.line()
                        + ", or the line of the real header");
            }
            table.analysis.finish(console);
            if (options.dialect == Dialect.mysql
                    && table.style.hasCrlf()
                    && text.head().contains("\r\n")) {
                console.note("every line ends with CRLF, so these carriage returns are not stored");
            }
            if (isGuessed && isConfirmed) {
                console.note(COLUMNS_ADVICE);
            }
            return table;
        } catch (CommandFailure failure) {
            String advice = hints.commentAdvice();
            String remedy = advice == null ? failure.nextStep() : advice;
            throw withRemedy(
                    failure, isConfirmed || remedy == null ? remedy : COLUMNS_ADVICE + "; otherwise, " + remedy);
        }
    }

    private static CommandFailure withRemedy(CommandFailure failure, @Nullable String remedy) {
        return remedy == null
                ? failure
                : new CommandFailure(failure.exitCode(), String.valueOf(failure.getMessage()), remedy);
    }

    @Override
    public long changedCells() {
        return columns.all().stream().mapToLong(Column::changedCells).sum();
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
            CsvRows in = new CsvRows(reader, Math.max(1, layout.line()), layout.separator(), options, style);
            long number = 0;
            for (TableRow row = in.next(); row != null; row = in.next()) {
                if (row.line() > layout.line() && !unmatchedSkips.remove(row.line())) {
                    if (row.cells().isEmpty()) {
                        analysis.observeComment(row, in.commentResemblesRow(columns.width()));
                    }
                    boolean mayBeNulls = keys.fields().isEmpty() && row.cells().size() >= columns.width();
                    if (!row.isEmpty(columns.width()) || (mayBeNulls && options.isExact())) {
                        sink.accept(++number, row);
                    } else if (mayBeNulls) {
                        analysis.observeEmpty(row);
                    }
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
