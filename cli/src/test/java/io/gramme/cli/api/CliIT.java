package io.gramme.cli.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gramme.cli.ClosedPort;
import io.gramme.cli.FakeNode;
import io.gramme.cli.Gramme;
import io.gramme.cli.command.CliDirectory;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.command.UnexpectedErrors;
import io.gramme.cli.local.LocalCluster;
import io.gramme.cli.output.Json;
import io.gramme.cli.output.PipeAwareOutput;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Runs commands against a node with scripted responses, and checks their requests, output and exit codes. */
class CliIT {
    private static final String SIBLINGS = """
            {"bucket":"cart","key":"alice","context":"CTX","siblings":[
             {"tag":"AQ3fR","contentType":"text/plain","lastModified":"2026-01-01T00:00:00Z","size":6,"text":"apples"},
             {"tag":"BB70a","contentType":"application/json","lastModified":"2026-01-01T00:00:01Z","size":7,"value":{"a":1}}]}
            """;

    private FakeNode node;
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    @BeforeEach
    void start() throws IOException {
        node = new FakeNode();
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private int run(String... args) {
        List<String> allArgs = new ArrayList<>(Arrays.asList(args));
        allArgs.addAll(List.of("-e", node.address()));
        CommandLine commandLine =
                Gramme.commandLine(new CliContext(new PrintStream(out, true), new PrintStream(err, true)));
        commandLine.setErr(new PrintWriter(err, true, StandardCharsets.UTF_8));
        return commandLine.execute(allArgs.toArray(String[]::new));
    }

    private String stdout() {
        return out.toString(StandardCharsets.UTF_8);
    }

    private String stderr() {
        return err.toString(StandardCharsets.UTF_8);
    }

    @Test
    void getWritesTheRawValueAndNothingElse() {
        node.on("GET /v1/kv/cart/a%2F%2E", 200, Map.of("Gramme-Context", "CTX"), "two\nlines\n");
        assertThat(run("get", "cart/a/.", "--r", "1")).isZero();
        assertThat(stdout()).isEqualTo("two\nlines\n");
        assertThat(stderr()).isEmpty();
        assertThat(node.requests.get(0).line()).isEqualTo("GET /v1/kv/cart/a%2F%2E?r=1");
    }

    @Test
    void printsSiblingsAsATableAndExitsWithConflict() {
        node.on("GET /v1/kv/cart/alice", 300, Map.of(), SIBLINGS);
        assertThat(run("get", "cart/alice")).isEqualTo(ExitCodes.CONFLICT);
        assertThat(stdout()).isEqualTo("""
                        SIBLING  TYPE              SIZE  WRITTEN               VALUE
                        AQ3fR    text/plain           6  2026-01-01T00:00:00Z  apples
                        BB70a    application/json     7  2026-01-01T00:00:01Z  {"a":1}
                        """);
        assertThat(stderr()).contains("2 siblings").contains("--union");
    }

    @Test
    void jsonRequestsAndPrintsTheWholeDocument() throws IOException {
        node.on("GET /v1/kv/cart/alice", 200, Map.of(), SIBLINGS);
        assertThat(run("get", "cart/alice", "-o", "json")).isEqualTo(ExitCodes.CONFLICT);
        assertThat(Json.read(stdout())).isEqualTo(Json.read(SIBLINGS));
        assertThat(node.requests.get(0).headers()).containsEntry("Accept", "application/vnd.gramme.siblings+json");
    }

    @Test
    void ndjsonPrintsOneLinePerRow() {
        node.on("GET /v1/kv/cart/alice", 200, Map.of(), SIBLINGS);
        run("get", "cart/alice", "-o", "ndjson");
        assertThat(stdout().lines()).hasSize(2).first().asString().startsWith("{\"tag\":\"AQ3fR\"");
    }

    @Test
    void putReplaceUsesTheContextOfItsRead() {
        node.on("GET /v1/kv/cart/alice", 300, Map.of("Gramme-Context", "CTX"), SIBLINGS);
        node.on("PUT /v1/kv/cart/alice", 204, Map.of("Gramme-Durable", "3; owners=3; hinted=0"), "");
        assertThat(run("put", "cart/alice", "both", "--replace", "--w", "3")).isZero();
        FakeNode.Request put = node.requests.get(1);
        assertThat(put.line()).isEqualTo("PUT /v1/kv/cart/alice?w=3");
        assertThat(put.body()).isEqualTo("both");
        assertThat(put.headers()).containsEntry("Gramme-Context", "CTX").containsKey("Idempotency-Key");
        assertThat(stdout()).isEmpty();
        assertThat(stderr()).contains("stored cart/alice: durable on 3; owners=3; hinted=0");
    }

    @Test
    void deleteWithoutContextPrintsTheRemedy() {
        String problem =
                "{\"type\":\"https://gramme.io/problems/context-required\",\"detail\":\"needs a context\",\"outcome\":\"none\"}";
        node.on("DELETE /v1/kv/cart/alice", 428, Map.of(), problem);
        assertThat(run("delete", "cart/alice")).isEqualTo(ExitCodes.CONFLICT);
        assertThat(stderr()).contains("context-required: needs a context (428)").contains("--force");
    }

    @Test
    void everyFailureHasItsExitCode() {
        int[][] exitCodesByStatus = {
            {404, 3}, {412, 4}, {409, 4}, {503, 5}, {507, 5}, {504, 6}, {401, 7}, {403, 7}, {400, 1}
        };
        for (int[] statusAndExitCode : exitCodesByStatus) {
            node.on("GET /v1/kv/b/k", statusAndExitCode[0], Map.of(), "{\"type\":\"x/y\",\"detail\":\"z\"}");
            assertThat(run("get", "b/k")).as("status %d", statusAndExitCode[0]).isEqualTo(statusAndExitCode[1]);
        }
    }

    @Test
    void quorumFailuresNameTheNodesAndTheOutcome() {
        String problem = """
                {"type":"https://gramme.io/problems/quorum-timeout","detail":"2 of 3","outcome":"unknown",
                 "failed":[{"node":"n2","reason":"no answer"}]}
                """;
        node.on("PUT /v1/kv/b/k", 504, Map.of(), problem);
        assertThat(run("put", "b/k", "v")).isEqualTo(ExitCodes.TIMEOUT);
        assertThat(stderr()).contains("n2: no answer").contains("outcome unknown");
    }

    @Test
    void aFailedRingChangeDoesNotSuggestALowerQuorum() {
        String problem = "{\"type\":\"https://gramme.io/problems/quorum-timeout\",\"detail\":\"%s\"}";
        Function<String, String> adviceFor = detail -> new CliResponse(
                        URI.create("http://n1"),
                        504,
                        Map.of(),
                        problem.formatted(detail).getBytes(StandardCharsets.UTF_8))
                .failure()
                .nextStep();
        assertThat(adviceFor.apply("no majority of the deciders answered; nothing happened"))
                .contains("gramme cluster status", "gramme cluster recover")
                .doesNotContain("--w");
        assertThat(adviceFor.apply("only 1 of 2 replicas answered in time")).contains("--w");
    }

    @Test
    void skipsAnAddressWithoutAListener() {
        node.on("GET /v1/kv/b/k", 200, Map.of(), "v");
        assertThat(run("get", "b/k", "-e", "http://" + ClosedPort.ADDRESS)).isZero();
        assertThat(stdout()).isEqualTo("v");
    }

    @Test
    void statusFindsTheAdminPortThroughTheRing() {
        String member = "{\"index\":0,\"name\":\"n1\",\"state\":\"%s\",\"data\":\"%s\",\"admin\":\"%s\",\"zone\":\"a\","
                + "\"weight\":1.0,\"partitions\":256}";
        String alive = member.formatted("alive", node.address(), node.address());
        String dead =
                member.formatted("dead", ClosedPort.ADDRESS, ClosedPort.ADDRESS).replace("n1", "n2");
        node.on("GET /v1/ring", 200, Map.of(), "{\"members\":[" + alive + "]}");
        node.on(
                "GET /v1/admin/cluster",
                200,
                Map.of(),
                "{\"cluster\":\"c1\",\"epoch\":\"1\",\"n\":3,\"r\":2,\"w\":2,\"healthy\":false,"
                        + "\"partitions\":{\"ok\":0,\"degraded\":200,\"withoutQuorum\":56},\"members\":["
                        + alive + "," + dead + "]}");
        node.on("GET /v1/admin/hints", 200, Map.of(), "{\"pending\":7,\"bytes\":70,\"targets\":[]}");
        // The command omits a hint count that takes more than a second.
        await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
            out.reset();
            assertThat(run("cluster", "status")).isEqualTo(ExitCodes.UNHEALTHY);
            assertThat(stdout()).containsPattern("n1 +alive .* 7\n");
        });
        assertThat(stdout())
                .contains("N=3 R=2 W=2  unavailable")
                .contains("56 without quorum")
                .containsPattern("n2 +dead .* -\n");
        assertThat(stderr()).contains("n2 is dead");
    }

    @Test
    void statusExplainsHowToStartANodeOfTheLocalCluster(@TempDir Path home) throws IOException {
        System.setProperty("gramme.dir", home.toString());
        try {
            LocalCluster.create(CliDirectory.localCluster(), 2, 7070);
            String member = "{\"name\":\"%s\",\"state\":\"%s\",\"data\":\"%s\",\"admin\":\"%s\"}";
            String alive = member.formatted("n1", "alive", node.address(), node.address());
            String localMember = member.formatted("n2", "dead", "127.0.0.1:7170", ClosedPort.ADDRESS);
            String remoteMember = member.formatted("n3", "dead", "10.0.0.3:7070", ClosedPort.ADDRESS);
            String memberProblem = "{\"member\":\"%s\",\"reason\":\"dead\",\"since\":\"2026-01-01T00:00:00Z\","
                    + "\"text\":\"it is dead\",\"next\":\"look at %s\"}";
            node.on("GET /v1/ring", 200, Map.of(), "{\"members\":[" + alive + "]}");
            node.on(
                    "GET /v1/admin/cluster",
                    200,
                    Map.of(),
                    "{\"members\":[" + alive + "," + localMember + "," + remoteMember + "],\"troubles\":["
                            + memberProblem.formatted("n2", "n2") + "," + memberProblem.formatted("n3", "n3") + "]}");
            assertThat(run("cluster", "status")).isZero();
            assertThat(stderr()).contains("it is dead (since 2026", "next: gramme local start n2", "next: look at n3");
            node.on(
                    "GET /v1/admin/cluster",
                    200,
                    Map.of(),
                    "{\"partitions\":{\"withoutQuorum\":1},\"members\":[" + alive + "," + localMember
                            + "],\"troubles\":[" + memberProblem.formatted("n2", "n2 and recover") + "]}");
            run("cluster", "status");
            assertThat(stderr())
                    .as("without a quorum, starting it is not the only remedy")
                    .contains("n2 and recover");
        } finally {
            System.clearProperty("gramme.dir");
        }
    }

    @Test
    void doesNotAdviseStartingAMemberWhoseAddressAnEmptyNodeHasTaken() {
        String member = "{\"name\":\"%s\",\"state\":\"%s\",\"data\":\"%s\",\"admin\":\"%3$s\",\"peer\":\"%s\"}";
        String alive = member.formatted("n1", "alive", node.address(), "10.0.0.1:7072");
        String dead = member.formatted("n2", "dead", ClosedPort.ADDRESS, "10.0.0.2:7072");
        node.on("GET /v1/ring", 200, Map.of(), "{\"members\":[" + alive + "]}");
        node.on("GET /v1/admin/cluster", 200, Map.of(), """
                {"members": [%s, %s], "withoutSeat": [{"name": "n2~ab12", "peer": "10.0.0.2:7072"}],
                 "troubles": [{"member": "n2", "reason": "dead", "text": "n2 is dead", "next": "start it"}]}
                """.formatted(alive, dead));

        assertThat(run("cluster", "status")).isZero();
        assertThat(stderr()).contains("next: gramme plan replace n2 n2~ab12").doesNotContain("start it");
    }

    @Test
    void printsTheVersionAsTextAndJson() throws IOException {
        assertThat(run("version")).isZero();
        assertThat(stdout()).startsWith("gramme ").contains(Runtime.version().toString());
        out.reset();
        assertThat(run("version", "-o", "json")).isZero();
        assertThat(Json.read(stdout()).path("java").asText())
                .isEqualTo(Runtime.version().toString());
    }

    @Test
    void suggestsTheIntendedCommandForATypo() {
        assertThat(run("lokate", "b/k")).isEqualTo(ExitCodes.USAGE);
        assertThat(stderr()).contains("locate");
        assertThat(run("get")).isEqualTo(ExitCodes.USAGE);
        assertThat(run("get", "nokey")).isEqualTo(ExitCodes.USAGE);
        assertThat(stderr()).contains("BUCKET/KEY");
    }

    @Test
    void localCommandsReportAMissingCluster() {
        assertThat(run("local", "status", "--dir", "/nonexistent/gramme")).isEqualTo(ExitCodes.NOT_FOUND);
        assertThat(stderr()).contains("gramme local up");
    }

    @Test
    void stopsTheWholeLocalClusterIfNoNodeIsNamed(@TempDir Path dir) throws IOException {
        LocalCluster.create(dir, 2, 9);
        assertThat(run("local", "stop", "--dir", dir.toString())).isZero();
        assertThat(stderr()).contains("n1, n2 have stopped");
        assertThat(run("local", "stop", "2", "--dir", dir.toString())).isZero();
        assertThat(stderr()).contains("n2 has stopped");
    }

    @Test
    void explainsWhyAFileCannotBeUsed() {
        String missingFile = "/nonexistent/gramme/cart.ndjson";
        assertThat(run("export", "cart", missingFile)).isEqualTo(ExitCodes.ERROR);
        assertThat(stderr())
                .isEqualTo("gramme: " + missingFile + " does not exist, or its directory does not\n")
                .doesNotContain("\tat ");
    }

    @Test
    void printsTheStackTraceOfAnUnexpectedErrorOnlyOnRequest() {
        CommandFailure failure = UnexpectedErrors.toFailure(new IllegalStateException("odd"));
        assertThat(failure).hasMessageContaining("internal error").hasMessageContaining("odd");
        node.on("GET /v1/kv/b", 200, Map.of(), "[\"no node returns an array here\"]");
        assertThat(run("list", "b")).isEqualTo(ExitCodes.ERROR);
        assertThat(stderr()).contains("internal error").doesNotContain("\tat ");
        run("list", "b", "-v");
        assertThat(stderr()).contains("\tat ");
    }

    @Test
    void exitsSilentlyOnABrokenPipe() {
        OutputStream brokenPipe = new OutputStream() {
            @Override
            public void write(int b) throws IOException {
                throw new IOException("Broken pipe");
            }
        };
        node.on("GET /v1/kv/cart/alice", 200, Map.of(), SIBLINGS);
        CommandLine commandLine = Gramme.commandLine(
                new CliContext(PipeAwareOutput.stream(brokenPipe, StandardCharsets.UTF_8), new PrintStream(err, true)));
        assertThat(commandLine.execute("watch", "cart/alice", "-o", "json", "-e", node.address()))
                .isEqualTo(ExitCodes.BROKEN_PIPE);
        assertThat(stderr()).isEmpty();
    }

    @Test
    void explainsMissingTlsRequirements() {
        String detail = "this cluster takes clients with a certificate only: one that tls.clientCa has issued";
        node.on("GET /v1/kv/b/k", 401, Map.of(), "{\"type\":\"x/unauthorized\",\"detail\":\"" + detail + "\"}");
        assertThat(run("get", "b/k")).isEqualTo(ExitCodes.AUTH);
        assertThat(stderr()).contains(detail).contains("--cert FILE --key FILE").doesNotContain("--token");
        node.on("GET /v1/kv/b/k", 400, Map.of(), "{\"type\":\"x/https-required\",\"detail\":\"speaks TLS\"}");
        assertThat(run("get", "b/k")).isEqualTo(ExitCodes.ERROR);
        assertThat(stderr()).contains("-e https://HOST:PORT");
    }

    @Test
    void aMissingTokenIsReportedWithTheRemedy() {
        Map<String, String> challenge = Map.of("WWW-Authenticate", "Bearer realm=\"gramme\"");
        String problem = "{\"type\":\"x/unauthorized\",\"detail\":\"a token is required\"}";
        for (String body : List.of("", problem)) {
            for (String command : List.of("get b/k", "put b/k v", "delete b/k --force")) {
                String[] args = command.split(" ");
                node.on(args[0].toUpperCase(Locale.ROOT) + " /v1/kv/b/k", 401, challenge, body);
                err.reset();
                assertThat(run(args)).as(command).isEqualTo(ExitCodes.AUTH);
                boolean hasDetail = !body.isEmpty();
                assertThat(stderr())
                        .contains(hasDetail ? "a token is required" : "the access token is missing or unknown")
                        .contains("--token TOKEN");
            }
        }
    }

    @Test
    void failsIfStdoutIsOnAFullDisk() {
        OutputStream fullDisk = new OutputStream() {
            @Override
            public void write(int b) throws IOException {
                throw new IOException("No space left on device");
            }
        };
        node.on("GET /v1/kv/cart/alice", 200, Map.of(), "apples");
        CommandLine commandLine = Gramme.commandLine(
                new CliContext(PipeAwareOutput.stream(fullDisk, StandardCharsets.UTF_8), new PrintStream(err, true)));
        assertThat(commandLine.execute("get", "cart/alice", "-e", node.address()))
                .isEqualTo(ExitCodes.ERROR);
        assertThat(stderr()).isEqualTo("gramme: cannot write to stdout: No space left on device\n");
    }

    @Test
    void explainsAWrongSchemeOrPort() {
        assertThat(run("get", "b/k", "-e", "ftp://127.0.0.1")).isEqualTo(ExitCodes.USAGE);
        assertThat(stderr()).contains("'ftp://127.0.0.1' is not a valid address");
        assertThat(run("get", "b/k")).isEqualTo(ExitCodes.NOT_FOUND);
        assertThat(stderr()).contains("check that -e is a data port");
    }

    @Test
    void theSuggestedNextPageKeepsThePrefix() {
        node.on("GET /v1/kv/cart", 200, Map.of(), "{\"keys\":[{\"key\":\"ab\"}],\"cursor\":\"CUR\"}");
        run("list", "cart", "--prefix", "a", "--limit", "1");
        assertThat(stderr()).contains("next: gramme list cart --prefix a --cursor CUR");
    }

    @Test
    void waitSendsTheToken() {
        node.on("GET /v1/ring", 200, Map.of(), "{\"members\":[]}");
        assertThat(run("cluster", "wait", "--token", "secret")).isZero();
        assertThat(node.requests.get(0).headers()).containsEntry("Authorization", "Bearer secret");
    }

    @Test
    void namesANodeThatDoesNotReportItsHints() {
        String members = "{\"members\":[{\"name\":\"n1\",\"state\":\"alive\",\"data\":\"%1$s\",\"admin\":\"%1$s\"}]}"
                .formatted(node.address());
        node.on("GET /v1/ring", 200, Map.of(), members);
        node.on("GET /v1/admin/cluster", 200, Map.of(), members);
        node.on("GET /v1/admin/hints", 403, Map.of(), "{\"type\":\"x/forbidden\",\"detail\":\"not you\"}");
        run("hints", "list");
        assertThat(stderr()).contains("n1 did not report its hints: forbidden: not you (403)");
    }

    @Test
    void purgeKeepsUnrelatedFiles(@TempDir Path dir) throws IOException {
        LocalCluster cluster = LocalCluster.create(dir, 2, 9);
        Path unrelatedFile = Files.writeString(dir.resolve("letter.txt"), "dear");
        cluster.deleteFiles();
        try (Stream<Path> remaining = Files.list(dir)) {
            assertThat(remaining).containsExactly(unrelatedFile);
        }
        Files.delete(unrelatedFile);
        LocalCluster.create(dir, 2, 9).deleteFiles();
        assertThat(dir).doesNotExist();
    }
}
