package io.gramme.node.cluster.buckets;

import io.gramme.node.cluster.buckets.BucketSettings.Siblings;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The mergeable state of a bucket's settings. The newest settings win, except for {@code siblings}: it is immutable
 * once set, so the earliest value wins.
 *
 * @param stamp hybrid logical clock timestamp of the settings, or 0 if none were set
 * @param settings the settings without {@code siblings}
 * @param siblingsStamp hybrid logical clock timestamp of {@code siblings}, or 0 if it was not set
 */
record BucketEntry(
        long stamp,
        BucketSettings settings,
        long siblingsStamp,
        @Nullable Siblings siblings) {
    static final BucketEntry EMPTY = new BucketEntry(0, BucketSettings.NONE, 0, null);

    BucketEntry {
        if (stamp < 0
                || siblingsStamp < 0
                || settings.siblings() != null
                || (siblings == null) != (siblingsStamp == 0)) {
            throw new IllegalArgumentException(
                    "invalid bucket entry with timestamps " + stamp + " and " + siblingsStamp);
        }
    }

    /** Commutative, associative and idempotent. Equal timestamps are ordered by the encoded settings. */
    BucketEntry merge(BucketEntry other) {
        BucketEntry newer = isSettledAfter(other) ? this : other;
        BucketEntry first = isFixedBefore(other) ? this : other;
        return new BucketEntry(newer.stamp, newer.settings, first.siblingsStamp, first.siblings);
    }

    private boolean isSettledAfter(BucketEntry other) {
        if (stamp != other.stamp) {
            return stamp > other.stamp;
        }
        return Arrays.compareUnsigned(BucketCodec.settings(settings), BucketCodec.settings(other.settings)) > 0;
    }

    private boolean isFixedBefore(BucketEntry other) {
        if (siblings == null || other.siblings == null) {
            return siblings != null;
        }
        return siblingsStamp != other.siblingsStamp
                ? siblingsStamp < other.siblingsStamp
                : siblings.compareTo(other.siblings) < 0;
    }

    /** Whether this entry reflects every change from {@code before} to {@code wanted}, ignoring other settings. */
    boolean holds(BucketEntry before, BucketEntry wanted) {
        @Nullable Object[] from = BucketCodec.fields(before.settings);
        @Nullable Object[] to = BucketCodec.fields(wanted.settings);
        @Nullable Object[] now = BucketCodec.fields(settings);
        for (int i = 0; i < now.length; i++) {
            if (!Objects.equals(from[i], to[i]) && !Objects.equals(now[i], to[i])) {
                return false;
            }
        }
        return true;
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
