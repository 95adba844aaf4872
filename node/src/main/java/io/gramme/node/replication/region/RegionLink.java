package io.gramme.node.replication.region;

import io.gramme.node.base.metrics.RegionMetrics.RelayOutcome;
import io.gramme.node.base.metrics.RegionMetrics.Traffic;
import io.gramme.node.base.runtime.ScatterGather;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.membership.OwnerLiveness;
import io.gramme.node.cluster.membership.OwnerLoss;
import io.gramme.node.cluster.transport.RoundMessage.Lag;
import io.gramme.node.cluster.transport.RoundMessage.MarkDue;
import io.gramme.node.replication.coordinator.relay.RelayLog;
import io.gramme.node.replication.region.Backlog.Result;
import io.gramme.node.replication.region.PushRound.EndReason;
import io.gramme.node.replication.repair.PartitionContents;
import io.gramme.ring.Member;
import io.gramme.ring.Region;
import io.gramme.ring.Ring;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One shard's replication to one other region: its pending relays, its due partitions, and the rounds that push
 * them. Confined to the shard's event loop.
 *
 * <p>Only owners push. A fallback or former owner with a due partition first delivers its records to the owners, and
 * then hands the mark over to them.
 */
final class RegionLink {
    /** How long a gateway that did not respond is skipped. */
    private static final long AVOID_MILLIS = 5_000;
    /** Lets the other owners see the same members return, so that all choose the same gateway. */
    private static final long RETURN_DELAY_MILLIS = 2_000;
    /** Applies while a member is still down here, because the other owners may have seen it return. */
    private static final long PARTIAL_RETURN_DELAY_MILLIS = 5_000;

    final Backlog backlog;
    private final int region;
    private final Dependencies shared;
    private final RegionPorts ports;
    private final BatchSize batchSize;
    private final Set<Relay> pendingRelays = new LinkedHashSet<>();
    private final Map<Integer, Long> avoidedUntilMillis = new HashMap<>();
    private final Map<Integer, PushRound> rounds = new TreeMap<>();
    private @Nullable PartitionContents contents;
    private List<Integer> abandoned = List.of();
    private int running;

    /** What all links of a shard share. */
    record Dependencies(RegionPorts ports, ShardServices services, ShardRegions.Settings settings, Throttle throttle) {}

    RegionLink(int region, Dependencies shared, int[] partitions) {
        this.region = region;
        this.shared = shared;
        this.ports = shared.ports;
        this.batchSize = new BatchSize(shared.settings.bytesPerSecond(), shared.settings.rounds());
        long intervalMillis = shared.settings.intervalMillis();
        this.backlog = new Backlog(
                partitions,
                () -> (long) (intervalMillis * (0.5 + 0.3 * ports.randomness().nextDouble())),
                ports.nowMillis());
    }

    /** Cancels the running rounds, and uses these records from now on; {@code null} starts no more. */
    void setContents(@Nullable PartitionContents newContents) {
        contents = newContents;
        List.copyOf(rounds.values()).forEach(round -> round.end(EndReason.POSTPONED));
    }

    RelayLog.Entry onRelay(int partition) {
        Relay relay = new Relay(partition, ports.nowMillis());
        pendingRelays.add(relay);
        return relay;
    }

    private final class Relay implements RelayLog.Entry {
        private final int partition;
        private final long sentMillis;

        Relay(int partition, long sentMillis) {
            this.partition = partition;
            this.sentMillis = sentMillis;
        }

        @Override
        public void onTransmitted(int bytes) {
            ports.metrics().transferred(Traffic.RELAY, bytes);
        }

        @Override
        public void onAcknowledged() {
            pendingRelays.remove(this);
            ports.metrics().relayed(RelayOutcome.STORED);
        }

        @Override
        public void onMissed(RelayLog.Miss reason) {
            pendingRelays.remove(this);
            backlog.mark(partition, sentMillis);
            ports.metrics().relayed(RelayOutcome.MISSED);
        }
    }

    boolean hasPendingRelays() {
        return !pendingRelays.isEmpty();
    }

    Lag lag() {
        long oldestMillis = pendingRelays.isEmpty()
                ? Backlog.NONE
                : pendingRelays.iterator().next().sentMillis;
        return backlog.lag(region, oldestMillis, ports.nowMillis());
    }

    /** Ends the backoffs when a member of the region has returned. */
    void onMemberReturned(boolean isAnotherDown) {
        avoidedUntilMillis.clear();
        backlog.endBackoffsAt(ports.nowMillis() + (isAnotherDown ? PARTIAL_RETURN_DELAY_MILLIS : RETURN_DELAY_MILLIS));
    }

    /**
     * Marks the partitions when the region has abandoned another member. Where it has lost a write quorum, a write of
     * any age may be missing.
     */
    void markForLostOwners(OwnerLiveness liveness, IntStream owned) {
        OwnerLoss loss = new OwnerLoss(liveness, shared.settings.writeQuorum());
        Region remote = liveness.ring().regions().byId(region);
        List<Integer> before = abandoned;
        abandoned = liveness.ring().members().inRegion(region).stream()
                .map(Member::index)
                .filter(loss::isAbandoned)
                .toList();
        if (remote == null || before.containsAll(abandoned)) {
            return;
        }
        setContents(contents);
        owned.forEach(partition -> {
            backlog.mark(partition, ports.nowMillis());
            if (loss.needsRefill(remote, partition)) {
                backlog.markNeverPushed(partition);
            }
        });
    }

    /** Starts rounds and handovers until the limit is reached or none is possible. */
    void startRounds() {
        ClusterView view = ports.views().current();
        Ring ring = ShardRegions.multiRegionRing(view);
        PartitionContents openContents = contents;
        if (ring == null || openContents == null) {
            return;
        }
        IntPredicate owned = partition -> ring.isOwner(partition, view.selfIndex());
        backlog.markNewlyTrusted(
                partition -> !owned.test(partition) || shared.services.isTrusted(partition), ports.nowMillis());
        while (running < shared.settings.rounds()) {
            int partition = backlog.nextPartition(
                    ports.nowMillis(),
                    candidate ->
                            owned.test(candidate) ? canPush(view, ring, candidate) : canHandOver(view, ring, candidate),
                    periodicCandidate -> isFirstOwner(view, ring, periodicCandidate));
            if (partition < 0) {
                return;
            }
            running++;
            long sinceMillis = backlog.startRound(partition);
            if (owned.test(partition)) {
                push(ring, openContents, partition);
            } else {
                handOver(view, ring, partition, sinceMillis);
            }
        }
    }

    private static boolean isFirstOwner(ClusterView view, Ring ring, int partition) {
        return Arrays.stream(ring.current(partition).toArray())
                        .filter(new OwnerLiveness(view, ring)::isUp)
                        .findFirst()
                        .orElse(ClusterView.NOT_JOINED)
                == view.selfIndex();
    }

    private boolean mayPush(int partition) {
        return shared.services.isChecked(partition);
    }

    private boolean canPush(ClusterView view, Ring ring, int partition) {
        return mayPush(partition) && chooseGateway(view, ring, partition) != null;
    }

    /** Returns the first owner that is up, or a later one if earlier rounds were refused. */
    private @Nullable Member chooseGateway(ClusterView view, Ring ring, int partition) {
        Region remote = ring.regions().byId(region);
        if (remote == null) {
            return null;
        }
        long nowMillis = ports.nowMillis();
        int[] usable = Arrays.stream(remote.current(partition).toArray())
                .filter(owner ->
                        !ring.isLost(owner) && !view.peer(owner).liveness().isDeadOrLeft())
                .filter(owner -> avoidedUntilMillis.getOrDefault(owner, nowMillis) <= nowMillis)
                .toArray();
        return usable.length == 0 ? null : ring.member(usable[backlog.failures(partition) % usable.length]);
    }

    private void push(Ring ring, PartitionContents openContents, int partition) {
        Member gateway = chooseGateway(ports.views().current(), ring, partition);
        if (gateway == null) {
            onRoundEnded(partition, Result.POSTPONED);
            return;
        }
        boolean trusted = shared.services.isTrusted(partition);
        PushRound round = new PushRound(
                new PushRound.Dependencies(ports, openContents, shared.throttle, batchSize, this::mayPush),
                new PushRound.Parameters(partition, gateway, ring.epoch()),
                endReason -> {
                    rounds.remove(partition);
                    if (endReason == EndReason.UNREACHABLE) {
                        avoidedUntilMillis.put(gateway.index(), ports.nowMillis() + AVOID_MILLIS);
                    }
                    onRoundEnded(partition, resultOf(endReason, trusted && shared.services.isTrusted(partition)));
                });
        rounds.put(partition, round);
        round.start();
    }

    private static Result resultOf(EndReason endReason, boolean trusted) {
        return switch (endReason) {
            case COMPLETE -> trusted ? Result.COMPLETE : Result.COMPLETE_UNTRUSTED;
            case POSTPONED, UNREACHABLE -> Result.POSTPONED;
            case FAILED -> Result.FAILED;
        };
    }

    private static List<Member> liveOwners(ClusterView view, Ring ring, int partition) {
        return Arrays.stream(ring.current(partition).toArray())
                .filter(new OwnerLiveness(view, ring)::isUp)
                .mapToObj(ring::member)
                .filter(Objects::nonNull)
                .toList();
    }

    private boolean canHandOver(ClusterView view, Ring ring, int partition) {
        return !liveOwners(view, ring, partition).isEmpty()
                && !shared.services.hasUndelivered(partition, new OwnerLiveness(view, ring)::isUp);
    }

    private void handOver(ClusterView view, Ring ring, int partition, long sinceMillis) {
        MarkDue mark = new MarkDue(partition, ring.epoch(), region, Math.max(0, ports.nowMillis() - sinceMillis));
        ScatterGather.<Member, Boolean>queryEach(
                liveOwners(view, ring, partition),
                (owner, onAck) -> PushRequests.send(ports, owner, mark, onAck),
                acks -> onRoundEnded(partition, acks.contains(false) ? Result.POSTPONED : Result.HANDED_OVER));
    }

    private void onRoundEnded(int partition, Result result) {
        backlog.endRound(partition, result, ports.nowMillis());
        if (running-- == shared.settings.rounds()) {
            ports.timers().schedule(0, this::startRounds);
        }
    }
}
