package io.gramme.chaos.system.storm;

import io.gramme.testkit.Await;
import io.gramme.testkit.RealNode;
import io.gramme.testkit.load.Threads;
import io.gramme.testkit.measure.NodeUsage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * One seed's storm and its checks.
 *
 * <p>The live heap is the most that any full collection left. One is forced on each node after three quarters of the
 * storm, which lasts until they have ended. Direct memory is sampled from the metrics, so it can miss a short peak.
 */
final class Storm {
    private static final int MAX_LIVE_PERCENT = 80;
    private static final int SAMPLE_MILLIS = 500;
    private static final int PROBE_MILLIS = 100;
    private static final Pattern FULL_COLLECTION = Pattern.compile("Pause Full .*->(\\d+)M\\(");
    private static final Pattern FAULT = Pattern.compile("OutOf\\w*MemoryError|failed unexpectedly|\\bERROR\\b");
    private static final String DIRECT_GAUGE = "jvm_buffer_pool_used_bytes{pool=\"direct\"";
    private static final String BUDGET_GAUGE = "gramme_memory_used_bytes{";

    private final StormCluster cluster;
    private final Workload workload;
    private final Clients clients;
    private final Set<String> violations = new ConcurrentSkipListSet<>();
    private final LongAccumulator liveMib = new LongAccumulator(Math::max, 0);
    private final LongAccumulator directBytes = new LongAccumulator(Math::max, 0);
    private final LongAccumulator probeMillis = new LongAccumulator(Math::max, 0);
    private volatile boolean isOver;
    private volatile boolean hasRecovered;
    private String aftermath = "";

    Storm(StormCluster cluster, Workload workload) {
        this.cluster = cluster;
        this.workload = workload;
        this.clients = new Clients(cluster, workload);
    }

    /**
     * Returns the violations.
     *
     * @param liveness the time in which {@code /health/live} must respond, from the first connection to the recovery
     */
    Set<String> run(Mix mix, Duration length, Duration recovery, Duration liveness)
            throws IOException, InterruptedException {
        List<Integer> earlierCollections = new ArrayList<>();
        for (RealNode node : cluster.nodes.nodes()) {
            earlierCollections.add(fullCollections(node).size());
        }
        List<CompletableFuture<Void>> probes = cluster.nodes.nodes().stream()
                .map(node -> Threads.start("probe", () -> probe(node, liveness)))
                .toList();
        try {
            blow(mix, length);
            checkRecovery(recovery);
        } catch (AssertionError violation) {
            violations.add(String.valueOf(violation.getMessage()));
        } finally {
            hasRecovered = true;
            probes.forEach(CompletableFuture::join);
        }
        for (RealNode node : cluster.nodes.nodes()) {
            checkLogs(node, earlierCollections.get(node.number() - 1));
        }
        violations.addAll(clients.violations);
        return violations;
    }

    private void blow(Mix mix, Duration length) throws IOException, InterruptedException {
        List<CompletableFuture<Void>> samplers = cluster.nodes.nodes().stream()
                .map(node -> Threads.start("sampler", () -> sampleDirectMemory(node)))
                .toList();
        try {
            clients.start(mix);
            Thread.sleep(length.toMillis() * 3 / 4);
            List<CompletableFuture<Void>> collections = cluster.nodes.nodes().stream()
                    .map(node -> Threads.start("collector", () -> forceCollection(node)))
                    .toList();
            Thread.sleep(length.toMillis() / 4);
            collections.forEach(CompletableFuture::join);
        } finally {
            isOver = true;
            samplers.forEach(sampler -> sampler.cancel(false));
            clients.stop();
        }
    }

    private void probe(RealNode node, Duration timeout) {
        while (!hasRecovered) {
            long startNanos = System.nanoTime();
            cluster.probe(node, timeout).ifPresent(violations::add);
            probeMillis.accumulate((System.nanoTime() - startNanos) / 1_000_000);
            Threads.sleep(PROBE_MILLIS);
        }
    }

    private void sampleDirectMemory(RealNode node) {
        while (!isOver) {
            cluster.metrics(node)
                    .orElse("")
                    .lines()
                    .filter(line -> line.startsWith(DIRECT_GAUGE))
                    .forEach(line -> directBytes.accumulate(valueOf(line)));
            Threads.sleep(SAMPLE_MILLIS);
        }
    }

    private static long valueOf(String metric) {
        return (long) Double.parseDouble(metric.substring(metric.lastIndexOf(' ') + 1));
    }

    private void forceCollection(RealNode node) {
        try {
            NodeUsage.collectGarbage(node);
        } catch (IOException | InterruptedException | IllegalStateException e) {
            if (node.isRunning()) {
                violations.add("cannot force a collection on " + node.name() + ": "
                        + e.getMessage().lines().findFirst().orElse(""));
            }
        }
    }

    private void checkRecovery(Duration limit) {
        long startNanos = System.nanoTime();
        cluster.awaitPuts();
        long millis = (System.nanoTime() - startNanos) / 1_000_000;
        if (millis > limit.toMillis()) {
            violations.add("small puts succeeded only after " + millis + " ms");
        }
        aftermath = "; puts after " + millis + " ms";
        aftermath += "; " + workload.verify(cluster) + " writes read back";
        for (RealNode node : cluster.nodes.nodes()) {
            Await.until(node.name() + " still has reserved memory", StormCluster.TIMEOUT, 200, () -> reserved(node));
        }
    }

    private String reserved(RealNode node) {
        cluster.requireRunning();
        return cluster.metrics(node)
                .map(metrics -> metrics.lines()
                        .filter(line -> line.startsWith(BUDGET_GAUGE) && valueOf(line) != 0)
                        .collect(Collectors.joining(", ")))
                .orElse("its metrics are unavailable");
    }

    private void checkLogs(RealNode node, int earlierCollections) throws IOException {
        if (!node.isRunning()) {
            violations.add(node.name() + " exited");
        }
        Files.readAllLines(node.log(), StandardCharsets.ISO_8859_1).stream()
                .filter(FAULT.asPredicate())
                .findFirst()
                .ifPresent(line -> violations.add(node.name() + " logged: " + line));
        List<Long> collections = fullCollections(node);
        long peakMib = collections.stream().skip(earlierCollections).reduce(0L, Math::max);
        liveMib.accumulate(peakMib);
        if (peakMib * 100 >= (long) cluster.heapMib * MAX_LIVE_PERCENT) {
            violations.add(node.name() + " had a live heap of " + peakMib + " MiB");
        } else if (peakMib == 0 && node.isRunning()) {
            violations.add(node.name() + " logged no full collection");
        }
    }

    private static List<Long> fullCollections(RealNode node) throws IOException {
        Path log = node.log().resolveSibling(NodeUsage.GC_LOG);
        return FULL_COLLECTION
                .matcher(Files.readString(log))
                .results()
                .map(collection -> Long.valueOf(collection.group(1)))
                .toList();
    }

    String summary() {
        return "%s; live heap %d of %d MiB; direct %d MiB; slowest probe %d ms%s"
                .formatted(
                        clients.statuses,
                        liveMib.get(),
                        cluster.heapMib,
                        directBytes.get() >> 20,
                        probeMillis.get(),
                        aftermath);
    }
}
