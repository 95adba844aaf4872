package io.gramme.cli.importer;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.output.Console;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A CSV or TSV file. Each row below the header becomes a JSON object with one member per named column. */
final class TableFormat implements ImportFormat {
    private static final Pattern TOTALS = Pattern.compile("(?i)((grand |sub)?totals?|sum|summe|gesamt):?");

    private final ImportText text;
    private final RecordKeys keys;
    private final TableOptions options;
    private final TableLayout layout;
    private final List<Column> columns = new ArrayList<>();
    private final List<Column> keyColumns = new ArrayList<>();
    private @Nullable Row firstRow;
    private @Nullable Row lastRow;
    private @Nullable Row firstTotals;

    /** The first row with nothing but a phrase. It starts a footer, unless a record follows it. */
    private @Nullable Row firstPhrase;

    private boolean hasRecordAfterPhrase;

    private record Row(long line, List<String> cells) {
        String cell(Column column) {
            return column.index < cells.size() ? cells.get(column.index) : "";
        }

        String firstValue() {
            return cells.stream().filter(cell -> !cell.isEmpty()).findFirst().orElse("");
        }

        boolean isPhrase() {
            return firstValue().contains(" ")
                    && cells.stream().filter(cell -> !cell.isEmpty()).count() == 1;
        }

        String skipOption() {
            return "--skip-line " + line;
        }
    }

    private interface RowSink {
        void accept(Row row) throws IOException;
    }

    private TableFormat(ImportText text, RecordKeys keys, TableOptions options) throws IOException {
        this.text = text;
        this.keys = keys;
        this.options = options;
        this.layout =
                TableLayout.detect(text.head(), text.input().hasExtension("tsv", "tab"), keys.keyField(), options);
    }

    /** Reads the whole table to determine the types of its columns, and reports them. */
    static TableFormat analyze(ImportText text, RecordKeys keys, TableOptions options, Console console)
            throws IOException {
        TableFormat table = new TableFormat(text, keys, options);
        table.defineColumns();
        table.readRows(ImportInput.CHECK, table::observe);
        table.rejectDoubtfulRows();
        table.checkRoundedNumbers(console);
        table.rejectAmbiguousPoints();
        table.report(console);
        return table;
    }

    private void defineColumns() {
        Set<String> seen = new HashSet<>();
        for (int i = 0; i < layout.names().size(); i++) {
            String name = layout.names().get(i);
            if (!name.isEmpty() && !seen.add(name)) {
                throw InputErrors.at(
                        layout.line(), "two columns have the name " + InputErrors.quote(name), "rename one of them");
            }
            if (!name.isEmpty()) {
                columns.add(new Column(i, name));
            }
        }
        keys.fields().forEach(field -> keyColumns.add(column(field)));
        options.types.forEach((name, type) -> column(name).declare(ColumnType.named(type)));
    }

    private Column column(String name) {
        List<String> names = columns.stream().map(column -> column.name).toList();
        int index = RecordKeys.indexOf(name, names, layout.line());
        if (index < 0) {
            throw InputErrors.at(
                    layout.line(),
                    "the header has no column " + InputErrors.quote(name) + "; it has " + InputErrors.quote(names),
                    "pass one of these names, or --header-line if the header is another line");
        }
        return columns.get(index);
    }

    private void observe(Row row) {
        firstRow = firstRow == null ? row : firstRow;
        lastRow = row;
        Column key = keyColumns.get(0);
        if (firstTotals == null && TOTALS.matcher(row.cell(key)).matches()) {
            firstTotals = row;
        }
        if (columns.size() > 1 && row.isPhrase()) {
            firstPhrase = firstPhrase == null ? row : firstPhrase;
        } else if (firstPhrase != null) {
            hasRecordAfterPhrase = true;
        }
        columns.forEach(column -> column.observe(row.line(), row.cell(column), column.equals(key)));
    }

    /** Rejects rows that are valid, but unlikely to be meant as records: units, totals and footers. */
    private void rejectDoubtfulRows() {
        if (firstRow == null || lastRow == null) {
            return;
        }
        Column key = keyColumns.get(0);
        if (!key.isDeclared()) {
            if (firstTotals != null) {
                throw notARecord(firstTotals, firstTotals.cell(key), List.of(key));
            }
            if (TOTALS.matcher(lastRow.firstValue()).matches()) {
                throw notARecord(lastRow, lastRow.firstValue(), List.of(key));
            }
            if (firstPhrase != null && !hasRecordAfterPhrase && !firstPhrase.equals(firstRow)) {
                throw notARecord(firstPhrase, firstPhrase.firstValue(), List.of(key));
            }
        }
        for (Row row : List.of(firstRow, lastRow)) {
            List<Column> odd = columns.stream()
                    .filter(column -> new Column.Cell(row.line(), row.cell(column)).equals(column.onlyText()))
                    .toList();
            if (odd.size() > 1 || odd.contains(key)) {
                throw notARecord(row, row.cell(odd.get(0)), odd);
            }
        }
    }

    /** Rounding makes different keys equal, so it stops the import. In other columns it causes a warning. */
    private void checkRoundedNumbers(Console console) {
        for (Column column : columns) {
            Column.Cell cell = column.firstRounded();
            if (cell == null) {
                continue;
            }
            String problem = cell.text() + " in the column " + InputErrors.quote(column.name)
                    + " looks like a number that a spreadsheet has rounded";
            boolean isKey = keyColumns.contains(column);
            String remedy = "save the column as text, or pass " + column.option(isKey ? ColumnType.TEXT : column.type())
                    + " to use the values as they are";
            if (isKey) {
                throw InputErrors.at(cell.line(), problem, remedy);
            }
            console.warn("line " + cell.line() + ": " + problem + "; " + remedy);
        }
        Column key = keyColumns.get(0);
        Column.Cell fraction = key.firstFraction();
        if (fraction != null) {
            throw InputErrors.at(
                    fraction.line(),
                    "the key " + fraction.text() + " is not a whole number, so a spreadsheet may have changed it",
                    "save the column as text, or pass " + key.option(ColumnType.TEXT) + " to use the keys as they are");
        }
    }

    /** Where numbers have a decimal comma, 1.200 is a thousand times more. Such files rarely use commas as separators. */
    private void rejectAmbiguousPoints() {
        if (layout.separator() == ',' && columns.stream().noneMatch(Column::hasDecimalComma)) {
            return;
        }
        for (Column column : columns) {
            Column.Cell cell = column.firstFraction();
            if (cell != null && column.mayHaveThousandsPoints()) {
                throw InputErrors.at(
                        cell.line(),
                        "the point in " + cell.text() + " in the column " + InputErrors.quote(column.name)
                                + " may be a decimal point or a thousands separator",
                        "pass " + column.option(ColumnType.NUMBER) + " for a decimal point, or "
                                + column.option(ColumnType.DECIMAL_COMMA) + " for "
                                + ColumnType.DECIMAL_COMMA.toJson(cell.text()));
            }
        }
    }

    private static CommandFailure notARecord(Row row, String value, List<Column> odd) {
        return InputErrors.at(
                row.line(),
                "the row with " + InputErrors.quote(value) + " looks like units, totals or a footer, not like a record",
                "pass " + row.skipOption() + " to ignore it, or "
                        + odd.stream()
                                .map(column -> column.option(ColumnType.TEXT))
                                .collect(Collectors.joining(" "))
                        + " to import it");
    }

    private void report(Console console) {
        console.note("header at line " + layout.line() + ", separator " + layout.quotedSeparator() + ", columns: "
                + columns.stream()
                        .map(column -> column.name + " (" + column.type().label() + ")")
                        .collect(Collectors.joining(", ")));
        for (Column column : columns) {
            Column.Cell cell = column.firstTextAmongNumbers();
            if (cell != null) {
                String conversions = List.of(ColumnType.NUMBER, ColumnType.DECIMAL_COMMA).stream()
                        .filter(type -> type.toJson(cell.text()) != null)
                        .map(type -> column.option(type) + " reads it as " + type.toJson(cell.text()) + "; ")
                        .collect(Collectors.joining());
                console.warn("line " + cell.line() + ": " + InputErrors.quote(cell.text())
                        + " is not a plain number, so the column " + InputErrors.quote(column.name) + " is text; "
                        + conversions + column.option(ColumnType.TEXT) + " confirms text");
            }
        }
    }

    @Override
    public void read(String label, Sink sink) throws IOException {
        readRows(label, row -> {
            StringJoiner json = new StringJoiner(",", "{", "}");
            columns.forEach(column -> json.add(column.toMember(row.line(), row.cell(column))));
            List<String> names = keyColumns.stream().map(row::cell).toList();
            sink.accept(row.line(), keys.toLine(row.line(), names, json.toString()));
        });
    }

    /** Reads the rows below the header that are neither empty nor skipped. */
    private void readRows(String label, RowSink sink) throws IOException {
        Set<Long> unmatchedSkips = new TreeSet<>(options.skippedLines);
        long line = layout.line();
        try (BoundedReader reader = text.reader(label, BoundedReader.MAX_RECORD_CHARS);
                CsvRows in = new CsvRows(reader, layout.separator(), options.noQuotes)) {
            reader.skip(layout.offset());
            for (List<String> cells = in.next(); cells != null; cells = in.next()) {
                Row row = new Row(line, cells);
                if (line > layout.line()
                        && !unmatchedSkips.remove(line)
                        && !row.firstValue().isEmpty()) {
                    rejectSwallowedRows(row);
                    requireRecord(row);
                    sink.accept(row);
                }
                line += 1 + cells.stream().mapToLong(TableFormat::lineBreaks).sum();
                reader.startRecord(line);
            }
        } catch (JsonProcessingException invalid) {
            throw InputErrors.at(
                    line,
                    "a value starts with a double quote, but does not end with one",
                    "close the quote and double each quote inside it, or pass --no-quotes");
        }
        if (!unmatchedSkips.isEmpty()) {
            throw CommandFailure.usage(
                    "--skip-line " + unmatchedSkips.iterator().next() + " is not the start of a row below the header");
        }
    }

    private static long lineBreaks(String cell) {
        return cell.indexOf('\n') < 0 && cell.indexOf('\r') < 0
                ? 0
                : TableLayout.LINE_BREAK.matcher(cell).results().count();
    }

    /** Many TSV files do not escape quotes, so two unrelated quotes can enclose the rows between them. */
    private void rejectSwallowedRows(Row row) {
        if (layout.separator() != '\t') {
            return;
        }
        int tabsPerRow = Math.max(1, columns.size() - 1);
        for (Column column : columns) {
            String cell = row.cell(column);
            if (!column.isDeclared()
                    && lineBreaks(cell) > 0
                    && cell.chars().filter(c -> c == '\t').count() >= tabsPerRow) {
                throw InputErrors.at(
                        row.line(),
                        "the quoted value in the column " + InputErrors.quote(column.name)
                                + " seems to contain other rows: " + InputErrors.quote(cell),
                        "pass --no-quotes if quotes are ordinary characters, or " + column.option(ColumnType.TEXT)
                                + " if this is one value");
            }
        }
    }

    private void requireRecord(Row row) {
        Column key = keyColumns.get(0);
        if (options.headerLine == null && RecordKeys.isSameName(row.cell(key), key.name)) {
            throw InputErrors.at(
                    row.line(),
                    "the key " + InputErrors.quote(row.cell(key)) + " looks like a header, as does line "
                            + layout.line(),
                    "pass " + row.skipOption() + " if it repeats the header, or else --header-line " + layout.line()
                            + " or --header-line " + row.line());
        }
        List<String> names = layout.names();
        for (int i = 0; i < row.cells().size(); i++) {
            String cell = row.cells().get(i);
            if (!cell.isEmpty() && (i >= names.size() || names.get(i).isEmpty())) {
                throw InputErrors.at(
                        row.line(),
                        InputErrors.quote(cell) + " is in column " + (i + 1) + ", which has no name in line "
                                + layout.line(),
                        "name the column, put values that contain " + layout.quotedSeparator()
                                + " in double quotes, or pass --header-line if the header is another line");
            }
        }
        int width = columns.get(columns.size() - 1).index + 1;
        if (row.cells().size() < width && !options.shortRows) {
            throw InputErrors.at(
                    row.line(),
                    "the row with " + InputErrors.quote(row.firstValue()) + " has "
                            + row.cells().size() + " of " + width + " columns",
                    "pass " + row.skipOption() + " to ignore it, or --short-rows if its last columns are empty");
        }
        for (Column column : keyColumns) {
            if (row.cell(column).isBlank()) {
                throw InputErrors.at(
                        row.line(),
                        "the row with " + InputErrors.quote(row.firstValue()) + " has no value in the column "
                                + InputErrors.quote(column.name),
                        "fill it in, or pass " + row.skipOption() + " to ignore the row");
            }
        }
    }
}
