package io.gramme.cli.backup;

import static io.gramme.cli.backup.BackupOperator.assertExit;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.gramme.backup.format.StoreId;
import io.gramme.backup.store.DirectoryStore;
import io.gramme.backup.store.ObjectStore;
import io.gramme.cli.InProcessCli.Result;
import io.gramme.cli.WrittenBackup;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.local.SavedBackup;
import io.gramme.cli.output.Json;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** What {@code start}, {@code stop} and {@code status} claim, and what a second {@code start} keeps. */
@Timeout(120)
class StartAndStopIT {
    private static final String STATUS = "GET /v1/admin/backup";
    private static final String LIVE = ",\"agent\":\"a\",\"agentSilentMillis\":1000";
    private static final long YEAR_2100_MILLIS = 4_102_444_800_000L;

    @TempDir
    Path dir;

    private BackupOperator operator;
    private FakeCluster cluster;

    @BeforeEach
    void start() throws IOException {
        operator = new BackupOperator(dir);
        cluster = operator.cluster;
    }

    @AfterEach
    void stop() {
        operator.close();
    }

    private Result startWithKeep(String keep) {
        return operator.backup("start", "--keep", keep, "--no-agent");
    }

    private static Result onTerminal(String reply, Supplier<Result> command) {
        InputStream in = System.in;
        System.setProperty("gramme.inTerminal", "true");
        System.setIn(new ByteArrayInputStream((reply + "\n").getBytes(StandardCharsets.UTF_8)));
        try {
            return command.get();
        } finally {
            System.setIn(in);
            System.clearProperty("gramme.inTerminal");
        }
    }

    private String recordedLocation() throws IOException {
        List<String> bodies = cluster.requests("PUT /v1/admin/backup").stream()
                .filter(request -> request.line().equals("PUT /v1/admin/backup"))
                .map(request -> request.body())
                .toList();
        return Json.read(bodies.get(bodies.size() - 1)).path("location").asText();
    }

    @Test
    void stopWaitsUntilTheBackupCoversThePresentAndPrintsThatTime() {
        operator.setStatus("on", "/b", LIVE + ",\"complete\":1000");
        String covered = "{\"state\":\"on\",\"complete\":" + YEAR_2100_MILLIS + LIVE + "}";
        String behind = "{\"state\":\"on\",\"complete\":1000" + LIVE + "}";
        List.of(behind, behind, covered).forEach(status -> cluster.node.enqueue(STATUS, 200, Map.of(), status));
        cluster.on("DELETE /v1/admin/backup", covered);

        assertExit(operator.backup("stop"), ExitCodes.OK, "complete until 2100-01-01T00:00:00Z");
        assertThat(cluster.node.requests.stream().map(request -> request.line()))
                .endsWith(STATUS + "/source", STATUS, STATUS, "DELETE /v1/admin/backup");
    }

    @Test
    void stopLeavesBackupsOnIfTheBackupStaysBehind() {
        operator.setStatus("on", "/b", LIVE + ",\"complete\":1000,\"problem\":\"the quota is exceeded\"");
        Result result = operator.backup("stop", "--timeout", "2s");

        assertExit(result, ExitCodes.TIMEOUT, "the quota is exceeded");
        assertThat(result.err()).contains("gramme backup stop --no-wait");
        assertThat(cluster.requests("DELETE")).isEmpty();
    }

    @Test
    void stopLeavesBackupsOnIfTheStoreOrTheKeyFileCannotRestoreTheReportedTime() throws Exception {
        operator.prepare();
        String oldKey = Files.readString(operator.key);
        operator.backup("rotate-key", "--yes");
        operator.backUpOneKey();
        operator.setStatus("on", operator.store, LIVE + ",\"complete\":" + YEAR_2100_MILLIS);
        assertExit(operator.backup("stop"), ExitCodes.ERROR, "the backup is not complete until");

        cluster.on("GET /v1/admin/backup/source", "{\"time\":1000}");
        String newKey = Files.readString(operator.key);
        Files.writeString(operator.key, oldKey);
        assertExit(operator.backup("stop"), ExitCodes.ERROR, "lacks a key");
        assertThat(cluster.requests("DELETE")).isEmpty();

        Files.writeString(operator.key, newKey);
        assertThat(operator.backup("stop").err()).contains("have stopped").doesNotContain("not checked");

        // The key file of a service may be on its machine only.
        Files.delete(operator.key);
        assertExit(operator.backup("stop"), ExitCodes.OK, "the store was not checked");
    }

    @Test
    void stopFailsWithoutAnAgentUnlessItNeedNotWait() {
        operator.setStatus("on", "/b", ",\"complete\":1000,\"agentSilentMillis\":600000");
        assertExit(operator.backup("stop"), ExitCodes.UNAVAILABLE, "no agent is running");
        assertThat(cluster.requests("DELETE")).isEmpty();

        assertExit(operator.backup("stop", "--no-wait"), ExitCodes.OK, "backups have stopped");
        assertThat(cluster.requests("DELETE")).hasSize(1);
    }

    @Test
    void statusAndStopNameARegionThatLags() {
        String covered = LIVE + ",\"complete\":" + YEAR_2100_MILLIS + ",\"laggingRegions\":";
        operator.setStatus("on", "/b", covered + "[{\"name\":\"us\",\"lagMillis\":25000},{\"name\":\"asia\"}]");
        assertExit(operator.backup("status"), ExitCodes.OK, "us is 25s behind");
        assertExit(operator.backup("status"), ExitCodes.OK, "asia has an unknown lag");
        assertExit(operator.backup("stop", "--timeout", "1s"), ExitCodes.TIMEOUT, "us is 25s behind");

        operator.setStatus("on", "/b", covered + "[{\"name\":\"us\",\"lagMillis\":300000}]");
        assertExit(operator.backup("status"), ExitCodes.ERROR, "us is 5m behind");
    }

    @Test
    void statusFailsIfTheAgentReportsAProblemAndNoRestorableTime() {
        operator.setStatus("on", "/b", LIVE + ",\"ranges\":[],\"problem\":\"the key file lacks a key\"");
        assertExit(operator.backup("status"), ExitCodes.ERROR, "the key file lacks a key");
    }

    @Test
    void statusFailsIfAProblemKeepsTheAgentFromCommitting() {
        String problem = ",\"ranges\":[{\"from\":1,\"until\":2}],\"problem\":\"the marker is missing\"";
        operator.setStatus("on", "/b", LIVE + problem);
        assertExit(operator.backup("status"), ExitCodes.OK, "the marker is missing");

        operator.setStatus("on", "/b", ",\"agentSilentMillis\":1000" + problem);
        assertExit(operator.backup("status"), ExitCodes.ERROR, "the marker is missing");
    }

    @Test
    void usesTheSavedAwsProfileAndGivesItToAService() throws IOException {
        assumeThat(System.getenv("AWS_PROFILE")).isNull();
        Path file = Files.writeString(dir.resolve("aws"), "[default]\naws_access_key_id=a\naws_secret_access_key=b\n");
        Map<String, String> settings = Map.of(
                "location",
                "s3://b/p",
                "s3-endpoint",
                "http://" + cluster.node.address(),
                "s3-credentials",
                file.toString(),
                "AWS_PROFILE",
                "my prod",
                "AWS_REGION",
                "eu-west-1");
        assertThatThrownBy(() -> StoreOptions.openStore(settings, Duration.ofSeconds(1), message -> {}))
                .hasMessageContaining("my prod");

        SavedBackup saved = SavedBackup.of("ours");
        saved.save(settings, List.of());
        assertThat(new BackgroundAgent(new CliContext(System.out, System.err), saved).commandLine())
                .startsWith("env AWS_PROFILE='my prod' AWS_REGION=eu-west-1 gramme backup run")
                .doesNotContain("--AWS");
    }

    @Test
    void signsRequestsForTheSavedRegion() throws IOException {
        Path file = Files.writeString(dir.resolve("aws"), "aws_access_key_id=a\naws_secret_access_key=b\n");
        assumeThat(System.getenv("AWS_PROFILE")).isNull();
        Map<String, String> settings = new TreeMap<>(Map.of("location", "s3://b/p", "AWS_REGION", "saved-1"));
        settings.put("s3-endpoint", "http://" + cluster.node.address());
        settings.put("s3-credentials", file.toString());
        try (ObjectStore store = StoreOptions.openStore(settings, Duration.ofMinutes(1), message -> {})) {
            assertThatThrownBy(() -> store.get("absent")).isInstanceOf(IOException.class);
        }
        assertThat(cluster.requests("GET /b/p/absent").toString()).contains("/saved-1/s3/aws4_request");
    }

    @Test
    void anEmptyStoreOfAnotherServiceIsNoReasonToGiveUpWrites() throws IOException {
        String status = "{\"backup\":{\"state\":\"on\",\"location\":\"%s\"%s}}".formatted(operator.store, LIVE);
        StoreSetup setup = new StoreSetup(
                new CliContext(System.out, System.err),
                new DirectoryStore(operator.store),
                Json.read(status),
                Map.of("s3-endpoint", "https://b"),
                Map.of("s3-endpoint", "https://a"));

        assertThatThrownBy(() -> setup.prepare(Map.of("keep", "1d", "key-file", operator.key.toString()), null))
                .hasMessageContaining("an agent is backing up this cluster");
    }

    @Test
    @EnabledOnOs({OS.LINUX, OS.MAC})
    void statusGivesUpOnABlockedDirectory() throws Exception {
        operator.prepare();
        Path marker = operator.store.resolve(ObjectStore.MARKER);
        Files.delete(marker);
        assertThat(new ProcessBuilder("mkfifo", marker.toString()).start().waitFor())
                .isZero();

        Result result = operator.backup("status", "--from", operator.store, "--timeout", "1s");
        // A writer releases the thread that waits at the pipe.
        new RandomAccessFile(marker.toFile(), "rw").close();
        assertExit(result, ExitCodes.UNAVAILABLE, "did not respond within 1s");
    }

    @Test
    void refusesARetentionThatCouldMeanMonths() {
        operator.prepare();
        assertExit(startWithKeep("6M"), ExitCodes.USAGE, "months or minutes");
        assertExit(startWithKeep(" 6 M "), ExitCodes.USAGE, "months or minutes");
        assertExit(startWithKeep("90D"), ExitCodes.OK, "keep: 90d");
        assertExit(startWithKeep("6MIN"), ExitCodes.OK, "keep: 6m");
    }

    @Test
    void aShorterRetentionShowsTheLossAndAsksOnlyOnATerminal() throws Exception {
        operator.backUpOneKey();
        Result declined = onTerminal("n", () -> startWithKeep("1ms"));
        assertExit(declined, ExitCodes.USAGE, "--keep falls from 14d to 1ms");
        assertThat(declined.err()).containsPattern("delete the restorable times from 20\\S+ to 20");
        assertExit(onTerminal("n", () -> operator.backup("run", "--keep", "1ms")), ExitCodes.USAGE, "[y/N]");
        assertExit(operator.backup("start", "--no-agent"), ExitCodes.OK, "keep: 14d");

        assertExit(onTerminal("n", () -> startWithKeep("30d")), ExitCodes.OK, "keep: 30d");
        assertExit(onTerminal("y", () -> startWithKeep("20d")), ExitCodes.OK, "keep: 20d");
        assertExit(startWithKeep("7d"), ExitCodes.OK, "--keep falls from 20d to 7d");

        System.setProperty("gramme.dir", dir.resolve("another machine").toString());
        assertExit(
                operator.backup("start", operator.store, "--key-file", operator.key, "--keep=1ms", "--no-agent", "-y"),
                ExitCodes.OK,
                "delete the restorable times");
    }

    @Test
    void aNewLocationKeepsTheRetentionAndTheKeyAndTheOldOneIsRemembered() {
        operator.backup("start", operator.store, "--key-file", operator.key, "--keep", "forever", "--no-agent", "-y");
        Result moved = operator.backup("start", dir.resolve("second"), "--no-agent", "-y");
        assertExit(moved, ExitCodes.OK, "keep: forever");
        assertExit(moved, ExitCodes.OK, "keyFile: " + operator.key);

        Path other = dir.resolve("other.key");
        operator.backup("start", dir.resolve("third"), "--key-file", other, "--keep", "1d", "--no-agent", "-y");
        assertExit(operator.backup("verify", "--from", operator.store), ExitCodes.ERROR, "no complete copy");
        assertExit(operator.backup("start", operator.store, "--no-agent", "-y"), ExitCodes.OK, "keep: forever");
    }

    @Test
    void aStoreThatLacksTheRecordedBackupGetsAnIdAndKeepsIt() throws Exception {
        operator.backUpOneKey();
        operator.setStatus("stopped", operator.store, ",\"complete\":1000");
        operator.prepare();
        assertThat(recordedLocation()).isEqualTo(operator.store.toString());

        Path former = Files.move(operator.store, dir.resolve("former"));
        assertExit(operator.prepare(), ExitCodes.OK, "0.5.0");
        String withId = recordedLocation();
        assertThat(withId).isNotEqualTo(operator.store.toString());
        assertThat(StoreId.locationOf(withId)).isEqualTo(operator.store.toString());

        operator.setStatus("on", withId, LIVE);
        assertExit(operator.prepare(), ExitCodes.OK, "location: " + operator.store + "\n");
        assertThat(recordedLocation()).isEqualTo(withId);
        assertExit(operator.backup("status"), ExitCodes.OK, operator.store + "\n");

        Files.move(operator.store, dir.resolve("chosen"));
        Files.move(former, operator.store);
        assertExit(operator.backup("verify"), ExitCodes.OK, "not the cluster's current backup");
        assertExit(operator.prepare(), ExitCodes.CONFLICT, "an agent is backing up this cluster");
    }

    @Test
    void recognisesItsStoreWhileThePreviousGenerationHasTheLastCommit() throws IOException {
        WrittenBackup backup = new WrittenBackup(dir, "ours");
        backup.commit(3_000);
        backup.beginGeneration(1_000);
        backup.commit(2_000);
        Object[] start = {"start", backup.location, "--key-file", backup.keyFile, "--keep=forever", "--no-agent", "-y"};

        operator.setStatus("on", backup.location, LIVE + ",\"complete\":3000");
        assertExit(operator.backup(start), ExitCodes.OK, "keep: forever");

        operator.setStatus("on", backup.location, LIVE + ",\"complete\":3001");
        assertExit(operator.backup(start), ExitCodes.CONFLICT, "another store");
    }

    @Test
    void refusesToStartWithAKeyFileFromBeforeARotation() throws Exception {
        operator.prepare();
        Path old = Files.copy(operator.key, dir.resolve("old.key"));
        operator.backup("rotate-key", "--yes");
        operator.backUpOneKey();

        assertExit(operator.backup("start", "--key-file", old, "--no-agent", "-y"), ExitCodes.ERROR, "lacks a key");
        assertExit(operator.backup("run", "--key-file", old), ExitCodes.ERROR, "lacks a key");
    }
}
