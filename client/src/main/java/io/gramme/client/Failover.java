package io.gramme.client;

import io.gramme.client.transport.Wire;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs a {@link FailoverCore}: fetches the rings that it needs as reports of health and lag, and applies its decisions.
 * It has no timer and sends nothing while the client uses its own region without failures. Thread-safe; the router is
 * called without this object's lock.
 */
final class Failover {
    static final Duration TICK_INTERVAL = Duration.ofMillis(500);

    private final RegionRouter router;
    private final Wire wire;
    private final FailoverCore core;

    /**
     * For each region, the nodes that have not been probed in the current round. Each node reports only its own lag.
     */
    private final List<List<URI>> unprobed = new ArrayList<>();

    private boolean isTicking;

    /** A copy of the core's state, so that a successful write needs no lock. */
    private volatile boolean isFailing;

    Failover(RegionRouter router, Wire wire, int regionCount) {
        this.router = router;
        this.wire = wire;
        this.core = new FailoverCore(regionCount);
        for (int region = 0; region < regionCount; region++) {
            unprobed.add(new ArrayList<>());
        }
    }

    synchronized void onFailure(int region) {
        core.onFailure(region, wire.nanos());
        isFailing = core.isFailing();
        if (isFailing && !isTicking) {
            isTicking = true;
            wire.after(TICK_INTERVAL, this::tick);
        }
    }

    /** Records a response which shows that the region is no reason to leave, such as an acknowledged write. */
    void onServed(int region) {
        if (isFailing) {
            synchronized (this) {
                if (region == core.activeRegion()) {
                    onHealthy(region);
                }
            }
        }
    }

    synchronized void onHealthy(int region) {
        core.onHealthy(region, wire.nanos());
        isFailing = core.isFailing();
    }

    synchronized void onLag(int from, int to, Duration lag) {
        core.onLag(from, to, lag, wire.nanos());
    }

    private void tick() {
        boolean changed;
        int active;
        List<Integer> regionsToProbe = new ArrayList<>();
        synchronized (this) {
            long nowNanos = wire.nanos();
            changed = core.decide(nowNanos);
            active = core.activeRegion();
            isFailing = core.isFailing();
            for (int region = 0; region < unprobed.size(); region++) {
                if (core.needsProbe(region, nowNanos)) {
                    regionsToProbe.add(region);
                }
            }
            if (isFailing) {
                // A second probe makes it unlikely that all of them go to the failed nodes of a healthy region.
                regionsToProbe.add(active);
            }
            isTicking = core.needsTicks();
            if (isTicking) {
                wire.after(TICK_INTERVAL, this::tick);
            }
        }
        if (changed) {
            router.activate(active);
        }
        regionsToProbe.forEach(this::probe);
    }

    private void probe(int region) {
        List<URI> addresses = router.addresses(region);
        if (addresses.isEmpty()) {
            router.queryEndpoints();
        } else {
            router.probe(region, nextProbeTarget(region, addresses));
        }
    }

    /** Returns the nodes in random order, each once in a round. */
    private synchronized URI nextProbeTarget(int region, List<URI> addresses) {
        List<URI> remaining = unprobed.get(region);
        remaining.retainAll(addresses);
        if (remaining.isEmpty()) {
            remaining.addAll(addresses);
        }
        return remaining.remove((int) (wire.random() * remaining.size()));
    }
}
