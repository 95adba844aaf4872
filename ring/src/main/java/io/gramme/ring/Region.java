package io.gramme.ring;

import java.util.Locale;
import java.util.regex.Pattern;

/**
 * A group of members, usually one data centre, that holds its own replicas of every partition.
 *
 * @param id identifies the region in members and messages; never reused
 * @param name unique in the cluster; a plan can change it
 * @param state whether the region accepts client requests
 * @param since the packed epoch at which the region entered its state
 * @param replicas the region's N, 1..7
 * @param zones 1..N: the number of distinct zones per replica set if there are enough zones
 * @param ownership the region's current and target replica sets
 */
public record Region(int id, String name, RegionState state, long since, int replicas, int zones, Ownership ownership) {
    /** The name of the only region of a cluster whose nodes name none. */
    public static final String DEFAULT_NAME = "default";

    public static final int MAX_NAME_LENGTH = 24;

    /** The exclusive upper bound of region ids. */
    public static final int MAX_IDS = 4096;

    private static final Pattern NAME_PATTERN = Pattern.compile("[a-z0-9][a-z0-9-]{0," + (MAX_NAME_LENGTH - 1) + "}");

    public Region {
        if (id < 0 || id >= MAX_IDS) {
            throw new IllegalArgumentException("region id " + id + ", allowed 0.." + (MAX_IDS - 1));
        }
        checkName(name);
        RingShape.checkReplicas(replicas, zones);
    }

    /**
     * Reads a name that a user has given, ignoring letter case and surrounding whitespace.
     *
     * @throws IllegalArgumentException if no region can have the name
     */
    public static String parseName(String text) {
        String name = text.strip().toLowerCase(Locale.ROOT);
        checkName(name);
        return name;
    }

    /** Throws {@link IllegalArgumentException} unless the text is a valid region name. */
    public static void checkName(String name) {
        if (!NAME_PATTERN.matcher(name).matches()) {
            throw new IllegalArgumentException("'" + name + "' is not a valid region name; use 1 to " + MAX_NAME_LENGTH
                    + " letters, digits and hyphens, starting with a letter or digit");
        }
    }

    public boolean isServing() {
        return state == RegionState.SERVING;
    }

    /** The region's current owners of a partition. Allocates nothing. */
    public ReplicaSet current(int partition) {
        return ownership.current().replicaSet(partition);
    }

    /** The region's target replica set of a partition; empty if it is not moving. Allocates nothing. */
    public ReplicaSet target(int partition) {
        return ownership.targets().replicaSet(partition);
    }

    public Region withName(String newName) {
        return new Region(id, newName, state, since, replicas, zones, ownership);
    }

    public Region withState(RegionState newState, Epoch epoch) {
        return new Region(id, name, newState, epoch.packed(), replicas, zones, ownership);
    }

    /** The region with another N. If it had one zone for each replica, it keeps that rule. */
    public Region withReplicas(int n) {
        return new Region(id, name, state, since, n, zones == replicas ? n : Math.min(zones, n), ownership);
    }

    public Region withOwnership(Ownership newOwnership) {
        return new Region(id, name, state, since, replicas, zones, newOwnership);
    }

    @Override
    public String toString() {
        return name + " (" + state.text() + ", N = " + replicas + ")";
    }
}
