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
import io.gramme.ring.change.ChangeResult;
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
 * <p>One restored region can hold a majority of the members. While it is cut off, it would replace the newer ring of
 * the regions that kept running. A new term therefore also needs contact with every region.
 */
final class RestoreTermProposer {
    /** The initial delay, long enough to contact a running cluster and learn its ring. */
    private static final long INITIAL_DELAY_MILLIS = 5_000;

    private static final long MAX_DELAY_MILLIS = 60_000;
    /** The delay before reporting missing members, which allows for late starters. */
    private static final long MISSING_REPORT_DELAY_MILLIS = 15_000;

    private final Ports ports;
    private final RingStore ringStore;
    private final RingRegister register;
    private long delayMillis = INITIAL_DELAY_MILLIS;
    private Epoch abstainingEpoch = Epoch.NONE;
    /** The regions that were unreachable at the previous attempt; {@code null} before the first. */
    private @Nullable List<String> previouslyUnreachable;

    private long discoveryLeftMillis = OwnerLiveness.PEER_DISCOVERY_MILLIS;
    private boolean stopped;

    /** The dependencies. */
    record Ports(Timers timers, Membership membership, ClusterEvents events) {}

    RestoreTermProposer(Ports ports, RingStore ringStore, RingRegister register) {
        this.ports = ports;
        this.ringStore = ringStore;
        this.register = register;
        ringStore.onRing(this::onRing);
    }

    void start() {
        ports.timers().schedule(delayMillis, this::check);
    }

    void stop() {
        stopped = true;
    }

    private void check() {
        if (stopped) {
            return;
        }
        KnownRing known = ringStore.known();
        if (known == null || !register.mustAbstain(known.ring())) {
            delayMillis = INITIAL_DELAY_MILLIS;
            start();
            return;
        }
        Ring ring = known.ring();
        abstainingEpoch = ring.epoch();
        // A new term would replace a newer ring that is still being fetched.
        if (!reachesAllRegions(ring)
                || !ports.membership()
                        .reports()
                        .membersWithRingAfter(ring.epoch())
                        .isEmpty()) {
            start();
        } else if (discoveryLeftMillis > 0 && clusterMayBeRunning(ring)) {
            discoveryLeftMillis -= delayMillis;
            start();
        } else if (Recovery.afterRestore(ring, addresses(ring), missingMembers(ring))
                instanceof ChangeResult.Changed changed) {
            register.proposeTerm(changed.next(), result -> {
                delayMillis = Math.min(MAX_DELAY_MILLIS, delayMillis * 3 / 2);
                start();
            });
        }
    }

    /**
     * Whether only restored members are present, and others are missing. Nodes that joined after the snapshot may then
     * be running with a newer ring. This node does not know their addresses, and a new term would remove them.
     */
    private boolean clusterMayBeRunning(Ring ring) {
        Set<Integer> missing = missingMembers(ring);
        Membership membership = ports.membership();
        return !missing.isEmpty()
                && ring.members().active().stream()
                        .allMatch(member -> missing.contains(member.index())
                                || member.id().equals(membership.self())
                                || membership.reports().isAbstaining(member.id()));
    }

    /** The contact must have lasted since the previous check, so that a newer ring has had time to arrive. */
    private boolean reachesAllRegions(Ring ring) {
        Set<Integer> missing = missingMembers(ring);
        List<String> unreachable = ring.regions().remoteRegions().stream()
                .filter(region -> region.state() != RegionState.FILLING && isUnreachable(ring, region, missing))
                .map(Region::name)
                .toList();
        List<String> before = previouslyUnreachable;
        previouslyUnreachable = unreachable;
        if (!unreachable.isEmpty() && !unreachable.equals(before)) {
            ports.events()
                    .report("this node was restored, and begins no new term while these regions are unreachable: "
                            + String.join(", ", unreachable)
                            + "; if a region is lost for good, run gramme cluster recover --lost-region");
        }
        return !ring.regions().isMultiRegion() || (unreachable.isEmpty() && unreachable.equals(before));
    }

    private static boolean isUnreachable(Ring ring, Region region, Set<Integer> missing) {
        List<Member> active = ring.members().inRegion(region.id()).stream()
                .filter(Member::isActive)
                .toList();
        return !active.isEmpty() && active.stream().map(Member::index).allMatch(missing::contains);
    }

    private Map<Integer, Addresses> addresses(Ring ring) {
        Map<Integer, Addresses> addresses = new TreeMap<>();
        ports.membership()
                .reports()
                .addresses()
                .forEach((id, advertised) ->
                        ring.members().byId(id).ifPresent(member -> addresses.put(member.index(), advertised)));
        return addresses;
    }

    private Set<Integer> missingMembers(Ring ring) {
        Set<Integer> missing = new TreeSet<>();
        for (Member member : ring.members().active()) {
            boolean present = member.id().equals(ports.membership().self())
                    || ports.membership().liveness(member.id()).isAliveOrSuspect();
            if (!present) {
                missing.add(member.index());
            }
        }
        return missing;
    }

    private void onRing(KnownRing ring) {
        if (!abstainingEpoch.equals(Epoch.NONE) && ring.ring().epoch().term() > abstainingEpoch.term()) {
            ports.events()
                    .report("the restored members have agreed on the ring from their snapshots, as epoch "
                            + ring.ring().epoch());
            ports.timers().schedule(MISSING_REPORT_DELAY_MILLIS, this::reportMissingMembers);
        }
        abstainingEpoch = Epoch.NONE;
    }

    /** Raises an alarm that names the members that have not returned. */
    private void reportMissingMembers() {
        KnownRing known = ringStore.known();
        Set<Integer> missing = known == null || stopped ? Set.of() : missingMembers(known.ring());
        if (known == null || missing.isEmpty()) {
            return;
        }
        Ring ring = known.ring();
        int underReplicated = 0;
        for (int p = 0; p < ring.shape().partitions().count(); p++) {
            underReplicated += Arrays.stream(ring.ownersInAllRegions(p)).anyMatch(missing::contains) ? 1 : 0;
        }
        String names = String.join(
                ", ",
                ring.members().all().stream()
                        .filter(member -> missing.contains(member.index()))
                        .map(Member::name)
                        .toList());
        ports.events()
                .reportAlarm(names + " did not return after the restore: " + underReplicated + " of "
                        + ring.shape().partitions().count()
                        + " partitions are missing replicas; restore and start each missing node, or replace it with a new"
                        + " node using gramme plan replace");
    }
}
