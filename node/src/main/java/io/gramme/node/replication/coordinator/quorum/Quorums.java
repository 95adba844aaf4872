package io.gramme.node.replication.coordinator.quorum;

import io.gramme.node.cluster.buckets.BucketSettings;
import io.gramme.node.cluster.buckets.RegionQuorum;
import io.gramme.node.cluster.transport.RequestedQuorum;
import io.gramme.node.replication.coordinator.CoordinatorSettings;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.ReadRequest;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.RequestFailure.Reason;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.ring.Ring;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Resolves a request's consistency level from the request, then the bucket, then the node's defaults. A request's R or
 * W that exceeds the replica set is rejected, not lowered. The values of a bucket or a node are lowered to each replica
 * set, because they outlast a change of N and apply in regions with different N. If there are fewer than N nodes, the
 * default is always a majority of the replica set.
 */
public final class Quorums {
    /** Either a consistency level or a failure. */
    public record Result(
            @Nullable ConsistencyLevel level, @Nullable RequestFailure failure) {}

    /** The explicit values of R and PR, or of W and PW; {@code null} if unset. */
    private record Overrides(
            @Nullable Integer count, @Nullable Integer owners) {
        Overrides orElse(@Nullable Integer otherCount, @Nullable Integer otherOwners) {
            return new Overrides(firstNonNull(count, otherCount), firstNonNull(owners, otherOwners));
        }
    }

    private Quorums() {}

    public static Result read(ReadRequest request, BucketSettings bucket, CoordinatorSettings settings, Route route) {
        Overrides requested = new Overrides(request.r(), request.pr());
        return validate("r", requested, readLevel(requested, bucket, settings, route), route);
    }

    public static Result write(
            WriteRequest.Options options, BucketSettings bucket, CoordinatorSettings settings, Route route) {
        Overrides requested = new Overrides(options.w(), options.pw());
        return validate("w", requested, writeLevel(requested, bucket, settings, route), route);
    }

    private static ConsistencyLevel readLevel(
            Overrides requested, BucketSettings bucket, CoordinatorSettings settings, Route route) {
        ConsistencyLevel defaults = new ConsistencyLevel(settings.r(), settings.pr(), isSloppy(bucket, settings));
        return resolve(requested.orElse(bucket.r(), bucket.pr()), defaults, route.ring(), route.partition());
    }

    private static ConsistencyLevel writeLevel(
            Overrides requested, BucketSettings bucket, CoordinatorSettings settings, Route route) {
        ConsistencyLevel defaults = new ConsistencyLevel(settings.w(), settings.pw(), isSloppy(bucket, settings));
        return resolve(requested.orElse(bucket.w(), bucket.pw()), defaults, route.ring(), route.partition());
    }

    /** Returns the level of a read for which neither the request nor the bucket sets anything. */
    public static ConsistencyLevel defaultRead(CoordinatorSettings settings, Ring ring, int partition) {
        return defaultLevel(new ConsistencyLevel(settings.r(), settings.pr(), settings.sloppy()), ring, partition);
    }

    /** Like {@link #defaultRead}, for a write. */
    public static ConsistencyLevel defaultWrite(CoordinatorSettings settings, Ring ring, int partition) {
        return defaultLevel(new ConsistencyLevel(settings.w(), settings.pw(), settings.sloppy()), ring, partition);
    }

    private static ConsistencyLevel defaultLevel(ConsistencyLevel configured, Ring ring, int partition) {
        return resolve(new Overrides(null, null), configured, ring, partition).forReplicaSet(ring.current(partition));
    }

    /** Returns the regions that a read needs: those of the request, then those of the bucket, or the local one. */
    public static RegionQuorum readRegions(ReadRequest request, BucketSettings bucket) {
        return regions(request.regions(), bucket.readRegions());
    }

    /** Like {@link #readRegions}, for a write and its conditions. */
    public static RegionQuorum writeRegions(WriteRequest.Options options, BucketSettings bucket) {
        return regions(options.regions(), bucket.writeRegions());
    }

    private static RegionQuorum regions(@Nullable RegionQuorum request, @Nullable RegionQuorum bucket) {
        return request != null ? request : bucket != null ? bucket : RegionQuorum.LOCAL;
    }

    /**
     * Returns the level of a write from another region. That region may have a larger N, so the values are lowered to
     * this replica set. At least one owner must acknowledge, because the sender takes the record to be on an owner.
     */
    public static ConsistencyLevel relayedWrite(
            RequestedQuorum requested, BucketSettings bucket, CoordinatorSettings settings, Route route) {
        return writeLevel(new Overrides(requested.count(), requested.owners()), bucket, settings, route)
                .withAnOwner();
    }

    /** Returns the level of a read from another region, lowered like that of {@link #relayedWrite}. */
    public static ConsistencyLevel relayedRead(
            RequestedQuorum requested, BucketSettings bucket, CoordinatorSettings settings, Route route) {
        return readLevel(new Overrides(requested.count(), requested.owners()), bucket, settings, route);
    }

    private static @Nullable Integer cap(@Nullable Integer value, int max) {
        return value == null ? null : Integer.valueOf(Math.min(value, max));
    }

    /** Returns the owners that must respond for a partition of a listing. The caller rejects an excessive value. */
    public static int listQuorum(
            @Nullable Integer r, BucketSettings bucket, CoordinatorSettings settings, Ring ring, int partition) {
        int setSize = ring.current(partition).size();
        Integer explicit = firstNonNull(r, cap(bucket.r(), setSize));
        int defaultCount =
                isMajority(settings.r(), ring, partition) ? setSize / 2 + 1 : Math.min(settings.r(), setSize);
        return Math.max(1, explicit != null ? explicit : defaultCount);
    }

    /** Like {@link #listQuorum}, for a scan of an index. Only owners respond, so PR can only raise the number. */
    public static int scanQuorum(
            @Nullable Integer r, BucketSettings bucket, CoordinatorSettings settings, Ring ring, int partition) {
        int setSize = ring.current(partition).size();
        Integer pr = cap(bucket.pr(), setSize);
        return Math.max(
                listQuorum(r, bucket, settings, ring, partition), pr != null ? pr : Math.min(settings.pr(), setSize));
    }

    /** The highest valid quorum: N, or the size of a replica set that has not shrunk to N yet. */
    private static int maxQuorum(Ring ring, int partition) {
        return Math.max(ring.shape().replicas(), ring.current(partition).size());
    }

    private static @Nullable Integer firstNonNull(@Nullable Integer request, @Nullable Integer bucket) {
        return request != null ? request : bucket;
    }

    /** Whether a node's default R or W stands for a majority of the partition's replica set. */
    private static boolean isMajority(int configured, Ring ring, int partition) {
        return configured == CoordinatorSettings.MAJORITY
                || (ring.ownership().targetOrCurrent(partition).size()
                                < ring.shape().replicas()
                        && ring.members().activeIn(ring.region().id()).size()
                                < ring.shape().replicas());
    }

    /** Whether fallbacks count towards the quorums of a bucket. */
    public static boolean isSloppy(BucketSettings bucket, CoordinatorSettings settings) {
        Boolean sloppy = bucket.sloppy();
        return sloppy != null ? sloppy : settings.sloppy();
    }

    private static ConsistencyLevel resolve(Overrides overrides, ConsistencyLevel defaults, Ring ring, int partition) {
        Integer count = overrides.count();
        boolean majority = count == null && isMajority(defaults.count(), ring, partition);
        int defaultCount = majority ? ring.current(partition).size() / 2 + 1 : defaults.count();
        int owners = Objects.requireNonNullElse(overrides.owners(), defaults.ownersNeeded());
        return new ConsistencyLevel(
                Math.max(count != null ? count : defaultCount, owners), owners, defaults.sloppy(), majority);
    }

    /** Refuses a request whose own values exceed the replica set, and otherwise makes them the level's minimum. */
    private static Result validate(String parameterName, Overrides overrides, ConsistencyLevel level, Route route) {
        Ring ring = route.ring();
        int setSize = route.preferences().current().size();
        int replicas = maxQuorum(ring, route.partition());
        Integer count = overrides.count();
        Integer owners = overrides.owners();
        if ((count != null && (count < 1 || count > replicas))
                || (owners != null && (owners < 0 || owners > replicas))) {
            String range = count != null && (count < 1 || count > replicas)
                    ? parameterName + "=" + count + ", allowed 1.." + replicas
                    : "p" + parameterName + "=" + owners + ", allowed 0.." + replicas;
            return reject(Reason.INVALID_PARAMETER, 0, 0, range, route);
        }
        int max = Math.max(count == null ? 0 : count, owners == null ? 0 : owners);
        if (max > setSize) {
            String detail = "the partition has " + setSize + " owners, fewer than N=" + replicas + "; " + max
                    + " were requested";
            return reject(Reason.NOT_ENOUGH_REPLICAS, max, setSize, detail, route);
        }
        return new Result(
                new ConsistencyLevel(level.count(), level.ownersNeeded(), level.sloppy(), level.majority(), max), null);
    }

    private static Result reject(Reason reason, int needed, int received, String detail, Route route) {
        return new Result(
                null,
                new RequestFailure(
                        reason, needed, received, List.of(), Outcome.NONE, detail, null, null, 0, route.epoch()));
    }
}
