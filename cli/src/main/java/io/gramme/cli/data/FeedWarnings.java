package io.gramme.cli.data;

import io.gramme.cli.output.Console;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Warns once when a feed is disconnected or stays behind, so that silence is not mistaken for an idle bucket. */
final class FeedWarnings {
    /** An idle feed is up to half a heartbeat behind. */
    private static final Duration LAG_THRESHOLD = Duration.ofSeconds(10);

    /** A resumed feed is behind at first, which is worth a warning only if it lasts. */
    private static final Duration GRACE_PERIOD = Duration.ofSeconds(4);

    private final Console console;
    private @Nullable Long behindSinceNanos;
    private boolean disconnected;

    /** The unresponsive members in the last warning that the feed is behind; {@code null} if none is in effect. */
    private @Nullable List<String> reportedMembers;

    FeedWarnings(Console console) {
        this.console = console;
    }

    void onDisconnected(String reason) {
        if (!disconnected) {
            console.warn("no node serves the feed; retrying: " + reason);
        }
        disconnected = true;
    }

    void onPage(Duration lag, List<String> unresponsive, long nowNanos) {
        if (disconnected) {
            console.note("the feed has reconnected");
            disconnected = false;
        }
        if (lag.compareTo(LAG_THRESHOLD) < 0) {
            if (reportedMembers != null) {
                console.note("the feed has caught up");
            }
            reportedMembers = null;
            behindSinceNanos = null;
        } else if (behindSinceNanos == null) {
            behindSinceNanos = nowNanos;
        } else if (nowNanos - behindSinceNanos >= GRACE_PERIOD.toNanos()
                && (reportedMembers == null || !reportedMembers.containsAll(unresponsive))) {
            reportedMembers = unresponsive;
            console.warn("the feed is " + lag.toSeconds() + " s behind"
                    + (unresponsive.isEmpty()
                            ? ""
                            : ", with no response from " + String.join(", ", unresponsive)
                                    + "; it stalls while a partition lacks a majority of its owners"));
        }
    }
}
