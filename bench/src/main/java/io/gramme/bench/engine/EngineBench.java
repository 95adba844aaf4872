package io.gramme.bench.engine;

import io.gramme.node.store.storage.Storage;
import io.gramme.ring.Key;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;

/**
 * Benchmarks the storage engine in one process on one disk: durable puts, gets from flushed sorted runs, restart with
 * log replay, heap per key and write amplification. The baseline is a plain append+fsync loop.
 *
 * <p>{@code ./bench/run engine [directory] [shards] [keys in thousands ...]}
 */
public final class EngineBench {
    private static final int VALUE_BYTES = 200;
    private static final int OUTSTANDING = 1_000;

    private final Path directory;
    private final int shards;

    private EngineBench(Path directory, int shards) {
        this.directory = directory;
        this.shards = shards;
    }

    public static void main(String[] args) throws Exception {
        Path directory = Path.of(args.length > 0 ? args[0] : "target/engine-bench");
        EngineBench bench = new EngineBench(directory, args.length > 1 ? Integer.parseInt(args[1]) : 1);
        System.out.printf(
                Locale.ROOT,
                "engine bench: %d cores, %d MiB heap, %s %s, Java %s, %d shards, %d B values, %d outstanding%n",
                Runtime.getRuntime().availableProcessors(),
                Runtime.getRuntime().maxMemory() >> 20,
                System.getProperty("os.name"),
                System.getProperty("os.version"),
                System.getProperty("java.version"),
                bench.shards,
                VALUE_BYTES,
                OUTSTANDING);
        double baselineRate = bench.measureBaseline();
        System.out.printf(
                Locale.ROOT, "plain append+fsync loop, %d per batch: %,.0f puts/s%n", OUTSTANDING, baselineRate);
        System.out.println("| keys | puts/s | ratio to plain | p50 ms | p99 ms | gets/s | sorted runs | restart s |"
                + " heap B/key | write amp |");
        System.out.println("|---|---|---|---|---|---|---|---|---|---|");
        for (int i = 2; i < Math.max(3, args.length); i++) {
            long keys = args.length > 2 ? Long.parseLong(args[i]) * 1_000 : 1_000_000;
            bench.row(keys, baselineRate);
        }
    }

    private void row(long keys, double baselineRate) throws IOException, InterruptedException {
        clear();
        EngineUnderTest loadedNode = new EngineUnderTest(directory, shards);
        long emptyHeapBytes = heapBytes();
        PutLoad load = new PutLoad(loadedNode, VALUE_BYTES);
        double putsPerSecond = load.run(0, keys, OUTSTANDING);
        // Closing does not flush the index delta, so the next start replays as much as after a kill.
        loadedNode.close();
        long startNanos = System.nanoTime();
        EngineUnderTest node = new EngineUnderTest(directory, shards);
        double restartSeconds = (System.nanoTime() - startNanos) / 1e9;
        node.engine.flush();
        node.awaitQuiet();
        double getsPerSecond = measureGets(node, keys);
        double heapBytesPerKey = Math.max(0, heapBytes() - emptyHeapBytes) / (double) keys;
        long runFiles = count(directory.resolve("index"));
        long writtenBytes = bytesWrittenSinceClear();
        node.close();
        System.out.printf(
                Locale.ROOT,
                "| %,d | %,.0f | %.2f | %.1f | %.1f | %,.0f | %.1f | %.2f | %.1f | %.2f |%n",
                keys,
                putsPerSecond,
                putsPerSecond / baselineRate,
                load.percentileMillis(50),
                load.percentileMillis(99),
                getsPerSecond,
                runFiles / 16.0,
                restartSeconds,
                heapBytesPerKey,
                writtenBytes / (double) (keys * (VALUE_BYTES + 17)));
    }

    /** Runs uniformly distributed gets on all shards concurrently and returns the total rate. */
    private double measureGets(EngineUnderTest node, long keys) throws InterruptedException {
        int getsPerShard = 400_000;
        double[] seconds = new double[shards];
        CountDownLatch done = new CountDownLatch(shards);
        for (int shard = 0; shard < shards; shard++) {
            int shardIndex = shard;
            node.loops.get(shard).execute(() -> {
                Storage storage = node.engine.storage(shardIndex);
                SplittableRandom random = new SplittableRandom(shardIndex);
                long startNanos = System.nanoTime();
                for (int i = 0; i < getsPerShard; ) {
                    Key key = EngineUnderTest.key(random.nextLong(keys));
                    if (node.shardOf(key) == shardIndex) {
                        if (!(EngineUnderTest.read(storage, key) instanceof Storage.Found)) {
                            throw new IllegalStateException(key + " was not found");
                        }
                        i++;
                    }
                }
                seconds[shardIndex] = (System.nanoTime() - startNanos) / 1e9;
                done.countDown();
            });
        }
        done.await();
        double totalRate = 0;
        for (double shardSeconds : seconds) {
            totalRate += getsPerShard / shardSeconds;
        }
        return totalRate;
    }

    private static long heapBytes() {
        for (int i = 0; i < 3; i++) {
            System.gc();
        }
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }

    /** Returns the bytes written to disk since the directory was cleared, as counted by the kernel. */
    private long bytesWrittenSinceClear() throws IOException {
        long totalBytes = processWriteBytes();
        long deltaBytes = totalBytes - bytesAtClear;
        return deltaBytes;
    }

    private long bytesAtClear;

    private static long processWriteBytes() throws IOException {
        Path io = Path.of("/proc/self/io");
        if (!Files.exists(io)) {
            return 0;
        }
        for (String line : Files.readAllLines(io)) {
            if (line.startsWith("write_bytes: ")) {
                return Long.parseLong(line.substring("write_bytes: ".length()));
            }
        }
        return 0;
    }

    private static long count(Path index) throws IOException {
        try (Stream<Path> files = Files.walk(index)) {
            return files.filter(file -> file.toString().endsWith(".run")).count();
        }
    }

    private double measureBaseline() throws IOException {
        clear();
        Files.createDirectories(directory);
        ByteBuffer batch = ByteBuffer.allocateDirect(OUTSTANDING * (VALUE_BYTES + 80));
        int rounds = 500;
        try (FileChannel file =
                FileChannel.open(directory.resolve("plain"), StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            long startNanos = System.nanoTime();
            for (int i = 0; i < rounds; i++) {
                batch.clear();
                file.write(batch);
                file.force(false);
            }
            return rounds * (long) OUTSTANDING * 1e9 / (System.nanoTime() - startNanos);
        }
    }

    private void clear() throws IOException {
        clear(directory);
        bytesAtClear = processWriteBytes();
    }

    private static void clear(Path root) throws IOException {
        if (!Files.exists(root)) {
            return;
        }
        List<Path> paths = new ArrayList<>();
        try (Stream<Path> files = Files.walk(root)) {
            files.sorted(Comparator.reverseOrder()).forEach(paths::add);
        }
        for (Path path : paths) {
            Files.delete(path);
        }
    }
}
