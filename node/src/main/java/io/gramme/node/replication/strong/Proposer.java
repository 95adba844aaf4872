package io.gramme.node.replication.strong;

import io.gramme.node.cluster.transport.StrongMessage.Peek;
import io.gramme.node.replication.coordinator.quorum.Route;
import io.gramme.node.replication.strong.Verdict.Obstacle;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.StrongBallot;
import io.gramme.node.store.causality.StrongState;
import io.gramme.ring.Key;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * This node's ballots in a shard's partitions, and the keys for which it is proposing. A ballot ends with the process, with
 * the replica sets, and as soon as a higher one is seen anywhere. Confined to the shard's event loop.
 */
final class Proposer {
    private final Parts parts;
    private final Map<Integer, StrongBallot> ballots = new HashMap<>();
    private final Map<Key, KeyProposer> keys = new HashMap<>();

    Proposer(Parts parts) {
        this.parts = parts;
    }

    /** @param onVerdict called once, possibly within this call */
    void propose(Key key, Proposal proposal, long deadlineNanos, Consumer<Verdict> onVerdict) {
        keys.computeIfAbsent(key, each -> new KeyProposer(parts, this, each)).add(proposal, deadlineNanos, onVerdict);
    }

    boolean isBusy(Key key) {
        return keys.containsKey(key);
    }

    void onIdle(Key key) {
        keys.remove(key);
    }

    /** Only a current owner that votes may propose, because a rejoin looks for ballots there. */
    boolean mayPropose(Route route) {
        return route.ring().isOwner(route.partition(), route.view().selfIndex())
                && parts.acceptor().votes(route.partition());
    }

    /** Returns this node's ballot, which is new if the last one has ended; {@code null} if it cannot have one now. */
    @Nullable
    StrongBallot ballot(Route route) {
        int partition = route.partition();
        StrongBallot promised = parts.promises().of(partition);
        long replicaSets = StrongAcceptor.replicaSets(route.ring(), partition);
        if (!mayPropose(route) || promised.replicaSets() > replicaSets) {
            return null;
        } else if (promised.replicaSets() == replicaSets && promised.equals(ballots.get(partition))) {
            return promised;
        }
        StrongBallot next = promised.next(
                replicaSets,
                route.view().selfIndex(),
                parts.shard().ports.randomness().nextLong());
        ballots.put(partition, next);
        parts.promises().raise(partition, next);
        parts.metrics().ballotStarted();
        return next;
    }

    /** Whether this node's time is good enough to begin and end lifetimes. */
    boolean hasComparedClocks(Route route) {
        return parts.shard().ports.peersMillis().getAsLong() >= 0
                || route.ring().current(route.partition()).size() == 1;
    }

    /**
     * Confirms that a record is the latest chosen one: a quorum has voted for it under the present replica sets, and holds
     * nothing newer. A record without a version is confirmed if a quorum holds none.
     *
     * @param onEnd called once: with {@code null} if it is confirmed, and with {@code OUTBID} if it needs a rewrite
     */
    void confirm(Route route, Key key, KeyRecord record, Consumer<@Nullable Obstacle> onEnd) {
        boolean absent = record.siblings().isEmpty();
        if (!absent
                && StrongState.of(record).ballot().replicaSets()
                        != StrongAcceptor.replicaSets(route.ring(), route.partition())) {
            onEnd.accept(Obstacle.OUTBID);
            return;
        }
        long versionHash = absent ? Peek.NOTHING : parts.acceptor().records().versionHash(record);
        new Round(parts, route, new Peek(route.partition(), route.setVersion(), key, versionHash), onEnd).peek();
    }
}
