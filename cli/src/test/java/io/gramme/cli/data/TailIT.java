package io.gramme.cli.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.cli.FakeNode;
import io.gramme.cli.Gramme;
import io.gramme.cli.InProcessCli;
import io.gramme.cli.command.ExitCodes;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** How {@code gramme tail} resumes and ends. The golden files cover its output. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class TailIT {
    private static final String FEED = "GET /v1/changes/cart";

    /** The SDK recognizes a node by this header. */
    private static final Map<String, String> HEADERS = Map.of("Gramme-Request-Id", "R");

    @TempDir
    Path dir;

    private FakeNode node;
    private Path cursorFile;
    private Process process;

    @BeforeEach
    void startNode() throws IOException {
        cursorFile = dir.resolve("cursor");
        node = new FakeNode();
        String ring = """
                {"cluster":"c","epoch":"1","partitions":1,"n":1,"hash":"murmur3-x64-128/64","rows":[[0]],
                 "members":[{"index":0,"id":"1","name":"n1","data":"%s","state":"alive"}]}""";
        node.on("GET /v1/ring", 200, HEADERS, ring.formatted(node.address()));
    }

    @AfterEach
    void stop() {
        if (process != null) {
            process.destroyForcibly();
        }
        node.close();
    }

    private static String cursorEvent(String text, boolean caughtUp) {
        return "{\"type\":\"cursor\",\"cursor\":\"" + text + "\",\"caughtUp\":" + caughtUp + "}\n";
    }

    private static String deletedEvent(String key) {
        return "{\"type\":\"deleted\",\"key\":\"" + key + "\",\"reason\":\"deleted\"}\n";
    }

    private List<String> arguments(String... options) {
        List<String> args = new ArrayList<>(List.of("tail", "cart", "--cursor-file", cursorFile.toString()));
        args.addAll(List.of("-e", node.address()));
        args.addAll(List.of(options));
        return args;
    }

    private InProcessCli.Result tail(String... options) {
        return InProcessCli.runWithoutReadTimeouts(arguments(options));
    }

    private List<String> queries() {
        return node.requests.stream()
                .map(FakeNode.Request::line)
                .filter(line -> line.startsWith(FEED))
                .map(line -> line.substring(FEED.length() + 1))
                .toList();
    }

    @Test
    void strongAsksForStrongKeysAndMarksTheirEvents() {
        String event = "{\"type\":\"deleted\",\"key\":\"k\",\"strong\":true,\"reason\":\"deleted\"}\n";
        node.on(FEED, 200, HEADERS, event + cursorEvent("c1", true));

        InProcessCli.Result result = tail("--strong", "--no-follow", "-o", "table");

        assertThat(queries()).singleElement().asString().contains("&strong=true");
        assertThat(result.out()).isEqualTo("deleted  cart/k --strong\n");
    }

    /** Starts a process that treats its stdout as a terminal. */
    private BufferedReader startProcess(String... options) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Dgramme.dir=" + dir,
                "-Dgramme.terminal=true"));
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), Gramme.class.getName()));
        command.addAll(arguments(options));
        command.addAll(List.of("--timeout", "10m"));
        process = new ProcessBuilder(command)
                .redirectError(dir.resolve("err").toFile())
                .start();
        return process.inputReader(StandardCharsets.UTF_8);
    }

    @Test
    void theSameCommandLineResumesFromTheFile() {
        String[] options = {"--from", "start", "--prefix=-a&", "--part", "2/8", "--no-follow"};
        node.on(FEED, 200, HEADERS, cursorEvent("C1", false) + deletedEvent("a") + cursorEvent("C2", true));
        assertThat(tail(options).code()).isZero();
        assertThat(cursorFile).hasContent("C2");
        assertThat(tail(options).err()).contains("resuming from the cursor in " + cursorFile);

        assertThat(queries()).hasSize(2).allMatch(query -> query.contains("&prefix=-a%26&part=2/8&follow=false"));
        assertThat(queries().get(0)).startsWith("from=start&");
        assertThat(queries().get(1)).startsWith("cursor=C2&").doesNotContain("from=");
    }

    @Test
    void reconnectsWithoutPrintingAnUnfinishedPageTwice() {
        node.on(
                FEED,
                200,
                HEADERS,
                cursorEvent("C1", false) + deletedEvent("a") + cursorEvent("C2", false) + deletedEvent("b"));
        node.enqueue(FEED, 200, HEADERS, cursorEvent("C2", false) + deletedEvent("b") + cursorEvent("C3", true));
        assertThat(tail("--no-follow", "-o", "json").out()).isEqualTo(deletedEvent("a") + deletedEvent("b"));
        assertThat(queries().get(1)).startsWith("cursor=C2&");
    }

    @Test
    void keepsACursorThatTheClusterRejects() throws IOException {
        Files.writeString(cursorFile, "C1");
        node.on(FEED, 410, HEADERS, "{\"type\":\"x/cursor-too-old\",\"detail\":\"too old\"}");
        InProcessCli.Result tooOld = tail("--from", "start");
        assertThat(tooOld.code()).isEqualTo(ExitCodes.CURSOR_TOO_OLD);
        assertThat(tooOld.err()).contains("next: delete ", cursorFile.toString(), "--from start");

        node.on(FEED, 400, HEADERS, "{\"type\":\"x/invalid-parameter\",\"detail\":\"invalid cursor\"}");
        InProcessCli.Result invalid = tail();
        assertThat(invalid.code()).isEqualTo(ExitCodes.USAGE);
        assertThat(invalid.err()).contains("invalid cursor", "--prefix and --part with which " + cursorFile);
        assertThat(cursorFile).hasContent("C1");
    }

    @Test
    void refusesAnUnusableFileBeforeItConnects() {
        cursorFile = dir.resolve("missing/cursor");
        assertThat(tail().code()).isEqualTo(ExitCodes.USAGE);
        assertThat(node.requests).isEmpty();
    }

    @Test
    void aTimeoutIsAFailureOnlyIfTheFeedHadToCatchUp() {
        node.on(FEED, 200, HEADERS, cursorEvent("C1", false));
        assertThat(tail("--timeout", "1s").code()).isZero();
        assertThat(tail("--timeout", "1s", "--no-follow").code()).isEqualTo(ExitCodes.TIMEOUT);
    }

    @Test
    @EnabledOnOs({OS.LINUX, OS.MAC})
    void aClosedPipeDoesNotAdvanceTheCursor() throws Exception {
        node.on(FEED, 200, HEADERS, cursorEvent("C1", false));
        startProcess().close();
        node.on(FEED, 200, HEADERS, cursorEvent("C1", false) + deletedEvent("a") + cursorEvent("C2", false));
        assertThat(process.waitFor()).isEqualTo(ExitCodes.BROKEN_PIPE);
        assertThat(cursorFile).hasContent("C1");
    }

    /** The JVM treats SIGTERM like Ctrl-C, and unlike SIGINT it is not ignored in a background job. */
    @Test
    @EnabledOnOs({OS.LINUX, OS.MAC})
    void aSignalSavesTheCursorOfTheLastEvent() throws Exception {
        node.on(FEED, 200, HEADERS, cursorEvent("C1", false) + deletedEvent("a\u009b") + cursorEvent("C2", false));
        node.enqueue(FEED, 200, HEADERS, cursorEvent("C2", false));
        BufferedReader out = startProcess("-o", "json");
        assertThat(out.readLine()).isEqualTo(deletedEvent("a\\u009b").strip());
        process.toHandle().destroy();
        assertThat(process.waitFor()).isEqualTo(128 + 15);
        assertThat(cursorFile).hasContent("C2");
    }
}
