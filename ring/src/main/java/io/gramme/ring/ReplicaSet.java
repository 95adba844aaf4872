package io.gramme.ring;

import java.util.Arrays;

/**
 * The owners of one partition, ordered by owner slot. An owner keeps its slot when other owners change, so the first
 * live owner in slot order is stable.
 */
public final class ReplicaSet {
    /** The empty replica set. As a target, it means that the partition is not moving. */
    public static final ReplicaSet EMPTY = new ReplicaSet(new int[0]);

    private final int[] nodes;

    private ReplicaSet(int[] nodes) {
        this.nodes = nodes;
    }

    /** Creates a replica set. Throws {@link IllegalArgumentException} if an index is repeated or out of range. */
    public static ReplicaSet of(int... nodes) {
        if (nodes.length == 0) {
            return EMPTY;
        }
        int[] copy = nodes.clone();
        for (int i = 0; i < copy.length; i++) {
            if (copy[i] < 0 || copy[i] >= Member.MAX_INDICES) {
                throw new IllegalArgumentException(
                        "node index " + copy[i] + " is out of range in replica set " + Arrays.toString(copy));
            }
            for (int j = 0; j < i; j++) {
                if (copy[i] == copy[j]) {
                    throw new IllegalArgumentException(
                            "node " + copy[i] + " occurs twice in replica set " + Arrays.toString(copy));
                }
            }
        }
        return new ReplicaSet(copy);
    }

    /** The number of owners, at most N. */
    public int size() {
        return nodes.length;
    }

    /** The least number of owners of which every majority includes one: half of them, rounded up. */
    public int majorityOverlapSize() {
        return (nodes.length + 1) / 2;
    }

    public boolean isEmpty() {
        return nodes.length == 0;
    }

    /** The node index in a slot, 0..size()-1. */
    public int owner(int slot) {
        return nodes[slot];
    }

    public boolean contains(int node) {
        return slotOf(node) >= 0;
    }

    /** The slot of a node, or -1. */
    public int slotOf(int node) {
        for (int i = 0; i < nodes.length; i++) {
            if (nodes[i] == node) {
                return i;
            }
        }
        return -1;
    }

    /** Whether both replica sets contain the same nodes, in any order. */
    public boolean sameOwners(ReplicaSet other) {
        if (nodes.length != other.nodes.length) {
            return false;
        }
        for (int node : nodes) {
            if (!other.contains(node)) {
                return false;
            }
        }
        return true;
    }

    /** A new array of the node indices, in slot order. */
    public int[] toArray() {
        return nodes.clone();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof ReplicaSet replicaSet && Arrays.equals(nodes, replicaSet.nodes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(nodes);
    }

    @Override
    public String toString() {
        return Arrays.toString(nodes);
    }
}
