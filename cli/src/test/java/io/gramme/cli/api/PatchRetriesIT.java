package io.gramme.cli.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.cli.FakeNode;
import io.gramme.cli.InProcessCli;
import io.gramme.cli.InProcessCli.Result;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.command.ExitCodes;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Retries of a patch, and the exit codes that report its outcome. */
class PatchRetriesIT {
    private static final String PATCH = "PATCH /v1/kv/b/k";

    private FakeNode first;
    private FakeNode second;

    @BeforeEach
    void start() throws IOException {
        first = new FakeNode();
        second = new FakeNode();
    }

    @AfterEach
    void stop() {
        first.close();
        second.close();
    }

    private Result inc() {
        return InProcessCli.run(List.of("inc", "b/k", "-e", first.address() + "," + second.address()));
    }

    /** @param failure a status, and optionally an outcome */
    private static void stubFailure(FakeNode node, String failure) {
        int status = Integer.parseInt(failure.substring(0, 3));
        String outcome = failure.substring(3).strip();
        node.on(PATCH, status, Map.of(), "{\"type\":\"x/failed\",\"outcome\":\"" + outcome + "\"}");
    }

    private static List<String> idempotencyKeys(FakeNode node) {
        return node.requests.stream()
                .filter(request -> request.line().startsWith(PATCH))
                .map(request -> request.headers().get("Idempotency-Key"))
                .toList();
    }

    @Test
    void repeatsAtAnotherNodeWithTheSameIdempotencyKey() {
        first.dropConnectionOn(PATCH);
        second.on(PATCH, 200, Map.of(), "1");
        assertThat(inc()).isEqualTo(new Result(0, "1\n", ""));
        assertThat(idempotencyKeys(second)).hasSize(1).doesNotContainNull().isEqualTo(idempotencyKeys(first));
        assertThat(first.requests)
                .noneMatch(request -> "true".equals(request.headers().get("Gramme-Repeat")));
        assertThat(second.requests)
                .anyMatch(request -> "true".equals(request.headers().get("Gramme-Repeat")));

        inc();
        assertThat(idempotencyKeys(second)).hasSize(2).doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @CsvSource({
        "504 unknown, 503 none, 6, 3",
        "503 partial, 503 none, 6, 3",
        "502,         503 none, 6, 3",
        "504 unknown, 409 none, 6, 2",
        "503 none,    409 none, 4, 2",
        "504 none,    504 none, 5, 3",
        "429 none,    429 none, 1, 3",
        "500 unknown, 503 none, 6, 3",
        "400 none,    503 none, 1, 1"
    })
    void exitsWithTimeoutExactlyIfAnAttemptMayHaveBeenApplied(
            String firstFailure, String secondFailure, int code, int attempts) {
        stubFailure(first, firstFailure);
        stubFailure(second, secondFailure);
        Result result = inc();
        assertThat(result.code()).as(result.err()).isEqualTo(code);
        assertThat(result.err().contains("the outcome is unknown")).isEqualTo(code == ExitCodes.TIMEOUT);
        assertThat(idempotencyKeys(first).size() + idempotencyKeys(second).size())
                .isEqualTo(attempts);
    }

    @Test
    void doesNotRepeatAfterTheRetryWindow() {
        stubFailure(first, "504 unknown");
        NodeHttp http = new NodeHttp(Duration.ofMinutes(1));
        List<URI> endpoints = List.of(URI.create("http://" + first.address()));
        CliRequest patch = new CliRequest("PATCH", "/v1/kv/b/k", Map.of(), new byte[0]);
        assertThatThrownBy(() -> RetryingSender.patch(http, endpoints, KeyName.of("b/k"), patch, Duration.ZERO))
                .hasMessageContaining("the outcome is unknown");
        assertThat(idempotencyKeys(first)).hasSize(1);
    }
}
