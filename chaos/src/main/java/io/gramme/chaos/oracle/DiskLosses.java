package io.gramme.chaos.oracle;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.sim.SimNode;
import java.util.function.IntPredicate;
import java.util.function.Predicate;

/** Counts the machines that may have lost a copy which they had acknowledged. */
public final class DiskLosses {
    /** A replica may have stored its copy this long before the client's response, because of a pause or a slow link. */
    private static final long ACK_DELAY_NANOS = 10_000_000_000L;

    private final Cluster cluster;
    private final long originNanos;
    private final boolean acksBeforeFsync;
    private final IntPredicate unreliable;

    /**
     * @param acksBeforeFsync whether copies are acknowledged before their fsync
     * @param unreliable whether a machine's current disk has bit rot or is a clone
     */
    public DiskLosses(Cluster cluster, boolean acksBeforeFsync, IntPredicate unreliable) {
        this.cluster = cluster;
        this.originNanos = cluster.simulation().loop().nowNanos();
        this.acksBeforeFsync = acksBeforeFsync;
        this.unreliable = unreliable;
    }

    /** Returns how many copies of a write the given regions may have lost by now. */
    int lostCopies(Responders write, Predicate<String> regions) {
        long storedNanos = Math.max(originNanos, write.responseNanos() - ACK_DELAY_NANOS);
        int lost = 0;
        for (int i = cluster.machines().size() - 1; i >= 0; i--) {
            SimNode<RunningNode> machine = cluster.machine(i);
            boolean restarted = machine.startCount() > 1 && machine.upSinceNanos() > storedNanos;
            if ((machine.diskSinceNanos() > storedNanos || (acksBeforeFsync && restarted) || unreliable.test(i))
                    && regions.test(cluster.shape().topology().regionOf(i))) {
                lost++;
            }
        }
        return lost;
    }
}
