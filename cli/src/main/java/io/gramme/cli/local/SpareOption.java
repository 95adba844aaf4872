package io.gramme.cli.local;

import io.gramme.cli.command.AmountConverters;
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
            converter = AmountConverters.Time.class,
            description = "Makes the added node a spare, which replaces a member of its zone that has been dead for"
                    + " this long, such as 30m. Writes that only that member holds are lost.")
    @Nullable
    String delay;

    /** Whether the option was given. */
    public boolean isSet() {
        return delay != null;
    }

    /** Returns the delay, or {@code null}. Refuses one with which the node would not start. */
    public @Nullable String delayFor(boolean loopback) {
        String minimum = loopback ? "1s" : "10m";
        if (delay != null
                && (Units.parseMillis(delay) < Units.parseMillis(minimum)
                        || Units.parseMillis(delay) > Units.parseMillis("30d"))) {
            throw CommandFailure.usage("--replace-after is " + delay + "; use a time from " + minimum + " to 30d");
        }
        return delay;
    }
}
