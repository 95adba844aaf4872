package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.gramme.node.base.runtime.nio.SystemClock;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The directories of a cluster's snapshot, taken on three nodes with real sockets and disks. */
class SnapshotCommandIT {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static final int KEYS = 40;

    private static LiveCluster cluster;
    private static final List<String> DIRECTORIES = new ArrayList<>();

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream errors = new ByteArrayOutputStream();

    @BeforeAll
    static void takeSnapshot() throws Exception {
        cluster = LiveCluster.start(3, Map.of());
        for (int i = 0; i < KEYS; i++) {
            assertThat(sendDataRequest(i % 3, "PUT", "b/k" + i + "?ttl=1h", "value " + i))
                    .isEqualTo(204);
        }
        assertThat(sendDataRequest(0, "PUT", "b/k1", "its sibling")).isEqualTo(204);
        assertThat(sendDataRequest(0, "DELETE", "b/k2?force=true", "")).isLessThan(300);
        for (int node = 0; node < 3; node++) {
            send(cluster.adminPort(node), "POST", "/v1/admin/snapshot", "{\"name\":\"whole\"}", Map.of());
            int port = cluster.adminPort(node);
            JsonNode part = Await.until(
                    "a part",
                    Duration.ofSeconds(30),
                    () -> parts(port).path(0),
                    snapshot -> snapshot.path("complete").asBoolean());
            assertThat(part.path("epoch").asText()).isNotEmpty();
            DIRECTORIES.add(part.path("path").asText());
        }
        for (int node = 0; node < 3; node++) {
            String body = "{\"id\":\"x1\",\"parts\":[{\"node\":\"n1\"},{\"node\":\"n2\"},{\"node\":\"n3\"}]}";
            assertThat(send(cluster.adminPort(node), "PUT", "/v1/admin/snapshot/whole", body, Map.of())
                            .statusCode())
                    .isEqualTo(204);
        }
    }

    @AfterAll
    static void stop() throws IOException {
        cluster.close();
    }

    private static JsonNode parts(int port) throws Exception {
        return JSON.readTree(
                        send(port, "GET", "/v1/admin/snapshot", "", Map.of()).body())
                .path("snapshots");
    }

    private static HttpResponse<String> send(
            int port, String method, String path, String body, Map<String, String> headers) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .method(method, HttpRequest.BodyPublishers.ofString(body));
        headers.forEach(request::header);
        return HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    private static int sendDataRequest(int node, String method, String path, String body) throws Exception {
        Map<String, String> headers =
                method.equals("PUT") ? Map.of("Content-Type", "text/plain", "Gramme-Meta-Colour", "blue") : Map.of();
        String target = "/v1/kv/" + path + (path.contains("?") ? "&" : "?") + "timeout=30s";
        return send(cluster.dataPort(node), method, target, body, headers).statusCode();
    }

    private int run(String... arguments) {
        return SnapshotCommand.run(
                Arrays.asList(arguments), new SystemClock(), new PrintStream(out, true), new PrintStream(errors, true));
    }

    private int export(List<String> directories) {
        List<String> arguments = new ArrayList<>(List.of("export"));
        arguments.addAll(directories);
        return run(arguments.toArray(new String[0]));
    }

    @Test
    void exportFailsIfItsOutputCannotBeWritten() {
        OutputStream full = new OutputStream() {
            @Override
            public void write(int b) throws IOException {
                throw new IOException("No space left on device");
            }
        };
        List<String> arguments = new ArrayList<>(List.of("export"));
        arguments.addAll(DIRECTORIES);
        int exitCode =
                SnapshotCommand.run(arguments, new SystemClock(), new PrintStream(full), new PrintStream(errors, true));
        assertThat(errors.toString()).contains("could not be written").doesNotContain("keys written");
        assertThat(exitCode).isEqualTo(1);
    }

    private Map<String, JsonNode> exportedSiblings() throws IOException {
        Map<String, JsonNode> siblingsByKey = new TreeMap<>();
        for (String line : out.toString(StandardCharsets.UTF_8).split("\n")) {
            JsonNode document = JSON.readTree(line);
            if (document.path("bucket").asText().equals("b")) {
                assertThat(siblingsByKey.put(document.path("key").asText(), document.path("siblings")))
                        .isNull();
            }
        }
        return siblingsByKey;
    }

    @Test
    void exportsAllPartsWithSiblingsMetadataAndTtls() throws Exception {
        assertThat(export(DIRECTORIES)).as(errors.toString()).isZero();
        Map<String, JsonNode> exported = exportedSiblings();
        assertThat(exported).hasSize(KEYS - 1).doesNotContainKey("k2");
        assertThat(exported.get("k1").findValuesAsText("text")).containsExactlyInAnyOrder("value 1", "its sibling");
        JsonNode sibling = exported.get("k3").path(0);
        assertThat(sibling.path("text").asText()).isEqualTo("value 3");
        assertThat(sibling.path("contentType").asText()).isEqualTo("text/plain");
        assertThat(sibling.path("metadata").path("colour").asText()).isEqualTo("blue");
        assertThat(sibling.path("expires").asText()).startsWith("20");
        assertThat(errors.toString()).doesNotContain("!");
    }

    /** Runs a process without the tests' logging configuration. Library logs must not mix with the exported lines. */
    @Test
    void standardOutputContainsOnlyImportableLines(@TempDir Path directory) throws Exception {
        String classPath = Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(entry -> !Files.exists(Path.of(entry, "logback-test.xml"))
                        && !Files.exists(Path.of(entry, "logback.xml")))
                .collect(Collectors.joining(File.pathSeparator));
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-Xmx256m", "-cp", classPath));
        command.addAll(List.of(Main.class.getName(), "snapshot", "export"));
        command.addAll(DIRECTORIES);
        Path outputFile = directory.resolve("lines");
        Process export = new ProcessBuilder(command)
                .redirectOutput(outputFile.toFile())
                .redirectError(directory.resolve("errors").toFile())
                .start();
        try {
            assertThat(export.waitFor(60, TimeUnit.SECONDS)).isTrue();
        } finally {
            export.destroyForcibly();
        }
        String errorText = Files.readString(directory.resolve("errors"));
        assertThat(Files.readAllLines(outputFile))
                .as(errorText)
                .hasSizeGreaterThanOrEqualTo(KEYS - 1)
                .allMatch(line -> line.startsWith("{"));
        assertThat(errorText).doesNotContain("DEBUG");
    }

    @Test
    void exportToleratesAndReportsOneMissingPart() throws Exception {
        assertThat(export(DIRECTORIES.subList(0, 2))).isZero();
        assertThat(exportedSiblings()).hasSize(KEYS - 1);
        assertThat(errors.toString()).contains("the parts of n3 are not among the directories");
    }

    @Test
    void restorePrintsTheStartCommandForTheMatchingConfiguration(@TempDir Path directory) throws IOException {
        Path nodeDirectory = Files.createDirectory(directory.resolve("my node"));
        Files.writeString(
                nodeDirectory.resolve("gramme.yaml"), "node: {dataDir: '" + nodeDirectory.resolve("data") + "'}\n");
        assertThat(run(
                        "restore",
                        DIRECTORIES.get(0),
                        nodeDirectory.resolve("data").toString()))
                .isZero();
        assertThat(out.toString()).endsWith("with: gramme server -c '" + nodeDirectory + "/gramme.yaml'\n");

        assertThat(run(
                        "restore",
                        DIRECTORIES.get(0),
                        nodeDirectory.resolve("other").toString()))
                .isZero();
        assertThat(out.toString())
                .contains("no valid configuration names this directory")
                .endsWith("gramme server -c FILE --node.dataDir '" + nodeDirectory + "/other'\n");
    }

    @Test
    void restoreByRootGivesTheFilesToTheOwnerOfTheParent(@TempDir Path directory) throws IOException {
        assumeThat(Files.getAttribute(directory, "unix:uid")).isEqualTo(0);
        Files.setAttribute(directory, "unix:uid", 4711);
        assertThat(run(
                        "restore",
                        DIRECTORIES.get(0),
                        directory.resolve("node/data").toString()))
                .isZero();
        try (Stream<Path> paths = Files.walk(directory)) {
            assertThat(paths)
                    .allSatisfy(path ->
                            assertThat(Files.getAttribute(path, "unix:uid")).isEqualTo(4711));
        }
    }

    @Test
    void restoresAnExportedPartAndReportsItsOrigin(@TempDir Path directory) throws IOException {
        Files.createDirectory(directory.resolve("lost+found"));
        assertThat(export(DIRECTORIES.subList(1, 2))).isZero();
        assertThat(run("restore", DIRECTORIES.get(1), directory.toString()))
                .as(errors.toString())
                .isZero();
        assertThat(out.toString()).contains("is restored");
        assertThat(errors.toString()).contains("the part of n2 in a snapshot of n1, n2, n3");
        assertThat(directory.resolve("meta/identity")).exists();
        assertThat(run("restore", DIRECTORIES.get(1), directory.toString())).isEqualTo(1);
        assertThat(errors.toString()).contains("not empty");
    }

    @Test
    void warnsIfThePartBelongsToAnotherNodeThanTheConfigurationNames(@TempDir Path directory) throws IOException {
        Path dataDirectory = directory.resolve("data");
        Files.writeString(directory.resolve("gramme.yaml"), "node:\n  name: n3\n  dataDir: " + dataDirectory + "\n");

        assertThat(run("restore", DIRECTORIES.get(1), dataDirectory.toString())).isZero();

        assertThat(errors.toString()).contains("configured for n3, but now has the identity of n2");
    }

    @Test
    void markRestoredCreatesAMarkerWithTheOwnerOfTheDataFiles(@TempDir Path directory) throws IOException {
        assertThat(run("restore", DIRECTORIES.get(0), directory.toString())).isZero();
        Path marker = directory.resolve("RESTORED");
        byte[] afterRestore = Files.readAllBytes(marker);
        Files.delete(marker);
        Path identity = directory.resolve("meta/identity");
        if (Files.getAttribute(identity, "unix:uid").equals(0)) {
            Files.setAttribute(identity, "unix:uid", 4711);
        }

        for (int attempt = 0; attempt < 2; attempt++) {
            assertThat(run("mark-restored", directory.toString())).isZero();
            assertThat(marker).hasBinaryContent(afterRestore);
            assertThat(Files.getOwner(marker)).isEqualTo(Files.getOwner(identity));
        }
    }

    @Test
    void refusesToMarkARunningNodeASnapshotOrAnotherDirectory(@TempDir Path other) {
        Path snapshot = Path.of(DIRECTORIES.get(0));
        Map.of(
                        snapshot.getParent().getParent(),
                        "stop it first",
                        snapshot,
                        "this directory is a snapshot",
                        other,
                        "is not a data directory")
                .forEach((directory, message) -> {
                    errors.reset();
                    assertThat(run("mark-restored", directory.toString())).isEqualTo(1);
                    assertThat(errors.toString()).contains(message);
                    assertThat(directory.resolve("RESTORED")).doesNotExist();
                });
    }

    @Test
    void reportsADirectoryThatIsNotASnapshot(@TempDir Path directory) {
        assertThat(export(List.of(directory.toString()))).isEqualTo(1);
        assertThat(errors.toString()).contains(directory + " is not a snapshot part");
        assertThat(run("export")).isEqualTo(2);
        assertThat(errors.toString()).contains("usage: gramme snapshot restore");
    }
}
