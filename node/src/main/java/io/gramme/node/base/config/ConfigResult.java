package io.gramme.node.base.config;

import java.util.List;

/** A valid configuration, or all of its errors. */
public sealed interface ConfigResult {
    /**
     * Every check passed.
     *
     * @param settings all settings in order, for printing
     * @param warnings about settings that are allowed but risky; logged at startup
     */
    record Loaded(GrammeConfig config, List<EffectiveSetting> settings, List<String> warnings, ParsedSettings parsed)
            implements ConfigResult {}

    /** There is at least one error, so the node does not start. */
    record Rejected(List<ConfigError> errors) implements ConfigResult {}

    /**
     * A setting's effective value and its origin.
     *
     * @param text the configured or default value; {@code ***} for a secret that is set
     * @param origin {@code default}, {@code gramme.yaml:4}, {@code environment NAME} or {@code flag --key}
     */
    record EffectiveSetting(String key, String text, String origin) {}
}
