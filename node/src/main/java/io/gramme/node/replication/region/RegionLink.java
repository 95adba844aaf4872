package io.gramme.node.replication.region;

import io.gramme.node.base.metrics.RegionMetrics.RelayOutcome;
import io.gramme.node.base.metrics.RegionMetrics.Traffic;
import io.gramme.node.base.runtime.Gather;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.membership.OwnerLiveness;
import io.gramme.node.cluster.membership.OwnerLoss;
import io.gramme.node.cluster.transport.RoundMessage.Lag;
import io.gramme.node.cluster.transport.RoundMessage.MarkDue;
import io.gramme.node.replication.coordinator.relay.RelayLog;
import io.gramme.node.replication.region.Backlog.Result;
import io.gramme.node.replication.region.PushRound.Ending;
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
 * One shard's replication to one other region: its unanswered relays, its due partitions, and the rounds that push
 * them. Confined to the shard's event loop.
 *
 * <p>Only owners push. A fallback or former owner with a due partition first delivers its records to the owners, and
 * then hands the mark over to them.
 */
final class RegionLink {
    /** How long a gateway that did not respond is passed over. */
    private static final long AVOID_MILLIS = 5_000;
    /** Lets the other owners see the same members return, so that all choose the same gateway. */
    private static final long SETTLE_MILLIS = 2_000;

    final Backlog backlog;
    private final int region;
    private final Shared shared;
    private final RegionPorts ports;
    private final BatchSize batchSize;
    private final Set<Relay> unanswered = new LinkedHashSet<>();
    private final Map<Integer, Long> avoidedUntil = new HashMap<>();
    private final Map<Integer, PushRound> rounds = new TreeMap<>();
    private @Nullable PartitionContents contents;
    private List<Integer> abandoned = List.of();
    private int running;

    /** What all links of a shard share. */
    record Shared(RegionPorts ports, ShardParts parts, ShardRegions.Settings settings, Throttle throttle) {}

    RegionLink(int region, Shared shared, int[] partitions) {
        this.region = region;
        this.shared = shared;
        this.ports = shared.ports;
        this.batchSize = new BatchSize(shared.settings.bytesPerSecond(), shared.settings.rounds());
        long interval = shared.settings.intervalMillis();
        this.backlog = new Backlog(
                partitions,
                () -> (long) (interval * (0.5 + 0.3 * ports.randomness().nextDouble())),
                ports.nowMillis());
    }

    /** Cancels the running rounds, and uses these records from now on; {@code null} starts no more. */
    void use(@Nullable PartitionContents now) {
        contents = now;
        List.copyOf(rounds.values()).forEach(round -> round.end(Ending.POSTPONED));
    }

    RelayLog.Entry onRelay(int partition) {
        Relay relay = new Relay(partition, ports.nowMillis());
        unanswered.add(relay);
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
        public void transmitted(int bytes) {
            ports.metrics().moved(Traffic.RELAY, bytes);
        }

        @Override
        public void replied() {
            unanswered.remove(this);
            ports.metrics().relayed(RelayOutcome.STORED);
        }

        @Override
        public void missed(RelayLog.Miss reason) {
            unanswered.remove(this);
            backlog.mark(partition, sentMillis);
            ports.metrics().relayed(RelayOutcome.MISSED);
        }
    }

    boolean hasUnansweredRelays() {
        return !unanswered.isEmpty();
    }

    Lag lag() {
        long oldest =
                unanswered.isEmpty() ? Backlog.NONE : unanswered.iterator().next().sentMillis;
        return backlog.lag(region, oldest, ports.nowMillis());
    }

    /** Ends the backoffs when a member of the region has returned. */
    void onMemberBack() {
        avoidedUntil.clear();
        backlog.retryAt(ports.nowMillis() + SETTLE_MILLIS);
    }

    /**
     * Marks the partitions when the region has abandoned another member. Where it has lost a write quorum, a write of any
     * age may be missing.
     */
    void onLosses(OwnerLiveness liveness, IntStream owned) {
        OwnerLoss loss = new OwnerLoss(liveness, shared.settings.writeQuorum());
        Region remote = liveness.ring().regions().byId(region);
        List<Integer> before = abandoned;
        abandoned = liveness.ring().members().in(region).stream()
                .map(Member::index)
                .filter(loss::isAbandoned)
                .toList();
        if (remote == null || before.containsAll(abandoned)) {
            return;
        }
        use(contents);
        owned.forEach(partition -> {
            backlog.mark(partition, ports.nowMillis());
            if (loss.needsRefill(remote, partition)) {
                backlog.neverPushed(partition);
            }
        });
    }

    /** Starts rounds and handovers until the limit is reached or none is possible. */
    void work() {
        ClusterView view = ports.views().current();
        Ring ring = ShardRegions.multiRegionRing(view);
        PartitionContents held = contents;
        if (ring == null || held == null) {
            return;
        }
        IntPredicate owned = partition -> ring.isOwner(partition, view.selfIndex());
        backlog.markTrusted(
                partition -> !owned.test(partition) || shared.parts.isTrusted(partition), ports.nowMillis());
        while (running < shared.settings.rounds()) {
            int partition = backlog.next(
                    ports.nowMillis(),
                    each -> owned.test(each) ? canPush(view, ring, each) : canHandOver(view, ring, each),
                    each -> isFirstOwner(view, ring, each));
            if (partition < 0) {
                return;
            }
            running++;
            long since = backlog.startRound(partition);
            if (owned.test(partition)) {
                push(ring, held, partition);
            } else {
                handOver(view, ring, partition, since);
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
        return shared.parts.isChecked(partition);
    }

    private boolean canPush(ClusterView view, Ring ring, int partition) {
        return mayPush(partition) && gateway(view, ring, partition) != null;
    }

    /** Returns the first owner that is up, or a later one if earlier rounds were refused. */
    private @Nullable Member gateway(ClusterView view, Ring ring, int partition) {
        Region remote = ring.regions().byId(region);
        if (remote == null) {
            return null;
        }
        long now = ports.nowMillis();
        int[] usable = Arrays.stream(remote.current(partition).toArray())
                .filter(owner ->
                        !ring.isLost(owner) && !view.peer(owner).liveness().isGone())
                .filter(owner -> avoidedUntil.getOrDefault(owner, now) <= now)
                .toArray();
        return usable.length == 0 ? null : ring.member(usable[backlog.failures(partition) % usable.length]);
    }

    private void push(Ring ring, PartitionContents held, int partition) {
        Member gateway = gateway(ports.views().current(), ring, partition);
        if (gateway == null) {
            ended(partition, Result.POSTPONED);
            return;
        }
        boolean trusted = shared.parts.isTrusted(partition);
        PushRound round = new PushRound(
                new PushRound.Parts(ports, held, shared.throttle, batchSize, this::mayPush),
                new PushRound.Terms(partition, gateway, ring.epoch()),
                ending -> {
                    rounds.remove(partition);
                    if (ending == Ending.UNREACHABLE) {
                        avoidedUntil.put(gateway.index(), ports.nowMillis() + AVOID_MILLIS);
                    }
                    ended(partition, resultOf(ending, trusted && shared.parts.isTrusted(partition)));
                });
        rounds.put(partition, round);
        round.start();
    }

    private static Result resultOf(Ending ending, boolean trusted) {
        return switch (ending) {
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
                && !shared.parts.hasUndelivered(partition, new OwnerLiveness(view, ring)::isUp);
    }

    private void handOver(ClusterView view, Ring ring, int partition, long sinceMillis) {
        MarkDue mark = new MarkDue(partition, ring.epoch(), region, Math.max(0, ports.nowMillis() - sinceMillis));
        Gather.<Member, Boolean>each(
                liveOwners(view, ring, partition),
                (owner, onAck) -> PushRequests.send(ports, owner, mark, onAck),
                acks -> ended(partition, acks.contains(false) ? Result.POSTPONED : Result.HANDED_OVER));
    }

    private void ended(int partition, Result result) {
        backlog.ended(partition, result, ports.nowMillis());
        if (running-- == shared.settings.rounds()) {
            ports.timers().schedule(0, this::work);
        }
    }
}
