package io.gramme.node.cluster.membership;

import io.gramme.gossip.MemberView;
import io.gramme.ring.Member;
import io.gramme.ring.NodeId;
import io.gramme.ring.Region;
import io.gramme.ring.Ring;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks each node's region for gossip and the transport, which treat links between regions differently. The ring
 * decides for its members. Other nodes are in the region that they announce, even if the ring does not have it yet.
 * Confined to the control loop.
 */
final class PeerRegions {
    private final NodeId self;
    private final GossipDriver driver;
    private final PeerAddressBook peers;
    private final Map<NodeId, String> announced = new TreeMap<>();
    private Map<NodeId, Integer> published = Map.of();
    private @Nullable Ring ring;

    PeerRegions(NodeId self, GossipDriver driver, PeerAddressBook peers) {
        this.self = self;
        this.driver = driver;
        this.peers = peers;
    }

    /** Applies a ring. Call once gossip has started. */
    void onRing(Ring newest, NodeProfile profile) {
        ring = newest;
        updateRegion(self, AnnouncedLocation.of(profile, newest).region());
        publish();
    }

    void onMember(MemberView member) {
        if (updateRegion(
                Membership.idOf(member), AnnouncedLocation.of(member.meta()).region())) {
            publish();
        }
    }

    void forget(NodeId node) {
        if (updateRegion(node, "")) {
            publish();
        }
    }

    private boolean updateRegion(NodeId node, String region) {
        return region.isEmpty() ? announced.remove(node) != null : !region.equals(announced.put(node, region));
    }

    private void publish() {
        Map<NodeId, Integer> regions = ring == null ? Map.of() : regionIds(ring);
        if (regions.equals(published)) {
            return;
        }
        published = regions;
        Map<io.gramme.gossip.NodeId, Integer> converted = new HashMap<>();
        Set<NodeId> remote = new HashSet<>();
        regions.forEach((node, region) -> {
            converted.put(GossipConversions.toGossip(node), region);
            if (!region.equals(regions.get(self))) {
                remote.add(node);
            }
        });
        peers.setRemoteNodes(remote);
        driver.dispatch((gossip, now) -> gossip.onRegions(now, converted));
    }

    /** Returns the region ids, with negative ones for regions that the ring lacks; empty if all are the same. */
    private Map<NodeId, Integer> regionIds(Ring current) {
        Map<NodeId, Integer> regions = new HashMap<>();
        Map<String, Integer> provisionalIds = new HashMap<>();
        for (Member member : current.members().all()) {
            regions.put(member.id(), member.region());
        }
        announced.forEach((node, name) -> regions.computeIfAbsent(
                node,
                id -> current.regions()
                        .byName(name)
                        .map(Region::id)
                        .orElseGet(() -> provisionalIds.computeIfAbsent(name, key -> -1 - provisionalIds.size()))));
        return new HashSet<>(regions.values()).size() > 1 ? regions : Map.of();
    }
}
