package io.gramme.chaos.system.hosts;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Checks that nodes report a fault, by polling the reasons in {@code /health/cluster} from their own hosts. */
final class HealthReportCheck {
    private static final long PAUSE_MILLIS = 250;

    private final Cluster cluster;
    private final List<ExpectedReport> pending;
    private final boolean expectsNothing;
    private final Map<Host, Set<String>> reported = new HashMap<>();
    private long slowestNanos;

    /**
     * An expected report.
     *
     * @param reporters the hosts, at least one of which must report it
     * @param substring a substring of the reason
     */
    record ExpectedReport(List<Host> reporters, String substring) {}

    HealthReportCheck(Cluster cluster, List<ExpectedReport> expected) {
        this.cluster = cluster;
        this.pending = new ArrayList<>(expected);
        this.expectsNothing = expected.isEmpty();
    }

    /**
     * Polls until all expected reasons have been reported.
     *
     * @param deadlineNanos the deadline
     * @return the elapsed seconds, 0 if no report is expected, or -1 on timeout
     */
    double await(long deadlineNanos) throws InterruptedException {
        long startNanos = System.nanoTime();
        while (!pending.isEmpty() && System.nanoTime() - deadlineNanos < 0) {
            pending.stream()
                    .flatMap(report -> report.reporters.stream())
                    .distinct()
                    .forEach(this::poll);
            pending.removeIf(expectedReport -> expectedReport.reporters.stream()
                    .flatMap(host -> reported.getOrDefault(host, Set.of()).stream())
                    .anyMatch(reason -> reason.contains(expectedReport.substring)));
            TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
        }
        double seconds = (System.nanoTime() - startNanos) / 1e9;
        reported.forEach(
                (host, reasons) -> System.out.println("  " + host.name + " reports: " + String.join("; ", reasons)));
        reported.keySet().stream().findFirst().ifPresent(this::timeStatusCommand);
        return expectsNothing ? 0 : pending.isEmpty() ? seconds : -1;
    }

    /** Times the CLI, which must stay fast during the fault although it also queries other nodes. */
    private void timeStatusCommand(Host host) {
        long startNanos = System.nanoTime();
        cluster.status(host);
        System.out.printf(
                "  local health requests took at most %d ms; gramme cluster status took %d ms%n",
                slowestNanos / 1_000_000, (System.nanoTime() - startNanos) / 1_000_000);
    }

    private void poll(Host host) {
        long startNanos = System.nanoTime();
        cluster.query(host, "/health/cluster")
                .path("reasons")
                .forEach(reason -> reported.computeIfAbsent(host, ignored -> new HashSet<>())
                        .add(reason.asText()));
        slowestNanos = Math.max(slowestNanos, System.nanoTime() - startNanos);
    }
}
