package io.gramme.node.replication.purge;

import io.gramme.node.base.metrics.PurgeMetrics.BlockReason;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.membership.OwnerLiveness;
import io.gramme.node.cluster.transport.PurgeMessage.LeftoversReport;
import io.gramme.node.cluster.transport.PurgeMessage.LeftoversRequest;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeApply;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeItem;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeItemStates;
import io.gramme.node.cluster.transport.PurgeMessage.PurgePrepare;
import io.gramme.node.cluster.transport.Reply;
import io.gramme.node.replication.purge.LeftoversPoll.Blocked;
import io.gramme.node.replication.purge.PurgeEffect.Apply;
import io.gramme.node.replication.purge.PurgeEffect.Finish;
import io.gramme.node.replication.purge.PurgeEffect.Prepare;
import io.gramme.node.replication.purge.PurgeEffect.QueryLeftovers;
import io.gramme.node.replication.purge.PurgeRound.Participants;
import io.gramme.ring.Member;
import io.gramme.ring.Ring;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Runs one {@link PurgeRound} with the ring version known at its start. If a newer ring changes the partition
 * meanwhile, the owners reject its requests. It ends within three request timeouts. Confined to the shard's event loop.
 */
final class PurgeOperation {
    private final PurgePeers peers;
    private final Ring ring;
    private final int partition;
    private final PurgeRound round;
    private final Consumer<PurgeResult> onResult;
    private final Deque<PurgeEffect> effects = new ArrayDeque<>();
    private boolean applying;

    private PurgeOperation(PurgePeers peers, Ring ring, Job job, Consumer<PurgeResult> onResult) {
        this.peers = peers;
        this.ring = ring;
        this.partition = job.partition;
        this.onResult = onResult;
        int[] polled = Arrays.stream(members(ring))
                .filter(member -> !job.absent.contains(member))
                .toArray();
        this.round =
                new PurgeRound(new Participants(job.self, ring.ownersInAllRegions(job.partition), polled), job.items);
    }

    /**
     * The items to purge.
     *
     * @param absent the members that are not polled; the items must be safe against any copies that they hold
     */
    record Job(int self, int partition, List<PurgeItem> items, Set<Integer> absent) {}

    /** Returns the members that are down, or none if the feature level requires every purge to poll all members. */
    static Set<Integer> absentMembers(ClusterView view, Ring ring) {
        if (!PurgeNotices.areAvailable(ring)) {
            return Set.of();
        }
        OwnerLiveness liveness = new OwnerLiveness(view, ring);
        return Arrays.stream(members(ring))
                .filter(member -> !liveness.isUp(member))
                .boxed()
                .collect(Collectors.toSet());
    }

    /** Returns every member of a ring, including dead ones. */
    static int[] members(Ring ring) {
        return ring.members().all().stream().mapToInt(Member::index).toArray();
    }

    /** @param onResult called once, possibly within this call */
    static void start(PurgePeers peers, ClusterView view, Job job, Consumer<PurgeResult> onResult) {
        Ring ring = view.ring();
        if (ring == null || PurgeScope.rank(ring, job.partition, job.self) < 0) {
            // The ring has changed since the scan.
            onResult.accept(new PurgeResult(0, 0, job.items.size(), new Blocked(BlockReason.DATA_UNPUSHED, job.self)));
        } else {
            PurgeOperation operation = new PurgeOperation(peers, ring, job, onResult);
            operation.apply(operation.round.start());
        }
    }

    /** Applies effects through a queue, because this node responds synchronously and earlier effects must go first. */
    private void apply(List<PurgeEffect> newEffects) {
        effects.addAll(newEffects);
        if (applying) {
            return;
        }
        applying = true;
        for (PurgeEffect effect = effects.poll(); effect != null; effect = effects.poll()) {
            apply(effect);
        }
        applying = false;
    }

    private void apply(PurgeEffect effect) {
        if (effect instanceof Prepare prepare) {
            PurgePrepare message = new PurgePrepare(partition, ring.epoch(), prepare.items());
            peers.send(ring, prepare.node(), message, reply -> onOwnerReply(prepare.node(), reply));
        } else if (effect instanceof Apply purge) {
            PurgeApply message = new PurgeApply(partition, ring.epoch(), purge.items());
            peers.send(ring, purge.node(), message, reply -> onOwnerReply(purge.node(), reply));
        } else if (effect instanceof QueryLeftovers query) {
            peers.send(ring, query.node(), new LeftoversRequest(partition, ring.epoch()), reply -> {
                apply(
                        reply instanceof LeftoversReport report
                                ? round.onReport(query.node(), report)
                                : round.onNoReply(query.node()));
            });
        } else if (effect instanceof Finish finish) {
            onResult.accept(finish.result());
        }
    }

    private void onOwnerReply(int node, @Nullable Reply reply) {
        apply(
                reply instanceof PurgeItemStates states
                        ? round.onItemStates(node, states.states())
                        : round.onNoReply(node));
    }
}
