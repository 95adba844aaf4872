package io.gramme.node.base.config;

/** Reads a rate as the setting {@code repair.throttle} does, for changes while the node is running. */
public final class ThrottleRate {
    private ThrottleRate() {}

    /** Describes the valid values. */
    public static String expected() {
        return Schema.REPAIR_THROTTLE.type().expected();
    }

    /**
     * Returns the rate in bytes per second.
     *
     * @throws IllegalArgumentException if the text is not a valid value
     */
    public static long parse(String text) {
        return Schema.REPAIR_THROTTLE.type().parser().apply(text.strip());
    }
}
