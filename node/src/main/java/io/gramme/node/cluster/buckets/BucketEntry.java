package io.gramme.node.cluster.buckets;

import io.gramme.node.cluster.buckets.BucketSettings.Siblings;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The mergeable state of a bucket's settings. The newest value of each setting wins, except for {@code siblings}: it is
 * immutable once set, so the earliest value wins.
 *
 * @param timestamps for each setting, the hybrid logical clock timestamp of its last change, or 0
 * @param settings the settings without {@code siblings} and the policy
 * @param siblingsTimestamp hybrid logical clock timestamp of {@code siblings}, or 0 if it was not set
 */
record BucketEntry(
        Map<BucketSetting, Long> timestamps,
        BucketSettings settings,
        long siblingsTimestamp,
        @Nullable Siblings siblings,
        PolicyEntry policy) {
    static final BucketEntry EMPTY = new BucketEntry(0, BucketSettings.NONE, 0, null);

    BucketEntry {
        timestamps = Collections.unmodifiableMap(new EnumMap<>(timestamps));
        if (timestamps.size() != BucketSetting.ALL.size()
                || Collections.min(timestamps.values()) < 0
                || siblingsTimestamp < 0
                || settings.siblings() != null
                || (siblings == null) != (siblingsTimestamp == 0)) {
            throw new IllegalArgumentException(
                    "invalid bucket entry with timestamps " + timestamps + " and " + siblingsTimestamp);
        }
    }

    BucketEntry(
            Map<BucketSetting, Long> timestamps,
            BucketSettings settings,
            long siblingsTimestamp,
            @Nullable Siblings siblings) {
        this(timestamps, settings, siblingsTimestamp, siblings, PolicyEntry.EMPTY);
    }

    /** Creates an entry whose settings share one timestamp, as all entries do below feature level 5. */
    BucketEntry(long timestamp, BucketSettings settings, long siblingsTimestamp, @Nullable Siblings siblings) {
        this(timestampsOf(setting -> timestamp), settings, siblingsTimestamp, siblings);
    }

    private static Map<BucketSetting, Long> timestampsOf(ToLongFunction<BucketSetting> timestamp) {
        Map<BucketSetting, Long> timestamps = new EnumMap<>(BucketSetting.class);
        BucketSetting.ALL.forEach(setting -> timestamps.put(setting, timestamp.applyAsLong(setting)));
        return timestamps;
    }

    long timestamp(BucketSetting setting) {
        return Objects.requireNonNull(timestamps.get(setting));
    }

    long oldestTimestamp() {
        return Collections.min(timestamps.values());
    }

    long newestTimestamp() {
        return Collections.max(timestamps.values());
    }

    /**
     * Returns this entry with the requested values of the assigned settings, and of {@code siblings} if it was not set.
     */
    BucketEntry assign(Set<BucketSetting> assigned, BucketSettings requested, long timestamp) {
        boolean setsSiblings = siblings == null && requested.siblings() != null;
        return new BucketEntry(
                timestampsOf(setting -> assigned.contains(setting) ? timestamp : timestamp(setting)),
                BucketSetting.combine(setting -> assigned.contains(setting) ? requested : settings),
                setsSiblings ? timestamp : siblingsTimestamp,
                setsSiblings ? requested.siblings() : siblings,
                policy);
    }

    BucketEntry with(PolicyEntry newPolicy) {
        return new BucketEntry(timestamps, settings, siblingsTimestamp, siblings, newPolicy);
    }

    /** Commutative, associative and idempotent. If both entries have one timestamp each, so does the result. */
    BucketEntry merge(BucketEntry other) {
        if (equals(other)) {
            return this;
        }
        BucketEntry siblingsSource = setSiblingsBefore(other) ? this : other;
        return new BucketEntry(
                timestampsOf(setting -> Math.max(timestamp(setting), other.timestamp(setting))),
                BucketSetting.combine(setting -> supersedes(other, setting) ? settings : other.settings),
                siblingsSource.siblingsTimestamp,
                siblingsSource.siblings,
                policy.merge(other.policy));
    }

    /**
     * Equal timestamps are ordered by the encoded value. Releases before 0.5.0 order them by the encoding of all
     * settings, in which the merged entry is not below either input, so they adopt it.
     */
    private boolean supersedes(BucketEntry other, BucketSetting setting) {
        if (timestamp(setting) != other.timestamp(setting)) {
            return timestamp(setting) > other.timestamp(setting);
        }
        return Arrays.compareUnsigned(
                        BucketCodec.encodeValue(setting, settings), BucketCodec.encodeValue(setting, other.settings))
                > 0;
    }

    private boolean setSiblingsBefore(BucketEntry other) {
        if (siblings == null || other.siblings == null) {
            return siblings != null;
        }
        return siblingsTimestamp != other.siblingsTimestamp
                ? siblingsTimestamp < other.siblingsTimestamp
                : siblings.compareTo(other.siblings) < 0;
    }

    /** The settings including {@code siblings} and the policy. */
    BucketSettings effective() {
        return with(settings, siblings, policy.effective());
    }

    /** Whether any setting is set. */
    boolean hasSettings() {
        return !effective().equals(BucketSettings.NONE);
    }

    static BucketSettings with(BucketSettings settings, @Nullable Siblings siblings, BucketPolicy policy) {
        return new BucketSettings(
                settings.r(),
                settings.w(),
                settings.pr(),
                settings.pw(),
                settings.sloppy(),
                siblings,
                settings.ttlMillis(),
                settings.requireContext(),
                settings.maxValueBytes(),
                settings.availability(),
                settings.latencyMillis(),
                settings.expiryEvents(),
                settings.readRegions(),
                settings.writeRegions(),
                policy);
    }
}
