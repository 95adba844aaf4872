package io.gramme.cli.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.cli.FakeNode;
import io.gramme.cli.InProcess;
import io.gramme.cli.InProcess.Ran;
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

    private Ran inc() {
        return InProcess.run(List.of("inc", "b/k", "-e", first.address() + "," + second.address()));
    }

    /** @param failure a status, and optionally an outcome */
    private static void fail(FakeNode node, String failure) {
        int status = Integer.parseInt(failure.substring(0, 3));
        String outcome = failure.substring(3).strip();
        node.on(PATCH, status, Map.of(), "{\"type\":\"x/failed\",\"outcome\":\"" + outcome + "\"}");
    }

    private static List<String> keys(FakeNode node) {
        return node.requests.stream()
                .filter(request -> request.line().startsWith(PATCH))
                .map(request -> request.headers().get("Idempotency-Key"))
                .toList();
    }

    @Test
    void repeatsAtAnotherNodeWithTheSameIdempotencyKey() {
        first.dropConnectionOn(PATCH);
        second.on(PATCH, 200, Map.of(), "1");
        assertThat(inc()).isEqualTo(new Ran(0, "1\n", ""));
        assertThat(keys(second)).hasSize(1).doesNotContainNull().isEqualTo(keys(first));
        assertThat(first.requests).noneMatch(request -> request.headers().containsKey("Gramme-Repeat"));
        assertThat(second.requests)
                .anyMatch(request -> "true".equals(request.headers().get("Gramme-Repeat")));

        inc();
        assertThat(keys(second)).hasSize(2).doesNotHaveDuplicates();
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
    void exitsWithSixExactlyIfAnAttemptMayHaveBeenApplied(String atFirst, String atSecond, int code, int attempts) {
        fail(first, atFirst);
        fail(second, atSecond);
        Ran ran = inc();
        assertThat(ran.code()).as(ran.err()).isEqualTo(code);
        assertThat(ran.err().contains("the outcome is unknown")).isEqualTo(code == ExitCodes.TIMEOUT);
        assertThat(keys(first).size() + keys(second).size()).isEqualTo(attempts);
    }

    @Test
    void doesNotRepeatAfterTheRetryWindow() {
        fail(first, "504 unknown");
        NodeHttp http = new NodeHttp(Duration.ofMinutes(1));
        List<URI> bases = List.of(URI.create("http://" + first.address()));
        CliRequest patch = new CliRequest("PATCH", "/v1/kv/b/k", Map.of(), new byte[0]);
        assertThatThrownBy(() -> Retries.patch(http, bases, KeyName.of("b/k"), patch, Duration.ZERO))
                .hasMessageContaining("the outcome is unknown");
        assertThat(keys(first)).hasSize(1);
    }
}
