package io.gramme.chaos.oracle;

import io.gramme.ring.Epoch;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * The owners that are known to have taken part in a successful request, by region. A read must return an earlier write
 * if their responders overlap.
 *
 * @param epoch the ring version that the request used
 * @param quorums the regions in which it reached its quorum, the coordinator's first
 * @param regions all regions of that ring; empty if the ring is unknown
 * @param responseNanos the time of the response
 * @param lastMoveEpoch the packed epoch that last changed a replica set of the key's partition in any region
 */
public record Responders(
        Epoch epoch, Map<String, Quorum> quorums, List<String> regions, long responseNanos, long lastMoveEpoch) {

    /** The responders of a request that implies no guarantee. */
    public static final Responders NONE = new Responders(Epoch.NONE, Map.of(), List.of(), Long.MAX_VALUE, 0);

    /**
     * A request's share of one replica set.
     *
     * @param owners the number of owners that certainly responded
     * @param replicas the size of the replica set
     */
    public record Quorum(int owners, int replicas) {
        boolean isMajority() {
            return 2 * owners > replicas;
        }

        /** Across a change of N, only majorities must intersect. */
        boolean intersects(Quorum other) {
            return replicas == other.replicas ? owners + other.owners > replicas : isMajority() && other.isMajority();
        }
    }

    /** Whether this read must return a write that was acknowledged before it began, unless data was lost. */
    public boolean overlaps(Responders write) {
        for (Map.Entry<String, Quorum> read : quorums.entrySet()) {
            Quorum written = write.quorums.get(read.getKey());
            if (written != null
                    ? written.intersects(read.getValue())
                    : read.getValue().isMajority() && wasPushed(write, read.getKey())) {
                return true;
            }
        }
        return false;
    }

    /** Returns the responders of a write that remain after each region has lost a number of its copies. */
    Responders withoutLostCopies(Function<String, Integer> lostCopies) {
        Map<String, Quorum> remaining = new LinkedHashMap<>();
        quorums.forEach((region, quorum) -> remaining.put(
                region, new Quorum(Math.max(0, quorum.owners - lostCopies.apply(region)), quorum.replicas)));
        return new Responders(epoch, remaining, regions, responseNanos, lastMoveEpoch);
    }

    /** Whether both requests used the same replica sets. */
    boolean hasSameOwners(Responders other) {
        return epoch.equals(other.epoch) || (lastMoveEpoch == other.lastMoveEpoch && regions.equals(other.regions));
    }

    /**
     * A new region is opened, and a leaving one is dropped, only after the writes have reached a majority of owners.
     */
    private boolean wasPushed(Responders write, String region) {
        boolean filled = !write.regions.contains(region);
        boolean drained = !regions.containsAll(write.quorums.keySet());
        return (filled || drained) && !regions.isEmpty() && !write.regions.isEmpty();
    }

    /** The size of the replica set in the coordinator's region. */
    int localReplicas() {
        return quorums.values().iterator().next().replicas;
    }
}
