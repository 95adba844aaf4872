package io.gramme.node.cluster.membership;

import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * Detects that this node and the peers it can reach are not a majority of the members of one region. It is polled several times
 * per second. After a process pause, it waits for new packets before it reports anything. A pure state machine,
 * confined to the control loop.
 */
final class MajorityMonitor {
    /** Grace period for suspected members to respond. Total silence skips it, having already lasted for seconds. */
    static final long LASTING_MILLIS = 1_000;
    /** Time for a node to receive packets again after a process pause. */
    static final long GRACE_MILLIS = 2_000;
    /** A gap longer than this between two checks indicates a process pause. */
    static final long LATE_MILLIS = 2_000;
    /** For this long, a member that has never been seen is assumed to be starting. */
    static final long STARTING_MILLIS = 10_000;

    private static final int NAMED = 5;

    private final String region;
    private final boolean local;
    private long firstMillis = -1;
    private long checkedMillis;
    /** The time at which the majority was lost. */
    private long withoutMillis;

    private boolean without;
    /** Nothing is reported before this time. */
    private long graceEndMillis;

    private String lost = "";
    private List<String> silentMembers = List.of();

    /**
     * @param region the region's name for messages; empty if the cluster has only one
     * @param local whether this node is in that region, and counts towards its majority
     */
    MajorityMonitor(String region, boolean local) {
        this.region = region;
        this.local = local;
    }

    /**
     * Performs one check.
     *
     * @param self this node's name
     * @param others the failure detector's verdict on each other member, by name
     * @param silent whether no packets arrive from any of them
     * @return a message for operators once the loss has outlasted the grace period; empty while there is a majority
     */
    String check(String self, SortedMap<String, Liveness> others, boolean silent, long nowMillis) {
        if (firstMillis < 0) {
            firstMillis = nowMillis;
            checkedMillis = nowMillis;
        }
        if (nowMillis - checkedMillis > LATE_MILLIS) {
            graceEndMillis = nowMillis + GRACE_MILLIS;
        }
        boolean starting = nowMillis - firstMillis < STARTING_MILLIS;
        checkedMillis = nowMillis;
        List<String> missed = others.keySet().stream()
                .filter(name -> isSilent(others.get(name), silent, starting))
                .toList();
        int all = others.size() + (local ? 1 : 0);
        if (missed.isEmpty() || 2 * (all - missed.size()) > all) {
            without = false;
            silentMembers = List.of();
            lost = "";
            return lost;
        }
        withoutMillis = without ? withoutMillis : nowMillis;
        without = true;
        boolean lasts = nowMillis >= graceEndMillis && (silent || nowMillis - withoutMillis >= LASTING_MILLIS);
        if (lasts || !lost.isEmpty()) {
            silentMembers = missed;
            lost = text(self, missed);
        }
        return lost;
    }

    /** The result of the last check. */
    String lost() {
        return lost;
    }

    /** The names of the unreachable members while there is no majority. */
    List<String> silentMembers() {
        return silentMembers;
    }

    private static boolean isSilent(@Nullable Liveness liveness, boolean silent, boolean starting) {
        return liveness == Liveness.UNKNOWN ? !starting : silent || liveness != Liveness.ALIVE;
    }

    private String text(String self, List<String> silentMembers) {
        String names = String.join(", ", silentMembers.subList(0, Math.min(NAMED, silentMembers.size())));
        String more = silentMembers.size() > NAMED ? " and " + (silentMembers.size() - NAMED) + " more" : "";
        if (!local) {
            return self + " cannot reach region " + region + ": no contact with " + names + more
                    + "; either they are down or the link between the regions is cut";
        }
        return self + " cannot reach a majority of the nodes" + (region.isEmpty() ? "" : " in region " + region)
                + ": no contact with " + names + more
                + "; either they are down or the network has cut " + self + " off, unless the machines are overloaded";
    }
}
