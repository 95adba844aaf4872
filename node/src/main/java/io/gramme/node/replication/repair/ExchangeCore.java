package io.gramme.node.replication.repair;

import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.cluster.transport.AntiEntropyMessage;
import io.gramme.node.cluster.transport.AntiEntropyMessage.KeyList;
import io.gramme.node.replication.repair.ExchangeEffect.End;
import io.gramme.node.replication.repair.ExchangeEffect.Pause;
import io.gramme.node.replication.repair.ExchangeEffect.Pull;
import io.gramme.node.replication.repair.ExchangeEffect.PushRecords;
import io.gramme.node.replication.repair.ExchangeEffect.RequestBranches;
import io.gramme.node.replication.repair.ExchangeEffect.RequestKeyList;
import io.gramme.node.replication.repair.ExchangeEffect.RequestLeafSums;
import io.gramme.node.replication.repair.KeyDifferences.Push;
import io.gramme.node.store.tree.MerkleSums;
import io.gramme.ring.Partitions;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The state machine of one anti-entropy exchange. It compares the Merkle trees' branches and then their leaves, pauses,
 * and compares the differing leaves again. It then lists their keys page by page, pulls the peer's records and pushes
 * its own. The pause keeps writes in flight from being mistaken for differences.
 *
 * <p>Each event returns the next effect. Pure: the data of both sides is passed as arguments.
 */
public final class ExchangeCore {
    /** The pause between the two leaf comparisons. */
    static final long PAUSE_MILLIS = 500;

    private enum State {
        NEW,
        BRANCHES,
        LEAVES,
        PAUSED,
        LEAVES_AGAIN,
        KEYS,
        PULLING,
        PUSHING,
        OVER
    }

    private final Partitions partitions;
    private State state = State.NEW;
    private int[] leaves = {};
    private boolean anyDifference;
    private boolean lastPage;
    private long pageEnd;
    private long[] hashesToPull = {};
    private int pulled;
    private List<Push> keysToPush = List.of();
    private boolean mayContinue = true;
    private boolean pullsEnabled = true;

    public ExchangeCore(Partitions partitions) {
        this.partitions = partitions;
    }

    ExchangeEffect start() {
        transition(State.NEW, State.BRANCHES);
        return new RequestBranches();
    }

    /**
     * Starts an exchange that compares the keys of the given leaves and only pushes, as a round between regions does.
     */
    public ExchangeEffect startPushing(int[] differing) {
        transition(State.NEW, State.KEYS);
        pullsEnabled = false;
        leaves = differing.clone();
        return new RequestKeyList(leaves, false, 0);
    }

    /** Ends the exchange after the current page of keys, so that other partitions are served. */
    void endAfterPage() {
        mayContinue = false;
    }

    private void transition(State from, State to) {
        Invariants.check(state == from, "illegal transition from %s to %s in state %s", from, to, state);
        state = to;
    }

    ExchangeEffect onEqualRoots() {
        return endAsEqual(State.BRANCHES);
    }

    ExchangeEffect onBranches(MerkleSums local, MerkleSums remote) {
        int[] differing = local.differences(remote);
        if (differing.length == 0) {
            return endAsEqual(State.BRANCHES);
        }
        int fanOut = partitions.fanout();
        leaves = Arrays.stream(differing)
                .flatMap(branch -> IntStream.range(branch * fanOut, (branch + 1) * fanOut))
                .toArray();
        transition(State.BRANCHES, State.LEAVES);
        return new RequestLeafSums(leaves);
    }

    private End endAsEqual(State from) {
        transition(from, State.OVER);
        return new End(true, false);
    }

    /** Handles the response to {@link RequestLeafSums}: the sums of the requested leaves, in the same order. */
    ExchangeEffect onLeaves(MerkleSums local, MerkleSums remote) {
        leaves = Arrays.stream(local.differences(remote)).map(i -> leaves[i]).toArray();
        if (leaves.length == 0) {
            return endAsEqual(state == State.LEAVES ? State.LEAVES : State.LEAVES_AGAIN);
        }
        if (state == State.LEAVES) {
            transition(State.LEAVES, State.PAUSED);
            return new Pause(PAUSE_MILLIS);
        }
        transition(State.LEAVES_AGAIN, State.KEYS);
        return new RequestKeyList(leaves, false, 0);
    }

    ExchangeEffect onPauseEnded() {
        transition(State.PAUSED, State.LEAVES_AGAIN);
        return new RequestLeafSums(leaves);
    }

    /**
     * Compares both sides' pages of keys, which start at the same position. If one page ends earlier, the rest of the
     * other is left for the next page.
     */
    public ExchangeEffect onKeys(KeyList local, KeyList remote) {
        lastPage = local.complete() && remote.complete();
        KeyDifferences differences;
        if (lastPage) {
            differences = KeyDifferences.between(local, remote);
        } else {
            pageEnd = commonPageEnd(local, remote);
            differences = KeyDifferences.between(upTo(pageEnd, local), upTo(pageEnd, remote));
        }
        anyDifference |= !differences.isEmpty();
        hashesToPull = pullsEnabled ? differences.pull() : new long[0];
        pulled = 0;
        keysToPush = differences.push();
        transition(State.KEYS, State.PULLING);
        return continuePulling();
    }

    private static long commonPageEnd(KeyList local, KeyList remote) {
        if (local.complete()) {
            return remote.lastHash();
        }
        return remote.complete() || Long.compareUnsigned(local.lastHash(), remote.lastHash()) < 0
                ? local.lastHash()
                : remote.lastHash();
    }

    private static KeyList upTo(long end, KeyList list) {
        int count = 0;
        while (count < list.size() && Long.compareUnsigned(list.keyHashes()[count], end) <= 0) {
            count++;
        }
        return new KeyList(Arrays.copyOf(list.keyHashes(), count), Arrays.copyOf(list.versionHashes(), count), true);
    }

    /** Called after the peer has returned this many of the pulled key hashes and their records are stored. */
    ExchangeEffect onPulled(int returned) {
        Invariants.check(state == State.PULLING, "pulled while %s", state);
        Invariants.check(
                returned > 0 && pulled + returned <= hashesToPull.length, "%d of %d", returned, hashesToPull.length);
        pulled += returned;
        return continuePulling();
    }

    private ExchangeEffect continuePulling() {
        if (pulled < hashesToPull.length) {
            int to = Math.min(hashesToPull.length, pulled + AntiEntropyMessage.MAX_REQUESTED_KEYS);
            return new Pull(Arrays.copyOfRange(hashesToPull, pulled, to));
        }
        transition(State.PULLING, State.PUSHING);
        return keysToPush.isEmpty() ? onPushed() : new PushRecords(keysToPush);
    }

    /** Called after the peer has acknowledged all pushed keys. */
    public ExchangeEffect onPushed() {
        if (lastPage || !mayContinue) {
            transition(State.PUSHING, State.OVER);
            return new End(lastPage, !anyDifference);
        }
        transition(State.PUSHING, State.KEYS);
        // Leaves are ordered by key hash, so those before the page's last leaf are finished.
        int lastLeaf = partitions.leaf(pageEnd);
        int[] remaining = Arrays.stream(leaves).filter(leaf -> leaf >= lastLeaf).toArray();
        return new RequestKeyList(remaining, true, pageEnd);
    }
}
