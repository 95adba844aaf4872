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
    private final ReplicaSet replicaSet;
    private int[] slotsOfNode;
    private int[] nodes;
    private final int[] nodeIndexOfSlot;
    private int nodeCount;
    private int count;
    private int ownerCount;
    private boolean hasFallbacks;

    /** @param responders the expected number of responding nodes */
    public SlotTally(ReplicaSet replicaSet, int responders) {
        this.replicaSet = replicaSet;
        this.nodes = new int[responders];
        this.slotsOfNode = new int[responders];
        this.nodeIndexOfSlot = new int[replicaSet.size()];
        Arrays.fill(nodeIndexOfSlot, -1);
    }

    /** Returns an independent copy. */
    public SlotTally copy() {
        SlotTally copy = new SlotTally(replicaSet, nodes.length + replicaSet.size());
        System.arraycopy(nodes, 0, copy.nodes, 0, nodeCount);
        System.arraycopy(slotsOfNode, 0, copy.slotsOfNode, 0, nodeCount);
        copy.nodeCount = nodeCount;
        copy.count = count;
        copy.ownerCount = ownerCount;
        copy.hasFallbacks = hasFallbacks;
        return copy;
    }

    /** Counts an owner's response for its own slot. A node outside the replica set is ignored. */
    public void addOwner(int node) {
        int slot = replicaSet.slotOf(node);
        if (slot >= 0) {
            int index = indexOf(node);
            if ((slotsOfNode[index] & (1 << slot)) == 0) {
                slotsOfNode[index] |= 1 << slot;
                ownerCount++;
                recount();
            }
        }
    }

    /** Counts a fallback's response on behalf of owners. Owners outside the replica set are ignored. */
    public void addFallback(int node, int[] forOwners) {
        hasFallbacks = true;
        int index = indexOf(node);
        for (int owner : forOwners) {
            int slot = replicaSet.slotOf(owner);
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
    public int ownerCount() {
        return ownerCount;
    }

    private int indexOf(int node) {
        for (int i = 0; i < nodeCount; i++) {
            if (nodes[i] == node) {
                return i;
            }
        }
        if (nodeCount == nodes.length) {
            nodes = Arrays.copyOf(nodes, 2 * nodeCount + 1);
            slotsOfNode = Arrays.copyOf(slotsOfNode, 2 * nodeCount + 1);
        }
        nodes[nodeCount] = node;
        return nodeCount++;
    }

    private void recount() {
        if (!hasFallbacks) {
            count = ownerCount;
            return;
        }
        Arrays.fill(nodeIndexOfSlot, -1);
        count = 0;
        for (int index = 0; index < nodeCount; index++) {
            if (augment(index, new boolean[replicaSet.size()])) {
                count++;
            }
        }
    }

    private boolean augment(int index, boolean[] visited) {
        for (int slot = 0; slot < replicaSet.size(); slot++) {
            if ((slotsOfNode[index] & (1 << slot)) != 0 && !visited[slot]) {
                visited[slot] = true;
                if (nodeIndexOfSlot[slot] < 0 || augment(nodeIndexOfSlot[slot], visited)) {
                    nodeIndexOfSlot[slot] = index;
                    return true;
                }
            }
        }
        return false;
    }
}
