package io.gramme.chaos.system.hosts;

import static io.gramme.chaos.system.SystemCheck.log;

import io.gramme.testkit.load.Phase;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs the scenes in order on three nodes, a client host with two applications, and a proxy host. */
final class HostsRun {
    /** Replicas must converge within this time after a fault is healed. */
    private static final Duration AGREEMENT = Duration.ofSeconds(60);

    /** The time limit for reporting a fault. Nodes need many samples to detect sporadic packet loss. */
    private static final Duration REPORT_TIMEOUT = Duration.ofSeconds(60);

    /** Limits the warm-up, during which the JIT compiler slows new processes down. */
    private static final int WARM_SPANS = 12;

    private static final int SPAN_SECONDS = 5;
    private static final double WARM_MILLIS = 300;

    private final String gramme = HostsMain.property("program");
    private final HostsOptions options;
    private final Capture capture = new Capture();
    private final Network network;
    private final List<Host> nodes = new ArrayList<>();
    private final Proxies proxies;
    private final List<String> broken = new ArrayList<>();
    private final List<String> table = new ArrayList<>(List.of(Seen.HEAD));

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
    boolean play() throws IOException, InterruptedException {
        Cluster cluster = new Cluster(nodes, gramme, "four");
        play(cluster, "gramme init and join");
        if (options.includes("six")) {
            network.useIpv6(true);
            play(new Cluster(nodes, gramme, "six"), "gramme init and join, IPv6 only");
        }
        System.out.println();
        table.forEach(System.out::println);
        broken.forEach(promise -> System.out.println("BROKEN: " + promise));
        return broken.isEmpty();
    }

    private void play(Cluster cluster, String title) throws IOException, InterruptedException {
        Secrecy secrecy = new Secrecy(capture, cluster);
        log(
                "%s within %.1f s",
                title, cluster.bootstrap(() -> secrecy.begin(nodes.get(1))).toMillis() / 1e3);
        proxies.start(cluster);
        if (proxies.addresses().isEmpty()) {
            System.err.println("SKIPPED: neither nginx nor HAProxy is installed; nothing goes through a proxy");
        }
        try (Applications applications = new Applications(cluster, proxies)) {
            warm(applications);
            boolean six = title.contains("IPv6");
            for (Scene scene : new Scenes(network, cluster, proxies).all()) {
                if (six ? scene.name().equals("quiet") : options.includes(scene.name())) {
                    play(six ? "IPv6 only, no fault" : scene.title(), scene, cluster, applications);
                }
            }
            broken.addAll(secrecy.seen());
        } finally {
            proxies.stop();
            cluster.killAll();
        }
    }

    private void warm(Applications applications) throws InterruptedException {
        for (int i = 1; i <= WARM_SPANS; i++) {
            Phase last = applications.enter("warming").sdk();
            TimeUnit.SECONDS.sleep(SPAN_SECONDS);
            if (last.failures() == 0 && last.requests() > 0 && last.millis(99) < WARM_MILLIS) {
                return;
            }
        }
        log("the machine is busy, so the following latencies are higher than on an idle one");
    }

    private void play(String title, Scene scene, Cluster cluster, Applications applications)
            throws InterruptedException {
        log("%s", title);
        long end = System.nanoTime() + options.seconds() * 1_000_000_000L;
        Applications.Felt impact = applications.enter(title);
        scene.begin().run();
        double reportSeconds =
                new Sayings(cluster, scene.expectedReports()).await(System.nanoTime() + REPORT_TIMEOUT.toNanos());
        TimeUnit.NANOSECONDS.sleep(Math.max(0, end - System.nanoTime()));
        applications.enter("after");
        scene.heal().run();
        double agreed = new Agreement(cluster, applications.writes()).await(AGREEMENT);
        List<String> lost = applications.lost(cluster.hosts());
        Seen seen = new Seen(title, impact, agreed, reportSeconds);
        table.add(seen.row());
        log("  SDK: %s", impact.sdk().errors());
        if (impact.http() != null) {
            log("  through proxies: %s", impact.http().errors());
        }
        log("  %s", seen.row());
        check(scene, seen, lost);
    }

    private void check(Scene scene, Seen seen, List<String> lost) {
        if (!lost.isEmpty()) {
            broken.add(seen.title() + ": " + lost.size() + " acknowledged writes are missing, such as " + lost.get(0));
        }
        if (scene.name().equals("quiet") && seen.impact().sdk().failures() > 0) {
            broken.add(seen.title() + ": SDK requests failed: "
                    + seen.impact().sdk().errors());
        }
        if (seen.agreedSeconds() < 0) {
            broken.add(seen.title() + ": replicas did not converge within " + AGREEMENT.toSeconds() + " s");
        }
        if (seen.reportSeconds() < 0) {
            broken.add(seen.title() + ": nodes did not report " + scene.expectedReports());
        }
    }
}
