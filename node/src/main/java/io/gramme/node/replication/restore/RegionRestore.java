package io.gramme.node.replication.restore;

import io.gramme.node.base.runtime.ScatterGather;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.membership.OwnerLiveness;
import io.gramme.node.cluster.transport.PurgeMessage.CopyState;
import io.gramme.node.cluster.transport.PurgeMessage.WitnessReport;
import io.gramme.node.cluster.transport.PurgeMessage.WitnessRequest;
import io.gramme.node.replication.purge.LedgerCopier;
import io.gramme.node.replication.restore.RestoredDiskCheck.Check;
import io.gramme.node.replication.restore.Witnesses.Responses;
import io.gramme.ring.Region;
import io.gramme.ring.RegionState;
import io.gramme.ring.Ring;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The steps that a restore adds in a cluster of several regions. Before a partition is checked, it chooses the
 * {@link Witnesses}. If those are in other regions, the partition afterwards stays untrusted until they have pushed it
 * here and their purge ledger has been copied, so that a restored region does not serve the state of its backup.
 *
 * <p>Nothing is saved, because a restart repeats the check. Confined to the shard's event loop.
 */
final class RegionRestore {
    private final ShardTrust.Ports ports;
    private final BiPredicate<Integer, Integer> isAwaited;
    private final BooleanSupplier stopped;
    private final Map<Integer, Witnesses> witnessesByPartition = new HashMap<>();
    /** By partition, the owners in other regions that have accepted the request to push it. */
    private final Map<Integer, Set<Integer>> pushingOwners = new HashMap<>();

    /** @param isAwaited whether the response of a partition's owner is required */
    RegionRestore(ShardTrust.Ports ports, BiPredicate<Integer, Integer> isAwaited, BooleanSupplier stopped) {
        this.ports = ports;
        this.isAwaited = isAwaited;
        this.stopped = stopped;
    }

    /** Returns the partition's witnesses, or {@code null} if it is checked as in a cluster of one region. */
    @Nullable
    Witnesses witnesses(int partition) {
        return witnessesByPartition.get(partition);
    }

    /** Whether the partition must still be pushed here by another region. */
    boolean awaitsPush(int partition) {
        return pushingOwners.containsKey(partition);
    }

    /**
     * Returns the step that chooses a partition's witnesses and adopts their purge horizon.
     *
     * @param isEmpty whether this node has no records of a partition in any key space
     */
    Check chooseWitnessesStep(LedgerCopier ledgers, IntPredicate isEmpty) {
        return (partition, onEnd) -> {
            witnessesByPartition.remove(partition);
            pushingOwners.remove(partition);
            ClusterView view = ports.views().current();
            Ring ring = view.ring();
            if (ring == null || !ring.regions().isMultiRegion()) {
                onEnd.accept(true);
            } else if (!ring.isOwnerOrTarget(partition, view.selfIndex()) && isEmpty.test(partition)) {
                onEnd.accept(true);
            } else {
                new WitnessSelection(ring, partition, ledgers, onEnd).queryLocalOwners();
            }
        };
    }

    private final class WitnessSelection {
        private final Ring ring;
        private final int partition;
        private final LedgerCopier ledgers;
        private final Consumer<Boolean> onEnd;
        private final int self = ports.views().current().selfIndex();
        private final Responses responses;
        private long horizon;

        WitnessSelection(Ring ring, int partition, LedgerCopier ledgers, Consumer<Boolean> onEnd) {
            this.ring = ring;
            this.partition = partition;
            this.ledgers = ledgers;
            this.onEnd = onEnd;
            this.responses = new Responses(
                    ring, partition, new TreeMap<>(), owner -> owner != self && isAwaited.test(partition, owner));
        }

        void queryLocalOwners() {
            query(Arrays.stream(ring.current(partition).toArray()).filter(responses.awaited()), () -> {
                Witnesses local = Witnesses.local(responses);
                if (!responses.isComplete(ring.region())) {
                    onEnd.accept(false);
                } else if (local != null) {
                    select(local);
                } else {
                    query(liveRemoteOwners(ring, partition), () -> select(Witnesses.fromOtherRegions(responses)));
                }
            });
        }

        private void query(IntStream owners, Runnable onDone) {
            requestReports(ring, partition, owners, owner -> false, reports -> {
                reports.forEach((owner, report) -> responses.states().put(owner, report.state()));
                horizon = Math.max(horizon, horizonOf(reports));
                onDone.run();
            });
        }

        private void select(@Nullable Witnesses witnesses) {
            if (witnesses == null) {
                onEnd.accept(false);
                return;
            }
            witnessesByPartition.put(partition, witnesses);
            if (witnesses.remote() && ring.isOwner(partition, self)) {
                pushingOwners.put(partition, new HashSet<>());
            }
            ledgers.adoptHorizon(partition, horizon, () -> onEnd.accept(true));
        }
    }

    /** Returns the step that completes once the other regions have pushed a partition that {@link #awaitsPush}. */
    Check catchUpStep(LedgerCopier ledgers) {
        return (partition, onEnd) -> {
            Set<Integer> accepted = pushingOwners.get(partition);
            Ring ring = ports.views().current().ring();
            if (accepted == null || ring == null) {
                onEnd.accept(false);
                return;
            }
            Consumer<Boolean> finish = done -> onEnd.accept(done && clearIfCurrent(partition, accepted));
            if (!ring.isOwner(partition, ports.views().current().selfIndex())
                    || remoteOwners(ring, partition).allMatch(ring::isLost)) {
                finish.accept(true);
                return;
            }
            requestReports(
                    ring, partition, liveRemoteOwners(ring, partition), owner -> !accepted.contains(owner), reports -> {
                        accepted.addAll(reports.keySet());
                        reports.values().removeIf(report -> report.state() != CopyState.TRUSTED);
                        if (reports.isEmpty() || reports.values().stream().anyMatch(WitnessReport::due)) {
                            finish.accept(false);
                        } else {
                            copyLedgerAndHorizon(
                                            ledgers,
                                            ring,
                                            reports.keySet().iterator().next())
                                    .start(partition, finish);
                        }
                    });
        };
    }

    /** Returns {@code false} if the partition was restored again meanwhile, and is waiting for newer pushes. */
    @SuppressWarnings("ReferenceEquality") // each choice has its own set
    private boolean clearIfCurrent(int partition, Set<Integer> accepted) {
        return pushingOwners.get(partition) == accepted && pushingOwners.remove(partition) != null;
    }

    /** The horizon comes last, so that it covers the entries that the owner drops during the copy. */
    private Check copyLedgerAndHorizon(LedgerCopier ledgers, Ring ring, int owner) {
        Check ledger = (partition, onEnd) -> ledgers.start(partition, owner, onEnd);
        Check horizon =
                (partition, onEnd) -> requestReports(ring, partition, IntStream.of(owner), _ -> false, reports -> {
                    if (reports.isEmpty()) {
                        onEnd.accept(false);
                    } else {
                        ledgers.adoptHorizon(partition, horizonOf(reports), () -> onEnd.accept(true));
                    }
                });
        return Check.inOrder(List.of(ledger, horizon));
    }

    private static long horizonOf(Map<Integer, WitnessReport> reports) {
        return reports.values().stream()
                .mapToLong(WitnessReport::purgeHorizon)
                .max()
                .orElse(0);
    }

    private static IntStream remoteOwners(Ring ring, int partition) {
        return ring.regions().remoteRegions().stream()
                .filter(region -> region.state() != RegionState.FILLING)
                .flatMapToInt((Region region) ->
                        Arrays.stream(region.current(partition).toArray()));
    }

    private IntStream liveRemoteOwners(Ring ring, int partition) {
        return remoteOwners(ring, partition)
                .filter(new OwnerLiveness(ports.views().current(), ring)::isUp);
    }

    /**
     * Requests the owners' reports.
     *
     * @param push whether an owner must mark the partition as due to this region
     * @param onReports receives the reports of the owners that responded, unless the node stops
     */
    private void requestReports(
            Ring ring,
            int partition,
            IntStream owners,
            IntPredicate push,
            Consumer<Map<Integer, WitnessReport>> onReports) {
        Map<Integer, WitnessReport> reports = new TreeMap<>();
        ScatterGather.<Integer, Boolean>queryEach(
                owners.boxed().toList(),
                (owner, done) -> ports.peers()
                        .send(ring, owner, new WitnessRequest(partition, ring.epoch(), push.test(owner)), reply -> {
                            if (reply instanceof WitnessReport report) {
                                reports.put(owner, report);
                            }
                            done.accept(true);
                        }),
                results -> {
                    if (!stopped.getAsBoolean()) {
                        onReports.accept(reports);
                    }
                });
    }
}
