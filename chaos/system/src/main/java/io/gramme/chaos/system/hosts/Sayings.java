package io.gramme.chaos.system.hosts;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Checks that nodes report a fault, by polling the reasons in {@code /health/cluster} from their own hosts. */
final class Sayings {
    private static final long PAUSE_MILLIS = 250;

    private final Cluster cluster;
    private final List<Wanted> left;
    private final boolean nothing;
    private final Map<Host, Set<String>> heard = new HashMap<>();
    private long slowestNanos;

    /**
     * An expected report.
     *
     * @param by the hosts, at least one of which must report it
     * @param part a substring of the reason
     */
    record Wanted(List<Host> by, String part) {}

    Sayings(Cluster cluster, List<Wanted> wanted) {
        this.cluster = cluster;
        this.left = new ArrayList<>(wanted);
        this.nothing = wanted.isEmpty();
    }

    /**
     * Polls until all expected reasons have been reported.
     *
     * @param endNanos the deadline
     * @return the elapsed seconds, 0 if no report is expected, or -1 on timeout
     */
    double await(long endNanos) throws InterruptedException {
        long begun = System.nanoTime();
        while (!left.isEmpty() && System.nanoTime() - endNanos < 0) {
            left.stream().flatMap(one -> one.by.stream()).distinct().forEach(this::ask);
            left.removeIf(one -> one.by.stream()
                    .flatMap(host -> heard.getOrDefault(host, Set.of()).stream())
                    .anyMatch(reason -> reason.contains(one.part)));
            TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
        }
        double seconds = (System.nanoTime() - begun) / 1e9;
        heard.forEach(
                (host, reasons) -> System.out.println("  " + host.name + " reports: " + String.join("; ", reasons)));
        heard.keySet().stream().findFirst().ifPresent(this::status);
        return nothing ? 0 : left.isEmpty() ? seconds : -1;
    }

    /** Times the CLI, which must stay fast during the fault although it also queries other nodes. */
    private void status(Host host) {
        long begun = System.nanoTime();
        cluster.status(host);
        System.out.printf(
                "  local health requests took at most %d ms; gramme cluster status took %d ms%n",
                slowestNanos / 1_000_000, (System.nanoTime() - begun) / 1_000_000);
    }

    private void ask(Host host) {
        long asked = System.nanoTime();
        cluster.answer(host, "/health/cluster")
                .path("reasons")
                .forEach(reason ->
                        heard.computeIfAbsent(host, first -> new HashSet<>()).add(reason.asText()));
        slowestNanos = Math.max(slowestNanos, System.nanoTime() - asked);
    }
}
