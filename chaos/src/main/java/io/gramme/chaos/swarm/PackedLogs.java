package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.node.base.runtime.Files;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.SeededRandomness;
import io.gramme.node.store.storage.engine.Engine;
import io.gramme.node.store.storage.sim.LogFiles;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Ring;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.zip.Deflater;

/**
 * An operator who runs {@code gramme node compact}, and the checks that segments are really packed, but never below the
 * feature level. Small segments also age within seconds, so they are packed without an operator.
 */
final class PackedLogs {
    private static final int MAX_REQUESTS = 12;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int BLOCK_BYTES = 4096;

    private final RunContext run;
    private final Cluster cluster;

    PackedLogs(RunContext run) {
        this.run = run;
        this.cluster = run.cluster;
    }

    /** Adds requests to half of the seeds. */
    static SwarmPlan maybeAddTo(SwarmPlan plan) {
        Randomness random = new SeededRandomness(plan.seed()).fork("packing steps");
        if (plan.steps().isEmpty() || random.nextInt(2) == 0) {
            return plan;
        }
        List<Step> steps = new ArrayList<>(plan.steps());
        int number = steps.stream().mapToInt(Step::number).max().orElse(0);
        for (int requests = 1 + random.nextInt(MAX_REQUESTS); requests > 0; requests--) {
            // A request shortly before another step on the same machine often meets a fault.
            Step next = plan.steps().get(random.nextInt(plan.steps().size()));
            long atNanos = Math.max(0, next.atNanos() - random.nextInt(50_000_000));
            steps.add(new Step(++number, atNanos, Action.COMPACT, next.machine(), random.nextLong()));
        }
        steps.sort(null);
        return plan.with(steps);
    }

    /** Returns whether the machine runs a node with a store. */
    boolean compact(int machine, Runnable onDone) {
        Engine engine =
                machine < cluster.machines().size() && cluster.machine(machine).isRunning()
                        ? cluster.node(machine).inspector().engine()
                        : null;
        if (engine != null) {
            engine.compactThoroughly((segments, bytes) -> onDone.run());
        }
        return engine != null;
    }

    /** Packs every log after healing, so that the later checks read packed data. */
    void compactAll() {
        run.enterPhase("packing the logs");
        Set<Integer> pending = new TreeSet<>();
        Map<Integer, List<Integer>> segmentsBefore = new TreeMap<>();
        Map<Integer, RunningNode> nodes = new TreeMap<>();
        for (int i = 0; i < cluster.machines().size(); i++) {
            int machine = i;
            if (compact(machine, () -> pending.remove(machine)) && mustPack(machine)) {
                pending.add(machine);
                nodes.put(machine, cluster.node(machine));
                segmentsBefore.put(
                        machine, LogFiles.all(cluster.machine(machine).disk()));
            }
        }
        cluster.runUntil(TIMEOUT, () -> pending.stream().noneMatch(machine -> isUp(machine, nodes)));
        segmentsBefore.forEach((machine, segments) -> {
            List<Integer> missed = missedSegments(machine, segments);
            if (isUp(machine, nodes) && (pending.contains(machine) || !missed.isEmpty())) {
                run.oracle.reportProblem(cluster.machine(machine).name()
                        + (pending.contains(machine) ? " is still compacting after " + TIMEOUT : " has compacted")
                        + ", and has not packed the segments " + missed);
            }
        });
    }

    /** The file of a relocated segment may be deleted shortly after the compaction has ended. */
    private List<Integer> missedSegments(int machine, List<Integer> segmentsBefore) {
        List<Integer> missed =
                new ArrayList<>(compressibleSegments(cluster.machine(machine).disk()));
        missed.retainAll(segmentsBefore);
        if (!missed.isEmpty()) {
            cluster.run(Duration.ofSeconds(1));
            missed.retainAll(LogFiles.all(cluster.machine(machine).disk()));
        }
        return missed;
    }

    private boolean isUp(int machine, Map<Integer, RunningNode> nodes) {
        return cluster.machine(machine).isRunning() && cluster.node(machine).equals(nodes.get(machine));
    }

    /** A damaged segment is not packed, and a throttled node would take too long. */
    boolean mustPack(int machine) {
        Ring ring = cluster.node(machine).ring();
        return ring != null
                && ring.level().allows(FeatureLevel.COMPRESSION)
                && !run.plan.hasBitRot()
                && !run.plan.shape().flags().containsKey("repair.throttle");
    }

    /** The sealed segments that are not packed, although another algorithm halves them. */
    static List<Integer> compressibleSegments(Files disk) {
        return LogFiles.unpacked(disk).stream()
                .filter(segment -> isCompressible(LogFiles.read(disk, segment, Integer.MAX_VALUE)))
                .toList();
    }

    private static boolean isCompressible(ByteBuffer content) {
        Deflater deflater = new Deflater(Deflater.BEST_SPEED);
        byte[] output = new byte[2 * BLOCK_BYTES];
        long deflatedBytes = 0;
        for (int offset = 0; offset < content.limit(); offset += BLOCK_BYTES) {
            deflater.reset();
            deflater.setInput(content.slice(offset, Math.min(BLOCK_BYTES, content.limit() - offset)));
            deflater.finish();
            deflatedBytes += deflater.deflate(output);
        }
        deflater.end();
        return content.limit() >= BLOCK_BYTES / 2 && deflatedBytes < content.limit() / 2;
    }

    /** The previous release must be able to read every disk until the level has risen. */
    void checkFeatureLevel() {
        for (int machine = 0; machine < cluster.machines().size(); machine++) {
            Ring ring =
                    cluster.machine(machine).isRunning() ? cluster.node(machine).ring() : null;
            if (ring != null
                    && !ring.level().allows(FeatureLevel.COMPRESSION)
                    && !LogFiles.packed(cluster.machine(machine).disk()).isEmpty()) {
                run.oracle.reportProblem(
                        cluster.machine(machine).name() + " has packed a segment at feature level " + ring.level());
            }
        }
    }
}
