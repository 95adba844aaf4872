package io.gramme.node.store.tree;

import java.util.Arrays;

/** Compares two local trees of the same size from the branches down, as an exchange does between nodes. */
public final class TreeComparison {
    private TreeComparison() {}

    /** Returns the leaves in which the trees differ, in ascending order. */
    public static int[] differingLeaves(PartitionTree one, PartitionTree other) {
        return Arrays.stream(one.branches().differences(other.branches()))
                .flatMap(branch -> Arrays.stream(one.leaves(branch).differences(other.leaves(branch)))
                        .map(position -> branch * one.fanOut() + position))
                .toArray();
    }
}
