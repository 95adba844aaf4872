package io.gramme.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.cli.InProcessCli.Result;
import io.gramme.cli.command.CliDirectory;
import io.gramme.cli.command.ExitCodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Two real nodes whose files differ, change and finally keep them from starting. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@EnabledOnOs({OS.LINUX, OS.MAC})
class DiagnosisIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String SECRET = "the-marked-secret-of-this-test";

    @TempDir
    static Path dir;

    private static RealNodes nodes;

    @BeforeAll
    static void startNodesThatDiffer() throws Exception {
        nodes = new RealNodes(dir);
        succeed("local up --nodes 2 --base-port " + nodes.basePort());
        assertThat(run("doctor").out()).doesNotContain("differs", "reports:");
        succeed("local down");
        String operator = token("operator", "operator");
        append(
                "n1",
                "limits: {maxValue: 2MiB, inflight: 100}\ntimeouts: {request: 120s}\nauth: {tokens: [" + operator + ","
                        + token("shop", "old") + "]}");
        append(
                "n2",
                "limits: {maxValue: 4MiB}\ntimeouts: {request: 2m}\nlog: {level: debug}\nauth: {tokens: [" + operator
                        + "," + token("shop", "new") + "," + token("leaver", "leaver") + "]}");
        edit("n1", "name: local,", "name: local, secret: " + SECRET + "1, previousSecret: " + SECRET + "2,");
        edit("n2", "name: local,", "name: local, secret: " + SECRET + "2, previousSecret: " + SECRET + "1,");
        succeed("local up");
    }

    @AfterAll
    static void stopNodes() throws IOException {
        nodes.close();
    }

    private static String hash(String token) throws Exception {
        return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(token.getBytes(UTF_8)));
    }

    private static String token(String name, String token) throws Exception {
        return "{name: " + name + ", hash: \"sha256:" + hash(token) + "\", allow: [read, write, admin]}";
    }

    private static Path file(String node) {
        return CliDirectory.localCluster().resolve(node).resolve("gramme.yaml");
    }

    private static void append(String node, String text) throws IOException {
        Files.writeString(file(node), text + "\n", StandardOpenOption.APPEND);
    }

    private static void edit(String node, String before, String after) throws IOException {
        assertThat(file(node)).content().contains(before);
        Files.writeString(file(node), Files.readString(file(node)).replace(before, after));
    }

    private static Result run(String command) {
        return InProcessCli.runWithoutReadTimeouts(List.of((command + " --token operator").split(" ")));
    }

    private static Result succeed(String command) {
        Result result = run(command);
        assertThat(result.code()).as(result.toString()).isZero();
        return result;
    }

    private static void awaitDoctor(Predicate<String> expected) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + TIMEOUT.toNanos();
        for (String out = run("doctor").out();
                !expected.test(out);
                out = run("doctor").out()) {
            assertThat(System.nanoTime() - deadlineNanos).as(out).isNegative();
            Thread.sleep(1_000);
        }
    }

    private static Map<String, String> bundle(String name) throws IOException {
        succeed("debug bundle " + dir.resolve(name));
        Map<String, String> entries = new TreeMap<>();
        try (ZipFile zip = new ZipFile(dir.resolve(name).toFile())) {
            for (ZipEntry entry : Collections.list(zip.entries())) {
                entries.put(
                        entry.getName(), new String(zip.getInputStream(entry).readAllBytes(), UTF_8));
            }
        }
        assertThat(entries.values())
                .allSatisfy(text -> assertThat(text).doesNotContain(SECRET, "fingerprint", " DEBUG "));
        return entries;
    }

    @Test
    @Order(1)
    void doctorReportsSharedSettingsThatDifferButNoLocalOnesNotationsOrSecrets() throws Exception {
        assertThat(run("doctor").out())
                .contains(
                        "limits.maxValue differs: 2MiB on n1; 4MiB on n2",
                        "token leaver differs: absent on n1; read,write,admin",
                        "token shop differs",
                        "cluster.secret differs: fingerprint")
                .doesNotContain(
                        "token operator",
                        "limits.inflight",
                        "timeouts.request",
                        SECRET,
                        hash("leaver").substring(0, 5));
    }

    @Test
    @Order(1)
    void aTokenInAnotherNodesFileIsListedWithItsNodeAndNotReportedAsGone() {
        String firstNode = " --admin http://127.0.0.1:" + (nodes.basePort() + 1);
        assertThat(succeed("token list").out())
                .containsPattern("leaver .* configuration of n2 ")
                .containsPattern("shop .* configuration of n1 ")
                .containsPattern("operator .* configuration  ");

        Result revoked = run("token revoke leaver" + firstNode);
        assertThat(revoked.code()).isEqualTo(ExitCodes.CONFLICT);
        assertThat(revoked.err()).contains("leaver still works", "configuration of n2");

        succeed("token create temporary --allow read");
        succeed("token revoke temporary");
    }

    @Test
    @Order(1)
    void theDebugLevelLogsConnections() {
        assertThat(file("n2").resolveSibling("node.log")).content().containsPattern("DEBUG .* connected to");
        assertThat(file("n1").resolveSibling("node.log")).content().doesNotContain("DEBUG");
    }

    @Test
    @Order(1)
    void removingTheMachineWithTheKeyOfTheCaWarns() throws IOException {
        Path node = Files.createDirectories(CliDirectory.node());
        assertThat(succeed("plan leave n1").err()).doesNotContain("ca.key");
        succeed("plan clear");

        Files.createFile(node.resolve("ca.crt"));
        assertThat(succeed("plan leave n2").err()).doesNotContain("ca.key");
        succeed("plan clear");
        assertThat(succeed("plan leave n1").err()).contains("the machine of n1 has ca.key");
        succeed("plan clear");
        Files.delete(node.resolve("ca.crt"));
    }

    @Test
    @Order(2)
    void aNodeReportsAChangedFileAndAZoneOrWeightThatTheRingIgnores() throws Exception {
        edit("n2", "zone: a", "zone: b, weight: 2");
        edit("n2", "4MiB", "2MiB");
        edit("n2", "name: leaver", "name: renamed");
        awaitDoctor(out -> out.contains("still uses the old limits.maxValue, auth.tokens")
                && out.contains("gramme plan zone n2 b")
                && out.contains("gramme plan weight n2 2.0"));

        edit("n2", ", weight: 2", "");
        edit("n2", "2MiB", "4096KiB");
        edit("n2", "name: renamed", "name: leaver");
        succeed("plan zone n2 b");
        succeed("plan weight n1 3");
        succeed("plan commit --allow-fewer");
        awaitDoctor(out -> out.contains("health") && !out.contains("reports:"));

        append("n2", "tls: {cert: missing.crt, key: missing.key}");
        awaitDoctor(out -> out.contains("it would not start again") && out.contains("missing.crt"));
        edit("n2", "tls: {cert: missing.crt, key: missing.key}", "repair: {throtle: 1MiB/s}");
        awaitDoctor(out -> out.contains("it would not start again") && out.contains("throtle"));
    }

    @Test
    @Order(3)
    void theBundleHasTheLogAndSettingsOfNodesThatAreDown() throws IOException {
        assertThat(bundle("up.zip").keySet()).noneMatch(name -> name.startsWith("this-machine"));

        succeed("local stop n2");
        Map<String, String> oneDown = bundle("one.zip");
        assertThat(oneDown).containsKey("n1/metrics.txt");
        assertThat(oneDown.get("this-machine/n2/log.txt")).contains("n2 is ready");
        assertThat(oneDown.get("this-machine/n2/config.txt")).contains("repair.throtle");

        succeed("local down");
        Files.writeString(dir.resolve("own.log"), "a line of log.file\n");
        append("n1", "log: {file: '" + dir.resolve("own.log") + "'}");
        Map<String, String> allDown = bundle("all.zip");
        assertThat(allDown.get("this-machine/n1/config.txt")).contains("maxValue: 2MiB");
        assertThat(allDown.get("this-machine/n1/log.txt")).contains("a line of log.file", "n1 is ready");
    }
}
