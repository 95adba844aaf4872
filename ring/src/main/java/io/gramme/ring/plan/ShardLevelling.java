package io.gramme.ring.plan;

import io.gramme.ring.plan.PlacementTask.ExistingCopy;
import java.util.Arrays;
import java.util.BitSet;

/**
 * Spreads each node's partitions evenly over its shards, as far as that is possible without additional transfers.
 *
 * <p>A partition's number modulo 16 is its index group, which determines its shard on every node. Two nodes swap one
 * partition each if that lowers the sum of the squares of their partition counts per group and costs nothing. A swap
 * keeps each node's load and the zone rule, so the table stays optimal. Only a partition that changes its owners anyway
 * offers a free swap, so the rest of an existing ring keeps its placement.
 */
final class ShardLevelling {
    private static final int GROUPS = 16;
    /** Bounds the time; later passes find few swaps. */
    private static final int MAX_PASSES = 4;

    private final PlacementTask task;
    private final int[][] replicaSets;
    /** The number of partitions, as {@code [node][group]}. */
    private final int[][] counts;

    private final BitSet all = new BitSet();
    private final BitSet moving = new BitSet();

    private ShardLevelling(PlacementTask task, int[][] replicaSets) {
        this.task = task;
        this.replicaSets = replicaSets;
        this.counts = new int[task.nodeCount()][GROUPS];
        all.set(0, replicaSets.length);
        for (int p = 0; p < replicaSets.length; p++) {
            updateMoving(p);
            for (int node : replicaSets[p]) {
                counts[node][p % GROUPS]++;
            }
        }
    }

    /** Improves the owners, given as {@code [partition][slot]}, in place. */
    static void apply(PlacementTask task, int[][] replicaSets) {
        ShardLevelling levelling = new ShardLevelling(task, replicaSets);
        boolean improved = true;
        for (int pass = 0; pass < MAX_PASSES && improved; pass++) {
            improved = levelling.runPass();
        }
    }

    private boolean runPass() {
        boolean improved = false;
        for (int p = 0; p < replicaSets.length; p++) {
            for (int slot = 0; slot < replicaSets[p].length; slot++) {
                int[] groups = counts[replicaSets[p][slot]];
                // Every useful swap takes a partition from a group that is at least two above another.
                if (groups[p % GROUPS] - Arrays.stream(groups).min().orElse(0) >= 2) {
                    improved |= swapAway(p, slot);
                }
            }
        }
        return improved;
    }

    /** Applies the first useful swap. The search starts after {@code p}, so that it does not favour some partitions. */
    private boolean swapAway(int p, int slot) {
        BitSet partners = task.existingCopies()[p][replicaSets[p][slot]] == ExistingCopy.CURRENT ? moving : all;
        return swapWithin(p, slot, partners, p + 1, replicaSets.length) || swapWithin(p, slot, partners, 0, p);
    }

    private boolean swapWithin(int p, int slot, BitSet partners, int from, int to) {
        int a = replicaSets[p][slot];
        for (int q = partners.nextSetBit(from); q >= 0 && q < to; q = partners.nextSetBit(q + 1)) {
            int gain = counts[a][p % GROUPS] - counts[a][q % GROUPS] - 1;
            for (int other = 0; gain > 0 && other < replicaSets[q].length; other++) {
                int b = replicaSets[q][other];
                if (gain + counts[b][q % GROUPS] - counts[b][p % GROUPS] - 1 > 0 && isFree(p, a, q, b)) {
                    replace(p, slot, b);
                    replace(q, other, a);
                    return true;
                }
            }
        }
        return false;
    }

    /** Whether {@code a} can give {@code p} to {@code b} in return for {@code q} at no cost. */
    private boolean isFree(int p, int a, int q, int b) {
        return task.cost(p, b) + task.cost(q, a) == task.cost(p, a) + task.cost(q, b)
                && canReplace(p, a, b)
                && canReplace(q, b, a);
    }

    private boolean canReplace(int partition, int out, int in) {
        for (int node : replicaSets[partition]) {
            if (node == in) {
                return false;
            }
        }
        return task.isExchangeable(replicaSets[partition], out, in);
    }

    private void replace(int partition, int slot, int node) {
        counts[replicaSets[partition][slot]][partition % GROUPS]--;
        counts[node][partition % GROUPS]++;
        replicaSets[partition][slot] = node;
        updateMoving(partition);
    }

    private void updateMoving(int partition) {
        moving.set(
                partition,
                Arrays.stream(replicaSets[partition])
                        .anyMatch(node -> task.existingCopies()[partition][node] != ExistingCopy.CURRENT));
    }
}
