package io.gramme.chaos.system.soak;

import io.gramme.testkit.RealNode;
import io.gramme.testkit.measure.NodeUsage;
import io.gramme.testkit.measure.Trend;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Samples the resource use of processes, and determines whether it is level. Not thread-safe. */
final class ResourceTrends {
    private static final long MIB = 1 << 20;
    private static final Resource HEAP = new Resource("MiB of live heap", 8, false);
    private static final Resource NATIVE = new Resource("MiB of native memory", 8, false);
    private static final Resource DISK = new Resource("MiB on disk", 64, false);
    /** While a node stalls, each client opens up to 64 connections, and closes them when they are idle. */
    private static final Resource FILES = new Resource("open files", 8, true);

    private final Map<Series, List<Long>> samples = new LinkedHashMap<>();

    /** @param allowance the growth beyond 10 % that still counts as level */
    private record Resource(String name, long allowance, boolean hasBursts) {}

    private record Series(String process, Resource resource) {}

    /** Takes a sample and describes it. */
    String sample(RealNode node) throws IOException, InterruptedException {
        return sample(node.name(), node.pid(), node.log().resolveSibling(NodeUsage.GC_LOG))
                + add(node.name(), DISK, NodeUsage.diskBytes(node) / MIB);
    }

    String sample(String process, long pid, Path gcLog) throws IOException, InterruptedException {
        return process
                + add(process, HEAP, NodeUsage.collectGarbage(pid, gcLog).liveBytes() / MIB)
                + add(process, NATIVE, NodeUsage.nativeBytes(pid) / MIB)
                + add(process, FILES, NodeUsage.openFileCount(pid));
    }

    private String add(String process, Resource resource, long value) {
        samples.computeIfAbsent(new Series(process, resource), series -> new ArrayList<>())
                .add(value);
        return ", " + value + " " + resource.name;
    }

    /** Prints the trends, and returns whether all are level. */
    boolean report() {
        System.out.println("\n| process | resource | compared | middle third | last third | level |");
        System.out.println("|---|---|---|---|---|---|");
        boolean allLevel = true;
        for (Map.Entry<Series, List<Long>> entry : samples.entrySet()) {
            Series series = entry.getKey();
            boolean hasBursts = series.resource.hasBursts;
            Trend trend = hasBursts ? Trend.ofMinimums(entry.getValue()) : Trend.ofPeaks(entry.getValue());
            boolean isLevel = trend.isStable(series.resource.allowance);
            allLevel &= isLevel;
            System.out.printf(
                    "| %s | %s | %s | %d | %d | %s |%n",
                    series.process,
                    series.resource.name,
                    hasBursts ? "minimum" : "peak",
                    trend.middle(),
                    trend.last(),
                    isLevel ? "yes" : "no");
        }
        return allLevel;
    }
}
