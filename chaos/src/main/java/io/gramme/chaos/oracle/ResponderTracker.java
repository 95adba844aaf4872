package io.gramme.chaos.oracle;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.node.replication.coordinator.AchievedQuorum;
import io.gramme.node.replication.coordinator.AchievedRegions;
import io.gramme.node.replication.coordinator.ReadRequest;
import io.gramme.node.replication.coordinator.ReadResult;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.ring.Epoch;
import io.gramme.ring.Key;
import io.gramme.ring.Region;
import io.gramme.ring.Ring;
import io.gramme.ring.RingShape;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Derives the responders of each request, and tracks which acknowledged writes may be lost with a region. */
public final class ResponderTracker {
    /** The N of every cluster without regions. */
    static final int REPLICAS = 3;

    private final Cluster cluster;
    private final boolean mayUseFallbacks;
    private final DiskLosses diskLosses;
    private boolean hadLocalFault;
    private final BucketHistory buckets;
    private final Map<Epoch, Ring> rings = new HashMap<>();
    private String lostRegion = "";
    private long lostFromNanos = Long.MIN_VALUE;
    private long lostUntilNanos = Long.MAX_VALUE;

    /**
     * The quorum that a request names.
     *
     * @param count R or W, or {@code null} for the default
     * @param owners PR or PW, or {@code null} for the default
     */
    public record RequestedQuorum(
            Key key, @Nullable Integer count, @Nullable Integer owners, boolean isWrite) {
        /** The quorum of a read. */
        public RequestedQuorum(Key key, @Nullable Integer count, @Nullable Integer owners) {
            this(key, count, owners, false);
        }

        public static RequestedQuorum of(ReadRequest request) {
            return new RequestedQuorum(request.key(), request.r(), request.pr());
        }

        public static RequestedQuorum of(WriteRequest request) {
            return new RequestedQuorum(
                    request.key(), request.options().w(), request.options().pw(), true);
        }

        /** The responses that it needs from a replica set of this size. */
        public int repliesNeeded(int replicas) {
            return Math.min(replicas, Math.max(count == null ? replicas / 2 + 1 : count, ownersNeeded(replicas)));
        }

        int ownersNeeded(int replicas) {
            return owners == null ? 0 : Math.min(owners, replicas);
        }
    }

    /**
     * @param mayUseFallbacks whether an owner may be unreachable from its own region, so that a fallback counts for it
     */
    public ResponderTracker(Cluster cluster, boolean mayUseFallbacks, DiskLosses diskLosses) {
        this.diskLosses = diskLosses;
        this.cluster = cluster;
        this.mayUseFallbacks = mayUseFallbacks;
        this.buckets = new BucketHistory(cluster);
    }

    public BucketHistory buckets() {
        return buckets;
    }

    /** Returns the responders of a read, or {@link Responders#NONE} if it failed. */
    public Responders of(String region, ReadRequest request, ReadResult result) {
        AchievedQuorum achieved = achievedQuorum(result);
        return achieved == null ? Responders.NONE : of(region, RequestedQuorum.of(request), achieved);
    }

    /** Returns the counts of a read, or {@code null} if it failed. */
    public static @Nullable AchievedQuorum achievedQuorum(ReadResult result) {
        if (result instanceof ReadResult.Found found) {
            return found.achievedQuorum();
        }
        return result instanceof ReadResult.NotFound notFound ? notFound.achievedQuorum() : null;
    }

    /** Call at the time of the response, with the region of the node that returned it. */
    public Responders of(String region, RequestedQuorum requested, AchievedQuorum achieved) {
        long nowNanos = cluster.simulation().loop().nowNanos();
        if (!cluster.shape().hasRegions()) {
            return new Responders(
                    achieved.epoch(),
                    Map.of(region, new Responders.Quorum(achieved.owners(), REPLICAS)),
                    List.of(region),
                    nowNanos,
                    lastMoveEpoch(requested.key, achieved.epoch()));
        }
        Ring ring = ringAt(achieved.epoch());
        Map<String, Responders.Quorum> quorums = new LinkedHashMap<>();
        List<String> claimed = claimedRegions(
                ring == null || ring.regions().isMultiRegion()
                        ? region
                        : ring.region().name(),
                achieved);
        for (String name : claimed) {
            Region reached = ring == null ? null : ring.regions().byName(name).orElse(null);
            if (ring == null || reached == null) {
                quorums.put(name, new Responders.Quorum(0, RingShape.MAX_REPLICAS));
                continue;
            }
            // A response has no counts for other regions, so these are the least that the request allows.
            int replicas = reached.current(ring.partition(requested.key)).size();
            boolean sloppy =
                    mayUseFallbacks && ring.members().inRegion(reached.id()).size() > replicas;
            RequestedQuorum weakest = buckets.allSettings(requested.key).weakestQuorum(requested, replicas);
            int min = sloppy ? weakest.ownersNeeded(replicas) : weakest.repliesNeeded(replicas);
            quorums.put(name, new Responders.Quorum(name.equals(claimed.get(0)) ? achieved.owners() : min, replicas));
        }
        List<String> regions = ring == null
                ? List.of()
                : ring.regions().all().stream().map(Region::name).toList();
        return new Responders(
                achieved.epoch(), quorums, regions, nowNanos, lastMoveEpoch(requested.key, achieved.epoch()));
    }

    long lastMoveEpoch(Key key, Epoch epoch) {
        Ring ring = ringAt(epoch);
        return ring == null
                ? epoch.packed()
                : ring.regions().all().stream()
                        .mapToLong(region ->
                                Math.max(region.since(), region.ownership().changedAt(ring.partition(key))))
                        .max()
                        .orElseThrow();
    }

    /** Records that a node may be unavailable within its region, so that later moves may switch without it. */
    public void onLocalFault() {
        hadLocalFault = true;
    }

    /** Whether the machines are in several regions, even if the ring has only one yet. */
    boolean hasRegions() {
        return cluster.shape().topology().regions().size() > 1;
    }

    boolean hadLocalFault() {
        return hadLocalFault;
    }

    /**
     * Whether a read must return an acknowledged write. Copies that a disk may have lost since do not count. If the
     * key's partition has moved between the two, the new owners have every write only if all previous owners were
     * available.
     */
    public boolean mustSee(Responders read, long readStartNanos, Responders write) {
        if (write.responseNanos() >= readStartNanos || !read.overlaps(write)) {
            return false;
        }
        boolean intact = diskLosses.lostCopies(write, region -> true) == 0;
        return read.hasSameOwners(write)
                ? intact
                        || read.overlaps(
                                write.withoutLostCopies(region -> diskLosses.lostCopies(write, region::equals)))
                : intact && !hadLocalFault && !write.epoch().isAfter(read.epoch());
    }

    /** Whether an attempt of a write has a durable copy that no fault can have destroyed. */
    boolean survives(LogicalWrite.Attempt attempt) {
        AchievedQuorum achieved = attempt.achievedQuorum();
        return achieved != null
                && achieved.durable() > diskLosses.lostCopies(attempt.responders(), region -> true)
                && !mayBeLost(attempt.responders());
    }

    /**
     * Returns the minimum responders of the quorum read that preceded an acknowledged write. Hints may have counted for
     * it.
     */
    public Responders ofPrecedingRead(String region, Key key, AchievedQuorum achieved, long startNanos) {
        int replicas = smallestReplicaSet(region, key, achieved);
        RequestedQuorum read =
                buckets.settingsSince(key, startNanos).weakestQuorum(new RequestedQuorum(key, null, null), replicas);
        Ring ring = ringAt(achieved.epoch());
        boolean hasFallbacks = ring == null
                || ring.regions()
                        .byName(claimedRegions(region, achieved).get(0))
                        .map(localRegion ->
                                ring.members().inRegion(localRegion.id()).size() > replicas)
                        .orElse(true);
        int owners = hadLocalFault && hasFallbacks ? read.ownersNeeded(replicas) : read.repliesNeeded(replicas);
        return of(
                claimedRegions(region, achieved).get(0),
                read,
                new AchievedQuorum(owners, owners, owners, 0, 0, achieved.epoch()));
    }

    /** Returns the size of a key's current or target replica set in the coordinator's region, whichever is smaller. */
    public int smallestReplicaSet(String region, Key key, AchievedQuorum achieved) {
        if (!cluster.shape().hasRegions()) {
            return REPLICAS;
        }
        Ring ring = ringAt(achieved.epoch());
        if (ring == null) {
            return 1;
        }
        Region localRegion = ring.regions()
                .byName(claimedRegions(region, achieved).get(0))
                .orElse(ring.regions().home());
        return Math.min(
                localRegion.current(ring.partition(key)).size(),
                localRegion.ownership().targetOrCurrent(ring.partition(key)).size());
    }

    /** The regions in which a response claims to have reached its quorum, the coordinator's first. */
    public static List<String> claimedRegions(String coordinatorRegion, AchievedQuorum achieved) {
        AchievedRegions regions = achieved.regions();
        return regions == null ? List.of(coordinatorRegion) : regions.reached();
    }

    /** Returns a ring version, seen from any region, or {@code null} if no node was found to use it. */
    public @Nullable Ring ringAt(Epoch epoch) {
        if (!rings.containsKey(epoch)) {
            for (RunningNode node : cluster.running()) {
                Ring ring = node.ring();
                if (ring != null) {
                    rings.putIfAbsent(ring.epoch(), ring);
                }
            }
        }
        return rings.get(epoch);
    }

    /** Records that a region has lost all writes that only it had acknowledged in a period. */
    public void onLoss(String region, long fromNanos, long untilNanos) {
        lostRegion = region;
        lostFromNanos = fromNanos;
        lostUntilNanos = untilNanos;
    }

    /** Records the report that the lost region's writes from before this time are in another region. */
    public void onReportedSafe(long untilNanos) {
        lostFromNanos = Math.max(lostFromNanos, untilNanos);
    }

    /** Whether an acknowledged write may have been lost with its region. */
    public boolean mayBeLost(Responders write) {
        return write.quorums().keySet().equals(Set.of(lostRegion))
                && write.responseNanos() >= lostFromNanos
                && write.responseNanos() <= lostUntilNanos;
    }
}
