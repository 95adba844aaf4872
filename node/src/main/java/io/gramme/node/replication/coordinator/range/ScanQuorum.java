package io.gramme.node.replication.coordinator.range;

import io.gramme.node.cluster.buckets.BucketSettings;
import io.gramme.node.cluster.buckets.RegionQuorum;
import io.gramme.node.cluster.transport.NamedQuorum;
import io.gramme.node.replication.coordinator.CoordinatorSettings;
import io.gramme.node.replication.coordinator.ListRequest;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.quorum.Quorums;
import io.gramme.node.replication.coordinator.quorum.Route;
import io.gramme.node.replication.coordinator.shard.Shard;
import io.gramme.ring.Ring;

/**
 * The owners and regions that must respond for a page. A list needs R owners of its own region. A clear also needs the
 * quorum of its deletes: a delete that missed it hides the key from some replicas, and only the others can show that it
 * must be repeated.
 */
public record ScanQuorum(ListRequest request, BucketSettings bucket, CoordinatorSettings settings) {
    public static ScanQuorum of(Shard shard, ListRequest request) {
        return new ScanQuorum(
                request, shard.ports.buckets().settings(request.selection().bucket()), shard.settings);
    }

    public RegionQuorum regions(Ring ring) {
        WriteRequest.Options deletes = request.clearing();
        return deletes == null || !ring.regions().isSeveral()
                ? RegionQuorum.LOCAL
                : Quorums.writeRegions(deletes, bucket);
    }

    /** The number of owners that must respond in the route's region. */
    public int owners(Route route) {
        Integer r = request.quorumIn(route.preferences().current());
        int readers = r != null && request.needsMajority() ? r : Quorums.names(r, bucket, settings, route);
        WriteRequest.Options deletes = request.clearing();
        if (deletes == null) {
            return readers;
        }
        NamedQuorum named = new NamedQuorum(deletes.w(), deletes.pw());
        return Math.max(
                readers,
                Quorums.relayedWrite(named, bucket, settings, route)
                        .in(route.preferences().current())
                        .count());
    }
}
