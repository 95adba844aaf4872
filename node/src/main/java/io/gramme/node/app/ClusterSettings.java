package io.gramme.node.app;

import io.gramme.gossip.GossipConfig;
import io.gramme.gossip.Secrets;
import io.gramme.node.base.config.Address;
import io.gramme.node.base.config.GrammeConfig;
import io.gramme.node.cluster.membership.DiskIdentity;
import io.gramme.node.cluster.membership.Membership;
import io.gramme.node.cluster.membership.NodeProfile;
import io.gramme.node.cluster.topology.BootstrapGuard;
import io.gramme.node.cluster.topology.BootstrapGuard.FormerMembership;
import io.gramme.node.cluster.topology.RingStore;
import io.gramme.node.cluster.topology.SeedList;
import io.gramme.node.cluster.transport.ClusterSecret;
import io.gramme.node.cluster.transport.PeerAddress;
import io.gramme.node.store.causality.ActorIdentity;
import io.gramme.ring.Addresses;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.NodeId;
import io.gramme.ring.Ring;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Translates the configuration into the settings that membership and the ring use. */
final class ClusterSettings {
    private static final int MAX_MEMBER_SEEDS = 8;

    private ClusterSettings() {}

    /** Returns the settings for joining a cluster's gossip. */
    static Membership.JoinParameters joinParameters(
            GrammeConfig config, ClusterSecret secret, Ring ring, NodeId self, Optional<byte[]> peers) {
        List<byte[]> keys = secret.packetKeys(ring.shape().cluster());
        Secrets secrets = keys.size() > 1 ? new Secrets(keys.get(0), keys.get(1)) : new Secrets(keys.get(0));
        Set<PeerAddress> seeds =
                new LinkedHashSet<>(peerAddresses(config.cluster().seeds()));
        if (ring.members().byId(self).isEmpty()) {
            // The ring may have come from a node that is not a seed, while the only seed is this node's own address.
            ring.members().active().stream()
                    .sorted(Comparator.comparing(member -> !ring.isLocal(member.index())))
                    .limit(MAX_MEMBER_SEEDS)
                    .forEach(member ->
                            seeds.add(PeerAddress.parse(member.addresses().peer())));
        }
        return new Membership.JoinParameters(gossip(config.gossip()), secrets, List.copyOf(seeds), peers);
    }

    private static List<PeerAddress> peerAddresses(List<Address> addresses) {
        return addresses.stream()
                .map(address -> new PeerAddress(address.host(), address.port()))
                .toList();
    }

    /** Returns the settings that keep this node from bootstrapping a second cluster. */
    static BootstrapGuard.Settings bootstrapGuardSettings(
            GrammeConfig config, Addresses advertised, @Nullable FormerMembership former) {
        PeerAddress peer = PeerAddress.parse(advertised.peer());
        boolean exposed = config.cluster().secret().isPresent() && !new Address(peer.host(), peer.port()).isLoopback();
        Address listener = config.listen().admin();
        String admin = listener.isLoopback() && listener.port() != 0 ? listener.toString() : advertised.admin();
        return new BootstrapGuard.Settings(
                config.bootstrap().auto(),
                peerAddresses(config.bootstrap().contacts()),
                exposed,
                former,
                "gramme cluster bootstrap --admin " + (config.tls().isOn() ? "https://" : "http://") + admin);
    }

    private static GossipConfig gossip(GrammeConfig.Gossip configured) {
        GossipConfig base = GossipConfig.lan();
        int probeIntervalMillis = (int) configured.probeInterval().toMillis();
        return new GossipConfig(
                probeIntervalMillis,
                (int) Math.min(configured.probeTimeout().toMillis(), probeIntervalMillis - 1L),
                base.indirectProbes(),
                configured.suspicionMultiplier(),
                base.suspicionMaxMult(),
                base.retransmitMult(),
                (int) configured.interval().toMillis(),
                base.gossipFanout(),
                base.gossipToDeadMillis(),
                base.pushPullMillis(),
                base.reconnectMillis(),
                base.seedRetryMillis(),
                base.forgetMillis(),
                base.stallMillis());
    }

    /** Returns the profile that this node advertises. The configured weight is converted to hundredths. */
    static NodeProfile profile(GrammeConfig config, Addresses advertised, FeatureLevel supportedLevel) {
        int weight = (int) Math.max(1, Math.round(config.node().weight() * 100));
        return new NodeProfile(
                config.cluster().name(),
                config.node().name(),
                config.node().region(),
                config.node().zone(),
                weight,
                advertised,
                supportedLevel,
                config.node()
                        .replaceAfter()
                        .map(delay -> (int) delay.toSeconds())
                        .orElse(0));
    }

    /** Returns the initial members and the number required for bootstrap. */
    static SeedList seeds(GrammeConfig config, Addresses advertised) {
        return SeedList.of(
                peerAddresses(config.cluster().seeds()),
                PeerAddress.parse(advertised.peer()),
                config.cluster().bootstrapExpect());
    }

    /** Returns the cluster secret, or {@link ClusterSecret#none} if none is configured. */
    static ClusterSecret secret(GrammeConfig config) {
        return config.cluster()
                .secret()
                .map(current -> ClusterSecret.of(
                        new String(current.bytes(), StandardCharsets.UTF_8),
                        config.cluster()
                                .previousSecret()
                                .map(previous -> new String(previous.bytes(), StandardCharsets.UTF_8))
                                .orElse(null)))
                .orElseGet(ClusterSecret::none);
    }

    /** Returns this node's configured values for the settings that bootstrap uses. */
    static RingStore.ConfiguredShape configuredShape(GrammeConfig config) {
        return new RingStore.ConfiguredShape(
                config.replication().partitions(), config.replication().n());
    }

    /** Returns the node's actor identity in a ring, or {@code null} if it is not a ring member. */
    static @Nullable ActorIdentity actorIdentity(Ring ring, DiskIdentity identity) {
        return ring.members()
                .byId(identity.node())
                .map(member -> new ActorIdentity(member.index(), identity.generation(), identity.startNumber()))
                .orElse(null);
    }
}
