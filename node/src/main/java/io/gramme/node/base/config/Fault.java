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
public record Fault(String key, String value, String origin, String problem) {
    @Override
    public String toString() {
        return Redaction.of(key
                + (value.isEmpty() ? "" : " = " + value)
                + (origin.isEmpty() ? "" : " (" + origin + ")")
                + ": " + problem);
    }

    /** Formats all errors as one message: a heading, then one line per error. */
    public static String message(List<Fault> faults) {
        StringBuilder out = new StringBuilder(
                faults.size() == 1 ? "1 fault in the configuration:" : faults.size() + " faults in the configuration:");
        for (Fault fault : faults) {
            out.append("\n  ").append(fault);
        }
        return out.toString();
    }
}
