package io.gramme.ring.plan;

import java.util.Arrays;
import java.util.BitSet;

/**
 * Defines balance: the fractional number of partitions that each node should own, in proportion to its weight as far as
 * the rules on distinct nodes and zones allow.
 *
 * <p>A replica set of n owners in at least z zones is a base of a matroid. The feasible loads of Q replica sets are
 * therefore exactly the integer points of Q times its base polytope: a node owns at most Q partitions, and for k below
 * z, any k zones together own at most Q(n - z + k).
 *
 * <p>All loads grow in proportion to weight. A node stops when it reaches one of these limits, and the others continue
 * until all Qn slots are assigned. A table always exists in which every share is rounded up or down, because the
 * polytope intersected with an integer box is integral. Balance within one partition is thus guaranteed.
 */
final class FairShares {
    private static final double EPSILON = 1e-7;
    private static final int BISECTIONS = 100;

    private final PlacementTask task;
    private final double[] shares;
    private final BitSet saturated = new BitSet();

    private FairShares(PlacementTask task) {
        this.task = task;
        this.shares = new double[task.nodeCount()];
    }

    /** The share of each node. The shares sum to partitions times width. */
    static double[] of(PlacementTask task) {
        FairShares fair = new FairShares(task);
        while (fair.saturated.cardinality() < task.nodeCount()) {
            fair.growToNextLimit();
        }
        return fair.shares;
    }

    private void growToNextLimit() {
        double low = 0;
        double high = task.partitions() + 1.0;
        for (int node = 0; node < task.nodeCount(); node++) {
            low = Math.max(low, saturated.get(node) ? 0 : shares[node] / task.weights()[node]);
        }
        for (int i = 0; i < BISECTIONS; i++) {
            double middle = (low + high) / 2;
            if (isFeasible(sharesAt(middle))) {
                low = middle;
            } else {
                high = middle;
            }
        }
        System.arraycopy(sharesAt(low), 0, shares, 0, shares.length);
        markSaturatedNodes();
    }

    private double[] sharesAt(double level) {
        double[] trialShares = shares.clone();
        for (int node = 0; node < trialShares.length; node++) {
            if (!saturated.get(node)) {
                trialShares[node] = level * task.weights()[node];
            }
        }
        return trialShares;
    }

    private boolean isFeasible(double[] trialShares) {
        for (double share : trialShares) {
            if (share > task.partitions()) {
                return false;
            }
        }
        double[] zones = zoneLoads(trialShares);
        Arrays.sort(zones);
        double sum = 0;
        for (int k = 1; k < task.requiredZones(); k++) {
            sum += zones[zones.length - k];
            if (sum > maxLoadOfZones(k) + EPSILON) {
                return false;
            }
        }
        return Arrays.stream(trialShares).sum() <= totalSlots() + EPSILON;
    }

    private void markSaturatedNodes() {
        if (Arrays.stream(shares).sum() >= totalSlots() - EPSILON * shares.length) {
            saturated.set(0, shares.length);
            return;
        }
        int saturatedBefore = saturated.cardinality();
        double minFullLoad = fullZoneLoad();
        double[] zones = zoneLoads(shares);
        for (int node = 0; node < shares.length; node++) {
            boolean full = shares[node] >= task.partitions() - EPSILON;
            boolean zoneFull = zones[task.zoneOf()[node]] >= minFullLoad - EPSILON;
            if (full || zoneFull) {
                saturated.set(node);
            }
        }
        if (saturated.cardinality() == saturatedBefore) {
            throw new IllegalStateException("shares " + Arrays.toString(shares) + " reach no limit, task " + task);
        }
    }

    /** The load at or above which a zone belongs to a set of zones that has reached its limit. */
    private double fullZoneLoad() {
        double[] zones = zoneLoads(shares);
        Arrays.sort(zones);
        double minFullLoad = Double.MAX_VALUE;
        double sum = 0;
        for (int k = 1; k < task.requiredZones(); k++) {
            double load = zones[zones.length - k];
            sum += load;
            if (sum >= maxLoadOfZones(k) - EPSILON * shares.length) {
                minFullLoad = load;
            }
        }
        return minFullLoad;
    }

    private double[] zoneLoads(double[] trialShares) {
        double[] loads = new double[task.zoneCount()];
        for (int node = 0; node < trialShares.length; node++) {
            loads[task.zoneOf()[node]] += trialShares[node];
        }
        return loads;
    }

    private double maxLoadOfZones(int k) {
        return (double) task.partitions() * (task.replicas() - task.requiredZones() + k);
    }

    private double totalSlots() {
        return (double) task.partitions() * task.replicas();
    }
}
