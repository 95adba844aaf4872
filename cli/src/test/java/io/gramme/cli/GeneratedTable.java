package io.gramme.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.dataformat.csv.CsvFactory;
import io.gramme.cli.InProcessCli.Result;
import java.io.IOException;
import java.io.OutputStream;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;

/**
 * Imports a seeded table into real nodes, and compares its export, finds and counts with a list of the rows. The
 * export is read by Jackson, which shares no code with the import's parser.
 */
final class GeneratedTable {
    private static final List<String> HEADER = List.of("id", "n", "city", "day", "note");
    private static final List<String> CITIES = List.of("Gent", "gent", "Genève", "NA", "St. Louis, MO", "東京");
    private static final List<String> PIECES = List.of(
            "a", "é", "😀", " ", "\"", ",", ";", "|", "\t", "\n", "\r\n", "\\", "=", "-", "@", "'", "\033", "\ufdd0");

    /** @param n empty if it is missing */
    private record Row(String id, String n, String city, LocalDate day, String note) {}

    private final long seed;
    private final Random random;
    private final String endpoint;
    private final Path dir;
    private final String bucket;
    private final List<Row> rows;

    GeneratedTable(long seed, String endpoint, Path dir) {
        this.seed = seed;
        this.random = new Random(seed * 0x9e3779b97f4a7c15L);
        this.endpoint = endpoint;
        this.dir = dir;
        this.bucket = "table-" + seed;
        this.rows = IntStream.range(0, 30 + random.nextInt(90))
                .mapToObj(this::randomRow)
                .toList();
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private String randomNumber() {
        return BigDecimal.valueOf(random.nextInt(2_000) - 1_000, random.nextInt(3))
                .add(new BigDecimal(pick(List.of("0", "0", "0", "12345678901234567890"))))
                .toPlainString();
    }

    private Row randomRow(int number) {
        return new Row(
                "k" + number,
                random.nextInt(5) == 0 ? "" : randomNumber(),
                pick(CITIES),
                LocalDate.of(1999, 1, 1).plusDays(random.nextInt(800)),
                Stream.generate(() -> pick(PIECES)).limit(random.nextInt(6)).collect(Collectors.joining()));
    }

    void check() throws IOException {
        load();
        List<List<String>> exported = readCsv(run("export", bucket, "--records=csv"));
        assertThat(exported.get(0)).isEqualTo(HEADER);
        assertThat(exported.subList(1, exported.size()))
                .as(replay())
                .containsExactlyInAnyOrderElementsOf(rows.stream()
                        .map(row -> List.of(row.id, row.n, row.city, row.day.toString(), protect(row.note)))
                        .toList());
        run("index", "create", bucket, "by-n", "/n");
        run("index", "create", bucket, "by-city", "/city", "/day");
        for (int i = 0; i < 2; i++) {
            BigDecimal from = new BigDecimal(randomNumber());
            checkFind(
                    row -> !row.n.isEmpty() && new BigDecimal(row.n).compareTo(from) >= 0,
                    Comparator.comparing(row -> new BigDecimal(row.n)),
                    "by-n",
                    "--from=" + from);
            Row other = pick(rows);
            checkFind(
                    row -> row.city.equals(other.city) && row.day.isBefore(other.day),
                    Comparator.comparing(Row::day),
                    "by-city",
                    other.city,
                    "--to=" + other.day);
        }
    }

    private static String protect(String text) {
        String start = text.matches("(?s)([\t\r\n]|\\s*[-=+@]).*") ? "'" : "";
        return start + text.replaceAll("([;\r\n])([ \t]*[-=+@])", "$1'$2");
    }

    private void load() throws IOException {
        String separator = pick(List.of(",", ";", "\t", "|"));
        String lineEnd = pick(List.of("\n", "\r\n"));
        boolean hasEscapes = random.nextBoolean();
        StringBuilder text = new StringBuilder(String.join(separator, HEADER) + lineEnd);
        for (Row row : rows) {
            String day = row.day.getDayOfMonth() + "/" + row.day.getMonthValue() + "/" + row.day.getYear();
            String note = hasEscapes ? row.note.replaceAll("[\"\\\\]", "\\\\$0") : row.note.replace("\"", "\"\"");
            text.append(String.join(
                            separator,
                            row.id,
                            row.n.isEmpty() ? "NA" : row.n,
                            '"' + row.city + '"',
                            day,
                            '"' + note + '"'))
                    .append(lineEnd);
        }
        Path file = dir.resolve(bucket);
        try (OutputStream plain = Files.newOutputStream(file);
                OutputStream out = random.nextBoolean() ? new GZIPOutputStream(plain) : plain) {
            out.write(text.toString().getBytes(UTF_8));
        }
        List<String> args = new ArrayList<>(List.of("import", file.toString(), "--bucket", bucket, "--key-field=id"));
        args.addAll(List.of("--null=n=NA", "--type=day=date:d/M/yyyy", "--type=note=text"));
        args.addAll(hasEscapes ? List.of("--escape=\\") : List.of());
        run(args.toArray(String[]::new));
    }

    private void checkFind(Predicate<Row> matches, Comparator<Row> order, String... query) {
        List<String> expected = rows.stream()
                .filter(matches)
                .sorted(order.thenComparing(Row::id))
                .map(Row::id)
                .toList();
        assertThat(find(query, "--all", "--keys-only").lines()).as(replay()).containsExactlyElementsOf(expected);
        assertThat(find(query, "--count").strip()).as(replay()).isEqualTo(Integer.toString(expected.size()));
    }

    private String find(String[] query, String... options) {
        return run(Stream.of(new String[] {"find", bucket}, query, options)
                .flatMap(Stream::of)
                .toArray(String[]::new));
    }

    private static List<List<String>> readCsv(String text) throws IOException {
        List<List<String>> table = new ArrayList<>();
        try (JsonParser in = new CsvFactory().createParser(text)) {
            while (in.nextToken() != null) {
                List<String> cells = new ArrayList<>();
                while (in.nextToken() == JsonToken.VALUE_STRING) {
                    cells.add(in.getText());
                }
                table.add(cells);
            }
        }
        return table;
    }

    private String replay() {
        return "replay with -Dgramme.tables.seed=" + seed;
    }

    private String run(String... args) {
        List<String> allArgs = new ArrayList<>(List.of(args));
        allArgs.addAll(List.of("-e", endpoint));
        Result result = InProcessCli.run(allArgs);
        assertThat(result.code()).as("%s; %s", result, replay()).isZero();
        return result.out();
    }
}
