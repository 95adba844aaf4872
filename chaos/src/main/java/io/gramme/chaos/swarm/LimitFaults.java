package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.chaos.sim.SimNode;
import io.gramme.node.base.admission.MemoryBudget;
import io.gramme.node.base.isolation.FailingKey;
import io.gramme.node.base.isolation.Work;
import io.gramme.node.base.metrics.MemoryPool;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.replication.coordinator.shard.RequestTimer;
import io.gramme.ring.Key;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Makes single keys too large or makes their work throw, and resolves the keys that the nodes report as too large. */
final class LimitFaults {
    /** The storage limit of a run with tight limits. Clients may write half of it. */
    static final int MAX_RECORD_BYTES = 128 << 10;
    /** The heap of such a run. One large value fills any pool of the memory budget. */
    static final int HEAP_BYTES = 2 * MAX_RECORD_BYTES;

    private static final Duration RELEASE_TIME = Duration.ofSeconds(15);

    private static final List<Work> FAILING_WORK = List.of(
            Work.REQUEST, Work.MERGE, Work.HANDOFF, Work.TRANSFER, Work.REPAIR, Work.PURGE, Work.EXPIRY, Work.RESTORE);

    /** The time for a read and a write. */
    private static final long RESOLUTION_NANOS = 2L * Cluster.BUDGET_MILLIS * 1_000_000;

    private final RunContext run;
    private final Cluster cluster;
    private final Randomness random;
    private final Set<FailingKey> seenReports = new HashSet<>();
    private long resolvingUntilNanos;

    LimitFaults(RunContext run) {
        this.run = run;
        this.cluster = run.cluster;
        this.random = run.simulation.fork("resolutions");
    }

    /** Sometimes resolves a key first, and then writes a large value to it through every node. */
    void writeBurst(Randomness stepRandom) {
        Key key = Key.of("kv", stepRandom.nextInt(4) == 0 ? "k0" : "large" + stepRandom.nextInt(3));
        if (stepRandom.nextInt(3) == 0) {
            replacingStep(stepRandom).ifPresent(step -> run.workload.replace(step, key));
        }
        int valueBytes = MAX_RECORD_BYTES / 8 + stepRandom.nextInt(MAX_RECORD_BYTES / 3);
        for (int machine = 0; machine < cluster.machines().size(); machine++) {
            if (cluster.machine(machine).isRunning()) {
                run.workload.put(machine, key, valueBytes);
            }
        }
    }

    /** Replaces the previous failure. Only every third request fails, so that the key still changes. */
    void failKey(Randomness stepRandom) {
        Work failingWork = FAILING_WORK.get(stepRandom.nextInt(FAILING_WORK.size()));
        Key failingKey = Key.of("kv", "k" + stepRandom.nextInt(2));
        run.simulation.network().keyFaults().inject((work, key) -> {
            boolean fails = work == failingWork
                    && key.equals(failingKey)
                    && (work != Work.REQUEST || stepRandom.nextInt(3) == 0);
            if (fails) {
                run.coverage.count(CoverageEvent.WORK_THREW);
            }
            return fails;
        });
    }

    /** Does what the runbook advises for each newly reported key. Returns whether that is still in progress. */
    boolean resolveReportedKeys() {
        if (run.loop.nowNanos() >= resolvingUntilNanos) {
            Set<Key> keys = new LinkedHashSet<>();
            for (RunningNode node : cluster.running()) {
                node.inspector().failingKeys().stream()
                        .filter(report -> report.work() == Work.SIZE && seenReports.add(report))
                        .forEach(report -> keys.add(Objects.requireNonNull(report.key())));
            }
            for (Key key : keys) {
                run.coverage.count(CoverageEvent.OVERSIZED_KEY_RESOLVED);
                replacingStep(random).ifPresent(step -> run.workload.resolve(step, key));
                resolvingUntilNanos = run.loop.nowNanos() + RESOLUTION_NANOS;
            }
        }
        return run.loop.nowNanos() < resolvingUntilNanos;
    }

    /** Once the clients have stopped, the memory budget of every node must return to zero. */
    void checkMemoryIsFree() {
        run.enterPhase("waiting for the memory budgets to empty");
        // A write whose reply was lost to an exception keeps its record until its overtime ends.
        long overtimeNanos = run.plan.has(Action.KEY_FAULT) ? RequestTimer.MAX_OVERTIME_NANOS : 0;
        long endNanos = run.loop.nowNanos() + RELEASE_TIME.toNanos() + overtimeNanos;
        for (SimNode<RunningNode> machine : cluster.machines()) {
            while (!reservedBytes(machine).isEmpty() && run.loop.nowNanos() < endNanos) {
                cluster.run(Duration.ofMillis(100));
            }
            if (!reservedBytes(machine).isEmpty()) {
                run.oracle.reportProblem(machine.name() + " has not freed its memory: " + reservedBytes(machine));
            }
        }
    }

    private Map<MemoryPool, Long> reservedBytes(SimNode<RunningNode> machine) {
        Map<MemoryPool, Long> bytes = new TreeMap<>();
        if (machine.isRunning()) {
            MemoryBudget memory = cluster.node(cluster.machines().indexOf(machine))
                    .inspector()
                    .entry(0)
                    .memory();
            List.of(MemoryPool.values()).forEach(pool -> bytes.put(pool, memory.usedBytes(pool)));
            bytes.values().removeIf(used -> used == 0);
        }
        return bytes;
    }

    /** Chooses a serving member, if there is one, and whether to delete or overwrite a key through it. */
    private Optional<Step> replacingStep(Randomness choices) {
        List<Integer> machines = LivenessCheck.servingMembers(cluster);
        if (machines.isEmpty()) {
            return Optional.empty();
        }
        Action action = choices.nextInt(4) == 0 ? Action.DELETE : Action.READ_MODIFY_WRITE;
        int machine = machines.get(choices.nextInt(machines.size()));
        return Optional.of(new Step(0, 0, action, machine, choices.nextLong()));
    }
}
