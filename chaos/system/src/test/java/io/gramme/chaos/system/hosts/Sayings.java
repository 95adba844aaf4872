package io.gramme.chaos.system.hosts;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** What nodes say of a fault to somebody at their own machine: the reasons of {@code /health/cluster}. */
final class Sayings {
    private static final long PAUSE_MILLIS = 250;

    private final Cluster cluster;
    private final List<Wanted> left;
    private final boolean nothing;
    private final Map<Host, Set<String>> heard = new HashMap<>();
    private long slowestNanos;

    /**
     * What has to be said.
     *
     * @param by by one of them at least
     * @param part of a reason
     */
    record Wanted(List<Host> by, String part) {}

    Sayings(Cluster cluster, List<Wanted> wanted) {
        this.cluster = cluster;
        this.left = new ArrayList<>(wanted);
        this.nothing = wanted.isEmpty();
    }

    /**
     * Asks until all of it has been said.
     *
     * @param endNanos when it is too late
     * @return after how many seconds; 0 when nothing has to be said, -1 when it was not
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
        heard.forEach((host, reasons) -> System.out.println("  " + host.name + " says: " + String.join("; ", reasons)));
        heard.keySet().stream().findFirst().ifPresent(this::status);
        return nothing ? 0 : left.isEmpty() ? seconds : -1;
    }

    /** The command has to be quick too, and to say the same, though it asks others where it can. */
    private void status(Host host) {
        long begun = System.nanoTime();
        cluster.status(host);
        System.out.printf(
                "  at its own machine it answers within %d ms, gramme cluster status ends after %d ms%n",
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
