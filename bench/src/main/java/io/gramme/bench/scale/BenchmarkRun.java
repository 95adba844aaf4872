package io.gramme.bench.scale;

import io.gramme.testkit.measure.CommandOptions;
import io.gramme.testkit.measure.NodeUsage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** One run of a scenario: its options, distributions, clusters and results. Closing it prints the results. */
final class BenchmarkRun implements AutoCloseable {
    static final double MB = 1e6;
    /** A generous estimate of a record's size in the log and the index, without its value. */
    private static final int RECORD_OVERHEAD_BYTES = 300;

    final CommandOptions options;
    final Report report = new Report();
    final List<Build> builds = new ArrayList<>();
    private final List<MeasuredCluster> clusters = new ArrayList<>();

    /** An unpacked distribution, and its column in the report. */
    record Build(String name, Path home) {}

    BenchmarkRun(CommandOptions options) throws IOException, InterruptedException {
        this.options = options;
        if (!options.text("beside").isEmpty()) {
            builds.add(new Build(Report.BESIDE, options.distribution("beside")));
        }
        builds.add(new Build(
                "build",
                options.text("build").isEmpty()
                        ? Path.of(System.getProperty("gramme.root"), "dist/target/gramme")
                        : options.distribution("build")));
        System.out.println("options: " + options);
        for (Build build : builds) {
            String version = NodeUsage.run(build.home.resolve("bin/gramme").toString(), "--version");
            System.out.println(build.name + ": " + build.home + ", "
                    + version.lines().findFirst().orElse(""));
        }
    }

    /** The distribution under test, which follows the one that it is compared with. */
    Build lastBuild() {
        return builds.get(builds.size() - 1);
    }

    int intOption(String option) {
        return options.number(option);
    }

    /** Returns the comma-separated names in an option, each of which must be known. */
    List<String> names(String option, List<String> allowed) {
        return names(option, allowed, "");
    }

    /** Like {@link #names(String, List)}, but {@code none} is the empty list. */
    List<String> namesOrNone(String option, List<String> allowed) {
        return options.text(option).equals("none") ? List.of() : names(option, allowed, "none, or ");
    }

    private List<String> names(String option, List<String> allowed, String alternative) {
        List<String> names = List.of(options.text(option).split(",", -1));
        for (String name : names) {
            if (!allowed.contains(name)) {
                throw new IllegalArgumentException("--" + option + " does not know '" + name + "'; use " + alternative
                        + "some of " + String.join(",", allowed));
            }
        }
        return names;
    }

    /** Estimates the disk space for one copy of the scenario's keys. */
    long dataBytes() {
        return dataBytes(intOption("keys"));
    }

    long dataBytes(long records) {
        return records * (intOption("value-bytes") + RECORD_OVERHEAD_BYTES);
    }

    /** Creates a cluster without starting it. */
    MeasuredCluster cluster(Build build, int nodeCount) {
        MeasuredCluster cluster = new MeasuredCluster(build, nodeCount, options);
        clusters.add(cluster);
        return cluster;
    }

    /** Returns a later time of {@link System#nanoTime}. */
    static long deadlineAfter(double seconds) {
        return System.nanoTime() + (long) (seconds * 1e9);
    }

    static double secondsSince(long startNanos) {
        return (System.nanoTime() - startNanos) / 1e9;
    }

    @Override
    public void close() {
        clusters.forEach(MeasuredCluster::close);
        System.out.print(report.table());
    }
}
