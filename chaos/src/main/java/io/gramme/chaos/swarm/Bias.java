package io.gramme.chaos.swarm;

import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.node.base.runtime.Randomness;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;

/** The feature that a scenario favours. Every bias still draws from all features and faults. */
public enum Bias {
    /** The default swarm, which can generate every plan that the other biases can. */
    NONE,
    /** Every seed has strong keys, so that the SDK and its locks run unless acknowledged data may be lost. */
    STREAMS,
    /** Most operations are on strong keys. Every other seed has disk faults. */
    STRONG,
    /** Most operations are on documents. Four seeds in five purge. */
    DOCUMENTS,
    /** Several consumers follow change feeds, and segments are small. Three seeds in five purge. */
    FEED,
    /** Every seed has several regions, or may add one or change its N. */
    REGIONS,
    /** Every seed has default guarantees, and at most one everyday fault at a time. */
    EVERYDAY;

    /** The scenario's name on the command line. */
    public String scenarioName() {
        return this == NONE ? "swarm" : name().toLowerCase(Locale.ROOT);
    }

    private boolean favoursAWorkload() {
        return this == STRONG || this == DOCUMENTS || this == FEED;
    }

    /** Chooses the workload that dominates one seed; {@link #NONE} for an even mix. */
    Bias chooseWorkload(Randomness random) {
        if (favoursAWorkload()) {
            return this;
        }
        return switch (random.nextInt(12)) {
            case 0 -> STRONG;
            case 1 -> DOCUMENTS;
            case 2 -> FEED;
            default -> NONE;
        };
    }

    boolean chooseMultiRegion(Randomness random) {
        return this == REGIONS || (this != EVERYDAY && random.nextInt(5) < (favoursAWorkload() ? 1 : 2));
    }

    /** The coverage events that may be rare with this bias. */
    Set<CoverageEvent> optionalEvents() {
        Set<CoverageEvent> optional = switch (this) {
            case STRONG -> EnumSet.complementOf(CoverageEvent.ofStrongKeys());
            case DOCUMENTS -> EnumSet.complementOf(CoverageEvent.ofDocuments());
            case FEED -> EnumSet.complementOf(CoverageEvent.ofFeeds());
            case REGIONS -> EnumSet.complementOf(CoverageEvent.ofRegions());
            case EVERYDAY -> EnumSet.complementOf(EnumSet.of(CoverageEvent.EVERYDAY_KEY_CHECKED));
            case NONE, STREAMS ->
                EnumSet.of(
                        CoverageEvent.RESTORE_UNMARKED,
                        CoverageEvent.STRONG_MAJORITIES_SURVIVED,
                        CoverageEvent.CURSOR_TOO_OLD,
                        CoverageEvent.STALE_KEY_DISCARDED,
                        CoverageEvent.REPLICAS_MIXED,
                        CoverageEvent.REGION_RECOVERED,
                        CoverageEvent.REGION_RESTORED);
        };
        optional.add(CoverageEvent.PATCH_COPY_STRAYED);
        optional.add(CoverageEvent.DELETE_REPEATED);
        return optional;
    }
}
