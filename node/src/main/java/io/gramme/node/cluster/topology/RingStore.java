package io.gramme.node.cluster.topology;

import io.gramme.node.base.runtime.CellWriter;
import io.gramme.node.base.runtime.FatalHandler;
import io.gramme.node.cluster.membership.ClusterEvents;
import io.gramme.node.cluster.membership.KnownRing;
import io.gramme.node.cluster.membership.NodeWarning;
import io.gramme.node.cluster.membership.RingDeltas;
import io.gramme.ring.ClusterId;
import io.gramme.ring.Epoch;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Ring;
import io.gramme.ring.codec.Decoded;
import io.gramme.ring.codec.DeltaCodec;
import io.gramme.ring.codec.RingCodec;
import io.gramme.ring.codec.RingDelta;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Holds the newest decided ring that this node knows, and makes it durable before use. Confined to the control loop.
 *
 * <p>A ring of another cluster, or a different ring with the known epoch, is refused with an alarm. In the second case,
 * this node stops proposing and voting until a higher term resolves the conflict.
 */
public final class RingStore {
    private final CellWriter cell;
    private final ConfiguredShape configuredShape;
    private final LocalRegionSelector regionSelector;
    private final int supportedLevel;
    private final ClusterEvents events;
    private final FatalHandler fatal;
    private final List<Consumer<KnownRing>> listeners = new ArrayList<>();
    private final List<EpochWaiter> waiters = new ArrayList<>();
    private @Nullable KnownRing newest;
    private @Nullable KnownRing known;
    private final RingDeltas deltas = new RingDeltas();
    private IntConsumer onNewTerm = term -> {};
    private boolean disputed;
    private String lastProblem = "";

    private record EpochWaiter(Epoch epoch, Runnable task) {}

    /** This node's configured values of the settings that bootstrap uses. Only Q is fixed afterwards. */
    public record ConfiguredShape(int partitions, int replicas) {
        /** Describes the mismatch with a cluster's ring for the operator, or returns {@code null} if there is none. */
        public @Nullable String differenceFrom(Ring ring) {
            int q = ring.shape().partitions().count();
            int n = ring.shape().replicas();
            if (q != partitions) {
                return "replication.partitions is " + partitions
                        + " in this node's configuration, but the cluster was bootstrapped" + " with " + q;
            }
            // Once a plan can change N, the setting applies only to bootstrap.
            return n == replicas || ring.level().allows(FeatureLevel.REGIONS)
                    ? null
                    : "replication.n is " + replicas
                            + " in this node's configuration, but the cluster was bootstrapped with " + n;
        }
    }

    /**
     * The dependencies.
     *
     * @param configuredShape the settings to check against the first ring
     * @param supportedLevel the highest feature level that this release supports
     */
    public record Ports(
            CellWriter cell,
            ConfiguredShape configuredShape,
            LocalRegionSelector regionSelector,
            FeatureLevel supportedLevel,
            ClusterEvents events,
            FatalHandler fatal) {}

    /** @param stored the ring found on disk at startup, or {@code null} */
    public RingStore(Ports ports, @Nullable Ring stored) {
        this.cell = ports.cell();
        this.configuredShape = ports.configuredShape();
        this.regionSelector = ports.regionSelector();
        this.supportedLevel = ports.supportedLevel().number();
        this.events = ports.events();
        this.fatal = ports.fatal();
        if (stored != null) {
            known = new KnownRing(regionSelector.apply(stored), RingCodec.hash(stored));
            deltas.add(stored);
            newest = known;
        }
    }

    /** The ring in effect on this node, seen from the node's region, or {@code null} before bootstrap or joining. */
    public @Nullable KnownRing known() {
        return known;
    }

    /** The ring's epoch, or {@link Epoch#NONE} without a ring. */
    public Epoch epoch() {
        KnownRing current = known;
        return current == null ? Epoch.NONE : current.ring().epoch();
    }

    /** Whether two different rings with the same epoch were seen, which suspends ring changes. */
    public boolean hasConflictingRings() {
        return disputed;
    }

    /** Adds a listener for every ring that takes effect after this call. */
    public void onRing(Consumer<KnownRing> listener) {
        listeners.add(listener);
    }

    /** Sets the listener that receives a higher term before its ring is written. A node's first ring does not count. */
    public void onNewTerm(IntConsumer listener) {
        onNewTerm = listener;
    }

    /** Runs a task once a previously offered ring of that epoch, or a newer one, is in effect on this node. */
    void whenAtEpoch(Epoch epoch, Runnable task) {
        waiters.add(new EpochWaiter(epoch, task));
        runReadyWaiters();
    }

    private void runReadyWaiters() {
        List<EpochWaiter> ready = waiters.stream()
                .filter(waiter -> !waiter.epoch.isAfter(epoch()))
                .toList();
        waiters.removeAll(ready);
        ready.forEach(w -> w.task.run());
    }

    /** Returns the update for a peer at that epoch: a delta if possible, otherwise the whole ring. */
    public byte[] updateSince(Epoch peerEpoch) {
        KnownRing current = known;
        if (current == null) {
            return new byte[0];
        }
        byte[] delta = deltas.since(peerEpoch);
        return delta.length > 0 ? delta : RingCodec.encode(current.ring());
    }

    /**
     * Applies a peer's delta to this node's ring.
     *
     * @return {@code false} if it does not apply; the caller should then fetch the whole ring
     */
    public boolean offerDelta(byte[] encoded) {
        KnownRing before = newest;
        if (before == null || !(DeltaCodec.decode(encoded) instanceof Decoded.Valid<RingDelta> delta)) {
            return false;
        }
        if (!(delta.value().applyTo(before.ring()) instanceof Decoded.Valid<Ring> next)) {
            return false;
        }
        offer(next.value());
        return true;
    }

    /**
     * Offers an encoded ring that a peer or the register reports as decided.
     *
     * @return whether this release can read it
     */
    public boolean offer(byte[] encoded) {
        Decoded<Ring> decoded = RingCodec.decode(encoded);
        if (decoded instanceof Decoded.Invalid<Ring> invalid) {
            reportUnreadable(invalid.problem());
            return false;
        }
        Ring ring = ((Decoded.Valid<Ring>) decoded).value();
        offer(ring);
        return ring.level().number() <= supportedLevel;
    }

    /** Reports each problem only once, because the ring is fetched repeatedly. */
    private void reportUnreadable(String problem) {
        if (!problem.equals(lastProblem)) {
            lastProblem = problem;
            events.raise(NodeWarning.UNREADABLE_METADATA, "a peer sent a ring that cannot be read: " + problem);
        }
    }

    /** Adopts a decided ring. Older rings are ignored. */
    public void offer(Ring ring) {
        KnownRing before = newest;
        if (ring.level().number() > supportedLevel) {
            reportUnreadable(ring.level().unsupportedMessage(supportedLevel));
            return;
        }
        if (before == null && failOnShapeMismatch(ring)) {
            return;
        }
        if (before != null
                && !before.ring().shape().cluster().equals(ring.shape().cluster())) {
            onOtherCluster(ring.shape().cluster());
            return;
        }
        int order = before == null ? 1 : ring.epoch().compareTo(before.ring().epoch());
        if (before != null && order == 0) {
            onPeerHash(ring.epoch(), RingCodec.hash(ring));
        } else if (order > 0) {
            adopt(new KnownRing(regionSelector.apply(ring), RingCodec.hash(ring)));
        }
    }

    /** Compares a peer's ring hash with this node's, to detect two rings with the same epoch. */
    public void onPeerHash(Epoch epoch, long hash) {
        KnownRing current = newest;
        if (current != null && current.ring().epoch().equals(epoch) && current.hash() != hash && !disputed) {
            disputed = true;
            events.raise(
                    NodeWarning.RING_CONFLICT,
                    "two rings of epoch " + epoch + " exist, with hashes " + Long.toHexString(current.hash()) + " and "
                            + Long.toHexString(hash)
                            + "; this node has suspended ring changes; compare `gramme cluster ring` on all"
                            + " nodes, then run `gramme cluster recover` on one node whose ring you keep");
        }
    }

    void onOtherCluster(ClusterId other) {
        events.raise(
                NodeWarning.STRAY_NODE,
                "a peer belongs to another cluster, " + other + "; check the seeds of both clusters");
    }

    private boolean failOnShapeMismatch(Ring first) {
        String difference = configuredShape.differenceFrom(first);
        if (difference != null) {
            fatal.onFatal(
                    difference + "; correct the configuration and restart the node",
                    new IllegalStateException(difference));
        }
        return difference != null;
    }

    ClusterEvents events() {
        return events;
    }

    private void adopt(KnownRing next) {
        KnownRing before = newest;
        if (before != null && next.ring().epoch().term() > before.ring().epoch().term()) {
            disputed = false;
            events.resolve(NodeWarning.RING_CONFLICT);
            onNewTerm.accept(next.ring().epoch().term());
        }
        newest = next;
        cell.write(RingCodec.encode(next.ring()), () -> {
            known = next;
            deltas.add(next.ring());
            events.reportRoutine("ring " + next.ring().epoch() + " is in force: "
                    + next.ring().members().active().size() + " nodes, "
                    + next.ring().ownership().movingCount() + " partitions to move");
            if (before != null
                    && next.ring().level().number() > before.ring().level().number()) {
                events.report(
                        "the cluster is now at feature level " + next.ring().level() + ", which requires release "
                                + next.ring().level().release() + " or later; older releases can no longer take part");
            }
            if (before != null && next.ring().hasStrongKeys() && !before.ring().hasStrongKeys()) {
                events.report("strong keys and locks are now enabled");
            }
            listeners.forEach(listener -> listener.accept(next));
            runReadyWaiters();
        });
    }
}
