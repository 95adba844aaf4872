package io.gramme.ring;

import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;

/**
 * The ownership of every partition: its current replica set, an optional target replica set, and the last epoch that
 * changed either. A replica rejects requests that carry an earlier epoch.
 */
public final class Ownership {
    /** The replica sets of one partition. An empty target means that the partition is not moving. */
    public record ReplicaSets(ReplicaSet current, ReplicaSet target) {}

    private final OwnerTable current;
    private final OwnerTable targets;
    private final long[] changedAt;
    private final int movingCount;

    private Ownership(OwnerTable current, OwnerTable targets, long[] changedAt) {
        this.current = current;
        this.targets = targets;
        this.changedAt = changedAt;
        int count = 0;
        for (int p = 0; p < targets.partitionCount(); p++) {
            count += targets.replicaSet(p).isEmpty() ? 0 : 1;
        }
        this.movingCount = count;
    }

    /** Wraps existing tables. {@code changedAt} holds packed epochs and is copied. */
    public static Ownership of(OwnerTable current, OwnerTable targets, long[] changedAt) {
        if (current.partitionCount() != targets.partitionCount() || current.partitionCount() != changedAt.length) {
            throw new IllegalArgumentException("tables of " + current.partitionCount() + ", " + targets.partitionCount()
                    + " and " + changedAt.length + " partitions");
        }
        return new Ownership(current, targets, changedAt.clone());
    }

    /** The ownership of a first ring, which has no target replica sets. */
    public static Ownership initial(OwnerTable current, Epoch epoch) {
        long[] changed = new long[current.partitionCount()];
        Arrays.fill(changed, epoch.packed());
        return new Ownership(current, OwnerTable.empty(current.partitionCount()), changed);
    }

    public OwnerTable current() {
        return current;
    }

    /** The target replica sets, which are empty for partitions that are not moving. */
    public OwnerTable targets() {
        return targets;
    }

    /** The last epoch that changed the partition's replica sets, packed. Allocates nothing. */
    public long changedAt(int partition) {
        return changedAt[partition];
    }

    /** The number of partitions that have a target replica set. */
    public int movingCount() {
        return movingCount;
    }

    /** The partition's target replica set if it has one, or else its current one. Allocates nothing. */
    public ReplicaSet targetOrCurrent(int partition) {
        ReplicaSet target = targets.replicaSet(partition);
        return target.isEmpty() ? current.replicaSet(partition) : target;
    }

    /** A copy with the changes applied at the given epoch. Unchanged partitions keep their previous epoch. */
    public Ownership with(Map<Integer, ReplicaSets> changes, Epoch epoch) {
        Map<Integer, ReplicaSet> newCurrent = new TreeMap<>();
        Map<Integer, ReplicaSet> newTargets = new TreeMap<>();
        long[] changed = changedAt.clone();
        changes.forEach((partition, replicaSets) -> {
            if (current.replicaSet(partition).equals(replicaSets.current())
                    && targets.replicaSet(partition).equals(replicaSets.target())) {
                return;
            }
            newCurrent.put(partition, replicaSets.current());
            newTargets.put(partition, replicaSets.target());
            changed[partition] = epoch.packed();
        });
        return new Ownership(current.with(newCurrent), targets.with(newTargets), changed);
    }

    /** The same replica sets, all marked as changed at an epoch, so that replicas reject requests from before it. */
    public Ownership allChangedAt(Epoch epoch) {
        long[] changed = new long[changedAt.length];
        Arrays.fill(changed, epoch.packed());
        return new Ownership(current, targets, changed);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Ownership ownership
                && current.equals(ownership.current)
                && targets.equals(ownership.targets)
                && Arrays.equals(changedAt, ownership.changedAt);
    }

    @Override
    public int hashCode() {
        return current.hashCode() * 31 + targets.hashCode();
    }

    @Override
    public String toString() {
        return current.partitionCount() + " partitions, " + movingCount + " pending";
    }
}
