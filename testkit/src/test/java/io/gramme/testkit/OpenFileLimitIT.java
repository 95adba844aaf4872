package io.gramme.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests a node with a low open file limit against clients that open idle connections. */
@DisabledOnOs(OS.WINDOWS)
class OpenFileLimitIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    @TempDir
    Path directory;

    private int dataPort;
    private int adminPort;

    private Process start(int openFileLimit) throws IOException {
        FreePorts ports = new FreePorts(System.nanoTime());
        dataPort = ports.allocate();
        adminPort = ports.allocate();
        Map<String, String> settings = new TreeMap<>();
        settings.put("node.name", "n1");
        settings.put("node.dataDir", directory.resolve("data").toString());
        settings.put("listen.data", "127.0.0.1:" + dataPort);
        settings.put("listen.admin", "127.0.0.1:" + adminPort);
        settings.put("listen.peer", "127.0.0.1:" + ports.allocate());
        settings.put("replication.n", "1");
        Path configFile = directory.resolve("gramme.yaml");
        Files.writeString(configFile, NodeYaml.render(settings));
        List<String> command =
                new ArrayList<>(List.of("sh", "-c", "ulimit -n " + openFileLimit + " && exec \"$@\"", "sh"));
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-cp", ClassPath.text()));
        command.addAll(List.of(WatchedNode.class.getName(), "server", "-c", configFile.toString()));
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("node.log").toFile());
        builder.environment().keySet().removeIf(key -> key.startsWith("GRAMME_"));
        return builder.start();
    }

    private String readLog() throws IOException {
        return Files.readString(directory.resolve("node.log"));
    }

    private int status(String method, int port, String path) {
        try {
            HttpURLConnection connection = (HttpURLConnection)
                    URI.create("http://127.0.0.1:" + port + path).toURL().openConnection();
            connection.setRequestMethod(method);
            connection.setReadTimeout(5_000);
            if (method.equals("PUT")) {
                connection.setDoOutput(true);
                connection.getOutputStream().write('x');
            }
            return connection.getResponseCode();
        } catch (IOException e) {
            return 0;
        }
    }

    @Test
    void idleClientsCannotExhaustFileDescriptors() throws Exception {
        Process node = start(256);
        List<Socket> idleSockets = new ArrayList<>();
        try {
            Await.until(
                    "the node is not ready",
                    TIMEOUT,
                    () -> status("GET", adminPort, "/health/ready") == 200 ? "" : "no");
            for (int i = 0; i < 300; i++) {
                idleSockets.add(new Socket(InetAddress.getLoopbackAddress(), i % 3 == 0 ? adminPort : dataPort));
            }
            for (Socket socket : idleSockets) {
                socket.close();
            }
            Await.until(
                    "the node does not accept writes",
                    TIMEOUT,
                    () -> status("PUT", dataPort, "/v1/kv/b/k") == 204 ? "" : "no");
            assertThat(node.isAlive()).isTrue();
            assertThat(readLog()).contains("limits.connections is 10000, but the open file limit is 256:");
        } finally {
            node.destroyForcibly().waitFor();
        }
    }

    @Test
    void exitsWithAdviceIfTheOpenFileLimitIsTooLow() throws Exception {
        Process node = start(110);
        try {
            assertThat(node.waitFor()).isOne();
            assertThat(readLog())
                    .contains("the open file limit of this process is 110,")
                    .contains("ulimit -n");
        } finally {
            node.destroyForcibly().waitFor();
        }
    }
}
