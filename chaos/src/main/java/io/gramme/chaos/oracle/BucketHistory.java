package io.gramme.chaos.oracle;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.node.cluster.buckets.BucketSettings;
import io.gramme.node.cluster.buckets.RegionQuorum;
import io.gramme.ring.Key;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the bucket settings that may have applied to a request. These are exact if all nodes agreed throughout the
 * request. Otherwise each setting may have had any value that it was ever given.
 */
public final class BucketHistory {
    private final Cluster cluster;
    private final Map<String, Bucket> changed = new HashMap<>();

    private static final class Bucket {
        private final List<BucketSettings> allSettings = new ArrayList<>(List.of(BucketSettings.NONE));
        private Set<BucketSettings> current = Set.of();
        private long sinceNanos;
    }

    BucketHistory(Cluster cluster) {
        this.cluster = cluster;
    }

    /** Records the settings that a node is about to store. */
    public void onChange(String name, BucketSettings settings) {
        Bucket bucket = changed.computeIfAbsent(name, _ -> new Bucket());
        bucket.allSettings.add(settings);
        bucket.current = Set.of();
    }

    /** Returns the settings that may have applied to a key at any node, from the given time until now. */
    public PossibleSettings settingsSince(Key key, long startNanos) {
        Bucket bucket = bucketOf(key);
        if (bucket == null) {
            return allSettings(key);
        }
        Set<BucketSettings> current = new HashSet<>();
        for (RunningNode node : cluster.running()) {
            for (int shard = 0; shard < node.loops().size() && node.ring() != null; shard++) {
                current.add(node.node().bucketViews(shard).settings(key.bucket()));
            }
        }
        if (!current.equals(bucket.current)
                || cluster.machines().stream().anyMatch(machine -> machine.upSinceNanos() > bucket.sinceNanos)) {
            bucket.current = haveSameTimestamps(key) ? current : Set.of();
            bucket.sinceNanos = cluster.simulation().loop().nowNanos();
        }
        return current.size() == 1 && bucket.sinceNanos < startNanos
                ? new PossibleSettings(List.copyOf(current))
                : allSettings(key);
    }

    /** Equal values are not enough: a change may still be in flight after another has undone it. */
    private boolean haveSameTimestamps(Key key) {
        return cluster.running().stream()
                        .filter(node -> node.ring() != null)
                        .map(node -> node.inspector().bucketTimestamps(key.bucket()))
                        .distinct()
                        .count()
                == 1;
    }

    /** Returns all settings that a key's bucket has had. */
    public PossibleSettings allSettings(Key key) {
        Bucket bucket = bucketOf(key);
        return new PossibleSettings(bucket == null ? List.of(BucketSettings.NONE) : bucket.allSettings);
    }

    private @Nullable Bucket bucketOf(Key key) {
        return changed.get(new String(key.bucket(), StandardCharsets.UTF_8));
    }

    /** Alternative settings, of which a node may have combined any. */
    public record PossibleSettings(List<BucketSettings> alternatives) {
        public boolean any(Predicate<BucketSettings> condition) {
            return alternatives.stream().anyMatch(condition);
        }

        public boolean all(Predicate<BucketSettings> condition) {
            return alternatives.stream().allMatch(condition);
        }

        /** Completes a request's quorum with the lowest values that the bucket may have supplied. */
        public ResponderTracker.RequestedQuorum weakestQuorum(
                ResponderTracker.RequestedQuorum requested, int replicas) {
            boolean isWrite = requested.isWrite();
            return new ResponderTracker.RequestedQuorum(
                    requested.key(),
                    minRequired(requested.count(), bucket -> isWrite ? bucket.w() : bucket.r(), replicas / 2 + 1),
                    minRequired(requested.owners(), bucket -> isWrite ? bucket.pw() : bucket.pr(), 0),
                    isWrite);
        }

        private int minRequired(@Nullable Integer requested, Setting setting, int defaultValue) {
            return requested != null
                    ? requested
                    : alternatives.stream()
                            .mapToInt(bucket -> Objects.requireNonNullElse(setting.of(bucket), defaultValue))
                            .min()
                            .orElseThrow();
        }

        /** Returns the regions that a request needed, or {@code null} if that is uncertain. */
        public @Nullable RegionQuorum regions(@Nullable RegionQuorum requested, boolean isWrite) {
            if (requested != null) {
                return requested;
            }
            List<RegionQuorum> values = alternatives.stream()
                    .map(bucket -> Objects.requireNonNullElse(
                            isWrite ? bucket.writeRegions() : bucket.readRegions(), RegionQuorum.LOCAL))
                    .distinct()
                    .toList();
            return values.size() == 1 ? values.get(0) : null;
        }
    }

    @FunctionalInterface
    private interface Setting {
        @Nullable
        Integer of(BucketSettings bucket);
    }

    static boolean hasTtl(BucketSettings bucket) {
        return Objects.requireNonNullElse(bucket.ttlMillis(), 0L) > 0;
    }
}
