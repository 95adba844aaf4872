package io.gramme.cli.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.cli.FakeNode;
import io.gramme.cli.Gramme;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.command.ExitCodes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the requests of export and import, and resuming after a failure. */
class TransferIT {
    private static final String LINE =
            "{\"bucket\":\"b\",\"key\":\"k%d\",\"siblings\":[{\"contentType\":\"text/plain\",\"text\":\"v%d\"}]}\n";

    @TempDir
    Path dir;

    private FakeNode node;
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    @BeforeEach
    void start() throws IOException {
        System.setProperty("gramme.dir", dir.resolve("home").toString());
        node = new FakeNode();
        String member = "{\"name\":\"n1\",\"state\":\"alive\",\"data\":\"" + node.address() + "\"}";
        node.on("GET /v1/ring", 200, Map.of(), "{\"members\":[" + member + "]}");
    }

    @AfterEach
    void stop() {
        node.close();
        System.clearProperty("gramme.dir");
    }

    private int run(String... args) {
        List<String> allArgs = new ArrayList<>(Arrays.asList(args));
        allArgs.addAll(List.of("-e", node.address()));
        PrintStream stream = new PrintStream(err, true, StandardCharsets.UTF_8);
        CliContext context = new CliContext(stream, stream);
        return Gramme.commandLine(context).execute(allArgs.toArray(String[]::new));
    }

    private String stderr() {
        return err.toString(StandardCharsets.UTF_8);
    }

    private Path writeLines(int count) throws IOException {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < count; i++) {
            text.append(LINE.formatted(i, i));
            node.on("PUT /v1/kv/b/k" + i, 204, Map.of(), "");
        }
        return Files.writeString(dir.resolve("b.ndjson"), text);
    }

    private List<FakeNode.Request> puts() {
        return node.requests.stream()
                .filter(request -> request.line().startsWith("PUT"))
                .toList();
    }

    @Test
    void writesEachSiblingWithItsOwnRequestId() throws IOException {
        Path file = Files.writeString(
                dir.resolve("x"),
                "{\"bucket\":\"b\",\"keyBase64\":\"/w==\",\"siblings\":[{\"text\":\"1\",\"metadata\":{\"by\":\"me\"}},"
                        + "{\"base64\":\"AAE=\"},{\"value\":{\"a\":1}}]}\n");
        node.on("PUT /v1/kv/b/%FF", 204, Map.of(), "");
        assertThat(run("import", file.toString())).isZero();
        assertThat(puts()).extracting(FakeNode.Request::body).containsExactly("1", "\u0000\u0001", "{\"a\":1}");
        assertThat(puts().get(0).headers()).containsEntry("Gramme-Meta-by", "me");
        assertThat(puts().get(2).headers()).containsEntry("Content-Type", "application/json");
        Set<String> ids = new HashSet<>();
        puts().forEach(put -> ids.add(put.headers().get("Idempotency-Key")));
        assertThat(ids).hasSize(3);
        assertThat(stderr()).contains("3 values written, 0 skipped, from 1 lines");
    }

    @Test
    void aFailedImportResumesWithNewRequestIds() throws IOException {
        Path file = writeLines(40);
        node.on("PUT /v1/kv/b/k20", 400, Map.of(), "{\"type\":\"x/invalid-parameter\",\"detail\":\"no\"}");
        assertThat(run("import", file.toString(), "--outstanding", "4")).isEqualTo(ExitCodes.ERROR);
        assertThat(stderr()).contains("invalid-parameter");
        assertThat(fileNames()).as("the file's directory may be read-only").containsExactly("b.ndjson", "home");
        Map<String, String> first = idsByKey();
        node.requests.clear();
        node.on("PUT /v1/kv/b/k20", 204, Map.of(), "");
        for (int i = 0; i < 20; i++) {
            node.on("GET /v1/kv/b/k" + i, 200, Map.of(), LINE.formatted(i, i));
        }
        assertThat(run("import", file.toString(), "--outstanding", "4")).isZero();
        assertThat(stderr()).contains("resuming after line 20");
        Map<String, String> second = idsByKey();
        assertThat(second).containsKeys("PUT /v1/kv/b/k20", "PUT /v1/kv/b/k39").doesNotContainKey("PUT /v1/kv/b/k0");
        assertThat(second.values()).doesNotContainAnyElementsOf(first.values());
        assertThat(dir.resolve("home/progress")).isEmptyDirectory();
    }

    private List<String> fileNames() throws IOException {
        try (Stream<Path> files = Files.list(dir)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    @Test
    void anImportAfterACompleteOneUsesNewRequestIds() throws IOException {
        Path file = writeLines(2);
        assertThat(run("import", file.toString())).isZero();
        Map<String, String> first = idsByKey();
        node.requests.clear();
        assertThat(run("import", file.toString())).isZero();
        Map<String, String> second = idsByKey();
        assertThat(second).hasSameSizeAs(first);
        second.forEach((put, id) -> assertThat(first).as(put).doesNotContainValue(id));
    }

    /** Leaves an import that ended at line 21 of 40, because the node refused its TTL. */
    private Path failImportThenFixFile() throws IOException {
        Path file = writeLines(40);
        String original = Files.readString(file);
        Files.writeString(file, original.replace("\"text\":\"v20\"", "\"text\":\"v20\",\"ttl\":\"1h\""));
        node.on("PUT /v1/kv/b/k20", 400, Map.of(), "{\"type\":\"x/invalid-parameter\",\"detail\":\"no\"}");
        assertThat(run("import", file.toString(), "--outstanding", "1")).isEqualTo(ExitCodes.ERROR);
        assertThat(stderr()).contains("line 21");
        assertThat(puts()).hasSize(21);
        node.requests.clear();
        node.on("PUT /v1/kv/b/k20", 204, Map.of(), "");
        return Files.writeString(file, original);
    }

    @Test
    void aCorrectedFileIsImportedWhole() throws IOException {
        Path file = failImportThenFixFile();
        assertThat(run("import", file.toString())).isZero();
        assertThat(puts()).hasSize(40);
        assertThat(stderr()).contains("40 values written, 0 skipped, from 40 lines");
    }

    @Test
    void anImportIntoAnotherClusterStartsOver() throws IOException {
        Path file = writeLines(30);
        node.on("PUT /v1/kv/b/k20", 400, Map.of(), "{\"type\":\"x/invalid-parameter\",\"detail\":\"no\"}");
        assertThat(run("import", file.toString(), "--outstanding", "1")).isEqualTo(ExitCodes.ERROR);
        node.requests.clear();
        node.on("PUT /v1/kv/b/k20", 204, Map.of(), "");
        String member = "{\"name\":\"n1\",\"state\":\"alive\",\"data\":\"" + node.address() + "\"}";
        node.on("GET /v1/ring", 200, Map.of(), "{\"cluster\":\"another\",\"members\":[" + member + "]}");
        assertThat(run("import", file.toString())).isZero();
        assertThat(puts()).hasSize(30);
    }

    @Test
    void importsEvenIfItCannotSaveACheckpoint() throws IOException {
        Files.writeString(Files.createDirectories(dir.resolve("home")).resolve("progress"), "no folder");
        Path file = writeLines(1_200);
        assertThat(run("import", file.toString())).isZero();
        assertThat(puts()).hasSize(1_200);
        assertThat(stderr()).contains("an interrupted run will start over").contains("1200 values written");
    }

    @Test
    void jsonComparisonIgnoresWhitespaceButNotDigits() throws IOException {
        String line = "{\"bucket\":\"b\",\"key\":\"%s\",\"value\":{\"a\": %s}}\n";
        String storedJson = "{\"siblings\":[{\"contentType\":\"application/json\",\"value\":{\"a\":%s}}]}";
        Path file = Files.writeString(
                dir.resolve("x"), line.formatted("k", "1.0") + line.formatted("l", "12345678901234567.89"));
        for (String key : List.of("k", "l")) {
            node.on("PUT /v1/kv/b/" + key, 412, Map.of(), "{\"type\":\"x/precondition-failed\"}");
            node.enqueue("PUT /v1/kv/b/" + key, 204, Map.of(), "");
        }
        node.on("GET /v1/kv/b/k", 200, Map.of(), storedJson.formatted("1.0"));
        node.on("GET /v1/kv/b/l", 200, Map.of(), storedJson.formatted("1.2345678901234568E16"));
        assertThat(run("import", file.toString())).isZero();
        assertThat(stderr()).contains("1 values written, 1 skipped, from 2 lines");
        assertThat(puts())
                .extracting(FakeNode.Request::body)
                .containsExactlyInAnyOrder(
                        "{\"a\": 1.0}", "{\"a\": 12345678901234567.89}", "{\"a\": 12345678901234567.89}");
    }

    @Test
    void reportsABucketThatRequiresContextsAsTheCause() throws IOException {
        node.on("PUT /v1/kv/b/k0", 428, Map.of(), "{\"type\":\"x/context-required\",\"detail\":\"no\"}");
        Path file = Files.writeString(dir.resolve("x"), LINE.formatted(0, 0));
        assertThat(run("import", file.toString())).isEqualTo(ExitCodes.CONFLICT);
        assertThat(stderr())
                .contains("line 1: the key already has a different value")
                .contains("requireContext=false");
    }

    @Test
    void doesNotRewriteExistingValues() throws IOException {
        Path file = Files.writeString(
                dir.resolve("x"),
                "{\"bucket\":\"b\",\"key\":\"k\",\"siblings\":[{\"contentType\":\"text/plain\",\"text\":\"here\"},"
                        + "{\"value\":1.0,\"metadata\":{\"By\":\"me\"}},{\"value\":1.0}]}\n");
        node.on("PUT /v1/kv/b/k", 412, Map.of(), "{\"type\":\"x/precondition-failed\"}");
        node.enqueue("PUT /v1/kv/b/k", 204, Map.of(), "");
        node.on(
                "GET /v1/kv/b/k",
                200,
                Map.of(),
                "{\"siblings\":[{\"contentType\":\"text/plain\",\"text\":\"here\"},{\"contentType\":\"application/json\","
                        + "\"metadata\":{\"by\":\"me\"},\"value\":1.0}]}");
        assertThat(run("import", file.toString())).isZero();
        assertThat(puts()).extracting(FakeNode.Request::body).containsExactly("here", "1.0");
        assertThat(stderr()).contains("1 values written, 2 skipped, from 1 lines");
    }

    private Map<String, String> idsByKey() {
        Map<String, String> ids = new java.util.TreeMap<>();
        puts().forEach(put -> ids.put(put.line(), put.headers().get("Idempotency-Key")));
        return ids;
    }

    @Test
    void skipsExistingKeysOnRequest() throws IOException {
        Path file = writeLines(2);
        node.on("PUT /v1/kv/b/k1", 412, Map.of(), "{\"type\":\"x/precondition-failed\"}");
        assertThat(run("import", file.toString(), "--skip-existing")).isZero();
        assertThat(puts().get(0).headers()).containsEntry("If-None-Match", "*");
        assertThat(stderr()).contains("1 values written, 1 skipped");
    }

    @Test
    void anExportRepeatsAPageThatAnOverloadedNodeRefuses() throws IOException {
        node.on("GET /v1/kv/b", 503, Map.of("Retry-After", "0"), "{\"type\":\"x/overloaded\"}");
        node.enqueue("GET /v1/kv/b", 200, Map.of(), "{\"keys\":[" + LINE.formatted(1, 1) + "]}");
        Path file = dir.resolve("out.ndjson");

        assertThat(run("export", "b", file.toString())).isZero();

        assertThat(Files.readAllLines(file)).hasSize(1);
    }

    @Test
    void aFailedExportResumesFromItsCheckpoint() throws IOException {
        String page = "{\"keys\":[{\"key\":\"%s\",\"siblings\":[{\"text\":\"%s\"}]}],\"cursor\":%s}";
        node.on("GET /v1/kv/b", 200, Map.of(), page.formatted("a", "1", "\"C1\""));
        node.enqueue("GET /v1/kv/b", 503, Map.of("Retry-After", "0"), "{\"type\":\"x/overloaded\"}");
        Path file = dir.resolve("out.ndjson");
        assertThat(run("export", "b", file.toString())).isEqualTo(ExitCodes.UNAVAILABLE);
        assertThat(file).doesNotExist();
        Path partial = dir.resolve("out.ndjson.partial");
        Files.writeString(partial, Files.readString(partial) + "{\"half a li");
        node.on("GET /v1/kv/b", 200, Map.of(), page.formatted("z", "2", "null"));
        assertThat(run("export", "b", file.toString())).isZero();
        assertThat(Files.readAllLines(file))
                .containsExactly(
                        "{\"key\":\"a\",\"siblings\":[{\"text\":\"1\"}],\"bucket\":\"b\"}",
                        "{\"key\":\"z\",\"siblings\":[{\"text\":\"2\"}],\"bucket\":\"b\"}");
        assertThat(node.requests)
                .filteredOn(request -> request.line().startsWith("GET /v1/kv/b"))
                .last()
                .extracting(FakeNode.Request::line)
                .asString()
                .contains("cursor=C1");
        assertThat(partial).doesNotExist();
        assertThat(run("export", "b", file.toString())).isEqualTo(ExitCodes.ERROR);
        assertThat(stderr()).contains("exists");
    }

    /** Leaves an export that received its first page and failed on the second. */
    private Path failExportOnSecondPage(Map<String, String> headers) {
        String page = "{\"keys\":[{\"key\":\"a\",\"siblings\":[{\"text\":\"1\"}]}],\"cursor\":\"C1\"}";
        node.on("GET /v1/kv/b", 200, headers, page);
        node.enqueue("GET /v1/kv/b", 503, Map.of("Retry-After", "0"), "{\"type\":\"x/overloaded\"}");
        Path file = dir.resolve("out.ndjson");
        assertThat(run("export", "b", file.toString(), "--allow-partial")).isEqualTo(ExitCodes.UNAVAILABLE);
        node.on("GET /v1/kv/b", 200, Map.of(), "{\"keys\":[],\"cursor\":null}");
        return file;
    }

    @Test
    void anExportResumesOnlyInItsOwnFile() throws IOException {
        Path file = failExportOnSecondPage(Map.of());
        String other = "another export, which was put there since, and which is longer than what the first had written";
        Files.writeString(file, other);
        assertThat(run("export", "b", file.toString())).isEqualTo(ExitCodes.ERROR);
        assertThat(stderr()).contains("exists");
        assertThat(file).hasContent(other);

        Files.move(file, dir.resolve("out.ndjson.partial"), StandardCopyOption.REPLACE_EXISTING);
        assertThat(run("export", "b", file.toString())).isZero();
        assertThat(file).isEmptyFile();
    }

    @ParameterizedTest
    @CsvSource({"55, 1, 'to start over, delete'", "65, 0, 'starting over, because'"})
    void anExportResumesOnlyWithinAnHour(int minutes, int keptLines, String note) throws IOException {
        Path file = failExportOnSecondPage(Map.of());
        Instant interrupted = Instant.now().minusSeconds(60L * minutes).truncatedTo(ChronoUnit.SECONDS);
        try (Stream<Path> checkpoints = Files.list(dir.resolve("home/progress"))) {
            Files.setLastModifiedTime(checkpoints.findFirst().orElseThrow(), FileTime.from(interrupted));
        }

        assertThat(run("export", "b", file.toString())).isZero();

        assertThat(Files.readAllLines(file)).hasSize(keptLines);
        assertThat(stderr()).contains(note);
        assertThat(stderr().contains(interrupted.toString())).isEqualTo(keptLines == 0);
    }

    @Test
    void anExportThatIsResumedRepeatedlyReportsTheStartOfItsFirstRun() throws IOException {
        Path file = failExportOnSecondPage(Map.of());
        try (Stream<Path> checkpoints = Files.list(dir.resolve("home/progress"))) {
            Path checkpoint = checkpoints.findFirst().orElseThrow();
            Files.writeString(
                    checkpoint, Files.readString(checkpoint).replaceAll("started=.*", "started=2001-02-03T04:05:06Z"));
        }
        failExportOnSecondPage(Map.of());

        assertThat(run("export", "b", file.toString())).isZero();

        assertThat(stderr()).contains("resuming after 2 keys, which may date from 2001-02-03T04:05:06Z");
    }

    @Test
    void anExportRemembersThatKeysMayBeMissing() throws IOException {
        Path file = failExportOnSecondPage(Map.of("Gramme-Coverage", "partial"));
        assertThat(run("export", "b", file.toString())).isEqualTo(ExitCodes.UNAVAILABLE);
        assertThat(stderr()).contains("resuming after 1 keys").contains("keys may be missing");
    }
}
