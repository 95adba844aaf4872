package io.gramme.chaos.system.backup;

import static io.gramme.chaos.system.SystemCheck.log;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.gramme.chaos.system.SystemCheck;
import io.gramme.chaos.system.backup.WriteHistory.Point;
import io.gramme.chaos.system.backup.Writer.Kind;
import io.gramme.client.AuthException;
import io.gramme.client.Codec;
import io.gramme.client.GrammeClient;
import io.gramme.testkit.Await;
import io.gramme.testkit.load.CliRunner;
import io.gramme.testkit.load.CliRunner.Command;
import io.gramme.testkit.load.Threads;
import io.gramme.testkit.measure.CommandOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The entry point of {@code ./chaos/run backup}. While every kind of key is written and deleted, it kills the agent and
 * a node, undoes an accident, and restores the destroyed cluster onto two nodes. Each restored state must be one that
 * the {@link WriteHistory} allows. {@code build/with-s3} provides the store.
 */
public final class BackupMain {
    private static final String LOCATION = "s3://backups/check";
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Pattern POINT = Pattern.compile("as of (\\S+Z), complete until (\\S+Z)");
    private static final ObjectMapper JSON = new ObjectMapper();

    /** The fewest acknowledged writes of each kind that make a comparison meaningful. */
    private static final int MIN_WRITES = 50;

    private final Path work;
    private final SecureCluster original;
    private final SecureCluster replacement;
    private final CliRunner cli;
    private final List<Writer> writers =
            Stream.of(Kind.values()).map(Writer::new).toList();

    private BackupMain(Path work, int port) {
        this.work = work;
        this.original = new SecureCluster(work.resolve("original"), 3, port);
        this.replacement = new SecureCluster(work.resolve("replacement"), 2, port);
        this.cli = original.cli();
    }

    public static void main(String[] arguments) {
        SystemCheck.runAndExit(
                "usage: ./chaos/run backup [--port N]",
                () -> new CommandOptions("port=19310", List.of(arguments)),
                options -> {
                    Path work = Files.createTempDirectory("gramme-backup-");
                    Runtime.getRuntime().addShutdownHook(new Thread(() -> killAll(work)));
                    log("the logs are in " + work + ", which is kept if the check fails");
                    new BackupMain(work, options.number("port")).run();
                    killAll(work);
                    SecureCluster.delete(work.toFile());
                    log("passed");
                    return true;
                });
    }

    private static void killAll(Path work) {
        ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
        SecureCluster.killAllIn(work.toFile());
    }

    private void run() throws IOException {
        original.start();
        cli.run("bucket create lww siblings=lww");
        cli.run("bucket create documents siblings=merge");
        String token = createToken("application");
        String revokedToken = createToken("leaked");
        long agentDownMillis;
        long coveredMillis;
        try (GrammeClient client = original.client(token)) {
            writers.forEach(writer -> writer.start(client));
            awaitWrites();
            cli.run("backup start --yes " + LOCATION, storeOptions());
            awaitBackupOfNow();
            log("three nodes are backed up to " + LOCATION);
            cli.run("token revoke leaked --yes");
            agentDownMillis = killAgentAndNode();
            undoAccident(client);
            original.machine(2).run("node start");
            cli.run("backup verify --live");
            coveredMillis = System.currentTimeMillis();
            awaitBackupOfNow();
            log("the node is back, and the backup matches the cluster");
            SecureCluster.killAllIn(original.directory().toFile());
            writers.forEach(Writer::stop);
        }
        SecureCluster.delete(original.directory().toFile());
        log("killed all processes, and deleted the cluster and the CLI's directories");
        replacement.cli().run("backup verify --from " + LOCATION, storeOptions());
        checkExport(agentDownMillis);
        restoreAll(coveredMillis, token, revokedToken);
    }

    private String createToken(String name) throws IOException {
        return cli.run("token create -o json --allow read,write", name)
                .json()
                .path("token")
                .asText();
    }

    /** All that survives the cluster: the store, its credentials and the key file. */
    private Object[] storeOptions() {
        Function<String, String> s3 = name -> Objects.requireNonNull(System.getenv("TEST_S3_" + name), name);
        return new Object[] {
            "--s3-endpoint", s3.apply("ENDPOINT"),
            "--s3-region", s3.apply("REGION"),
            "--s3-credentials", s3.apply("CREDENTIALS"),
            "--key-file", work.resolve("backup.key")
        };
    }

    /** Waits for keys that only the initial copy can save. */
    private void awaitWrites() {
        for (Writer writer : writers) {
            Await.until("too few writes to " + writer.kind.bucket() + " succeed", TIMEOUT, 200, () -> {
                writer.checkThread();
                long writes = writer.history.acknowledgedBefore(WriteHistory.NEVER);
                return writes < 2 * MIN_WRITES ? "only " + writes : "";
            });
        }
    }

    /** Waits until the backup is complete up to the time of this call, and returns the last restorable time. */
    private long awaitBackupOfNow() {
        long nowMillis = System.currentTimeMillis();
        long[] restorableMillis = {0};
        Await.until("the backup is not complete until " + Instant.ofEpochMilli(nowMillis), TIMEOUT, 1_500, () -> {
            try {
                JsonNode status = cli.run("backup status -o json").json();
                JsonNode ranges = status.path("ranges");
                restorableMillis[0] =
                        ranges.path(ranges.size() - 1).path("until").asLong();
                boolean isCovered = Math.min(status.path("complete").asLong(), restorableMillis[0]) > nowMillis;
                return isCovered ? "" : status.toString();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        return restorableMillis[0];
    }

    /** Returns a time at which no agent was running. The node stays down. */
    private long killAgentAndNode() throws IOException {
        SecureCluster.killAllIn(cli.directory().resolve("backup").toFile());
        log("killed the agent");
        Threads.sleep(2_000);
        long agentDownMillis = System.currentTimeMillis();
        cli.run("backup start --yes");
        SecureCluster.killAllIn(original.machine(2).directory().toFile());
        log("a new agent has taken over; killed the second node");
        awaitBackupOfNow();
        return agentDownMillis;
    }

    /** Clears a bucket, and restores it in place without the keys that were written after that. */
    private void undoAccident(GrammeClient client) throws IOException {
        Writer writer = writers.stream()
                .filter(each -> each.kind == Kind.PLAIN)
                .findFirst()
                .orElseThrow();
        long beforeMillis = System.currentTimeMillis();
        Threads.sleep(1_000);
        writer.stop();
        long clearMillis = System.currentTimeMillis();
        cli.run("clear plain --yes");
        writer.history.addState(Map.of(), clearMillis, System.currentTimeMillis());
        long afterMillis = awaitBackupOfNow();
        Set<String> laterKeys = new HashSet<>(Set.of("new"));
        for (int i = 0; i < MIN_WRITES; i++) {
            laterKeys.add("k" + 2 * i);
        }
        laterKeys.forEach(key -> assertThat(writer.write(client, key, false)).isTrue());

        long restoreMillis = System.currentTimeMillis();
        JsonNode report = cli.run("backup restore plain --in-place --yes -o json --at " + beforeMillis + " --until "
                        + afterMillis)
                .json();
        long restoredMillis = System.currentTimeMillis();
        log("cleared a bucket and restored it in place: " + report);
        Point point = pointOf(report);
        assertThat(point.atMillis()).isEqualTo(beforeMillis);
        assertThat(report.path("spared").asInt()).as("spared keys").isEqualTo(laterKeys.size());
        Map<String, List<Long>> state = parse(cli.run("export plain"), Kind.PLAIN);
        check(writer, state, key -> laterKeys.contains(key) ? new Point(restoreMillis, restoreMillis + 1) : point);
        writer.history.addState(state, restoreMillis, restoredMillis);
        writer.start(client);
    }

    /** Unlike the newest state, an earlier one is followed in the store by writes that it must not include. */
    private void checkExport(long atMillis) throws IOException {
        Command export =
                replacement.cli().run("backup export --all --from " + LOCATION + " --at " + atMillis, storeOptions());
        Matcher times = POINT.matcher(export.errors());
        assertThat(times.find()).as(export.errors()).isTrue();
        Point point = new Point(
                Instant.parse(times.group(1)).toEpochMilli(),
                Instant.parse(times.group(2)).toEpochMilli());
        assertThat(point.atMillis()).isEqualTo(atMillis);
        log("exported a time at which no agent was running: " + times.group());
        for (Writer writer : writers) {
            check(writer, parse(export, writer.kind), key -> point);
        }
    }

    /** @param coveredMillis a time until which the cluster has reported a complete backup */
    private void restoreAll(long coveredMillis, String token, String revokedToken) throws IOException {
        replacement.start();
        JsonNode report = replacement
                .cli()
                .run("backup restore --all --latest --tokens --yes -o json --from " + LOCATION, storeOptions())
                .json();
        log("restored onto two nodes: " + report);
        Point point = pointOf(report);
        assertThat(point.completeMillis()).as("the completeness time").isGreaterThan(coveredMillis);
        CliRunner application = replacement.cli().with("GRAMME_TOKEN", token);
        try (GrammeClient client = replacement.client(token);
                GrammeClient revoked = replacement.client(revokedToken)) {
            for (Writer writer : writers) {
                check(writer, parse(application.run("export", writer.kind.bucket()), writer.kind), key -> point);
                assertThat(writer.write(client, "k0", false))
                        .as("a write to " + writer.kind.bucket())
                        .isTrue();
            }
            assertThatThrownBy(() ->
                            revoked.bucket("plain", Codec.utf8(), Codec.utf8()).get("k0"))
                    .as("a read with the revoked token")
                    .isInstanceOf(AuthException.class);
        }
        JsonNode settings = replacement.cli().run("bucket show lww -o json").json();
        assertThat(settings.findPath("siblings").asText())
                .as(settings.toString())
                .isEqualTo("lww");
        log("the old token works, the revoked one does not, and the bucket settings are back");
    }

    private static Point pointOf(JsonNode report) {
        return new Point(report.path("at").asLong(), report.path("complete").asLong());
    }

    /** Returns the values in one kind's bucket, by key or, for items, by sort key. */
    private static Map<String, List<Long>> parse(Command export, Kind kind) throws IOException {
        Map<String, List<Long>> state = new TreeMap<>();
        for (String text : export.output().lines().toList()) {
            JsonNode line = JSON.readTree(text);
            if (line.path("bucket").asText().equals(kind.bucket())) {
                String key = line.path(kind == Kind.ITEMS ? "sort" : "key").asText();
                List<Long> values = new ArrayList<>();
                line.path("siblings").forEach(sibling -> values.add(Writer.valueOf(sibling)));
                assertThat(kind.matches(line)).as(text).isTrue();
                assertThat(state.put(key, values))
                        .as("an earlier line for " + text)
                        .isNull();
            }
        }
        return state;
    }

    private static void check(Writer writer, Map<String, List<Long>> state, Function<String, Point> pointOfKey) {
        String bucket = writer.kind.bucket();
        List<String> violations = writer.history.violations(state, pointOfKey);
        assertThat(violations.stream().limit(10))
                .as(violations.size() + " wrong keys in " + bucket)
                .isEmpty();
        long writes = writer.history.acknowledgedBefore(pointOfKey.apply("").completeMillis());
        assertThat(writes).as("acknowledged writes to " + bucket).isGreaterThan(MIN_WRITES);
        log("  %s: %d keys agree with %d acknowledged writes and deletes", bucket, state.size(), writes);
    }
}
