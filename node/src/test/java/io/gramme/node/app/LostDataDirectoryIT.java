package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.api.http.RawHttp;
import io.gramme.node.base.config.ConfigResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A single node with a configuration file, whose data directory disappears between two starts. */
class LostDataDirectoryIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @TempDir
    Path directory;

    private Path configFile;
    private Path memberFile;

    @BeforeEach
    void configure() throws IOException {
        configFile = directory.resolve("gramme.yaml");
        memberFile = directory.resolve("n1.member");
        Files.writeString(configFile, """
                node: {shards: 1, dataDir: '%s'}
                listen: {data: "127.0.0.1:0", admin: "127.0.0.1:0", peer: "127.0.0.1:0"}
                replication: {n: 1, partitions: 16}
                """.formatted(directory.resolve("data")));
    }

    private ConfigResult.Loaded load(String... flags) {
        List<String> arguments = new ArrayList<>(List.of("-c", configFile.toString()));
        arguments.addAll(List.of(flags));
        return (ConfigResult.Loaded) Main.load(arguments);
    }

    private NodeProcess.Running start() throws Exception {
        return NodeProcess.start(load(), Optional.of(configFile), UnaryOperator.identity());
    }

    private static void awaitReadiness(NodeProcess.Running node, String expected) throws Exception {
        Await.until(
                "readiness contains " + expected,
                TIMEOUT,
                () -> RawHttp.get(node.admin().port(), "/health/ready").text(),
                text -> text.contains(expected));
    }

    private void runUntilMemberFileExists() throws Exception {
        NodeProcess.Running node = start();
        try {
            awaitReadiness(node, "\"codes\":[]");
            Await.until("the membership is recorded", TIMEOUT, () -> Files.exists(memberFile), exists -> exists);
        } finally {
            node.stop();
        }
    }

    @Test
    void bootstrapsAgainOnlyOnCommand() throws Exception {
        runUntilMemberFileExists();
        // As after an upgrade from a release that kept no record.
        Files.delete(memberFile);
        runUntilMemberFileExists();
        Files.move(directory.resolve("data"), directory.resolve("lost"));

        NodeProcess.Running node = start();
        try {
            awaitReadiness(node, "\"codes\":[\"bootstrap\"");
            var read = RawHttp.get(node.data().port(), "/v1/kv/b/k");
            assertThat(read.status()).isEqualTo(503);
            assertThat(read.text()).contains("n1.member", "gramme cluster bootstrap --admin http://" + node.admin());

            assertThat(RawHttp.send(node.admin().port(), "POST", "/v1/admin/bootstrap", "{}")
                            .status())
                    .isEqualTo(200);
            awaitReadiness(node, "\"codes\":[]");
        } finally {
            node.stop();
        }
    }

    private Object readMemberFile(String... flags) {
        return MemberFile.of(load(flags).config(), Optional.of(configFile))
                .orElseThrow()
                .read();
    }

    @Test
    void theMemberFileAppliesToAnotherDataDirectoryOnlyIfTheClusterHadOtherMembers() throws Exception {
        String singleNodeContent = "name gramme\r\ndata " + directory.resolve("data") + "\r\n";
        Files.writeString(memberFile, singleNodeContent);
        assertThat(readMemberFile()).isNotNull();
        assertThat(readMemberFile("--node.dataDir", "/another/disk")).isNull();

        Files.writeString(memberFile, singleNodeContent + "peer 10.0.0.2:7072\n");
        assertThat(readMemberFile("--node.dataDir", "/another/disk")).isNotNull();
        assertThat(readMemberFile("--cluster.name", "another")).isNull();
    }

    @Test
    void aDamagedMemberFileStillCounts() throws Exception {
        Files.writeString(memberFile, "peer nonsense");
        assertThat(readMemberFile()).isNotNull();
    }
}
