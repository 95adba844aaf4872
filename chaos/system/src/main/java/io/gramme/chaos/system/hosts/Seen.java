package io.gramme.chaos.system.hosts;

import io.gramme.testkit.load.Phase;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/**
 * The result of one scene.
 *
 * @param impact the applications' measurements during the scene
 * @param agreedSeconds the time from healing until all replicas converged, or -1 on timeout
 * @param reportSeconds the time until the last expected report, -1 on timeout, or 0 if none is expected
 */
record Seen(String title, Applications.Felt impact, double agreedSeconds, double reportSeconds) {
    static final String HEAD =
            "| | SDK: requests, failed | p50, p99 ms | plain HTTP through proxies: requests, failed |"
                    + " p50, p99 ms"
                    + " | fault reported after s | replicas converge after s |\n|---|---|---|---|---|---|---|";

    String row() {
        List<String> cells = new ArrayList<>(List.of(title));
        for (Phase phase : Arrays.asList(impact.sdk(), impact.http())) {
            cells.add(phase == null ? "-" : phase.requests() + ", " + phase.failures());
            cells.add(
                    phase == null ? "-" : String.format(Locale.ROOT, "%.0f, %.0f", phase.millis(50), phase.millis(99)));
        }
        cells.add(seconds(reportSeconds));
        cells.add(seconds(agreedSeconds));
        return "| " + String.join(" | ", cells) + " |";
    }

    private static String seconds(double value) {
        return value < 0 ? "NEVER" : value == 0 ? "-" : String.format(Locale.ROOT, "%.1f", value);
    }
}
