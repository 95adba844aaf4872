package io.gramme.node.replication.restore;

import io.gramme.node.cluster.transport.PurgeMessage.CopyState;
import io.gramme.ring.Region;
import io.gramme.ring.RegionState;
import io.gramme.ring.Ring;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The owners against which a restored copy of a partition is checked, in a cluster of several regions. Pure.
 *
 * <p>Neighbours that were restored from the same backup hold the same purged records, and would confirm them. Every
 * owner takes part in each purge, so the check needs one trusted owner, in any region. It goes without one only if all
 * regions were restored or damaged.
 *
 * @param nodes the owners to query
 * @param remote whether the trusted owners are in other regions, so that this region also lacks their newer writes
 */
record Witnesses(List<Integer> nodes, boolean remote) {
    /**
     * The responses so far.
     *
     * @param states the state of each other owner that has responded
     * @param awaited whether an owner's response is required
     */
    record Responses(Ring ring, int partition, Map<Integer, CopyState> states, IntPredicate awaited) {
        private IntStream owners(Region region) {
            return Arrays.stream(region.current(partition).toArray());
        }

        private boolean hasTrusted(Region region) {
            return region.state() != RegionState.FILLING
                    && owners(region).anyMatch(owner -> states.get(owner) == CopyState.TRUSTED);
        }

        /** Whether all of a region's awaited owners have responded. */
        boolean isComplete(Region region) {
            return owners(region).filter(awaited).allMatch(states::containsKey);
        }

        /**
         * A missing response proves nothing: a region that is cut off looks like one whose nodes did not return from a
         * restore.
         */
        private boolean isRuledOut(Region region) {
            boolean responded = owners(region).anyMatch(states::containsKey);
            return region.state() == RegionState.FILLING
                    || owners(region).allMatch(ring::isLost)
                    || (responded && isComplete(region));
        }

        private List<Integer> respondents(IntPredicate selected) {
            return states.keySet().stream().sorted().filter(selected::test).toList();
        }

        private List<Integer> checkedOwners() {
            return respondents(owner -> states.get(owner) != CopyState.UNCHECKED);
        }
    }

    /** Returns the witnesses in the local region, or {@code null} if it has no trusted owner. */
    static @Nullable Witnesses local(Responses responses) {
        return responses.hasTrusted(responses.ring.region()) ? new Witnesses(responses.checkedOwners(), false) : null;
    }

    /** Returns the witnesses of a region without a trusted owner, or {@code null} if the check must wait. */
    static @Nullable Witnesses fromOtherRegions(Responses responses) {
        List<Region> others = responses.ring.regions().remoteRegions();
        if (others.stream().anyMatch(responses::hasTrusted)) {
            return new Witnesses(responses.checkedOwners(), true);
        }
        return others.stream().allMatch(responses::isRuledOut)
                ? new Witnesses(
                        responses.respondents(owner ->
                                responses.ring.isLocal(owner) || responses.states.get(owner) == CopyState.DAMAGED),
                        false)
                : null;
    }
}
