package io.gramme.node.replication.region;

import io.gramme.node.cluster.topology.RingProposer;
import io.gramme.ring.Epoch;
import io.gramme.ring.Region;
import io.gramme.ring.RegionState;
import io.gramme.ring.Ring;
import io.gramme.ring.change.RegionChanges;
import java.util.HashMap;
import java.util.Map;

/**
 * Proposes the ring version that opens a filled region or removes a drained one. Confined to the control loop.
 *
 * <p>Work can pass from one node to another between their reports, as when a hint is delivered. The condition must
 * therefore hold twice, the second time in reports that were all requested after the first. Every serving member checks
 * it, and waits longer the more live members precede it.
 */
final class TransitionProposer {
    private static final long TURN_MILLIS = 3_000;

    private final RingProposer rings;
    private final int writeQuorum;
    /** By region, the time since which it has been ready in {@link #epoch}. */
    private final Map<Integer, Long> readySince = new HashMap<>();

    private Epoch epoch = Epoch.NONE;
    private boolean proposing;

    TransitionProposer(RingProposer rings, int writeQuorum) {
        this.rings = rings;
        this.writeQuorum = writeQuorum;
    }

    void onReports(Reports reports) {
        Ring ring = reports.ring();
        if (!ring.epoch().equals(epoch)) {
            epoch = ring.epoch();
            readySince.clear();
        }
        for (Region region : ring.regions().all()) {
            if (!region.isServing() && ring.region().isServing()) {
                judge(reports, region);
            }
        }
    }

    private void judge(Reports reports, Region region) {
        TransitionRules rules = new TransitionRules(reports, region, writeQuorum);
        if (!rules.isReady()) {
            readySince.remove(region.id());
            return;
        }
        long since = readySince.computeIfAbsent(region.id(), id -> reports.nowMillis());
        Ring newest = rings.ring();
        boolean inTurn = reports.nowMillis() - since >= rank(reports) * TURN_MILLIS;
        if (!proposing
                && inTurn
                && rules.isNewerThan(since)
                && newest != null
                && newest.epoch().equals(epoch)) {
            proposing = true;
            rings.propose(
                    ring -> region.state() == RegionState.FILLING
                            ? RegionChanges.open(ring, region.id(), rings.unreliable(ring))
                            : RegionChanges.drop(ring, region.id(), rings.unreliable(ring)),
                    result -> proposing = false);
        }
    }

    private static long rank(Reports reports) {
        Ring ring = reports.ring();
        return ring.regions().all().stream()
                .filter(Region::isServing)
                .flatMap(region -> ring.members().in(region.id()).stream())
                .filter(member -> member.index() < reports.view().selfIndex() && !reports.isGone(member.index()))
                .count();
    }
}
