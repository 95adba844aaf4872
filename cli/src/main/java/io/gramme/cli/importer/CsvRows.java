package io.gramme.cli.importer;

import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import java.io.IOException;
import java.io.Reader;
import java.io.Serial;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Splits text into rows of cells (RFC 4180), and removes the spaces and tabs around cells, except within quotes.
 * Jackson's parser does not fit: it trims control characters, hides quotes and reads {@code \N} as a letter.
 */
final class CsvRows {
    private static final int END = -1;
    private static final int MAX_CELLS = 100_000;
    private static final String ESCAPED = "0bfnrtvZ";
    private static final String UNESCAPED = "\0\b\f\n\r\t\013\032";

    /** The text at a position is not a row with this separator. */
    static final class InvalidRow extends CommandFailure {
        @Serial
        private static final long serialVersionUID = 1;

        InvalidRow(long line, String problem, String remedy) {
            super(ExitCodes.ERROR, "line " + line + ": " + problem, remedy);
        }
    }

    private final Reader in;
    private final char separator;
    private final TableOptions options;
    private final char[] buffer = new char[1 << 12];
    private final StringBuilder cell = new StringBuilder();
    private int position;
    private int length;
    private int previous;
    private long line;
    private long rowLine;
    private boolean hasBackslashBeforeQuote;

    CsvRows(Reader in, long firstLine, char separator, TableOptions options) {
        this.in = in;
        this.line = firstLine;
        this.separator = separator;
        this.options = options;
    }

    /** The line of the next row. */
    long line() {
        return line;
    }

    /** The next row, or {@code null} at the end of the text. */
    @Nullable
    TableRow next() throws IOException {
        if (peek() == END) {
            return null;
        }
        rowLine = line;
        hasBackslashBeforeQuote = false;
        List<String> cells = new ArrayList<>();
        BitSet quoted = new BitSet();
        do {
            if (cells.size() == MAX_CELLS) {
                throw new InvalidRow(rowLine, "the row has more than " + MAX_CELLS + " cells", "check --separator");
            }
            cell.setLength(0);
            skipSpaces();
            if (peek() == '"' && !options.noQuotes) {
                quoted.set(cells.size());
                readQuoted();
            } else {
                readUnquoted();
            }
            cells.add(cell.toString());
        } while (take() == separator);
        if (previous == '\r' && peek() == '\n') {
            take();
        }
        return new TableRow(rowLine, cells, quoted);
    }

    private void readUnquoted() throws IOException {
        int end = 0;
        while (!isAtEndOfCell()) {
            if (appendPlainRun()) {
                end = cell.length();
                continue;
            }
            int c = take();
            if (!isEscape(c)) {
                cell.append((char) c);
            } else if (cell.isEmpty() && peek() == 'N') {
                // \N on its own is a missing value.
                take();
                cell.append(isAtEndOfCell() ? "" : "N");
            } else {
                appendEscaped(c);
            }
            end = c == ' ' || c == '\t' ? end : cell.length();
        }
        cell.setLength(end);
    }

    /** Appends the buffered characters up to the next one that may have a meaning. Returns whether there were any. */
    private boolean appendPlainRun() {
        int start = position;
        while (position < length
                && buffer[position] > ' '
                && buffer[position] != separator
                && !isEscape(buffer[position])) {
            previous = buffer[position++];
        }
        cell.append(buffer, start, position - start);
        return position > start;
    }

    private void readQuoted() throws IOException {
        take();
        for (int c = take(); c != '"' || peek() == '"'; c = take()) {
            if (c == END) {
                throw unclosedQuote();
            } else if (isEscape(c)) {
                appendEscaped(c);
            } else {
                hasBackslashBeforeQuote |= c == '\\' && peek() == '"';
                cell.append((char) (c == '"' ? take() : c));
            }
        }
        skipSpaces();
        if (!isAtEndOfCell()) {
            throw unclosedQuote();
        }
    }

    private void appendEscaped(int escape) throws IOException {
        int c = peek() == END ? escape : take();
        int index = ESCAPED.indexOf(c);
        cell.append(index < 0 ? (char) c : UNESCAPED.charAt(index));
    }

    private InvalidRow unclosedQuote() {
        return new InvalidRow(
                rowLine,
                "a value starts with a double quote, but does not end with one",
                hasBackslashBeforeQuote
                        ? "pass --escape '\\' if \\\" stands for a quote"
                        : "close the quote and double each quote inside it, or pass --no-quotes to store all quotes");
    }

    private boolean isEscape(int c) {
        return options.escape != null && c == options.escape;
    }

    private boolean isAtEndOfCell() throws IOException {
        int c = peek();
        return c == separator || c == '\n' || c == '\r' || c == END;
    }

    private void skipSpaces() throws IOException {
        while (peek() != separator && (peek() == ' ' || peek() == '\t')) {
            take();
        }
    }

    private int peek() throws IOException {
        if (position == length) {
            position = 0;
            length = Math.max(0, in.read(buffer));
        }
        return position == length ? END : buffer[position];
    }

    private int take() throws IOException {
        int c = peek();
        position += c == END ? 0 : 1;
        line += c == '\r' || (c == '\n' && previous != '\r') ? 1 : 0;
        previous = c;
        return c;
    }
}
