package io.gramme.chaos.regions;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.sim.SimNode;
import java.util.HashMap;
import java.util.Map;

/** Detects when a node's wall clock has jumped, because its machine's clock was stepped or its peers corrected it. */
final class ClockJumpDetector {
    /** Exceeds the drift between two samples. */
    private static final long JUMP_NANOS = 10_000_000;

    private final Cluster cluster;
    private final Map<String, History> histories = new HashMap<>();

    /** Offsets are wall-clock time minus true time. */
    private static final class History {
        private long machineOffsetNanos;
        private long nodeOffsetNanos;
        private long maxOffsetNanos;
        private long lastJumpNanos = Long.MIN_VALUE;

        History(long offsetNanos) {
            machineOffsetNanos = offsetNanos;
            nodeOffsetNanos = offsetNanos;
            maxOffsetNanos = offsetNanos;
        }
    }

    ClockJumpDetector(Cluster cluster) {
        this.cluster = cluster;
    }

    /** Reads all clocks. Call at least twice a second. */
    void sample() {
        long nowNanos = cluster.simulation().loop().nowNanos();
        for (SimNode<RunningNode> machine : cluster.machines()) {
            long machineOffset = machine.clock().wallMillis() * 1_000_000 - nowNanos;
            long nodeOffset =
                    machine.isRunning() ? machine.process().wallMillis() * 1_000_000 - nowNanos : machineOffset;
            History history = histories.computeIfAbsent(machine.name(), name -> new History(machineOffset));
            if (Math.abs(machineOffset - history.machineOffsetNanos) > JUMP_NANOS
                    || Math.abs(nodeOffset - history.nodeOffsetNanos) > JUMP_NANOS) {
                history.lastJumpNanos = nowNanos;
            }
            history.machineOffsetNanos = machineOffset;
            history.nodeOffsetNanos = nodeOffset;
            history.maxOffsetNanos = Math.max(history.maxOffsetNanos, Math.max(machineOffset, nodeOffset));
        }
    }

    boolean hasJumpedSince(String machine, long nanos) {
        History history = histories.get(machine);
        return history != null && history.lastJumpNanos > nanos;
    }

    /**
     * Returns by how much a reading that a node took after a time may exceed what its present clock would have shown.
     */
    long errorNanos(String machine, long sinceNanos) {
        History history = histories.get(machine);
        return history != null && history.lastJumpNanos > sinceNanos
                ? history.maxOffsetNanos - history.nodeOffsetNanos
                : 0;
    }
}
