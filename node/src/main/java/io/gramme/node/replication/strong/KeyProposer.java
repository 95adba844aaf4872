package io.gramme.node.replication.strong;

import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.cluster.transport.StrongMessage.Accept;
import io.gramme.node.cluster.transport.StrongMessage.Prepare;
import io.gramme.node.cluster.transport.StrongMessage.Promise;
import io.gramme.node.replication.coordinator.StrongResult;
import io.gramme.node.replication.coordinator.quorum.Route;
import io.gramme.node.replication.strong.Verdict.Decided;
import io.gramme.node.replication.strong.Verdict.Obstacle;
import io.gramme.node.replication.strong.Verdict.Undecided;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.node.store.causality.RecordCodec;
import io.gramme.node.store.causality.StrongBallot;
import io.gramme.node.store.causality.StrongState;
import io.gramme.node.store.causality.VersionVector;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.Space;
import io.gramme.ring.Key;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Has the queued requests of one key chosen, one batch at a time. It exists only while the key has requests, and never
 * retries: after any failure it returns all of them, to be routed again. Confined to the shard's event loop.
 *
 * <p>A batch builds on the <em>base</em>: this node's record if that was proposed under the present ballot, and otherwise
 * the highest record of a quorum that has promised the ballot. A batch that changes something is one accept. Any other is
 * confirmed by a peek, or else rewrites the base under a new position.
 */
final class KeyProposer {
    static final int MAX_BATCH = 64;
    static final int MAX_QUEUED = 1_024;

    private final Parts parts;
    private final Proposer proposer;
    private final Key key;
    private final ArrayDeque<Queued> queue = new ArrayDeque<>();
    private List<Queued> batched = List.of();
    private StrongBallot ballot = StrongBallot.NONE;
    /** The newest record under {@link #ballot}, which may still be in flight; {@code null} until it is known. */
    private @Nullable KeyRecord base;

    private boolean busy;

    private static final class Queued {
        final Proposal proposal;
        final long deadlineNanos;
        final Consumer<Verdict> onVerdict;
        /** Whether the base proved it new while it was queued. The horizon may pass it before its turn. */
        boolean isNew;

        boolean open;

        @Nullable
        StrongResult result;

        Queued(Proposal proposal, long deadlineNanos, Consumer<Verdict> onVerdict) {
            this.proposal = proposal;
            this.deadlineNanos = deadlineNanos;
            this.onVerdict = onVerdict;
        }

        /** Whether its batch's record holds its result. */
        boolean hasReceipt() {
            return result instanceof StrongResult.Applied
                    || (result instanceof StrongResult.Refused && proposal.repeat());
        }
    }

    KeyProposer(Parts parts, Proposer proposer, Key key) {
        this.parts = parts;
        this.proposer = proposer;
        this.key = key;
    }

    void add(Proposal proposal, long deadlineNanos, Consumer<Verdict> onVerdict) {
        if (queue.size() >= MAX_QUEUED) {
            onVerdict.accept(new Undecided(Obstacle.OVERLOADED, false));
            return;
        }
        Queued added = new Queued(proposal, deadlineNanos, onVerdict);
        queue.add(added);
        markIfNew(added);
        if (!busy) {
            busy = true;
            next();
        }
    }

    /** Of two queued attempts of one request, only the first can count as new. */
    private void markIfNew(Queued entry) {
        entry.isNew = base != null && entry.proposal.command().isChange() && Batch.isNew(entry.proposal, base);
        for (Iterator<Queued> earlier = queue.iterator(); entry.isNew; ) {
            Queued other = earlier.next();
            if (other.equals(entry)) {
                return;
            }
            entry.isNew = other.proposal.fingerprint() != entry.proposal.fingerprint();
        }
    }

    private void next() {
        if (queue.isEmpty()) {
            proposer.onIdle(key);
            return;
        }
        Route route = parts.shard().route(key);
        StrongBallot own = route == null ? null : proposer.ballot(route);
        if (route == null || own == null) {
            fail(Obstacle.NOT_READY);
        } else if (own.equals(ballot) && base != null) {
            decide(route, base);
        } else if (parts.acceptor().records().lookup(Space.LIVE, key) instanceof RecordStore.Held held
                && StrongState.of(held.stored().record()).ballot().equals(own)
                // Without a majority, a prepare fails with a known outcome and an accept with an unknown one.
                && parts.owners().haveMajority(route)) {
            onBase(own, held.stored().record());
            decide(route, held.stored().record());
        } else {
            prepare(route, own);
        }
    }

    private void onBase(StrongBallot own, KeyRecord record) {
        ballot = own;
        base = record;
        queue.forEach(this::markIfNew);
    }

    private void prepare(Route route, StrongBallot own) {
        base = null;
        parts.metrics().prepared();
        List<Promise> promises = new ArrayList<>();
        new Round(parts, route, new Prepare(route.partition(), route.setVersion(), own, key), failure -> {
                    KeyRecord highest = failure == null ? highest(promises) : null;
                    if (highest == null) {
                        fail(failure == null ? Obstacle.NO_MAJORITY : failure);
                        return;
                    }
                    // A copy may be of a higher ballot than any of these owners has promised, which ends this one.
                    parts.promises()
                            .raise(route.partition(), StrongState.of(highest).ballot());
                    onBase(own, highest);
                    if (own.equals(parts.promises().of(route.partition()))) {
                        next();
                    } else {
                        fail(Obstacle.OUTBID);
                    }
                })
                .prepare(promises::add);
    }

    /**
     * Returns the highest record, or {@code null} if one is malformed. A key without one starts above the purge horizon,
     * because it may have had versions and receipts up to there.
     */
    private static @Nullable KeyRecord highest(List<Promise> promises) {
        KeyRecord highest = StrongState.purged(StrongBallot.NONE, CausalContext.EMPTY);
        long horizon = 0;
        try {
            for (Promise promise : promises) {
                horizon = Math.max(horizon, promise.horizon());
                if (promise.record().length > 0) {
                    highest = KeyRecord.merge(highest, RecordCodec.decode(promise.record()));
                }
            }
        } catch (MalformedRecordException malformed) {
            return null;
        }
        CausalContext floor = CausalContext.of(VersionVector.EMPTY, List.of(), Math.max(horizon, highest.hlc()));
        return highest.siblings().isEmpty()
                ? StrongState.purged(StrongState.of(highest).ballot(), floor)
                : highest;
    }

    private void decide(Route route, KeyRecord from) {
        long nowMillis = parts.shard().ports.clock().wallMillis();
        boolean clockKnown = proposer.hasComparedClocks(route);
        long remainingMillis = parts.acceptor().remainingMillis(key, from, nowMillis);
        if (!clockKnown && remainingMillis <= 0) {
            fail(Obstacle.NOT_READY);
            return;
        }
        Batch batch = new Batch(from, ballot, parts.versions(), nowMillis, remainingMillis);
        long nowNanos = parts.shard().nowNanos();
        List<Queued> left = new ArrayList<>();
        batched = new ArrayList<>(Math.min(MAX_BATCH, queue.size()));
        while (batched.size() < MAX_BATCH && !queue.isEmpty()) {
            Queued entry = queue.remove();
            if (nowNanos - entry.deadlineNanos >= 0
                    || (!clockKnown && entry.proposal.command().ttlMillis() > 0)) {
                left.add(entry);
            } else {
                batched.add(entry);
                apply(batch, entry);
            }
        }
        if (batch.addsData() && Owners.lackDiskSpace(route)) {
            // A vote of this node alone would be completed by a rewrite, which full disks accept.
            fail(Obstacle.DISK_FULL);
        } else if (batch.isChanged()) {
            accept(route, batch);
        } else {
            confirm(route, from, batch);
        }
        left.forEach(entry -> entry.onVerdict.accept(new Undecided(Obstacle.NOT_READY, false)));
    }

    private void apply(Batch batch, Queued entry) {
        boolean change = entry.proposal.command().isChange();
        if (change && !entry.isNew && batch.hasReceipt(entry.proposal)) {
            parts.metrics().receiptUsed();
            entry.open = true;
        }
        entry.result = batch.apply(entry.proposal, entry.isNew);
    }

    private void confirm(Route route, KeyRecord from, Batch batch) {
        if (batched.stream().allMatch(entry -> entry.result instanceof StrongResult.TooLate)) {
            // That result says nothing about the key's value.
            finish();
            return;
        }
        proposer.confirm(route, key, from, failure -> {
            if (failure == null) {
                finish();
            } else if (failure == Obstacle.OUTBID) {
                parts.metrics().rewritten();
                accept(route, batch);
            } else {
                fail(failure);
            }
        });
    }

    private void accept(Route route, Batch batch) {
        KeyRecord record = batch.record();
        base = record;
        parts.metrics().proposed(batched.size());
        Accept accept =
                new Accept(route.partition(), route.setVersion(), key, RecordCodec.encode(record), !batch.addsData());
        Round round = new Round(parts, route, accept, failure -> {
            if (failure == null) {
                finish();
            } else {
                fail(failure);
            }
        });
        round.accept(record, () -> {
            batched.forEach(entry -> entry.open |= entry.hasReceipt());
            // Not only once it is chosen: a round that fails may still have succeeded, and a copy is never a vote.
            if (route.ring().regions().isSeveral()) {
                parts.relays().send(route, key, accept.record());
            }
        });
    }

    private void finish() {
        List<Queued> done = batched;
        batched = List.of();
        for (Queued entry : done) {
            entry.onVerdict.accept(new Decided(Invariants.present(entry.result, "a batched request has a result")));
        }
        next();
    }

    private void fail(Obstacle obstacle) {
        List<Queued> failed = new ArrayList<>(batched);
        failed.addAll(queue);
        batched = List.of();
        queue.clear();
        proposer.onIdle(key);
        failed.forEach(entry -> entry.onVerdict.accept(new Undecided(obstacle, entry.open)));
    }
}
