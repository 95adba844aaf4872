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
    private static final String MYSQL_QUOTES_ADVICE = "pass --no-quotes, unless the export had ENCLOSED BY";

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
    private final int escape;
    private final boolean isMysql;
    private final Dialect likelyDialect;
    private final char[] buffer = new char[1 << 12];
    private final StringBuilder cell = new StringBuilder();
    private int position;
    private int length;
    private int previous;
    private long line;
    private long rowLine;
    private boolean hasBackslashBeforeQuote;
    private @Nullable String escapeAdvice;

    /** @param likelyDialect the one to suggest if the options do not fit */
    CsvRows(Reader in, long firstLine, char separator, TableOptions options, Dialect likelyDialect) {
        this.in = in;
        this.line = firstLine;
        this.separator = separator;
        this.options = options;
        boolean hasBackslashes = options.dialect != null && options.dialect != Dialect.none;
        this.escape = options.escape != null ? options.escape : hasBackslashes ? '\\' : Integer.MIN_VALUE;
        this.isMysql = options.dialect == Dialect.mysql;
        this.likelyDialect = likelyDialect;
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
        escapeAdvice = null;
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
                escapeAdvice = isMysql && separator == '\t' ? MYSQL_QUOTES_ADVICE : escapeAdvice;
                readQuoted();
            } else {
                readUnquoted();
            }
            String text = cell.toString();
            if (options.dialect == null && text.indexOf('\\') >= 0) {
                // An unquoted value has quotes, and a backslash before each of them.
                boolean escapesQuotes = !quoted.get(cells.size()) && text.matches("(?!.*(?<!\\\\)\").*\".*");
                boolean isNull =
                        text.equals("\\N") && options.nullMarkers.stream().noneMatch(marker -> marker.endsWith(text));
                escapeAdvice = isNull && !quoted.get(cells.size()) ? Dialect.mysql.advice() : escapeAdvice;
                escapeAdvice = escapesQuotes || likelyDialect == Dialect.cqlsh ? Dialect.cqlsh.advice() : escapeAdvice;
            }
            cells.add(options.dialect == Dialect.cqlsh ? Dialect.unescapeCqlsh(text) : text);
        } while (take() == separator);
        if (previous == '\r' && peek() == '\n') {
            take();
        }
        return new TableRow(rowLine, cells, quoted, escapeAdvice);
    }

    private void readUnquoted() throws IOException {
        int end = 0;
        while (!isAtEndOfCell()) {
            if (appendPlainRun()) {
                end = cell.length();
                continue;
            }
            int c = take();
            if (c != escape || options.dialect == Dialect.dsbulk) {
                cell.append((char) c);
            } else if (cell.isEmpty() && peek() == 'N' && options.dialect != Dialect.cqlsh) {
                // \N on its own is a missing value.
                take();
                cell.append(isAtEndOfCell() ? "" : "N");
            } else {
                appendEscaped();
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
                && buffer[position] != escape) {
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
            } else if (c == escape) {
                appendEscaped();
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

    private void appendEscaped() throws IOException {
        boolean escapesAnyCharacter = options.dialect == null || isMysql;
        if (peek() == END || !(escapesAnyCharacter || peek() == '"' || peek() == escape)) {
            cell.append((char) escape);
            return;
        }
        int c = take();
        int index = ESCAPED.indexOf(c);
        escapeAdvice = options.dialect == null && Character.isLetterOrDigit(c) ? Dialect.dsbulk.advice() : escapeAdvice;
        cell.append(index < 0 ? (char) c : UNESCAPED.charAt(index));
    }

    private InvalidRow unclosedQuote() {
        return new InvalidRow(
                rowLine,
                "a value starts with a double quote, but does not end with one",
                hasBackslashBeforeQuote
                        ? likelyDialect.advice()
                        : "close the quote and double each quote inside it, or pass --no-quotes to store all quotes");
    }

    /** MySQL does not escape a carriage return in a value. */
    private boolean isAtEndOfCell() throws IOException {
        int c = peek();
        return c == separator || c == '\n' || c == END || (c == '\r' && (!isMysql || isLineFeedSecond()));
    }

    private boolean isLineFeedSecond() throws IOException {
        if (position + 1 == length) {
            buffer[0] = buffer[position];
            position = 0;
            length = 1 + Math.max(0, in.read(buffer, 1, buffer.length - 1));
        }
        return position + 1 < length && buffer[position + 1] == '\n';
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
        line += (c == '\r' && !isMysql) || (c == '\n' && (previous != '\r' || isMysql)) ? 1 : 0;
        previous = c;
        return c;
    }
}
