package io.gramme.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.InProcess.Ran;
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
        Ran up = InProcess.run(List.of("local", "up", "--nodes", "1", "--base-port", "" + nodes.basePort()));
        assertThat(up.code()).as(up.toString()).isZero();
        client = GrammeClient.builder()
                .endpoint("http://127.0.0.1:" + nodes.basePort())
                .requestTimeout(Duration.ofSeconds(30))
                .build();
        // The first grant on a new node may take longer than the short leases of the workload.
        client.locks("warm-up")
                .acquire("lock", Duration.ofMinutes(1), Duration.ofMinutes(1))
                .close();
    }

    @AfterAll
    static void stop() throws IOException {
        if (client != null) {
            client.close();
        }
        nodes.close();
    }

    private static Ran gramme(String line, String... more) {
        List<String> args = new ArrayList<>(List.of(line.split(" ")));
        args.addAll(List.of(more));
        args.addAll(List.of("--timeout", "30s", "-e", "127.0.0.1:" + nodes.basePort()));
        return InProcess.run(args);
    }

    private static Bucket<String, String> plain(String bucket) {
        return client.bucket(bucket, Codec.utf8(), Codec.utf8());
    }

    private static StrongBucket<String, String> strong(String bucket) {
        return client.strongBucket(bucket, Codec.utf8(), Codec.utf8());
    }

    private static String awaitKey(Supplier<Stream<String>> list) {
        return await().atMost(Duration.ofMinutes(2))
                .until(() -> list.get().findAny(), Optional::isPresent)
                .orElseThrow();
    }

    private static List<String> results(Ran ran) throws IOException {
        return Json.read(ran.out()).path("checks").findValuesAsText("result");
    }

    @Test
    void passesWritesAHistoryAndLeavesItsBucketEmpty() throws IOException {
        Path file = directory.resolve("history.jsonl");
        Ran ran = gramme("verify --bucket healthy --clients 36 --duration 3s -o json --history", file.toString());

        assertThat(ran.code()).as(ran.toString()).isZero();
        assertThat(results(ran)).containsExactly("passed", "passed", "passed");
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
        FutureTask<Ran> run =
                new FutureTask<>(() -> gramme("verify --bucket tampered --keys 1 --duration 10m -o json"));
        Thread command = new Thread(run);
        command.start();
        try {
            String set = awaitKey(() -> plain("tampered").allKeys(KeyQuery.all()));
            String counter =
                    awaitKey(() -> strong("tampered").allKeys(KeyQuery.all().withPrefix("counter")));
            plain("tampered").put(set, "foreign", Context.none());
            strong("tampered").add(counter, 1000);
        } finally {
            command.interrupt();
        }

        Ran ran = run.get(1, TimeUnit.MINUTES);
        assertThat(ran.code()).as(ran.toString()).isEqualTo(11);
        assertThat(results(ran)).startsWith("violated", "violated");
        assertThat(strong("tampered").allKeys(KeyQuery.all())).isEmpty();
    }

    @Test
    void isInconclusiveIfNoWriteSucceeds() throws IOException {
        assertThat(gramme("bucket create tiny maxValueBytes=1").code()).isZero();
        Ran ran = gramme("verify --bucket tiny --duration 1s");
        assertThat(ran.code()).as(ran.toString()).isEqualTo(12);
        assertThat(ran.out()).contains("plain-writes: no write succeeded; the last error was: ");
    }

    @Test
    void refusesABucketWithDataOrWithSettingsThatDiscardWrites() {
        gramme("put with-key/k v");
        gramme("put with-item/k --sort s v");
        strong("with-strong-key").put("k", "v");
        gramme("bucket create with-ttl ttl=1h");
        gramme("bucket create with-lww siblings=lww");
        gramme("bucket create with-merge siblings=merge");
        for (String bucket :
                List.of("with-key", "with-item", "with-strong-key", "with-ttl", "with-lww", "with-merge")) {
            Ran ran = gramme("verify --duration 1s --bucket", bucket);
            assertThat(ran.code()).as(ran.toString()).isEqualTo(4);
            assertThat(ran.err()).contains("bucket " + bucket).contains("choose another bucket");
        }
        assertThat(plain("with-key").get("k")).isPresent();
    }

    @Test
    void refusesAnUnboundedRun() {
        for (String options : List.of("--clients 0", "--keys 1001", "--rate 0", "--duration 0", "--duration 30d")) {
            Ran ran = gramme("verify " + options);
            assertThat(ran.code()).as(ran.toString()).isEqualTo(2);
            assertThat(ran.err()).contains(options.split(" ")[0]);
        }
    }

    @Test
    void refusesToOverwriteAHistory() throws IOException {
        Path file = Files.writeString(directory.resolve("earlier.jsonl"), "evidence");
        Ran ran = gramme("verify --duration 1s --history", file.toString());
        assertThat(ran.code()).as(ran.toString()).isEqualTo(1);
        assertThat(ran.err()).contains("earlier.jsonl already exists", "-y");
        assertThat(file).hasContent("evidence");
    }
}
