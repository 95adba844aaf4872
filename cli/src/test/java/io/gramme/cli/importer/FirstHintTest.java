package io.gramme.cli.importer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.InProcessCli;
import io.gramme.cli.InProcessCli.Result;
import io.gramme.cli.output.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Writes seeded tables as other programs do, adds the first option that import suggests until it has no objection, and
 * compares every cell. The columns NAME and FIELD are named after the placeholders in the hints.
 */
@Tag("full")
class FirstHintTest {
    private static final int SEEDS = Integer.getInteger("gramme.hints.seeds", 8);
    private static final int MAX_HINTS = 3;
    private static final List<String> HEADER = List.of("NAME", "id", "FIELD", "size", "note");
    private static final List<String> PIECES =
            List.of("a", "ü", "東", "\"", ",", ";", "\\", "\\n", "\\b", "\n", "\t", "x y", "\033");
    private static final Pattern OPTION = Pattern.compile("(--[a-z-]+)(?: '([^']*)'| ([^ ;]*[^ ;,]))?");

    /** Stands for the byte of é in Windows-1252. */
    private static final char STRAY_BYTE = '\1';

    enum Source {
        NO_HEADER,
        NO_HEADER_WITH_ROW_NUMBERS,
        ROW_NAMES,
        SHORT_ROWS,
        KEY_NAMED_TOTAL,
        CATEGORY_AMONG_NUMBERS,
        CATEGORY_IN_A_DECLARED_COLUMN,
        MIXED_ENCODINGS,
        DSBULK,
        CQLSH,
        MYSQL,
        NESTED_ARRAY,
        OBJECT_OF_RECORDS,
        DYNAMODB_WITH_SORT_KEY
    }

    @TempDir
    Path dir;

    private Random random = new Random(0);
    private final List<Map<String, String>> rows = new ArrayList<>();

    @ParameterizedTest
    @EnumSource
    void theFirstHintKeepsEveryCell(Source source) throws IOException {
        for (int seed = 1; seed <= SEEDS; seed++) {
            random = new Random(seed * 0x9e3779b97f4a7c15L);
            generateRows();
            String text = write(source);
            byte[] bytes = text.getBytes(UTF_8);
            for (int i = 0; i < bytes.length; i++) {
                bytes[i] = bytes[i] == STRAY_BYTE ? (byte) 0xe9 : bytes[i];
            }
            List<String> args = new ArrayList<>(
                    List.of("import", Files.write(dir.resolve("data"), bytes).toString(), "--bucket=b", "--dry-run"));
            args.addAll(List.of("-o", "json"));
            args.add(source == Source.NO_HEADER_WITH_ROW_NUMBERS ? "--row-numbers" : "--key-field=id");
            args.addAll(source == Source.CATEGORY_IN_A_DECLARED_COLUMN ? List.of("--type=size=number") : List.of());

            Result result = followHints(args);

            assertThat(cellsOf(result))
                    .as("seed %d: %s%n%s%n%s", seed, args, text, result.err())
                    .isEqualTo(rows);
        }
    }

    private static Result followHints(List<String> args) {
        for (int hints = 0; ; hints++) {
            Result result = InProcessCli.run(args);
            String advice = result.err()
                    .lines()
                    .filter(line -> line.startsWith("! ") || line.startsWith("next: "))
                    .findFirst()
                    .orElse("");
            Matcher option = OPTION.matcher(advice);
            if (!option.find() || hints == MAX_HINTS) {
                assertThat(hints).as("the file needs a hint").isPositive();
                assertThat(advice).as("%s", args).isEmpty();
                return result;
            }
            int end;
            do {
                args.add(toArgument(option.group(1), option.group(option.group(2) == null ? 3 : 2)));
                end = option.end();
            } while (option.find() && option.start() == end + 1);
        }
    }

    private static String toArgument(String option, String nextWord) {
        return switch (option) {
            case "--short-rows", "--row-numbers" -> option;
            case "--columns" -> "--columns=" + String.join(",", HEADER);
            default -> option + "=" + nextWord;
        };
    }

    private static List<Map<String, String>> cellsOf(Result result) throws IOException {
        List<Map<String, String>> records = new ArrayList<>();
        for (JsonNode record : Json.read(result.out()).path("first")) {
            Map<String, String> cells = new LinkedHashMap<>();
            Json.read(record.path("preview").asText())
                    .forEachEntry((name, value) -> cells.put(name, value.isNull() ? "" : value.asText()));
            records.add(cells);
        }
        return records;
    }

    /** A dry run shows at most ten records. */
    private void generateRows() {
        rows.clear();
        for (int i = 5 + random.nextInt(6); i > 0; i--) {
            Map<String, String> row = new LinkedHashMap<>();
            row.put("NAME", pick(List.of("Alder", "Birch", "Cedar", "Küsten-Tanne")));
            row.put("id", "k" + i);
            row.put("FIELD", "2024-05-" + (10 + i));
            row.put("size", Integer.toString(random.nextInt(500)));
            String middle =
                    Stream.generate(() -> pick(PIECES)).limit(random.nextInt(5)).collect(Collectors.joining());
            row.put("note", "<" + middle + ">");
            rows.add(row);
        }
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private Map<String, String> innerRow() {
        return pick(rows.subList(1, rows.size() - 1));
    }

    private String write(Source source) {
        String separator = pick(List.of(",", ";", "|"));
        String header = String.join(separator, HEADER) + "\n";
        UnaryOperator<String> quote = cell -> cell.startsWith("<") ? '"' + cell.replace("\"", "\"\"") + '"' : cell;
        switch (source) {
            case NO_HEADER, NO_HEADER_WITH_ROW_NUMBERS -> header = "";
            case ROW_NAMES -> header = header.substring("NAME".length());
            case SHORT_ROWS -> {
                rows.stream().filter(row -> random.nextBoolean()).forEach(row -> row.put("note", ""));
                innerRow().put("note", "");
                return header + lines(separator, quote, "\n").replace(separator + "\n", "\n");
            }
            case KEY_NAMED_TOTAL -> innerRow().put("id", "Total");
            case CATEGORY_AMONG_NUMBERS, CATEGORY_IN_A_DECLARED_COLUMN ->
                innerRow().put("size", "Giant");
            case MIXED_ENCODINGS -> {
                rows.get(0).put("NAME", "Küsten-Tanne");
                innerRow().put("NAME", "Févier");
                return header + lines(separator, quote, "\n").replace('é', STRAY_BYTE);
            }
            case DSBULK, CQLSH, MYSQL -> {
                return writeWithBackslashes(source);
            }
            default -> {
                return writeJson(source);
            }
        }
        return header + lines(separator, quote, "\n");
    }

    private String writeWithBackslashes(Source source) {
        String header = String.join(",", HEADER);
        UnaryOperator<String> escape = cell -> cell.replaceAll("[\\\\\"]", "\\\\$0");
        if (source == Source.CQLSH) {
            innerRow().put("note", pick(List.of("<\"a\", b>", "<\"a\">", "<a\nb>")));
            UnaryOperator<String> format = cell -> escape.apply(cell.replace("\\", "\\\\")
                    .replace("\n", "\\n")
                    .replace("\t", "\\t")
                    .replace("\033", "\\x1b"));
            return header + "\r\n"
                    + lines(
                            ",",
                            cell -> cell.contains(",") ? '"' + format.apply(cell) + '"' : format.apply(cell),
                            "\r\n");
        }
        rows.get(0).put("note", "<\"a\", b>");
        if (source == Source.MYSQL) {
            innerRow().put("NAME", "");
            return header + "\n" + lines(",", cell -> cell.isEmpty() ? "\\N" : '"' + escape.apply(cell) + '"', "\n");
        }
        innerRow().put("NAME", "D:\\trees\\new\\birch");
        return header + "\n"
                + lines(",", cell -> cell.matches("(?s).*[,\n].*") ? '"' + escape.apply(cell) + '"' : cell, "\n");
    }

    private String lines(String separator, UnaryOperator<String> writeCell, String lineEnd) {
        return join(row -> row.values().stream().map(writeCell).collect(Collectors.joining(separator)) + lineEnd, "");
    }

    private String writeJson(Source source) {
        if (source == Source.NESTED_ARRAY) {
            return "{\"took\":3,\"page\":{\"sizes\":[1],\"rows\":" + Json.of(rows) + "}}";
        } else if (source == Source.OBJECT_OF_RECORDS) {
            String members = join(
                    row -> Json.of(row.get("id")) + ":"
                            + Json.of(row).toString().replaceFirst("\"id\":\"\\w+\",", ""),
                    ",\n");
            return random.nextBoolean() ? "{" + members + "}" : "{\"version\":2,\"trees\":{" + members + "}}";
        }
        innerRow().put("id", rows.get(0).get("id"));
        return join(
                row -> {
                    Map<String, Object> item = new LinkedHashMap<>();
                    row.forEach((name, cell) -> item.put(name, Map.of("S", cell)));
                    return Json.of(Map.of("Item", item)).toString();
                },
                "\n");
    }

    private String join(Function<Map<String, String>, String> writeRow, String delimiter) {
        return rows.stream().map(writeRow).collect(Collectors.joining(delimiter));
    }
}
