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
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Cleans up the partitions that this node no longer owns, one at a time. Their records are retired from the live key
 * space immediately, handed off to the new owners, retained for a while, and then deleted. Confined to the shard's
 * event loop.
 *
 * <p>On a tight disk, a move must free space and not use it. The records are then handed off from the live key space and
 * deleted there, and nothing is retained.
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
    private final Map<Source, Pushes> pushes = new HashMap<>();

    /** Partitions whose retired data has been checked for purged records before reinstatement. */
    private final Set<Integer> purgeChecked = new HashSet<>();

    private int activePartition = -1;
    /** The round-robin position, so that a partition that keeps failing does not block the others. */
    private int lastPartition = -1;

    private long pauseUntilMillis;
    private boolean hasDeletedRecords;

    private record Source(int partition, KeySpace space) {}

    /** The owners that have received all records of a source, and those that had no space for some. */
    private record Pushes(Set<Integer> complete, Set<Integer> refused) {}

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
            if (isDue(store, partition, ownership)) {
                due.add(partition);
            }
        });
        if (due.isEmpty()
                && hasDeletedRecords
                && members.ownerLiveness().ring().ownership().movingCount() == 0) {
            hasDeletedRecords = false;
            if (isTight(store)) {
                store.reclaimSpace().run();
            }
        }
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
        pushes.clear();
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
            if (ownership.state() == State.DROPPING && !members.ownerLiveness().hasUnsuspectedMajority(partition)) {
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

    private static boolean isTight(TransferStore store) {
        return store.records().storage().isDiskTight();
    }

    /** Without a majority of the owners, the records must leave the live key space before they can be handed off. */
    private boolean skipsRetirement(TransferStore store, int partition) {
        OwnerLiveness owners = members.ownerLiveness();
        return ownerships.of(partition).state() == State.RETIRING
                && isTight(store)
                && !owners.cannotRegainMajority(partition)
                && !owners.movesWithoutMajority(partition);
    }

    private boolean isDue(TransferStore store, int partition, PartitionOwnership ownership) {
        if (ownership.state() == State.HANDOFF_PENDING || skipsRetirement(store, partition)) {
            return !hasDeparted();
        }
        return ownership.hasUnpushedData()
                || ownership.state() == State.DROPPING
                || (ownership.state() == State.HANDED_OFF && mayDeleteRetired(store, partition, ownership));
    }

    /**
     * Handed-off data is deleted after the retention period, or immediately if the partition moves back, so that it is
     * not mistaken for current data.
     */
    private boolean mayDeleteRetired(TransferStore store, int partition, PartitionOwnership ownership) {
        long ageMillis = ports.clock().wallMillis() - ownership.handedOffMillis();
        boolean due = ageMillis >= ports.retentionMillis()
                || isTight(store)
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
        } else if (skipsRetirement(store, partition)) {
            if (push(store, new Source(partition, KeySpace.LIVE))
                    && members.ownerLiveness().hasUnsuspectedMajority(partition)) {
                sweep(
                        store,
                        partition,
                        LocalSweep.Kind.DROP_LIVE,
                        () -> ownerships.of(partition).state() == State.RETIRING);
            }
        } else if (kind != null) {
            sweep(store, partition, kind, () -> !skipsRetirement(store, partition));
        } else if (state == State.HANDOFF_PENDING) {
            handOff(store, new Source(partition, KeySpace.RETIRED));
        }
    }

    private void sweep(TransferStore store, int partition, LocalSweep.Kind kind, BooleanSupplier mayContinue) {
        State state = ownerships.of(partition).state();
        activePartition = partition;
        Consumer<Boolean> onEnd = succeeded -> {
            if (endStep(partition, succeeded) && ownerships.of(partition).state() == state) {
                hasDeletedRecords = true;
                purgeChecked.remove(partition);
                completeRole(partition);
            }
        };
        new LocalSweep(ports.pacing(), store.records(), partition, kind, onEnd)
                .startWhile(() -> mayContinue.getAsBoolean()
                        && (kind.keepsRecords() || members.ownerLiveness().hasUnsuspectedMajority(partition)));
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

    private void handOff(TransferStore store, Source source) {
        int partition = source.partition;
        if (push(store, source)) {
            completeRole(partition);
        } else if (activePartition < 0 && blocksLocalMove(partition, pushesOf(source).complete)) {
            ownerships.overrideStates(Map.of(partition, State.REINSTATING));
        }
    }

    private Pushes pushesOf(Source source) {
        return pushes.computeIfAbsent(source, _ -> new Pushes(new HashSet<>(), new HashSet<>()));
    }

    /** Starts the next push, or returns whether every live owner has had one and a majority has all records. */
    private boolean push(TransferStore store, Source source) {
        int partition = source.partition;
        Pushes done = pushesOf(source);
        // The epoch barrier is not renewed after the last move, so it may still list an owner that has died.
        RemoteOwner next = members.liveOwnersOf(partition).stream()
                .filter(owner -> members.ownerLiveness().isUp(owner.node()))
                .filter(owner -> !done.complete.contains(owner.node()) && !done.refused.contains(owner.node()))
                .findFirst()
                .orElse(null);
        if (next == null) {
            boolean isMajority = isMajority(partition, done.complete);
            if (!isMajority) {
                done.refused.clear();
            }
            return isMajority;
        }
        activePartition = partition;
        Consumer<FormerOwnerPush.Result> onEnd = result -> {
            endStep(partition, result == FormerOwnerPush.Result.COMPLETE);
            if (result != FormerOwnerPush.Result.FAILED) {
                (result == FormerOwnerPush.Result.COMPLETE ? done.complete : done.refused).add(next.node());
            }
        };
        new FormerOwnerPush(next, store.records(), source.space, onEnd).offerNextBatch();
        return false;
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
        pushes.keySet().removeIf(source -> source.partition == partition);
        ownerships.onWorkDone(partition);
        onDone.run();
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
