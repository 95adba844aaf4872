package io.gramme.node.cluster.buckets;

import java.util.Collections;
import java.util.EnumSet;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The settings that can change, which are all except {@code siblings}. No setting restricts the values of another, so
 * any combination of valid values is valid. The order is that of the stored format and must never change.
 */
public enum BucketSetting {
    R("r"),
    W("w"),
    PR("pr"),
    PW("pw"),
    SLOPPY("sloppy"),
    TTL("ttl"),
    REQUIRE_CONTEXT("requireContext"),
    MAX_VALUE_BYTES("maxValueBytes"),
    AVAILABILITY("availability"),
    LATENCY("latency"),
    EXPIRY_EVENTS("expiryEvents"),
    READ_REGIONS("readRegions"),
    WRITE_REGIONS("writeRegions");

    public static final Set<BucketSetting> ALL = Collections.unmodifiableSet(EnumSet.allOf(BucketSetting.class));

    private final String text;

    BucketSetting(String text) {
        this.text = text;
    }

    /** Returns the settings that pass a test. */
    public static Set<BucketSetting> matching(Predicate<BucketSetting> test) {
        Set<BucketSetting> settings = EnumSet.allOf(BucketSetting.class);
        settings.removeIf(test.negate());
        return settings;
    }

    /** Returns settings without {@code siblings}, each with the value from its own source. */
    public static BucketSettings combine(Function<BucketSetting, BucketSettings> source) {
        return new BucketSettings(
                source.apply(R).r(),
                source.apply(W).w(),
                source.apply(PR).pr(),
                source.apply(PW).pw(),
                source.apply(SLOPPY).sloppy(),
                null,
                source.apply(TTL).ttlMillis(),
                source.apply(REQUIRE_CONTEXT).requireContext(),
                source.apply(MAX_VALUE_BYTES).maxValueBytes(),
                source.apply(AVAILABILITY).availability(),
                source.apply(LATENCY).latencyMillis(),
                source.apply(EXPIRY_EVENTS).expiryEvents(),
                source.apply(READ_REGIONS).readRegions(),
                source.apply(WRITE_REGIONS).writeRegions(),
                BucketPolicy.NONE);
    }

    /** The name in the API. */
    public String text() {
        return text;
    }

    /** Returns this setting's value, or {@code null} if it is not set. */
    public @Nullable Object valueIn(BucketSettings settings) {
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

    boolean differs(BucketSettings first, BucketSettings second) {
        return !Objects.equals(valueIn(first), valueIn(second));
    }
}
