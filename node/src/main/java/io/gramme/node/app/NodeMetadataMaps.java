package io.gramme.node.app;

import io.gramme.gossip.Announcement;
import io.gramme.node.base.config.GrammeConfig;
import io.gramme.node.cluster.access.AccessTokenRegistry;
import io.gramme.node.cluster.backup.BackupRegistry;
import io.gramme.node.cluster.buckets.BucketRegistry;
import io.gramme.node.cluster.indexes.IndexRegistry;
import io.gramme.node.cluster.membership.ClusterEvents;
import io.gramme.node.cluster.membership.ClusterViewPublisher;
import io.gramme.node.cluster.membership.Membership;
import io.gramme.node.cluster.metadata.MetadataMap;
import io.gramme.node.cluster.metadata.MetadataReplicator;
import io.gramme.node.cluster.transport.Transport;
import io.gramme.ring.NodeId;
import io.gramme.ring.Ring;
import java.util.List;

/** The small maps on every node: bucket settings, tokens, backup state and indexes. Confined to the control loop. */
final class NodeMetadataMaps {
    private final BucketRegistry buckets;
    private final AccessTokenRegistry tokens;
    private final BackupRegistry backup;
    private final IndexRegistry indexes;
    private final List<MetadataReplicator> replicators;

    /** The maps' dependencies. */
    record Shared(Membership membership, Transport control, ClusterEvents events, ClusterViewPublisher publisher) {}

    NodeMetadataMaps(GrammeConfig config, NodePorts ports, NodeDisk disk, Shared shared) {
        buckets = new BucketRegistry(
                map(ports, shared, NodeDisk.Cell.BUCKETS),
                () -> replicas(shared.publisher(), config),
                () -> level(shared.publisher()),
                disk.buckets());
        tokens = new AccessTokenRegistry(
                map(ports, shared, NodeDisk.Cell.TOKENS), config.auth().tokens(), disk.tokens(), disk.ring() != null);
        backup = new BackupRegistry(
                map(ports, shared, NodeDisk.Cell.BACKUP),
                replicatorPorts(ports, shared, "backup"),
                shared.membership(),
                disk.backup());
        indexes = new IndexRegistry(
                map(ports, shared, NodeDisk.Cell.INDEXES),
                replicatorPorts(ports, shared, "indexes"),
                shared.membership(),
                bucket -> buckets.views(0).policy(bucket).isProtected(),
                disk.indexes());
        replicators = List.of(
                new MetadataReplicator(
                        buckets.map(),
                        BucketRegistry.replicationKind(shared.publisher()),
                        shared.membership(),
                        replicatorPorts(ports, shared, "buckets")),
                new MetadataReplicator(
                        tokens.map(),
                        tokens.replicationKind(),
                        shared.membership(),
                        replicatorPorts(ports, shared, "tokens")));
    }

    private static int replicas(ClusterViewPublisher publisher, GrammeConfig config) {
        Ring ring = publisher.current().ring();
        return ring == null ? config.replication().n() : ring.regions().maxReplicas();
    }

    private static int level(ClusterViewPublisher publisher) {
        Ring ring = publisher.current().ring();
        return ring == null ? 1 : ring.level().number();
    }

    private static MetadataMap.Ports map(NodePorts ports, Shared shared, NodeDisk.Cell cell) {
        return new MetadataMap.Ports(ports.clock(), cell.writer(ports), shared.events(), ports.loops());
    }

    private static MetadataReplicator.Ports replicatorPorts(NodePorts ports, Shared shared, String name) {
        return new MetadataReplicator.Ports(
                shared.control(),
                ports.control().timers(),
                ports.randomness().fork(name),
                shared.events(),
                shared.publisher());
    }

    BucketRegistry buckets() {
        return buckets;
    }

    AccessTokenRegistry tokens() {
        return tokens;
    }

    BackupRegistry backup() {
        return backup;
    }

    IndexRegistry indexes() {
        return indexes;
    }

    /** Starts replication. Call once a ring is known and this node is a member or is joining. */
    void start() {
        replicators.forEach(MetadataReplicator::start);
        backup.start();
        indexes.start();
        Runnable dropIndexes = () ->
                indexes.dropIndexesOf(bucket -> buckets.views(0).policy(bucket).isDropped());
        buckets.onChange(dropIndexes);
        dropIndexes.run();
    }

    void stop() {
        replicators.forEach(MetadataReplicator::stop);
        backup.stop();
        indexes.stop();
    }

    void onAnnouncement(Announcement announcement, NodeId from) {
        replicators.forEach(replicator -> replicator.onAnnouncement(announcement, from));
        backup.onAnnouncement(announcement, from);
        indexes.onAnnouncement(announcement, from);
    }
}
