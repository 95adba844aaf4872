package io.gramme.cli.importer;

import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.output.Console;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the hints that change how a table is split into rows. It reads the whole file with an option to try it. */
record TableHints(ImportText text, RecordKeys keys, TableOptions options) {
    static final String COMMENT_ADVICE = "pass --comment '#' to ignore the lines that start with #";
    static final String CR_ADVICE = "pass --exact if the carriage returns belong to the values";

    private static final String BATCH_MODE_ADVICE =
            "--dialect mysql --null NULL --no-quotes for the output of mysql -B, or ";
    private static final String NULL_ADVICE = "; for CSV that only writes \\N for null, pass --exact --null '\\N'";
    private static final Pattern COMMENT = Pattern.compile("(?m)^#( |#|$)");

    /** A header whose first column is named #. */
    private static final Pattern NUMBER_COLUMN = Pattern.compile("(?m)^#[,;|]");

    /** The advice for the first dialect that explains every row and escape, or {@code null} if there is none. */
    @Nullable
    String dialectAdvice(TableLayout layout, @Nullable Dialect suspected) throws IOException {
        if (options.dialect != null) {
            return null;
        }
        Dialect likely = Dialect.guess(text.head());
        Stream<Dialect> candidates = Stream.of(
                likely == Dialect.cqlsh ? likely : Dialect.postgres,
                layout.separator() == '\t' ? Dialect.mysql : Dialect.postgres,
                Objects.requireNonNullElse(suspected, likely),
                Dialect.mysql);
        for (Dialect dialect : candidates.distinct().toList()) {
            TableFormat table = readWith(copy -> copy.dialect = dialect);
            if (table != null && table.analysis.suspectedDialect == null) {
                boolean isBatchMode =
                        layout.separator() == '\t' && likely != Dialect.mysql && table.analysis.hasMarker("NULL");
                return "pass " + (isBatchMode ? BATCH_MODE_ADVICE : "") + dialect.advice()
                        + (likely == Dialect.mysql && layout.separator() != '\t' ? NULL_ADVICE : "");
            }
        }
        return null;
    }

    boolean failsDueToCr() throws IOException {
        return !options.isExact()
                && text.head().matches("(?s).*\r[^\n].*")
                && readWith(copy -> copy.exact = true) != null;
    }

    /**
     * The advice that makes the file valid by ignoring comments but no records, or {@code null} if there is none. Short
     * rows are left to a later hint.
     */
    @Nullable
    String commentAdvice() throws IOException {
        if (options.comment != null || !COMMENT.matcher(text.head()).find()) {
            return null;
        }
        for (String start : NUMBER_COLUMN.matcher(text.head()).find() ? List.of("# ") : List.of("#", "# ")) {
            Consumer<TableOptions> ignoreComments = copy -> copy.comment = start;
            TableFormat table = readWith(ignoreComments);
            if (table == null) {
                table = readWith(ignoreComments.andThen(copy -> copy.shortRows = true));
                boolean needsComment =
                        table != null && (table.analysis.hasComment || readWith(copy -> copy.shortRows = true) == null);
                table = needsComment ? table : null;
            }
            if (table != null && !table.analysis.ignoresRecords()) {
                return start.equals("#")
                        ? COMMENT_ADVICE
                        : "pass --comment '# ' to ignore the lines that start with # and a space";
            }
        }
        return null;
    }

    /** Returns {@code null} if the table is invalid with this change of the options. */
    private @Nullable TableFormat readWith(Consumer<TableOptions> change) throws IOException {
        PrintStream nowhere = new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
        Console silent =
                new Console(nowhere, nowhere, () -> new Console.Options(Console.Format.table, true, false, true));
        try {
            return TableFormat.analyze(text, keys, options.with(change), silent);
        } catch (CommandFailure invalid) {
            return null;
        }
    }
}
