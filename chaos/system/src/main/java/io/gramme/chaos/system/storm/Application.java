package io.gramme.chaos.system.storm;

import io.gramme.client.Batch;
import io.gramme.client.Bucket;
import io.gramme.client.Codec;
import io.gramme.client.Context;
import io.gramme.client.GrammeClient;
import io.gramme.client.Siblings;
import io.gramme.testkit.load.Threads;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * A program that uses one of the three clients, without TLS. Its workers each put a value and get it back, and then it
 * reads all values in one batch. The client's own rules decide about retries.
 */
record Application(Language language, int workers, int valueBytes) implements Crowd {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String PYTHON = """
            import sys, gramme
            from concurrent.futures import ThreadPoolExecutor
            endpoint, behind_proxy, workers, size = sys.argv[1:]
            keys, value = [f"python-{i}" for i in range(int(workers))], "x" * (int(size) - 2)
            with gramme.Client(endpoint, behind_proxy=behind_proxy == "true", timeout=60, attempt_timeout=30) as db:
                bucket, batch = db.bucket("values"), db.batch()
                def work(key):
                    bucket.put(key, value)
                    assert bucket.get(key).value == value
                with ThreadPoolExecutor(len(keys)) as threads:
                    list(threads.map(work, keys))
                reads = [batch.get(bucket, key) for key in keys]
                batch.send()
                assert all(read.value.value == value for read in reads)
            """;
    private static final String TYPESCRIPT = """
            import {Gramme} from "gramme-client";
            const [endpoint, behindProxy, workers, size] = process.argv.slice(1);
            const keys = Array.from({length: Number(workers)}, (_, i) => `typescript-${i}`);
            const value = "x".repeat(size - 2);
            const check = (entry) => { if (entry.value !== value) throw new Error("a value has changed"); };
            const db = new Gramme({
              endpoints: [endpoint], behindProxy: behindProxy === "true", timeoutMs: 60000, attemptTimeoutMs: 30000});
            const bucket = db.bucket("values");
            await Promise.all(keys.map(async (key) => { await bucket.put(key, value); check(await bucket.get(key)); }));
            for (const read of await db.batch(keys.map((key) => bucket.op.get(key)))) {
              if (read.status === "rejected") throw read.reason;
              check(read.value);
            }
            await db.close();
            """;

    enum Language {
        JAVA,
        PYTHON,
        TYPESCRIPT
    }

    @Override
    public int clients() {
        return 1;
    }

    @Override
    public void run(Trial trial, int client) throws IOException, InterruptedException {
        switch (language) {
            case JAVA -> runSdk(trial);
            case PYTHON -> runScript(trial, "python", "-c", PYTHON);
            case TYPESCRIPT -> runScript(trial, "node", "--input-type=module", "-e", TYPESCRIPT);
        }
    }

    /** The SDK connects to the nodes themselves, even if there is a proxy. */
    private void runSdk(Trial trial) {
        List<String> keys =
                IntStream.range(0, workers).mapToObj(i -> "java-" + i).toList();
        String value = "x".repeat(valueBytes);
        try (GrammeClient db = trial.cluster
                .nodes
                .clientBuilder()
                .requestTimeout(TIMEOUT)
                .attemptTimeout(TIMEOUT.dividedBy(2))
                .build()) {
            Bucket<String, String> bucket = db.bucket("values", Codec.utf8(), Codec.utf8());
            List<CompletableFuture<Void>> work = keys.stream()
                    .map(key -> Threads.start("worker", () -> {
                        bucket.put(key, value, Context.none());
                        check(bucket.getAll(key), value);
                    }))
                    .toList();
            work.forEach(CompletableFuture::join);
            Batch batch = db.batch();
            List<CompletableFuture<Siblings<String>>> reads =
                    keys.stream().map(key -> batch.get(bucket, key)).toList();
            batch.send().join();
            reads.forEach(read -> check(read.join(), value));
        }
    }

    private static void check(Siblings<String> found, String value) {
        if (found.all().size() != 1 || !found.all().get(0).value().equals(value)) {
            throw new AssertionError("a value has changed");
        }
    }

    /** The launcher {@code chaos/pauses} provides both clients. */
    private void runScript(Trial trial, String... command) throws IOException, InterruptedException {
        Path log = Files.createTempFile(trial.cluster.nodes.directory(), command[0], ".log");
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(new File(System.getProperty("gramme.pauses.package")))
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        builder.command().addAll(List.of(trial.address(1, 0).toString(), Boolean.toString(trial.hasProxy())));
        builder.command().addAll(List.of(Integer.toString(workers), Integer.toString(valueBytes)));
        Process process = builder.start();
        try {
            if (process.waitFor() != 0) {
                throw new AssertionError(Files.readString(log));
            }
        } finally {
            process.destroyForcibly();
        }
    }
}
