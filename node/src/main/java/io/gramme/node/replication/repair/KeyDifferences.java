package io.gramme.node.replication.repair;

import io.gramme.node.cluster.transport.AntiEntropyMessage.KeyList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The differences between two key lists of the same leaves. Keys that share a hash are treated as one: if their version
 * hashes differ, all their records are sent.
 *
 * @param pull key hashes for which the peer has versions that this node lacks, ascending
 * @param push keys for which this node may have versions that the peer lacks, ascending
 */
public record KeyDifferences(long[] pull, List<Push> push) {
    /**
     * A key hash to push.
     *
     * @param peerVersions the peer's version hashes for it; a record that matches one after the pull is not sent
     */
    public record Push(long keyHash, long[] peerVersions) {
        public boolean peerHas(long versionHash) {
            for (long their : peerVersions) {
                if (their == versionHash) {
                    return true;
                }
            }
            return false;
        }
    }

    boolean isEmpty() {
        return pull.length == 0 && push.isEmpty();
    }

    /** Both lists must be sorted by unsigned key hash and cover the same range. */
    static KeyDifferences between(KeyList mine, KeyList theirs) {
        long[] pull = new long[theirs.size()];
        int pulls = 0;
        List<Push> push = new ArrayList<>();
        int at = 0;
        int other = 0;
        while (at < mine.size() || other < theirs.size()) {
            long hash = minHash(mine, at, theirs, other);
            int end = runEnd(mine, at, hash);
            int otherEnd = runEnd(theirs, other, hash);
            long[] here = sorted(mine, at, end);
            long[] there = sorted(theirs, other, otherEnd);
            if (!Arrays.equals(here, there)) {
                if (there.length > 0) {
                    pull[pulls++] = hash;
                }
                if (here.length > 0) {
                    push.add(new Push(hash, there));
                }
            }
            at = end;
            other = otherEnd;
        }
        return new KeyDifferences(Arrays.copyOf(pull, pulls), push);
    }

    private static long minHash(KeyList mine, int at, KeyList theirs, int other) {
        if (at == mine.size()) {
            return theirs.keyHashes()[other];
        }
        if (other == theirs.size()) {
            return mine.keyHashes()[at];
        }
        long one = mine.keyHashes()[at];
        long two = theirs.keyHashes()[other];
        return Long.compareUnsigned(one, two) <= 0 ? one : two;
    }

    private static int runEnd(KeyList list, int from, long hash) {
        int end = from;
        while (end < list.size() && list.keyHashes()[end] == hash) {
            end++;
        }
        return end;
    }

    private static long[] sorted(KeyList list, int from, int to) {
        long[] versions = Arrays.copyOfRange(list.versionHashes(), from, to);
        Arrays.sort(versions);
        return versions;
    }
}
