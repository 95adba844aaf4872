package io.gramme.cli.importer;

import io.gramme.cli.command.CommandFailure;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that settle how a CSV or TSV file is read. */
final class TableOptions implements Cloneable {
    private static final int MAX_COMMENT_CHARS = 100;

    @Option(
            names = "--columns",
            paramLabel = "NAME",
            split = ",",
            description = "The column names, separated by commas, of a file without a header.")
    List<String> columns = new ArrayList<>();

    @Option(
            names = "--type",
            paramLabel = "COLUMN=TYPE",
            description =
                    "Sets a column's type: text, boolean, number, decimal-comma (1.234,5), amount[:comma], percent[:comma] or"
                            + " date[:FORMAT[@YEAR]], where YEAR is the first that yy can mean. Repeatable.")
    List<String> typeOptions = new ArrayList<>();

    @Option(
            names = "--null",
            paramLabel = "[COLUMN=]TEXT",
            description = "Reads cells with this text, such as NA, as null, except in keys. Repeatable.")
    List<String> nullMarkers = new ArrayList<>();

    @Option(
            names = "--exact",
            description = "Keeps the spaces around values, empty strings in quotes, and rows of nulls.")
    boolean exact;

    @Option(
            names = "--quoted-text",
            description = "Reads every cell in quotes as text, even a number or an empty cell.")
    boolean quotedText;

    @Option(
            names = "--rename",
            paramLabel = "COLUMN=NAME",
            description = "Renames the column with this name, or at this position from 1. Repeatable.")
    Map<String, String> newNames = new LinkedHashMap<>();

    @Option(
            names = "--skip-column",
            paramLabel = "COLUMN",
            description = "Ignores the column with this name, or at this position from 1. Repeatable.")
    List<String> skippedColumns = new ArrayList<>();

    @Option(
            names = "--dialect",
            paramLabel = "SOURCE",
            description =
                    "Reads a file exactly as postgres (COPY in text format), mysql, cqlsh or dsbulk wrote it. With none,"
                            + " the default, backslashes are text.")
    @Nullable
    Dialect dialect;

    @Option(
            names = "--escape",
            paramLabel = "CHAR",
            description = "The character before a quote, separator, n or t in a value (default: that of --dialect).")
    @Nullable
    Character escape;

    @Option(
            names = "--separator",
            paramLabel = "CHAR",
            description = "The character between columns, or tab (default: detected in the header).")
    @Nullable
    String separator;

    @Option(
            names = "--header-line",
            paramLabel = "N",
            description = "The line with the column names (default: the first that names the key field).")
    @Nullable
    Integer headerLine;

    @Option(
            names = "--skip-line",
            paramLabel = "N",
            split = ",",
            description = "Ignores the rows at these lines, such as units or totals.")
    Set<Long> skippedLines = new TreeSet<>();

    @Option(names = "--comment", paramLabel = "TEXT", description = "Ignores the lines that start with this text.")
    @Nullable
    String comment;

    @Option(names = "--short-rows", description = "Accepts rows that omit their last columns.")
    boolean shortRows;

    @Option(names = "--no-quotes", description = "Reads double quotes as ordinary characters.")
    boolean noQuotes;

    /** Whether a program wrote the file, so that it has neither padding nor thousands separators. */
    boolean hasProgramDialect() {
        return dialect != null && dialect != Dialect.none;
    }

    /** The character that escapes the next one, or {@code null} if there is none. */
    @Nullable
    Character escapeChar() {
        return escape == null && hasProgramDialect() ? Character.valueOf('\\') : escape;
    }

    /** Whether the dialect has a marker for null, so that an empty cell is an empty string. */
    boolean marksNull() {
        return dialect == Dialect.mysql || dialect == Dialect.postgres;
    }

    /** Whether a marker of --null must be without quotes, and takes the place of the empty cell, as in PostgreSQL's CSV. */
    boolean hasExactMarkers() {
        return exact && escapeChar() == null;
    }

    boolean isExact() {
        return exact || hasProgramDialect();
    }

    /** A copy with a change, for the trial of a hint. */
    TableOptions with(Consumer<TableOptions> change) {
        try {
            TableOptions copy = (TableOptions) clone();
            change.accept(copy);
            return copy;
        } catch (CloneNotSupportedException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    /** The declared types by column. A column's name may contain an equals sign. */
    Map<String, ColumnType> types() {
        Map<String, ColumnType> types = new LinkedHashMap<>();
        for (String option : typeOptions) {
            int equals = option.lastIndexOf('=');
            if (equals < 0) {
                throw CommandFailure.usage("--type " + option + " names no column; write --type COLUMN=TYPE");
            }
            types.put(option.substring(0, equals), ColumnType.named(option.substring(equals + 1)));
        }
        return types;
    }

    void validate() {
        types();
        Character separatorChar = separatorChar();
        if (escape != null && (escape == '"' || escape.equals(separatorChar))) {
            throw CommandFailure.usage(
                    "--escape must differ from the quote and the separator; doubled quotes need no option");
        }
        if (comment != null && !comment.matches("[^\r\n]{1," + MAX_COMMENT_CHARS + "}")) {
            throw CommandFailure.usage(
                    "--comment is " + InputErrors.quote(comment) + "; pass the start of a comment, such as '#'");
        }
        if (headerLine != null && !columns.isEmpty()) {
            throw CommandFailure.usage("--columns and --header-line contradict each other; pass only one of them");
        }
        if (newNames.values().stream().anyMatch(String::isBlank)) {
            throw CommandFailure.usage("--rename needs a name after =; to ignore a column, pass --skip-column");
        }
        if (headerLine != null && headerLine < 1) {
            throw CommandFailure.usage("--header-line is " + headerLine + ", but the first line is 1");
        }
    }

    @Nullable
    Character separatorChar() {
        if (separator == null) {
            return null;
        }
        if (separator.equalsIgnoreCase("tab") || separator.equals("\\t")) {
            return '\t';
        }
        if (!separator.matches("[^\"\r\n]") || separator.length() != 1) {
            throw CommandFailure.usage(
                    "--separator is " + InputErrors.quote(separator) + "; pass one character, such as ';', or tab");
        }
        return separator.charAt(0);
    }
}
