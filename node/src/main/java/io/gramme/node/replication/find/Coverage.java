package io.gramme.node.replication.find;

import io.gramme.ring.Member;
import io.gramme.ring.ReplicaSet;
import io.gramme.ring.Ring;
import java.util.BitSet;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntToLongFunction;
import java.util.function.IntUnaryOperator;

/** Chooses owners until every partition has been scanned by R of them. Pure. */
final class Coverage {
    /** The rank of a node that must not be queried. */
    static final long UNUSABLE = Long.MAX_VALUE;

    private final Ring ring;
    private final long[] ranks;
    private final int[] needed;
    private final int[] scanned;
    private final int[] inFlight;
    /** A bit for each slot of the replica set whose owner has been queried. */
    private final int[] queriedSlots;

    /**
     * @param quorum R for a partition
     * @param rank lower nodes are preferred. All partitions use the same order, so few nodes are queried
     */
    Coverage(Ring ring, IntUnaryOperator quorum, IntToLongFunction rank) {
        int count = ring.shape().partitions().count();
        this.ring = ring;
        this.needed = new int[count];
        this.scanned = new int[count];
        this.inFlight = new int[count];
        this.queriedSlots = new int[count];
        for (int p = 0; p < count; p++) {
            needed[p] = quorum.applyAsInt(p);
        }
        this.ranks = new long
                [1 + ring.members().all().stream().mapToInt(Member::index).max().orElse(0)];
        ring.members().all().forEach(member -> ranks[member.index()] = rank.applyAsLong(member.index()));
    }

    /**
     * Returns the partitions to request from each node now.
     *
     * @param allOwners whether to query every remaining owner of an incomplete partition, and not only enough of them
     */
    Map<Integer, BitSet> assign(boolean allOwners) {
        BitSet[] byNode = new BitSet[ranks.length];
        Map<Integer, BitSet> requests = new TreeMap<>();
        for (int p = 0; p < needed.length; p++) {
            while (scanned[p] + (allOwners ? 0 : inFlight[p]) < needed[p]) {
                int owner = takeNextOwner(p);
                if (owner < 0) {
                    break;
                } else if (byNode[owner] == null) {
                    byNode[owner] = new BitSet(needed.length);
                    requests.put(owner, byNode[owner]);
                }
                byNode[owner].set(p);
                inFlight[p]++;
            }
        }
        return requests;
    }

    private int takeNextOwner(int partition) {
        ReplicaSet owners = ring.current(partition);
        int bestSlot = -1;
        long bestRank = UNUSABLE;
        for (int slot = 0; slot < owners.size(); slot++) {
            if ((queriedSlots[partition] & (1 << slot)) == 0 && ranks[owners.owner(slot)] < bestRank) {
                bestSlot = slot;
                bestRank = ranks[owners.owner(slot)];
            }
        }
        queriedSlots[partition] |= bestSlot < 0 ? 0 : 1 << bestSlot;
        return bestSlot < 0 ? -1 : owners.owner(bestSlot);
    }

    /** Records the end of a request, in which the node scanned some of the partitions or none. */
    void onResponse(BitSet requested, BitSet scannedPartitions) {
        for (int p = requested.nextSetBit(0); p >= 0; p = requested.nextSetBit(p + 1)) {
            inFlight[p]--;
            scanned[p] += scannedPartitions.get(p) ? 1 : 0;
        }
    }

    /** The first partition that lacks R scans, or -1. */
    int firstIncomplete() {
        return firstShort(false);
    }

    /** After {@link #assign}: the first partition that can no longer get R scans, or -1. */
    int firstImpossible() {
        return firstShort(true);
    }

    private int firstShort(boolean countsInFlight) {
        for (int p = 0; p < needed.length; p++) {
            if (scanned[p] + (countsInFlight ? inFlight[p] : 0) < needed[p]) {
                return p;
            }
        }
        return -1;
    }

    int needed(int partition) {
        return needed[partition];
    }

    /** The scans of a partition that have succeeded. */
    int scanned(int partition) {
        return scanned[partition];
    }
}
