package io.gramme.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.InProcessCli.Result;
import io.gramme.cli.api.Await;
import io.gramme.cli.output.Json;
import io.gramme.client.Bucket;
import io.gramme.client.Codec;
import io.gramme.client.Context;
import io.gramme.client.GrammeClient;
import io.gramme.client.KeyQuery;
import io.gramme.client.StrongBucket;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code gramme verify} against one real node. Each test has its own bucket. */
@EnabledOnOs({OS.LINUX, OS.MAC})
class VerifyIT {
    @TempDir
    static Path directory;

    private static RealNodes nodes;
    private static GrammeClient client;

    @BeforeAll
    static void start() throws IOException {
        nodes = new RealNodes(directory);
        Result up = InProcessCli.run(List.of("local", "up", "--nodes", "1", "--base-port", "" + nodes.basePort()));
        assertThat(up.code()).as(up.toString()).isZero();
        client = GrammeClient.builder()
                .endpoint("http://127.0.0.1:" + nodes.basePort())
                .requestTimeout(Duration.ofSeconds(30))
                .build();
    }

    @AfterAll
    static void stop() throws IOException {
        if (client != null) {
            client.close();
        }
        nodes.close();
    }

    private static Result runCli(String line, String... extraArgs) {
        List<String> args = new ArrayList<>(List.of(line.split(" ")));
        args.addAll(List.of(extraArgs));
        args.addAll(List.of("--timeout", "30s", "-e", "127.0.0.1:" + nodes.basePort()));
        return InProcessCli.run(args);
    }

    /** Runs the command while the action runs, and then interrupts it. */
    private static Result verifyDuring(Runnable action, String options, String... extraArgs) throws Exception {
        FutureTask<Result> run = new FutureTask<>(() -> runCli("verify --duration 10m " + options, extraArgs));
        Thread command = new Thread(run);
        command.start();
        try {
            action.run();
        } catch (RuntimeException failure) {
            command.interrupt();
            throw new AssertionError(run.get(2, TimeUnit.MINUTES).toString(), failure);
        }
        command.interrupt();
        return run.get(2, TimeUnit.MINUTES);
    }

    private static Bucket<String, String> plain(String bucket) {
        return client.bucket(bucket, Codec.utf8(), Codec.utf8());
    }

    private static StrongBucket<String, String> strong(String bucket) {
        return client.strongBucket(bucket, Codec.utf8(), Codec.utf8());
    }

    private static String awaitKey(Supplier<Stream<String>> listKeys) {
        return await().atMost(Duration.ofMinutes(2))
                .until(() -> listKeys.get().findAny(), Optional::isPresent)
                .orElseThrow();
    }

    private static String awaitStrongKey(String bucket, String prefix) {
        return awaitKey(() -> strong(bucket).allKeys(KeyQuery.all().withPrefix(prefix)));
    }

    private static List<String> checkResults(Result result) throws IOException {
        return Json.read(result.out()).path("checks").findValuesAsText("result");
    }

    @Test
    void passesAndLeavesAHistoryAndAnEmptyBucket() throws Exception {
        Path file = directory.resolve("history.jsonl");
        Runnable awaitWritesOfEachWorkload = () -> {
            // Gives the checks a history with many overlapping operations.
            Await.pause(Duration.ofSeconds(3));
            awaitKey(() -> plain("healthy").allKeys(KeyQuery.all()));
            awaitStrongKey("healthy", "counter");
            awaitStrongKey("healthy", "fenced");
        };
        Result result = verifyDuring(
                awaitWritesOfEachWorkload, "--bucket healthy --clients 36 -o json --history", file.toString());

        assertThat(result.code()).as(result.toString()).isZero();
        assertThat(checkResults(result)).containsExactly("passed", "passed", "passed");
        assertThat(plain("healthy").allKeys(KeyQuery.all())).isEmpty();
        assertThat(strong("healthy").allKeys(KeyQuery.all())).isEmpty();
        List<JsonNode> events = new ArrayList<>();
        for (String line : Files.readAllLines(file)) {
            events.add(Json.read(line));
        }
        assertThat(events).extracting(event -> event.path("f").asText()).contains("insert", "read", "get", "acquire");
        assertThat(events)
                .filteredOn(event -> event.path("type").asText().equals("invoke"))
                .hasSize(events.size() / 2);
    }

    @Test
    void reportsKeysChangedByAnotherClientAndEndsEarlyWhenInterrupted() throws Exception {
        Runnable tamper = () -> {
            String setKey = awaitKey(() -> plain("tampered").allKeys(KeyQuery.all()));
            String counterKey = awaitStrongKey("tampered", "counter");
            plain("tampered").put(setKey, "foreign", Context.none());
            strong("tampered").add(counterKey, 1000);
        };
        Result result = verifyDuring(tamper, "--bucket tampered --keys 1 -o json");

        assertThat(result.code()).as(result.toString()).isEqualTo(11);
        assertThat(checkResults(result)).startsWith("violated", "violated");
        assertThat(strong("tampered").allKeys(KeyQuery.all())).isEmpty();
    }

    @Test
    void isInconclusiveIfNoWriteSucceeds() throws IOException {
        assertThat(runCli("bucket create tiny maxValueBytes=1").code()).isZero();
        Result result = runCli("verify --bucket tiny --duration 1ms");
        assertThat(result.code()).as(result.toString()).isEqualTo(12);
        assertThat(result.out()).contains("plain-writes: no write succeeded; the last error was: ");
    }

    @Test
    void refusesABucketWithDataOrWithSettingsThatDiscardWrites() {
        runCli("put with-key/k v");
        runCli("put with-item/k --sort s v");
        strong("with-strong-key").put("k", "v");
        runCli("bucket create with-ttl ttl=1h");
        runCli("bucket create with-lww siblings=lww");
        runCli("bucket create with-merge siblings=merge");
        for (String bucket :
                List.of("with-key", "with-item", "with-strong-key", "with-ttl", "with-lww", "with-merge")) {
            Result result = runCli("verify --duration 1s --bucket", bucket);
            assertThat(result.code()).as(result.toString()).isEqualTo(4);
            assertThat(result.err()).contains("bucket " + bucket).contains("choose another bucket");
        }
        assertThat(plain("with-key").get("k")).isPresent();
    }

    @Test
    void refusesAnUnboundedRun() {
        for (String options : List.of("--clients 0", "--keys 1001", "--rate 0", "--duration 0", "--duration 30d")) {
            Result result = runCli("verify " + options);
            assertThat(result.code()).as(result.toString()).isEqualTo(2);
            assertThat(result.err()).contains(options.split(" ")[0]);
        }
    }

    @Test
    void refusesToOverwriteAHistory() throws IOException {
        Path file = Files.writeString(directory.resolve("earlier.jsonl"), "evidence");
        Result result = runCli("verify --duration 1s --history", file.toString());
        assertThat(result.code()).as(result.toString()).isEqualTo(1);
        assertThat(result.err()).contains("earlier.jsonl already exists", "-y");
        assertThat(file).hasContent("evidence");
    }
}
