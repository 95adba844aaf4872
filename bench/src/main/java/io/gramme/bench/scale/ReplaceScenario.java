package io.gramme.bench.scale;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.testkit.Await;
import io.gramme.testkit.RealNode;
import io.gramme.testkit.load.Load;
import io.gramme.testkit.load.PhaseStats;
import io.gramme.testkit.measure.NodeUsage;
import io.gramme.testkit.real.Operator;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Measures the capacity of three nodes, and then replaces a dead one three times: idle, at a tenth of that capacity and
 * at half of it. A move that exceeds {@code --max-seconds} is reported with that time, and finishes without load.
 */
final class ReplaceScenario {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private final BenchmarkRun run;
    private final MeasuredCluster cluster;
    private final Operator operator;
    private final KeyRange keys;
    private RealNode victim;
    private int nextNodeNumber = 4;

    private ReplaceScenario(BenchmarkRun run, MeasuredCluster cluster) throws InterruptedException {
        this.run = run;
        this.cluster = cluster;
        this.operator = new Operator(cluster.nodes);
        this.keys = cluster.fill("key", run.intOption("keys"));
        this.victim = cluster.nodes.node(3);
    }

    static void run(BenchmarkRun run) throws IOException, InterruptedException {
        NodeUsage.requireDiskSpace(4 * run.dataBytes());
        for (BenchmarkRun.Build build : run.builds) {
            try (MeasuredCluster cluster = run.cluster(build, 3).start()) {
                new ReplaceScenario(run, cluster).measure();
            }
        }
    }

    private void measure() throws IOException, InterruptedException {
        long diskBytes = NodeUsage.diskBytes(cluster.first());
        run.report.add(cluster.build, "disk use of one node, MB", diskBytes / BenchmarkRun.MB);
        keys.saturate(keys.uniformWorkload(50), run.intOption("warm"));
        double capacity = keys.saturate(keys.uniformWorkload(50), run.intOption("seconds"))
                .perSecond();
        run.report.add(cluster.build, "capacity, op/s", capacity);

        RealNode target = prepare();
        cluster.awaitIdle();
        double idleSeconds = move(target, "idle");
        finish(target);
        replaceUnderLoad("a tenth of capacity", capacity / 10, idleSeconds);
        replaceUnderLoad("half of capacity", capacity / 2, idleSeconds);
    }

    private void replaceUnderLoad(String label, double rate, double idleSeconds)
            throws IOException, InterruptedException {
        RealNode target = prepare();
        PhaseStats before;
        PhaseStats during;
        try (Load load =
                Load.atRate((int) Math.ceil(rate), keys.uniformWorkload(50)).start()) {
            // The client first has to notice the dead node.
            TimeUnit.MILLISECONDS.sleep(250L * run.intOption("seconds"));
            before = load.startPhase("before");
            TimeUnit.SECONDS.sleep(run.intOption("seconds"));
            during = load.startPhase("during");
            run.report.add(cluster.build, label + ": time / idle time", move(target, label) / idleSeconds);
        }
        run.report.add(cluster.build, label + ": p99 before, with one node dead, ms", before.percentileMillis(99));
        run.report.add(
                cluster.build,
                label + ": p99 during / before",
                during.percentileMillis(99) / before.percentileMillis(99));
        run.report.add(cluster.build, label + ": errors before", before.describeErrors());
        run.report.add(cluster.build, label + ": errors during the move", during.describeErrors());
        finish(target);
    }

    /** Waits until the move has ended and the new node has every key, which makes it the next victim. */
    private void finish(RealNode target) {
        Await.until("the move did not end", TIMEOUT, 1_000, () -> isMoving() ? "partitions are still moving" : "");
        victim = target;
        Await.until(target.name() + " lacks keys", TIMEOUT, 1_000, () -> {
            long stored = cluster.storedKeys(target);
            return stored >= run.intOption("keys") ? "" : "it has " + stored;
        });
    }

    /** Starts and returns an empty node, then kills the victim and deletes its data. */
    private RealNode prepare() throws IOException, InterruptedException {
        RealNode target = NodeUsage.prepare(cluster.nodes.more("n" + nextNodeNumber++), cluster.build.home())
                .start();
        operator.awaitJoinable(cluster.first(), target);
        victim.kill();
        NodeUsage.run("rm", "-r", victim.dataDirectory().toString());
        Await.until(victim.name() + " was not declared dead", TIMEOUT, 250, () -> {
            for (JsonNode member : operator.ring(cluster.first()).path("members")) {
                if (member.path("peer").asText().equals(victim.peer())
                        && member.path("state").asText().equals("dead")) {
                    return "";
                }
            }
            return "the ring has no such dead member";
        });
        return target;
    }

    private boolean isMoving() {
        return Operator.countMoving(operator.ring(cluster.first())) > 0;
    }

    /** Replaces the victim and reports on the move. Returns its seconds, up to the time limit. */
    private double move(RealNode target, String label) throws InterruptedException {
        String etag = operator.stage(cluster.first(), "replace", Map.of("node", victim.name(), "by", target.name()));
        JsonNode plan = cluster.nodes.adminJson(cluster.first(), "/v1/admin/plan");
        operator.commit(cluster.first(), etag);
        long startNanos = System.nanoTime();
        TreeMap<Double, Long> remainingByElapsed = new TreeMap<>();
        boolean moving;
        double seconds;
        do {
            TimeUnit.MILLISECONDS.sleep(500);
            moving = isMoving();
            seconds = BenchmarkRun.secondsSince(startNanos);
            JsonNode transfers = cluster.nodes.adminJson(target, "/v1/admin/transfers");
            remainingByElapsed.put(seconds, transfers.path("etaSeconds").asLong());
        } while (moving && seconds < run.intOption("max-seconds"));

        run.report.add(cluster.build, label + ": outcome", moving ? "time limit reached" : "finished");
        run.report.add(cluster.build, label + ": time, s", seconds);
        if (!moving) {
            Map.Entry<Double, Long> halfway = remainingByElapsed.ceilingEntry(seconds / 2);
            run.report.add(
                    cluster.build,
                    label + ": planned data, MB/s",
                    plan.path("bytes").asDouble() / BenchmarkRun.MB / seconds);
            run.report.add(
                    cluster.build,
                    label + ": the plan's estimate / time",
                    plan.path("seconds").asDouble() / seconds);
            run.report.add(
                    cluster.build,
                    label + ": estimate at half time / time",
                    (halfway.getKey() + halfway.getValue()) / seconds);
        }
        return seconds;
    }
}
