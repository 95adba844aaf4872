package io.gramme.chaos.regions;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.sim.SimNode;
import java.util.HashMap;
import java.util.Map;

/** Detects when a node's wall clock has jumped, because its machine's clock was stepped or its peers corrected it. */
final class ClockJumps {
    /** Exceeds the drift between two looks. */
    private static final long JUMP_NANOS = 10_000_000;

    private final Cluster cluster;
    private final Map<String, History> machines = new HashMap<>();

    /** Offsets are wall-clock time minus true time. */
    private static final class History {
        private long ownOffset;
        private long usedOffset;
        private long highestOffset;
        private long jumpedNanos = Long.MIN_VALUE;

        History(long offset) {
            ownOffset = offset;
            usedOffset = offset;
            highestOffset = offset;
        }
    }

    ClockJumps(Cluster cluster) {
        this.cluster = cluster;
    }

    /** Reads all clocks. Call at least twice a second. */
    void sample() {
        long now = cluster.simulation().loop().nowNanos();
        for (SimNode<RunningNode> machine : cluster.machines()) {
            long own = machine.clock().wallMillis() * 1_000_000 - now;
            long used = machine.isRunning() ? machine.process().wallMillis() * 1_000_000 - now : own;
            History history = machines.computeIfAbsent(machine.name(), name -> new History(own));
            if (Math.abs(own - history.ownOffset) > JUMP_NANOS || Math.abs(used - history.usedOffset) > JUMP_NANOS) {
                history.jumpedNanos = now;
            }
            history.ownOffset = own;
            history.usedOffset = used;
            history.highestOffset = Math.max(history.highestOffset, Math.max(own, used));
        }
    }

    boolean hasJumpedSince(String machine, long nanos) {
        History history = machines.get(machine);
        return history != null && history.jumpedNanos > nanos;
    }

    /** Returns by how much a reading that a node took after a time may exceed what its present clock would have shown. */
    long errorNanos(String machine, long sinceNanos) {
        History history = machines.get(machine);
        return history != null && history.jumpedNanos > sinceNanos ? history.highestOffset - history.usedOffset : 0;
    }
}
