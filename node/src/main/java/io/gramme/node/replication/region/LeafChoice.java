package io.gramme.node.replication.region;

import io.gramme.node.store.tree.Sums;
import java.util.Arrays;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Chooses the Merkle tree leaves whose keys a push round compares. A round only sends, so nodes in which the sender has
 * no keys are skipped. Pure.
 *
 * @param differing leaves whose keys are compared in any case, ascending
 * @param uncertain leaves whose sums are compared first, ascending
 */
record LeafChoice(int[] differing, int[] uncertain) {
    private static final int LISTED_KEY_BYTES = 2 * Long.BYTES;

    /**
     * Compares the branches. If the gateway has so few keys in a branch that listing them costs no more than the sums of
     * its leaves, they are listed at once.
     *
     * @param localLeaves returns this node's sums of the given leaves
     */
    static LeafChoice of(Sums mine, Sums theirs, Function<int[], Sums> localLeaves) {
        int fanOut = mine.size();
        IntStream.Builder differing = IntStream.builder();
        IntStream.Builder uncertain = IntStream.builder();
        for (int branch : mine.differences(theirs)) {
            int[] leaves =
                    IntStream.range(branch * fanOut, (branch + 1) * fanOut).toArray();
            int[] counts = localLeaves.apply(leaves).counts();
            boolean few = (long) theirs.counts()[branch] * LISTED_KEY_BYTES <= (long) fanOut * Sums.NODE_BYTES;
            IntStream.range(0, fanOut)
                    .filter(at -> counts[at] != 0)
                    .map(at -> leaves[at])
                    .forEach(few ? differing : uncertain);
        }
        return new LeafChoice(differing.build().toArray(), uncertain.build().toArray());
    }

    /** Returns all leaves to compare, given both sides' sums of the doubtful ones. */
    int[] resolve(Sums mine, Sums theirs) {
        IntStream found = Arrays.stream(mine.differences(theirs)).map(at -> uncertain[at]);
        return IntStream.concat(Arrays.stream(differing), found).sorted().toArray();
    }
}
