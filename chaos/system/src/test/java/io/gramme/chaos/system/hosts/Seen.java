package io.gramme.chaos.system.hosts;

import io.gramme.testkit.load.Phase;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/**
 * What one scene was like.
 *
 * @param felt by the applications while it lasted
 * @param agreedSeconds from healing until the owners of every key had held the same, -1 for not in time
 * @param toldSeconds until the last of the nodes said what it had to say, -1 for never, 0 for nothing to say
 */
record Seen(String title, Applications.Felt felt, double agreedSeconds, double toldSeconds) {
    static final String HEAD =
            "| | SDK: requests, failed | p50, p99 ms | plain HTTP by proxies: requests, failed | p50, p99 ms"
                    + " | nodes say it after s | replicas agree after s |\n|---|---|---|---|---|---|---|";

    String row() {
        List<String> cells = new ArrayList<>(List.of(title));
        for (Phase phase : Arrays.asList(felt.sdk(), felt.http())) {
            cells.add(phase == null ? "-" : phase.requests() + ", " + phase.failures());
            cells.add(
                    phase == null ? "-" : String.format(Locale.ROOT, "%.0f, %.0f", phase.millis(50), phase.millis(99)));
        }
        cells.add(seconds(toldSeconds));
        cells.add(seconds(agreedSeconds));
        return "| " + String.join(" | ", cells) + " |";
    }

    private static String seconds(double value) {
        return value < 0 ? "NEVER" : value == 0 ? "-" : String.format(Locale.ROOT, "%.1f", value);
    }
}
