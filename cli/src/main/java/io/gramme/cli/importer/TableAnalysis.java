package io.gramme.cli.importer;

import io.gramme.cli.api.PrintableName;
import io.gramme.cli.output.Console;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Infers the types of a table's columns, and rejects or reports what the file leaves in doubt. */
final class TableAnalysis {
    private static final Pattern TOTALS = Pattern.compile("(?i)((grand |sub)?totals?|sum|summe|gesamt):?");

    /** The apostrophe with which an export keeps a spreadsheet from running text as a formula. */
    private static final Pattern PROTECTED_FORMULA = Pattern.compile("(^|[;\r\n])'([\t\r\n]|\\h*[-=+@])");

    private static final String OTHER_DIALECT = "pass another --dialect";

    private final TableLayout layout;
    private final TableOptions options;
    private final TableColumns columns;
    private final AffectedRows invalidRows = new AffectedRows();
    private final AffectedRows doubtfulRows = new AffectedRows();
    private final AffectedRows labelledRows = new AffectedRows();
    private final AffectedRows escapes = new AffectedRows();
    private final AffectedRows apostrophes = new AffectedRows();
    private final AffectedRows enclosedRows = new AffectedRows();
    private final AffectedRows carriageReturns = new AffectedRows();
    private final AffectedRows comments = new AffectedRows();
    private final AffectedRows ignoredRecords = new AffectedRows();
    private final AffectedRows emptyRows = new AffectedRows();
    private final SplitRows splitRows;
    private final SwallowedRows swallowedRows;
    private @Nullable TableRow firstRow;
    private @Nullable TableRow lastRow;

    /** The first row with nothing but a phrase. It starts a footer, unless a record follows it. */
    private @Nullable TableRow firstPhrase;

    /** That of the first row whose backslashes may mean something else than the options assume. */
    @Nullable
    Dialect suspectedDialect;

    boolean hasComment;

    /** Without a header, the first comment that resembles a row is taken for the names of the columns. */
    private long namesLine;

    private boolean hasRecordAfterPhrase;
    private boolean labelsCountRows = true;
    private long rowCount;

    TableAnalysis(TableLayout layout, TableColumns columns, TableOptions options) {
        this.options = options;
        this.splitRows = new SplitRows(columns.width());
        this.layout = layout;
        this.columns = columns;
        this.swallowedRows = new SwallowedRows(layout, columns.all(), options.isExact());
        layout.names().forEach(name -> observeApostrophe(layout.line(), name));
    }

    /** Receives each row, in order. */
    void observe(TableRow row) {
        swallowedRows.observe(row);
        splitRows.observe(row);
        columns.check(row, invalidRows);
        firstRow = firstRow == null ? row : firstRow;
        lastRow = row;
        rowCount++;
        if (columns.hasUnnamedFirst()) {
            long count = firstRow.cells().get(0).equals("1") ? rowCount : rowCount - 1;
            labelsCountRows &= row.cells().get(0).equals(Long.toString(count));
            columns.checkUnnamed(row, 0, labelledRows);
        }
        if (!columns.lead().isDeclared()
                && TOTALS.matcher(row.cell(columns.lead())).matches()) {
            doubt(row, row.cell(columns.lead()), List.of(columns.lead()));
        }
        observeSyntax(row);
        row.cells().forEach(cell -> observeApostrophe(row.line(), cell));
        if (columns.all().size() > 1 && row.isPhrase()) {
            firstPhrase = firstPhrase == null ? row : firstPhrase;
        } else if (firstPhrase != null) {
            hasRecordAfterPhrase = true;
        }
        columns.all().forEach(column -> column.observe(row, columns.keys().contains(column)));
    }

    private void observeSyntax(TableRow row) {
        if (row.suspectedDialect() != null) {
            suspectedDialect = suspectedDialect == null ? row.suspectedDialect() : suspectedDialect;
            escapes.add(row.line(), "a backslash or quote may be misread", OTHER_DIALECT);
        }
        if (options.dialect == Dialect.mysql
                && layout.separator() == '\t'
                && !row.quoted().isEmpty()) {
            enclosedRows.add(row.line(), "quotes are removed", "pass --no-quotes, unless the export had ENCLOSED BY");
        }
        int last = row.cells().size() - 1;
        if (options.dialect != Dialect.postgres
                && !row.quoted().get(last)
                && row.cells().get(last).endsWith("\r")) {
            carriageReturns.add(row.line(), "a final carriage return is stored", "if line ends are mixed, unify them");
        }
        if (!options.isExact() && !row.quoted().get(0) && row.cells().get(0).startsWith("# ")) {
            comments.add(row.line(), "a record looks like a comment", TableHints.COMMENT_ADVICE + ", or else --exact");
        }
    }

    /** Receives a row of nulls that is ignored, although a row number could be its key. */
    void observeEmpty(TableRow row) {
        emptyRows.add(row.line(), "a row without values is ignored", "--exact stores such rows");
    }

    /** Receives a line that --comment ignores. */
    void observeComment(TableRow row, boolean resemblesRow) {
        hasComment = true;
        namesLine = resemblesRow && namesLine == 0 && layout.line() == 0 && rowCount == 0 ? row.line() : namesLine;
        if (resemblesRow && row.line() != namesLine) {
            ignoredRecords.add(
                    row.line(), "a comment that looks like a record is ignored", "a longer --comment keeps it");
        }
    }

    boolean ignoresRecords() {
        return !ignoredRecords.isEmpty();
    }

    /** Whether a cell has this text, which other tools write for a missing value. */
    boolean hasMarker(String marker) {
        return columns.all().stream().anyMatch(column -> column.markers.contains(marker));
    }

    void warnOfEscapes(String advice, Console console) {
        escapes.replaceRemedy(OTHER_DIALECT, advice);
        escapes.warn(console);
    }

    private void observeApostrophe(long line, String cell) {
        if (cell.indexOf('\'') >= 0 && PROTECTED_FORMULA.matcher(cell).find()) {
            String remedy = "if gramme export added it, export again with --keep-formulas";
            apostrophes.add(line, "an apostrophe before a formula is stored", remedy);
        }
    }

    /** Fails if the text has not been split into rows of the header's columns. */
    void requireValidRows(Console console) {
        if (splitRows.explainShortRows()) {
            invalidRows.replaceRemedy(TableColumns.SHORT_ROWS_ADVICE, SplitRows.ADVICE);
        }
        invalidRows.reject(rowCount);
        swallowedRows.finish(console);
    }

    void finish(Console console) {
        doubtFirstAndLastRows();
        doubtfulRows.reject(rowCount);
        if (!labelsCountRows) {
            labelledRows.reject(rowCount);
        }
        checkRoundedNumbers(console);
        columns.keys().forEach(TableAnalysis::rejectFractions);
        rejectAmbiguousPoints();
        console.note((layout.line() == 0 ? "no header" : "header at " + layout.source()) + ", separator "
                + layout.quotedSeparator() + ", columns: "
                + columns.all().stream()
                        .map(column -> PrintableName.escapeControls(column.name) + " (" + column.type().label + ")")
                        .collect(Collectors.joining(", ")));
        if (labelsCountRows && columns.hasUnnamedFirst()) {
            console.warn("the first column has no name and only counts the rows, so it is skipped; --rename 1=NAME"
                    + " keeps it, and --skip-column 1 confirms this");
        }
        List.of(apostrophes, enclosedRows, carriageReturns, comments, ignoredRecords, emptyRows)
                .forEach(rows -> rows.warn(console));
        columns.all().forEach(column -> column.warnOfCentury(console));
        reportTextAmongNumbers(console);
        reportQuotedNumbers(console);
    }

    /** Finds rows that are valid, but unlikely to be meant as records: titles, units, totals and footers. */
    private void doubtFirstAndLastRows() {
        if (firstRow == null || lastRow == null) {
            return;
        }
        Column key = columns.lead();
        if (!key.isDeclared()) {
            if (layout.line() == 0
                    && columns.all().stream().anyMatch(column -> columns.repeatsName(firstRow, column))) {
                doubtAsHeader(firstRow, List.of(key));
            }
            if (layout.line() == 0
                    && (firstRow.equals(firstPhrase) || firstRow.firstValue().startsWith("# "))) {
                doubt(firstRow, firstRow.firstValue(), List.of(key));
            }
            if (TOTALS.matcher(lastRow.firstValue()).matches()) {
                doubt(lastRow, lastRow.firstValue(), List.of(key));
            }
            if (firstPhrase != null && !hasRecordAfterPhrase && !firstPhrase.equals(firstRow)) {
                doubt(firstPhrase, firstPhrase.firstValue(), List.of(key));
            }
        }
        for (TableRow row : List.of(firstRow, lastRow)) {
            List<Column> odd = columns.all().stream()
                    .filter(column -> new Column.Cell(row.line(), row.cell(column)).equals(column.onlyText()))
                    // Totals may look like 1,234.5, but units do not.
                    .filter(column -> row.equals(lastRow) || column.equals(key) || !column.hasFormattedNumbers())
                    .toList();
            boolean isOdd = odd.size() > 1 || odd.contains(key);
            if (isOdd && layout.line() == 0 && row.equals(firstRow)) {
                doubtAsHeader(row, odd);
            } else if (isOdd) {
                doubt(row, row.cell(odd.get(0)), odd);
            }
        }
    }

    /** Rounding makes different keys equal, so it stops the import. In other columns it causes a warning. */
    private void checkRoundedNumbers(Console console) {
        for (Column column : columns.all()) {
            Column.Cell cell = column.firstRounded();
            if (cell == null) {
                continue;
            }
            String problem = cell.text() + " in the column " + InputErrors.quote(column.name)
                    + " looks like a number that a spreadsheet has rounded";
            boolean isKey = columns.names().contains(column);
            String remedy = "save the column as text, or pass " + column.option(isKey ? ColumnType.TEXT : column.type())
                    + " to use the values as they are";
            if (isKey) {
                throw InputErrors.at(cell.line(), problem, remedy);
            }
            console.warn("line " + cell.line() + ": " + problem + "; " + remedy);
        }
    }

    private static void rejectFractions(Column key) {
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
        if (options.hasProgramDialect()
                || (layout.separator() == ',' && columns.all().stream().noneMatch(Column::hasDecimalComma))) {
            return;
        }
        for (Column column : columns.all()) {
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

    private void doubt(TableRow row, String value, List<Column> odd) {
        if (options.isExact()) {
            return;
        }
        doubtfulRows.add(
                row.line(),
                "the row with " + InputErrors.quote(value) + " looks like units, totals or a note, not like a record",
                adviceToImport(odd));
    }

    private void doubtAsHeader(TableRow row, List<Column> odd) {
        doubtfulRows.add(
                row.line(),
                "the row with " + InputErrors.quote(row.firstValue()) + " looks like a header",
                "omit --columns if it is one, or " + adviceToImport(odd));
    }

    private static String adviceToImport(List<Column> odd) {
        return odd.stream()
                .map(column -> column.option(ColumnType.TEXT))
                .collect(Collectors.joining(" ", "pass ", " to import it"));
    }

    private void reportTextAmongNumbers(Console console) {
        Set<String> markersInText = columns.all().stream()
                .filter(column -> column.firstTextAmongNumbers() == null)
                .flatMap(column -> column.markers.stream())
                .collect(Collectors.toSet());
        for (Column column : columns.all()) {
            Column.Cell cell = column.firstTextAmongNumbers();
            if (cell != null) {
                console.warn("line " + cell.line() + ": " + InputErrors.quote(cell.text())
                        + " is not a plain number, so the column " + InputErrors.quote(column.name) + " is text; "
                        + column.option(ColumnType.TEXT) + " confirms text" + column.numericAdvice(markersInText));
            }
        }
    }

    /** Some tools quote every cell. Only in a file that also has numbers without quotes do they suggest text. */
    private void reportQuotedNumbers(Console console) {
        List<String> names = columns.all().stream()
                .filter(Column::hasOnlyQuotedNumbers)
                .map(column -> column.name)
                .toList();
        String message = "the values of " + InputErrors.quote(names) + " are in quotes, but are read as numbers;"
                + " --quoted-text keeps them as text";
        if (!names.isEmpty() && columns.all().stream().anyMatch(Column::hasUnquotedNumbers)) {
            console.warn(message);
        } else if (!names.isEmpty()) {
            console.note(message);
        }
    }
}
