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
import java.util.concurrent.TimeUnit;

/**
 * Replaces a dead node of three, first on an idle cluster and then under load. If the first move has not finished after
 * {@code --max-seconds}, the load is applied to the rest of that move.
 */
final class ReplaceScenario {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private final BenchmarkRun run;
    private final MeasuredCluster cluster;
    private final Operator operator;
    private final KeyRange keys;

    private ReplaceScenario(BenchmarkRun run, MeasuredCluster cluster) throws InterruptedException {
        this.run = run;
        this.cluster = cluster;
        this.operator = new Operator(cluster.nodes);
        this.keys = cluster.fill("key", run.intOption("keys"));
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
        KeyRange.runAtRate(keys.uniformWorkload(50), run.intOption("rate"), run.intOption("warm"));
        RealNode target = prepare(cluster.nodes.node(3), "n4");
        PhaseStats beforeMove =
                KeyRange.runAtRate(keys.uniformWorkload(50), run.intOption("rate"), run.intOption("seconds"));
        cluster.awaitIdle();
        commit(cluster.nodes.node(3), target);
        if (monitorMove(target, "idle")) {
            verify(target);
            RealNode dead = target;
            target = prepare(dead, "n5");
            beforeMove = KeyRange.runAtRate(keys.uniformWorkload(50), run.intOption("rate"), run.intOption("seconds"));
            commit(dead, target);
        }
        Load load = Load.atRate(run.intOption("rate"), keys.uniformWorkload(50)).start();
        boolean finished;
        try (load) {
            finished = monitorMove(target, "under load");
        }
        PhaseStats duringMove = load.phase();
        run.report.add(cluster.build, "p99 before the move, with one node dead, ms", beforeMove.percentileMillis(99));
        run.report.add(cluster.build, "p99 during the move, ms", duringMove.percentileMillis(99));
        run.report.add(
                cluster.build,
                "p99 during / before",
                duringMove.percentileMillis(99) / beforeMove.percentileMillis(99));
        run.report.add(cluster.build, "errors before the move", beforeMove.describeErrors());
        run.report.add(cluster.build, "errors during the move", duringMove.describeErrors());
        if (finished) {
            verify(target);
        }
    }

    /** Fails unless the new node has every key. It waits, because the node updates the metric only periodically. */
    private void verify(RealNode target) {
        Await.until(target.name() + " lacks keys", TIMEOUT, 1_000, () -> {
            long stored = cluster.storedKeys(target);
            return stored >= run.intOption("keys") ? "" : "it has " + stored;
        });
    }

    /** Starts and returns an empty node, then kills the victim and deletes its data. */
    private RealNode prepare(RealNode victim, String name) throws IOException, InterruptedException {
        RealNode target = NodeUsage.prepare(cluster.nodes.more(name), cluster.build.home())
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

    private void commit(RealNode dead, RealNode target) {
        operator.commit(
                cluster.first(),
                operator.stage(cluster.first(), "replace", Map.of("node", dead.name(), "by", target.name())));
    }

    /** Reports on the move until it has finished or the time limit is reached. Returns whether it finished. */
    private boolean monitorMove(RealNode target, String label) throws InterruptedException {
        long startNanos = System.nanoTime();
        long bytesBefore = NodeUsage.diskBytes(target);
        int movingPartitions;
        do {
            TimeUnit.SECONDS.sleep(1);
            movingPartitions = Operator.countMoving(operator.ring(cluster.first()));
        } while (movingPartitions > 0 && BenchmarkRun.secondsSince(startNanos) < run.intOption("max-seconds"));
        double seconds = BenchmarkRun.secondsSince(startNanos);
        run.report.add(
                cluster.build,
                label + ": outcome",
                movingPartitions == 0 ? "finished" : "time limit reached, " + movingPartitions + " partitions left");
        run.report.add(cluster.build, label + ": time measured, s", seconds);
        run.report.add(
                cluster.build,
                label + ": growth of the new node's disk use, MB/s",
                (NodeUsage.diskBytes(target) - bytesBefore) / BenchmarkRun.MB / seconds);
        return movingPartitions == 0;
    }
}
