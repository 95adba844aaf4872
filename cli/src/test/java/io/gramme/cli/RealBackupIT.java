package io.gramme.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.backup.catalog.Catalog;
import io.gramme.backup.format.BackupKey;
import io.gramme.backup.format.Repository;
import io.gramme.backup.store.DirectoryStore;
import io.gramme.cli.api.NodeHttp;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.command.ProcessStatus;
import io.gramme.cli.output.Json;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The life of the background agent, with a real node and a directory. */
@EnabledOnOs({OS.LINUX, OS.MAC})
@Tag("slow")
class RealBackupIT {
    @TempDir
    Path dir;

    private final List<String> credentials = new ArrayList<>();

    private JsonNode run(String... words) throws IOException {
        return run(0, words);
    }

    private JsonNode run(int exitCode, String... words) throws IOException {
        List<String> args = new ArrayList<>(List.of(words));
        args.addAll(List.of("-o", "json"));
        args.addAll(credentials);
        InProcessCli.Result result = InProcessCli.run(args);
        assertThat(result.code()).as(result.toString()).isEqualTo(exitCode);
        return Json.read(result.out());
    }

    private static JsonNode send(RealNodes nodes, CliRequest request) {
        URI node = URI.create("http://127.0.0.1:" + nodes.basePort());
        return new NodeHttp(Duration.ofSeconds(30)).send(node, request).orFail().json();
    }

    private static ProcessHandle agentOf(JsonNode started) {
        return ProcessHandle.of(started.path("pid").asLong()).orElseThrow();
    }

    @Test
    void backsUpThroughRestartsAndNewTokensUntilTheClusterIsPurged() throws IOException {
        try (RealNodes nodes = new RealNodes(dir)) {
            run("local", "up", "-n", "1", "--base-port", Integer.toString(nodes.basePort()));
            run("put", "cart/copied", "1");
            send(nodes, CliRequest.json("PUT", "/v1/indexes/empty/by-city", "{\"fields\":[\"/city\"]}"));
            JsonNode started = run("backup", "start", dir.resolve("offsite").toString(), "--yes");
            Path key = Path.of(started.path("keyFile").asText());
            Path log = Path.of(started.path("log").asText());
            assertThat(run("token", "list").path("tokens")).isEmpty();
            assertThat(run("backup", "start").path("pid")).isEqualTo(started.path("pid"));
            awaitInBackup(key, "copied");
            started = startWithRenewedCredentials(started);
            run("backup", "restore", "empty", "--latest", "--into", "copy", "--yes");
            assertThat(send(nodes, CliRequest.get("/v1/indexes/copy")).toString())
                    .contains("by-city", "/city");

            String root = run("token", "create", "root", "--allow", "read,write,admin")
                    .path("token")
                    .asText();
            credentials.addAll(List.of("--token", root));
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> Files.readString(log).contains("--allow backup"));
            run("put", "cart/changed", "2");
            ProcessHandle withToken = agentOf(run("backup", "start"));
            assertThat(ProcessHandle.of(started.path("pid").asLong()).filter(ProcessStatus::isRunning))
                    .isEmpty();
            awaitInBackup(key, "changed");
            assertThat(run("backup", "verify").path("reported").asBoolean()).isTrue();

            run("backup", "stop");
            assertThat(ProcessStatus.isRunning(withToken)).isFalse();
            assertThat(Files.readString(log)).endsWith(" Stopped.\n");
            assertThat(run(1, "backup", "status").path("state").asText()).isEqualTo("stopped");

            ProcessHandle resumed = agentOf(run("backup", "start"));
            assertThat(run("token", "list").path("tokens")).hasSize(2);
            run("local", "down", "--purge");
            assertThat(ProcessStatus.isRunning(resumed)).isFalse();
            run("backup", "verify", "--from", dir.resolve("offsite").toString(), "-e", ClosedPort.ADDRESS);
        }
    }

    private JsonNode startWithRenewedCredentials(JsonNode started) throws IOException {
        ProcessBuilder start = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-Dgramme.home=" + System.getProperty("gramme.home"),
                        "-Dgramme.dir=" + System.getProperty("gramme.dir"),
                        "-cp",
                        System.getProperty("java.class.path"),
                        Gramme.class.getName(),
                        "backup",
                        "start",
                        "--output=json")
                .redirectError(ProcessBuilder.Redirect.DISCARD);
        start.environment().put("AWS_ACCESS_KEY_ID", "renewed");
        JsonNode restarted = Json.read(start.start().getInputStream().readAllBytes());
        assertThat(restarted.path("pid").asLong())
                .isPositive()
                .isNotEqualTo(started.path("pid").asLong());
        return restarted;
    }

    private void awaitInBackup(Path keyFile, String key) throws IOException {
        Repository repository = Repository.open(
                new DirectoryStore(dir.resolve("offsite")),
                BackupKey.parse(Files.readString(keyFile), ""),
                Runnable::run);
        await().atMost(Duration.ofMinutes(1)).ignoreExceptions().untilAsserted(() -> {
            Set<String> keys = new TreeSet<>();
            new Catalog(repository)
                    .latest()
                    .read(
                            repository,
                            null,
                            entry -> keys.add(new String(entry.key().key(), StandardCharsets.UTF_8)),
                            bytes -> {});
            assertThat(keys).contains(key);
        });
    }
}
