package io.gramme.bench.scale;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.testkit.Await;
import io.gramme.testkit.RealNode;
import io.gramme.testkit.load.Load;
import io.gramme.testkit.load.Phase;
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
final class ReplaceScene {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private final Run run;
    private final MeasuredCluster cluster;
    private final Operator operator;
    private final KeyRange keys;

    private ReplaceScene(Run run, MeasuredCluster cluster) throws InterruptedException {
        this.run = run;
        this.cluster = cluster;
        this.operator = new Operator(cluster.nodes);
        this.keys = cluster.fill("key", run.number("keys"));
    }

    static void run(Run run) throws IOException, InterruptedException {
        NodeUsage.requireDiskSpace(4 * run.dataBytes());
        for (Run.Build build : run.builds) {
            try (MeasuredCluster cluster = run.cluster(build, 3).start()) {
                new ReplaceScene(run, cluster).measure();
            }
        }
    }

    private void measure() throws IOException, InterruptedException {
        long bytes = NodeUsage.diskBytes(cluster.first());
        run.report.add(cluster.build, "disk use of one node, MB", bytes / Run.MB);
        KeyRange.pace(keys.uniform(50), run.number("rate"), run.number("warm"));
        RealNode target = prepare(cluster.nodes.node(3), "n4");
        Phase before = KeyRange.pace(keys.uniform(50), run.number("rate"), run.number("seconds"));
        cluster.awaitQuiet();
        commit(cluster.nodes.node(3), target);
        if (observe(target, "idle")) {
            verify(target);
            RealNode dead = target;
            target = prepare(dead, "n5");
            before = KeyRange.pace(keys.uniform(50), run.number("rate"), run.number("seconds"));
            commit(dead, target);
        }
        Load load = Load.atRate(run.number("rate"), keys.uniform(50)).start();
        boolean finished;
        try (load) {
            finished = observe(target, "under load");
        }
        Phase during = load.phase();
        run.report.add(cluster.build, "p99 before the move, with one node dead, ms", before.millis(99));
        run.report.add(cluster.build, "p99 during the move, ms", during.millis(99));
        run.report.add(cluster.build, "p99 during / before", during.millis(99) / before.millis(99));
        run.report.add(cluster.build, "errors before the move", before.errors());
        run.report.add(cluster.build, "errors during the move", during.errors());
        if (finished) {
            verify(target);
        }
    }

    /** Fails unless the new node has every key. It waits, because the node updates the metric only periodically. */
    private void verify(RealNode target) {
        Await.until(target.name() + " lacks keys", TIMEOUT, 1_000, () -> {
            long stored = cluster.storedKeys(target);
            return stored >= run.number("keys") ? "" : "it has " + stored;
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
    private boolean observe(RealNode target, String when) throws InterruptedException {
        long startNanos = System.nanoTime();
        long bytesBefore = NodeUsage.diskBytes(target);
        int moving;
        do {
            TimeUnit.SECONDS.sleep(1);
            moving = Operator.moving(operator.ring(cluster.first()));
        } while (moving > 0 && Run.secondsSince(startNanos) < run.number("max-seconds"));
        double seconds = Run.secondsSince(startNanos);
        run.report.add(
                cluster.build,
                when + ": outcome",
                moving == 0 ? "finished" : "time limit reached, " + moving + " partitions left");
        run.report.add(cluster.build, when + ": time measured, s", seconds);
        run.report.add(
                cluster.build,
                when + ": growth of the new node's disk use, MB/s",
                (NodeUsage.diskBytes(target) - bytesBefore) / Run.MB / seconds);
        return moving == 0;
    }
}
