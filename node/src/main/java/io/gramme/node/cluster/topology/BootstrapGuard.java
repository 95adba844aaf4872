package io.gramme.node.cluster.topology;

import io.gramme.node.cluster.membership.OtherClusterEvidence.Caller;
import io.gramme.node.cluster.transport.PeerAddress;
import io.gramme.ring.Epoch;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Keeps an initial member that has lost its data from bootstrapping a second cluster. An empty data directory looks the
 * same on the first day and after a lost disk, so the evidence must come from elsewhere: a record outside the data
 * directory, or a member of the cluster that still contacts this address. With such evidence the node only looks for
 * its cluster, until an operator allows bootstrap (docs/adr/0050). A pure state machine, confined to the control loop.
 */
public final class BootstrapGuard {
    /** Longer than the longest pause between a member's attempts to reconnect. */
    static final long DISCOVERY_MILLIS = 6_000;

    private static final int MAX_CONTACTS = 48;

    private final Settings settings;
    private final SeedList seeds;
    private final PeerAddress ownAddress;
    private final long discoveryDeadlineMillis;
    private final Set<PeerAddress> contacts = new LinkedHashSet<>();
    private String evidence = "";
    private boolean allowed;

    /**
     * The bootstrap configuration and the evidence available at startup.
     *
     * @param auto whether it may bootstrap without a command
     * @param contacts the configured addresses at which to look for the cluster, besides the seeds
     * @param remotelyReachable whether other machines can reach it and its cluster has a secret, so that they can be
     *     recognised
     * @param former its recorded membership, or {@code null}
     * @param command the command that allows it to bootstrap, for messages
     */
    public record Settings(
            boolean auto,
            List<PeerAddress> contacts,
            boolean remotelyReachable,
            @Nullable FormerMembership former,
            String command) {}

    /**
     * The record that a node has belonged to a cluster.
     *
     * @param source where it is kept, for messages
     * @param peers the addresses of other members at that time
     */
    public record FormerMembership(String source, List<PeerAddress> peers) {}

    BootstrapGuard(Settings settings, SeedList seeds, PeerAddress address, long nowMillis) {
        this.settings = settings;
        this.seeds = seeds;
        this.ownAddress = address;
        boolean needsDiscovery =
                settings.remotelyReachable() || !settings.contacts().isEmpty();
        this.discoveryDeadlineMillis = nowMillis + (needsDiscovery ? DISCOVERY_MILLIS : 0);
        settings.contacts().forEach(this::add);
        FormerMembership former = settings.former();
        if (former != null && seeds.seeds().contains(address)) {
            former.peers().forEach(this::add);
            evidence = "its data directory is empty, but " + former.source() + " records that it belonged to a cluster";
        }
    }

    private void add(PeerAddress contact) {
        if (contacts.size() < MAX_CONTACTS
                && !contact.equals(ownAddress)
                && !seeds.seeds().contains(contact)) {
            contacts.add(contact);
        }
    }

    /** Handles a connection from a node that has a ring. Its peer port is not known, but is usually this node's. */
    void onMemberConnected(Caller caller) {
        // Another initial member with the first ring: it is a seed, so this node finds it anyway.
        boolean justBootstrapped = seeds.seeds().size() > 1 && !caller.epoch().isAfter(Epoch.FIRST);
        if (justBootstrapped || caller.address().isEmpty() || !seeds.seeds().contains(ownAddress)) {
            return;
        }
        add(new PeerAddress(caller.address(), ownAddress.port()));
        if (evidence.isEmpty()) {
            evidence = "its data directory is empty, but a node of an existing cluster, at " + caller.address()
                    + ", expects a member at this address";
        }
    }

    /** Allows bootstrap, on an operator's command. A cluster that responds is still joined. */
    void allow() {
        allowed = true;
    }

    /** Returns the addresses at which to look for the cluster, besides the seeds. */
    List<PeerAddress> contacts() {
        return List.copyOf(contacts);
    }

    /** Whether the node has waited long enough for members to respond or connect. */
    boolean isDiscoveryOver(long nowMillis) {
        return nowMillis >= discoveryDeadlineMillis;
    }

    /** Returns why the node must neither propose nor vote for a first ring, with the remedy; empty if it may. */
    String blockReason() {
        if (allowed || (evidence.isEmpty() && settings.auto())) {
            return "";
        }
        return "it will not bootstrap a new cluster, because "
                + (evidence.isEmpty() ? "bootstrap.auto is false" : evidence)
                + "; restore its data directory, or let it join as a replacement by starting the other members or"
                + " setting bootstrap.contacts to the peer address of one; to create a new, empty cluster, run "
                + settings.command();
    }
}
