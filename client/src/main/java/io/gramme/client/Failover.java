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
    static final Duration TICK = Duration.ofMillis(500);

    private final RegionRouter router;
    private final Wire wire;
    private final FailoverCore core;

    /** For each region, the nodes that have not been probed in the current round. Each node reports only its own lag. */
    private final List<List<URI>> unprobed = new ArrayList<>();

    private boolean ticking;

    /** A copy of the core's state, so that a successful write needs no lock. */
    private volatile boolean failing;

    Failover(RegionRouter router, Wire wire, int regions) {
        this.router = router;
        this.wire = wire;
        this.core = new FailoverCore(regions);
        for (int region = 0; region < regions; region++) {
            unprobed.add(new ArrayList<>());
        }
    }

    synchronized void onFailure(int region) {
        core.onFailure(region, wire.nanos());
        failing = core.isFailing();
        if (failing && !ticking) {
            ticking = true;
            wire.after(TICK, this::tick);
        }
    }

    /** Records a response which shows that the region is no reason to leave, such as an acknowledged write. */
    void onServed(int region) {
        if (failing) {
            synchronized (this) {
                if (region == core.active()) {
                    onHealthy(region);
                }
            }
        }
    }

    synchronized void onHealthy(int region) {
        core.onHealthy(region, wire.nanos());
        failing = core.isFailing();
    }

    synchronized void onLag(int from, int to, Duration lag) {
        core.onLag(from, to, lag, wire.nanos());
    }

    private void tick() {
        boolean changed;
        int active;
        List<Integer> probes = new ArrayList<>();
        synchronized (this) {
            long now = wire.nanos();
            changed = core.decide(now);
            active = core.active();
            failing = core.isFailing();
            for (int region = 0; region < unprobed.size(); region++) {
                if (core.needsProbe(region, now)) {
                    probes.add(region);
                }
            }
            if (failing) {
                // A second probe makes it unlikely that all of them go to the failed nodes of a healthy region.
                probes.add(active);
            }
            ticking = core.isWatching();
            if (ticking) {
                wire.after(TICK, this::tick);
            }
        }
        if (changed) {
            router.activate(active);
        }
        probes.forEach(this::probe);
    }

    private void probe(int region) {
        List<URI> known = router.addresses(region);
        if (known.isEmpty()) {
            router.queryEndpoints();
        } else {
            router.probe(region, next(region, known));
        }
    }

    /** Returns the nodes in random order, each once in a round. */
    private synchronized URI next(int region, List<URI> known) {
        List<URI> left = unprobed.get(region);
        left.retainAll(known);
        if (left.isEmpty()) {
            left.addAll(known);
        }
        return left.remove((int) (wire.random() * left.size()));
    }
}
