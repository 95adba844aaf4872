package io.gramme.cli.importer;

import io.gramme.cli.command.CommandFailure;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that settle how a CSV or TSV file is read. */
final class TableOptions {
    @Option(
            names = "--type",
            paramLabel = "COLUMN=TYPE",
            description = "Sets a column's type: text, number, decimal-comma (1.234,5) or boolean. Repeatable.")
    Map<String, String> types = new LinkedHashMap<>();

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

    @Option(names = "--short-rows", description = "Accepts rows that omit their last columns.")
    boolean shortRows;

    @Option(names = "--no-quotes", description = "Reads double quotes as ordinary characters.")
    boolean noQuotes;

    /** The name of an option that is set, or {@code null} if none is. */
    @Nullable
    String anyOption() {
        Map<String, Boolean> options = new LinkedHashMap<>();
        options.put("--type", !types.isEmpty());
        options.put("--separator", separator != null);
        options.put("--header-line", headerLine != null);
        options.put("--skip-line", !skippedLines.isEmpty());
        options.put("--short-rows", shortRows);
        options.put("--no-quotes", noQuotes);
        options.values().removeIf(isSet -> !isSet);
        return options.keySet().stream().findFirst().orElse(null);
    }

    void validate() {
        types.values().forEach(ColumnType::named);
        separatorChar();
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

    /** Identifies the options in a checkpoint. */
    String fingerprint() {
        return types + " " + separator + " " + headerLine + " " + new TreeSet<>(skippedLines) + " " + noQuotes;
    }
}
