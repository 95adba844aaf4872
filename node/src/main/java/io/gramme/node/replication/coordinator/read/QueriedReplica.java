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
    private static final int[] NO_HINTED_OWNERS = {};

    private final int node;
    final boolean isOwner;
    State state = State.PENDING;
    RepairState repair = RepairState.NOT_SENT;
    /** Whether the full record was requested, regardless of its size. */
    boolean fullRecord;
    /** Whether its response has been counted. */
    boolean counted;
    /** The owners that its hint is for (all owners until it responds); empty for an owner. */
    int[] hintedFor;
    /** Its record, if known: either the one it sent or the one that matches its digest. */
    @Nullable
    KeyRecord record;

    /** The last record sent to it for read repair. */
    @Nullable
    KeyRecord sentRepair;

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
    enum RepairState {
        NOT_SENT,
        PENDING,
        STORED,
        FAILED
    }

    private QueriedReplica(int node, boolean isOwner, boolean fullRecord, int[] hintedFor) {
        this.node = node;
        this.isOwner = isOwner;
        this.fullRecord = fullRecord;
        this.hintedFor = hintedFor;
    }

    static QueriedReplica owner(int node, boolean fullRecord) {
        return new QueriedReplica(node, true, fullRecord, NO_HINTED_OWNERS);
    }

    /** A fallback is always queried for the full record. */
    static QueriedReplica fallback(int node, int[] owners) {
        return new QueriedReplica(node, false, true, owners);
    }

    /** Returns a record with this digest that one of the replicas is known to hold, or {@code null}. */
    static @Nullable KeyRecord findRecordWithDigest(
            long digest, List<QueriedReplica> replicas, ToLongFunction<KeyRecord> versionHash) {
        for (QueriedReplica replica : replicas) {
            KeyRecord record = replica.record;
            if (record != null && versionHash.applyAsLong(record) == digest) {
                return record;
            }
        }
        return null;
    }

    /** Returns the quorum that the counted responses achieved. */
    static AchievedQuorum achievedQuorum(List<QueriedReplica> replicas, Epoch epoch) {
        int replies = 0;
        int owners = 0;
        for (QueriedReplica replica : replicas) {
            if (replica.counted) {
                replies++;
                owners += replica.isOwner ? 1 : 0;
            }
        }
        return new AchievedQuorum(replies, replicas.size(), owners, 0, 0, epoch);
    }

    @Override
    public int node() {
        return node;
    }

    void markNotCounted(String reason) {
        failure = reason;
    }

    @Override
    public String failure() {
        return failure;
    }

    @Override
    public boolean isPending() {
        return state == State.PENDING || repair == RepairState.PENDING;
    }

    @Override
    public boolean mayCount() {
        return state == State.PENDING || (state == State.DIGEST && !counted);
    }

    boolean hasSameVersions(KeyRecord other) {
        KeyRecord own = record;
        return own != null && own.hasSameVersions(other);
    }

    /** Marks a repair as pending and returns the effect that sends it. */
    ReadEffect.Repair startRepair(KeyRecord merged) {
        repair = RepairState.PENDING;
        sentRepair = merged;
        return new ReadEffect.Repair(node, merged);
    }

    /** Whether it was sent a repair that is older than the given record. */
    boolean wasSentOlderThan(KeyRecord merged) {
        KeyRecord last = sentRepair;
        return last != null && !last.hasSameVersions(merged);
    }

    /** Allows another repair if the completed one is older than the given record. */
    void resetRepairIfOlder(KeyRecord merged) {
        if (repair == RepairState.STORED && wasSentOlderThan(merged)) {
            repair = RepairState.NOT_SENT;
        }
    }

    @Override
    public void countIn(SlotTally tally) {
        if (isOwner) {
            tally.addOwner(node);
        } else {
            tally.addFallback(node, hintedFor);
        }
    }
}
