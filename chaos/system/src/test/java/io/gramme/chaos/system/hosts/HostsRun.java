package io.gramme.chaos.system.hosts;

import io.gramme.testkit.load.Phase;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/** Three nodes, a host with two applications and one with proxies, through one scene after the other. */
final class HostsRun {
    /** The promise. */
    private static final Duration AGREEMENT = Duration.ofSeconds(60);

    /** Single packets that are lost now and then have to be many before anybody may speak of them. */
    private static final Duration SAYING = Duration.ofSeconds(60);

    /** Processes that have just begun compile their code, and are slow. */
    private static final int WARM_SPANS = 12;

    private static final int SPAN_SECONDS = 5;
    private static final double WARM_MILLIS = 300;

    private final Place place;
    private final HostsOptions options;
    private final Capture capture = new Capture();
    private final Network network;
    private final List<Host> nodes = new ArrayList<>();
    private final Proxies proxies;
    private final List<String> broken = new ArrayList<>();
    private final List<String> table = new ArrayList<>(List.of(Seen.HEAD));
    private final long begun = System.nanoTime();

    /**
     * Where it runs.
     *
     * @param tag what the namespaces begin with
     * @param gramme the program of an unpacked distribution
     */
    record Place(String tag, Path directory, String gramme) {}

    HostsRun(Place place, HostsOptions options) {
        this.place = place;
        this.options = options;
        this.network = new Network(place.tag, place.directory, new Wires(capture));
        for (String name : List.of("n1", "n2", "n3")) {
            nodes.add(network.add(name));
        }
        network.add("client");
        this.proxies = new Proxies(network.add("proxy"));
    }

    /** Whether every promise was kept. */
    boolean play() throws IOException, InterruptedException {
        Cluster cluster = new Cluster(nodes, place.gramme, "four");
        play(cluster, "gramme init and join");
        if (options.wants("six")) {
            network.speakSix(true);
            play(new Cluster(nodes, place.gramme, "six"), "gramme init and join, IPv6 alone");
        }
        System.out.println();
        table.forEach(System.out::println);
        broken.forEach(promise -> System.out.println("BROKEN: " + promise));
        return broken.isEmpty();
    }

    private void play(Cluster cluster, String title) throws IOException, InterruptedException {
        Secrecy secrecy = new Secrecy(capture, cluster);
        say(
                "%s within %.1f s",
                title, cluster.found(() -> secrecy.begin(nodes.get(1))).toMillis() / 1e3);
        proxies.start(cluster);
        if (proxies.addresses().isEmpty()) {
            System.err.println("SKIPPED: neither nginx nor HAProxy is installed; nothing goes through a proxy");
        }
        try (Applications applications = new Applications(cluster, proxies)) {
            warm(applications);
            boolean six = title.contains("IPv6");
            for (Scene scene : new Scenes(network, cluster, proxies).all()) {
                if (six ? scene.name().equals("quiet") : options.wants(scene.name())) {
                    play(six ? "IPv6 alone, no fault" : scene.title(), scene, cluster, applications);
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
        say("the machine is busy: what follows is slower than it would be alone");
    }

    private void play(String title, Scene scene, Cluster cluster, Applications applications)
            throws InterruptedException {
        say("%s", title);
        long end = System.nanoTime() + options.seconds() * 1_000_000_000L;
        Applications.Felt felt = applications.enter(title);
        scene.begin().run();
        double told = new Sayings(cluster, scene.told()).await(System.nanoTime() + SAYING.toNanos());
        TimeUnit.NANOSECONDS.sleep(Math.max(0, end - System.nanoTime()));
        applications.enter("after");
        scene.heal().run();
        double agreed = new Agreement(cluster, applications.writes()).await(AGREEMENT);
        List<String> lost = applications.lost(cluster.hosts());
        Seen seen = new Seen(title, felt, agreed, told);
        table.add(seen.row());
        say("  SDK: %s", felt.sdk().errors());
        if (felt.http() != null) {
            say("  by proxies: %s", felt.http().errors());
        }
        say("  %s", seen.row());
        judge(scene, seen, lost);
    }

    private void judge(Scene scene, Seen seen, List<String> lost) {
        if (!lost.isEmpty()) {
            broken.add(
                    seen.title() + ": " + lost.size() + " acknowledged writes cannot be found, such as " + lost.get(0));
        }
        if (scene.name().equals("quiet") && seen.felt().sdk().failures() > 0) {
            broken.add(seen.title() + ": requests of the SDK failed: "
                    + seen.felt().sdk().errors());
        }
        if (seen.agreedSeconds() < 0) {
            broken.add(seen.title() + ": replicas do not agree after " + AGREEMENT.toSeconds() + " s");
        }
        if (seen.toldSeconds() < 0) {
            broken.add(seen.title() + ": nodes do not say " + scene.told());
        }
    }

    @SuppressWarnings("AnnotateFormatMethod")
    private void say(String format, Object... values) {
        long seconds = (System.nanoTime() - begun) / 1_000_000_000L;
        System.out.printf("%4d s: %s%n", seconds, String.format(Locale.ROOT, format, values));
    }
}
