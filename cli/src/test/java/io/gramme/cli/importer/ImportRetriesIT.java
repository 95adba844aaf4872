package io.gramme.cli.importer;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.cli.FakeNode;
import io.gramme.cli.InProcessCli;
import io.gramme.cli.InProcessCli.Result;
import io.gramme.cli.command.ExitCodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The repeats of an import's writes, and the outcome that it reports. */
class ImportRetriesIT {
    private static final String PUT = "PUT /v1/kv/b/k";
    private static final Map<String, String> RETRY_NOW = Map.of("Retry-After", "0");

    @TempDir
    Path dir;

    private FakeNode node;

    @BeforeEach
    void start() throws IOException {
        System.setProperty("gramme.dir", dir.toString());
        node = new FakeNode().on("GET /v1/ring", 200, Map.of(), "{}");
    }

    @AfterEach
    void stop() {
        node.close();
        System.clearProperty("gramme.dir");
    }

    private Result importKey(String option) throws IOException {
        Path file = Files.writeString(dir.resolve("input"), "{\"bucket\":\"b\",\"key\":\"k\",\"value\":1}");
        return InProcessCli.run(List.of("import", file.toString(), option, "-e", node.address()));
    }

    private static String problem(String type, String outcome) {
        return "{\"type\":\"x/" + type + "\",\"outcome\":\"" + outcome + "\"}";
    }

    private List<String> sent(String header) {
        return node.requests.stream()
                .filter(request -> request.line().startsWith("PUT"))
                .map(request -> request.headers().getOrDefault(header, "-"))
                .toList();
    }

    @ParameterizedTest
    @CsvSource({"--plain, /v1/kv/b/k", "--strong, /v1/strong/b/k"})
    void marksOnlyTheAttemptsThatFollowAnUncertainOne(String option, String path) throws IOException {
        node.on("PUT " + path, 503, RETRY_NOW, problem("overloaded", "none"))
                .enqueue("PUT " + path, FakeNode.NO_RESPONSE, Map.of(), "")
                .enqueue("PUT " + path, 204, Map.of(), "");

        assertThat(importKey(option).code()).isZero();

        assertThat(sent("Gramme-Repeat")).containsExactly("-", "-", "true");
        assertThat(sent("Idempotency-Key").stream().distinct()).singleElement().isNotEqualTo("-");
        assertThat(sent("Gramme-Since").stream().distinct())
                .singleElement()
                .matches(since -> since.equals("-") == option.equals("--plain"));
    }

    @ParameterizedTest
    @CsvSource({
        "0, unknown, 503, overloaded, 6",
        "504, unknown, 409, too-late, 6",
        "504, unknown, 403, forbidden, 6",
        "504, none, 504, quorum-timeout, 5",
        "503, none, 403, forbidden, 7"
    })
    void exitsWithTimeoutExactlyIfTheWriteMayHaveBeenApplied(
            int firstStatus, String firstOutcome, int status, String type, int code) throws IOException {
        node.on(PUT, firstStatus, RETRY_NOW, problem("failed", firstOutcome))
                .enqueue(PUT, status, RETRY_NOW, problem(type, "none"));

        Result result = importKey("--plain");

        assertThat(result.code()).as(result.err()).isEqualTo(code);
        assertThat(result.err().contains("the outcome is unknown")).isEqualTo(code == ExitCodes.TIMEOUT);
    }

    @Test
    void givesUpWithAReadableMessageIfTheLastResponseIsLost() throws IOException {
        node.on(PUT, 503, RETRY_NOW, problem("quorum-failed", "none"));
        for (int attempt = 2; attempt < 8; attempt++) {
            node.enqueue(PUT, 503, RETRY_NOW, problem("quorum-failed", "none"));
        }
        node.enqueue(PUT, FakeNode.NO_RESPONSE, Map.of(), "");

        Result result = importKey("--plain");

        assertThat(result.code()).isEqualTo(ExitCodes.TIMEOUT);
        assertThat(result.err()).contains("line 1: the outcome is unknown").doesNotContain("Exception");
        assertThat(sent("Gramme-Repeat")).hasSize(8);
    }

    @Test
    void givesUpIfAnOverloadNeverEnds() throws IOException {
        node.on(PUT, 503, RETRY_NOW, problem("overloaded", "none"));

        assertThat(importKey("--plain").code()).isEqualTo(ExitCodes.UNAVAILABLE);
        assertThat(sent("Gramme-Repeat")).hasSize(68).containsOnly("-");
    }

    @Test
    void readsTheKeyIfTheConditionOfARepeatFails() throws IOException {
        node.on(PUT, FakeNode.NO_RESPONSE, Map.of(), "").enqueue(PUT, 412, Map.of(), "");
        node.on("GET /v1/kv/b/k", 200, Map.of(), "{\"siblings\":[{\"contentType\":\"application/json\",\"value\":1}]}");

        assertThat(importKey("--plain").code()).isZero();
        assertThat(sent("Gramme-Repeat")).hasSize(2);
    }
}
