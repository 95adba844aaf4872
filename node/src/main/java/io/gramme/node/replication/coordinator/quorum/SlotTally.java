package io.gramme.node.replication.coordinator.quorum;

import io.gramme.ring.ReplicaSet;
import java.util.Arrays;

/**
 * Counts a replica set's responses so that each node and each owner slot counts at most once.
 *
 * <p>An owner and its fallback share one slot, and a fallback counts once even if it covers several slots. The count is
 * therefore a maximum matching of nodes to slots, recomputed with augmenting paths after each response. Replica sets
 * are small, so this takes a few dozen steps. Greedy counting would be cheaper but wrong: a fallback for A and B that
 * was counted for B must move to A when B responds.
 *
 * <p>Not thread-safe; use one instance per replica set and request.
 */
public final class SlotTally {
    private final ReplicaSet row;
    private int[] slotsOfNode;
    private int[] nodes;
    private final int[] takenBy;
    private int known;
    private int count;
    private int owners;
    private boolean hasFallbacks;

    /** @param responders the expected number of responding nodes */
    public SlotTally(ReplicaSet row, int responders) {
        this.row = row;
        this.nodes = new int[responders];
        this.slotsOfNode = new int[responders];
        this.takenBy = new int[row.size()];
        Arrays.fill(takenBy, -1);
    }

    /** Returns an independent copy. */
    public SlotTally copy() {
        SlotTally copy = new SlotTally(row, nodes.length + row.size());
        System.arraycopy(nodes, 0, copy.nodes, 0, known);
        System.arraycopy(slotsOfNode, 0, copy.slotsOfNode, 0, known);
        copy.known = known;
        copy.count = count;
        copy.owners = owners;
        copy.hasFallbacks = hasFallbacks;
        return copy;
    }

    /** Counts an owner's response for its own slot. A node outside the replica set is ignored. */
    public void owner(int node) {
        int slot = row.slotOf(node);
        if (slot >= 0) {
            int index = indexOf(node);
            if ((slotsOfNode[index] & (1 << slot)) == 0) {
                slotsOfNode[index] |= 1 << slot;
                owners++;
                recount();
            }
        }
    }

    /** Counts a fallback's response on behalf of owners. Owners outside the replica set are ignored. */
    public void fallback(int node, int[] forOwners) {
        hasFallbacks = true;
        int index = indexOf(node);
        for (int owner : forOwners) {
            int slot = row.slotOf(owner);
            if (slot >= 0) {
                slotsOfNode[index] |= 1 << slot;
            }
        }
        recount();
    }

    /** The size of the matching of nodes to slots. */
    public int count() {
        return count;
    }

    /** The number of owners that responded themselves. */
    public int owners() {
        return owners;
    }

    private int indexOf(int node) {
        for (int i = 0; i < known; i++) {
            if (nodes[i] == node) {
                return i;
            }
        }
        if (known == nodes.length) {
            nodes = Arrays.copyOf(nodes, 2 * known + 1);
            slotsOfNode = Arrays.copyOf(slotsOfNode, 2 * known + 1);
        }
        nodes[known] = node;
        return known++;
    }

    private void recount() {
        if (!hasFallbacks) {
            count = owners;
            return;
        }
        Arrays.fill(takenBy, -1);
        count = 0;
        for (int index = 0; index < known; index++) {
            if (augment(index, new boolean[row.size()])) {
                count++;
            }
        }
    }

    private boolean augment(int index, boolean[] visited) {
        for (int slot = 0; slot < row.size(); slot++) {
            if ((slotsOfNode[index] & (1 << slot)) != 0 && !visited[slot]) {
                visited[slot] = true;
                if (takenBy[slot] < 0 || augment(takenBy[slot], visited)) {
                    takenBy[slot] = index;
                    return true;
                }
            }
        }
        return false;
    }
}
