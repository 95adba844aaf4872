package io.gramme.cli.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gramme.cli.FakeNode;
import io.gramme.cli.Gramme;
import io.gramme.cli.InProcessCli;
import io.gramme.cli.InProcessCli.Result;
import io.gramme.cli.api.RetryPolicy;
import io.gramme.cli.command.ExitCodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The steps of clear and count: their guards, their retries and how they resume. */
class ClearIT {
    private static final String CLEAR = "POST /v1/clear/chat";
    private static final String UNAVAILABLE = "{\"type\":\"x/quorum-failed\",\"detail\":\"too few replicas\"}";
    private static final String COMPLETE = "{\"deleted\":2,\"complete\":true}";
    private static final Map<String, String> RETRY_NOW = Map.of("Retry-After", "0");

    private FakeNode node;
    private FakeNode other;

    @BeforeEach
    void start() throws IOException {
        node = new FakeNode();
        other = new FakeNode();
        node.on("GET /v1/ring", 200, Map.of(), ring("ours", node));
    }

    @AfterEach
    void stop() {
        node.close();
        other.close();
    }

    private static String ring(String cluster, FakeNode... members) {
        return Stream.of(members)
                .map(member -> "{\"state\":\"alive\",\"data\":\"" + member.address() + "\"}")
                .collect(Collectors.joining(",", "{\"cluster\":\"" + cluster + "\",\"members\":[", "]}"));
    }

    private static String stepResponse(int deleted, String cursor) {
        return "{\"deleted\":" + deleted + ",\"complete\":false,\"next\":\"" + cursor + "\"}";
    }

    private Result run(String line) {
        return InProcessCli.run(List.of((line + " -e " + node.address()).split(" ", -1)));
    }

    private static List<String> stepRequests(FakeNode target) {
        return target.requests.stream()
                .map(FakeNode.Request::line)
                .filter(line -> !line.endsWith(" /v1/ring"))
                .toList();
    }

    @Test
    void reportsALowerBoundAfterUnconfirmedDeletesAndPassesTheRegions() {
        node.on(CLEAR, 200, Map.of(), COMPLETE.replace("{", "{\"unconfirmed\":1,"));

        assertThat(run("clear chat -y --regions each").out()).contains("at least 2 deleted");
        assertThat(stepRequests(node)).containsExactly(CLEAR + "?regions=each");
        assertThat(run("clear chat -y --regions each -o json").out()).contains("atLeast");
    }

    /** Two spaces enclose an empty argument. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "clear chat",
                "clear chat/ -y",
                "clear /room7 -y",
                "clear  -y",
                "clear chat  -y",
                "clear chat --prefix  -y",
                "clear chat -y --prefix",
                "clear chat --prefix= -y",
                "clear chat -y --prefix --quiet",
                "clear chat --base64 --prefix  -y",
                "clear chat --to a -y",
                "clear chat/room7 --to  -y",
                "clear chat/room7 --from  -y",
                "clear chat/room7 --sort a -y",
                "delete chat/room7 --sort  --force"
            })
    void deletesNothingWithoutConfirmationOrWithAnEmptyArgument(String line) {
        assertThat(run(line).code()).isEqualTo(ExitCodes.USAGE);
        assertThat(stepRequests(node)).isEmpty();
    }

    @Test
    void continuesAfterAStepThatDeletedNothing() {
        node.on(CLEAR, 200, Map.of(), stepResponse(5, "C1"))
                .enqueue(CLEAR, 200, Map.of(), stepResponse(0, "C2"))
                .enqueue(CLEAR, 200, Map.of(), COMPLETE);
        assertThat(run("clear chat --prefix a --w 3 -y").out()).isEqualTo("cleared chat --prefix a: 7 deleted\n");
        assertThat(stepRequests(node))
                .containsExactly(
                        CLEAR + "?prefix=a&w=3", CLEAR + "?prefix=a&cursor=C1&w=3", CLEAR + "?prefix=a&cursor=C2&w=3");
    }

    @Test
    void retriesAFailedStepOnAnotherMember() {
        node.on("GET /v1/ring", 200, Map.of(), ring("ours", node, other))
                .on(CLEAR, 200, Map.of(), stepResponse(5, "C1"))
                .enqueue(CLEAR, 503, RETRY_NOW, UNAVAILABLE);
        other.on("GET /v1/ring", 200, Map.of(), ring("ours", node, other)).on(CLEAR, 200, Map.of(), COMPLETE);
        assertThat(run("clear chat -y").out()).contains("at least 7 deleted");
        assertThat(stepRequests(other)).containsExactly(CLEAR + "?cursor=C1");
    }

    @Test
    void neverSendsAStepToAnotherClusterAtAMembersAddress() {
        node.on("GET /v1/ring", 200, Map.of(), ring("ours", node, other))
                .on(CLEAR, 503, RETRY_NOW, UNAVAILABLE)
                .enqueue(CLEAR, 200, Map.of(), COMPLETE);
        other.on("GET /v1/ring", 200, Map.of(), ring("theirs", other)).on(CLEAR, 200, Map.of(), COMPLETE);
        assertThat(run("clear chat -y").code()).isZero();
        assertThat(stepRequests(other)).isEmpty();
    }

    @Test
    void waitsForARateLimitButDoesNotRetryARejection() {
        node.on(CLEAR, 429, RETRY_NOW, "{\"type\":\"x/rate-limited\"}")
                .enqueue(CLEAR, 403, Map.of(), "{\"type\":\"x/forbidden\"}");
        Result result = run("clear chat -y");
        assertThat(result.code()).isEqualTo(ExitCodes.AUTH);
        assertThat(result.err()).doesNotContain("resume");
        assertThat(stepRequests(node)).hasSize(2);
    }

    @Test
    void givesUpAfterItsAttemptsAndPrintsTheCursorThatResumes() {
        // Long enough to be mistaken for a join code, which failure messages mask.
        String cursor = "Ab".repeat(200);
        node.on(CLEAR, 200, Map.of(), stepResponse(5, cursor)).enqueue(CLEAR, 503, RETRY_NOW, UNAVAILABLE);
        Result result = run("clear chat -y");
        assertThat(result.code()).isEqualTo(ExitCodes.UNAVAILABLE);
        assertThat(result.out()).isEmpty();
        assertThat(result.err()).contains("at least 5 deleted").endsWith("--cursor " + cursor + "\n");
        assertThat(stepRequests(node)).hasSize(1 + RetryPolicy.MAX_ATTEMPTS);

        node.requests.clear();
        node.on(CLEAR, 200, Map.of(), COMPLETE);
        assertThat(run("clear chat -y --cursor " + cursor).code()).isZero();
        assertThat(stepRequests(node)).containsExactly(CLEAR + "?cursor=" + cursor);
    }

    @Test
    @EnabledOnOs({OS.LINUX, OS.MAC})
    void showsProgressAndExplainsHowToResumeWhenTerminated(@TempDir Path dir) throws Exception {
        node.on(CLEAR, 200, Map.of(), stepResponse(5, "C1")).enqueue(CLEAR, 429, Map.of("Retry-After", "600"), "{}");
        Path err = dir.resolve("err");
        Process clear = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-Dgramme.errTerminal=true",
                        "-Dgramme.dir=" + dir,
                        "-cp",
                        System.getProperty("java.class.path"),
                        Gramme.class.getName(),
                        "clear",
                        "chat",
                        "--yes",
                        "--endpoints=" + node.address())
                .redirectError(err.toFile())
                .start();
        try {
            await().atMost(Duration.ofMinutes(1)).until(() -> stepRequests(node).size() == 2);
            clear.destroy();
            assertThat(clear.waitFor()).isNotZero();
        } finally {
            clear.destroyForcibly();
        }
        assertThat(Files.readString(err)).contains("clear chat  5 keys", "at least 5 deleted", "--cursor C1");
    }

    @Test
    void countAddsEachStepOnceDespiteRetries() {
        String countRequest = "GET /v1/count/chat";
        node.on(
                        countRequest,
                        200,
                        Map.of(),
                        "{\"keys\":1,\"items\":20,\"bytes\":3000000000,\"complete\":false,\"next\":\"C1\"}")
                .enqueue(countRequest, 504, RETRY_NOW, "{\"type\":\"x/quorum-timeout\"}")
                .enqueue(countRequest, 200, Map.of(), "{\"keys\":2,\"items\":30,\"bytes\":400,\"complete\":true}");
        assertThat(run("count chat -o ndjson").out())
                .isEqualTo("{\"bucket\":\"chat\",\"keys\":3,\"items\":50,\"bytes\":3000000400}\n");
        assertThat(stepRequests(node))
                .containsExactly(countRequest, countRequest + "?cursor=C1", countRequest + "?cursor=C1");
    }
}
