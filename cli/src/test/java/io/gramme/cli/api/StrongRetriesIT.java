package io.gramme.cli.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.cli.ClosedPort;
import io.gramme.cli.FakeNode;
import io.gramme.cli.InProcessCli;
import io.gramme.cli.InProcessCli.Result;
import io.gramme.cli.command.ExitCodes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The retries of a change to a strong key: it is applied at most once, and its outcome is reported accurately. */
class StrongRetriesIT {
    private static final String ADD = "POST /v1/strong/b/k";
    private static final Map<String, String> VERSION_HEADER = Map.of("Gramme-Version", "77");

    @TempDir
    Path dir;

    private FakeNode first;
    private FakeNode second;

    @BeforeEach
    void start() throws IOException {
        System.setProperty("gramme.dir", dir.toString());
        first = new FakeNode();
        second = new FakeNode();
    }

    @AfterEach
    void stop() {
        first.close();
        second.close();
        System.clearProperty("gramme.dir");
    }

    private static String problem(String type, String outcome) {
        return outcome == null
                ? "<html>" + type + "</html>"
                : "{\"type\":\"x/" + type + "\",\"detail\":\"failed\",\"outcome\":\"" + outcome + "\"}";
    }

    private Result add() {
        return InProcessCli.runWithoutReadTimeouts(
                List.of("add", "b/k", "1", "-e", first.address() + "," + second.address()));
    }

    /** One header of each attempt, at the first node and then at the second. */
    private List<String> sentHeaders(String header) {
        return Stream.concat(first.requests.stream(), second.requests.stream())
                .filter(request -> request.line().startsWith(ADD))
                .map(request -> request.headers().getOrDefault(header, "-"))
                .toList();
    }

    @ParameterizedTest
    @CsvSource({
        "504, quorum-timeout, unknown, true",
        "504, quorum-timeout, none, false",
        "503, draining, unknown, true",
        "503, draining, none, false",
        "429, rate-limited, none, false",
        "502, bad-gateway, , true"
    })
    void marksARepeatUnlessTheEarlierOutcomeWasNone(int status, String type, String outcome, String repeat) {
        first.on(ADD, status, Map.of(), problem(type, outcome));
        second.on(ADD, 200, VERSION_HEADER, "5");
        assertThat(add()).isEqualTo(new Result(0, "5\n", ""));
        assertThat(sentHeaders("Gramme-Repeat")).containsExactly("false", repeat);
        assertThat(sentHeaders("Idempotency-Key"))
                .containsOnly(sentHeaders("Idempotency-Key").get(0));
        assertThat(sentHeaders("Gramme-Since")).containsExactly(firstSinceHeader(), firstSinceHeader());
    }

    @ParameterizedTest
    @CsvSource({
        "412, precondition-failed, none, 4",
        "409, not-a-number, none, 4",
        "409, conflict, unknown, 6",
        "409, too-late, unknown, 6",
        "409, too-late, none, 6",
        "409, strong-disabled, none, 6",
        "429, rate-limited, none, 6",
        "403, forbidden, none, 6",
        "503, no-majority, none, 6"
    })
    void onlyACommittedRejectionResolvesAnUnknownOutcome(int status, String type, String outcome, int exitCode) {
        first.on(ADD, 504, Map.of(), problem("quorum-timeout", "unknown"));
        first.enqueue(ADD, 503, Map.of(), problem("no-majority", "none"));
        second.on(ADD, status, VERSION_HEADER, problem(type, outcome));
        Result result = add();
        assertThat(result.code()).isEqualTo(exitCode);
        assertThat(result.err().contains("the outcome is unknown")).isEqualTo(exitCode == ExitCodes.TIMEOUT);
        assertThat(sentHeaders("Gramme-Since")).containsOnly(firstSinceHeader());
    }

    private String firstSinceHeader() {
        return sentHeaders("Gramme-Since").get(0);
    }

    @Test
    void takesTheFirstVersionFromTheClock() {
        first.on(ADD, 200, VERSION_HEADER, "5");
        long startNanos = System.nanoTime();
        long startMillis = System.currentTimeMillis();
        add();
        long endMillis = System.currentTimeMillis();
        long elapsedMillis = (System.nanoTime() - startNanos) / 1_000_000 + 1;
        // If the wall clock stepped, the command read it either before the step or after it.
        assertThat((Long.parseLong(firstSinceHeader()) >> 16) + 5_000)
                .satisfiesAnyOf(
                        millis -> assertThat(millis).isBetween(startMillis, startMillis + elapsedMillis),
                        millis -> assertThat(millis).isBetween(endMillis - elapsedMillis, endMillis));
    }

    @Test
    void startsOverWithTheNodesVersionAndKeepsItForRepeats() {
        first.on(ADD, 409, VERSION_HEADER, problem("too-late", "none"));
        first.enqueue(ADD, 504, Map.of(), problem("quorum-timeout", "unknown"));
        second.on(ADD, 200, VERSION_HEADER, "5");
        assertThat(add().out()).isEqualTo("5\n");
        assertThat(sentHeaders("Gramme-Since")).containsExactly(firstSinceHeader(), "77", "77");
        assertThat(sentHeaders("Gramme-Repeat")).containsExactly("false", "false", "true");
        assertThat(sentHeaders("Idempotency-Key").get(2))
                .isEqualTo(sentHeaders("Idempotency-Key").get(1));
    }

    @ParameterizedTest
    @CsvSource({"504, quorum-timeout, 3", "503, draining, 4", "409, too-late, 33"})
    void givesUpAndReportsThatNothingWasChanged(int status, String type, int attempts) {
        first.on(ADD, status, VERSION_HEADER, problem(type, "none"));
        second.on(ADD, status, VERSION_HEADER, problem(type, "none"));
        Result result = add();
        assertThat(result.code()).isEqualTo(ExitCodes.UNAVAILABLE);
        assertThat(result.err()).contains("nothing was changed: " + type);
        assertThat(sentHeaders("Gramme-Repeat")).hasSize(attempts).containsOnly("false");
    }

    @ParameterizedTest
    @CsvSource({"0, 3", "600, 2"})
    void waitsForARateLimitOnlyIfItEndsWithinTheTimeout(String retryAfter, int attempts) {
        first.on(ADD, 429, Map.of("Retry-After", retryAfter), problem("rate-limited", "none"));
        second.on(ADD, 429, Map.of("Retry-After", retryAfter), problem("rate-limited", "none"));
        assertThat(add()).isEqualTo(new Result(ExitCodes.ERROR, "", "gramme: rate-limited: failed (429)\n"));
        assertThat(sentHeaders("Gramme-Repeat")).hasSize(attempts).containsOnly("false");
    }

    @Test
    void repeatsAChangeThatGotNoResponse() {
        first.on("HEAD /v1/ring", 200, Map.of(), "");
        first.dropConnectionOn(ADD);
        second.on(ADD, 200, VERSION_HEADER, "5");
        assertThat(add().out()).isEqualTo("5\n");
        assertThat(sentHeaders("Gramme-Repeat")).containsExactly("false", "true");
    }

    @Test
    void anUnreachableNodeDoesNotMakeTheOutcomeUnknown() {
        second.on(ADD, 503, Map.of(), problem("no-majority", "none"));
        Result result = InProcessCli.runWithoutReadTimeouts(
                List.of("add", "b/k", "1", "-e", ClosedPort.ADDRESS + "," + second.address()));
        assertThat(result.code()).isEqualTo(ExitCodes.UNAVAILABLE);
        assertThat(sentHeaders("Gramme-Repeat")).containsOnly("false");
    }

    @Test
    void readsFromANodeThatReachesAMajority() {
        first.on("GET /v1/strong/b/k", 503, Map.of(), problem("no-majority", "none"));
        second.on("GET /v1/strong/b/k", 200, VERSION_HEADER, "value");
        Result result = InProcessCli.runWithoutReadTimeouts(
                List.of("get", "b/k", "--strong", "-e", first.address() + "," + second.address()));
        assertThat(result).isEqualTo(new Result(0, "value", ""));
    }
}
