package io.gramme.cli.setup;

import java.util.List;

/**
 * Everything that a machine needs to run a node of its cluster. {@code gramme init} creates it, and a join code carries
 * it to each other machine.
 *
 * @param name the node's name
 * @param region the node's region; empty if none is configured
 * @param host the name or address that peers and clients use to reach the node
 * @param certificate the node's certificate, DER-encoded
 * @param key the node's private key, as the raw scalar
 * @param shared the operator's changes to the first machine
 */
record NodeSetup(
        Cluster cluster,
        String name,
        String region,
        String zone,
        String host,
        byte[] certificate,
        byte[] key,
        SharedSettings shared) {
    NodeSetup(Cluster cluster, String name, String zone, String host, byte[] certificate, byte[] key) {
        this(cluster, name, "", zone, host, certificate, key, SharedSettings.none());
    }

    NodeSetup with(SharedSettings changes) {
        return new NodeSetup(cluster, name, region, zone, host, certificate, key, changes);
    }

    NodeSetup withRegion(String newRegion) {
        return new NodeSetup(cluster, name, newRegion, zone, host, certificate, key, shared);
    }

    /**
     * The settings that all nodes share.
     *
     * @param basePort the data port; the admin and peer ports are the next two
     * @param initialMembers the hosts of the initial members
     * @param secret the shared secret that authenticates peers
     * @param token the administrator's access token
     * @param caCertificate the certificate of the cluster's CA, DER-encoded
     */
    record Cluster(
            String name, int basePort, List<String> initialMembers, byte[] secret, byte[] token, byte[] caCertificate) {
        Cluster {
            initialMembers = List.copyOf(initialMembers);
        }
    }

    /** Whether this node is an initial member. Other nodes join the ring later, through a plan. */
    boolean isInitialMember() {
        return cluster.initialMembers().contains(host);
    }
}
