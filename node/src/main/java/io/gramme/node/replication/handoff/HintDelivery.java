package io.gramme.node.replication.handoff;

import io.gramme.node.base.background.Background;
import io.gramme.node.base.isolation.Work;
import io.gramme.node.base.metrics.HandoffMetrics.DropReason;
import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.runtime.Timers;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.membership.ClusterView.PeerView;
import io.gramme.node.cluster.membership.ClusterViews;
import io.gramme.node.cluster.membership.Liveness;
import io.gramme.node.cluster.transport.Failure;
import io.gramme.node.cluster.transport.PeerOutcome;
import io.gramme.node.cluster.transport.Refusal;
import io.gramme.node.cluster.transport.ReplicaMessage.ReplicaWrite;
import io.gramme.node.cluster.transport.ReplicaMessage.WriteAck;
import io.gramme.node.cluster.transport.ReplicaMessage.WriteKind;
import io.gramme.node.cluster.transport.ReplicaMessage.WriteStatus;
import io.gramme.node.cluster.transport.ReplicaSetVersion;
import io.gramme.node.cluster.transport.Transport;
import io.gramme.node.cluster.transport.WireLimits;
import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.node.store.causality.RecordCodec;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.node.store.storage.ChangeCause;
import io.gramme.node.store.storage.KeyPage;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.Prefetcher;
import io.gramme.node.store.storage.Prefetcher.Part;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.ReplicaTrust;
import io.gramme.node.store.storage.ReplicaUse;
import io.gramme.node.store.storage.Storage;
import io.gramme.node.store.storage.Storage.Durability;
import io.gramme.ring.Key;
import io.gramme.ring.Member;
import io.gramme.ring.Ring;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Delivers one shard's hints to their owners, or to the current owners if the ring has changed. Its timer runs only
 * while there are hints. Confined to the shard's event loop.
 *
 * <p>Target nodes are served round-robin, two at a time. A node's pass visits the partitions with hints for it, oldest
 * hint first, and ends after the last partition or at a failure; a back-off follows. Reordering and duplicates are
 * harmless, because records are merged. An acknowledgement applies only to the version that was sent, not to a hint
 * that has changed meanwhile.
 *
 * <p>A hint that is too old, or that fills the store, may be dropped only once enough owners have acknowledged its
 * record. While its own target is unreachable, it is therefore offered to the partition's other owners, which usually
 * have the record already.
 */
public final class HintDelivery {
    static final long TICK_MILLIS = 200;
    private static final int MAX_ACTIVE_TARGETS = 2;
    private static final int MAX_EXAMINED = 256;

    /** A larger hint counts as several towards {@link #MAX_EXAMINED}. */
    private static final int BYTES_PER_EXAMINED = 4_096;

    private static final int PAGE_BYTES = 256 << 10;

    private static final int BUDGET_MILLIS = 5_000;
    private static final long MIN_HEALTHY_NANOS = 1_000_000_000L;
    private static final long BACKOFF_NANOS = 1_000_000_000L;
    /** The back-off for a node that cannot store a large hint, or acknowledges without the fsync that is required. */
    private static final long LONG_BACKOFF_NANOS = 10_000_000_000L;

    private static final int[] NO_HINTED_OWNERS = {};

    private final Hints hints;
    private final Ports ports;
    private final HandoffSettings settings;
    private final TreeMap<Integer, DeliveryTarget> targets = new TreeMap<>();
    private final DeliveryWindow window;
    private boolean stopped;
    private int lastTarget = -1;

    /** Whether delivery waits for the disk. */
    private boolean paused;

    /** During the task that follows such a wait, the key that it was for. */
    private @Nullable Key loadedKey;

    private Timers.@Nullable Timer timer;

    /**
     * The dependencies of a shard's hint delivery. All are confined to the shard's event loop.
     *
     * @param trust decides whether a partition's hints must wait because they may predate purges
     */
    public record Ports(
            Clock clock,
            Timers timers,
            Transport transport,
            ClusterViews views,
            Background background,
            ReplicaTrust trust) {}

    public HintDelivery(Hints hints, Ports ports, HandoffSettings settings) {
        this.hints = hints;
        this.ports = ports;
        this.settings = settings;
        this.window = new DeliveryWindow(ports.background(), this::deliverMore);
    }

    /** Starts delivery, which runs until the node stops. */
    public void start() {
        hints.setNewHintListener(this::scheduleTick);
        scheduleTick();
    }

    /** Stops delivery before the store closes. */
    public void stop() {
        stopped = true;
    }

    private void scheduleTick() {
        if (!stopped && timer == null && hints.counts().pending() > 0) {
            timer = ports.timers().schedule(TICK_MILLIS, this::tick);
        }
    }

    private void tick() {
        timer = null;
        if (stopped) {
            return;
        }
        for (int node : hints.counts().targets()) {
            targets.computeIfAbsent(node, DeliveryTarget::new);
        }
        targets.keySet().removeIf(node -> !hints.counts().targets().contains(node));
        onView(ports.views().current());
        activateTargets();
        deliverMore();
        scheduleTick();
    }

    /** Updates which target nodes are reachable. */
    void onView(ClusterView view) {
        for (DeliveryTarget target : targets.values()) {
            target.recordHealth(isHealthy(view, target.node), nowNanos());
        }
    }

    private static boolean isHealthy(ClusterView view, int node) {
        PeerView peer = view.peer(node);
        return node == view.selfIndex() || (peer.liveness() == Liveness.ALIVE && peer.reachable());
    }

    private long nowNanos() {
        return ports.clock().monotonicNanos();
    }

    private void activateTargets() {
        int freeSlots = MAX_ACTIVE_TARGETS
                - (int) targets.values().stream()
                        .filter(target -> target.active)
                        .count();
        List<DeliveryTarget> order =
                new ArrayList<>(targets.tailMap(lastTarget, false).values());
        order.addAll(targets.headMap(lastTarget, true).values());
        for (DeliveryTarget target : order) {
            if (freeSlots > 0 && !target.active && !target.isBackingOff(nowNanos())) {
                target.active = true;
                if (target.passComplete) {
                    target.passComplete = false;
                    target.beginPass(hints.counts().oldestFirst(target.node));
                    target.planSweep(hints.hasHintPastMaxAge(target.node), hints.isNearlyFull(), settings, nowNanos());
                }
                lastTarget = target.node;
                freeSlots--;
            }
        }
    }

    private void deliverMore() {
        ClusterView view = ports.views().current();
        Ring ring = view.ring();
        if (stopped || ring == null || view.selfIndex() == ClusterView.NOT_JOINED) {
            return;
        }

        for (DeliveryTarget target : List.copyOf(targets.values())) {
            int examined = 0;
            while (!paused && target.active && examined < MAX_EXAMINED && window.hasCapacity(1)) {
                examined += 1 + deliverNext(ring, target);
            }
        }
    }

    /** Continues a node's pass and returns the work beyond that of one small hint. */
    private int deliverNext(Ring ring, DeliveryTarget target) {
        int partition = target.partition();
        if (partition < 0) {
            target.passComplete = true;
            target.backOff(nowNanos() + BACKOFF_NANOS + target.takePassDelayNanos());
            return 0;
        }
        if (!hints.counts().hasHints(target.node, partition)
                || !ports.trust().allows(partition, ReplicaUse.SEND_RECORDS)) {
            target.nextPartition();
            return 0;
        }
        boolean owns = ring.isOwnerOrTarget(partition, target.node);
        if (owns && !target.isSweeping(hints.isNearlyFull()) && !target.isHealthyFor(MIN_HEALTHY_NANOS, nowNanos())) {
            target.nextPartition();
            return 0;
        }
        Key key = target.keys.peek();
        if (key == null) {
            listKeys(target);
            return 0;
        }
        return visit(ring, target, key);
    }

    private int visit(Ring ring, DeliveryTarget target, Key key) {
        if (!Objects.equals(key, loadedKey) && prefetcher().mustWait(key, Part.RECORD)) {
            paused = true;
            prefetcher().whenCached(key, Part.RECORD, 0, () -> {
                paused = false;
                loadedKey = key;
                deliverMore();
                loadedKey = null;
            });
            return 0;
        }
        long bytes = sizeOf(key);
        if (!window.hasCapacity(bytes)) {
            return MAX_EXAMINED;
        }
        target.keys.remove();
        hints.storage().guard().tryRun(Work.HANDOFF, key, () -> processHint(ring, target, key));
        return (int) (bytes / BYTES_PER_EXAMINED);
    }

    private Prefetcher prefetcher() {
        return hints.storage().prefetcher();
    }

    private long sizeOf(Key key) {
        return hints.storage().header(KeySpace.HINT, key) instanceof Storage.HeaderFound found
                ? found.payloadBytes()
                : 0;
    }

    /** Fills the target's queue of keys, or ends its partition. Delivery pauses if that needs the disk. */
    private void listKeys(DeliveryTarget target) {
        boolean[] waited = {false};
        paused = true;
        prefetcher().read(() -> readPage(target), page -> {
            paused = false;
            target.keys.addAll(page.keys());
            target.lastKey = page.lastKey();
            if (page.items().isEmpty()) {
                target.nextPartition();
            }
            if (waited[0]) {
                deliverMore();
            }
        });
        waited[0] = true;
    }

    private KeyPage readPage(DeliveryTarget target) {
        KeyPage page = KeyPage.read(
                hints.storage().scan(KeySpace.HINT, target.partition(), target.lastKey),
                hints.storage().scaled(DeliveryWindow.MAX_IN_FLIGHT),
                PAGE_BYTES);
        prefetcher().readAhead(KeySpace.HINT, Part.RECORD, page::keys);
        return page;
    }

    private void processHint(Ring ring, DeliveryTarget target, Key key) {
        Hints.StoredHint hint = hints.current(key);
        if (hint == null) {
            hints.dropIfCorrupt(target.partition(), key);
            return;
        }
        if (!hint.hint().state().owners().contains(target.node)) {
            return;
        }
        int partition = target.partition();
        HintDeliveryState state = hint.hint().state();
        if (dropIfCovered(ring, target, key, hint, state)) {
            return;
        }
        if (!ring.isOwnerOrTarget(partition, target.node) || target.isHealthyFor(MIN_HEALTHY_NANOS, nowNanos())) {
            deliver(ring, target, key, hint);
        } else if (hints.dropReasonFor(state) != null) {
            offerToOtherOwners(ring, target, key, hint);
        }
    }

    /** @param state the hint's delivery state, including an acknowledgement that is not stored yet */
    private boolean dropIfCovered(
            Ring ring, DeliveryTarget target, Key key, Hints.StoredHint hint, HintDeliveryState state) {
        int partition = ring.partition(key);
        DropReason dropReason = hints.dropReasonFor(state);
        if (dropReason == null || !HintRecipients.isAckedByQuorum(ring, partition, state)) {
            return false;
        }
        hints.drop(dropReason, key, partition, hint);
        target.freedSpace = true;
        return true;
    }

    private void offerToOtherOwners(Ring ring, DeliveryTarget target, Key key, Hints.StoredHint hint) {
        int partition = target.partition();
        ClusterView view = ports.views().current();
        NodeSet owners = HintRecipients.ownersToReachQuorum(
                ring, partition, hint.hint().state(), node -> node != target.node && isHealthy(view, node));
        for (int owner : owners.toArray()) {
            send(ring, target, new HintTransfer(owner, partition, key, encode(hint)));
        }
    }

    private void deliver(Ring ring, DeliveryTarget target, Key key, Hints.StoredHint hint) {
        int partition = target.partition();
        HintDeliveryState state = hint.hint().state();
        NodeSet recipients = HintRecipients.of(ring, partition, state);
        if (recipients.isEmpty()) {
            hints.removeDelivered(key, partition, hint);
        } else if (!recipients.equals(state.owners())
                && !hints.updateState(key, partition, hint, state.withOwners(recipients))) {
            target.backOff(nowNanos() + BACKOFF_NANOS);
        } else if (recipients.contains(target.node)) {
            send(ring, target, new HintTransfer(target.node, partition, key, encode(hint)));
        }
    }

    private static byte[] encode(Hints.StoredHint hint) {
        return RecordCodec.encode(hint.stored().record());
    }

    private void send(Ring ring, DeliveryTarget target, HintTransfer transfer) {
        Member member = ring.member(transfer.node());
        if (member == null || !window.begin(transfer)) {
            return;
        }
        if (transfer.node() == ports.views().current().selfIndex()) {
            deliverLocally(target, transfer);
            return;
        }
        ReplicaWrite write = new ReplicaWrite(
                transfer.partition(),
                ReplicaSetVersion.of(ring, transfer.partition()),
                WriteKind.HINT_DELIVERY,
                NO_HINTED_OWNERS,
                0,
                false,
                transfer.key(),
                ValueBytes.of(transfer.record()));
        ports.transport()
                .request(
                        member.id(),
                        write,
                        BUDGET_MILLIS + WireLimits.transferMillis(transfer.record().length),
                        outcome -> prefetcher().whenCached(transfer.key(), Part.RECORD, 0, () -> {
                            window.complete(transfer);
                            onOutcome(target, member, transfer, outcome);
                            deliverMore();
                        }));
    }

    /** Merges a hint into the local record, because this node now owns the partition. */
    private void deliverLocally(DeliveryTarget target, HintTransfer transfer) {
        try {
            RecordStore.MergeResult mergeResult = hints.records()
                    .receive(
                            Storage.WriteKind.REPAIR,
                            ChangeCause.HANDOFF,
                            transfer.key(),
                            RecordCodec.decode(transfer.record()),
                            durability -> {
                                onStoredLocally(target, transfer, durability);
                                deliverMore();
                            });
            if (mergeResult instanceof RecordStore.AlreadyStored alreadyStored) {
                Durability settled = alreadyStored.durability();
                if (settled != null) {
                    onStoredLocally(target, transfer, settled);
                }
            } else if (mergeResult instanceof RecordStore.Purged) {
                onStoredLocally(target, transfer, Durability.DURABLE);
            } else if (mergeResult instanceof RecordStore.NotReadable
                    || mergeResult.equals(new RecordStore.Rejected(Storage.RefusalReason.TOO_LARGE))) {
                window.complete(transfer);
            } else if (!(mergeResult instanceof RecordStore.Merged)) {
                window.complete(transfer);
                target.backOff(nowNanos() + BACKOFF_NANOS);
            }
        } catch (MalformedRecordException e) {
            window.complete(transfer);
            throw new IllegalStateException("cannot decode a record that was just encoded", e);
        }
    }

    private void onStoredLocally(DeliveryTarget target, HintTransfer transfer, Durability durability) {
        window.complete(transfer);
        onAck(target, transfer, new WriteAck(WriteStatus.STORED, durability.isDurable()));
    }

    private void onOutcome(DeliveryTarget target, Member member, HintTransfer transfer, PeerOutcome outcome) {
        if (outcome instanceof WriteAck ack) {
            ports.views().reportPeerDelivery(member.id(), true);
            onAck(target, transfer, ack);
            return;
        }
        if (outcome instanceof Failure.Refused refused) {
            ports.views().reportPeerDelivery(member.id(), true);
            if (refused.refusal() instanceof Refusal.StaleRing stale) {
                ports.views().requestRing(stale.epoch(), member.id());
            }
        } else if (!(outcome instanceof Failure.Overloaded)) {
            ports.views().reportPeerDelivery(member.id(), false);
        }
        target.backOff(nowNanos() + BACKOFF_NANOS);
    }

    private void onAck(DeliveryTarget target, HintTransfer transfer, WriteAck ack) {
        if (ack.status().isStored()) {
            if (ack.durable() || !settings.needsDurable()) {
                hints.storage().guard().tryRun(Work.HANDOFF, transfer.key(), () -> recordAck(target, transfer));
            } else {
                target.backOff(nowNanos() + LONG_BACKOFF_NANOS);
            }
            return;
        }
        switch (ack.status()) {
            case TOO_LARGE -> target.delayNextPass(LONG_BACKOFF_NANOS);
            case UNREADABLE, SEALED -> {
                // The failure affects only this record; the next pass retries it.
            }
            default -> target.backOff(nowNanos() + BACKOFF_NANOS);
        }
    }

    /** Records that a node has the hint's record, unless the record has changed since it was sent. */
    private void recordAck(DeliveryTarget target, HintTransfer transfer) {
        Hints.StoredHint hint = hints.current(transfer.key());
        if (hint == null || hint.hint().state().acknowledged().contains(transfer.node())) {
            return;
        }
        if (!Arrays.equals(encode(hint), transfer.record())) {
            return;
        }
        HintDeliveryState state = hint.hint().state();
        NodeSet remaining = state.owners().without(NodeSet.of(transfer.node()));
        if (remaining.isEmpty()) {
            hints.removeDelivered(transfer.key(), transfer.partition(), hint);
            return;
        }
        HintDeliveryState next = state.acknowledgedBy(transfer.node());
        Ring ring = ports.views().current().ring();
        if (ring == null || !dropIfCovered(ring, target, transfer.key(), hint, next)) {
            hints.updateState(transfer.key(), transfer.partition(), hint, next);
        }
    }
}
