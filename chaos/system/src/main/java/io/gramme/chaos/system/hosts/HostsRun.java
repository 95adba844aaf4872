package io.gramme.chaos.system.hosts;

import static io.gramme.chaos.system.SystemCheck.log;

import io.gramme.testkit.load.PhaseStats;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs the scenarios in order on three nodes, a client host with two applications, and a proxy host. */
final class HostsRun {
    /** Replicas must converge within this time after a fault is healed. */
    private static final Duration CONVERGENCE_TIMEOUT = Duration.ofSeconds(60);

    /** The time limit for reporting a fault. Nodes need many samples to detect sporadic packet loss. */
    private static final Duration REPORT_TIMEOUT = Duration.ofSeconds(60);

    /** Limits the warm-up, during which the JIT compiler slows new processes down. */
    private static final int MAX_WARM_UP_ROUNDS = 12;

    private static final int WARM_UP_ROUND_SECONDS = 5;
    private static final double WARM_P99_MILLIS = 300;

    private final String executable = HostsMain.property("program");
    private final HostsOptions options;
    private final PacketCapture capture = new PacketCapture();
    private final Network network;
    private final List<Host> nodes = new ArrayList<>();
    private final Proxies proxies;
    private final List<String> violations = new ArrayList<>();
    private final List<String> tableRows = new ArrayList<>(List.of(ScenarioResult.TABLE_HEADER));

    HostsRun(HostsOptions options) {
        this.options = options;
        this.network = new Network(capture);
        for (String name : List.of("n1", "n2", "n3")) {
            nodes.add(network.add(name));
        }
        network.add("client");
        this.proxies = new Proxies(network.add("proxy"));
    }

    /** Returns whether all checks passed. */
    boolean run() throws IOException, InterruptedException {
        Cluster cluster = new Cluster(nodes, executable, "four");
        run(cluster, "gramme init and join");
        if (options.includes("six")) {
            network.useIpv6(true);
            run(new Cluster(nodes, executable, "six"), "gramme init and join, IPv6 only");
        }
        System.out.println();
        tableRows.forEach(System.out::println);
        violations.forEach(violation -> System.out.println("BROKEN: " + violation));
        return violations.isEmpty();
    }

    private void run(Cluster cluster, String title) throws IOException, InterruptedException {
        PlaintextCheck plaintextCheck = new PlaintextCheck(capture, cluster);
        log(
                "%s within %.1f s",
                title,
                cluster.bootstrap(() -> plaintextCheck.start(nodes.get(1))).toMillis() / 1e3);
        proxies.start(cluster);
        try (Applications applications = new Applications(cluster, proxies)) {
            warmUp(applications);
            boolean isIpv6 = title.contains("IPv6");
            for (Scenario scenario : new Scenarios(network, cluster, proxies).all()) {
                if (isIpv6 ? scenario.name().equals("quiet") : options.includes(scenario.name())) {
                    run(isIpv6 ? "IPv6 only, no fault" : scenario.title(), scenario, cluster, applications);
                }
            }
            violations.addAll(plaintextCheck.leaks());
        } finally {
            proxies.stop();
            cluster.killAll();
        }
    }

    private void warmUp(Applications applications) throws InterruptedException {
        for (int i = 1; i <= MAX_WARM_UP_ROUNDS; i++) {
            PhaseStats phase = applications.startPhase("warming").sdk();
            TimeUnit.SECONDS.sleep(WARM_UP_ROUND_SECONDS);
            if (phase.failures() == 0 && phase.requestCount() > 0 && phase.percentileMillis(99) < WARM_P99_MILLIS) {
                return;
            }
        }
        log("the machine is busy, so the following latencies are higher than on an idle one");
    }

    private void run(String title, Scenario scenario, Cluster cluster, Applications applications)
            throws InterruptedException {
        log("%s", title);
        long endNanos = System.nanoTime() + options.seconds() * 1_000_000_000L;
        Applications.ApplicationStats impact = applications.startPhase(title);
        scenario.inject().run();
        double reportSeconds = new HealthReportCheck(cluster, scenario.expectedReports())
                .await(System.nanoTime() + REPORT_TIMEOUT.toNanos());
        TimeUnit.NANOSECONDS.sleep(Math.max(0, endNanos - System.nanoTime()));
        applications.startPhase("after");
        scenario.heal().run();
        double convergenceSeconds = new ConvergenceCheck(cluster, applications.writes()).await(CONVERGENCE_TIMEOUT);
        List<String> lost = applications.findLostWrites(cluster.hosts());
        ScenarioResult result = new ScenarioResult(title, impact, convergenceSeconds, reportSeconds);
        tableRows.add(result.row());
        log("  SDK: %s", impact.sdk().describeErrors());
        log("  through proxies: %s", impact.http().describeErrors());
        log("  %s", result.row());
        check(scenario, result, lost);
    }

    private void check(Scenario scenario, ScenarioResult result, List<String> lost) {
        if (!lost.isEmpty()) {
            violations.add(
                    result.title() + ": " + lost.size() + " acknowledged writes are missing, such as " + lost.get(0));
        }
        if (scenario.name().equals("quiet") && result.impact().sdk().failures() > 0) {
            violations.add(result.title() + ": SDK requests failed: "
                    + result.impact().sdk().describeErrors());
        }
        if (result.convergenceSeconds() < 0) {
            violations.add(
                    result.title() + ": replicas did not converge within " + CONVERGENCE_TIMEOUT.toSeconds() + " s");
        }
        if (result.secondsUntilReported() < 0) {
            violations.add(result.title() + ": nodes did not report " + scenario.expectedReports());
        }
    }
}
