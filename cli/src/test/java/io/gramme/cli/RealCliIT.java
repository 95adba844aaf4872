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
    private static final Path SHUTDOWN_SCRIPT = SCRIPTS.resolve("6-down.txt");

    private static final int KEY_COUNT = 1_500;
    private static final int RECORD_COUNT = 60;

    @TempDir
    static Path dir;

    private static RealNodes nodes;
    private static final Map<String, Map<String, TreeSet<String>>> OBSERVED_FIELDS = new TreeMap<>();

    @BeforeAll
    static void setUp() throws IOException {
        nodes = new RealNodes(dir);
    }

    @AfterAll
    static void tearDown() throws IOException {
        nodes.close();
    }

    static List<Path> scripts(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.sorted().toList();
        }
    }

    @TestFactory
    @Order(1)
    Stream<DynamicTest> everyScriptMatchesItsGoldenFileOnRealNodes() throws IOException {
        return scripts(SCRIPTS).stream()
                .filter(script -> !script.equals(SHUTDOWN_SCRIPT))
                .map(script -> DynamicTest.dynamicTest(script.getFileName().toString(), () -> play(script)));
    }

    private static void play(Path script) throws IOException {
        String expected = Files.readString(script);
        RealScript actual = RealScript.play(nodes, expected.lines().toList());
        OBSERVED_FIELDS.putAll(actual.shapes());
        if (Boolean.getBoolean("golden.write")) {
            Files.writeString(script, actual.text());
        } else {
            assertThat(actual.text())
                    .as(script + " (-Dgolden.write=true renews it)")
                    .isEqualTo(expected);
        }
    }

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3})
    @Order(4)
    void importRestoresEverythingThatWasExported(long seed) throws IOException {
        URI node = URI.create("http://127.0.0.1:" + nodes.basePort());
        try (GrammeClient client =
                GrammeClient.builder().endpoint(node.toString()).build()) {
            new RoundTrip(client, node, "trip" + seed, seed).run(RECORD_COUNT, dir);
        }
    }

    @Test
    @Order(4)
    void documentsSurviveExportAndImport() throws IOException {
        new DocumentTransfer("127.0.0.1:" + nodes.basePort(), dir).run();
    }

    @Test
    @Order(4)
    void theLastRecordOfAKeyWinsInEveryKindOfBucket() throws IOException {
        new ImportScenarios("127.0.0.1:" + nodes.basePort(), dir).run();
    }

    @Test
    @Order(4)
    void generatedTablesSurviveImportAndExportAndAreFound() throws IOException {
        long firstSeed = Long.getLong("gramme.tables.seed", 1);
        for (long seed = firstSeed; seed < firstSeed + Long.getLong("gramme.tables.count", 3); seed++) {
            new GeneratedTable(seed, "127.0.0.1:" + nodes.basePort(), dir).check();
        }
    }

    @Test
    @Order(4)
    void aBundleContainsNodeReportsButNoUserData() throws IOException {
        run("put", "marked-bucket/marked-key", "marked-value", "--token", "marked-token");
        run("get", "marked-bucket/marked-key", "--token", "marked-token");
        Path file = dir.resolve("marked.zip");
        InProcessCli.Result result = run("debug", "bundle", file.toString(), "--token", "marked-token");
        assertThat(result.code()).as(result.toString()).isZero();
        Map<String, String> entries = new TreeMap<>();
        try (ZipFile zip = new ZipFile(file.toFile())) {
            for (ZipEntry entry : Collections.list(zip.entries())) {
                entries.put(
                        entry.getName(), new String(zip.getInputStream(entry).readAllBytes(), StandardCharsets.UTF_8));
            }
        }
        assertThat(entries).containsKeys("README.txt", "n1/log.txt", "n2/threads.txt", "n3/metrics.txt");
        assertThat(entries.get("n1/log.txt")).contains("is ready");
        assertThat(entries.get("n2/threads.txt")).contains("    at ");
        assertThat(entries.get("n1/config.json")).contains("\"cluster.secret\"");
        assertThat(entries.values())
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

        String json = run("get", "contested/sum", "--strong", "-o", "json").out();
        String etag = Json.read(json).path("etag").asText();
        assertThat(IntStream.range(0, 4)
                        .parallel()
                        .map(i -> run("put", "contested/sum", "0", "--strong", "--if-match", etag, "--timeout", "1m")
                                .code()))
                .containsExactlyInAnyOrder(ExitCodes.OK, ExitCodes.CONFLICT, ExitCodes.CONFLICT, ExitCodes.CONFLICT);
    }

    @Test
    @Order(4)
    void breakingALockStopsItsHolderAndAdmitsTheNext() throws Exception {
        CompletableFuture<InProcessCli.Result> holder =
                lockRun("--ttl", "9s", "--owner", "first", "--", "sleep", "120");
        await().atMost(Duration.ofMinutes(1))
                .until(() -> run("lock", "list", "jobs").out().contains("first"));
        InProcessCli.Result refused = lockRun("--", "true").join();
        assertThat(refused.code()).isEqualTo(ExitCodes.LOCK_HELD);
        assertThat(refused.err()).contains("held by first");
        assertThat(run("export", "jobs").out()).isEmpty();

        CompletableFuture<InProcessCli.Result> waiter = lockRun("--wait", "1m", "--", "true");
        assertThat(run("lock", "break", "jobs/a/../50%", "-y").code()).isZero();
        assertThat(waiter.join().code()).as(waiter.join().err()).isZero();
        assertThat(holder.join().code()).isEqualTo(ExitCodes.LOCK_LOST);
        assertThat(holder.join().err()).contains("the command was stopped");
    }

    private static CompletableFuture<InProcessCli.Result> lockRun(String... args) {
        List<String> allArgs = new ArrayList<>(
                List.of("lock", "run", "jobs/a/../50%", "--timeout", "1m", "-e", "127.0.0.1:" + nodes.basePort()));
        allArgs.addAll(List.of(args));
        return CompletableFuture.supplyAsync(() -> InProcessCli.run(allArgs), task -> new Thread(task).start());
    }

    @Test
    @Order(5)
    void stopsTheClusterAndDeletesItsDataOnRequest() throws IOException {
        play(SHUTDOWN_SCRIPT);
        assertThat(dir.resolve("dir/local")).doesNotExist();
    }

    @Test
    @Order(6)
    void everyFieldFromRealNodesIsInTheReference() throws IOException {
        List<Path> allScripts = new ArrayList<>(scripts(Path.of("src/test/resources/golden")));
        allScripts.addAll(scripts(SCRIPTS));
        var documented = GoldenDocument.shapes(allScripts);
        List<String> undocumented = new ArrayList<>();
        OBSERVED_FIELDS.forEach((command, fields) -> {
            var documentedFields = documented.get(command);
            if (documentedFields != null) {
                fields.forEach((field, types) -> {
                    if (!documentedFields.getOrDefault(field, new TreeSet<>()).containsAll(types)) {
                        undocumented.add(
                                command + ": " + field + " " + types + ", known as " + documentedFields.get(field));
                    }
                });
            }
        });
        assertThat(OBSERVED_FIELDS).hasSizeGreaterThan(30);
        assertThat(undocumented).isEmpty();
    }

    /** Runs the CLI in a separate process, which behaves as on a terminal if {@code terminal} is set. */
    private static ProcessBuilder cliProcess(boolean terminal, String... args) {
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
        Process process = cliProcess(true, args).start();
        await("a saved checkpoint")
                .atMost(Duration.ofMinutes(1))
                .pollInterval(Duration.ofMillis(2))
                .until(() -> !process.isAlive() || hasCheckpoint(args[0]));
        process.destroyForcibly().waitFor();
        String progressOutput = Files.readString(dir.resolve("tool.err"), StandardCharsets.UTF_8);
        assertThat(hasCheckpoint(args[0]))
                .as("it ended before it was killed: %s", progressOutput)
                .isTrue();
        return progressOutput;
    }

    private static InProcessCli.Result run(String... args) {
        List<String> allArgs = new ArrayList<>(List.of(args));
        allArgs.addAll(List.of("-e", "127.0.0.1:" + nodes.basePort()));
        return InProcessCli.run(allArgs);
    }

    @Test
    @Order(2)
    void importAndExportResumeAfterBeingKilled() throws Exception {
        Path file = dir.resolve("many.ndjson");
        StringBuilder lines = new StringBuilder();
        for (int i = 0; i < KEY_COUNT; i++) {
            lines.append("{\"bucket\":\"many\",\"key\":\"k").append(i).append("\",\"text\":\"v\"}\n");
        }
        Files.writeString(file, lines);
        String progressOutput = killAfterCheckpoint("import", file.toString(), "--outstanding=16");
        assertThat(progressOutput).contains("import ").contains("records/s").contains("ETA");
        InProcessCli.Result resumedImport = run("import", file.toString(), "--timeout", "20s");
        assertThat(resumedImport.code()).as(resumedImport.toString()).isZero();
        assertThat(resumedImport.err()).contains("resuming after");
        assertThat(hasCheckpoint("import")).isFalse();

        Path out = dir.resolve("exported.ndjson");
        killAfterCheckpoint("export", "many", out.toString());
        InProcessCli.Result resumedExport = run("export", "many", out.toString());
        assertThat(resumedExport.code()).as(resumedExport.toString()).isZero();
        assertThat(resumedExport.err()).contains("resuming after").contains(KEY_COUNT + " keys of many written");
        assertThat(hasCheckpoint("export")).isFalse();
        TreeSet<String> keys = new TreeSet<>();
        for (String line : Files.readAllLines(out)) {
            keys.add(Json.read(line).path("key").asText());
            assertThat(Json.read(line).path("siblings"))
                    .as("sent twice, written once: " + line)
                    .hasSize(1);
        }
        assertThat(keys).hasSize(KEY_COUNT);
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
        Process shell = cliProcess(false, "shell").redirectInput(lines.toFile()).start();
        assertThat(shell.waitFor(60, TimeUnit.SECONDS)).isTrue();
        String stdout = Files.readString(dir.resolve("tool.out"), StandardCharsets.UTF_8);
        String stderr = Files.readString(dir.resolve("tool.err"), StandardCharsets.UTF_8);
        assertThat(shell.exitValue())
                .as("the code of the mistyped command: %s", stderr)
                .isEqualTo(2);
        assertThat(stdout).as(stderr).contains("two words").contains("\"coverage\" : \"full\"");
        assertThat(stdout.split("two words", -1)).as("nothing after exit").hasSize(2);
        assertThat(stderr).contains("stored shelled/k").contains("locate");
    }
}
