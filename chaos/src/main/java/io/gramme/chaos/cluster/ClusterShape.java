package io.gramme.chaos.cluster;

import io.gramme.ring.FeatureLevel;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of a simulated cluster.
 *
 * @param nodes the number of initial members, at least 1
 * @param shards event loops per node (1, 2, 4, 8 or 16); may differ from the number that wrote its disk
 * @param segmentBytes the log segment size, at least 4096; small segments trigger compaction in a short run
 * @param deltaBytes the heap size at which an index group's delta is flushed to a sorted run
 * @param flags configuration settings for every node
 * @param retention overrides the configured retention periods, unless {@code null}
 * @param featureLevel the feature level of the release that all machines start with
 * @param topology the regions of the initial members and of the machines that are added
 */
public record ClusterShape(
        int nodes,
        int shards,
        int segmentBytes,
        long deltaBytes,
        SortedMap<String, String> flags,
        @Nullable RetentionPeriods retention,
        int featureLevel,
        RegionTopology topology) {
    private static final int PARTITIONS = 16;
    /** The cluster secret, which makes nodes encrypt their traffic. */
    private static final String SECRET = "the secret of the simulated";

    public ClusterShape {
        flags = java.util.Collections.unmodifiableSortedMap(new TreeMap<>(flags));
    }

    /** Returns the default: a secret, 16 partitions, N=3, R=W=2, one shard, and infrequent flushes and compactions. */
    public static ClusterShape of(int nodes) {
        TreeMap<String, String> flags =
                new TreeMap<>(Map.of("replication.partitions", Integer.toString(PARTITIONS), "cluster.secret", SECRET));
        return new ClusterShape(nodes, 1, 1 << 20, 1 << 20, flags, null, FeatureLevel.NEWEST, RegionTopology.NONE);
    }

    /** Returns a copy with one setting changed. */
    public ClusterShape with(String key, String value) {
        TreeMap<String, String> newFlags = new TreeMap<>(flags);
        newFlags.put(key, value);
        return new ClusterShape(nodes, shards, segmentBytes, deltaBytes, newFlags, retention, featureLevel, topology);
    }

    /** Returns a copy with another number of shards. */
    public ClusterShape withShards(int count) {
        return new ClusterShape(nodes, count, segmentBytes, deltaBytes, flags, retention, featureLevel, topology);
    }

    /** Returns a copy with other segment and flush sizes. */
    public ClusterShape withStore(int newSegmentBytes, long newDeltaBytes) {
        return new ClusterShape(
                nodes, shards, newSegmentBytes, newDeltaBytes, flags, retention, featureLevel, topology);
    }

    /** Returns a copy whose machines run a release with the given feature level. */
    public ClusterShape withLevel(int level) {
        return new ClusterShape(nodes, shards, segmentBytes, deltaBytes, flags, retention, level, topology);
    }

    /** Returns a copy with other retention periods. */
    public ClusterShape with(RetentionPeriods newRetention) {
        return new ClusterShape(nodes, shards, segmentBytes, deltaBytes, flags, newRetention, featureLevel, topology);
    }

    /** Returns a copy whose machines are in the given regions. */
    public ClusterShape with(RegionTopology regions) {
        return new ClusterShape(nodes, shards, segmentBytes, deltaBytes, flags, retention, featureLevel, regions);
    }

    public int partitions() {
        return Integer.parseInt(flags.getOrDefault("replication.partitions", "256"));
    }

    /** Whether the cluster has several regions, or may get them or change its N. */
    public boolean hasRegions() {
        return !topology.equals(RegionTopology.NONE);
    }

    /** Returns the part that is fixed at bootstrap. Clusters that agree on it can start from the same disks. */
    ClusterShape bootstrapShape() {
        TreeMap<String, String> bootstrapFlags = flags.entrySet().stream()
                .filter(flag -> flag.getKey().startsWith("replication.")
                        || flag.getKey().startsWith("cluster."))
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue, (one, other) -> one, TreeMap::new));
        ClusterShape defaults = of(nodes);
        return new ClusterShape(
                nodes,
                1,
                defaults.segmentBytes,
                defaults.deltaBytes,
                bootstrapFlags,
                null,
                featureLevel,
                topology.bootstrapTopology(nodes));
    }

    /** Returns the name of the machine with the given zero-based number. */
    static String name(int machine) {
        return "n" + (machine + 1);
    }
}
