package io.gramme.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.output.Json;
import io.gramme.client.GrammeClient;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs every command against one shared cluster of three node processes. This checks the scripted responses of {@link
 * GoldenIT} against real ones: no document may have a field that the reference omits. The scripts are in {@code
 * src/test/resources/golden-real} and run in name order; {@code -Dgolden.write=true} regenerates them.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@EnabledOnOs({OS.LINUX, OS.MAC})
@Tag("slow")
class RealCliIT {
    static final Path SCRIPTS = Path.of("src/test/resources/golden-real");
    private static final Path LAST = SCRIPTS.resolve("6-down.txt");

    private static final int KEYS = 1_500;
    private static final int RECORDS = 60;

    @TempDir
    static Path dir;

    private static RealNodes nodes;
    private static final Map<String, Map<String, TreeSet<String>>> OBSERVED_FIELDS = new TreeMap<>();

    @BeforeAll
    static void begin() throws IOException {
        nodes = new RealNodes(dir);
    }

    @AfterAll
    static void end() throws IOException {
        nodes.close();
    }

    static List<Path> scripts(Path where) throws IOException {
        try (Stream<Path> files = Files.list(where)) {
            return files.sorted().toList();
        }
    }

    @TestFactory
    @Order(1)
    Stream<DynamicTest> everyScriptMatchesItsGoldenFileOnRealNodes() throws IOException {
        return scripts(SCRIPTS).stream()
                .filter(script -> !script.equals(LAST))
                .map(script -> DynamicTest.dynamicTest(script.getFileName().toString(), () -> play(script)));
    }

    private static void play(Path script) throws IOException {
        String before = Files.readString(script);
        RealScript now = RealScript.play(nodes, before.lines().toList());
        OBSERVED_FIELDS.putAll(now.shapes());
        if (Boolean.getBoolean("golden.write")) {
            Files.writeString(script, now.text());
        } else {
            assertThat(now.text())
                    .as(script + " (-Dgolden.write=true renews it)")
                    .isEqualTo(before);
        }
    }

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3})
    @Order(4)
    void importRestoresEverythingThatWasExported(long seed) throws IOException {
        URI node = URI.create("http://127.0.0.1:" + nodes.basePort());
        try (GrammeClient client =
                GrammeClient.builder().endpoint(node.toString()).build()) {
            new RoundTrip(client, node, "trip" + seed, seed).run(RECORDS, dir);
        }
    }

    @Test
    @Order(4)
    void documentsSurviveExportAndImport() throws IOException {
        new DocumentTransfer("127.0.0.1:" + nodes.basePort(), dir).run();
    }

    @Test
    @Order(4)
    void aBundleContainsNodeReportsButNoUserData() throws IOException {
        run("put", "marked-bucket/marked-key", "marked-value", "--token", "marked-token");
        run("get", "marked-bucket/marked-key", "--token", "marked-token");
        Path file = dir.resolve("marked.zip");
        InProcess.Ran ran = run("debug", "bundle", file.toString(), "--token", "marked-token");
        assertThat(ran.code()).as(ran.toString()).isZero();
        Map<String, String> found = new TreeMap<>();
        try (ZipFile zip = new ZipFile(file.toFile())) {
            for (ZipEntry entry : Collections.list(zip.entries())) {
                found.put(
                        entry.getName(), new String(zip.getInputStream(entry).readAllBytes(), StandardCharsets.UTF_8));
            }
        }
        assertThat(found).containsKeys("README.txt", "n1/log.txt", "n2/threads.txt", "n3/metrics.txt");
        assertThat(found.get("n1/log.txt")).contains("is ready");
        assertThat(found.get("n2/threads.txt")).contains("    at ");
        assertThat(found.get("n1/config.json")).contains("\"cluster.secret\"");
        assertThat(found.values())
                .allSatisfy(text -> assertThat(text).doesNotContain("marked-key", "marked-value", "marked-token"));
        assertThat(Files.size(file)).isLessThan(3 << 20);
    }

    @Test
    @Order(4)
    void concurrentCommandsAddExactlyOnceAndOnlyOneCompareAndSetWins() throws IOException {
        List<String> sums = IntStream.range(0, 12)
                .parallel()
                .mapToObj(
                        i -> run("add", "contested/sum", "1", "--timeout", "1m").out())
                .toList();
        assertThat(sums).doesNotHaveDuplicates().doesNotContain("").contains("12\n");

        String read = run("get", "contested/sum", "--strong", "-o", "json").out();
        String etag = Json.read(read).path("etag").asText();
        assertThat(IntStream.range(0, 4)
                        .parallel()
                        .map(i -> run("put", "contested/sum", "0", "--strong", "--if-match", etag, "--timeout", "1m")
                                .code()))
                .containsExactlyInAnyOrder(ExitCodes.OK, ExitCodes.CONFLICT, ExitCodes.CONFLICT, ExitCodes.CONFLICT);
    }

    @Test
    @Order(4)
    void breakingALockStopsItsHolderAndAdmitsTheNext() throws Exception {
        CompletableFuture<InProcess.Ran> holder = lockRun("--ttl", "9s", "--owner", "first", "--", "sleep", "120");
        await().atMost(Duration.ofMinutes(1))
                .until(() -> run("lock", "list", "jobs").out().contains("first"));
        InProcess.Ran refused = lockRun("--", "true").join();
        assertThat(refused.code()).isEqualTo(ExitCodes.LOCK_HELD);
        assertThat(refused.err()).contains("held by first");
        assertThat(run("export", "jobs").out()).isEmpty();

        CompletableFuture<InProcess.Ran> waiter = lockRun("--wait", "1m", "--", "true");
        assertThat(run("lock", "break", "jobs/a/../50%", "-y").code()).isZero();
        assertThat(waiter.join().code()).as(waiter.join().err()).isZero();
        assertThat(holder.join().code()).isEqualTo(ExitCodes.LOCK_LOST);
        assertThat(holder.join().err()).contains("the command was stopped");
    }

    private static CompletableFuture<InProcess.Ran> lockRun(String... args) {
        List<String> all = new ArrayList<>(
                List.of("lock", "run", "jobs/a/../50%", "--timeout", "1m", "-e", "127.0.0.1:" + nodes.basePort()));
        all.addAll(List.of(args));
        return CompletableFuture.supplyAsync(() -> InProcess.run(all), task -> new Thread(task).start());
    }

    @Test
    @Order(5)
    void stopsTheClusterAndDeletesItsDataOnRequest() throws IOException {
        play(LAST);
        assertThat(dir.resolve("dir/local")).doesNotExist();
    }

    @Test
    @Order(6)
    void everyFieldFromRealNodesIsInTheReference() throws IOException {
        List<Path> all = new ArrayList<>(scripts(Path.of("src/test/resources/golden")));
        all.addAll(scripts(SCRIPTS));
        var documented = GoldenDocument.shapes(all);
        List<String> unknown = new ArrayList<>();
        OBSERVED_FIELDS.forEach((command, fields) -> {
            var known = documented.get(command);
            if (known != null) {
                fields.forEach((field, types) -> {
                    if (!known.getOrDefault(field, new TreeSet<>()).containsAll(types)) {
                        unknown.add(command + ": " + field + " " + types + ", known as " + known.get(field));
                    }
                });
            }
        });
        assertThat(OBSERVED_FIELDS).hasSizeGreaterThan(30);
        assertThat(unknown).isEmpty();
    }

    /** Runs the CLI in a separate process, which behaves as on a terminal if {@code terminal} is set. */
    private static ProcessBuilder tool(boolean terminal, String... args) {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-Dgramme.errTerminal=" + terminal,
                "-Dgramme.dir=" + System.getProperty("gramme.dir"),
                "-cp",
                System.getProperty("java.class.path"),
                Gramme.class.getName()));
        command.addAll(List.of(args));
        command.addAll(List.of("-e", "127.0.0.1:" + nodes.basePort()));
        return new ProcessBuilder(command)
                .redirectOutput(dir.resolve("tool.out").toFile())
                .redirectError(dir.resolve("tool.err").toFile());
    }

    /** Returns whether the command has saved a checkpoint. */
    private static boolean hasCheckpoint(String command) {
        String[] files =
                Path.of(System.getProperty("gramme.dir"), "progress").toFile().list();
        return files != null && Stream.of(files).anyMatch(name -> name.matches(command + "-.*\\.properties"));
    }

    /** Kills a command as soon as it has saved a checkpoint, and returns its stderr up to that point. */
    private static String killAfterCheckpoint(String... args) throws IOException, InterruptedException {
        Process process = tool(true, args).start();
        await("how far it is")
                .atMost(Duration.ofMinutes(1))
                .pollInterval(Duration.ofMillis(2))
                .until(() -> !process.isAlive() || hasCheckpoint(args[0]));
        process.destroyForcibly().waitFor();
        String drawn = Files.readString(dir.resolve("tool.err"), StandardCharsets.UTF_8);
        assertThat(hasCheckpoint(args[0]))
                .as("it ended before it was killed: %s", drawn)
                .isTrue();
        return drawn;
    }

    private static InProcess.Ran run(String... args) {
        List<String> all = new ArrayList<>(List.of(args));
        all.addAll(List.of("-e", "127.0.0.1:" + nodes.basePort()));
        return InProcess.run(all);
    }

    @Test
    @Order(2)
    void importAndExportResumeAfterBeingKilled() throws Exception {
        Path file = dir.resolve("many.ndjson");
        StringBuilder lines = new StringBuilder();
        for (int i = 0; i < KEYS; i++) {
            lines.append("{\"bucket\":\"many\",\"key\":\"k").append(i).append("\",\"text\":\"v\"}\n");
        }
        Files.writeString(file, lines);
        String drawn = killAfterCheckpoint("import", file.toString());
        assertThat(drawn).contains("import ").contains("bytes/s").contains("ETA");
        InProcess.Ran rest = run("import", file.toString(), "--timeout", "20s");
        assertThat(rest.code()).as(rest.toString()).isZero();
        assertThat(rest.err()).contains("resuming after");
        assertThat(hasCheckpoint("import")).isFalse();

        Path out = dir.resolve("exported.ndjson");
        killAfterCheckpoint("export", "many", out.toString());
        InProcess.Ran end = run("export", "many", out.toString());
        assertThat(end.code()).as(end.toString()).isZero();
        assertThat(end.err()).contains("resuming after").contains(KEYS + " keys of many written");
        assertThat(hasCheckpoint("export")).isFalse();
        TreeSet<String> keys = new TreeSet<>();
        for (String line : Files.readAllLines(out)) {
            keys.add(Json.read(line).path("key").asText());
            assertThat(Json.read(line).path("siblings"))
                    .as("sent twice, written once: " + line)
                    .hasSize(1);
        }
        assertThat(keys).hasSize(KEYS);
    }

    @Test
    @Order(3)
    void theShellReadsCommandsFromAPipeUntilItCloses() throws Exception {
        Path lines = Files.writeString(dir.resolve("lines"), """
                put shelled/k 'two words'
                get shelled/k
                lokate shelled/k
                gramme list shelled -o json
                exit
                get shelled/k
                """);
        Process shell = tool(false, "shell").redirectInput(lines.toFile()).start();
        assertThat(shell.waitFor(60, TimeUnit.SECONDS)).isTrue();
        String printed = Files.readString(dir.resolve("tool.out"), StandardCharsets.UTF_8);
        String stderr = Files.readString(dir.resolve("tool.err"), StandardCharsets.UTF_8);
        assertThat(shell.exitValue())
                .as("the code of the mistyped command: %s", stderr)
                .isEqualTo(2);
        assertThat(printed).as(stderr).contains("two words").contains("\"coverage\" : \"full\"");
        assertThat(printed.split("two words", -1)).as("nothing after exit").hasSize(2);
        assertThat(stderr).contains("stored shelled/k").contains("locate");
    }
}
