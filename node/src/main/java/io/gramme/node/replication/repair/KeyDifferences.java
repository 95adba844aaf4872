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
            for (long peerVersion : peerVersions) {
                if (peerVersion == versionHash) {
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
    static KeyDifferences between(KeyList local, KeyList remote) {
        long[] pull = new long[remote.size()];
        int pullCount = 0;
        List<Push> push = new ArrayList<>();
        int localIndex = 0;
        int remoteIndex = 0;
        while (localIndex < local.size() || remoteIndex < remote.size()) {
            long hash = minHash(local, localIndex, remote, remoteIndex);
            int localEnd = runEnd(local, localIndex, hash);
            int remoteEnd = runEnd(remote, remoteIndex, hash);
            long[] localVersions = sortedVersions(local, localIndex, localEnd);
            long[] remoteVersions = sortedVersions(remote, remoteIndex, remoteEnd);
            if (!Arrays.equals(localVersions, remoteVersions)) {
                if (remoteVersions.length > 0) {
                    pull[pullCount++] = hash;
                }
                if (localVersions.length > 0) {
                    push.add(new Push(hash, remoteVersions));
                }
            }
            localIndex = localEnd;
            remoteIndex = remoteEnd;
        }
        return new KeyDifferences(Arrays.copyOf(pull, pullCount), push);
    }

    private static long minHash(KeyList local, int localIndex, KeyList remote, int remoteIndex) {
        if (localIndex == local.size()) {
            return remote.keyHashes()[remoteIndex];
        }
        if (remoteIndex == remote.size()) {
            return local.keyHashes()[localIndex];
        }
        long localHash = local.keyHashes()[localIndex];
        long remoteHash = remote.keyHashes()[remoteIndex];
        return Long.compareUnsigned(localHash, remoteHash) <= 0 ? localHash : remoteHash;
    }

    private static int runEnd(KeyList list, int from, long hash) {
        int end = from;
        while (end < list.size() && list.keyHashes()[end] == hash) {
            end++;
        }
        return end;
    }

    private static long[] sortedVersions(KeyList list, int from, int to) {
        long[] versions = Arrays.copyOfRange(list.versionHashes(), from, to);
        Arrays.sort(versions);
        return versions;
    }
}
