package io.gramme.chaos.system.hosts;

import io.gramme.testkit.load.PhaseStats;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * The result of one scenario.
 *
 * @param impact the applications' measurements during the scenario
 * @param convergenceSeconds the time from healing until all replicas converged, or -1 on timeout
 * @param secondsUntilReported the time until the last expected report, -1 on timeout, or 0 if none is expected
 */
record ScenarioResult(
        String title, Applications.ApplicationStats impact, double convergenceSeconds, double secondsUntilReported) {
    static final String TABLE_HEADER =
            "| | SDK: requests, failed | p50, p99 ms | plain HTTP through proxies: requests, failed |"
                    + " p50, p99 ms"
                    + " | fault reported after s | replicas converge after s |\n|---|---|---|---|---|---|---|";

    String row() {
        List<String> cells = new ArrayList<>(List.of(title));
        for (PhaseStats phase : List.of(impact.sdk(), impact.http())) {
            cells.add(phase.requestCount() + ", " + phase.failures());
            cells.add(String.format(Locale.ROOT, "%.0f, %.0f", phase.percentileMillis(50), phase.percentileMillis(99)));
        }
        cells.add(formatSeconds(secondsUntilReported));
        cells.add(formatSeconds(convergenceSeconds));
        return "| " + String.join(" | ", cells) + " |";
    }

    private static String formatSeconds(double value) {
        return value < 0 ? "NEVER" : value == 0 ? "-" : String.format(Locale.ROOT, "%.1f", value);
    }
}
