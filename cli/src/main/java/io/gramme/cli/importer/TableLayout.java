package io.gramme.cli.importer;

import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The header and the separator of a CSV or TSV file. The header is the first line that has the key field as a cell
 * with some separator, so titles above it need no option. A line above it that is nearly as wide may be the real
 * header, and the match a value, so that is an error. Without a key field, the header is the first line with a value.
 *
 * @param line 0 if the file has no header, and {@code --columns} has the names
 * @param offset the number of characters before the header
 * @param names the header's cells; empty for a column without a name
 */
record TableLayout(long line, int offset, char separator, List<String> names) {
    static final Pattern LINE_BREAK = Pattern.compile("\r\n?|\n");

    private static final Pattern LINE_FEED = Pattern.compile("\n");
    private static final int MAX_TITLE_LINES = 100;
    private static final Pattern SEPARATOR_LINE = Pattern.compile("(?i)\"?sep=([^\"\r\n])\"?[,;\t]*[\r\n]");

    static TableLayout detect(ImportText text, @Nullable String keyField, TableOptions options) throws IOException {
        boolean preferTabs = text.input().hasExtension("tsv", "tab") || options.marksNull();
        TableLayout layout = detect(text.head(), preferTabs, keyField, options);
        if (options.dialect == Dialect.postgres && options.separator == null && layout.separator != '\t') {
            String problem = "the separator is " + layout.quotedSeparator() + ", but PostgreSQL's text format has tabs";
            throw InputErrors.at(layout.line, problem, "for CSV, pass --exact instead; otherwise, pass --separator");
        }
        return layout;
    }

    /** @param head the start of the text */
    private static TableLayout detect(String head, boolean preferTabs, @Nullable String keyField, TableOptions options)
            throws IOException {
        Matcher separatorLine = SEPARATOR_LINE.matcher(head);
        Character declared = options.separatorChar();
        String separators = declared != null
                ? declared.toString()
                : separatorLine.lookingAt() ? separatorLine.group(1) : preferTabs ? "\t,;|" : ",;\t|";
        TableStyle style = TableStyle.of(head, separators, options);
        int lastLine = options.headerLine == null ? MAX_TITLE_LINES : options.headerLine;
        List<TableLayout> others = new ArrayList<>();
        Matcher lineBreak = (style.keepsCr() ? LINE_FEED : LINE_BREAK).matcher(head);
        for (int line = 1, offset = 0; line <= lastLine; line++, offset = lineBreak.end()) {
            List<TableLayout> matches = new ArrayList<>();
            boolean isComment = options.comment != null && head.startsWith(options.comment, offset);
            lastLine += isComment && options.headerLine == null ? 1 : 0;
            boolean mayBeHeader = !isComment
                    && !continuesRow(head, offset, options)
                    && (options.headerLine == null || line == lastLine);
            for (int i = 0; i < separators.length() && mayBeHeader; i++) {
                char separator = separators.charAt(i);
                List<String> names = firstRow(head.substring(offset), separator, options, style);
                boolean hasKey =
                        keyField != null && names.stream().anyMatch(name -> RecordKeys.refersTo(keyField, name));
                (hasKey ? matches : others).add(new TableLayout(line, offset, separator, names));
            }
            if (keyField != null && !matches.isEmpty()) {
                return only(matches).requireOnlyTitlesAbove(others, keyField);
            }
            if (!lineBreak.find()) {
                break;
            }
        }
        if (!options.columns.isEmpty()) {
            // Reading starts at the line break after sep=.
            int offset = separatorLine.lookingAt() ? separatorLine.end() - 1 : 0;
            List<String> names = options.columns.stream().map(RecordKeys::trim).toList();
            return new TableLayout(0, offset, separatorOf(others, names.size(), options), names);
        }
        if (keyField == null) {
            boolean hasHint = options.headerLine == null && separatorLine.lookingAt();
            return firstOf(
                    others.stream().filter(row -> !hasHint || row.line > 1).toList());
        }
        throw noHeader(keyField, others);
    }

    /** Whether a line begins inside a value. MySQL writes a backslash before such a line break. */
    private static boolean continuesRow(String head, int offset, TableOptions options) {
        int backslashes = 0;
        while (offset - 2 - backslashes >= 0 && head.charAt(offset - 2 - backslashes) == '\\') {
            backslashes++;
        }
        return options.dialect == Dialect.mysql && backslashes % 2 == 1;
    }

    /**
     * The separator with which most lines have a number of columns, provided that no other comes close. MySQL and
     * PostgreSQL write tabs by default, and leave the other separators in values as they are.
     */
    private static char separatorOf(List<TableLayout> rows, int columns, TableOptions options) {
        Map<Character, Long> fittingLines = rows.stream()
                .filter(row -> row.width() > 0 && row.width() <= columns)
                .filter(row -> row.names.size() >= (options.shortRows ? Math.min(2, columns) : columns))
                .collect(Collectors.groupingBy(TableLayout::separator, Collectors.counting()));
        long most = fittingLines.values().stream().max(Long::compare).orElse(0L);
        List<String> candidates = rows.stream()
                .filter(row -> 2 * fittingLines.getOrDefault(row.separator, 0L) > most)
                .map(row -> String.valueOf(row.separator))
                .distinct()
                .toList();
        if (options.marksNull()
                && columns > 1
                && candidates.contains("\t")
                && (candidates.size() == 1 || options.dialect == Dialect.postgres)) {
            return '\t';
        } else if (candidates.isEmpty()) {
            String problem = "--columns names " + columns + " columns, which fits no line" + describeWidest(rows);
            throw InputErrors.at(0, problem, "name each column, or pass --separator or --short-rows");
        } else if (candidates.size() > 1 && columns > 1) {
            throw InputErrors.at(0, "the separator may be any of " + InputErrors.quote(candidates), "pass --separator");
        }
        char separator = candidates.get(0).charAt(0);
        for (TableLayout row : rows) {
            if (row.separator != separator && row.width() > columns && row.countAlike(rows) >= most) {
                String problem = "--columns names " + columns + " columns, but with the separator "
                        + row.quotedSeparator() + " the lines have " + row.names.size();
                throw InputErrors.at(0, problem, "name each column, or pass --separator");
            }
        }
        return separator;
    }

    private long countAlike(List<TableLayout> rows) {
        return rows.stream()
                .filter(row -> row.separator == separator && row.names.size() == names.size())
                .count();
    }

    /** @param rows each line, split with each separator */
    private static TableLayout firstOf(List<TableLayout> rows) {
        long line = rows.stream()
                .filter(row -> row.nameCount() > 0)
                .filter(row -> rows.stream()
                        .noneMatch(split -> split.line == row.line && split.names.size() > 1 && split.nameCount() == 0))
                .findFirst()
                .orElseThrow(() -> new CommandFailure(ExitCodes.ERROR, "found no header", "check --header-line"))
                .line;
        TableLayout header = only(rows.stream()
                .filter(row -> row.line == line && row.nameCount() > 0)
                .toList());
        for (TableLayout row : rows) {
            if (header.nameCount() == 1
                    && row.width() > header.width()
                    && (row.separator == header.separator || header.names.size() == 1)) {
                throw InputErrors.at(
                        line,
                        InputErrors.quote(header.names) + " may be a title, because line " + row.line
                                + " has more columns",
                        "pass --header-line " + row.line + " if the header is " + InputErrors.quote(row.names)
                                + ", or else --header-line " + line);
            }
        }
        return header;
    }

    /** The number of cells up to the last one with a name. */
    int width() {
        int width = names.size();
        while (width > 0 && names.get(width - 1).isEmpty()) {
            width--;
        }
        return width;
    }

    private static TableLayout only(List<TableLayout> matches) {
        List<TableLayout> split =
                matches.stream().filter(layout -> layout.names().size() > 1).toList();
        if (split.size() > 1) {
            throw InputErrors.at(
                    split.get(0).line(),
                    "the separator of the header may be " + split.get(0).quotedSeparator() + " or "
                            + split.get(1).quotedSeparator(),
                    "pass --separator");
        }
        return split.isEmpty() ? matches.get(0) : split.get(0);
    }

    private TableLayout requireOnlyTitlesAbove(List<TableLayout> rows, String keyField) {
        for (TableLayout row : rows) {
            if (row.line < line && row.separator == separator && 3 * row.nameCount() >= 2 * nameCount()) {
                throw InputErrors.at(
                        row.line,
                        "the header has no column " + InputErrors.quote(keyField) + "; it has "
                                + InputErrors.quote(row.names),
                        "pass one of these names as --key-field, or --header-line " + line + " if the header is "
                                + InputErrors.quote(names));
            }
        }
        return this;
    }

    private long nameCount() {
        return names.stream().filter(name -> !name.isEmpty()).count();
    }

    private static String describeWidest(List<TableLayout> rows) {
        return rows.stream()
                .max(Comparator.comparingLong(TableLayout::nameCount))
                .map(row -> "; line " + row.line() + " has " + InputErrors.quote(row.names()))
                .orElse("");
    }

    private static CommandFailure noHeader(String keyField, List<TableLayout> rows) {
        return new CommandFailure(
                ExitCodes.ERROR,
                "found no header with the column " + InputErrors.quote(keyField) + describeWidest(rows),
                "pass a column's name as --key-field; if the header was not recognized, pass --separator or"
                        + " --header-line");
    }

    private static List<String> firstRow(String text, char separator, TableOptions options, TableStyle style)
            throws IOException {
        try {
            TableRow row = new CsvRows(new StringReader(text), 1, separator, options, style).next();
            return row == null
                    ? List.of()
                    : row.cells().stream().map(RecordKeys::trim).toList();
        } catch (CommandFailure notARow) {
            return List.of();
        }
    }

    String source() {
        return line == 0 ? "--columns" : "line " + line;
    }

    String quotedSeparator() {
        return InputErrors.quote(String.valueOf(separator));
    }
}
