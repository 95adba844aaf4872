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
 * Every command against real nodes, one three-node cluster of processes for all of them. What {@link GoldenIT} takes from
 * answers written down is compared here with what nodes say: no document may have a field that the reference does not name.
 * The conversations are in {@code src/test/resources/golden-real}, in the order of their names; {@code -Dgolden.write=true}
 * renews them.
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
    static Path folder;

    private static RealNodes nodes;
    private static final Map<String, Map<String, TreeSet<String>>> CAME = new TreeMap<>();

    @BeforeAll
    static void begin() throws IOException {
        nodes = new RealNodes(folder);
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
    Stream<DynamicTest> everyConversationWithRealNodesGoesAsWrittenDown() throws IOException {
        return scripts(SCRIPTS).stream()
                .filter(script -> !script.equals(LAST))
                .map(script -> DynamicTest.dynamicTest(script.getFileName().toString(), () -> play(script)));
    }

    private static void play(Path script) throws IOException {
        String before = Files.readString(script);
        RealScript now = RealScript.play(nodes, before.lines().toList());
        CAME.putAll(now.shapes());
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
    void whatWasExportedComesBackWhole(long seed) throws IOException {
        URI node = URI.create("http://127.0.0.1:" + nodes.basePort());
        try (GrammeClient client =
                GrammeClient.builder().endpoint(node.toString()).build()) {
            new RoundTrip(client, node, "trip" + seed, seed).run(RECORDS, folder);
        }
    }

    @Test
    @Order(4)
    void documentsSurviveExportAndImport() throws IOException {
        new DocumentTransfer("127.0.0.1:" + nodes.basePort(), folder).run();
    }

    @Test
    @Order(4)
    void aBundleHoldsWhatNodesTellAndNothingOfUsers() throws IOException {
        run("put", "marked-bucket/marked-key", "marked-value", "--token", "marked-token");
        run("get", "marked-bucket/marked-key", "--token", "marked-token");
        Path file = folder.resolve("marked.zip");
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

    private static CompletableFuture<InProcess.Ran> lockRun(String... words) {
        List<String> all = new ArrayList<>(
                List.of("lock", "run", "jobs/a/../50%", "--timeout", "1m", "-e", "127.0.0.1:" + nodes.basePort()));
        all.addAll(List.of(words));
        return CompletableFuture.supplyAsync(() -> InProcess.run(all), task -> new Thread(task).start());
    }

    @Test
    @Order(5)
    void theClusterGoesAndItsDataWhenAsked() throws IOException {
        play(LAST);
        assertThat(folder.resolve("dir/local")).doesNotExist();
    }

    @Test
    @Order(6)
    void whatNodesSayHasNoFieldThatTheReferenceDoesNotName() throws IOException {
        List<Path> all = new ArrayList<>(scripts(Path.of("src/test/resources/golden")));
        all.addAll(scripts(SCRIPTS));
        var documented = GoldenDocument.shapes(all);
        List<String> unknown = new ArrayList<>();
        CAME.forEach((command, fields) -> {
            var known = documented.get(command);
            if (known != null) {
                fields.forEach((field, types) -> {
                    if (!known.getOrDefault(field, new TreeSet<>()).containsAll(types)) {
                        unknown.add(command + ": " + field + " " + types + ", known as " + known.get(field));
                    }
                });
            }
        });
        assertThat(CAME).hasSizeGreaterThan(30);
        assertThat(unknown).isEmpty();
    }

    /** A process of its own, as on a terminal where {@code terminal}. */
    private static ProcessBuilder tool(boolean terminal, String... words) {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-Dgramme.errTerminal=" + terminal,
                "-Dgramme.dir=" + System.getProperty("gramme.dir"),
                "-cp",
                System.getProperty("java.class.path"),
                Gramme.class.getName()));
        command.addAll(List.of(words));
        command.addAll(List.of("-e", "127.0.0.1:" + nodes.basePort()));
        return new ProcessBuilder(command)
                .redirectOutput(folder.resolve("tool.out").toFile())
                .redirectError(folder.resolve("tool.err").toFile());
    }

    /** Whether a command has kept how far it is. */
    private static boolean keeps(String command) {
        String[] files =
                Path.of(System.getProperty("gramme.dir"), "progress").toFile().list();
        return files != null && Stream.of(files).anyMatch(name -> name.matches(command + "-.*\\.properties"));
    }

    /** Kills a command as soon as it has kept how far it is; what it had drawn on stderr until then. */
    private static String killedOnTheWay(String... words) throws IOException, InterruptedException {
        Process process = tool(true, words).start();
        await("how far it is")
                .atMost(Duration.ofMinutes(1))
                .pollInterval(Duration.ofMillis(2))
                .until(() -> !process.isAlive() || keeps(words[0]));
        process.destroyForcibly().waitFor();
        String drawn = Files.readString(folder.resolve("tool.err"), StandardCharsets.UTF_8);
        assertThat(keeps(words[0]))
                .as("it ended before it was killed: %s", drawn)
                .isTrue();
        return drawn;
    }

    private static InProcess.Ran run(String... words) {
        List<String> all = new ArrayList<>(List.of(words));
        all.addAll(List.of("-e", "127.0.0.1:" + nodes.basePort()));
        return InProcess.run(all);
    }

    @Test
    @Order(2)
    void importAndExportThatAreKilledGoOnWhereTheyWere() throws Exception {
        Path file = folder.resolve("many.ndjson");
        StringBuilder lines = new StringBuilder();
        for (int i = 0; i < KEYS; i++) {
            lines.append("{\"bucket\":\"many\",\"key\":\"k").append(i).append("\",\"text\":\"v\"}\n");
        }
        Files.writeString(file, lines);
        String drawn = killedOnTheWay("import", file.toString());
        assertThat(drawn).contains("import ").contains("bytes/s").contains("ETA");
        InProcess.Ran rest = run("import", file.toString(), "--timeout", "20s");
        assertThat(rest.code()).as(rest.toString()).isZero();
        assertThat(rest.err()).contains("resuming after");
        assertThat(keeps("import")).isFalse();

        Path out = folder.resolve("exported.ndjson");
        killedOnTheWay("export", "many", out.toString());
        InProcess.Ran end = run("export", "many", out.toString());
        assertThat(end.code()).as(end.toString()).isZero();
        assertThat(end.err()).contains("resuming after").contains(KEYS + " keys of many written");
        assertThat(keeps("export")).isFalse();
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
    void theShellTakesCommandsFromAPipeAndEndsWithIt() throws Exception {
        Path lines = Files.writeString(folder.resolve("lines"), """
                put shelled/k 'two words'
                get shelled/k
                lokate shelled/k
                gramme list shelled -o json
                exit
                get shelled/k
                """);
        Process shell = tool(false, "shell").redirectInput(lines.toFile()).start();
        assertThat(shell.waitFor(60, TimeUnit.SECONDS)).isTrue();
        String printed = Files.readString(folder.resolve("tool.out"), StandardCharsets.UTF_8);
        String said = Files.readString(folder.resolve("tool.err"), StandardCharsets.UTF_8);
        assertThat(shell.exitValue())
                .as("the code of the mistyped command: %s", said)
                .isEqualTo(2);
        assertThat(printed).as(said).contains("two words").contains("\"coverage\" : \"full\"");
        assertThat(printed.split("two words", -1)).as("nothing after exit").hasSize(2);
        assertThat(said).contains("stored shelled/k").contains("locate");
    }
}
