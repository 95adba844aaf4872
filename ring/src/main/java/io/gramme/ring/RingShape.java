package io.gramme.ring;

/**
 * The parameters of placement. The first three are fixed at bootstrap. N and the zones belong to one region, and a plan
 * can change them.
 *
 * @param cluster the cluster's identity
 * @param hash the name of the placement hash; only {@link #HASH} is supported
 * @param partitions the division of the hash space into Q partitions
 * @param replicas N, 1..7: the size of a replica set if there are enough nodes
 * @param zones 1..N: the number of distinct zones per replica set if there are enough zones; N by default
 */
public record RingShape(ClusterId cluster, String hash, Partitions partitions, int replicas, int zones) {
    /** The name of the hash function in {@link KeyHash}. */
    public static final String HASH = "murmur3-x64-128-high";

    public static final int MAX_REPLICAS = 7;

    public RingShape {
        if (!hash.equals(HASH)) {
            throw new IllegalArgumentException("hash '" + hash + "' is not supported, expected " + HASH);
        }
        checkReplicas(replicas, zones);
    }

    static void checkReplicas(int replicas, int zones) {
        if (replicas < 1 || replicas > MAX_REPLICAS) {
            throw new IllegalArgumentException("N = " + replicas + ", allowed 1.." + MAX_REPLICAS);
        }
        if (zones < 1 || zones > replicas) {
            throw new IllegalArgumentException("zones = " + zones + ", allowed 1..N = " + replicas);
        }
    }

    /** A shape with the standard hash and as many zones as replicas. */
    public static RingShape of(ClusterId cluster, int partitions, int replicas) {
        return new RingShape(cluster, HASH, new Partitions(partitions), replicas, replicas);
    }

    /** The shape with the N and zones of a region. */
    public RingShape forRegion(Region region) {
        return new RingShape(cluster, hash, partitions, region.replicas(), region.zones());
    }
}
