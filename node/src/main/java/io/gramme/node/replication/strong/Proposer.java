package io.gramme.node.replication.strong;

import io.gramme.node.base.admission.MemoryHold;
import io.gramme.node.cluster.transport.StrongMessage.VoteCheck;
import io.gramme.node.replication.coordinator.quorum.Route;
import io.gramme.node.replication.strong.ProposalOutcome.Cause;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.StrongBallot;
import io.gramme.node.store.causality.StrongState;
import io.gramme.ring.Key;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * This node's ballots in a shard's partitions, and the keys for which it is proposing. A ballot ends with the process,
 * with the replica sets, and as soon as a higher one is seen anywhere. Confined to the shard's event loop.
 */
final class Proposer {
    private final StrongDependencies dependencies;
    private final Map<Integer, StrongBallot> ballots = new HashMap<>();
    private final Map<Key, KeyProposer> keyProposers = new HashMap<>();
    private final DroppedReceipts droppedReceipts;

    Proposer(StrongDependencies dependencies) {
        this.dependencies = dependencies;
        this.droppedReceipts = new DroppedReceipts(dependencies.shard().scaled(DroppedReceipts.MAX_RECEIPTS));
    }

    /** @param onOutcome called once, possibly within this call */
    void propose(StrongOperation.Job job, Proposal proposal, Consumer<ProposalOutcome> onOutcome) {
        KeyProposer keyProposer = keyProposers.get(job.key());
        if (keyProposer == null) {
            MemoryHold memory = dependencies.shard().recordMemory.tryHoldForProposer(job.key());
            if (memory == null) {
                onOutcome.accept(new ProposalOutcome.Undecided(Cause.OVERLOADED, false));
                return;
            }
            keyProposer = new KeyProposer(dependencies, this, job.key(), memory);
            keyProposers.put(job.key(), keyProposer);
        }
        keyProposer.add(job, proposal, onOutcome);
    }

    DroppedReceipts droppedReceipts() {
        return droppedReceipts;
    }

    boolean isBusy(Key key) {
        return keyProposers.containsKey(key);
    }

    void onIdle(Key key) {
        KeyProposer idle = keyProposers.remove(key);
        if (idle != null) {
            idle.memory.release();
        }
    }

    /** Only a current owner that votes may propose, because a rejoin looks for ballots there. */
    boolean mayPropose(Route route) {
        return route.ring().isOwner(route.partition(), route.view().selfIndex())
                && dependencies.acceptor().mayVote(route.partition());
    }

    /** Returns this node's ballot, which is new if the last one has ended; {@code null} if it cannot have one now. */
    @Nullable
    StrongBallot ballot(Route route) {
        int partition = route.partition();
        StrongBallot promised = dependencies.promises().of(partition);
        long replicaSets = StrongAcceptor.replicaSetsId(route.ring(), partition);
        if (!mayPropose(route) || promised.replicaSetsId() > replicaSets) {
            return null;
        } else if (promised.replicaSetsId() == replicaSets && promised.equals(ballots.get(partition))) {
            return promised;
        }
        StrongBallot next = promised.next(
                replicaSets,
                route.view().selfIndex(),
                dependencies.shard().ports.randomness().nextLong());
        ballots.put(partition, next);
        dependencies.promises().raise(partition, next);
        dependencies.metrics().ballotStarted();
        return next;
    }

    /** Whether this node's time is good enough to begin and end lifetimes. */
    boolean hasComparedClocks(Route route) {
        return dependencies.shard().ports.peerClockMillis().getAsLong() >= 0
                || route.ring().current(route.partition()).size() == 1;
    }

    /**
     * Confirms that a record is the latest chosen one: a quorum has voted for it under the present replica sets, and
     * holds nothing newer. A record without a version is confirmed if a quorum holds none.
     *
     * @param onEnd called once: with {@code null} if it is confirmed, and with {@code PREEMPTED} if it needs a rewrite
     */
    void confirm(Route route, Key key, KeyRecord record, Consumer<@Nullable Cause> onEnd) {
        boolean absent = record.siblings().isEmpty();
        if (!absent
                && StrongState.of(record).ballot().replicaSetsId()
                        != StrongAcceptor.replicaSetsId(route.ring(), route.partition())) {
            onEnd.accept(Cause.PREEMPTED);
            return;
        }
        long versionHash =
                absent ? VoteCheck.NO_RECORD : dependencies.acceptor().records().versionHash(record);
        new PaxosRound(
                        dependencies,
                        route,
                        new VoteCheck(route.partition(), route.replicaSetVersion(), key, versionHash),
                        onEnd)
                .checkVotes();
    }
}
