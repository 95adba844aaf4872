package io.gramme.node.replication.rebalance;

import io.gramme.node.cluster.membership.OwnerLiveness;
import io.gramme.node.replication.rebalance.PartitionOwnership.State;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.ReplicaUse;
import io.gramme.ring.Ring;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Cleans up the partitions that this node no longer owns, one at a time. Their records are retired from the live key
 * space immediately, handed off to the new owners, retained for a while, and then deleted. Confined to the shard's
 * event loop.
 *
 * <p>Deleting a copy relies on a majority of the owners having the data, so nothing is deleted while that majority is
 * down. If one of those is given up, this node may hold the only surviving copy. The retired records are then checked
 * for purges and reinstated: a new owner keeps them as the start of its copy, and any other node hands them off again.
 */
final class FormerOwnerCleanup {
    private static final long PAUSE_MILLIS = 1_000;

    private final ShardRebalancePorts ports;
    private final PartitionOwnerships ownerships;
    private final LiveMembers members;
    private final Runnable onDone;
    private final Runnable onUrgent;
    /** By partition, the owners that have received all of this node's retired records. */
    private final Map<Integer, Set<Integer>> pushed = new HashMap<>();

    /** Partitions whose retired data has been checked for purged records before reinstatement. */
    private final Set<Integer> purgeChecked = new HashSet<>();

    private int activePartition = -1;
    /** The round-robin position, so that a partition that keeps failing does not block the others. */
    private int lastPartition = -1;

    private long pauseUntilMillis;

    /**
     * @param onDone called when a partition's role changes because its work is complete
     * @param onUrgent called when the next step should start at once, because requests fail until a move has ended
     */
    FormerOwnerCleanup(
            ShardRebalancePorts ports,
            PartitionOwnerships ownerships,
            LiveMembers members,
            Runnable onDone,
            Runnable onUrgent) {
        this.ports = ports;
        this.ownerships = ownerships;
        this.members = members;
        this.onDone = onDone;
        this.onUrgent = onUrgent;
    }

    /** Starts the next step if none is in progress. Returns whether more work is due soon. */
    boolean advance(TransferStore store) {
        retainAtRiskCopies();
        if (activePartition >= 0 || ports.clock().monotonicMillis() < pauseUntilMillis) {
            return true;
        }
        List<Integer> due = new ArrayList<>();
        ownerships.forEach((partition, ownership) -> {
            if (isDue(partition, ownership)) {
                due.add(partition);
            }
        });
        due.sort(Comparator.comparing(partition -> partition <= lastPartition));
        for (int partition : due) {
            if (activePartition < 0) {
                lastPartition = partition;
                startStep(store, partition, ownerships.of(partition).state());
            }
        }
        return !due.isEmpty();
    }

    /** Retires a partition again if a damaged log has lost the removal of its records from the live key space. */
    void retireStrays(TransferStore store) {
        Ring ring = ownerships.ring();
        if (ring == null || store.records().identity().generation() == 0) {
            return;
        }
        Map<Integer, State> strays = new HashMap<>();
        ownerships.forEach((partition, ownership) -> {
            if (ownership.state() == State.NONE
                    || ownership.state() == State.HANDOFF_PENDING
                    || ownership.state() == State.HANDED_OFF) {
                if (!store.records().storage().isEmpty(KeySpace.LIVE, partition)) {
                    strays.put(partition, State.RETIRING);
                }
            }
        });
        ownerships.overrideStates(strays);
    }

    /** Stops the deletion of copies that the owners may no longer have. */
    private void retainAtRiskCopies() {
        Map<Integer, State> newStates = new HashMap<>();
        ownerships.forEach((partition, ownership) -> {
            if (ownership.state() == State.DROPPING && !members.ownerLiveness().hasMajority(partition)) {
                newStates.put(partition, State.RETIRING);
            } else if (ownership.state() == State.HANDED_OFF
                    && members.ownerLiveness().movesWithoutMajority(partition)) {
                newStates.put(partition, State.REINSTATING);
            }
        });
        newStates.remove(activePartition);
        ownerships.overrideStates(newStates);
    }

    /**
     * Purges do not consult a node that has left the ring, so its records could revive purged keys. The members of a
     * removed region leave as owners, after their push rounds.
     */
    private boolean hasDeparted() {
        return members.ownerLiveness()
                .ring()
                .members()
                .hasDeparted(ports.views().current().self());
    }

    private boolean isDue(int partition, PartitionOwnership ownership) {
        if (ownership.state() == State.HANDOFF_PENDING) {
            return !hasDeparted();
        }
        return ownership.hasUnpushedData()
                || ownership.state() == State.DROPPING
                || (ownership.state() == State.HANDED_OFF && mayDeleteRetired(partition, ownership));
    }

    /**
     * Handed-off data is deleted after the retention period, or immediately if the partition moves back, so that it is
     * not mistaken for current data.
     */
    private boolean mayDeleteRetired(int partition, PartitionOwnership ownership) {
        long ageMillis = ports.clock().wallMillis() - ownership.handedOffMillis();
        boolean due = ageMillis >= ports.retentionMillis()
                || ownerships.position(partition).target();
        return due && members.ownerLiveness().hasUnsuspectedMajority(partition);
    }

    private void startStep(TransferStore store, int partition, State state) {
        LocalSweep.Kind kind = switch (state) {
            case RETIRING -> LocalSweep.Kind.RETIRE;
            case DROPPING -> LocalSweep.Kind.DROP_LIVE;
            case HANDED_OFF -> LocalSweep.Kind.DROP_RETIRED;
            case REINSTATING -> LocalSweep.Kind.REINSTATE;
            default -> null;
        };
        if (!store.trust().allows(partition, ReplicaUse.SEND_RECORDS)) {
            return;
        }
        if (state == State.REINSTATING && !purgeChecked.contains(partition)) {
            checkForPurges(store, partition);
        } else if (kind != null) {
            activePartition = partition;
            LocalSweep.start(
                    ports.pacing(),
                    store.records(),
                    partition,
                    kind,
                    succeeded -> onSweepEnded(partition, state, succeeded));
        } else if (state == State.HANDOFF_PENDING) {
            push(store, partition);
        }
    }

    /** Checks retired data before reinstating it, because this node's ledger has missed the purges since the move. */
    private void checkForPurges(TransferStore store, int partition) {
        activePartition = partition;
        store.trust().checkRetired(store.records(), partition, succeeded -> {
            if (endStep(partition, succeeded)) {
                purgeChecked.add(partition);
            }
        });
    }

    private void onSweepEnded(int partition, State state, boolean succeeded) {
        if (endStep(partition, succeeded) && ownerships.of(partition).state() == state) {
            purgeChecked.remove(partition);
            completeRole(partition);
        }
    }

    /** Ends the step in progress, pauses if it failed, and returns whether it succeeded. */
    private boolean endStep(int partition, boolean succeeded) {
        activePartition = -1;
        if (!succeeded) {
            pauseUntilMillis = ports.clock().monotonicMillis() + PAUSE_MILLIS;
        } else if (members.ownerLiveness().cannotRegainMajority(partition)) {
            onUrgent.run();
        }
        return succeeded;
    }

    /** Pushes the retired records to every live owner, and to at least a majority of the replica set. */
    private void push(TransferStore store, int partition) {
        Set<Integer> pushedTo = pushed.computeIfAbsent(partition, p -> new HashSet<>());
        // The epoch barrier is not renewed after the last move, so it may still list an owner that has died.
        List<RemoteOwner> live = members.liveOwnersOf(partition).stream()
                .filter(owner -> members.ownerLiveness().isUp(owner.node()))
                .toList();
        RemoteOwner next = firstUnpushed(live, pushedTo);
        if (next != null) {
            activePartition = partition;
            FormerOwnerPush.start(next, ports, store.records(), succeeded -> {
                if (endStep(partition, succeeded)) {
                    pushedTo.add(next.node());
                }
            });
        } else if (isMajority(partition, pushedTo)) {
            pushed.remove(partition);
            completeRole(partition);
        } else if (blocksLocalMove(partition, pushedTo)) {
            pushed.remove(partition);
            ownerships.overrideStates(Map.of(partition, State.REINSTATING));
        }
    }

    /**
     * Whether the handoff waits for a majority that only the partition's move back to this node can restore. While all
     * owners are down but may return, there is nothing to copy from, so the handoff keeps waiting.
     */
    private boolean blocksLocalMove(int partition, Set<Integer> pushedTo) {
        OwnerLiveness owners = members.ownerLiveness();
        return ownerships.position(partition).target()
                && owners.cannotRegainMajority(partition)
                && (!pushedTo.isEmpty() || owners.ring().hasOnlyLostOwners(partition));
    }

    private void completeRole(int partition) {
        ownerships.onWorkDone(partition);
        onDone.run();
    }

    private static @Nullable RemoteOwner firstUnpushed(List<RemoteOwner> live, Set<Integer> pushedTo) {
        for (RemoteOwner owner : live) {
            if (!pushedTo.contains(owner.node())) {
                return owner;
            }
        }
        return null;
    }

    private boolean isMajority(int partition, Set<Integer> pushedTo) {
        Ring ring = ports.views().current().ring();
        if (ring == null) {
            return false;
        }
        long pushedOwners =
                pushedTo.stream().filter(node -> ring.isOwner(partition, node)).count();
        return pushedOwners > ring.current(partition).size() / 2;
    }
}
