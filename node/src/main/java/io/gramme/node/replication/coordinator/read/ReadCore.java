package io.gramme.node.replication.coordinator.read;

import io.gramme.node.replication.coordinator.AchievedQuorum;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.RequestFailure.Reason;
import io.gramme.node.replication.coordinator.quorum.ConsistencyLevel;
import io.gramme.node.replication.coordinator.quorum.PreferenceList;
import io.gramme.node.replication.coordinator.quorum.QuorumResult;
import io.gramme.node.replication.coordinator.quorum.QuorumTracker;
import io.gramme.node.replication.coordinator.quorum.SlotTally;
import io.gramme.node.replication.coordinator.read.QueriedReplica.State;
import io.gramme.node.replication.coordinator.read.QueriedReplica.Written;
import io.gramme.node.replication.coordinator.read.ReadEffect.Answer;
import io.gramme.node.replication.coordinator.read.ReadEffect.Ask;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.ring.Epoch;
import io.gramme.ring.ReplicaSet;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The decision core of a read (Dynamo 2007 §4.5, §4.6). It chooses the nodes to query, counts their votes, decides when
 * to respond, and selects owners for read repair. It uses no clock, network or storage. Confined to one event loop.
 *
 * <p>A vote is a response that counts towards R. An owner votes with a record or a not-found. A fallback votes only
 * with a hint, and only for that hint's owners; its not-found proves nothing. A digest votes once it matches a known
 * record; otherwise the full record is fetched. An error never votes.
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
    private final QuorumTracker<QueriedReplica> votes;
    private SlotTally written;
    private @Nullable KeyRecord merged;
    private @Nullable KeyRecord writtenBack;
    private Phase phase = Phase.ASKING;
    private boolean slow;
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
     *     them, because the caller can ask other regions
     * @param included a record from other regions that joins the result and its read repair, or {@code null}
     */
    public record Options(
            boolean consistent,
            @Nullable CausalContext readAfter,
            boolean digests,
            boolean durable,
            boolean failFast,
            @Nullable KeyRecord included) {
        public static final Options PLAIN = new Options(false, null, true);
        public static final Options DURABLE = new Options(true, null, true, true, false, null);

        public Options(boolean consistent, @Nullable CausalContext readAfter, boolean digests) {
            this(consistent, readAfter, digests, false, false, null);
        }

        public Options withFailFast() {
            return new Options(consistent, readAfter, digests, durable, true, included);
        }

        public Options including(@Nullable KeyRecord record) {
            return record == null ? this : new Options(consistent, readAfter, digests, durable, failFast, record);
        }

        Options withoutDigests() {
            return new Options(consistent, readAfter, false, false, failFast, included);
        }
    }

    private enum Phase {
        ASKING,
        WRITING_BACK,
        ANSWERED
    }

    ReadCore(
            ConsistencyLevel requested,
            PreferenceList preferences,
            Options options,
            ToLongFunction<KeyRecord> versionHash) {
        this.level = requested.in(preferences.current());
        this.preferences = preferences;
        this.options = options;
        this.versionHash = versionHash;
        this.merged = options.included();
        this.votes = new QuorumTracker<>(
                level, preferences, FALLBACKS_PER_OWNER * preferences.current().size());
        this.written = new SlotTally(preferences.current(), 4);
    }

    /** Checks up front whether the read can succeed; returns the failure, or {@code null} if it can. */
    @Nullable
    QuorumResult refusal() {
        return votes.refusal();
    }

    /**
     * Queries every usable owner, and a fallback in place of each other owner.
     *
     * @param spare the slots of usable owners to leave out, as a bit set; the others must suffice for the quorum
     */
    List<ReadEffect> start(int spare) {
        spareSlots = spare;
        List<ReadEffect> effects = new ArrayList<>(4);
        ReplicaSet row = preferences.current();
        boolean full = !preferences.selfIsOwner();
        for (int slot = 0; slot < row.size(); slot++) {
            int owner = row.owner(slot);
            if ((spare & (1 << slot)) != 0) {
                continue;
            }
            if (preferences.isUsable(owner)) {
                boolean fullRecord = full || owner == preferences.self() || !options.digests();
                full &= !fullRecord;
                votes.add(QueriedReplica.owner(owner, fullRecord));
                effects.add(new Ask(owner, fullRecord));
            } else {
                queryFallback(effects);
            }
        }
        return effects;
    }

    /** @param hintedFor the owners that a fallback's hint is for; empty for an owner */
    List<ReadEffect> onRecord(int node, int[] hintedFor, KeyRecord record) {
        QueriedReplica replica = pending(node);
        if (replica == null) {
            return List.of();
        }
        replica.state = State.RECORD;
        replica.hintedFor = hintedFor;
        replica.record = record;
        merged = merged == null ? record : KeyRecord.merge(merged, record);
        vote(replica);
        return decide();
    }

    /** Like {@link #onRecord}, for a node that sent only a digest. */
    List<ReadEffect> onDigest(int node, int[] hintedFor, long hash, long hlc) {
        QueriedReplica replica = pending(node);
        if (replica == null) {
            return List.of();
        }
        replica.state = State.DIGEST;
        replica.hintedFor = hintedFor;
        replica.digest = hash;
        replica.hlc = hlc;
        return decide();
    }

    /** Handles a not-found, which is a vote from an owner but not from a fallback. */
    List<ReadEffect> onAbsent(int node) {
        QueriedReplica replica = pending(node);
        if (replica == null) {
            return List.of();
        }
        replica.state = State.ABSENT;
        if (replica.owner) {
            vote(replica);
        } else {
            replica.markNoVote("holds no hint");
        }
        return decide();
    }

    /** Handles a node that is unreachable, refused, timed out or cannot read its copy. Not a vote. */
    List<ReadEffect> onError(int node, String reason) {
        QueriedReplica replica = pending(node);
        if (replica == null) {
            return List.of();
        }
        replica.state = State.FAILED;
        replica.markNoVote(reason);
        List<ReadEffect> effects = new ArrayList<>(2);
        if (phase == Phase.ASKING && level.sloppy()) {
            queryFallback(effects);
        }
        effects.addAll(decide());
        return effects;
    }

    /** Handles the result of a {@link ReadEffect.Repair}. */
    List<ReadEffect> onRepaired(int node, boolean held) {
        QueriedReplica replica = votes.replica(node);
        if (replica == null || replica.repair != Written.PENDING) {
            return List.of();
        }
        KeyRecord expected = phase == Phase.WRITING_BACK ? writtenBack : merged;
        if (held && expected != null && replica.wasSentOlderThan(expected)) {
            replica.repair = Written.NO; // another replica has since returned newer versions
        } else {
            replica.repair = held ? Written.YES : Written.FAILED;
            if (held && phase == Phase.WRITING_BACK) {
                written.owner(node);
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
    List<ReadEffect> onSlow() {
        List<ReadEffect> effects = new ArrayList<>(1);
        slow = true;
        querySpares(effects);
        if (phase == Phase.ASKING && level.sloppy()) {
            for (int missing = level.count() - votes.count(); missing > 0; missing--) {
                queryFallback(effects);
            }
        }
        effects.addAll(decide());
        return effects;
    }

    /** Handles the client's deadline. */
    List<ReadEffect> onDeadline() {
        List<ReadEffect> effects = new ArrayList<>(1);
        if (phase != Phase.ANSWERED) {
            int received = phase == Phase.WRITING_BACK ? written.count() : votes.count();
            boolean stale = phase == Phase.ASKING && votes.isReached() && !isCovered();
            fail(stale ? Reason.STALE : Reason.QUORUM_TIMEOUT, received, effects);
        }
        return effects;
    }

    private @Nullable QueriedReplica pending(int node) {
        QueriedReplica replica = votes.replica(node);
        return replica != null && replica.state == State.PENDING ? replica : null;
    }

    private boolean queryFallback(List<ReadEffect> effects) {
        int fallback = votes.takeFallback();
        if (fallback >= 0) {
            votes.add(QueriedReplica.fallback(fallback, preferences.owners()));
            effects.add(new Ask(fallback, true));
        }
        return fallback >= 0;
    }

    private void querySpares(List<ReadEffect> effects) {
        for (; spareSlots != 0 && phase != Phase.ANSWERED; spareSlots &= spareSlots - 1) {
            int owner = preferences.current().owner(Integer.numberOfTrailingZeros(spareSlots));
            votes.add(QueriedReplica.owner(owner, !options.digests()));
            effects.add(new Ask(owner, !options.digests()));
        }
    }

    /** Whether the responses so far include an error, disagree, or lack a version that the client has seen. */
    private boolean needsSpares() {
        for (QueriedReplica replica : votes.replicas()) {
            boolean differs = replica.state != State.PENDING && merged != null && !replica.holds(merged);
            if (differs || replica.state == State.FAILED) {
                return true;
            }
        }
        return votes.isReached() && !isCovered();
    }

    private void vote(QueriedReplica replica) {
        if (!replica.voted) {
            replica.voted = true;
            votes.count(replica);
        }
    }

    private List<ReadEffect> decide() {
        List<ReadEffect> effects = new ArrayList<>(2);
        matchDigests();
        if (spareSlots != 0 && needsSpares()) {
            querySpares(effects);
        }
        if (phase == Phase.ASKING) {
            decideVotes(effects);
        }
        if (phase == Phase.WRITING_BACK) {
            decideWrittenBack(effects);
        }
        if (phase == Phase.ANSWERED) {
            settle(effects);
        }
        return effects;
    }

    /** Counts each digest that matches the merged record or a received record as that record. */
    private void matchDigests() {
        KeyRecord known = merged;
        if (known == null || !anyInState(State.DIGEST)) {
            return;
        }
        long mergedHash = versionHash.applyAsLong(known);
        for (QueriedReplica replica : votes.replicas()) {
            if (replica.state == State.DIGEST && !replica.voted) {
                KeyRecord same = replica.digest == mergedHash
                        ? known
                        : QueriedReplica.recordWith(replica.digest, votes.replicas(), versionHash);
                if (same != null) {
                    replica.record = same;
                    vote(replica);
                }
            }
        }
    }

    private boolean anyInState(State state) {
        for (QueriedReplica replica : votes.replicas()) {
            if (replica.state == state) {
                return true;
            }
        }
        return false;
    }

    private void decideVotes(List<ReadEffect> effects) {
        if (votes.isReached() && isCovered()) {
            KeyRecord record = merged;
            if (options.consistent() && record != null && !record.siblings().isEmpty()) {
                phase = Phase.WRITING_BACK;
                writtenBack = record;
            } else {
                respond(effects);
            }
            return;
        }
        if (fetchUnknown(effects) || votes.isReachable()) {
            if (!anyInState(State.PENDING)) {
                lastResort(effects);
            } else if (slow && options.failFast() && votes.isReached()) {
                fail(Reason.STALE, votes.count(), effects);
            }
            return;
        }
        if (!slow && anyInState(State.PENDING)) {
            return; // The quorum is unreachable, but wait briefly to report which nodes voted and failed.
        }
        fail(votes.missed(Outcome.NONE), effects);
    }

    /** Tries a remaining fallback, or fails, after all responses have arrived and are insufficient. */
    private void lastResort(List<ReadEffect> effects) {
        if (queryFallback(effects)) {
            return;
        }
        if (votes.isReached()) {
            fail(Reason.STALE, votes.count(), effects);
        } else {
            fail(votes.missed(Outcome.NONE), effects);
        }
    }

    /**
     * Fetches the record behind the newest unmatched digest. Only one is fetched at a time, because the other digests
     * may then match it.
     */
    private boolean fetchUnknown(List<ReadEffect> effects) {
        QueriedReplica newest = null;
        for (QueriedReplica replica : votes.replicas()) {
            if (replica.state == State.PENDING && replica.full) {
                return false;
            }
            boolean unknown = replica.state == State.DIGEST && !replica.voted;
            if (unknown && (newest == null || replica.hlc > newest.hlc)) {
                newest = replica;
            }
        }
        if (newest == null) {
            return false;
        }
        newest.full = true;
        newest.state = State.PENDING;
        effects.add(new Ask(newest.node(), true));
        return true;
    }

    private boolean isCovered() {
        CausalContext readAfter = options.readAfter();
        if (readAfter == null || readAfter.isEmpty()) {
            return true;
        }
        KeyRecord known = merged;
        return known != null && known.context().covers(readAfter);
    }

    /**
     * Writes the merged record back to owners that responded without it, and counts the owners that have it. If a newer
     * version arrives meanwhile, it is written back too, so the result reflects every counted response.
     */
    private void decideWrittenBack(List<ReadEffect> effects) {
        KeyRecord record = merged;
        if (record == null) {
            return;
        }
        if (writtenBack != null && !writtenBack.sameVersions(record)) {
            written = new SlotTally(preferences.current(), 4);
        }
        writtenBack = record;
        SlotTally best = written.copy();
        boolean anyPending = false;
        for (QueriedReplica replica : votes.replicas()) {
            replica.resetRepairIfOlder(record);
            if (!replica.owner || replica.state == State.FAILED || replica.repair == Written.FAILED) {
                continue;
            }
            if (replica.holds(record)) {
                written.owner(replica.node());
            } else if (replica.state == State.PENDING || replica.repair == Written.PENDING) {
                anyPending = true;
            } else if (replica.repair == Written.NO) {
                effects.add(replica.repairWith(record));
                anyPending = true;
            }
            best.owner(replica.node());
        }
        if (written.count() >= level.count()) {
            respond(effects);
        } else if (!anyPending || (slow && best.count() < level.count())) {
            fail(Reason.QUORUM_FAILED, written.count(), effects);
        }
    }

    /** Repairs stale owners after the client has its response and all replicas have replied. */
    private void settle(List<ReadEffect> effects) {
        KeyRecord record = merged;
        if (record == null || anyInState(State.PENDING) || fetchUnknown(effects)) {
            return;
        }
        if (record.siblings().isEmpty()) {
            return; // Only purged versions remain; the purge, not read repair, removes them from owners.
        }
        for (QueriedReplica replica : votes.replicas()) {
            replica.resetRepairIfOlder(record);
            boolean hasRecord = replica.state == State.RECORD || replica.state == State.DIGEST;
            boolean behind = replica.state == State.ABSENT || (hasRecord && !replica.holds(record));
            if (replica.owner && behind && replica.repair == Written.NO) {
                effects.add(replica.repairWith(record));
            }
        }
    }

    private void respond(List<ReadEffect> effects) {
        phase = Phase.ANSWERED;
        KeyRecord record = writtenBack == null ? merged : writtenBack;
        effects.add(new Answer(QuorumResult.reached(level.count(), votes.count()), record));
    }

    private void fail(Reason reason, int received, List<ReadEffect> effects) {
        fail(new QuorumResult(reason, level.count(), received, Outcome.NONE), effects);
    }

    private void fail(QuorumResult result, List<ReadEffect> effects) {
        phase = Phase.ANSWERED;
        effects.add(new Answer(result, result.failure() == Reason.STALE ? merged : null));
    }

    /** Whether no response is pending. */
    boolean isSettled() {
        return votes.isSettled();
    }

    boolean hasResponded() {
        return phase == Phase.ANSWERED;
    }

    /** All queried nodes, in the order of the queries. */
    List<QueriedReplica> replicas() {
        return votes.replicas();
    }

    /** Returns the counts achieved so far. */
    AchievedQuorum achieved(Epoch epoch) {
        return QueriedReplica.achieved(votes.replicas(), epoch);
    }
}
