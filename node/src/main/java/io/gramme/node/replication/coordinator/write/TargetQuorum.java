package io.gramme.node.replication.coordinator.write;

import io.gramme.node.replication.coordinator.quorum.ConsistencyLevel;
import io.gramme.node.replication.coordinator.quorum.PreferenceList;
import io.gramme.node.replication.coordinator.quorum.QuorumTracker;
import io.gramme.node.replication.coordinator.quorum.SlotTally;
import io.gramme.node.replication.coordinator.write.SentReplica.State;
import io.gramme.node.replication.coordinator.write.WriteEffect.SendMissMark;
import java.util.List;

/**
 * Tracks the second quorum of a write to a moving partition: W and PW must also be reached in the target replica set.
 * The default W there is that set's own majority, which the reads after the switch intersect even if the set grows.
 * If they cannot be, the record is resent to the current owners with the "target missed" mark, and W of those are
 * sufficient. The partition then switches only after another comparison. Pure; owned by one write.
 */
final class TargetQuorum {
    private final QuorumTracker<SentReplica> tracker;
    private final SlotTally acked;
    private final int acksNeeded;
    private final int ownersNeeded;
    private final SlotTally marked;
    private final int marksNeeded;
    private boolean marking;

    TargetQuorum(ConsistencyLevel level, PreferenceList preferences, QuorumTracker<SentReplica> tracker) {
        this.tracker = tracker;
        this.acked = new SlotTally(preferences.target(), 4);
        this.acksNeeded = Math.min(
                level.forReplicaSet(preferences.target()).count(),
                preferences.target().size());
        this.ownersNeeded = Math.min(level.ownersNeeded(), preferences.target().size());
        this.marked = new SlotTally(preferences.current(), 4);
        this.marksNeeded = level.forReplicaSet(preferences.current()).count();
    }

    /** Handles an acknowledgement from a current owner, a new owner or a fallback. */
    void onAck(SentReplica replica, List<WriteEffect> effects) {
        replica.countIn(acked);
        if (marking) {
            sendMark(replica, effects);
        }
    }

    /** Handles the result of a marked resend. Returns {@code false} if none was pending. */
    boolean onMissMarkResult(SentReplica replica, boolean stored) {
        if (replica.missMarkState != State.PENDING) {
            return false;
        }
        replica.missMarkState = stored ? State.ACKED : State.FAILED;
        if (stored) {
            replica.countIn(marked);
        }
        return true;
    }

    /** Whether enough target owners hold the record, or enough current owners have recorded the miss. */
    boolean isReached() {
        return suffices(acked) || isMarked();
    }

    private boolean suffices(SlotTally tally) {
        return tally.count() >= acksNeeded && tally.ownerCount() >= ownersNeeded;
    }

    private boolean isMarked() {
        return marked.count() >= marksNeeded;
    }

    /**
     * Lowers the count of owners that hold the record to the number that will hold it after the switch. A fallback does
     * not count, because its hint may reach a new owner only after the switch.
     */
    int ownersAfterSwitch(int ownersNow) {
        return isMarked() ? ownersNow : Math.min(ownersNow, acked.ownerCount());
    }

    /** Once the target quorum is unreachable, sends the mark to every current owner that holds the record. */
    void sendMarksIfMissed(List<WriteEffect> effects) {
        if (!marking && !suffices(tracker.bestCase(acked, acksNeeded))) {
            marking = true;
            for (SentReplica replica : tracker.replicas()) {
                if (replica.isAcked()) {
                    sendMark(replica, effects);
                }
            }
        }
    }

    private static void sendMark(SentReplica replica, List<WriteEffect> effects) {
        if (replica.missMarkState == State.NONE && !replica.isFallback()) {
            replica.missMarkState = State.PENDING;
            effects.add(new SendMissMark(replica.node()));
        }
    }

    /** Whether even the marked writes cannot reach W. */
    boolean isUnreachable() {
        return marking && bestCaseMissMarks().count() < marksNeeded;
    }

    /** The number of current owners that acknowledged the mark. */
    int missMarkCount() {
        return marked.count();
    }

    /** Returns the tally of marks if every pending owner responded. */
    SlotTally bestCaseMissMarks() {
        SlotTally bestCase = marked.copy();
        for (SentReplica replica : tracker.replicas()) {
            if ((replica.missMarkState == State.PENDING || replica.mayCount()) && !replica.isFallback()) {
                replica.countIn(bestCase);
            }
        }
        return bestCase;
    }
}
