package io.gramme.cli.importer;

import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.output.Console;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Detects rows that two unrelated quotes enclose, such as inch or ditto marks in a file that does not escape quotes.
 * The sign is a value whose first and last line would be complete rows if quotes were ordinary characters.
 */
final class SwallowedRows {
    private final TableLayout layout;
    private final List<Column> columns;
    private final boolean isExact;
    private @Nullable CommandFailure firstSuspect;

    /** Whether another value has line breaks, which shows that the file's writer quotes such values. */
    private boolean hasMultilineText;

    SwallowedRows(TableLayout layout, List<Column> columns, boolean isExact) {
        this.layout = layout;
        this.columns = columns;
        this.isExact = isExact;
    }

    void observe(TableRow row) {
        for (int i = row.quoted().nextSetBit(0); i >= 0; i = row.quoted().nextSetBit(i + 1)) {
            String cell = row.cells().get(i);
            if (cell.indexOf('\n') >= 0 || cell.indexOf('\r') >= 0) {
                observeMultiline(row, i);
            }
        }
    }

    private void observeMultiline(TableRow row, int index) {
        Column column = columns.stream()
                .filter(other -> other.index == index)
                .findFirst()
                .orElse(null);
        String cell = row.cells().get(index);
        String[] lines = TableLayout.LINE_BREAK.split(cell, -1);
        // Tabs are rare in text, so their number alone suffices.
        boolean isCertain = layout.separator() == '\t' && separators(cell) >= Math.max(1, layout.width() - 1);
        boolean hasRows = isRowWidth(index + 1 + separators(lines[0]))
                && isRowWidth(separators(lines[lines.length - 1]) + row.cells().size() - index);
        if (!isCertain && !hasRows) {
            hasMultilineText = true;
        } else if (column == null || !(column.isDeclared() || column.isQuotedText(row))) {
            String manyRows = "--no-quotes if quotes are ordinary characters";
            String oneValue = (column == null ? "name the column and set its type" : column.option(ColumnType.TEXT))
                    + " if this is one value";
            CommandFailure suspect = row.failure(
                    "the quoted value in the column " + (column == null ? index + 1 : InputErrors.quote(column.name))
                            + " seems to contain other rows: " + InputErrors.quote(cell),
                    "pass "
                            + (isExact && !isCertain && column != null
                                    ? oneValue + ", or " + manyRows
                                    : manyRows + ", or " + oneValue));
            if (isCertain || row.cells().size() < layout.width()) {
                throw suspect;
            }
            firstSuspect = firstSuspect == null ? suspect : firstSuspect;
        }
    }

    private long separators(String text) {
        return text.chars().filter(c -> c == layout.separator()).count();
    }

    private boolean isRowWidth(long cells) {
        return cells >= layout.width() && cells <= layout.names().size();
    }

    void finish(Console console) {
        if (firstSuspect != null && !hasMultilineText) {
            throw firstSuspect;
        } else if (firstSuspect != null) {
            console.warn(firstSuspect.getMessage() + "; " + firstSuspect.nextStep());
        }
    }
}
