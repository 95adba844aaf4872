package io.gramme.node.base.config;

import io.gramme.common.text.Redaction;
import java.util.List;

/**
 * One error in a configuration.
 *
 * @param key the setting or settings concerned
 * @param value the value for display, or {@code ***} for a secret; empty if there is none
 * @param origin the source of the value; empty if several settings cause the error together
 * @param problem the problem and the allowed values
 */
public record ConfigError(String key, String value, String origin, String problem) {
    @Override
    public String toString() {
        return Redaction.redact(key
                + (value.isEmpty() ? "" : " = " + value)
                + (origin.isEmpty() ? "" : " (" + origin + ")")
                + ": " + problem);
    }

    /** Formats all errors as one message: a heading, then one line per error. */
    public static String formatAll(List<ConfigError> errors) {
        StringBuilder out = new StringBuilder(
                errors.size() == 1 ? "1 fault in the configuration:" : errors.size() + " faults in the configuration:");
        for (ConfigError error : errors) {
            out.append("\n  ").append(error);
        }
        return out.toString();
    }
}
