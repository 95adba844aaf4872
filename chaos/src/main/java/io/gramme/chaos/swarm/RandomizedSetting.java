package io.gramme.chaos.swarm;

import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.cluster.buckets.BucketPolicy;
import io.gramme.node.cluster.buckets.BucketSettings;
import io.gramme.node.cluster.buckets.RegionQuorum;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A bucket setting that can change, and the values that the swarm gives it. */
enum RandomizedSetting {
    R,
    W,
    PR,
    PW,
    SLOPPY,
    TTL,
    REQUIRE_CONTEXT,
    MAX_VALUE_BYTES,
    AVAILABILITY,
    LATENCY,
    EXPIRY_EVENTS,
    READ_REGIONS,
    WRITE_REGIONS;

    /** Chooses a value other than the current one; {@code null} removes the setting. */
    @Nullable
    Object randomValue(BucketSettings current, Randomness random) {
        List<?> others = choices().stream()
                .filter(value -> !value.equals(valueIn(current)))
                .toList();
        return valueIn(current) != null && random.nextInt(2) == 0 ? null : others.get(random.nextInt(others.size()));
    }

    private List<?> choices() {
        return switch (this) {
            case R, W -> List.of(1, 2, 3, 3, 4);
            case PR, PW -> List.of(0, 1, 2, 3);
            case SLOPPY -> List.of(false, false, true);
            case TTL -> List.of(0L, 500L, 5_000L, 86_400_000L);
            case REQUIRE_CONTEXT, EXPIRY_EVENTS -> List.of(false, true, true);
            case MAX_VALUE_BYTES -> List.of(1 << 10, 1 << 20);
            case AVAILABILITY -> List.of(99_000, 99_900);
            case LATENCY -> List.of(10, 500);
            case READ_REGIONS, WRITE_REGIONS ->
                List.of(RegionQuorum.LOCAL, RegionQuorum.MAJORITY, RegionQuorum.EACH, RegionQuorum.EACH);
        };
    }

    @Nullable
    Object valueIn(BucketSettings settings) {
        return switch (this) {
            case R -> settings.r();
            case W -> settings.w();
            case PR -> settings.pr();
            case PW -> settings.pw();
            case SLOPPY -> settings.sloppy();
            case TTL -> settings.ttlMillis();
            case REQUIRE_CONTEXT -> settings.requireContext();
            case MAX_VALUE_BYTES -> settings.maxValueBytes();
            case AVAILABILITY -> settings.availability();
            case LATENCY -> settings.latencyMillis();
            case EXPIRY_EVENTS -> settings.expiryEvents();
            case READ_REGIONS -> settings.readRegions();
            case WRITE_REGIONS -> settings.writeRegions();
        };
    }

    BucketSettings withValue(BucketSettings settings, @Nullable Object value) {
        return new BucketSettings(
                (Integer) valueAfterChange(R, settings, value),
                (Integer) valueAfterChange(W, settings, value),
                (Integer) valueAfterChange(PR, settings, value),
                (Integer) valueAfterChange(PW, settings, value),
                (Boolean) valueAfterChange(SLOPPY, settings, value),
                settings.siblings(),
                (Long) valueAfterChange(TTL, settings, value),
                (Boolean) valueAfterChange(REQUIRE_CONTEXT, settings, value),
                (Integer) valueAfterChange(MAX_VALUE_BYTES, settings, value),
                (Integer) valueAfterChange(AVAILABILITY, settings, value),
                (Integer) valueAfterChange(LATENCY, settings, value),
                (Boolean) valueAfterChange(EXPIRY_EVENTS, settings, value),
                (RegionQuorum) valueAfterChange(READ_REGIONS, settings, value),
                (RegionQuorum) valueAfterChange(WRITE_REGIONS, settings, value),
                BucketPolicy.NONE);
    }

    private @Nullable Object valueAfterChange(
            RandomizedSetting setting, BucketSettings settings, @Nullable Object value) {
        return setting == this ? value : setting.valueIn(settings);
    }
}
