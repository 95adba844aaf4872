package io.gramme.node.cluster.topology;

import io.gramme.node.base.runtime.Timers;
import io.gramme.node.cluster.membership.ClusterEvents;
import io.gramme.node.cluster.membership.KnownRing;
import io.gramme.node.cluster.membership.Membership;
import io.gramme.node.cluster.membership.OwnerLiveness;
import io.gramme.ring.Addresses;
import io.gramme.ring.Epoch;
import io.gramme.ring.Member;
import io.gramme.ring.Region;
import io.gramme.ring.RegionState;
import io.gramme.ring.Ring;
import io.gramme.ring.change.Change;
import io.gramme.ring.change.Recovery;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Lets a cluster that was restored from a backup change its ring again. A restored node has lost its promises about the
 * next ring and must not vote, so a cluster with restored voters cannot decide anything. The restored members therefore
 * agree on their existing ring in a new term, with their new addresses.
 *
 * <p>A single restored node in a running cluster also proposes this, but gets no majority. Confined to the control
 * loop.
 *
 * <p>One restored region can hold a majority of the members. While it is cut off, it would replace the newer ring of the
 * regions that kept running. A new term therefore also needs contact with every region.
 */
final class RestoredCluster {
    /** The initial delay, long enough to contact a running cluster and learn its ring. */
    private static final long PAUSE_MILLIS = 5_000;

    private static final long MAX_PAUSE_MILLIS = 60_000;
    /** The delay before reporting missing members, which allows for late starters. */
    private static final long COUNT_MILLIS = 15_000;

    private final Ports ports;
    private final RingStore ringStore;
    private final RingRegister register;
    private long pauseMillis = PAUSE_MILLIS;
    private Epoch silentAt = Epoch.NONE;
    /** The regions that were unreachable at the previous attempt; {@code null} before the first. */
    private @Nullable List<String> unreachableBefore;

    private long discoveryLeftMillis = OwnerLiveness.DISCOVERY_MILLIS;
    private boolean stopped;

    /** The dependencies. */
    record Ports(Timers timers, Membership membership, ClusterEvents events) {}

    RestoredCluster(Ports ports, RingStore ringStore, RingRegister register) {
        this.ports = ports;
        this.ringStore = ringStore;
        this.register = register;
        ringStore.onRing(this::onRing);
    }

    void start() {
        ports.timers().schedule(pauseMillis, this::check);
    }

    void stop() {
        stopped = true;
    }

    private void check() {
        if (stopped) {
            return;
        }
        KnownRing known = ringStore.known();
        if (known == null || !register.isSilent(known.ring())) {
            pauseMillis = PAUSE_MILLIS;
            start();
            return;
        }
        Ring ring = known.ring();
        silentAt = ring.epoch();
        // A new term would replace a newer ring that is still being fetched.
        if (!reachesAllRegions(ring)
                || !ports.membership().holdersAfter(ring.epoch()).isEmpty()) {
            start();
        } else if (discoveryLeftMillis > 0 && mayMissARunningCluster(ring)) {
            discoveryLeftMillis -= pauseMillis;
            start();
        } else if (Recovery.returned(ring, addresses(ring), missing(ring)) instanceof Change.Changed changed) {
            register.proposeTerm(changed.next(), proposed -> {
                pauseMillis = Math.min(MAX_PAUSE_MILLIS, pauseMillis * 3 / 2);
                start();
            });
        }
    }

    /**
     * Whether only restored members are present, and others are missing. Nodes that joined after the snapshot may then
     * be running with a newer ring. This node does not know their addresses, and a new term would remove them.
     */
    private boolean mayMissARunningCluster(Ring ring) {
        Set<Integer> missing = missing(ring);
        Membership membership = ports.membership();
        return !missing.isEmpty()
                && ring.members().activeInRing().stream()
                        .allMatch(member -> missing.contains(member.index())
                                || member.id().equals(membership.self())
                                || membership.isWithoutVote(member.id()));
    }

    /** The contact must have lasted for one pause, so that a newer ring has had time to arrive. */
    private boolean reachesAllRegions(Ring ring) {
        Set<Integer> missing = missing(ring);
        List<String> unreachable = ring.regions().others().stream()
                .filter(region -> region.state() != RegionState.FILLING && isUnreachable(ring, region, missing))
                .map(Region::name)
                .toList();
        List<String> before = unreachableBefore;
        unreachableBefore = unreachable;
        if (!unreachable.isEmpty() && !unreachable.equals(before)) {
            ports.events()
                    .report("this node was restored, and begins no new term while these regions are unreachable: "
                            + String.join(", ", unreachable)
                            + "; if a region is lost for good, run gramme cluster recover --lost-region");
        }
        return !ring.regions().isSeveral() || (unreachable.isEmpty() && unreachable.equals(before));
    }

    private static boolean isUnreachable(Ring ring, Region region, Set<Integer> missing) {
        List<Member> active = ring.members().in(region.id()).stream()
                .filter(Member::activeInRing)
                .toList();
        return !active.isEmpty() && active.stream().map(Member::index).allMatch(missing::contains);
    }

    private Map<Integer, Addresses> addresses(Ring ring) {
        Map<Integer, Addresses> now = new TreeMap<>();
        ports.membership()
                .addresses()
                .forEach((id, at) -> ring.members().byId(id).ifPresent(member -> now.put(member.index(), at)));
        return now;
    }

    private Set<Integer> missing(Ring ring) {
        Set<Integer> missing = new TreeSet<>();
        for (Member member : ring.members().activeInRing()) {
            boolean there = member.id().equals(ports.membership().self())
                    || ports.membership().liveness(member.id()).isPresent();
            if (!there) {
                missing.add(member.index());
            }
        }
        return missing;
    }

    private void onRing(KnownRing ring) {
        if (!silentAt.equals(Epoch.NONE) && ring.ring().epoch().term() > silentAt.term()) {
            ports.events()
                    .report("the restored members have agreed on the ring from their snapshots, as epoch "
                            + ring.ring().epoch());
            ports.timers().schedule(COUNT_MILLIS, this::count);
        }
        silentAt = Epoch.NONE;
    }

    /** Raises an alarm that names the members that have not returned. */
    private void count() {
        KnownRing known = ringStore.known();
        Set<Integer> missing = known == null || stopped ? Set.of() : missing(known.ring());
        if (known == null || missing.isEmpty()) {
            return;
        }
        Ring ring = known.ring();
        int shorter = 0;
        for (int p = 0; p < ring.shape().partitions().count(); p++) {
            shorter += Arrays.stream(ring.ownersEverywhere(p)).anyMatch(missing::contains) ? 1 : 0;
        }
        String names = String.join(
                ", ",
                ring.members().all().stream()
                        .filter(member -> missing.contains(member.index()))
                        .map(Member::name)
                        .toList());
        ports.events()
                .alarm(names + " did not return after the restore: " + shorter + " of "
                        + ring.shape().partitions().count()
                        + " partitions are missing replicas; restore and start each missing node, or replace it with a new"
                        + " node using gramme plan replace");
    }
}
