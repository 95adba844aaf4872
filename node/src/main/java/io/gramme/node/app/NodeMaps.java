package io.gramme.node.app;

import io.gramme.gossip.Announcement;
import io.gramme.node.access.TokenRegistry;
import io.gramme.node.buckets.BucketRegistry;
import io.gramme.node.config.GrammeConfig;
import io.gramme.node.membership.ClusterEvents;
import io.gramme.node.membership.Membership;
import io.gramme.node.membership.ViewBoard;
import io.gramme.node.spread.Spread;
import io.gramme.node.spread.SpreadMap;
import io.gramme.node.transport.Transport;
import io.gramme.ring.NodeId;
import io.gramme.ring.Ring;
import java.util.List;

/** The small maps replicated to every node: bucket settings and access tokens. Confined to the control loop. */
final class NodeMaps {
    private final BucketRegistry buckets;
    private final TokenRegistry tokens;
    private final List<Spread> spreads;

    /** The maps' dependencies. */
    record Shared(Membership membership, Transport control, ClusterEvents events, ViewBoard board) {}

    NodeMaps(GrammeConfig config, NodePorts ports, NodeDisk disk, Shared shared) {
        buckets = new BucketRegistry(
                map(ports, shared, NodeDisk.Cell.BUCKETS),
                config.replication().n(),
                () -> level(shared.board()),
                disk.buckets());
        tokens = new TokenRegistry(
                map(ports, shared, NodeDisk.Cell.TOKENS), config.auth().tokens(), disk.tokens(), disk.ring() != null);
        spreads = List.of(
                new Spread(
                        buckets.map(),
                        BucketRegistry.kind(shared.board()),
                        shared.membership(),
                        spread(ports, shared, "buckets")),
                new Spread(tokens.map(), tokens.kind(), shared.membership(), spread(ports, shared, "tokens")));
    }

    private static int level(ViewBoard board) {
        Ring ring = board.current().ring();
        return ring == null ? 1 : ring.level().number();
    }

    private static SpreadMap.Ports map(NodePorts ports, Shared shared, NodeDisk.Cell cell) {
        return new SpreadMap.Ports(ports.clock(), cell.writer(ports), shared.events(), ports.loops());
    }

    private static Spread.Ports spread(NodePorts ports, Shared shared, String name) {
        return new Spread.Ports(
                shared.control(),
                ports.control().timers(),
                ports.randomness().fork(name),
                shared.events(),
                shared.board());
    }

    BucketRegistry buckets() {
        return buckets;
    }

    TokenRegistry tokens() {
        return tokens;
    }

    /** Starts replication. Call once a ring is known and this node is a member or is joining. */
    void start() {
        spreads.forEach(Spread::start);
    }

    void stop() {
        spreads.forEach(Spread::stop);
    }

    void onAnnouncement(Announcement announcement, NodeId from) {
        spreads.forEach(spread -> spread.onAnnouncement(announcement, from));
    }
}
