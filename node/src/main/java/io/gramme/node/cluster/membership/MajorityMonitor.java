package io.gramme.node.cluster.membership;

import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * Detects that this node and the peers it can reach are not a majority of the members of one region. It is polled
 * several times per second. After a process pause, it waits for new packets before it reports anything. A pure state
 * machine, confined to the control loop.
 */
final class MajorityMonitor {
    /** Grace period for suspected members to respond. Total silence skips it, having already lasted for seconds. */
    static final long SUSPECT_GRACE_MILLIS = 1_000;
    /** Time for a node to receive packets again after a process pause. */
    static final long PAUSE_GRACE_MILLIS = 2_000;
    /** A gap longer than this between two checks indicates a process pause. */
    static final long PAUSE_THRESHOLD_MILLIS = 2_000;
    /** For this long, a member that has never been seen is assumed to be starting. */
    static final long STARTUP_GRACE_MILLIS = 10_000;

    private static final int MAX_LISTED_NAMES = 5;

    private final String region;
    private final boolean local;
    private long firstCheckMillis = -1;
    private long lastCheckMillis;
    /** The time at which the majority was lost. */
    private long lostAtMillis;

    private boolean majorityLost;
    /** Nothing is reported before this time. */
    private long graceEndMillis;

    private String lossMessage = "";
    private List<String> unreachableMembers = List.of();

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
     * @param isolated whether no packets arrive from any of them
     * @return a message for operators once the loss has outlasted the grace period; empty while there is a majority
     */
    String check(String self, SortedMap<String, Liveness> others, boolean isolated, long nowMillis) {
        if (firstCheckMillis < 0) {
            firstCheckMillis = nowMillis;
            lastCheckMillis = nowMillis;
        }
        if (nowMillis - lastCheckMillis > PAUSE_THRESHOLD_MILLIS) {
            graceEndMillis = nowMillis + PAUSE_GRACE_MILLIS;
        }
        boolean starting = nowMillis - firstCheckMillis < STARTUP_GRACE_MILLIS;
        lastCheckMillis = nowMillis;
        List<String> unreachable = others.keySet().stream()
                .filter(name -> isUnreachable(others.get(name), isolated, starting))
                .toList();
        int memberCount = others.size() + (local ? 1 : 0);
        if (unreachable.isEmpty() || 2 * (memberCount - unreachable.size()) > memberCount) {
            majorityLost = false;
            unreachableMembers = List.of();
            lossMessage = "";
            return lossMessage;
        }
        lostAtMillis = majorityLost ? lostAtMillis : nowMillis;
        majorityLost = true;
        boolean graceElapsed =
                nowMillis >= graceEndMillis && (isolated || nowMillis - lostAtMillis >= SUSPECT_GRACE_MILLIS);
        if (graceElapsed || !lossMessage.isEmpty()) {
            unreachableMembers = unreachable;
            lossMessage = describeLoss(self, unreachable);
        }
        return lossMessage;
    }

    /** The result of the last check. */
    String lossMessage() {
        return lossMessage;
    }

    /** The names of the unreachable members while there is no majority. */
    List<String> unreachableMembers() {
        return unreachableMembers;
    }

    private static boolean isUnreachable(@Nullable Liveness liveness, boolean isolated, boolean starting) {
        return liveness == Liveness.UNKNOWN ? !starting : isolated || liveness != Liveness.ALIVE;
    }

    private String describeLoss(String self, List<String> unreachableMembers) {
        String names =
                String.join(", ", unreachableMembers.subList(0, Math.min(MAX_LISTED_NAMES, unreachableMembers.size())));
        String more = unreachableMembers.size() > MAX_LISTED_NAMES
                ? " and " + (unreachableMembers.size() - MAX_LISTED_NAMES) + " more"
                : "";
        if (!local) {
            return self + " cannot reach region " + region + ": no contact with " + names + more
                    + "; either they are down or the link between the regions is cut";
        }
        return self + " cannot reach a majority of the nodes" + (region.isEmpty() ? "" : " in region " + region)
                + ": no contact with " + names + more
                + "; either they are down or the network has cut " + self + " off, unless the machines are overloaded";
    }
}
