package io.gramme.bench.scale;

import io.gramme.client.Bucket;
import io.gramme.client.Codec;
import io.gramme.client.Context;
import io.gramme.client.GrammeClient;
import io.gramme.client.transport.RawRequest;
import io.gramme.testkit.RealNode;
import io.gramme.testkit.load.BulkRunner;
import io.gramme.testkit.load.Load;
import io.gramme.testkit.load.PhaseStats;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * Runs a quiet bucket at a twentieth of the capacity, while another floods three nodes with one kind of request after
 * another. The quiet bucket also counts, finds, watches and follows, and its client does not retry.
 */
final class NeighboursScenario {
    static final String DEFAULTS =
            "floods=writes,large,finds,counts,watches,feeds keys=20000 value-bytes=1000 warm=30 rounds=3 seconds=5";

    private static final List<String> FLOODS = List.of("writes", "large", "finds", "counts", "watches", "feeds");
    private static final String QUIET = MeasuredCluster.BUCKET;
    private static final String NOISY = "noisy";
    private static final int FLOOD_CLIENTS = 8;
    private static final int QUIET_KEYS = 2_000;
    private static final int PROBES_PER_SECOND = 4;

    private final BenchmarkRun run;
    private final MeasuredCluster cluster;
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final List<GrammeClient> floodClients;
    private final AtomicInteger probes = new AtomicInteger();

    private NeighboursScenario(BenchmarkRun run, MeasuredCluster cluster) {
        this.run = run;
        this.cluster = cluster;
        this.floodClients = Stream.generate(() -> cluster.client(cluster.nodes.clientBuilder()))
                .limit(FLOOD_CLIENTS)
                .toList();
    }

    static void run(BenchmarkRun run) throws InterruptedException {
        List<String> floods = run.names("floods", FLOODS);
        for (BenchmarkRun.Build build : run.builds) {
            try (MeasuredCluster cluster = run.cluster(build, 3).start()) {
                new NeighboursScenario(run, cluster).play(floods);
            }
        }
    }

    private void play(List<String> floods) throws InterruptedException {
        cluster.createBucket(NOISY, "lww");
        prepare(NOISY, run.intOption("keys"));
        prepare(QUIET, 10);
        KeyRange keys = cluster.fill("q", QUIET_KEYS);
        keys.saturate(keys.uniformWorkload(50), run.intOption("warm"));
        double capacity = keys.saturate(keys.uniformWorkload(50), run.intOption("seconds"))
                .perSecond();
        int rate = (int) Math.ceil(capacity / 20);
        report("capacity, requests/s", capacity);
        Bucket<String, byte[]> bucket =
                cluster.client(cluster.nodes.clientBuilder().maxAttempts(1)).bucket(QUIET, Codec.utf8(), Codec.bytes());
        Load.Workload quiet =
                new KeyRange(bucket.async(), "q", QUIET_KEYS, run.intOption("value-bytes")).uniformWorkload(50);
        for (String kind : floods) {
            // Only the compilers gain from this round.
            try (Load flood = flood(kind)) {
                flood.start();
                KeyRange.runAtRate(
                        () -> probe().thenCombine(quiet.next(), (first, second) -> true),
                        PROBES_PER_SECOND,
                        1 + run.intOption("warm") / 8);
            }
        }
        for (int round = 0; round < run.intOption("rounds"); round++) {
            cluster.awaitIdle();
            double idleMillis = measure("idle", quiet, rate).percentileMillis(99);
            for (String kind : floods) {
                PhaseStats during;
                try (Load flood = flood(kind).start()) {
                    during = measure(kind, quiet, rate);
                    report(kind + ": requests of the flood", flood.phase().requestCount());
                }
                report(kind + ": p99 / idle p99", during.percentileMillis(99) / idleMillis);
            }
        }
    }

    private void prepare(String name, int count) {
        Bucket<String, byte[]> bucket = cluster.bucket(name);
        bucket.async().index("group").create("/group").join();
        BulkRunner.fill(
                count,
                KeyRange.FILL_CONCURRENCY,
                key -> bucket.async()
                        .put(
                                "k" + key,
                                ("{\"group\":" + key % 10 + "}").getBytes(StandardCharsets.UTF_8),
                                Context.none()));
        bucket.async().index("group").awaitReady(Duration.ofMinutes(1)).join();
    }

    private PhaseStats measure(String phase, Load.Workload quiet, int rate) throws InterruptedException {
        Load probing = Load.atRate(PROBES_PER_SECOND, this::probe);
        PhaseStats stats;
        try (probing) {
            probing.start();
            Load.Workload described = () -> quiet.next().exceptionally(failure -> {
                throw new IllegalStateException(
                        String.valueOf(failure.getMessage()).replaceAll("^\\S+ | \\[.*", ""));
            });
            stats = KeyRange.runAtRate(described, rate, run.intOption("seconds"));
        }
        report(phase + ": p99, ms", stats.percentileMillis(99));
        report(phase + ": failed requests", stats.failures() + probing.phase().failures());
        if (stats.failures() + probing.phase().failures() > 0) {
            report(
                    phase + ": errors",
                    stats.describeErrors() + "; others: " + probing.phase().describeErrors());
        }
        return stats;
    }

    private void report(String row, Object value) {
        run.report.add(cluster.build, row, value);
    }

    /** Sends the quiet bucket's next count, find, watch or feed. */
    private CompletableFuture<?> probe() {
        String kind = FLOODS.get(2 + probes.getAndIncrement() % 4);
        return send(kind, cluster.nodes.client(), QUIET, kind.equals("feeds") ? 0 : 1)
                .thenAccept(refusal -> {
                    if (!refusal.isEmpty()) {
                        throw new IllegalStateException(kind + ": " + refusal);
                    }
                });
    }

    private Load flood(String kind) {
        return switch (kind) {
            case "writes" -> Load.closedLoop(8_192, puts(run.intOption("value-bytes"), run.intOption("keys")));
            case "large" -> Load.closedLoop(96, puts(1_000_000, 100));
            case "finds" -> Load.closedLoop(900, () -> occupy(kind));
            case "counts" -> Load.closedLoop(120, () -> occupy(kind));
            case "watches" -> Load.closedLoop(3_600, () -> occupy(kind));
            default -> Load.closedLoop(480, () -> occupy(kind));
        };
    }

    private Load.Workload puts(int valueBytes, int keys) {
        List<Load.Workload> clients = floodClients.stream()
                .map(client -> client.bucket(NOISY, Codec.utf8(), Codec.bytes()).async())
                .map(bucket -> new KeyRange(bucket, valueBytes + "-", keys, valueBytes).uniformWorkload(0))
                .toList();
        return () ->
                clients.get(ThreadLocalRandom.current().nextInt(clients.size())).next();
    }

    /** Keeps a watch or a feed for the whole phase, and follows the {@code Retry-After} of a refusal. */
    private CompletableFuture<?> occupy(String kind) {
        GrammeClient client = floodClients.get(ThreadLocalRandom.current().nextInt(FLOOD_CLIENTS));
        return send(kind, client, NOISY, run.intOption("seconds"))
                .thenCompose(refusal -> after(refusal.isEmpty() ? 0 : 1, () -> {}));
    }

    private static CompletableFuture<Void> after(int seconds, Runnable task) {
        return CompletableFuture.runAsync(task, CompletableFuture.delayedExecutor(seconds, TimeUnit.SECONDS));
    }

    /** Returns why the request was not served, or an empty text. A watch or a feed stays open for the given time. */
    private CompletableFuture<String> send(String kind, GrammeClient client, String bucket, int seconds) {
        RealNode node = cluster.nodes.node(1 + ThreadLocalRandom.current().nextInt(3));
        Duration timeout = Duration.ofSeconds(seconds + 10L);
        if (kind.equals("feeds")) {
            HttpRequest request = HttpRequest.newBuilder(node.data().resolve("/v1/changes/" + bucket + "?from=now"))
                    .timeout(timeout)
                    .build();
            return http.sendAsync(request, HttpResponse.BodyHandlers.ofInputStream())
                    .thenCompose(response -> after(response.statusCode() == 200 ? seconds : 0, () -> close(response))
                            .thenApply(
                                    closed -> response.statusCode() == 200 ? "" : "status " + response.statusCode()));
        }
        RawRequest request = switch (kind) {
            case "finds" -> RawRequest.of("GET", "/v1/find/" + bucket + "/group?eq=%5B1%5D", Map.of());
            case "counts" -> RawRequest.of("GET", "/v1/count/" + bucket, Map.of());
            default ->
                RawRequest.of(
                        "GET", "/v1/kv/" + bucket + "/k1", Map.of("If-None-Match", "*", "Prefer", "wait=" + seconds));
        };
        return client.exchange(node.data(), request, timeout).thenApply(response -> {
            boolean wasServed = kind.equals("watches")
                    ? response.status() == 304 && response.header("preference-applied") != null
                    : response.status() == 200;
            return wasServed
                    ? ""
                    : response.status() + " "
                            + new String(response.body(), StandardCharsets.UTF_8)
                                    .replaceFirst(".*\"detail\":\"([^\"]*).*", "$1");
        });
    }

    private static void close(HttpResponse<InputStream> response) {
        try {
            response.body().close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
