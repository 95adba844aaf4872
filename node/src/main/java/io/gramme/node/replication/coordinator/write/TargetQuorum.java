package io.gramme.node.replication.coordinator.write;

import io.gramme.node.replication.coordinator.quorum.ConsistencyLevel;
import io.gramme.node.replication.coordinator.quorum.PreferenceList;
import io.gramme.node.replication.coordinator.quorum.QuorumTracker;
import io.gramme.node.replication.coordinator.quorum.SlotTally;
import io.gramme.node.replication.coordinator.write.SentReplica.State;
import io.gramme.node.replication.coordinator.write.WriteEffect.SendMarked;
import java.util.List;

/**
 * Tracks the second quorum of a write to a moving partition: W and PW must also be reached in the target replica set.
 * The default W there is that set's own majority, which the reads after the switch intersect even if the set grows.
 * If they cannot be, the record is resent to the current owners with the "target missed" mark, and W of those are
 * sufficient. The partition then switches only after another comparison. Pure; owned by one write.
 */
final class TargetQuorum {
    private final QuorumTracker<SentReplica> sent;
    private final SlotTally acked;
    private final int ackedNeeded;
    private final int ownersNeeded;
    private final SlotTally marked;
    private final int markedNeeded;
    private boolean marking;

    TargetQuorum(ConsistencyLevel level, PreferenceList preferences, QuorumTracker<SentReplica> sent) {
        this.sent = sent;
        this.acked = new SlotTally(preferences.target(), 4);
        this.ackedNeeded = Math.min(
                level.in(preferences.target()).count(), preferences.target().size());
        this.ownersNeeded = Math.min(level.owners(), preferences.target().size());
        this.marked = new SlotTally(preferences.current(), 4);
        this.markedNeeded = level.in(preferences.current()).count();
    }

    /** Handles an acknowledgement from a current owner, a new owner or a fallback. */
    void onAck(SentReplica replica, List<WriteEffect> effects) {
        replica.countIn(acked);
        if (marking) {
            mark(replica, effects);
        }
    }

    /** Handles the result of a marked resend. Returns {@code false} if none was pending. */
    boolean onMarked(SentReplica replica, boolean held) {
        if (replica.mark != State.PENDING) {
            return false;
        }
        replica.mark = held ? State.ACKED : State.FAILED;
        if (held) {
            replica.countIn(marked);
        }
        return true;
    }

    /** Whether enough target owners hold the record, or enough current owners have recorded the miss. */
    boolean isReached() {
        return suffices(acked) || isMarked();
    }

    private boolean suffices(SlotTally tally) {
        return tally.count() >= ackedNeeded && tally.owners() >= ownersNeeded;
    }

    private boolean isMarked() {
        return marked.count() >= markedNeeded;
    }

    /**
     * Lowers the count of owners that hold the record to the number that will hold it after the switch. A fallback does
     * not count, because its hint may reach a new owner only after the switch.
     */
    int ownersAfterSwitch(int ownersNow) {
        return isMarked() ? ownersNow : Math.min(ownersNow, acked.owners());
    }

    /** Once the target quorum is unreachable, sends the mark to every current owner that holds the record. */
    void markWhereMissed(List<WriteEffect> effects) {
        if (!marking && !suffices(sent.best(acked, ackedNeeded))) {
            marking = true;
            for (SentReplica replica : sent.replicas()) {
                if (replica.isAcked()) {
                    mark(replica, effects);
                }
            }
        }
    }

    private static void mark(SentReplica replica, List<WriteEffect> effects) {
        if (replica.mark == State.NONE && !replica.isFallback()) {
            replica.mark = State.PENDING;
            effects.add(new SendMarked(replica.node()));
        }
    }

    /** Whether even the marked writes cannot reach W. */
    boolean isOutOfReach() {
        return marking && bestMarked().count() < markedNeeded;
    }

    /** The number of current owners that acknowledged the mark. */
    int marked() {
        return marked.count();
    }

    /** Returns the tally of marks if every pending owner responded. */
    SlotTally bestMarked() {
        SlotTally best = marked.copy();
        for (SentReplica replica : sent.replicas()) {
            if ((replica.mark == State.PENDING || replica.mayCount()) && !replica.isFallback()) {
                replica.countIn(best);
            }
        }
        return best;
    }
}
