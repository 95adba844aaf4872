package io.gramme.node.cluster.clocks;

import io.gramme.common.time.Backoff;
import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.Timers;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.membership.ClusterViews;
import io.gramme.node.cluster.transport.ClockMessage.ClockReply;
import io.gramme.node.cluster.transport.ClockMessage.ClockRequest;
import io.gramme.node.cluster.transport.Transport;
import io.gramme.ring.Member;
import io.gramme.ring.NodeId;
import io.gramme.ring.Ring;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * Estimates the peers' wall clocks, so that a node whose clock is far ahead does not timestamp writes. In an
 * {@code lww} bucket, a future timestamp would win until that time has passed.
 *
 * <p>Every few seconds, the node queries some reachable ring members. It stores each response as the offset between the
 * peer's wall clock and the local monotonic clock at the midpoint of the round trip, so jumps of the local wall clock
 * do not affect it. The estimate is the upper median of the offsets from the last minute; a single slow peer clock
 * therefore has no effect.
 *
 * <p>For the agreed time ({@link #bounds}), a response remains valid for an hour. It drifts by less than a second in
 * that period, and the death of a peer does not leave two remaining clocks in a tie.
 *
 * <p>Each shard has one instance, confined to its event loop. {@link #wallMillis} costs one addition.
 */
public final class PeerClocks {
    /** The peers' time is unknown. */
    public static final long UNKNOWN = -1;

    private static final int MAX_POLLED = 5;
    private static final int TIMEOUT_MILLIS = 1_000;
    private static final long POLL_INTERVAL_MILLIS = 5_000;
    /** The polling interval until the first response. It grows, because there may be no peers. */
    private static final Backoff INITIAL_POLL_BACKOFF = new Backoff(100, 500);

    private static final long FRESH_MILLIS = 60_000;
    private static final long RETENTION_MILLIS = 3_600_000;

    private final Ports ports;
    private final TreeMap<NodeId, ClockReading> readings = new TreeMap<>();
    private Bounds bounds = Bounds.NONE;
    private int polls;
    private boolean hasResponse;
    private boolean hasEstimate;
    private long offsetMillis;
    private Runnable onReading = () -> {};
    private boolean stopped;

    /** The dependencies, all owned by the shard. */
    public record Ports(Clock clock, Timers timers, Transport transport, ClusterViews views, Randomness randomness) {}

    /**
     * One peer's clock reading.
     *
     * @param offsetMillis the peer's wall clock minus this node's monotonic clock
     * @param errorMillis for a peer in another region, half the round trip, by which a slow direction or a handshake
     *     may have distorted the reading; otherwise 0
     */
    private record ClockReading(long offsetMillis, long errorMillis, long roundTripMillis, long atMillis) {}

    /**
     * The two peer clocks that bound the median of all clocks, including this node's, as offsets from this node's
     * monotonic clock. With an even number of clocks, the lower median is used, so all nodes choose the same clock and
     * no value expires early.
     */
    public record Bounds(long lowMillis, long highMillis) {
        /** The bounds without any peer readings. */
        public static final Bounds NONE = new Bounds(Long.MIN_VALUE, Long.MAX_VALUE);

        static Bounds of(long[] ascending) {
            int middle = ascending.length / 2;
            return new Bounds(
                    middle == 0 ? Long.MIN_VALUE : ascending[middle - 1],
                    ascending.length == 0 ? Long.MAX_VALUE : ascending[middle]);
        }

        /**
         * Returns the median of all clocks.
         *
         * @param wallMillis this node's current wall clock time
         * @param monotonicMillis this node's current monotonic time
         */
        public long median(long wallMillis, long monotonicMillis) {
            long localOffset = wallMillis - monotonicMillis;
            return monotonicMillis + Math.max(lowMillis, Math.min(localOffset, highMillis));
        }
    }

    /** Polls as soon as a ring is known, because even a node that has not joined it serves reads. */
    public PeerClocks(Ports ports) {
        this.ports = ports;
        ports.transport()
                .handle(
                        ClockRequest.class,
                        (request, responder) -> responder.reply(
                                new ClockReply(Math.max(0, ports.clock().localWallMillis()))));
        ports.views().onChange((before, after) -> {
            if (before.ring() == null && after.ring() != null) {
                poll();
            }
        });
    }

    /** Sets the listener that runs on this loop when readings arrive or expire. */
    public void onReading(Runnable listener) {
        onReading = listener;
    }

    /** Stops polling. */
    public void stop() {
        stopped = true;
    }

    /** The peers' current wall clock time, or {@link #UNKNOWN}. */
    public long wallMillis() {
        return hasEstimate ? offsetMillis + ports.clock().monotonicMillis() : UNKNOWN;
    }

    /**
     * Estimates the time of a peer's {@link AgreedClock}, which may differ from this node's by two seconds. The estimate
     * is this node's own time, unless the last reading contradicts that.
     */
    public long agreedMillisAt(NodeId peer) {
        Clock clock = ports.clock();
        ClockReading reading = readings.get(peer);
        if (reading == null) {
            return clock.wallMillis();
        }
        long now = clock.monotonicMillis();
        long midpointMillis = now + reading.offsetMillis();
        long errorMillis = reading.roundTripMillis() / 2 + 1;
        long peerMillis =
                Math.max(midpointMillis - errorMillis, Math.min(clock.wallMillis(), midpointMillis + errorMillis));
        return AgreedClock.corrected(peerMillis, bounds.median(clock.localWallMillis(), now));
    }

    /** The bounds to which the peers' clocks clamp this node's clock. */
    public Bounds bounds() {
        return bounds;
    }

    /**
     * The earliest of the members' clocks, as an offset from this node's monotonic clock: {@link Long#MAX_VALUE} if
     * there are no other members, and {@link Long#MIN_VALUE} unless this node knows the clocks of a majority. A
     * majority of its own region is enough, so that a region that is cut off still frees its expired values.
     */
    public long earliestOffsetMillis() {
        Ring ring = ports.views().current().ring();
        if (ring == null || !(knowsMajorityOf(ring.members().all()) || knowsMajorityOf(ring.localMembers()))) {
            return Long.MIN_VALUE;
        }
        long earliest = Long.MAX_VALUE;
        for (Member member : ring.members().all()) {
            ClockReading reading = readings.get(member.id());
            earliest = reading == null ? earliest : Math.min(earliest, reading.offsetMillis());
        }
        return earliest;
    }

    private boolean knowsMajorityOf(List<Member> members) {
        NodeId self = ports.views().current().self();
        long knownClocks = members.stream()
                .filter(member -> member.id().equals(self) || readings.containsKey(member.id()))
                .count();
        return knownClocks > members.size() / 2;
    }

    /** The largest difference between this node's wall clock and a peer's that the readings prove, or 0. */
    public long maxSkewMillis() {
        long now = ports.clock().monotonicMillis();
        long wall = ports.clock().localWallMillis();
        return readings.values().stream()
                .filter(reading -> now - reading.atMillis() <= FRESH_MILLIS)
                .mapToLong(fresh -> Math.abs(wall - now - fresh.offsetMillis()) - fresh.errorMillis())
                .reduce(0, Math::max);
    }

    private void poll() {
        if (stopped) {
            return;
        }
        updateBounds();
        pollPeers();
        ports.timers().schedule(hasResponse ? POLL_INTERVAL_MILLIS : INITIAL_POLL_BACKOFF.delay(polls++), this::poll);
    }

    private void pollPeers() {
        for (NodeId peer : choosePeers()) {
            long sentMillis = ports.clock().monotonicMillis();
            ports.transport().request(peer, new ClockRequest(), TIMEOUT_MILLIS, outcome -> {
                if (outcome instanceof ClockReply reply) {
                    onReply(peer, reply.wallMillis(), sentMillis);
                }
            });
        }
    }

    private void onReply(NodeId peer, long wallMillis, long sentMillis) {
        long now = ports.clock().monotonicMillis();
        long midpointMillis = sentMillis + (now - sentMillis) / 2;
        Ring ring = ports.views().current().ring();
        boolean remote = ring != null
                && ring.members()
                        .byId(peer)
                        .filter(member -> !ring.isLocal(member.index()))
                        .isPresent();
        readings.put(
                peer,
                new ClockReading(
                        wallMillis - midpointMillis, remote ? now - midpointMillis : 0, now - sentMillis, now));
        hasResponse = true;
        updateBounds();
    }

    /**
     * Picks random reachable members, so that a large cluster is sampled evenly. Without any readings, as at startup,
     * every member is a candidate.
     */
    private List<NodeId> choosePeers() {
        ClusterView view = ports.views().current();
        Ring ring = view.ring();
        List<NodeId> reachable = new ArrayList<>();
        for (Member member : ring == null ? List.<Member>of() : ring.members().all()) {
            boolean mayReply = !hasEstimate || view.peer(member.index()).reachable();
            if (!member.id().equals(view.self()) && mayReply) {
                reachable.add(member.id());
            }
        }
        List<NodeId> chosen = new ArrayList<>();
        while (!reachable.isEmpty() && chosen.size() < MAX_POLLED) {
            chosen.add(reachable.remove(ports.randomness().nextInt(reachable.size())));
        }
        return chosen;
    }

    private void updateBounds() {
        long now = ports.clock().monotonicMillis();
        readings.values().removeIf(reading -> now - reading.atMillis() > RETENTION_MILLIS);
        bounds = Bounds.of(sortedOffsets(now, RETENTION_MILLIS));
        long[] freshOffsets = sortedOffsets(now, FRESH_MILLIS);
        hasEstimate = freshOffsets.length > 0;
        offsetMillis = hasEstimate ? freshOffsets[freshOffsets.length / 2] : 0;
        onReading.run();
    }

    private long[] sortedOffsets(long now, long maxAgeMillis) {
        return readings.values().stream()
                .filter(reading -> now - reading.atMillis() <= maxAgeMillis)
                .mapToLong(ClockReading::offsetMillis)
                .sorted()
                .toArray();
    }
}
