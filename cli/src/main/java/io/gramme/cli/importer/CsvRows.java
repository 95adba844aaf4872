package io.gramme.cli.importer;

import io.gramme.cli.command.CommandFailure;
import java.io.IOException;
import java.io.Reader;
import java.nio.CharBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Splits text into rows of cells (RFC 4180). Unless the options are exact, it removes the spaces and tabs around cells,
 * except within quotes. Jackson's parser does not fit: it trims control characters, hides quotes and reads {@code \N} as a letter.
 */
final class CsvRows {
    private static final int END = -1;
    private static final int MAX_CELLS = 100_000;
    private static final String ESCAPED = "0bfnrtvZ";
    private static final String UNESCAPED = "\0\b\f\n\r\t\013\032";
    private static final String POSTGRES_ESCAPES = "\\bfnrtv";
    private static final String MYSQL_ESCAPES = "\\0bnrtZ'\n\r\t";
    private static final Pattern TEXT_ESCAPE = Pattern.compile("\\\\([\\\\0bfnrtv\n\r]|$)");

    /** Outside tab-separated files, a path such as C:\temp is far more common than a value that only looks like one. */
    private static final Pattern WINDOWS_PATH = Pattern.compile("\\b[A-Za-z]:\\\\(?!\\\\)");

    private final Reader in;
    private final char separator;
    private final TableOptions options;
    private final int escape;
    private final boolean isMysql;
    private final boolean isExact;
    private final boolean hasQuotes;
    private final TableStyle style;
    private final char[] buffer = new char[1 << 12];
    private final StringBuilder cell = new StringBuilder();
    private int position;
    private int length;
    private int previous;
    private long line;
    private long rowLine;
    private boolean isNull;
    private @Nullable Dialect suspectedDialect;

    CsvRows(Reader in, long firstLine, char separator, TableOptions options, TableStyle style) {
        this.in = in;
        this.line = firstLine;
        this.separator = separator;
        this.options = options;
        Character escapeChar = options.escapeChar();
        this.escape = escapeChar == null ? Integer.MIN_VALUE : escapeChar;
        this.isMysql = options.dialect == Dialect.mysql;
        this.isExact = options.isExact();
        this.hasQuotes = !options.noQuotes
                && options.dialect != Dialect.postgres
                && (!isMysql || separator != '\t' || style.mayEncloseText());
        this.style = style;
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
        suspectedDialect = null;
        List<String> cells = new ArrayList<>();
        BitSet quoted = new BitSet();
        BitSet trimmed = new BitSet();
        BitSet emptyStrings = new BitSet();
        if (options.comment != null && startsWith(options.comment)) {
            cell.setLength(0);
            while (!isAtEndOfLine()) {
                cell.append((char) take());
            }
            take();
        } else {
            do {
                readCell(cells, quoted, trimmed, emptyStrings);
            } while (take() == separator);
        }
        if (previous == '\r' && peek() == '\n') {
            take();
        }
        return new TableRow(rowLine, cells, quoted, trimmed, emptyStrings, suspectedDialect);
    }

    /** Whether the comment that was just read could be a row of this width, such as one with the key #fff. */
    boolean commentResemblesRow(int width) {
        return cell.chars().filter(c -> c == separator).count() + 1 == width
                && !cell.toString().matches("(?s)\\p{Punct}+ .*");
    }

    private void readCell(List<String> cells, BitSet quoted, BitSet trimmed, BitSet emptyStrings) throws IOException {
        int index = cells.size();
        if (index == MAX_CELLS) {
            throw InputErrors.at(rowLine, "the row has more than " + MAX_CELLS + " cells", "check --separator");
        }
        cell.setLength(0);
        isNull = false;
        boolean isIndented = skipSpaces();
        boolean isQuoted = peek() == '"' && hasQuotes;
        if (isQuoted) {
            quoted.set(index);
            readQuoted();
        } else if (readUnquoted() || isIndented) {
            trimmed.set(index);
        }
        String text = cell.toString();
        if (text.isEmpty() && (isQuoted || (options.marksNull() && !isNull))) {
            emptyStrings.set(index);
        } else if (options.dialect == null && text.indexOf('\\') >= 0) {
            suspectDialect(text, isQuoted);
        }
        cells.add(options.dialect == Dialect.cqlsh ? Dialect.unescapeCqlsh(text) : text);
    }

    private void suspectDialect(String text, boolean isQuoted) {
        // An unquoted value of cqlsh has quotes, and a backslash before each of them.
        if (style.likelyDialect() == Dialect.cqlsh || (!isQuoted && text.matches("(?!.*(?<!\\\\)\").*\".*"))) {
            suspectedDialect = Dialect.cqlsh;
        } else if (!isQuoted
                && text.equals("\\N")
                && options.nullMarkers.stream().noneMatch(marker -> marker.endsWith(text))) {
            suspectedDialect = Dialect.mysql;
        } else if (options.escape == null
                && !(isQuoted && text.indexOf('"') >= 0) // Only CSV doubles its quotes.
                && TEXT_ESCAPE.matcher(text).find()
                && (separator == '\t' || !WINDOWS_PATH.matcher(text).find())) {
            suspectedDialect = Dialect.postgres;
        }
    }

    /** Returns whether it has removed spaces at the end. */
    private boolean readUnquoted() throws IOException {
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
                isNull = isAtEndOfCell();
                cell.append(isNull ? "" : "N");
                suspectedDialect = isNull || options.dialect == null ? suspectedDialect : Dialect.none;
            } else {
                appendEscaped();
            }
            end = !isExact && (c == ' ' || c == '\t') ? end : cell.length();
        }
        boolean isTrimmed = end < cell.length();
        cell.setLength(end);
        return isTrimmed;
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
                cell.append((char) (c == '"' ? take() : c));
            }
        }
        skipSpaces();
        if (!isAtEndOfCell() && !startsWith("\r\n")) {
            throw unclosedQuote();
        }
    }

    private void appendEscaped() throws IOException {
        boolean escapesAnyCharacter = options.dialect == null || options.marksNull();
        if (peek() == END || !(escapesAnyCharacter || peek() == '"' || peek() == escape)) {
            cell.append((char) escape);
            return;
        }
        int c = take();
        int index = ESCAPED.indexOf(c);
        boolean isKnown = (isMysql ? MYSQL_ESCAPES : POSTGRES_ESCAPES).indexOf(c) >= 0
                || (c == separator && c != '\t')
                || (c == '"' && hasQuotes);
        if (options.dialect == null && Character.isLetterOrDigit(c)) {
            suspectedDialect = Dialect.dsbulk;
        } else if (options.dialect != null && !isKnown && c != escape) {
            suspectedDialect = Dialect.none;
        }
        cell.append(index < 0 ? (char) c : UNESCAPED.charAt(index));
    }

    private CommandFailure unclosedQuote() {
        return InputErrors.at(
                rowLine,
                "a value starts with a double quote, but does not end with one",
                "close the quote and double each quote inside it, or pass --no-quotes to store all quotes");
    }

    private boolean isAtEndOfCell() throws IOException {
        return peek() == separator || isAtEndOfLine();
    }

    private boolean isAtEndOfLine() throws IOException {
        int c = peek();
        return c == '\n' || c == END || (c == '\r' && (!style.keepsCr() || (style.hasCrlf() && startsWith("\r\n"))));
    }

    private boolean startsWith(String text) throws IOException {
        for (int count = 0; count >= 0 && length - position < text.length(); ) {
            System.arraycopy(buffer, position, buffer, 0, length - position);
            length -= position;
            position = 0;
            count = in.read(buffer, length, buffer.length - length);
            length += Math.max(0, count);
        }
        return text.contentEquals(CharBuffer.wrap(buffer, position, Math.min(text.length(), length - position)));
    }

    /** Returns whether there were any. */
    private boolean skipSpaces() throws IOException {
        boolean hasSkipped = false;
        while (!isExact && peek() != separator && (peek() == ' ' || peek() == '\t')) {
            take();
            hasSkipped = true;
        }
        return hasSkipped;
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
        line += (c == '\r' && !style.keepsCr()) || (c == '\n' && (previous != '\r' || style.keepsCr())) ? 1 : 0;
        previous = c;
        return c;
    }
}
