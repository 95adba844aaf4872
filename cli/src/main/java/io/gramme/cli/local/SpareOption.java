package io.gramme.cli.local;

import io.gramme.cli.command.CommandFailure;
import io.gramme.common.text.Units;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option that makes an added node a spare. */
public final class SpareOption {
    /** The node's setting. */
    public static final String SETTING = "node.replaceAfter";

    @Option(
            names = "--replace-after",
            paramLabel = "TIME",
            description = "Makes the added node a spare, which replaces a member of its zone that has been dead for"
                    + " this long, such as 30m, or off. Writes that only that member holds are lost.")
    @Nullable
    String delay;

    /** Whether the option was given. */
    public boolean isSet() {
        return delay != null;
    }

    /** Returns the delay, which is empty for none. Refuses one with which the node would not start. */
    public String delayFor(boolean loopback) {
        if (delay == null || delay.strip().equalsIgnoreCase("off")) {
            return "";
        }
        String minimum = loopback ? "1s" : "10m";
        long millis;
        try {
            millis = Units.parseMillis(delay);
        } catch (IllegalArgumentException notADuration) {
            millis = 0;
        }
        if (millis < Units.parseMillis(minimum) || millis > Units.parseMillis("30d")) {
            throw CommandFailure.usage(
                    "--replace-after is '" + delay + "'; use a time from " + minimum + " to 30d, or off");
        }
        return Units.formatMillis(millis);
    }
}
