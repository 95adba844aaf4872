package io.gramme.bench.scale;

import io.gramme.testkit.load.BulkRunner;
import io.gramme.testkit.measure.NodeUsage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * Compares a node with compression and one without, in pairs of trials. A trial sends one request for each of a fixed
 * number of keys, so that every overwrite meets a packed value. Both nodes compact at the same points.
 */
final class PackingCost {
    private static final int VALUE_BYTES = 1_000;

    private final BenchmarkRun run;
    private final int keyCount;
    private final List<byte[]> orders;
    private final ValueGenerator randomValues = new ValueGenerator(VALUE_BYTES);
    /** Shuffled for each pair of trials, so that requests never follow the order of the log. */
    private final List<Integer> shuffledKeys;

    private final Random random = new Random(1);
    private int round;

    /** The order matters: the puts of new keys run while the preceding overwrites are packed. */
    private enum Workload {
        READS("reads of packed values"),
        OVERWRITES("overwrites of packed values"),
        NEW_KEYS("puts of new keys while packing"),
        RANDOM("puts of random values");

        private final String description;

        Workload(String description) {
            this.description = description;
        }
    }

    /** @param cpuMicros the node's CPU time per request, until the trial's compaction has finished */
    private record Trial(double perSecond, double p99Millis, double cpuMicros) {}

    PackingCost(BenchmarkRun run) {
        this.run = run;
        this.keyCount = run.intOption("trial-keys");
        this.shuffledKeys = new ArrayList<>(IntStream.range(0, keyCount).boxed().toList());
        this.orders = IntStream.range(0, keyCount)
                .mapToObj(new OrderGenerator(VALUE_BYTES)::of)
                .toList();
    }

    void measure() throws IOException {
        NodeUsage.requireDiskSpace(6L * keyCount * VALUE_BYTES * (run.intOption("rounds") + 10));
        BenchmarkRun.Build build = run.builds.get(run.builds.size() - 1);
        List<OrderNode> nodes = List.of(new OrderNode(run, build, true), new OrderNode(run, build, false));
        for (OrderNode node : nodes) {
            BulkRunner.fill(keyCount, KeyRange.CONCURRENCY, i -> request(node, Workload.OVERWRITES, i));
            node.compact();
        }
        long warmNanos = BenchmarkRun.deadlineAfter(run.intOption("warm"));
        for (int measured = 0; measured < run.intOption("rounds"); round++) {
            boolean isWarm = System.nanoTime() - warmNanos >= 0;
            for (Workload workload : Workload.values()) {
                Collections.shuffle(shuffledKeys, random);
                Trial[] trials = new Trial[2];
                for (int side : new int[] {round % 2, 1 - round % 2}) {
                    trials[side] = runTrial(nodes.get(side), workload);
                }
                if (isWarm) {
                    report(workload.description + ", per second", trials[0].perSecond, trials[1].perSecond);
                    report(workload.description + ", p99, ms", trials[0].p99Millis, trials[1].p99Millis);
                    report(workload.description + ", CPU time, us", trials[0].cpuMicros, trials[1].cpuMicros);
                }
            }
            measured += isWarm ? 1 : 0;
        }
    }

    private Trial runTrial(OrderNode node, Workload workload) throws IOException {
        if (workload == Workload.RANDOM) {
            node.compact();
        }
        long cpuNanosBefore = node.cluster.cpuNanos();
        String task = workload == Workload.NEW_KEYS ? node.startCompaction() : null;
        long startNanos = System.nanoTime();
        long[] latencyNanos = send(i -> request(node, workload, i));
        double seconds = BenchmarkRun.secondsSince(startNanos);
        if (task != null) {
            node.awaitTask(task);
        } else if (workload == Workload.RANDOM) {
            node.compact();
        }
        return new Trial(
                keyCount / seconds,
                latencyNanos[(int) (keyCount * 0.99)] / 1e6,
                (node.cluster.cpuNanos() - cpuNanosBefore) / 1e3 / keyCount);
    }

    private CompletableFuture<?> request(OrderNode node, Workload workload, int number) {
        int scattered = shuffledKeys.get(number);
        return switch (workload) {
            case READS -> node.verify(OrderGenerator.key(scattered), orders.get(scattered));
            case OVERWRITES -> node.put(OrderGenerator.key(scattered), orders.get(scattered));
            case NEW_KEYS -> node.put("new-" + round + "-" + number, orders.get(number));
            case RANDOM -> node.put("random-" + round + "-" + number, randomValues.of(number));
        };
    }

    /** Returns the sorted latencies. */
    private long[] send(IntFunction<CompletableFuture<?>> request) {
        long[] latencyNanos = new long[keyCount];
        BulkRunner.run(keyCount, KeyRange.CONCURRENCY, i -> {
            long startNanos = System.nanoTime();
            return request.apply(i).thenRun(() -> latencyNanos[i] = System.nanoTime() - startNanos);
        });
        Arrays.sort(latencyNanos);
        return latencyNanos;
    }

    private void report(String row, double compressed, double plain) {
        run.report.add("compression on", row, compressed);
        run.report.add("compression off", row, plain);
        run.report.add("ratio", row, compressed / plain);
    }
}
