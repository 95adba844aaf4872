package io.gramme.node.replication.coordinator.quorum;

import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.cluster.buckets.BucketSettings;
import io.gramme.node.cluster.buckets.RegionQuorum;
import io.gramme.node.cluster.transport.NamedQuorum;
import io.gramme.node.replication.coordinator.CoordinatorSettings;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.ReadRequest;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.RequestFailure.Reason;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.ring.Ring;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Resolves a request's consistency level from the request, then the bucket, then the node's defaults. A request's R or
 * W that exceeds the replica set is rejected, not lowered. The values of a bucket or a node are lowered to N, because
 * they outlast a change of N and apply in regions with different N. If there are fewer than N nodes, the default is
 * always a majority of the replica set.
 */
public final class Quorums {
    /** Either a consistency level or a failure. */
    public record Result(
            @Nullable ConsistencyLevel level, @Nullable RequestFailure failure) {}

    /** The explicit values of R and PR, or of W and PW; {@code null} if unset. */
    private record Named(
            String name, @Nullable Integer count, @Nullable Integer owners) {}

    private Quorums() {}

    public static Result read(ReadRequest request, BucketSettings bucket, CoordinatorSettings settings, Route route) {
        int limit = limit(route.ring(), route.partition());
        Named named = new Named("r", first(request.r(), bucket.r(), limit), first(request.pr(), bucket.pr(), limit));
        return resolve(named, new ConsistencyLevel(settings.r(), settings.pr(), sloppy(bucket, settings)), route);
    }

    public static Result write(
            WriteRequest.Options options, BucketSettings bucket, CoordinatorSettings settings, Route route) {
        int limit = limit(route.ring(), route.partition());
        Named named = new Named("w", first(options.w(), bucket.w(), limit), first(options.pw(), bucket.pw(), limit));
        return resolve(named, new ConsistencyLevel(settings.w(), settings.pw(), sloppy(bucket, settings)), route);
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
            NamedQuorum asked, BucketSettings bucket, CoordinatorSettings settings, Route route) {
        Named named = new Named("w", first(asked.count(), bucket.w()), first(asked.owners(), bucket.pw()));
        ConsistencyLevel level =
                lowered(named, new ConsistencyLevel(settings.w(), settings.pw(), sloppy(bucket, settings)), route);
        return new ConsistencyLevel(level.count(), Math.max(1, level.owners()), level.sloppy(), level.majority());
    }

    /** Returns the level of a read from another region, lowered like that of {@link #relayedWrite}. */
    public static ConsistencyLevel relayedRead(
            NamedQuorum asked, BucketSettings bucket, CoordinatorSettings settings, Route route) {
        Named named = new Named("r", first(asked.count(), bucket.r()), first(asked.owners(), bucket.pr()));
        return lowered(named, new ConsistencyLevel(settings.r(), settings.pr(), sloppy(bucket, settings)), route);
    }

    private static ConsistencyLevel lowered(Named named, ConsistencyLevel defaults, Route route) {
        int most = Math.min(
                route.preferences().current().size(), route.ring().shape().replicas());
        Named fitting = new Named(named.name(), atMost(named.count(), most), atMost(named.owners(), most));
        return Invariants.present(resolve(fitting, defaults, route).level(), "a quorum within the replica set");
    }

    private static @Nullable Integer atMost(@Nullable Integer value, int most) {
        return value == null ? null : Integer.valueOf(Math.min(value, most));
    }

    /** Returns the owners that must respond for a partition of a listing. The caller rejects an excessive value. */
    public static int listing(
            @Nullable Integer r, BucketSettings bucket, CoordinatorSettings settings, Ring ring, int partition) {
        Integer named = first(r, bucket.r(), limit(ring, partition));
        int row = ring.current(partition).size();
        int byDefault = isMajority(settings.r(), ring, partition) ? row / 2 + 1 : Math.min(settings.r(), row);
        return Math.max(1, named != null ? named : byDefault);
    }

    /** Like {@link #listing}, for a scan of names. Only owners respond to it, so PR can only raise the number. */
    public static int names(@Nullable Integer r, BucketSettings bucket, CoordinatorSettings settings, Route route) {
        int row = route.preferences().current().size();
        Integer pr = atMost(bucket.pr(), limit(route.ring(), route.partition()));
        return Math.max(
                listing(r, bucket, settings, route.ring(), route.partition()),
                pr != null ? pr : Math.min(settings.pr(), row));
    }

    /** The highest valid quorum: N, or the size of a replica set that has not shrunk to N yet. */
    private static int limit(Ring ring, int partition) {
        return Math.max(ring.shape().replicas(), ring.current(partition).size());
    }

    private static @Nullable Integer first(@Nullable Integer request, @Nullable Integer bucket) {
        return request != null ? request : bucket;
    }

    private static @Nullable Integer first(@Nullable Integer request, @Nullable Integer bucket, int limit) {
        return first(request, atMost(bucket, limit));
    }

    /** Whether a node's default R or W stands for a majority of the partition's replica set. */
    private static boolean isMajority(int configured, Ring ring, int partition) {
        return configured == CoordinatorSettings.MAJORITY
                || ring.ownership().intended(partition).size() < ring.shape().replicas();
    }

    /** Whether fallbacks count towards the quorums of a bucket. */
    public static boolean sloppy(BucketSettings bucket, CoordinatorSettings settings) {
        Boolean sloppy = bucket.sloppy();
        return sloppy != null ? sloppy : settings.sloppy();
    }

    private static Result resolve(Named named, ConsistencyLevel defaults, Route route) {
        Ring ring = route.ring();
        int row = route.preferences().current().size();
        int replicas = limit(ring, route.partition());
        Integer count = named.count();
        Integer owners = named.owners();
        if ((count != null && (count < 1 || count > replicas))
                || (owners != null && (owners < 0 || owners > replicas))) {
            String range = count != null && (count < 1 || count > replicas)
                    ? named.name() + "=" + count + ", allowed 1.." + replicas
                    : "p" + named.name() + "=" + owners + ", allowed 0.." + replicas;
            return refused(Reason.INVALID_PARAMETER, 0, 0, range, route);
        }
        int most = Math.max(count == null ? 0 : count, owners == null ? 0 : owners);
        if (most > row) {
            String detail =
                    "the partition has " + row + " owners, fewer than N=" + replicas + "; " + most + " were requested";
            return refused(Reason.NOT_ENOUGH_REPLICAS, most, row, detail, route);
        }
        boolean majority = count == null && isMajority(defaults.count(), ring, route.partition());
        int byDefault = majority ? row / 2 + 1 : Math.min(defaults.count(), row);
        int needed = count != null ? count : byDefault;
        int primaries = owners != null ? owners : Math.min(defaults.owners(), row);
        return new Result(
                new ConsistencyLevel(Math.max(needed, primaries), primaries, defaults.sloppy(), majority), null);
    }

    private static Result refused(Reason reason, int needed, int got, String detail, Route route) {
        return new Result(
                null,
                new RequestFailure(reason, needed, got, List.of(), Outcome.NONE, detail, null, null, 0, route.epoch()));
    }
}
