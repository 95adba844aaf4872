package io.gramme.node.replication.region;

import io.gramme.node.store.tree.MerkleSums;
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
record LeafSelection(int[] differing, int[] uncertain) {
    private static final int LISTED_KEY_BYTES = 2 * Long.BYTES;

    /**
     * Compares the branches. If the gateway has so few keys in a branch that listing them costs no more than the sums
     * of its leaves, they are listed at once.
     *
     * @param localLeaves returns this node's sums of the given leaves
     */
    static LeafSelection of(MerkleSums local, MerkleSums remote, Function<int[], MerkleSums> localLeaves) {
        int fanOut = local.size();
        IntStream.Builder differing = IntStream.builder();
        IntStream.Builder uncertain = IntStream.builder();
        for (int branch : local.differences(remote)) {
            int[] leaves =
                    IntStream.range(branch * fanOut, (branch + 1) * fanOut).toArray();
            int[] counts = localLeaves.apply(leaves).counts();
            boolean fewKeys =
                    (long) remote.counts()[branch] * LISTED_KEY_BYTES <= (long) fanOut * MerkleSums.NODE_BYTES;
            IntStream.range(0, fanOut)
                    .filter(i -> counts[i] != 0)
                    .map(j -> leaves[j])
                    .forEach(fewKeys ? differing : uncertain);
        }
        return new LeafSelection(differing.build().toArray(), uncertain.build().toArray());
    }

    /** Returns all leaves to compare, given both sides' sums of the uncertain ones. */
    int[] resolve(MerkleSums local, MerkleSums remote) {
        IntStream confirmed = Arrays.stream(local.differences(remote)).map(i -> uncertain[i]);
        return IntStream.concat(Arrays.stream(differing), confirmed).sorted().toArray();
    }
}
