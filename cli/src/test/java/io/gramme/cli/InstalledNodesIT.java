package io.gramme.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gramme.cli.InProcessCli.Result;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.local.ManagedNodeDirectory;
import io.gramme.cli.output.Json;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** {@code init}, {@code join} and {@code node} with real processes. Each machine is a loopback address. */
@EnabledOnOs(OS.LINUX)
@Tag("slow")
class InstalledNodesIT {
    @TempDir
    Path dir;

    private RealNodes nodes;

    @BeforeEach
    void install() throws IOException {
        nodes = new RealNodes(dir);
        runOk(1, "init 127.0.0.1 --no-start --base-port " + nodes.basePort());
    }

    @AfterEach
    void stop() throws IOException {
        for (int machine = 1; machine <= 2; machine++) {
            new ManagedNodeDirectory(node(machine)).stop("n" + machine, true);
        }
        nodes.close();
    }

    private Path node(int machine) {
        return dir.resolve("machine" + machine).resolve("node");
    }

    private Result runOn(int machine, String line) {
        System.setProperty("gramme.dir", dir.resolve("machine" + machine).toString());
        return InProcessCli.run(List.of(line.split(" ", -1)));
    }

    private Result runOk(int machine, String line) {
        Result result = runOn(machine, line);
        assertThat(result.code()).as(result.err()).isZero();
        return result;
    }

    private String joinCode() throws IOException {
        return Json.read(runOk(1, "init --add 127.0.0.2 -o json").out())
                .at("/machines/0/code")
                .asText();
    }

    @Test
    void anAddedNodeRequiresTheSameCredentialsAndGetsAdviceThatFitsItsState() throws IOException {
        String oldCode = joinCode();
        Files.writeString(node(1).resolve("secret"), "12".repeat(32));
        Path file = node(1).resolve("gramme.yaml");
        Files.writeString(file, Files.readString(file).replace("tls: {", "tls: {clientCa: ca.crt, "));
        Files.delete(node(1).resolveSibling("profiles.properties"));
        runOk(1, "node start");

        Result rejected = runOn(2, "join " + oldCode);
        assertThat(rejected.code()).isEqualTo(ExitCodes.UNHEALTHY);
        assertThat(rejected.err()).contains("its cluster secret differs").contains("gramme join --force");
        runOk(2, "node stop");
        String code = joinCode();
        assertThat(runOk(2, "join --force " + code).err()).contains("gramme plan join n2");

        runOk(1, "plan join n2");
        runOk(1, "plan commit --allow-fewer");
        Files.writeString(node(2).resolve("secret"), "34".repeat(32));
        runOk(1, "cluster wait --for balanced");
        assertThat(runOn(2, "node restart").err()).contains("if n2 stopped now", "--force");
        Path secondFile = node(2).resolve("gramme.yaml");
        String settings = Files.readString(secondFile);
        Files.writeString(secondFile, settings.replace(":" + (nodes.basePort() + 1), ":" + (nodes.basePort() + 5)));
        assertThat(runOn(2, "node restart").err()).contains("if n2 stopped now");
        Files.writeString(secondFile, settings);
        Result refused = runOn(2, "node restart --force");
        assertThat(refused.code()).isEqualTo(ExitCodes.UNHEALTHY);
        assertThat(refused.err()).contains("no cluster.secret in common").contains("restart no other node");
        Files.writeString(node(2).resolve("secret"), "12".repeat(32));
        runOk(2, "node stop");
        assertThat(runOk(2, "join " + code).err()).contains("next: gramme cluster status");

        runOk(2, "profile set gramme cert= key=");
        Result anonymous = runOn(2, "put b/k v -e https://127.0.0.2:" + nodes.basePort());
        assertThat(anonymous.code()).isEqualTo(ExitCodes.AUTH);
        assertThat(anonymous.err()).contains("tls.clientCa").contains("pass --cert FILE");
    }

    @Test
    void restartKeepsANodeRunningThatWouldNotStartAgain() throws IOException {
        runOk(1, "node start");
        String pid = Files.readString(node(1).resolve("pid"));
        Path file = node(1).resolve("gramme.yaml");
        String valid = Files.readString(file);
        Files.writeString(file, "repair: {throtle: 1MiB/s}\n", StandardOpenOption.APPEND);

        assertThat(runOn(1, "node restart").err()).contains("n1 keeps running", "throtle");

        Files.writeString(file, valid.replace("127.0.0.1:", "192.0.2.1:").replace("0.0.0.0:", "192.0.2.1:"));
        assertThat(runOn(1, "node restart").err()).contains("n1 keeps running", "not an address of this machine");
        Files.writeString(file, valid + "replication: {partitions: 32}\n");
        assertThat(runOn(1, "node restart").err()).contains("replication.partitions cannot change");
        Files.writeString(file, valid);

        assertThat(node(1).resolve("pid")).hasContent(pid);
        assertThat(runOk(1, "node ok-to-stop").err()).contains("n1 can stop now");
    }

    @Test
    void restartReportsALostIdentityBeforeAndAfterTheStop() throws IOException {
        runOk(1, "node start");
        await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> runOk(1, "put b/k v"));
        Files.delete(node(1).resolve("data/meta/identity"));
        await().atMost(Duration.ofSeconds(30))
                .untilAsserted(
                        () -> assertThat(runOn(1, "cluster status -o json").out())
                                .contains("config-invalid", "meta/identity"));

        Result forced = runOn(1, "node restart --force");

        assertThat(forced.code()).isEqualTo(ExitCodes.UNHEALTHY);
        assertThat(forced.err()).contains("no longer a member");
        assertThat(runOk(1, "node restart").err()).contains("has restarted");
    }

    @Test
    void restartRefusesACopyOfTheDataDirectoryButAcceptsALinkToIt() throws IOException {
        runOk(1, "node start");
        await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> runOk(1, "put b/k v"));
        Path data = node(1).resolve("data");
        Path copy = Files.createDirectories(dir.resolve("copy/meta")).getParent();
        Files.copy(data.resolve("meta/identity"), copy.resolve("meta/identity"));
        Path file = node(1).resolve("gramme.yaml");
        String valid = Files.readString(file);

        Files.writeString(file, valid.replace(data.toString(), copy.toString()));
        assertThat(runOn(1, "node restart").err()).contains("is not the directory in use");

        Path link = Files.createSymbolicLink(dir.resolve("link"), data);
        Files.writeString(file, valid.replace(data.toString(), link.toString()));
        runOk(1, "node restart");
        assertThat(runOk(1, "get b/k").out()).contains("v");
    }

    @Test
    void restartStartsANodeThatHadToBeKilled() throws IOException, InterruptedException {
        runOk(1, "node start");
        String pid = Files.readString(node(1).resolve("pid")).split(" ", -1)[0];
        assertThat(new ProcessBuilder("kill", "-STOP", pid).start().waitFor()).isZero();

        assertThat(runOn(1, "node restart").err()).contains("cannot check", "did not respond", "--force");
        assertThat(runOk(1, "node restart --force").err()).contains("was killed", "has restarted");
    }

    @Test
    void restartTakesNoRejectedCheckAsPermission() throws IOException {
        runOk(1, "node start");
        String pid = Files.readString(node(1).resolve("pid"));
        Files.writeString(node(1).resolve("admin.token"), "a-token-that-the-node-has-not-loaded");

        Result rejected = runOn(1, "node restart");

        assertThat(rejected.code()).isEqualTo(ExitCodes.AUTH);
        assertThat(rejected.err()).contains("cannot check", "--force");
        assertThat(node(1).resolve("pid")).hasContent(pid);
    }

    @Test
    void restartKeepsANodeRunningWhoseNewPortIsInUse() throws IOException {
        runOk(1, "node start");
        String pid = Files.readString(node(1).resolve("pid"));
        Path file = node(1).resolve("gramme.yaml");
        String valid = Files.readString(file);
        String newPort = ":" + (nodes.basePort() + 5);

        try (ServerSocket other = new ServerSocket(nodes.basePort() + 5, 50, InetAddress.getLoopbackAddress())) {
            for (int port = nodes.basePort(); port <= nodes.basePort() + 1; port++) {
                Files.writeString(file, valid.replace(":" + port, ":" + other.getLocalPort()));
                assertThat(runOn(1, "node restart").err()).contains("would not start again", newPort);
                assertThat(node(1).resolve("pid")).hasContent(pid);
            }
        }

        assertThat(runOk(1, "node restart").err()).contains("has restarted");
    }

    @Test
    void restartKeepsANodeRunningWhoseLogFileCannotBeWritten() throws IOException {
        runOk(1, "node start");
        String pid = Files.readString(node(1).resolve("pid"));
        Path log = node(1).resolve("node.log");
        Files.delete(log);
        Files.createDirectory(log);

        assertThat(runOn(1, "node restart").err()).contains("n1 keeps running", "log.file");
        assertThat(node(1).resolve("pid")).hasContent(pid);
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() ->
                        assertThat(runOn(1, "cluster status -o json").out()).contains("config-invalid", "log.file"));
    }

    @Test
    void restartAcceptsTlsFilesThatWereMovedOnceTheConfigurationNamesThem() throws IOException {
        runOk(1, "node start");
        Files.move(node(1).resolve("node.key"), node(1).resolve("moved.key"));
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(
                        () -> assertThat(runOn(1, "cluster status -o json").out())
                                .contains("certificate-files", "config-invalid"));
        Path file = node(1).resolve("gramme.yaml");
        Files.writeString(file, Files.readString(file).replace("node.key", "moved.key"));

        assertThat(runOk(1, "node restart").err()).contains("has restarted");
    }

    @Test
    void startNamesACertificateThatTheCliDoesNotTrustAndItsAdviceWorks() throws IOException {
        Path companyCaDir = dir.resolve("company");
        runOk(1, "cert authority --dir " + companyCaDir);
        runOk(1, "cert node 127.0.0.1 --dir " + companyCaDir + " --to " + companyCaDir);
        Files.copy(
                companyCaDir.resolve("127.0.0.1.crt"),
                node(1).resolve("node.crt"),
                StandardCopyOption.REPLACE_EXISTING);
        Files.copy(
                companyCaDir.resolve("127.0.0.1.key"),
                node(1).resolve("node.key"),
                StandardCopyOption.REPLACE_EXISTING);
        assertThat(runOn(1, "node start").err())
                .contains("n1 is running with " + node(1).resolve("node.crt"))
                .contains("append the certificate of the issuing CA to " + node(1).resolve("ca.crt"));
        Files.writeString(
                node(1).resolve("ca.crt"), Files.readString(companyCaDir.resolve("ca.crt")), StandardOpenOption.APPEND);
        assertThat(runOk(1, "node start").err()).contains("n1 is already running");
    }

    @Test
    void startDoesNotMistakeAnotherListenerForTheNode() throws IOException {
        try (ServerSocket other = new ServerSocket(nodes.basePort() + 1, 1, InetAddress.getLoopbackAddress())) {
            assertThat(runOn(1, "node start").err())
                    .contains("port " + other.getLocalPort() + ", which n1 needs, is in use");
        }
    }
}
