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
 * @param stamps for each setting, the hybrid logical clock timestamp of its last change, or 0
 * @param settings the settings without {@code siblings}
 * @param siblingsStamp hybrid logical clock timestamp of {@code siblings}, or 0 if it was not set
 */
record BucketEntry(
        Map<BucketSetting, Long> stamps,
        BucketSettings settings,
        long siblingsStamp,
        @Nullable Siblings siblings) {
    static final BucketEntry EMPTY = new BucketEntry(0, BucketSettings.NONE, 0, null);

    BucketEntry {
        stamps = Collections.unmodifiableMap(new EnumMap<>(stamps));
        if (stamps.size() != BucketSetting.ALL.size()
                || Collections.min(stamps.values()) < 0
                || siblingsStamp < 0
                || settings.siblings() != null
                || (siblings == null) != (siblingsStamp == 0)) {
            throw new IllegalArgumentException(
                    "invalid bucket entry with timestamps " + stamps + " and " + siblingsStamp);
        }
    }

    /** Creates an entry whose settings share one timestamp, as all entries do below feature level 5. */
    BucketEntry(long stamp, BucketSettings settings, long siblingsStamp, @Nullable Siblings siblings) {
        this(stampsOf(setting -> stamp), settings, siblingsStamp, siblings);
    }

    private static Map<BucketSetting, Long> stampsOf(ToLongFunction<BucketSetting> stamp) {
        Map<BucketSetting, Long> stamps = new EnumMap<>(BucketSetting.class);
        BucketSetting.ALL.forEach(setting -> stamps.put(setting, stamp.applyAsLong(setting)));
        return stamps;
    }

    long stamp(BucketSetting setting) {
        return Objects.requireNonNull(stamps.get(setting));
    }

    long oldestStamp() {
        return Collections.min(stamps.values());
    }

    long newestStamp() {
        return Collections.max(stamps.values());
    }

    /** Returns this entry with the wanted values of the assigned settings, and of {@code siblings} if it was not set. */
    BucketEntry assign(Set<BucketSetting> assigned, BucketSettings requested, long stamp) {
        boolean fixes = siblings == null && requested.siblings() != null;
        return new BucketEntry(
                stampsOf(setting -> assigned.contains(setting) ? stamp : stamp(setting)),
                BucketSetting.combine(setting -> assigned.contains(setting) ? requested : settings),
                fixes ? stamp : siblingsStamp,
                fixes ? requested.siblings() : siblings);
    }

    /** Commutative, associative and idempotent. If both entries have one timestamp each, so does the result. */
    BucketEntry merge(BucketEntry other) {
        if (equals(other)) {
            return this;
        }
        BucketEntry first = isFixedBefore(other) ? this : other;
        return new BucketEntry(
                stampsOf(setting -> Math.max(stamp(setting), other.stamp(setting))),
                BucketSetting.combine(setting -> supersedes(other, setting) ? settings : other.settings),
                first.siblingsStamp,
                first.siblings);
    }

    /**
     * Equal timestamps are ordered by the encoded value. Releases before 0.5.0 order them by the encoding of all
     * settings, in which the merged entry is not below either input, so they adopt it.
     */
    private boolean supersedes(BucketEntry other, BucketSetting setting) {
        if (stamp(setting) != other.stamp(setting)) {
            return stamp(setting) > other.stamp(setting);
        }
        return Arrays.compareUnsigned(BucketCodec.value(setting, settings), BucketCodec.value(setting, other.settings))
                > 0;
    }

    private boolean isFixedBefore(BucketEntry other) {
        if (siblings == null || other.siblings == null) {
            return siblings != null;
        }
        return siblingsStamp != other.siblingsStamp
                ? siblingsStamp < other.siblingsStamp
                : siblings.compareTo(other.siblings) < 0;
    }

    /** The settings including {@code siblings}. */
    BucketSettings effective() {
        return with(settings, siblings);
    }

    /** Whether any setting is set. */
    boolean isSet() {
        return !effective().equals(BucketSettings.NONE);
    }

    static BucketSettings with(BucketSettings settings, @Nullable Siblings siblings) {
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
                settings.answered(),
                settings.latencyMillis(),
                settings.expiryEvents(),
                settings.readRegions(),
                settings.writeRegions());
    }
}
