package io.gramme.node.replication.rebalance;

import io.gramme.node.replication.rebalance.PartitionRole.State;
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
 */
final class FormerOwnerCleanup {
    private static final long PAUSE_MILLIS = 1_000;

    private final ShardRebalancePorts ports;
    private final PartitionRoles roles;
    private final LiveMembers members;
    private final Runnable onDone;
    /** By partition, the owners that have received all of this node's retired records. */
    private final Map<Integer, Set<Integer>> pushed = new HashMap<>();

    /** Partitions whose retired data has been checked for purged records before reinstatement. */
    private final Set<Integer> reviewed = new HashSet<>();

    private int working = -1;
    /** The round-robin position, so that a partition that keeps failing does not block the others. */
    private int last = -1;

    private long restUntilMillis;

    /** @param onDone called when a partition's role changes because its work is complete */
    FormerOwnerCleanup(ShardRebalancePorts ports, PartitionRoles roles, LiveMembers members, Runnable onDone) {
        this.ports = ports;
        this.roles = roles;
        this.members = members;
        this.onDone = onDone;
    }

    /** Starts the next step if none is in progress. Returns whether more work is due soon. */
    boolean turn(TransferStore store) {
        if (working >= 0 || ports.clock().monotonicMillis() < restUntilMillis) {
            return true;
        }
        List<Integer> due = new ArrayList<>();
        roles.forEach((partition, role) -> {
            if (isDue(partition, role)) {
                due.add(partition);
            }
        });
        due.sort(Comparator.comparing(partition -> partition <= last));
        for (int partition : due) {
            if (working < 0) {
                last = partition;
                work(store, partition, roles.of(partition).state());
            }
        }
        return !due.isEmpty();
    }

    private boolean isDue(int partition, PartitionRole role) {
        return role.isUnsettled()
                || role.state() == State.DROPPING
                || (role.state() == State.HANDED_OFF && isOver(partition, role));
    }

    /**
     * Handed-off data is deleted after the retention period, or immediately if the partition moves back, so that it is
     * not mistaken for current data.
     */
    private boolean isOver(int partition, PartitionRole role) {
        long age = ports.clock().wallMillis() - role.sinceMillis();
        return age >= ports.cleanupMillis() || roles.standing(partition).target();
    }

    private void work(TransferStore store, int partition, State state) {
        LocalSweep.Kind kind = switch (state) {
            case RETIRING -> LocalSweep.Kind.RETIRE;
            case DROPPING -> LocalSweep.Kind.DROP_LIVE;
            case HANDED_OFF -> LocalSweep.Kind.DROP_RETIRED;
            case REINSTATING -> LocalSweep.Kind.REINSTATE;
            default -> null;
        };
        if (store.trust().holdsBack(partition)) {
            restUntilMillis = ports.clock().monotonicMillis() + PAUSE_MILLIS;
        } else if (state == State.REINSTATING && !reviewed.contains(partition)) {
            review(store, partition);
        } else if (kind != null) {
            working = partition;
            LocalSweep.start(ports.pacing(), store.records(), partition, kind, done -> ended(partition, state, done));
        } else if (state == State.HANDOFF_PENDING) {
            push(store, partition);
        }
    }

    /** Checks retired data before reinstating it, because this node's ledger has missed the purges since the move. */
    private void review(TransferStore store, int partition) {
        working = partition;
        store.trust().checkRetired(store.records(), partition, done -> {
            working = -1;
            if (done) {
                reviewed.add(partition);
            } else {
                restUntilMillis = ports.clock().monotonicMillis() + PAUSE_MILLIS;
            }
        });
    }

    private void ended(int partition, State state, boolean done) {
        working = -1;
        if (!done) {
            restUntilMillis = ports.clock().monotonicMillis() + PAUSE_MILLIS;
        } else if (roles.of(partition).state() == state) {
            reviewed.remove(partition);
            done(partition);
        }
    }

    /** Pushes the retired records to every live owner, and to at least a majority of the replica set. */
    private void push(TransferStore store, int partition) {
        Set<Integer> have = pushed.computeIfAbsent(partition, p -> new HashSet<>());
        List<RemoteOwner> live = members.ownersOf(partition);
        RemoteOwner next = firstWithout(live, have);
        if (next != null) {
            working = partition;
            FormerOwnerPush.start(next, ports, store.records(), done -> {
                working = -1;
                if (done) {
                    have.add(next.node());
                } else {
                    restUntilMillis = ports.clock().monotonicMillis() + PAUSE_MILLIS;
                }
            });
        } else if (isMajority(partition, have)) {
            pushed.remove(partition);
            done(partition);
        } else {
            restUntilMillis = ports.clock().monotonicMillis() + PAUSE_MILLIS;
        }
    }

    private void done(int partition) {
        roles.done(partition);
        onDone.run();
    }

    private static @Nullable RemoteOwner firstWithout(List<RemoteOwner> live, Set<Integer> have) {
        for (RemoteOwner owner : live) {
            if (!have.contains(owner.node())) {
                return owner;
            }
        }
        return null;
    }

    private boolean isMajority(int partition, Set<Integer> have) {
        Ring ring = ports.views().current().ring();
        if (ring == null) {
            return false;
        }
        long holding =
                have.stream().filter(node -> ring.isOwner(partition, node)).count();
        return holding > ring.current(partition).size() / 2;
    }
}
