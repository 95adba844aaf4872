package io.gramme.node.cluster.membership;

import io.gramme.ring.Epoch;
import io.gramme.ring.Member;
import io.gramme.ring.NodeId;
import io.gramme.ring.Ring;
import java.util.List;
import java.util.function.Predicate;

/**
 * Decides when this node gossips the epoch of a new ring. Every announcement travels to all members, so in a large
 * cluster gossip would fall behind if every member announced every epoch.
 *
 * <p>A ring's voters and proposers announce it at once. That is enough for the others to fetch it and to detect two
 * rings with one epoch, and it lets a restored voter learn every epoch in which it may have voted. Other members wait
 * for about a second per member and then announce their newest ring, so the cluster's rate of announcements does not
 * grow with its size. They announce earlier if no live member does. Confined to the control loop.
 */
final class EpochAnnouncements {
    /** The time that gossip is given to deliver the voters' announcements. */
    private static final long PROPAGATION_MILLIS = 3_000;

    private static final long MILLIS_PER_MEMBER = 500;

    private final NodeId self;
    private Epoch known = Epoch.NONE;
    private Epoch announced = Epoch.NONE;
    private Epoch proposed = Epoch.NONE;
    private long knownAtMillis;
    private long dueAtMillis;

    EpochAnnouncements(NodeId self) {
        this.self = self;
    }

    /** Records a newer ring, and returns whether to announce it now. */
    boolean onRing(Ring ring, long nowMillis) {
        List<Member> members = ring.members().all();
        Member localMember = ring.members().byId(self).orElse(null);
        if (!hasUnannouncedEpoch()) {
            // The position in the ring staggers the members.
            int position = localMember == null ? 0 : members.indexOf(localMember);
            dueAtMillis = nowMillis + MILLIS_PER_MEMBER * (members.size() + position);
        }
        known = ring.epoch();
        knownAtMillis = nowMillis;
        return localMember == null
                || ring.voters().contains(localMember.index())
                || known.term() != announced.term()
                || !known.isAfter(proposed);
    }

    /** Records that this node proposes a ring, and returns whether to announce the known one first. */
    boolean onProposal(Epoch next) {
        proposed = next;
        return hasUnannouncedEpoch();
    }

    /** Records that this node has announced an epoch. */
    void onAnnounced(Epoch epoch) {
        announced = epoch;
    }

    /** @param isAnnounced whether a live member announces the given epoch or a later one */
    boolean isDue(long nowMillis, Predicate<Epoch> isAnnounced) {
        return hasUnannouncedEpoch()
                && (nowMillis >= dueAtMillis
                        || (nowMillis - knownAtMillis >= PROPAGATION_MILLIS && !isAnnounced.test(known)));
    }

    private boolean hasUnannouncedEpoch() {
        return known.isAfter(announced);
    }
}
