package io.gramme.cli.data;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.PrintableName;
import io.gramme.cli.api.QueryStringBuilder;
import io.gramme.cli.command.ArgumentBytes;
import io.gramme.cli.command.ShellQuoting;
import io.gramme.cli.output.Json;
import io.gramme.cli.output.TextTable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Queries a secondary index. */
@Command(
        name = "find",
        description = {
            "Finds keys and items by the fields of an index, in the order of those fields.",
            "A value or bound is a JSON number, boolean, null or quoted string if it parses as one, and otherwise a"
                    + " string: 9000 is a number, and '\"9000\"' a string. The table shows each row's first sibling."
        })
public final class FindCommand implements Runnable {
    private static final Pattern NUMBER = Pattern.compile("-?(0|[1-9][0-9]*)(\\.[0-9]+)?([eE][+-]?[0-9]+)?");
    private static final Pattern NON_STRING = Pattern.compile("true|false|null|" + NUMBER.pattern());

    private final CliContext cli;

    @Parameters(index = "0", paramLabel = "BUCKET", description = "The bucket.")
    String bucket = "";

    @Parameters(index = "1", paramLabel = "INDEX", description = "The index.")
    String index = "";

    @Parameters(index = "2..*", paramLabel = "VALUE", description = "Values of the index's leading fields.")
    List<String> values = new ArrayList<>();

    @Option(
            names = "--prefix",
            paramLabel = "TEXT",
            preprocessor = AttachedValue.class,
            description = "Selects the strings with this prefix in the next field.")
    @Nullable
    String prefix;

    @Option(
            names = "--from",
            paramLabel = "VALUE",
            preprocessor = AttachedValue.class,
            description = "Lower bound of the next field (inclusive).")
    @Nullable
    String from;

    @Option(
            names = "--to",
            paramLabel = "VALUE",
            preprocessor = AttachedValue.class,
            description = "Upper bound of the next field (exclusive).")
    @Nullable
    String to;

    @Option(names = "--count", description = "Prints only the number of rows. It reads each of them.")
    boolean count;

    @Mixin
    OrderedQuery options = new OrderedQuery();

    private boolean siblingsHidden;

    public FindCommand(CliContext cli) {
        this.cli = cli;
    }

    @Override
    public void run() {
        ObjectNode document = Json.object();
        JsonNames.put(document, "bucket", bucket);
        document.put("index", index);
        if (count) {
            printCount(document);
            return;
        }
        String nextCursor = options.print(cli, document, "rows", this::fetchPage, this::formatRows);
        if (siblingsHidden) {
            cli.console()
                    .warn("some rows have siblings from concurrent writes, and the value shown may not be the one that"
                            + " matches; gramme get shows them all, and gramme resolve keeps one");
        }
        if (nextCursor != null) {
            cli.console().suggestNext(formatCommand() + ShellQuoting.formatOption("--cursor", nextCursor));
        } else if (options.foundNothing()) {
            explainNoRows();
        }
    }

    private void printCount(ObjectNode document) {
        long rows = options.count("rows", this::fetchPage);
        cli.console().document(document.put("count", rows), () -> rows + "\n");
        if (rows == 0) {
            explainNoRows();
        }
    }

    private QueryStringBuilder condition() {
        String equalTo = values.stream().map(FindCommand::toScalar).collect(Collectors.joining(",", "[", "]"));
        return new QueryStringBuilder()
                .add("eq", values.isEmpty() ? null : equalTo)
                .add("prefix", prefix)
                .add("from", from == null ? null : toScalar(from))
                .add("to", to == null ? null : toScalar(to));
    }

    private CliResponse fetchPage(long limit, @Nullable String pageCursor) {
        CliResponse response = Pager.fetch(
                cli,
                IndexCommand.path("/v1/find/", bucket, index) + options.query(cli, condition(), limit, pageCursor));
        if (response.status() == 400 && from != null && to != null) {
            explainBounds(from, to);
        }
        return IndexCommand.requireSuccess(response, bucket);
    }

    /** Returns the JSON of an argument. A number keeps its digits. */
    private static String toScalar(String argument) {
        try {
            if (NON_STRING.matcher(argument).matches()
                    || (argument.startsWith("\"") && Json.readStrict(argument).isTextual())) {
                return argument;
            }
        } catch (IOException notJson) {
            // The quote is part of the string.
        }
        return Json.compact(Json.of(argument));
    }

    /** Suggests other quotes only if they find a row: a postal code may be stored as a number or as a string. */
    private void explainNoRows() {
        cli.console().note("no rows match");
        if (from != null && from.equals(to)) {
            explainBounds(from, from);
            return;
        }
        IndexProbe probe = new IndexProbe(cli, bucket, index);
        JsonNode sample = probe.check();
        boolean holdsText = sample.valueStream()
                .anyMatch(row -> row.at("/term/" + values.size()).isTextual());
        boolean hasNumericBound = Stream.of(from, to)
                .anyMatch(bound -> bound != null && NUMBER.matcher(bound).matches());
        // Each step of this Gray code requotes one field, so the loop tries every combination of at most three.
        Set<String> tried = new HashSet<>(Set.of(condition().toString()));
        for (int step = 1; !sample.isEmpty() && step < 2 << values.size(); step++) {
            requote(Integer.numberOfTrailingZeros(step));
            if (tried.add(condition().toString())
                    && probe.find(condition()).path("rows").has(0)) {
                cli.console()
                        .note("rows match with other quotes: 1 is a number, '\"1\"' a string; a prefix needs none");
                cli.console().suggestNext(formatCommand());
                return;
            }
        }
        if (prefix != null && !sample.isEmpty() && !holdsText) {
            cli.console().note("a prefix matches only strings");
        } else if (hasNumericBound && holdsText) {
            cli.console().warn("the field holds text, which a range of numbers does not match");
            cli.console()
                    .note(
                            "quoted bounds compare text by character, so \"25\" lies between \"100\" and \"500\"; that suits"
                                    + " only ISO dates and codes of one length");
            cli.console()
                    .note("to compare numbers, store numbers: import the file with --replace and --type COLUMN=number,"
                            + " and with --null NA if NA marks a missing value");
        }
    }

    /** Bounds only lose their quotes, because the order of text is not that of the numbers in it. */
    private void requote(int field) {
        if (field < values.size()) {
            values.set(field, toggleQuotes(values.get(field)));
        } else {
            prefix = prefix == null ? null : unquote(prefix);
            from = from == null ? null : toUnquoted(from);
            to = to == null ? null : toUnquoted(to);
        }
    }

    private static String toUnquoted(String bound) {
        return NON_STRING.matcher(bound).matches() ? bound : toggleQuotes(bound);
    }

    private void explainBounds(String lower, String upper) {
        boolean lowerIsString = !NON_STRING.matcher(lower).matches();
        if (lower.equals(upper)) {
            cli.console().note("--to is exclusive; to find one value, pass it without --from and --to");
        } else if (lowerIsString == NON_STRING.matcher(upper).matches()) {
            String text = lowerIsString ? upper : lower;
            cli.console().note(text + " was not read as a string; if the field holds strings, pass '\"" + text + "\"'");
        }
    }

    private static String toggleQuotes(String argument) {
        String bare = unquote(argument);
        return !NON_STRING.matcher(bare).matches() ? argument : bare.equals(argument) ? '"' + bare + '"' : bare;
    }

    private static String unquote(String argument) {
        return argument.replaceFirst("^\"(.*)\"$", "$1");
    }

    private String formatCommand() {
        return "gramme find " + quote(bucket) + " " + index
                + values.stream().map(value -> " " + quote(asArgument(value))).collect(Collectors.joining())
                + (prefix == null ? "" : PrintableName.escapeControls(ShellQuoting.formatOption("--prefix", prefix)))
                + (from == null ? "" : ShellQuoting.formatOption("--from", asArgument(from)))
                + (to == null ? "" : ShellQuoting.formatOption("--to", asArgument(to)))
                + (count ? " --count" : "")
                + options.toCliArguments();
    }

    /** Uses the JSON form of a value that resembles an option or has control characters. */
    private static String asArgument(String value) {
        return value.startsWith("-") || !PrintableName.text(value).equals(value)
                ? PrintableName.escapeControls(toScalar(value))
                : value;
    }

    /** Quotes as for an option's value, which also protects brackets and a tilde. */
    private static String quote(String word) {
        return PrintableName.escapeControls(ShellQuoting.formatOption("", word).substring(2));
    }

    private String formatRows(ArrayNode rows) {
        if (options.keysOnly || rows.isEmpty()) {
            return rows.valueStream().map(row -> formatName(row, "\t") + "\n").collect(Collectors.joining());
        }
        siblingsHidden |=
                rows.valueStream().anyMatch(row -> row.path("siblings").size() > 1);
        TextTable table = new TextTable("KEY", "TERM", "SIBLINGS", "VALUE");
        rows.forEach(row -> table.row(
                formatName(row, " --sort "),
                PrintableName.escapeControls(String.join(" ", Json.list(row.path("term"), Json::compact))),
                row.path("siblings").size(),
                PrintableName.escapeControls(EntryText.formatFirstValue(row))));
        return options.text(table);
    }

    private static String formatName(JsonNode row, String beforeSort) {
        String key = String.valueOf(JsonNames.get(row, "key"));
        return (ArgumentBytes.isPrintable(key) ? key : "base64:" + ArgumentBytes.toBase64(key))
                + (JsonNames.has(row, "sort") ? beforeSort + EntryText.formatSortKey(row) : "");
    }
}
