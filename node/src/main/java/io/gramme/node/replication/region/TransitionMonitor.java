package io.gramme.node.replication.region;

import io.gramme.ring.Epoch;
import io.gramme.ring.Region;
import io.gramme.ring.Ring;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Decides when this node proposes to open a filled region or to remove a drained one. Pure.
 *
 * <p>Work can pass from one node to another between their reports, as when a hint is delivered. The condition must
 * therefore hold twice, the second time in reports that were all requested after the first. Every serving member checks
 * it, and waits longer the more live members precede it.
 */
final class TransitionMonitor {
    private static final long STAGGER_MILLIS = 3_000;

    private final int writeQuorum;
    /** By region, the time since which it has been ready in {@link #epoch}. */
    private final Map<Integer, Long> readySinceMillis = new HashMap<>();

    private Epoch epoch = Epoch.NONE;

    TransitionMonitor(int writeQuorum) {
        this.writeQuorum = writeQuorum;
    }

    /** Returns a region whose transition this node should complete now, or {@code null}. */
    @Nullable
    Region onReports(LagReports reports) {
        Ring ring = reports.ring();
        if (!ring.epoch().equals(epoch)) {
            epoch = ring.epoch();
            readySinceMillis.clear();
        }
        Region due = null;
        for (Region region : ring.regions().all()) {
            if (!region.isServing() && ring.region().isServing() && isDue(reports, region)) {
                due = region;
            }
        }
        return due;
    }

    private boolean isDue(LagReports reports, Region region) {
        TransitionRules rules = new TransitionRules(reports, region, writeQuorum);
        if (!rules.isReady()) {
            readySinceMillis.remove(region.id());
            return false;
        }
        long sinceMillis = readySinceMillis.computeIfAbsent(region.id(), id -> reports.nowMillis());
        return rules.isNewerThan(sinceMillis) && reports.nowMillis() - sinceMillis >= rank(reports) * STAGGER_MILLIS;
    }

    private static long rank(LagReports reports) {
        Ring ring = reports.ring();
        return ring.regions().all().stream()
                .filter(Region::isServing)
                .flatMap(region -> ring.members().inRegion(region.id()).stream())
                .filter(member -> member.index() < reports.view().selfIndex() && !reports.isGone(member.index()))
                .count();
    }
}
