package io.gramme.cli.importer;

import io.gramme.cli.command.CommandFailure;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A row of a CSV or TSV file.
 *
 * @param line the line at which it starts
 * @param cells empty for a comment
 * @param quoted the positions of the cells that are in quotes
 * @param trimmed the positions of those that have lost outer spaces
 * @param emptyStrings the positions of the empty cells that the file distinguishes from null
 * @param suspectedDialect the likely dialect, if a backslash may mean something else than the options assume
 */
record TableRow(
        long line,
        List<String> cells,
        BitSet quoted,
        BitSet trimmed,
        BitSet emptyStrings,
        @Nullable Dialect suspectedDialect) {
    String cell(Column column) {
        return column.index < cells.size() ? cells.get(column.index) : "";
    }

    /** A lower bound of a cell's length in JSON, where most control characters take six. */
    long escapedLength(Column column) {
        String cell = cell(column);
        long length = 0;
        for (int i = 0; i < cell.length(); i++) {
            char c = cell.charAt(i);
            length += c < ' ' && "\b\t\n\f\r".indexOf(c) < 0 ? 6 : 1;
        }
        return length;
    }

    /** The length of the cells, and a little for the objects of each. */
    long chars() {
        long chars = 0;
        for (String cell : cells) {
            chars += 16 + cell.length();
        }
        return chars;
    }

    String firstValue() {
        return cells.stream().filter(cell -> !cell.isEmpty()).findFirst().orElse("");
    }

    /** A line of spaces is empty too, unless the table has only one column. */
    boolean isEmpty(int width) {
        return firstValue().isEmpty()
                || (cells.size() == 1 && width > 1 && firstValue().isBlank());
    }

    boolean isPhrase() {
        return firstValue().contains(" ")
                && cells.stream().filter(cell -> !cell.isEmpty()).count() == 1;
    }

    CommandFailure failure(String problem, String remedy) {
        return InputErrors.at(line, problem, remedy);
    }
}
