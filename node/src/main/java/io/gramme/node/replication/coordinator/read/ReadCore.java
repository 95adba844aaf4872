package io.gramme.node.replication.coordinator.read;

import io.gramme.node.replication.coordinator.AchievedQuorum;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.RequestFailure.Reason;
import io.gramme.node.replication.coordinator.quorum.ConsistencyLevel;
import io.gramme.node.replication.coordinator.quorum.PreferenceList;
import io.gramme.node.replication.coordinator.quorum.QuorumResult;
import io.gramme.node.replication.coordinator.quorum.QuorumTracker;
import io.gramme.node.replication.coordinator.quorum.SlotTally;
import io.gramme.node.replication.coordinator.read.QueriedReplica.RepairState;
import io.gramme.node.replication.coordinator.read.QueriedReplica.State;
import io.gramme.node.replication.coordinator.read.ReadEffect.QueryReplica;
import io.gramme.node.replication.coordinator.read.ReadEffect.Respond;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.ring.Epoch;
import io.gramme.ring.ReplicaSet;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The decision core of a read (Dynamo 2007 §4.5, §4.6). It chooses the nodes to query, counts their responses, decides
 * when to respond, and selects owners for read repair. It uses no clock, network or storage. Confined to one event
 * loop.
 *
 * <p>An owner's record or not-found counts towards R. A fallback counts only with a hint, and only for that hint's
 * owners; its not-found proves nothing, but see {@link SloppyCompletion}. A digest counts once it matches a known record; otherwise the full record is
 * fetched. An error never counts.
 *
 * <p>A read may leave out spare owners, which its quorum does not need. It queries them as soon as a response is an
 * error or differs from another, or when the others take too long.
 */
public final class ReadCore {
    /** The maximum number of fallbacks queried for hints, per owner in the replica set. */
    private static final int FALLBACKS_PER_OWNER = 2;

    private final ConsistencyLevel level;
    private final PreferenceList preferences;
    private final Options options;
    private final ToLongFunction<KeyRecord> versionHash;
    private final QuorumTracker<QueriedReplica> tracker;
    private SlotTally writeBackTally;
    private @Nullable KeyRecord merged;
    private @Nullable KeyRecord writtenBack;
    private Phase phase = Phase.QUERYING;
    private boolean ownersSlow;
    /** The owner slots that have not been queried yet, as a bit set. */
    private int spareSlots;

    /**
     * Requirements on the result in addition to R.
     *
     * @param consistent R owners must store the merged record before the coordinator responds
     * @param readAfter a context that the merged record must cover, or {@code null}
     * @param digests whether digests can be compared; if not, every node is queried for the full record
     * @param durable an owner responds only once its record is fsynced, and a repair counts only if it is
     * @param failFast once owners are slow, a quorum that does not cover {@code readAfter} fails without waiting for
     *     them, because the caller can query other regions
     * @param included a record from other regions that joins the result and its read repair, or {@code null}
     * @param completion {@code null} if a fallback without a hint never counts
     */
    public record Options(
            boolean consistent,
            @Nullable CausalContext readAfter,
            boolean digests,
            boolean durable,
            boolean failFast,
            @Nullable KeyRecord included,
            @Nullable SloppyCompletion completion) {
        public static final Options PLAIN = new Options(false, null, true);
        public static final Options DURABLE = new Options(true, null, true, true, false, null, null);

        public Options(boolean consistent, @Nullable CausalContext readAfter, boolean digests) {
            this(consistent, readAfter, digests, false, false, null, null);
        }

        public Options withFailFast() {
            return new Options(consistent, readAfter, digests, durable, true, included, completion);
        }

        public Options including(@Nullable KeyRecord record) {
            return record == null
                    ? this
                    : new Options(consistent, readAfter, digests, durable, failFast, record, completion);
        }

        public Options completedBy(@Nullable SloppyCompletion rule) {
            return new Options(consistent, readAfter, digests, durable, failFast, included, rule);
        }

        public Options withoutDigests() {
            return new Options(consistent, readAfter, false, false, failFast, included, completion);
        }
    }

    private enum Phase {
        QUERYING,
        WRITING_BACK,
        RESPONDED
    }

    ReadCore(
            ConsistencyLevel requested,
            PreferenceList preferences,
            Options options,
            ToLongFunction<KeyRecord> versionHash) {
        this.level = requested.forReplicaSet(preferences.current());
        this.preferences = preferences;
        this.options = options;
        this.versionHash = versionHash;
        this.merged = options.included();
        this.tracker = new QuorumTracker<>(
                level, preferences, FALLBACKS_PER_OWNER * preferences.current().size());
        this.writeBackTally = new SlotTally(preferences.current(), 4);
    }

    /** Checks up front whether the read can succeed; returns the failure, or {@code null} if it can. */
    @Nullable
    QuorumResult checkReachable() {
        return tracker.checkReachable();
    }

    /**
     * Queries every usable owner, and a fallback in place of each other owner.
     *
     * @param slotsToSkip the slots of usable owners to leave out, as a bit set; the others must suffice for the quorum
     */
    List<ReadEffect> start(int slotsToSkip) {
        spareSlots = slotsToSkip;
        List<ReadEffect> effects = new ArrayList<>(4);
        ReplicaSet replicaSet = preferences.current();
        boolean needsFullRecord = !preferences.selfIsOwner();
        for (int slot = 0; slot < replicaSet.size(); slot++) {
            int owner = replicaSet.owner(slot);
            if ((slotsToSkip & (1 << slot)) != 0) {
                continue;
            }
            if (preferences.isUsable(owner)) {
                boolean fullRecord = needsFullRecord || owner == preferences.self() || !options.digests();
                needsFullRecord &= !fullRecord;
                tracker.add(QueriedReplica.owner(owner, fullRecord));
                effects.add(new QueryReplica(owner, fullRecord));
            } else {
                queryFallback(effects);
            }
        }
        return effects;
    }

    /** @param hintedFor the owners that a fallback's hint is for; empty for an owner */
    List<ReadEffect> onRecord(int node, int[] hintedFor, KeyRecord record) {
        QueriedReplica replica = pendingReplica(node);
        if (replica == null) {
            return List.of();
        }
        replica.state = State.RECORD;
        replica.hintedFor = hintedFor;
        replica.record = record;
        merged = merged == null ? record : KeyRecord.merge(merged, record);
        countResponse(replica);
        return decide();
    }

    /** Like {@link #onRecord}, for a node that sent only a digest. */
    List<ReadEffect> onDigest(int node, int[] hintedFor, long hash, long hlc) {
        QueriedReplica replica = pendingReplica(node);
        if (replica == null) {
            return List.of();
        }
        replica.state = State.DIGEST;
        replica.hintedFor = hintedFor;
        replica.digest = hash;
        replica.hlc = hlc;
        return decide();
    }

    /** Handles a not-found, which counts from an owner but not from a fallback. */
    List<ReadEffect> onAbsent(int node) {
        QueriedReplica replica = pendingReplica(node);
        if (replica == null) {
            return List.of();
        }
        replica.state = State.ABSENT;
        if (replica.isOwner) {
            countResponse(replica);
        } else {
            replica.markNotCounted("holds no hint");
        }
        return decide();
    }

    /** Handles a node that is unreachable, refused, timed out or cannot read its copy. It does not count towards R. */
    List<ReadEffect> onError(int node, String reason) {
        QueriedReplica replica = pendingReplica(node);
        if (replica == null) {
            return List.of();
        }
        replica.state = State.FAILED;
        replica.markNotCounted(reason);
        List<ReadEffect> effects = new ArrayList<>(2);
        if (phase == Phase.QUERYING && level.sloppy()) {
            queryFallback(effects);
        }
        effects.addAll(decide());
        return effects;
    }

    /** Handles the result of a {@link ReadEffect.Repair}. */
    List<ReadEffect> onRepaired(int node, boolean stored) {
        QueriedReplica replica = tracker.replica(node);
        if (replica == null || replica.repair != RepairState.PENDING) {
            return List.of();
        }
        KeyRecord expected = phase == Phase.WRITING_BACK ? writtenBack : merged;
        if (stored && expected != null && replica.wasSentOlderThan(expected)) {
            replica.repair = RepairState.NOT_SENT; // another replica has since returned newer versions
        } else {
            replica.repair = stored ? RepairState.STORED : RepairState.FAILED;
            if (stored && phase == Phase.WRITING_BACK) {
                writeBackTally.addOwner(node);
            }
        }
        return decide();
    }

    /** Queries the spare owners because the response is late. */
    List<ReadEffect> onHedge() {
        List<ReadEffect> effects = new ArrayList<>(1);
        querySpares(effects);
        return effects;
    }

    /** Handles slow owners by querying fallbacks, which may hold hints for them. */
    List<ReadEffect> onOwnersSlow() {
        List<ReadEffect> effects = new ArrayList<>(1);
        ownersSlow = true;
        querySpares(effects);
        if (phase == Phase.QUERYING && level.sloppy()) {
            for (int missing = level.count() - tracker.responseCount(); missing > 0; missing--) {
                queryFallback(effects);
            }
        }
        effects.addAll(decide());
        return effects;
    }

    /** Handles the client's deadline. */
    List<ReadEffect> onDeadline() {
        List<ReadEffect> effects = new ArrayList<>(1);
        if (phase != Phase.RESPONDED) {
            int received = phase == Phase.WRITING_BACK ? writeBackTally.count() : tracker.responseCount();
            boolean stale = phase == Phase.QUERYING && tracker.isReached() && !coversReadAfter();
            fail(stale ? Reason.STALE : Reason.QUORUM_TIMEOUT, received, effects);
        }
        return effects;
    }

    private @Nullable QueriedReplica pendingReplica(int node) {
        QueriedReplica replica = tracker.replica(node);
        return replica != null && replica.state == State.PENDING ? replica : null;
    }

    private boolean queryFallback(List<ReadEffect> effects) {
        int fallback = tracker.takeFallback();
        if (fallback >= 0) {
            tracker.add(QueriedReplica.fallback(fallback, preferences.owners()));
            effects.add(new QueryReplica(fallback, true));
        }
        return fallback >= 0;
    }

    private void querySpares(List<ReadEffect> effects) {
        for (; spareSlots != 0 && phase != Phase.RESPONDED; spareSlots &= spareSlots - 1) {
            int owner = preferences.current().owner(Integer.numberOfTrailingZeros(spareSlots));
            tracker.add(QueriedReplica.owner(owner, !options.digests()));
            effects.add(new QueryReplica(owner, !options.digests()));
        }
    }

    /** Whether the responses so far include an error, disagree, or lack a version that the client has seen. */
    private boolean needsSpares() {
        for (QueriedReplica replica : tracker.replicas()) {
            boolean differs = replica.state != State.PENDING && merged != null && !replica.hasSameVersions(merged);
            if (differs || replica.state == State.FAILED) {
                return true;
            }
        }
        return tracker.isReached() && !coversReadAfter();
    }

    private void countResponse(QueriedReplica replica) {
        if (!replica.counted) {
            replica.counted = true;
            tracker.countResponse(replica);
        }
    }

    private List<ReadEffect> decide() {
        List<ReadEffect> effects = new ArrayList<>(2);
        matchDigests();
        if (spareSlots != 0 && needsSpares()) {
            querySpares(effects);
        }
        if (phase == Phase.QUERYING) {
            decideQuorum(effects);
        }
        if (phase == Phase.WRITING_BACK) {
            decideWriteBack(effects);
        }
        if (phase == Phase.RESPONDED) {
            repairStaleOwners(effects);
        }
        return effects;
    }

    /** Counts each digest that matches the merged record or a received record as that record. */
    private void matchDigests() {
        KeyRecord mergedRecord = merged;
        if (mergedRecord == null || !anyInState(State.DIGEST)) {
            return;
        }
        long mergedHash = versionHash.applyAsLong(mergedRecord);
        for (QueriedReplica replica : tracker.replicas()) {
            if (replica.state == State.DIGEST && !replica.counted) {
                KeyRecord matching = replica.digest == mergedHash
                        ? mergedRecord
                        : QueriedReplica.findRecordWithDigest(replica.digest, tracker.replicas(), versionHash);
                if (matching != null) {
                    replica.record = matching;
                    countResponse(replica);
                }
            }
        }
    }

    private boolean anyInState(State state) {
        for (QueriedReplica replica : tracker.replicas()) {
            if (replica.state == state) {
                return true;
            }
        }
        return false;
    }

    private void decideQuorum(List<ReadEffect> effects) {
        if (tracker.isReached() && coversReadAfter()) {
            KeyRecord record = merged;
            if (options.consistent() && record != null && !record.siblings().isEmpty()) {
                phase = Phase.WRITING_BACK;
                writtenBack = record;
            } else {
                respond(effects);
            }
            return;
        }
        SloppyCompletion completion = options.consistent() ? null : options.completion();
        boolean mayComplete = completion != null && completion.isPossible(replicas());
        if (completion != null
                && mayComplete
                && coversReadAfter()
                && completion.accepts(replicas(), merged, ownersSlow)
                && completion.complete(replicas(), level, preferences)) {
            respond(effects);
            return;
        }
        if (fetchUnmatchedDigest(effects) || tracker.isReachable() || (mayComplete && anyInState(State.PENDING))) {
            if (!anyInState(State.PENDING)) {
                tryFallbackOrFail(effects);
            } else if (ownersSlow && options.failFast() && tracker.isReached()) {
                fail(Reason.STALE, tracker.responseCount(), effects);
            }
            return;
        }
        if (!ownersSlow && anyInState(State.PENDING)) {
            return; // The quorum is unreachable, but wait briefly to report which nodes responded and which failed.
        }
        fail(tracker.failureResult(Outcome.NONE), effects);
    }

    /** Tries a remaining fallback, or fails, after all responses have arrived and are insufficient. */
    private void tryFallbackOrFail(List<ReadEffect> effects) {
        if (queryFallback(effects)) {
            return;
        }
        if (tracker.isReached()) {
            fail(Reason.STALE, tracker.responseCount(), effects);
        } else {
            fail(tracker.failureResult(Outcome.NONE), effects);
        }
    }

    /**
     * Fetches the record behind the newest unmatched digest. Only one is fetched at a time, because the other digests
     * may then match it.
     */
    private boolean fetchUnmatchedDigest(List<ReadEffect> effects) {
        QueriedReplica newest = null;
        for (QueriedReplica replica : tracker.replicas()) {
            if (replica.state == State.PENDING && replica.fullRecord) {
                return false;
            }
            boolean unmatched = replica.state == State.DIGEST && !replica.counted;
            if (unmatched && (newest == null || replica.hlc > newest.hlc)) {
                newest = replica;
            }
        }
        if (newest == null) {
            return false;
        }
        newest.fullRecord = true;
        newest.state = State.PENDING;
        effects.add(new QueryReplica(newest.node(), true));
        return true;
    }

    private boolean coversReadAfter() {
        CausalContext readAfter = options.readAfter();
        if (readAfter == null || readAfter.isEmpty()) {
            return true;
        }
        KeyRecord mergedRecord = merged;
        return mergedRecord != null && mergedRecord.context().covers(readAfter);
    }

    /**
     * Writes the merged record back to owners that responded without it, and counts the owners that have it. If a newer
     * version arrives meanwhile, it is written back too, so the result reflects every counted response.
     */
    private void decideWriteBack(List<ReadEffect> effects) {
        KeyRecord record = merged;
        if (record == null) {
            return;
        }
        if (writtenBack != null && !writtenBack.hasSameVersions(record)) {
            writeBackTally = new SlotTally(preferences.current(), 4);
        }
        writtenBack = record;
        SlotTally bestCase = writeBackTally.copy();
        boolean anyPending = false;
        for (QueriedReplica replica : tracker.replicas()) {
            replica.resetRepairIfOlder(record);
            if (!replica.isOwner || replica.state == State.FAILED || replica.repair == RepairState.FAILED) {
                continue;
            }
            if (replica.hasSameVersions(record)) {
                writeBackTally.addOwner(replica.node());
            } else if (replica.state == State.PENDING || replica.repair == RepairState.PENDING) {
                anyPending = true;
            } else if (replica.repair == RepairState.NOT_SENT) {
                effects.add(replica.startRepair(record));
                anyPending = true;
            }
            bestCase.addOwner(replica.node());
        }
        if (writeBackTally.count() >= level.count()) {
            respond(effects);
        } else if (!anyPending || (ownersSlow && bestCase.count() < level.count())) {
            fail(Reason.QUORUM_FAILED, writeBackTally.count(), effects);
        }
    }

    /** Repairs stale owners after the client has its response and all replicas have replied. */
    private void repairStaleOwners(List<ReadEffect> effects) {
        KeyRecord record = merged;
        if (record == null || anyInState(State.PENDING) || fetchUnmatchedDigest(effects)) {
            return;
        }
        if (record.siblings().isEmpty()) {
            return; // Only purged versions remain; the purge, not read repair, removes them from owners.
        }
        for (QueriedReplica replica : tracker.replicas()) {
            replica.resetRepairIfOlder(record);
            boolean hasRecord = replica.state == State.RECORD || replica.state == State.DIGEST;
            boolean stale = replica.state == State.ABSENT || (hasRecord && !replica.hasSameVersions(record));
            if (replica.isOwner && stale && replica.repair == RepairState.NOT_SENT) {
                effects.add(replica.startRepair(record));
            }
        }
    }

    private void respond(List<ReadEffect> effects) {
        phase = Phase.RESPONDED;
        KeyRecord record = writtenBack == null ? merged : writtenBack;
        effects.add(new Respond(QuorumResult.reached(level.count(), tracker.responseCount()), record));
    }

    private void fail(Reason reason, int received, List<ReadEffect> effects) {
        fail(new QuorumResult(reason, level.count(), received, Outcome.NONE), effects);
    }

    private void fail(QuorumResult result, List<ReadEffect> effects) {
        phase = Phase.RESPONDED;
        effects.add(new Respond(result, result.failure() == Reason.STALE ? merged : null));
    }

    /** Whether no response is pending. */
    boolean isSettled() {
        return tracker.isSettled();
    }

    boolean hasResponded() {
        return phase == Phase.RESPONDED;
    }

    /** All queried nodes, in the order of the queries. */
    List<QueriedReplica> replicas() {
        return tracker.replicas();
    }

    /** Returns the counts achieved so far. */
    AchievedQuorum achievedQuorum(Epoch epoch) {
        return QueriedReplica.achievedQuorum(tracker.replicas(), epoch);
    }
}
