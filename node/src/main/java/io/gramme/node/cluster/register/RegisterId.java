package io.gramme.node.cluster.register;

import java.util.Comparator;
import java.util.Locale;

/**
 * Identifies the write-once register that decides ring version ({@code term}, {@code epoch}) of a cluster. Ids are
 * totally ordered; within a cluster, a higher term outranks any epoch of a lower one.
 *
 * @param clusterHigh the first half of the cluster's 128-bit id
 * @param clusterLow the second half
 * @param term 0 or more; raised only when new voters are chosen after their majority was lost
 * @param epoch 0 or more; the number of the ring version to decide
 */
public record RegisterId(long clusterHigh, long clusterLow, long term, long epoch) implements Comparable<RegisterId> {
    private static final Comparator<RegisterId> ORDER = Comparator.comparingLong(RegisterId::clusterHigh)
            .thenComparingLong(RegisterId::clusterLow)
            .thenComparingLong(RegisterId::term)
            .thenComparingLong(RegisterId::epoch);

    /** @throws IllegalArgumentException if the term or epoch is negative */
    public RegisterId {
        if (term < 0 || epoch < 0) {
            throw new IllegalArgumentException("negative term " + term + " or epoch " + epoch);
        }
    }

    /** Whether both ids belong to the same cluster. Only then is their order meaningful. */
    public boolean sameCluster(RegisterId other) {
        return clusterHigh == other.clusterHigh && clusterLow == other.clusterLow;
    }

    @Override
    public int compareTo(RegisterId other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return String.format(Locale.ROOT, "%016x%016x/%d/%d", clusterHigh, clusterLow, term, epoch);
    }
}
