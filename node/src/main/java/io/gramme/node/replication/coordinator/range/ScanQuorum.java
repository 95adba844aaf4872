package io.gramme.node.replication.coordinator.range;

import io.gramme.node.cluster.buckets.BucketSettings;
import io.gramme.node.cluster.buckets.RegionQuorum;
import io.gramme.node.cluster.transport.RequestedQuorum;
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
        WriteRequest.Options deleteOptions = request.clearOptions();
        return deleteOptions == null || !ring.regions().isMultiRegion()
                ? RegionQuorum.LOCAL
                : Quorums.writeRegions(deleteOptions, bucket);
    }

    /** The number of owners that must respond in the route's region. */
    public int ownersNeeded(Route route) {
        Integer r = request.quorumIn(route.preferences().current());
        int readQuorum = r != null && request.needsMajority()
                ? r
                : Quorums.scanQuorum(r, bucket, settings, route.ring(), route.partition());
        WriteRequest.Options deleteOptions = request.clearOptions();
        if (deleteOptions == null) {
            return readQuorum;
        }
        RequestedQuorum deleteQuorum = new RequestedQuorum(deleteOptions.w(), deleteOptions.pw());
        return Math.max(
                readQuorum,
                Quorums.relayedWrite(deleteQuorum, bucket, settings, route)
                        .forReplicaSet(route.preferences().current())
                        .count());
    }
}
