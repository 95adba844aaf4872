package io.gramme.node.replication.coordinator.read;

import io.gramme.node.replication.coordinator.AchievedQuorum;
import io.gramme.node.replication.coordinator.quorum.QuorumTracker;
import io.gramme.node.replication.coordinator.quorum.SlotTally;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.ring.Epoch;
import java.util.List;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** The state that a {@link ReadCore} keeps for one queried node. */
final class QueriedReplica implements QuorumTracker.Replica {
    private static final int[] OWNER = {};

    private final int node;
    final boolean owner;
    State state = State.PENDING;
    Written repair = Written.NO;
    /** Whether the full record was requested, regardless of its size. */
    boolean full;
    /** Whether its response has been counted. */
    boolean voted;
    /** The owners that its hint is for (all owners until it responds); empty for an owner. */
    int[] hintedFor;
    /** Its record, if known: either the one it sent or the one that matches its digest. */
    @Nullable
    KeyRecord record;

    /** The last record sent to it for read repair. */
    @Nullable
    KeyRecord sent;

    long digest;
    long hlc;
    private String failure = "";

    /** The kind of its last response. */
    enum State {
        PENDING,
        RECORD,
        DIGEST,
        ABSENT,
        FAILED
    }

    /** The state of its read repair. */
    enum Written {
        NO,
        PENDING,
        YES,
        FAILED
    }

    private QueriedReplica(int node, boolean owner, boolean full, int[] hintedFor) {
        this.node = node;
        this.owner = owner;
        this.full = full;
        this.hintedFor = hintedFor;
    }

    static QueriedReplica owner(int node, boolean full) {
        return new QueriedReplica(node, true, full, OWNER);
    }

    /** A fallback is always queried for the full record. */
    static QueriedReplica fallback(int node, int[] owners) {
        return new QueriedReplica(node, false, true, owners);
    }

    /** Returns a record with this digest that one of the replicas is known to hold, or {@code null}. */
    static @Nullable KeyRecord recordWith(
            long digest, List<QueriedReplica> replicas, ToLongFunction<KeyRecord> versionHash) {
        for (QueriedReplica replica : replicas) {
            KeyRecord record = replica.record;
            if (record != null && versionHash.applyAsLong(record) == digest) {
                return record;
            }
        }
        return null;
    }

    /** Counts the votes of the queried replicas. */
    static AchievedQuorum achieved(List<QueriedReplica> replicas, Epoch epoch) {
        int replies = 0;
        int owners = 0;
        for (QueriedReplica replica : replicas) {
            if (replica.voted) {
                replies++;
                owners += replica.owner ? 1 : 0;
            }
        }
        return new AchievedQuorum(replies, replicas.size(), owners, 0, 0, epoch);
    }

    @Override
    public int node() {
        return node;
    }

    void markNoVote(String reason) {
        failure = reason;
    }

    @Override
    public String failure() {
        return failure;
    }

    @Override
    public boolean isPending() {
        return state == State.PENDING || repair == Written.PENDING;
    }

    @Override
    public boolean mayCount() {
        return state == State.PENDING || (state == State.DIGEST && !voted);
    }

    boolean holds(KeyRecord other) {
        KeyRecord own = record;
        return own != null && own.sameVersions(other);
    }

    /** Marks a repair as pending and returns the effect that sends it. */
    ReadEffect.Repair repairWith(KeyRecord merged) {
        repair = Written.PENDING;
        sent = merged;
        return new ReadEffect.Repair(node, merged);
    }

    /** Whether it was sent a repair that is older than the given record. */
    boolean wasSentOlderThan(KeyRecord merged) {
        KeyRecord last = sent;
        return last != null && !last.sameVersions(merged);
    }

    /** Allows another repair if the completed one is older than the given record. */
    void resetRepairIfOlder(KeyRecord merged) {
        if (repair == Written.YES && wasSentOlderThan(merged)) {
            repair = Written.NO;
        }
    }

    @Override
    public void countIn(SlotTally tally) {
        if (owner) {
            tally.owner(node);
        } else {
            tally.fallback(node, hintedFor);
        }
    }
}
