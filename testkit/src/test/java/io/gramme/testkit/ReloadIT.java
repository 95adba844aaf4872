package io.gramme.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests a node's response to SIGHUP. */
@EnabledOnOs(OS.LINUX)
class ReloadIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final String OLD_TOKEN = "the-old-token-of-this-test-0123456789";
    private static final String NEW_TOKEN = "the-new-token-of-this-test-0123456789";

    @TempDir
    Path directory;

    private int adminPort;

    @Test
    void reopensTheLogAndReloadsTokensUnlessInvalidOrEmpty() throws Exception {
        assumeThat(ignoresHangup())
                .as("under nohup, child processes ignore SIGHUP")
                .isFalse();
        Files.writeString(directory.resolve("tokens.yaml"), tokensYaml(OLD_TOKEN));
        Process node = start();
        try {
            Await.until("the first token is not accepted", TIMEOUT, () -> status(OLD_TOKEN) == 200 ? "" : "no");
            reload(node, tokensYaml(NEW_TOKEN), "reloaded the configured access tokens (1)");
            Await.until("the new token is not accepted", TIMEOUT, () -> status(NEW_TOKEN) == 200 ? "" : "no");
            assertThat(status(OLD_TOKEN)).isEqualTo(401);

            reload(node, "- {name: [", "the access tokens were not reloaded");
            reload(node, "[]", "would open this node to everyone");
            assertThat(status(NEW_TOKEN)).isEqualTo(200);
            assertThat(status(OLD_TOKEN)).isEqualTo(401);
        } finally {
            node.destroyForcibly().waitFor();
        }
    }

    private static boolean ignoresHangup() throws IOException {
        return Files.readAllLines(Path.of("/proc/self/status")).stream()
                .anyMatch(line -> line.matches("SigIgn:.*[13579bdf]"));
    }

    /** Removes the log first, so the expected message can appear only in a reopened file. */
    private void reload(Process node, String yaml, String expected) throws Exception {
        Path log = directory.resolve("node.log");
        Files.delete(log);
        Files.writeString(directory.resolve("tokens.yaml"), yaml);
        assertThat(new ProcessBuilder("sh", "-c", "kill -HUP " + node.pid())
                        .start()
                        .waitFor())
                .isZero();
        Await.until("the log lacks: " + expected, TIMEOUT, () -> {
            assertThat(node.isAlive()).isTrue();
            try {
                return Files.readString(log).contains(expected) ? "" : Files.readString(log) + "(end)";
            } catch (IOException e) {
                return e.toString();
            }
        });
    }

    private static String tokensYaml(String secret) throws Exception {
        byte[] hash = MessageDigest.getInstance("SHA-256").digest(secret.getBytes(UTF_8));
        return "- {name: admin, hash: \"sha256:" + HexFormat.of().formatHex(hash) + "\", allow: [admin]}\n";
    }

    private Process start() throws IOException {
        FreePorts ports = new FreePorts(System.nanoTime());
        adminPort = ports.allocate();
        Map<String, String> settings = new TreeMap<>();
        settings.put("node.name", "n1");
        settings.put("node.shards", "1");
        settings.put("listen.data", "127.0.0.1:" + ports.allocate());
        settings.put("listen.admin", "127.0.0.1:" + adminPort);
        settings.put("listen.peer", "127.0.0.1:" + ports.allocate());
        settings.put("replication.n", "1");
        settings.put("auth.tokensFile", "tokens.yaml");
        settings.put("log.file", "node.log");
        Files.writeString(directory.resolve("gramme.yaml"), NodeYaml.render(settings));
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-cp", ClassPath.text()));
        command.addAll(List.of(WatchedNode.class.getName(), "server"));
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("output").toFile());
        builder.environment().keySet().removeIf(key -> key.startsWith("GRAMME_"));
        return builder.start();
    }

    private int status(String token) {
        try {
            HttpURLConnection connection =
                    (HttpURLConnection) URI.create("http://127.0.0.1:" + adminPort + "/v1/admin/tokens")
                            .toURL()
                            .openConnection();
            connection.setRequestProperty("Authorization", "Bearer " + token);
            connection.setReadTimeout((int) TIMEOUT.toMillis());
            return connection.getResponseCode();
        } catch (IOException e) {
            return 0;
        }
    }
}
