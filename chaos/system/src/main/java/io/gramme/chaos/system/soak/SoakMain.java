package io.gramme.chaos.system.soak;

import static io.gramme.chaos.system.SystemCheck.log;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.chaos.system.SystemCheck;
import io.gramme.chaos.system.workload.WriteTracker;
import io.gramme.client.GrammeClient;
import io.gramme.testkit.Await;
import io.gramme.testkit.RealCluster;
import io.gramme.testkit.RealNode;
import io.gramme.testkit.load.CliRunner;
import io.gramme.testkit.load.Load;
import io.gramme.testkit.measure.CommandOptions;
import io.gramme.testkit.measure.NodeUsage;
import io.gramme.testkit.real.Operator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The command {@code ./chaos/run soak}: three members with packed logs and indexes, two spares and a backup agent. One
 * member is lost and one is restarted early, so that the cluster has recovered before the samples that are compared.
 *
 * <p>Run it on an otherwise idle machine. An agent that lacks CPU time fills its bounded queue of uploads, which would
 * be reported as growth.
 */
public final class SoakMain {
    private static final String DEFAULTS =
            "seconds=3600 rate=500 keys=50000 value-bytes=2000 ttl=60 build=dist/target/gramme";
    private static final int MAX_SAMPLES = 120;
    private static final int MIN_SAMPLES = 6;
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    private final CommandOptions options;
    private final RealCluster cluster;
    private final List<RealNode> survivors;
    private final CliRunner cli;
    private final ResourceTrends trends = new ResourceTrends();

    private SoakMain(CommandOptions options, RealCluster cluster) {
        this.options = options;
        this.cluster = cluster;
        this.cli = new CliRunner(
                options.distribution("build"),
                cluster.directory().resolve("cli"),
                Map.of("GRAMME_ENDPOINTS", cluster.node(1).data().toString()));
        cluster.nodes().forEach(node -> NodeUsage.prepare(node, cli.distribution()));
        cluster.heal();
        this.survivors = List.of(cluster.node(1), cluster.node(2), startSpare("n4"), startSpare("n5"));
    }

    public static void main(String[] arguments) {
        SystemCheck.runAndExit("the defaults are " + DEFAULTS, () -> parse(arguments), SoakMain::soak);
    }

    private static CommandOptions parse(String[] arguments) {
        CommandOptions options = new CommandOptions(DEFAULTS, List.of(arguments));
        if (options.number("value-bytes") < 40) {
            throw new IllegalArgumentException("--value-bytes must be at least 40, not " + options.text("value-bytes"));
        }
        // Enough for the backup, and three nodes that never compact.
        NodeUsage.requireDiskSpace(
                4L * options.number("seconds") * options.number("rate") * options.number("value-bytes"));
        return options;
    }

    private static boolean soak(CommandOptions options) throws IOException, InterruptedException {
        System.out.printf(
                "./chaos/run soak %s%ncommit %s, %d cores, %s %s, Java %s%n",
                options,
                System.getProperty("gramme.commit", "unknown"),
                Runtime.getRuntime().availableProcessors(),
                System.getProperty("os.name"),
                System.getProperty("os.version"),
                Runtime.version());
        // With the default of 24 hours, tombstones would accumulate for the whole run.
        RealCluster cluster = RealCluster.builder()
                .jvm(List.of())
                .set("repair.purgeAfter", "1m")
                .set("repair.ledgerKeep", "5m")
                .create();
        boolean passed = false;
        try {
            passed = new SoakMain(options, cluster).run();
            return passed;
        } finally {
            if (!passed) {
                cluster.keep();
            }
            cluster.close();
        }
    }

    private RealNode startSpare(String name) {
        return NodeUsage.prepare(cluster.more(name), cli.distribution())
                .set("node.replaceAfter", "1m")
                .start();
    }

    private boolean run() throws IOException, InterruptedException {
        Path store = Files.createDirectory(cluster.directory().resolve("store"));
        cli.run("backup start --key-file backup.key --no-agent --yes", store);
        // By default, three of four serial full collections leave dead objects in place, which would count as live.
        Process agent = cli.with("JDK_JAVA_OPTIONS", NodeUsage.GC_LOG_OPTION + " -XX:MarkSweepAlwaysCompactCount=1")
                .start("backup run")
                .process();
        try (GrammeClient reader = clientBuilder().build();
                GrammeClient writer =
                        clientBuilder().maxAttempts(1).hedging(false).build()) {
            WriteTracker values = new WriteTracker("soak", options.number("keys"), options.number("value-bytes"));
            SoakWorkload workload = new SoakWorkload(reader, writer, values, Duration.ofSeconds(options.number("ttl")));
            workload.prepare();
            cluster.nodes().forEach(this::pack);
            Load load = Load.atRate(options.number("rate"), workload).start();
            try (load) {
                sampleUnderFaults(load, agent);
            }
            boolean isLevel = trends.report();
            log(load.phase().requestCount() + " operations; errors, without retries of writes: "
                    + load.phase().describeErrors());
            verify(workload);
            return isLevel;
        } finally {
            agent.destroyForcibly().waitFor();
        }
    }

    /** Allows for the full garbage collection of each sample. */
    private GrammeClient.Builder clientBuilder() {
        return cluster.clientBuilder().attemptTimeout(Duration.ofSeconds(10)).requestTimeout(Duration.ofSeconds(30));
    }

    private void pack(RealNode node) {
        log(node.name() + ": " + new Operator(cluster).compact(node));
        assertThat(NodeUsage.hasPackedSegment(node)).as("a packed segment").isTrue();
    }

    private void sampleUnderFaults(Load load, Process agent) throws IOException, InterruptedException {
        int sampleCount = Math.max(MIN_SAMPLES, Math.min(MAX_SAMPLES, options.number("seconds") / 30));
        long intervalNanos = TimeUnit.SECONDS.toNanos(options.number("seconds")) / sampleCount;
        long startNanos = System.nanoTime();
        for (int i = 1; i <= sampleCount; i++) {
            TimeUnit.NANOSECONDS.sleep(startNanos + i * intervalNanos - System.nanoTime());
            for (RealNode node : survivors) {
                log(trends.sample(node));
            }
            log(trends.sample("agent", agent.pid(), cli.directory().resolve(NodeUsage.GC_LOG)));
            log("errors: " + load.takeSample().describeErrors());
            if (i == 1) {
                cluster.node(3).kill();
                log("n3 was killed");
            } else if (i == 1 + sampleCount / 6) {
                awaitReplacement();
                cluster.node(2).kill();
                cluster.node(2).start();
                log("a spare has replaced n3, and n2 was killed and restarted");
            }
        }
    }

    private void awaitReplacement() {
        Await.until("no spare has replaced n3", TIMEOUT, 1_000, () -> {
            JsonNode status = cluster.adminJson(cluster.node(1), "/v1/admin/cluster");
            boolean hasOneSpare = status.at("/replacement/spares").size() == 1;
            return hasOneSpare && status.path("healthy").asBoolean() ? "" : status.toString();
        });
    }

    private void verify(SoakWorkload workload) throws IOException {
        awaitReplacement();
        workload.checkAll();
        log("%d reads and finds checked", workload.checkCount());
        assertThat(workload.violations()).isEmpty();
        log(cli.run("backup verify --live").output());
    }
}
