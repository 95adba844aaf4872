package io.gramme.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.cli.InProcessCli.Result;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.certificates.CertificateAuthority;
import io.gramme.cli.certificates.CertificateKind;
import io.gramme.cli.certificates.IssuedCertificate;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.local.LocalCluster;
import io.gramme.common.pem.Pem;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A command either applies its arguments and has its effect, or reports that it did not. */
class IgnoredArgumentsIT {
    private static final String UNAUTHORIZED = "{\"type\":\"x/unauthorized\",\"detail\":\"no token\"}";

    @TempDir
    Path dir;

    private final String previousDirectory = System.getProperty("gramme.dir", "");
    private final ByteArrayOutputStream shellOutput = new ByteArrayOutputStream();
    private FakeNode node;

    @BeforeEach
    void start() throws IOException {
        System.setProperty("gramme.dir", dir.toString());
        node = new FakeNode();
        String members = "{\"members\":[{\"name\":\"n1\",\"state\":\"alive\",\"data\":\"%1$s\",\"admin\":\"%1$s\"}]}"
                .formatted(node.address());
        node.on("GET /v1/ring", 200, Map.of(), members).on("GET /v1/admin/cluster", 200, Map.of(), members);
    }

    @AfterEach
    void stop() {
        node.close();
        if (previousDirectory.isEmpty()) {
            System.clearProperty("gramme.dir");
        } else {
            System.setProperty("gramme.dir", previousDirectory);
        }
    }

    private static Result run(String line) {
        return InProcessCli.runWithoutReadTimeouts(List.of(line.split(" ", -1)));
    }

    private Result runAtNode(String line) {
        return run(line + " -e " + node.address());
    }

    private List<String> mutatingRequests() {
        return node.requests.stream()
                .map(FakeNode.Request::line)
                .filter(line -> !line.startsWith("GET "))
                .toList();
    }

    @ParameterizedTest
    @CsvSource({
        "put b/k v --replace --context C, --replace would ignore --context",
        "list b --all --limit 5, --all would ignore --limit 5",
        "range b/k --all --limit 5, --all would ignore --limit 5",
        "range b/k --base64, --base64 has no effect",
        "get b/k --sort a --sort-base64 YQ==, only one of --sort and --sort-base64",
        "count b --from a, --from and --to select sort keys",
        "get b/k --strong --r 1, --r does not apply to strong keys",
        "get b/k --strong --sort a, --sort does not apply to strong keys",
        "get b/k --settle, --settle applies only to strong keys",
        "put b/k v --if-match E, --if-match applies only to strong keys",
        "put b/k v --strong --if-match=, --if-match is empty",
        "put b/k v --strong --if-match E --if-absent, cannot both hold",
        "put b/k v --strong --context C, --context does not apply to strong keys",
        "put b/k v --strong --replace, --replace does not apply to strong keys",
        "delete b/k --force --fence 7, --fence applies only to strong keys",
        "delete b/k --strong --w 1, --w does not apply to strong keys",
        "add b/k 1 --fence 0, fencing tokens are positive",
        "list b --strong --items, only one of --items and --strong",
        "export b --strong --no-items, pass one of them",
        "import - --strong --plain, --strong and --plain contradict",
        "import - --replace --skip-existing, --replace and --skip-existing contradict",
        "lock run b/n backup -q, must follow --",
        "watch b/k --count 0, --count is 0",
        "get b/k --key a.key, has no effect without a certificate"
    })
    void rejectsOptionsThatWouldHaveNoEffect(String line, String message) {
        Result result = runAtNode(line);
        assertThat(result.code()).isEqualTo(ExitCodes.USAGE);
        assertThat(result.err()).contains(message);
        assertThat(node.requests).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "bench --rate 0 | --rate is 0, but must be above 0",
                "bench --rate 20000000/s | --rate is 20000000, but",
                "bench --rate NaN | --rate is NaN, but",
                "bench --rate 5/m | is not a valid rate",
                "bench --rate 0.5/s --reads 101 | --reads is 101, but must be from 0 to 100",
                "bench --seconds 0 | --seconds is 0, but",
                "bench --keys 0 | --keys is 0, but",
                "bench --size 2MiB | --size is 2097152, but",
                "bench --outstanding 0 | --outstanding is 0, but",
                "verify --rate 100/s --duration 0 | --duration must be above 0"
            })
    void namesTheInvalidOptionOfAWorkload(String line, String message) {
        Result result = runAtNode(line);
        assertThat(result.code()).isEqualTo(ExitCodes.USAGE);
        assertThat(result.err()).contains(message);
    }

    @Test
    void benchReportsThatARunWasShortAndMissedItsRate() {
        node.on("PUT /v1/buckets/gramme-bench", 200, Map.of(), "{}");
        Result result = runAtNode("bench --rate 100/s --seconds 0.02 --keys 1 --timeout 200ms -o json");
        assertThat(result.out()).as(result.err()).contains("\"rateSustained\" : false", "\"trend\" : \"unknown\"");
        assertThat(result.err()).contains("could not sustain the rate", "a run below 10 seconds");
    }

    @Test
    void benchKeepsTheSettingsOfABucketThatIsInUse() {
        node.on("GET /v1/buckets", 200, Map.of(), "{\"buckets\":[{\"bucket\":\"orders\",\"w\":3}]}");
        node.on("GET /v1/kv/cart", 200, Map.of(), "{\"keys\":[],\"cursor\":\"C\"}");
        node.enqueue("GET /v1/kv/cart", 200, Map.of(), "{\"keys\":[\"alice\"]}");
        assertThat(runAtNode("bench --bucket orders").code()).isEqualTo(ExitCodes.CONFLICT);
        assertThat(runAtNode("bench --bucket cart").code()).isEqualTo(ExitCodes.CONFLICT);
        assertThat(mutatingRequests()).isEmpty();

        node.on("GET /v1/kv/unused", 200, Map.of(), "{\"keys\":[]}");
        runAtNode("bench --bucket unused");
        runAtNode("bench --bucket cart --yes");
        assertThat(mutatingRequests())
                .containsExactly("PUT /v1/buckets/unused", "PUT /v1/buckets/cart?discardSiblings=true");
    }

    @Test
    void planClearReportsThatTheNodeHasNoPlan() {
        node.on("GET /v1/admin/plan", 404, Map.of(), "{\"type\":\"x/no-plan\"}");
        node.on("DELETE /v1/admin/plan", 204, Map.of(), "");
        assertThat(runAtNode("plan clear").err())
                .contains("no plan is staged on n1")
                .doesNotContain("discarded");
    }

    @Test
    void hintsListFailsIfANodeDoesNotReport() {
        Result result = runAtNode("hints list");
        assertThat(result.code()).isEqualTo(ExitCodes.UNAVAILABLE);
        assertThat(result.out()).isEmpty();
    }

    @Test
    void clusterWaitFailsAtOnceWithoutAToken() {
        node.on("GET /v1/ring", 401, Map.of(), UNAUTHORIZED);
        assertThat(runAtNode("cluster wait --timeout 1s").code()).isEqualTo(ExitCodes.AUTH);
    }

    @Test
    void doctorFailsIfTheClusterOfTheActiveProfileIsDown() {
        run("profile set shop endpoints=" + ClosedPort.ADDRESS);
        run("profile use shop");
        Result result = run("doctor");
        assertThat(result.code()).isEqualTo(ExitCodes.UNHEALTHY);
        assertThat(result.out()).contains("no node responded at http://" + ClosedPort.ADDRESS);
    }

    @Test
    void endpointsOverrideTheAdminAddressOfTheProfile() throws IOException {
        try (FakeNode production = new FakeNode()) {
            run("profile set shop endpoints=" + production.address() + " admin=" + production.address());
            run("profile use shop");
            runAtNode("node compact");
            assertThat(production.requests).isEmpty();
            assertThat(mutatingRequests()).containsExactly("POST /v1/admin/compact");
        }
    }

    @Test
    void profileSetReportsSettingsThatCannotWork() {
        assertThat(run("profile set shop ca=" + dir.resolve("missing.crt")).err())
                .contains("does not exist");
        assertThat(run("profile set shop admin=ftp://host").code()).isEqualTo(ExitCodes.USAGE);
        assertThat(run("profile set shop ca=").err()).contains("would have no settings");
    }

    @Test
    void localKillReportsANodeThatIsNotRunningAndSuggestsCommandsForItsCluster() throws IOException {
        Path directory = dir.resolve("other");
        LocalCluster.create(directory, 1, 9);
        assertThat(run("local kill 1 --dir " + directory).err())
                .contains("n1 is not running")
                .contains("gramme cluster status -e http://127.0.0.1:9; gramme local start 1 --dir " + directory);
    }

    @Test
    void suggestedCommandsQuoteTheirArguments() {
        node.on("GET /v1/kv/b", 200, Map.of(), "{\"keys\":[\"a&b\"],\"cursor\":\"C\"}");
        assertThat(runAtNode("list b --prefix a& --limit 1 --values").err())
                .contains("gramme list b --prefix 'a&' --values --cursor C");
    }

    @Test
    void aCommandForOneNodeAlsoReachesANodeThatHasNotJoined() {
        String unjoined = "{\"members\":[],\"withoutSeat\":[{\"id\":\"4\",\"name\":\"n4\"}]}";
        node.on("GET /v1/admin/cluster", 200, Map.of(), unjoined).on("GET /v1/admin/members", 200, Map.of(), unjoined);
        runAtNode("snapshot create --node n4");
        assertThat(mutatingRequests()).containsExactly("POST /v1/admin/snapshot");
    }

    @Test
    void waitAndRingUseTheClusterThatTheAdminOptionNames() {
        run("profile set other endpoints=" + ClosedPort.ADDRESS);
        run("profile use other");
        node.on("GET /v1/admin/ring", 200, Map.of(), "{\"members\":[],\"targets\":[[1]]}");
        assertThat(run("cluster ring --admin " + node.address()).out()).contains("1 moving");
        assertThat(run("cluster wait --for no-transfers --timeout 1ms --admin " + node.address())
                        .err())
                .contains("1 partitions are moving");
    }

    @Test
    @Timeout(60)
    void followingEventsEndsWithTheTimeout() {
        node.on("GET /v1/admin/events", 200, Map.of(), "{\"events\":[]}");
        assertThat(runAtNode("cluster events --follow --timeout 200ms").code()).isZero();
    }

    @Test
    void aContextMayEndWithALineBreakButNotContainOne() {
        runAtNode("put b/k v --context CTX\r\n");
        assertThat(node.requests.get(0).headers()).containsEntry("Gramme-Context", "CTX");
        assertThat(runAtNode("put b/k v --context C\nTX").code()).isEqualTo(ExitCodes.USAGE);
    }

    private CliContext shell(String options) {
        PrintStream output = new PrintStream(shellOutput, true, StandardCharsets.UTF_8);
        CliContext shell = new CliContext(output, output, InProcessCli.UNREACHABLE_TIMEOUTS);
        Commands.forArguments(shell, "shell").parseArgs(("shell " + options).split(" ", -1));
        return shell;
    }

    @Test
    void shellCommandsUseTheCertificatesOfTheShell() throws Exception {
        CertificateAuthority authority = CertificateAuthority.create("test", 2, Instant.now());
        IssuedCertificate client = authority.issue(CertificateKind.CLIENT, List.of("app"), 1);
        Path ca = Files.writeString(
                dir.resolve("ca.crt"), Pem.format(authority.root().certificate()));
        Path cert = Files.writeString(dir.resolve("app.crt"), Pem.format(client.certificate()));
        Path key = Files.writeString(dir.resolve("app.key"), Pem.format(client.key()));
        try (TlsNode tlsNode = new TlsNode(dir, authority.issue(CertificateKind.NODE, List.of("127.0.0.1"), 1), ca)) {
            tlsNode.on("/v1/kv/b/k", "apples");
            CliContext shell = shell("-e " + tlsNode.url() + " --ca " + ca + " --cert " + cert + " --key " + key);
            assertThat(Shell.runCommand(shell, "get", "b/k"))
                    .as("%s", shellOutput)
                    .isZero();
        }
    }

    @Test
    void shellCommandsUseTheTimeoutAndFormatOfTheShell() {
        node.on("PUT /v1/kv/b/k", 204, Map.of(), "");
        CliContext shell = shell("-e " + node.address() + " --timeout 7s -o json");
        Shell.runCommand(shell, "put", "b/k", "v");
        assertThat(shellOutput.toString(StandardCharsets.UTF_8)).contains("\"status\" : 204");
        Shell.runCommand(shell, "put", "b/k", "v", "--timeout", "9s", "-o", "table");
        assertThat(shellOutput.toString(StandardCharsets.UTF_8)).contains("stored b/k");
        assertThat(mutatingRequests()).containsExactly("PUT /v1/kv/b/k?timeout=7s", "PUT /v1/kv/b/k?timeout=9s");
    }

    @Test
    void aShellCommandThatNamesAProfileGoesToThatProfile() throws IOException {
        try (FakeNode other = new FakeNode()) {
            run("profile set other endpoints=" + other.address());
            Shell.runCommand(shell("-e " + node.address() + " --token secret"), "get", "b/k", "-p", "other");
            assertThat(node.requests).isEmpty();
            assertThat(other.requests.get(0).headers()).doesNotContainKey("Authorization");
        }
    }
}
