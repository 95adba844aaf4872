package io.gramme.chaos.system.upgrade;

import io.gramme.chaos.system.upgrade.Applications.Felt;
import io.gramme.ring.FeatureLevel;
import io.gramme.testkit.Await;
import io.gramme.testkit.RealCluster;
import io.gramme.testkit.RealNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Three nodes of the older release, replaced by the newer one and back, until the feature level has risen. */
final class UpgradeRun implements AutoCloseable {
    private static final List<String> JVM =
            List.of("-Xms48m", "-Xmx320m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");
    private static final Duration ENDING = Duration.ofSeconds(60);
    private static final int SETTLING_MILLIS = 10_000;

    private final Releases releases;
    private final UpgradeOptions options;
    private final RealCluster cluster;
    private final Tool tool;
    private final List<String> table = new ArrayList<>();
    private final List<String> broken = new ArrayList<>();
    private final long begun = System.nanoTime();
    private @Nullable Applications applications;

    /** Folders of two unpacked distributions. */
    record Releases(Path older, Path newer) {}

    UpgradeRun(Releases releases, UpgradeOptions options) {
        this.releases = releases;
        this.options = options;
        this.cluster = RealCluster.builder()
                .nodes(3)
                .jvm(JVM)
                .set("cluster.secret", "a secret that all nodes know")
                .create();
        this.tool = new Tool(releases.newer, cluster);
    }

    /** Whether every promise was kept. */
    boolean play() {
        cluster.nodes().forEach(node -> node.release(releases.older).start());
        cluster.awaitReady();
        say("three nodes of the older release serve");
        Haproxy proxy = Haproxy.isInstalled() ? Haproxy.before(cluster) : null;
        try (Applications working = new Applications(cluster, options, releases.older)) {
            applications = working;
            if (proxy == null) {
                System.err.println("SKIPPED: HAProxy is not installed; nothing goes through a proxy");
            } else {
                working.behind(proxy, options.perSecond());
            }
            play(working);
        } finally {
            if (proxy != null) {
                proxy.close();
            }
        }
        System.out.println();
        System.out.println("| what | by | requests | failed for good | p50, p99 ms | longest gap ms | errors |");
        System.out.println("|---|---|---|---|---|---|---|");
        table.forEach(System.out::println);
        broken.forEach(promise -> System.out.println("BROKEN: " + promise));
        return broken.isEmpty();
    }

    private void play(Applications working) {
        pause(SETTLING_MILLIS);
        felt("nothing changes", () -> pause(SETTLING_MILLIS));
        int older = level(cluster.node(1));
        felt("forth, by gramme cluster restart --rolling", () -> tool.restartAll(this::forth));
        expectLevel(older);
        List<RealNode> returning = options.isShort() ? List.of(cluster.node(3)) : cluster.nodes();
        felt("back, each node stopped and started", () -> returning.forEach(node -> restart(node, this::back)));
        felt("forth again, in the same way", () -> returning.forEach(node -> restart(node, this::forth)));
        expectLevel(older);
        felt("the feature level rises", () -> {
            say("  %s", tool.run("cluster", "upgrade", "--yes").strip());
            pause(3_000);
        });
        expectLevel(FeatureLevel.NEWEST);
        felt("an older node wants in again", this::refuseOlder);
        if (!options.isShort()) {
            felt("a restart of all, by gramme cluster restart --rolling", () -> tool.restartAll(node -> {}));
        }
        if (!working.olderUsesStreams()) {
            broken.add("the SDK of the older release uses no client streams");
        }
        List<String> lost = working.lost();
        if (!lost.isEmpty()) {
            broken.add(lost.size() + " acknowledged writes cannot be found, such as " + lost.get(0));
        }
        say("every acknowledged write was looked for at each node with all its owners: %d lost", lost.size());
    }

    private void forth(RealNode node) {
        // The cluster is to stay where every node can go back.
        node.release(releases.newer).set("upgrade.auto", "false");
    }

    private void back(RealNode node) {
        node.release(releases.older).unset("upgrade.auto");
    }

    private void restart(RealNode node, Consumer<RealNode> change) {
        node.stop();
        change.accept(node);
        node.start();
        cluster.awaitReady();
    }

    /** On its own disk, and with an empty one: it goes by itself, or stays outside; both say why. */
    private void refuseOlder() {
        RealNode third = cluster.node(3);
        third.stop();
        back(third);
        int code = third.start().awaitExit(ENDING);
        String words = String.join(" ", third.lastLines(3));
        say("  on its own disk it ends with %d: %s", code, words);
        if (code == 0 || !words.contains("the ring in this data directory cannot be read")) {
            broken.add("an older node on the disk of a newer one does not say why it ends: " + words);
        }
        RealNode stranger = cluster.more("n4").release(releases.older);
        back(stranger);
        stranger.start();
        Await.until(
                "nobody says that the older node is too old",
                ENDING,
                () -> refusal(stranger).isEmpty() ? "not yet" : "");
        say("  of one with an empty disk: %s", refusal(stranger));
        stranger.kill();
        forth(third);
        third.start();
        cluster.awaitReady();
    }

    /** What a node that is too old, or a member, says of that; empty when none does. */
    private String refusal(RealNode stranger) {
        return Stream.concat(Stream.of(stranger), cluster.running().stream())
                .flatMap(node -> node.lastLines(100).stream())
                .filter(line -> line.contains("upgrade it") // the wording of releases up to 0.3.0
                        || line.contains("upgrade the older node")
                        || line.contains("start release"))
                .findFirst()
                .orElse("");
    }

    /** The first release says nothing of levels. */
    private int level(RealNode node) {
        return cluster.adminJson(node, "/v1/admin/cluster").path("level").asInt(1);
    }

    private void expectLevel(int wanted) {
        for (RealNode node : cluster.running()) {
            int seen = level(node);
            if (seen != wanted) {
                broken.add(node.name() + " is at feature level " + seen + ", not " + wanted);
            }
        }
    }

    private void felt(String name, Runnable change) {
        say("%s", name);
        Applications working = applications;
        if (working == null) {
            throw new IllegalStateException("nobody works yet");
        }
        for (Felt felt : working.during(name, change)) {
            long failures = felt.phase().failures();
            String row = String.format(
                    Locale.ROOT,
                    "| %s | %s | %d | %d | %.0f, %.0f | %d | %s |",
                    name,
                    felt.application(),
                    felt.phase().requests(),
                    failures,
                    felt.phase().millis(50),
                    felt.phase().millis(99),
                    felt.gapMillis(),
                    felt.phase().errors());
            table.add(row);
            say("  %s", row);
            if (failures > 0 && felt.application().startsWith("SDK")) {
                broken.add(name + ": requests of the " + felt.application() + " failed for good: "
                        + felt.phase().errors());
            }
        }
    }

    static void pause(long millis) {
        try {
            TimeUnit.MILLISECONDS.sleep(millis);
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", stop);
        }
    }

    @SuppressWarnings("AnnotateFormatMethod")
    private void say(String format, Object... values) {
        long seconds = (System.nanoTime() - begun) / 1_000_000_000L;
        System.out.printf("%4d s: %s%n", seconds, String.format(Locale.ROOT, format, values));
    }

    /** Lets the folder stay. */
    void keep() {
        cluster.keep();
        System.err.println("logs: " + cluster.directory());
    }

    @Override
    public void close() {
        cluster.close();
    }
}
