package io.gramme.node.replication.strong;

import io.gramme.node.base.admission.MemoryHold;
import io.gramme.node.base.isolation.Work;
import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.cluster.transport.StrongMessage.Accept;
import io.gramme.node.cluster.transport.StrongMessage.Prepare;
import io.gramme.node.cluster.transport.StrongMessage.Promise;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.StrongCommand;
import io.gramme.node.replication.coordinator.StrongResult;
import io.gramme.node.replication.coordinator.quorum.Route;
import io.gramme.node.replication.strong.ProposalOutcome.Cause;
import io.gramme.node.replication.strong.ProposalOutcome.Decided;
import io.gramme.node.replication.strong.ProposalOutcome.Undecided;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.node.store.causality.Receipt;
import io.gramme.node.store.causality.Receipts;
import io.gramme.node.store.causality.RecordCodec;
import io.gramme.node.store.causality.StrongBallot;
import io.gramme.node.store.causality.StrongState;
import io.gramme.node.store.causality.VersionVector;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.ring.Key;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Proposes the queued requests of one key, one batch at a time. It exists only while the key has requests, and never
 * retries: after any failure it returns all of them, to be routed again. Confined to the shard's event loop.
 *
 * <p>A batch builds on the <em>base</em>: this node's record if that was proposed under the present ballot, and
 * otherwise the highest record of a quorum that has promised the ballot. A batch that changes something is one accept.
 * Any other is confirmed by a vote check, or else rewrites the base under a new position.
 */
final class KeyProposer {
    static final int MAX_BATCH = 64;
    static final int MAX_QUEUED = 1_024;

    private final StrongDependencies dependencies;
    private final Proposer proposer;
    private final Key key;

    /** Counts the key's record while it has requests. */
    final MemoryHold memory;

    private final ArrayDeque<Queued> queue = new ArrayDeque<>();
    private List<Queued> batched = List.of();
    private StrongBallot ballot = StrongBallot.NONE;
    /** The newest record under {@link #ballot}, which may still be in flight; {@code null} until it is known. */
    private @Nullable KeyRecord base;

    private boolean busy;

    private static final class Queued {
        final Proposal proposal;
        final StrongOperation.Job job;
        final Consumer<ProposalOutcome> onOutcome;
        /** Whether the base proved it new while it was queued. The horizon may pass it before it is batched. */
        boolean isNew;

        boolean mayBeApplied;

        @Nullable
        StrongResult result;

        Queued(StrongOperation.Job job, Proposal proposal, Consumer<ProposalOutcome> onOutcome) {
            this.proposal = proposal;
            this.job = job;
            this.onOutcome = onOutcome;
        }

        /** Whether its batch's record holds its result. */
        boolean hasReceipt() {
            return result instanceof StrongResult.Applied
                    || (result instanceof StrongResult.Refused && proposal.repeat());
        }
    }

    KeyProposer(StrongDependencies dependencies, Proposer proposer, Key key, MemoryHold memory) {
        this.memory = memory;
        this.dependencies = dependencies;
        this.proposer = proposer;
        this.key = key;
    }

    void add(StrongOperation.Job job, Proposal proposal, Consumer<ProposalOutcome> onOutcome) {
        if (queue.size() >= MAX_QUEUED) {
            onOutcome.accept(new Undecided(Cause.OVERLOADED, false));
            return;
        }
        Queued added = new Queued(job, proposal, onOutcome);
        queue.add(added);
        markIfNew(added);
        if (!busy) {
            busy = true;
            processNext();
        }
    }

    /** Of two queued attempts of one request, only the first can count as new. */
    private void markIfNew(Queued entry) {
        entry.isNew = base != null
                && entry.proposal.command().isChange()
                && ProposalBatch.isProvenUndecided(entry.proposal, base)
                && findDroppedReceipt(entry, base) == null;
        for (Iterator<Queued> earlier = queue.iterator(); entry.isNew; ) {
            Queued other = earlier.next();
            if (other.equals(entry)) {
                return;
            }
            entry.isNew = other.proposal.fingerprint() != entry.proposal.fingerprint();
        }
    }

    private @Nullable Receipt findDroppedReceipt(Queued entry, KeyRecord baseRecord) {
        return proposer.droppedReceipts().find(key, receiptsOf(baseRecord), entry.proposal);
    }

    private static Receipts receiptsOf(KeyRecord record) {
        return StrongState.of(record).receipts();
    }

    private void processNext() {
        if (queue.isEmpty()) {
            proposer.onIdle(key);
            return;
        }
        Route route = dependencies.shard().route(key);
        StrongBallot ownBallot = route == null ? null : proposer.ballot(route);
        if (route == null || ownBallot == null) {
            fail(Cause.NOT_READY);
        } else if (ownBallot.equals(ballot) && base != null) {
            proposeBatch(route, base);
        } else if (dependencies.acceptor().records().lookup(KeySpace.LIVE, key) instanceof RecordStore.Present present
                && StrongState.of(present.stored().record()).ballot().equals(ownBallot)
                // Without a majority, a prepare fails with a known outcome and an accept with an unknown one.
                && dependencies.owners().hasMajority(route)) {
            setBase(ownBallot, present.stored().record());
            proposeBatch(route, present.stored().record());
        } else {
            prepare(route, ownBallot);
        }
    }

    private void setBase(StrongBallot ownBallot, KeyRecord record) {
        ballot = ownBallot;
        base = record;
        queue.forEach(this::markIfNew);
    }

    private void prepare(Route route, StrongBallot ownBallot) {
        base = null;
        dependencies.metrics().prepared();
        List<Promise> promises = new ArrayList<>();
        new PaxosRound(
                        dependencies,
                        route,
                        new Prepare(route.partition(), route.replicaSetVersion(), ownBallot, key),
                        failure -> {
                            KeyRecord highest = failure == null ? highestRecord(promises) : null;
                            if (highest == null) {
                                fail(failure == null ? Cause.NO_MAJORITY : failure);
                                return;
                            }
                            // A copy may be of a higher ballot than any of these owners has promised, which ends this
                            // one.
                            dependencies
                                    .promises()
                                    .raise(
                                            route.partition(),
                                            StrongState.of(highest).ballot());
                            setBase(ownBallot, highest);
                            if (ownBallot.equals(dependencies.promises().of(route.partition()))) {
                                processNext();
                            } else {
                                fail(Cause.PREEMPTED);
                            }
                        })
                .prepare(promises::add);
    }

    /**
     * Returns the highest record, or {@code null} if one is malformed. A key without one starts above the purge
     * horizon, because it may have had versions and receipts up to there.
     */
    private static @Nullable KeyRecord highestRecord(List<Promise> promises) {
        KeyRecord highest = StrongState.purgedRecord(StrongBallot.NONE, CausalContext.EMPTY);
        long horizon = 0;
        try {
            for (Promise promise : promises) {
                horizon = Math.max(horizon, promise.purgeHorizon());
                if (promise.record().length > 0) {
                    highest = KeyRecord.merge(highest, RecordCodec.decode(promise.record()));
                }
            }
        } catch (MalformedRecordException e) {
            return null;
        }
        CausalContext floor = CausalContext.of(VersionVector.EMPTY, List.of(), Math.max(horizon, highest.hlc()));
        return highest.siblings().isEmpty()
                ? StrongState.purgedRecord(StrongState.of(highest).ballot(), floor)
                : highest;
    }

    private void proposeBatch(Route route, KeyRecord baseRecord) {
        long nowMillis = dependencies.shard().ports.clock().wallMillis();
        boolean clocksCompared = proposer.hasComparedClocks(route);
        long remainingMillis = dependencies.acceptor().millisUntilExpiry(key, baseRecord, nowMillis);
        if (!clocksCompared && remainingMillis <= 0) {
            fail(Cause.NOT_READY);
            return;
        }
        long nowNanos = dependencies.shard().nowNanos();
        List<Queued> deferred = new ArrayList<>();
        List<Queued> withoutRoom = new ArrayList<>();
        batched = new ArrayList<>(Math.min(MAX_BATCH, queue.size()));
        boolean isBlocked = OwnerClient.isBlockedByFullDisks(route);
        while (batched.size() < dependencies.shard().scaled(MAX_BATCH)
                && !queue.isEmpty()
                && !(isBlocked && isNextOfOtherKind())) {
            Queued entry = queue.remove();
            if (nowNanos - entry.job.deadline().dueNanos() >= 0
                    || entry.job.deadline().hasPassed()
                    || (!clocksCompared && entry.proposal.command().ttlMillis() > 0)) {
                deferred.add(entry);
            } else if (hasNoRoomForRefusal(entry.proposal, baseRecord)) {
                withoutRoom.add(entry);
            } else {
                batched.add(entry);
            }
        }
        ProposalBatch batch = attempt(() -> {
            ProposalBatch applied =
                    new ProposalBatch(baseRecord, ballot, dependencies.versionClock(), nowMillis, remainingMillis);
            applied.setQuota(
                    (replaced, left) -> dependencies.shard().quotas.refuses(key.bucket(), () -> replaced, () -> left));
            batched.forEach(entry -> entry.result = apply(applied, entry, baseRecord, nowMillis));
            return applied;
        });
        if (batch == null) {
            fail(Cause.NOT_READY);
        } else if (batch.addsData() && isBlocked) {
            // A vote of this node alone would be completed by a rewrite, which full disks accept.
            refuseNewValues();
        } else if (batch.isChanged()) {
            accept(route, baseRecord, batch);
        } else {
            confirm(route, baseRecord, batch);
        }
        deferred.forEach(entry -> entry.onOutcome.accept(new Undecided(Cause.NOT_READY, false)));
        withoutRoom.forEach(entry -> entry.onOutcome.accept(new Undecided(Cause.BUCKET_FULL, false)));
    }

    /** Full disks refuse a batch as a whole, so new values must not share one with reads, deletes and releases. */
    private boolean isNextOfOtherKind() {
        return !batched.isEmpty() && mayAddData(batched.get(0).proposal) != mayAddData(queue.element().proposal);
    }

    private static boolean mayAddData(Proposal proposal) {
        StrongCommand.Kind kind = proposal.command().kind();
        return kind == StrongCommand.Kind.PUT || kind == StrongCommand.Kind.ADD || kind == StrongCommand.Kind.ACQUIRE;
    }

    /** Fails the batch, and the queued requests that would fail likewise. The others go on. */
    private void refuseNewValues() {
        List<Queued> refused = new ArrayList<>(batched);
        queue.stream().filter(entry -> mayAddData(entry.proposal)).forEach(refused::add);
        queue.removeIf(entry -> mayAddData(entry.proposal));
        batched = List.of();
        processNext();
        refused.forEach(entry -> entry.onOutcome.accept(new Undecided(Cause.DISK_FULL, entry.mayBeApplied)));
    }

    /** The quota would refuse the change, and the receipt of a refused repeat would need a new record. */
    private boolean hasNoRoomForRefusal(Proposal proposal, KeyRecord baseRecord) {
        return proposal.repeat()
                && baseRecord.siblings().isEmpty()
                && mayAddData(proposal)
                && dependencies.shard().quotas.isFullOfTombstones(key.bucket());
    }

    /** Returns {@code null} if a step throws, so that the key's queue can be failed instead of waiting for ever. */
    private <T> @Nullable T attempt(Supplier<T> step) {
        return dependencies.shard().ports.guard().attemptOrNull(Work.REQUEST, key, step);
    }

    private StrongResult apply(ProposalBatch batch, Queued entry, KeyRecord baseRecord, long nowMillis) {
        boolean mayHaveReceipt = entry.proposal.command().isChange() && !entry.isNew;
        Receipt dropped = mayHaveReceipt ? findDroppedReceipt(entry, baseRecord) : null;
        if (dropped != null || (mayHaveReceipt && batch.hasReceipt(entry.proposal))) {
            dependencies.metrics().receiptUsed();
            entry.mayBeApplied = true;
        }
        StrongResult result = dropped != null
                ? batch.resultOf(entry.proposal.command(), dropped)
                : batch.apply(entry.proposal, entry.isNew);
        if (result instanceof StrongResult.OutsideReceiptWindow tooLate
                && !proposer.droppedReceipts().mayHaveMissed(key, receiptsOf(baseRecord), entry.proposal, nowMillis)) {
            return new StrongResult.OutsideReceiptWindow(tooLate.since(), Outcome.NONE);
        }
        return result;
    }

    private void confirm(Route route, KeyRecord baseRecord, ProposalBatch batch) {
        if (batched.stream()
                .allMatch(entry ->
                        entry.result instanceof StrongResult.OutsideReceiptWindow && !entry.proposal.repeat())) {
            // The only copy of a change is not applied, whether or not the base is the latest record.
            finish();
            return;
        }
        proposer.confirm(route, key, baseRecord, failure -> {
            if (failure == null) {
                finish();
            } else if (failure == Cause.PREEMPTED) {
                dependencies.metrics().rewritten();
                accept(route, baseRecord, batch);
            } else {
                fail(failure);
            }
        });
    }

    private void accept(Route route, KeyRecord baseRecord, ProposalBatch batch) {
        KeyRecord record = attempt(batch::buildRecord);
        byte[] encoded = record == null ? null : attempt(() -> RecordCodec.encode(record));
        if (record == null || encoded == null) {
            fail(Cause.NOT_READY);
            return;
        }
        base = record;
        dependencies.metrics().proposed(batched.size());
        Accept accept = new Accept(route.partition(), route.replicaSetVersion(), key, encoded, !batch.addsData());
        PaxosRound round = new PaxosRound(dependencies, route, accept, failure -> {
            if (failure == null) {
                long nowMillis = dependencies.shard().ports.clock().wallMillis();
                proposer.droppedReceipts().onChosen(key, receiptsOf(baseRecord), receiptsOf(record), nowMillis);
                finish();
            } else {
                fail(failure);
            }
        });
        round.accept(record, () -> {
            batched.forEach(entry -> entry.mayBeApplied |= entry.hasReceipt());
            // Not only once it is chosen: a round that fails may still have succeeded, and a copy is never a vote.
            if (route.ring().regions().isMultiRegion()) {
                dependencies.relays().send(route, key, accept.record());
            }
        });
    }

    private void finish() {
        List<Queued> decided = batched;
        batched = List.of();
        for (Queued entry : decided) {
            entry.onOutcome.accept(
                    new Decided(Invariants.checkNotNull(entry.result, "a batched request has a result")));
        }
        processNext();
    }

    private void fail(Cause cause) {
        List<Queued> failed = new ArrayList<>(batched);
        failed.addAll(queue);
        batched = List.of();
        queue.clear();
        proposer.onIdle(key);
        failed.forEach(entry -> entry.onOutcome.accept(new Undecided(cause, entry.mayBeApplied)));
    }
}
