package io.gramme.node.replication.repair;

import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.cluster.transport.AntiEntropyMessage;
import io.gramme.node.cluster.transport.AntiEntropyMessage.KeyList;
import io.gramme.node.replication.repair.ExchangeEffect.AskBranches;
import io.gramme.node.replication.repair.ExchangeEffect.AskKeyList;
import io.gramme.node.replication.repair.ExchangeEffect.AskLeafSums;
import io.gramme.node.replication.repair.ExchangeEffect.End;
import io.gramme.node.replication.repair.ExchangeEffect.Pause;
import io.gramme.node.replication.repair.ExchangeEffect.Pull;
import io.gramme.node.replication.repair.ExchangeEffect.PushRecords;
import io.gramme.node.replication.repair.KeyDifferences.Push;
import io.gramme.node.store.tree.Sums;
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
    private long[] pull = {};
    private int pulled;
    private List<Push> push = List.of();
    private boolean mayContinue = true;
    private boolean pulls = true;

    public ExchangeCore(Partitions partitions) {
        this.partitions = partitions;
    }

    ExchangeEffect start() {
        enter(State.NEW, State.BRANCHES);
        return new AskBranches();
    }

    /** Starts an exchange that compares the keys of the given leaves and only pushes, as a round between regions does. */
    public ExchangeEffect startPushing(int[] differing) {
        enter(State.NEW, State.KEYS);
        pulls = false;
        leaves = differing.clone();
        return new AskKeyList(leaves, false, 0);
    }

    /** Ends the exchange after the current page of keys, so that other partitions are served. */
    void endSoon() {
        mayContinue = false;
    }

    private void enter(State from, State to) {
        Invariants.check(state == from, "illegal transition from %s to %s in state %s", from, to, state);
        state = to;
    }

    ExchangeEffect onEqualRoots() {
        return equal(State.BRANCHES);
    }

    ExchangeEffect onBranches(Sums mine, Sums theirs) {
        int[] differing = mine.differences(theirs);
        if (differing.length == 0) {
            return equal(State.BRANCHES);
        }
        int fanOut = partitions.fanout();
        leaves = Arrays.stream(differing)
                .flatMap(branch -> IntStream.range(branch * fanOut, (branch + 1) * fanOut))
                .toArray();
        enter(State.BRANCHES, State.LEAVES);
        return new AskLeafSums(leaves);
    }

    private End equal(State from) {
        enter(from, State.OVER);
        return new End(true, false);
    }

    /** Handles the response to {@link AskLeafSums}: the sums of the requested leaves, in the same order. */
    ExchangeEffect onLeaves(Sums mine, Sums theirs) {
        leaves = Arrays.stream(mine.differences(theirs)).map(at -> leaves[at]).toArray();
        if (leaves.length == 0) {
            return equal(state == State.LEAVES ? State.LEAVES : State.LEAVES_AGAIN);
        }
        if (state == State.LEAVES) {
            enter(State.LEAVES, State.PAUSED);
            return new Pause(PAUSE_MILLIS);
        }
        enter(State.LEAVES_AGAIN, State.KEYS);
        return new AskKeyList(leaves, false, 0);
    }

    ExchangeEffect onPauseOver() {
        enter(State.PAUSED, State.LEAVES_AGAIN);
        return new AskLeafSums(leaves);
    }

    /**
     * Compares both sides' pages of keys, which start at the same position. If one page ends earlier, the rest of the
     * other is left for the next page.
     */
    public ExchangeEffect onKeys(KeyList mine, KeyList theirs) {
        lastPage = mine.complete() && theirs.complete();
        KeyDifferences found;
        if (lastPage) {
            found = KeyDifferences.between(mine, theirs);
        } else {
            pageEnd = endOf(mine, theirs);
            found = KeyDifferences.between(upTo(pageEnd, mine), upTo(pageEnd, theirs));
        }
        anyDifference |= !found.isEmpty();
        pull = pulls ? found.pull() : new long[0];
        pulled = 0;
        push = found.push();
        enter(State.KEYS, State.PULLING);
        return continuePulling();
    }

    private static long endOf(KeyList mine, KeyList theirs) {
        if (mine.complete()) {
            return theirs.last();
        }
        return theirs.complete() || Long.compareUnsigned(mine.last(), theirs.last()) < 0 ? mine.last() : theirs.last();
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
        Invariants.check(returned > 0 && pulled + returned <= pull.length, "%d of %d", returned, pull.length);
        pulled += returned;
        return continuePulling();
    }

    private ExchangeEffect continuePulling() {
        if (pulled < pull.length) {
            int to = Math.min(pull.length, pulled + AntiEntropyMessage.MAX_REQUESTED);
            return new Pull(Arrays.copyOfRange(pull, pulled, to));
        }
        enter(State.PULLING, State.PUSHING);
        return push.isEmpty() ? onPushed() : new PushRecords(push);
    }

    /** Called after the peer has acknowledged all pushed keys. */
    public ExchangeEffect onPushed() {
        if (lastPage || !mayContinue) {
            enter(State.PUSHING, State.OVER);
            return new End(lastPage, !anyDifference);
        }
        enter(State.PUSHING, State.KEYS);
        // Leaves are ordered by key hash, so those before the page's last leaf are finished.
        int reached = partitions.leaf(pageEnd);
        int[] left = Arrays.stream(leaves).filter(leaf -> leaf >= reached).toArray();
        return new AskKeyList(left, true, pageEnd);
    }
}
