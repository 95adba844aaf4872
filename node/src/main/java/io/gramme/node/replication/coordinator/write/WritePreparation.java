package io.gramme.node.replication.coordinator.write;

import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.cluster.buckets.BucketSettings;
import io.gramme.node.cluster.transport.ReplicaMessage.Preparation;
import io.gramme.node.cluster.transport.ReplicaMessage.RequestState;
import io.gramme.node.replication.coordinator.Mutation;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.Preconditions;
import io.gramme.node.replication.coordinator.ReadRequest;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.RequestFailure.Reason;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.quorum.ConsistencyLevel;
import io.gramme.node.replication.coordinator.quorum.QuorumResult;
import io.gramme.node.replication.coordinator.quorum.Quorums;
import io.gramme.node.replication.coordinator.quorum.Route;
import io.gramme.node.replication.coordinator.read.QuorumRead;
import io.gramme.node.replication.coordinator.read.ReadCore;
import io.gramme.node.replication.coordinator.read.ReadOperation;
import io.gramme.node.replication.coordinator.read.SloppyCompletion;
import io.gramme.node.replication.coordinator.shard.Failures;
import io.gramme.node.replication.coordinator.shard.Shard;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.RecordedRequest;
import io.gramme.node.store.causality.RequestId;
import io.gramme.node.store.causality.SiblingsMode;
import io.gramme.node.store.causality.StoredRecord;
import io.gramme.node.store.causality.WriteGuards;
import io.gramme.ring.FeatureLevel;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The reads that precede a plain write or a commit of patches, and the guards that follow from them. Confined to the
 * shard's event loop.
 *
 * <p>Each read can show the need for another, so the coordinator calls {@link #startRead} until none is left. Each kind
 * of read happens once at most, and most plain writes need none.
 */
final class WritePreparation {
    static final String UNCHECKED_COPY_DETAIL = "this node's restored copy of the key has not been checked yet";

    private static final KeyRecord NO_RECORD = KeyRecord.empty(SiblingsMode.KEEP);

    private final Subject subject;
    private final ClientWrite write;
    private final Shard shard;
    private final Route route;
    private final FullReads fullReads;
    private final boolean isGuarded;
    private final @Nullable FencedWrite fence;
    /** The merged results of all reads, or {@code null} if none has found a record. */
    private @Nullable KeyRecord found;

    private boolean hasRead;
    private boolean hasLookedUp;
    private boolean hasTriedAllOwners;
    /** Whether another owner's copy was read in place of the unreadable local one. */
    private boolean recovered;
    /** The wall-clock time at which a read began to which all owners responded, or 0; see {@link FullReads}. */
    private long fullReadMillis;

    /**
     * The write to prepare.
     *
     * @param write the only write, or the patch whose time limits a commit
     * @param requests one for each write; a conditional write is always alone
     * @param level the write's quorum
     * @param dependsOnState whether the write checks or replaces what the key holds, so that it needs a strict read of R
     * @param readAfter the versions that the write must see, if any
     */
    record Subject(
            ClientWrite write,
            List<RequestCheck> requests,
            ConsistencyLevel level,
            boolean isPatch,
            boolean dependsOnState,
            @Nullable CausalContext readAfter) {}

    /** The two ways in which a write continues after a read. */
    record Continuation(Runnable onRead, Consumer<RequestFailure> onFailure) {}

    WritePreparation(Subject subject, Route route, FullReads fullReads) {
        this.subject = subject;
        this.write = subject.write;
        this.shard = write.shard();
        this.route = route;
        this.fullReads = fullReads;
        this.isGuarded = route.ring().level().allows(FeatureLevel.GUARDED_WRITES);
        this.fence = write.request().needsMajority(write.bucket(), route.ring())
                ? new FencedWrite(subject.requests.getFirst(), route)
                : null;
    }

    /**
     * Starts the next read, and returns {@code true}, or returns {@code false} if the write can be applied now.
     *
     * @param local this node's copy, or {@code null} if it is unreadable
     * @param base the result of {@link #baseRecord} for it
     */
    boolean startRead(@Nullable StoredRecord local, KeyRecord base, Continuation next) {
        if (local == null && !recovered) {
            readQuorum(base, true, next);
        } else if (local != null && !hasRead && !hasTriedAllOwners && needsAllOwners(base)) {
            readAllOwners(base, next);
        } else if ((!hasRead && needsRead())
                || needsLookup(base)
                || (fence != null && fence.needsBallot(local, base))) {
            readQuorum(base, false, next);
        } else if (fence != null && fence.needsRivals(base)) {
            readRivals(fence, base, next);
        } else {
            subject.requests.forEach(check -> check.checkOvertaken(base));
            return false;
        }
        return true;
    }

    private void readRivals(FencedWrite fenced, KeyRecord base, Continuation next) {
        long firstBallot = fenced.takeFirstBallot(base);
        if (firstBallot == 0) {
            Route rivals = fenced.takeRivals(base);
            Read read = new Read(rivals, FencedWrite.allOf(rivals), ReadCore.Options.PLAIN, write.remainingMillis());
            read(read, base, outcome -> continueAfter(outcome, next));
            return;
        }
        ConsistencyLevel level = new ConsistencyLevel(majority(), majority(), false);
        read(
                new Read(route, level, ReadCore.Options.PLAIN, write.remainingMillis() / 2),
                base,
                firstBallot,
                outcome -> {
                    if (outcome instanceof QuorumRead.Merged) {
                        fenced.onFirstBallotAdmitted();
                    }
                    next.onRead.run();
                });
    }

    private boolean needsAllOwners(KeyRecord base) {
        boolean lacksContext = subject.readAfter != null && !base.context().covers(subject.readAfter);
        return fullReads.isNeededBeforeCommit(route, base, subject.isPatch, lacksContext);
    }

    /**
     * A patch and a returned body depend on writes that this node may have missed. The other cases keep a coordinator
     * that is cut off from storing a version that would do harm when it returns.
     */
    private boolean needsRead() {
        WriteRequest request = write.request();
        if (subject.dependsOnState || subject.isPatch || request.options().returnBody()) {
            return true;
        }
        RequestCheck check = subject.requests.getFirst();
        // With last writer wins, no merge drops a second copy, and it has the latest timestamp.
        return check.isRepeat()
                || (check.mayBeCopy() && write.bucket().siblings() == BucketSettings.Siblings.LWW)
                || deletesAll(write)
                || (request.id() != null
                        && (!route.preferences().selfIsOwner() || shard.responsiveOwners(route) < majority()));
    }

    private boolean needsLookup(KeyRecord base) {
        return isGuarded && !hasLookedUp && subject.requests.stream().anyMatch(check -> check.needsLookup(base));
    }

    private int majority() {
        return route.preferences().current().size() / 2 + 1;
    }

    private void readAllOwners(KeyRecord base, Continuation next) {
        hasTriedAllOwners = true;
        long wallMillis = shard.ports.clock().wallMillis();
        int owners = route.preferences().current().size();
        long budgetMillis = Math.min(write.remainingMillis() / 4, shard.settings.fallbackDelayMillis());
        ConsistencyLevel all = new ConsistencyLevel(owners, owners, false);
        read(new Read(route, all, ReadCore.Options.PLAIN, budgetMillis), base, outcome -> {
            if (outcome instanceof QuorumRead.Merged) {
                fullReadMillis = wallMillis;
            } else {
                fullReads.onFailed();
            }
            next.onRead.run();
        });
    }

    /** @param unreadable whether another owner's copy is required, because writing without it would lose versions */
    private void readQuorum(KeyRecord base, boolean unreadable, Continuation next) {
        WriteRequest request = write.request();
        ReadRequest get =
                new ReadRequest(request.key(), null, null, request.deadline(), false, null, request.requestId());
        Quorums.Result quorum = Quorums.read(get, write.bucket(), shard.settings, route);
        ConsistencyLevel level = levelOfRead(Invariants.checkNotNull(quorum.level(), "a default quorum is valid"));
        ReadCore.Options options =
                new ReadCore.Options(false, hasRead ? null : subject.readAfter, true).completedBy(completion(base));
        Read read = new Read(route, unreadable ? level.withAnOwner() : level, options, write.remainingMillis());
        read(read, base, outcome -> {
            recovered |= unreadable && outcome instanceof QuorumRead.Merged;
            if (outcome instanceof QuorumRead.Failed failed
                    && failed.failure().reason() == Reason.STALE
                    && FullReads.canReadAcrossRegions(route)) {
                readAllRegions(failed.failure(), next);
            } else {
                continueAfter(outcome, next);
            }
        });
    }

    private @Nullable SloppyCompletion completion(KeyRecord base) {
        if (subject.dependsOnState) {
            return null;
        } else if (returnsBody()) {
            return SloppyCompletion.forValues(shard, write.bucket());
        }
        return mayLoseExpiry(base)
                ? SloppyCompletion.forExpiry(shard, write.bucket())
                : SloppyCompletion.forWrite(shard);
    }

    /** A patch without a TTL would make a document permanent, if this node has missed its creation or renewal. */
    private boolean mayLoseExpiry(KeyRecord base) {
        long wallMillis = shard.ports.clock().wallMillis();
        return subject.isPatch
                && (fullReads.mayLackRenewal(route, base) || shard.outages.isReturning(wallMillis))
                && subject.requests.stream()
                        .anyMatch(check -> check.write.request().expiryMillis(write.bucket(), wallMillis) == 0);
    }

    private boolean returnsBody() {
        return write.request().options().returnBody();
    }

    /** A read that only protects the write needs no more nodes than the write does. */
    private ConsistencyLevel levelOfRead(ConsistencyLevel defaultRead) {
        if (fence != null || mayOverrideLaterWrites()) {
            return new ConsistencyLevel(defaultRead.count(), defaultRead.ownersNeeded(), false)
                    .withMajorityOf(route.preferences().current());
        }
        int count = Math.min(subject.level.count(), majority());
        if (!subject.dependsOnState && !returnsBody()) {
            return new ConsistencyLevel(count, 0, defaultRead.sloppy(), false);
        }
        return defaultRead.count() >= count || subject.requests.stream().noneMatch(RequestCheck::isRepeat)
                ? defaultRead
                : new ConsistencyLevel(count, defaultRead.ownersNeeded(), defaultRead.sloppy(), false);
    }

    /** With last writer wins, a retry on the small side of a cut would undo what followed its first attempt. */
    private boolean mayOverrideLaterWrites() {
        return isGuarded
                && write.bucket().siblings() == BucketSettings.Siblings.LWW
                && subject.requests.getFirst().isRepeat()
                && subject.level.count() >= majority();
    }

    /** A context that no quorum covers may be from another region, or name actors that were trimmed. */
    private void readAllRegions(RequestFailure failure, Continuation next) {
        fullReads.readAcrossRegions(write.store(), route, write.key(), write.remainingMillis(), complete -> {
            hasRead |= complete;
            if (complete) {
                next.onRead.run();
            } else {
                next.onFailure.accept(failure);
            }
        });
    }

    private static void continueAfter(QuorumRead outcome, Continuation next) {
        switch (outcome) {
            case QuorumRead.Merged _ -> next.onRead.run();
            case QuorumRead.Failed failed -> next.onFailure.accept(failed.failure());
        }
    }

    private record Read(Route route, ConsistencyLevel level, ReadCore.Options options, long budgetMillis) {}

    /** Starts a read, which also announces the write to the owners if they need that. */
    private void read(Read read, KeyRecord base, Consumer<QuorumRead> onEnd) {
        read(read, base, fence == null ? 0 : fence.nextBallot(base), onEnd);
    }

    private void read(Read read, KeyRecord base, long ballot, Consumer<QuorumRead> onEnd) {
        List<RequestCheck> asked = needsLookup(base)
                ? subject.requests.stream().filter(RequestCheck::mayBeCopy).toList()
                : List.of();

        Preparation preparation = ballot == 0 && asked.isEmpty()
                ? null
                : new Preparation(
                        ballot, asked.stream().map(RequestCheck::fingerprint).toList());
        ReadCore.Options options = read.options.including(write.remoteRecord());
        // Plain records with the same versions may differ in their retired requests.
        boolean needsRecords = !subject.isPatch && subject.requests.getFirst().isRepeat();
        ReadOperation.Query query = new ReadOperation.Query(
                write.key(),
                read.level,
                needsRecords ? options.withoutDigests() : options,
                (int) Math.max(1, read.budgetMillis),
                write.request().timeline());
        Consumer<QuorumRead> onRead = outcome -> {
            if (outcome instanceof QuorumRead.Merged result) {
                onMerged(result.merged(), !asked.isEmpty(), ballot);
            }
            onEnd.accept(outcome);
        };
        Consumer<List<RequestState>> onStates = states -> {
            for (int i = 0; i < states.size(); i++) {
                asked.get(i).onState(states.get(i));
            }
        };
        new ReadOperation(shard, read.route, query, onRead)
                .preparing(preparation, onStates)
                .start();
    }

    private void onMerged(@Nullable KeyRecord record, boolean lookedUp, long ballot) {
        found = found == null ? record : record == null ? found : KeyRecord.merge(found, record);
        hasRead = true;
        hasLookedUp |= lookedUp;
        if (fence != null) {
            fence.onPromised(ballot);
        }
    }

    /** Returns the record to write on: the reads' results merged into the local copy, which is null if unreadable. */
    StoredRecord baseRecord(@Nullable StoredRecord local) {
        if (found == null) {
            return local != null ? local : StoredRecord.unmarked(NO_RECORD);
        }
        return local == null
                        || (local.record().context().isEmpty()
                                && local.record().siblings().isEmpty())
                ? StoredRecord.unmarked(found)
                : local.receive(found, write.store().records().identity());
    }

    /** The context of everything that the reads have found. */
    CausalContext foundContext() {
        return found == null ? CausalContext.EMPTY : found.context();
    }

    /** Returns the start of the last read of all owners whose result the base contains, or 0. Call it once. */
    long takeFullReadMillis(KeyRecord base) {
        if (fullReadMillis == 0 && !recovered && route.ring().regions().isMultiRegion()) {
            fullReadMillis = fullReads.takeReadStartMillis(write, route, base, subject.isPatch);
        }
        return fullReadMillis;
    }

    /** Counts and returns the failure if too few replicas are reachable for W; otherwise returns {@code null}. */
    @Nullable
    RequestFailure checkWriteQuorum(WriteCore core) {
        QuorumResult unreachable = core.checkReachable();
        if (unreachable == null) {
            return null;
        }
        shard.ports.metrics().quorumMissed(write.request().operation(), Failures.missReasonOf(unreachable));
        return Failures.quorumMissed(unreachable, core.replicas(), route);
    }

    /** Makes the outcome of a failure unknown if an earlier attempt of the write may be in this node's copy. */
    RequestFailure failureOf(RequestCheck check, RequestFailure failure, @Nullable StoredRecord local) {
        boolean mayBeStored = check.wasApplied()
                || check.findIn(baseRecord(local).record()) != null
                || (local == null && check.write.request().id() != null);
        return mayBeStored ? failure.withOutcome(Outcome.UNKNOWN) : failure;
    }

    /** Returns the failure of a conditional write that another coordinator's has overtaken, or else {@code null}. */
    @Nullable
    RequestFailure checkFence(KeyRecord base) {
        return fence == null ? null : fence.refusal(base);
    }

    /** The ballot under which owners accept the write, or 0 if it needs none. */
    long ballot() {
        return fence == null ? 0 : fence.ballot();
    }

    /** Issues the timestamp of a new version. */
    long nextTimestamp(long nowMillis, long floor) {
        return fence == null
                ? shard.hybridClock.nextTimestamp(nowMillis, floor).hlc()
                : Math.max(fence.ballot(), floor + 1);
    }

    /** Returns the guards of a write, or {@code null} if the cluster's feature level has none. */
    @Nullable
    WriteGuards guardsOf(RequestCheck check, KeyRecord base, int maxRequests) {
        if (!isGuarded) {
            return null;
        }
        long endedHlc = RequestId.endedUpToHlc(shard.ports.clock().wallMillis());
        long forgetUpToHlc = shard.outages.isOngoing() ? 0 : endedHlc;
        boolean awaitsProof = RecordedRequest.countWithTwin(base, shard.outages.affectedUpToHlc()) > 0;
        long settleUpToHlc =
                fullReadMillis != 0 ? RequestId.endedUpToHlc(fullReadMillis) : awaitsProof ? 0 : forgetUpToHlc;
        return new WriteGuards(
                WriteConditions.needsValue(check.write.request()),
                deletesAll(check.write),
                fence != null,
                check.mayHaveTwin(base, route),
                new WriteGuards.Retention(shard.scaled(maxRequests), forgetUpToHlc, settleUpToHlc));
    }

    /** A delete whose condition names a version must not remove a rival that has the same condition. */
    private boolean deletesAll(ClientWrite candidate) {
        WriteRequest request = candidate.request();
        Preconditions conditions = request.options().preconditions();
        return isGuarded
                && request.mutation() instanceof Mutation.Delete
                && (candidate.bucket().siblings() == BucketSettings.Siblings.LWW
                        ? conditions.isEmpty()
                        : request.context() == null && !conditions.namesVersion());
    }
}
