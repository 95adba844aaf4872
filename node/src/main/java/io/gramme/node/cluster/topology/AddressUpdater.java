package io.gramme.node.cluster.topology;

import io.gramme.node.base.runtime.Timers;
import io.gramme.ring.Addresses;
import io.gramme.ring.Member;
import io.gramme.ring.NodeId;
import io.gramme.ring.Ring;
import io.gramme.ring.change.RingChanges;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Keeps this node's addresses in the ring up to date. After a restart at new addresses, peers learn them immediately by
 * gossip, but clients and new nodes rely on the ring. This class therefore proposes a ring version that changes only
 * the addresses. It checks periodically, so a lost proposal is retried. Confined to the control loop.
 */
public final class AddressUpdater {
    private static final long CHECK_INTERVAL_MILLIS = 5_000;

    private final Timers timers;
    private final RingProposer proposer;
    private final NodeId self;
    private @Nullable Addresses ownAddresses;
    private boolean proposing;
    private boolean stopped;

    public AddressUpdater(Timers timers, RingProposer proposer, NodeId self) {
        this.timers = timers;
        this.proposer = proposer;
        this.self = self;
    }

    /** Sets the addresses that this node advertises. */
    public void setAddresses(Addresses addresses) {
        ownAddresses = addresses;
    }

    /** Starts the checks. Call once a ring is known. */
    public void start() {
        timers.schedule(CHECK_INTERVAL_MILLIS, this::check);
    }

    public void stop() {
        stopped = true;
    }

    private void check() {
        if (stopped) {
            return;
        }
        timers.schedule(CHECK_INTERVAL_MILLIS, this::check);
        Addresses addresses = ownAddresses;
        Ring ring = proposer.ring();
        if (proposing || addresses == null || ring == null) {
            return;
        }
        Optional<Member> member = ring.members().byId(self);
        if (member.isPresent() && !member.get().addresses().equals(addresses)) {
            proposing = true;
            int index = member.get().index();
            proposer.propose(
                    newest -> RingChanges.updateAddresses(newest, index, addresses, proposer.unreliableMembers(newest)),
                    result -> proposing = false);
        }
    }
}
