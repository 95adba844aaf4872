package io.gramme.chaos.system.upgrade;

import static io.gramme.chaos.system.SystemCheck.log;

import io.gramme.chaos.system.upgrade.Applications.Felt;
import io.gramme.ring.FeatureLevel;
import io.gramme.testkit.Await;
import io.gramme.testkit.RealCluster;
import io.gramme.testkit.RealNode;
import io.gramme.testkit.load.Threads;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Upgrades three nodes of the older release, rolls back, upgrades again and raises the feature level. Between these
 * steps it checks the lists of a bucket that the older release has written, and afterwards it patches that release's
 * JSON values. Finally it enables strong keys and restarts the nodes again while both kinds of counter are incremented.
 * Consumers of the change feed follow two buckets from the rise of the level to the end.
 */
final class UpgradeRun implements AutoCloseable {
    private static final List<String> JVM =
            List.of("-Xms48m", "-Xmx320m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");
    private static final Duration ENDING = Duration.ofSeconds(60);
    private static final int SETTLING_MILLIS = 10_000;
    private static final int COLLECTIONS_LEVEL = 4;

    private final Releases releases;
    private final UpgradeOptions options;
    private final RealCluster cluster;
    private final Tool tool;
    private final ListChecks lists;
    private final ItemChecks items;
    private final StrongChecks strong;
    private final DocumentChecks documents;
    private final FeedChecks feeds;
    private final List<String> table = new ArrayList<>();
    private final List<String> broken = new ArrayList<>();
    private @Nullable Applications applications;

    /** The directories of the two unpacked distributions. */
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
        Faults faults = new Faults(cluster, broken);
        this.lists = new ListChecks(cluster, options.keys(), faults);
        this.items = new ItemChecks(cluster, faults);
        this.strong = new StrongChecks(cluster, faults);
        this.documents = new DocumentChecks(cluster, faults);
        this.feeds = new FeedChecks(cluster, faults);
    }

    /** Returns whether all checks passed. */
    boolean play() {
        cluster.nodes().forEach(node -> node.release(releases.older).start());
        cluster.awaitReady();
        log("three nodes of the older release are ready");
        lists.write();
        documents.write();
        log("wrote %d keys", options.keys());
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
        System.out.println("| step | client | requests | failed | p50, p99 ms | longest gap ms | errors |");
        System.out.println("|---|---|---|---|---|---|---|");
        table.forEach(System.out::println);
        broken.forEach(promise -> System.out.println("BROKEN: " + promise));
        return broken.isEmpty();
    }

    private void play(Applications working) {
        Threads.sleep(SETTLING_MILLIS);
        impact("baseline", () -> Threads.sleep(SETTLING_MILLIS));
        int older = level(cluster.node(1));
        impact("list on the older release", lists::listOnOlderRelease);
        impact("upgrade with gramme cluster restart --rolling", () -> tool.restartAll(this::upgrade));
        expectLevel(older);
        List<RealNode> returning = options.isShort() ? List.of(cluster.node(3)) : cluster.nodes();
        impact("rollback of one node", () -> restart(returning.get(0), this::rollBack));
        impact("list on both releases", () -> lists.list("on both releases"));
        if (older < COLLECTIONS_LEVEL) {
            documents.expectRefusalsOnBothReleases(returning.get(0));
            feeds.expectRefusalsOnBothReleases(returning.get(0));
        }
        if (returning.size() > 1) {
            impact(
                    "rollback of the others",
                    () -> returning.stream().skip(1).forEach(node -> restart(node, this::rollBack)));
        }
        impact("second upgrade, node by node", () -> returning.forEach(node -> restart(node, this::upgrade)));
        expectLevel(older);
        raiseLevel(older < COLLECTIONS_LEVEL);
        impact("patches of older values", () -> documents.expectPatches(working.olderClient()));
        impact("initial copy of the listed keys", () -> {
            feeds.follow(ListWalk.BUCKET);
            feeds.replaceSomeKeys(ListWalk.BUCKET);
            feeds.awaitInitialCopies();
        });
        if (older < FeatureLevel.NEWEST) {
            impact("an older node tries to rejoin", this::refuseOlder);
        } else {
            log("both releases have feature level %d, so the cluster does not reject older nodes", older);
        }
        restartWithCounters(working);
        if (!working.olderUsesStreams()) {
            broken.add("the SDK of the older release uses no client streams");
        }
        List<String> lost = working.lost();
        if (!lost.isEmpty()) {
            broken.add(lost.size() + " acknowledged writes are missing, such as " + lost.get(0));
        }
        log("read every acknowledged write from all replicas through each node: %d lost", lost.size());
        working.stop();
        feeds.expectEqualCopies();
        feeds.expectChangesDuringPause();
    }

    private void restartWithCounters(Applications working) {
        strong.expectRefusals("strong-disabled");
        impact("strong keys enabled", () -> {
            log("  %s", tool.run("cluster", "enable", "strong", "--yes").strip());
            strong.awaitEnabled();
        });
        int rate = options.perSecond() / 2;
        Runnable restart = () -> documents.countDuring(working.client(), rate, () -> tool.restartAll(node -> {}));
        impact(
                "full restart with gramme cluster restart --rolling",
                () -> strong.countDuring(working.client(), rate, restart));
    }

    /** @param addsCollections whether the new level introduces items, the name index, strong keys, documents and feeds */
    private void raiseLevel(boolean addsCollections) {
        if (addsCollections) {
            items.expectRefusals();
            strong.expectRefusals("older-members");
            documents.expectRefusals();
            feeds.expectRefusals();
            lists.slowDownFill();
        }
        impact("feature level raised", () -> {
            log("  %s", tool.run("cluster", "upgrade", "--yes").strip());
            Threads.sleep(3_000);
        });
        expectLevel(FeatureLevel.NEWEST);
        feeds.follow(Applications.OLDER_BUCKET);
        items.expectCollection("first");
        if (addsCollections) {
            impact("lists while the name index is filled", lists::listDuringFill);
        }
        impact("lists from the name index", lists::listAfterFill);
        items.expectCollection("second");
    }

    private void upgrade(RealNode node) {
        // Keep the feature level, so that every node can still be rolled back.
        node.release(releases.newer).set("upgrade.auto", "false");
    }

    private void rollBack(RealNode node) {
        node.release(releases.older).unset("upgrade.auto");
    }

    private void restart(RealNode node, Consumer<RealNode> change) {
        node.stop();
        change.accept(node);
        node.start();
        cluster.awaitReady();
    }

    /** Checks that an older node exits on upgraded data and is refused with an empty disk, with a logged reason. */
    private void refuseOlder() {
        RealNode third = cluster.node(3);
        third.stop();
        rollBack(third);
        int code = third.start().awaitExit(ENDING);
        String words = String.join(" ", third.lastLines(3));
        log("  with its existing data it exits with code %d: %s", code, words);
        if (code == 0 || !words.contains("the ring in this data directory cannot be read")) {
            broken.add("an older node did not report that it cannot read a newer data directory: " + words);
        }
        RealNode olderNode = cluster.more("n4").release(releases.older);
        rollBack(olderNode);
        Map<RealNode, Integer> earlierLines = Stream.concat(Stream.of(olderNode), cluster.running().stream())
                .collect(Collectors.toMap(node -> node, node -> wholeLog(node).size()));
        olderNode.start();
        Await.until(
                "no node logged that the older node is too old",
                ENDING,
                () -> refusal(earlierLines).isEmpty() ? "not yet" : "");
        log("  with an empty disk: %s", refusal(earlierLines));
        olderNode.kill();
        upgrade(third);
        third.start();
        cluster.awaitReady();
    }

    private static List<String> wholeLog(RealNode node) {
        return node.lastLines(Integer.MAX_VALUE);
    }

    /** Returns a refusal that one of the nodes logged after its given number of lines, or an empty string. */
    private static String refusal(Map<RealNode, Integer> earlierLines) {
        return earlierLines.entrySet().stream()
                .flatMap(earlier -> wholeLog(earlier.getKey()).stream().skip(earlier.getValue()))
                .filter(line -> line.contains("upgrade it") // the wording of releases up to 0.3.0
                        || line.contains("upgrade the older node")
                        || line.contains("start release"))
                .findFirst()
                .orElse("");
    }

    /** Defaults to 1, because the first release does not report a feature level. */
    private int level(RealNode node) {
        return cluster.adminJson(node, "/v1/admin/cluster").path("level").asInt(1);
    }

    private void expectLevel(int expected) {
        for (RealNode node : cluster.running()) {
            int seen = level(node);
            if (seen != expected) {
                broken.add(node.name() + " is at feature level " + seen + ", not " + expected);
            }
        }
    }

    private void impact(String name, Runnable change) {
        log("%s", name);
        Applications working = applications;
        if (working == null) {
            throw new IllegalStateException("the applications have not started");
        }
        for (Felt impact : working.during(name, change)) {
            long failures = impact.phase().failures();
            String row = String.format(
                    Locale.ROOT,
                    "| %s | %s | %d | %d | %.0f, %.0f | %d | %s |",
                    name,
                    impact.application(),
                    impact.phase().requests(),
                    failures,
                    impact.phase().millis(50),
                    impact.phase().millis(99),
                    impact.gapMillis(),
                    impact.phase().errors());
            table.add(row);
            log("  %s", row);
            if (failures > 0 && impact.application().startsWith("SDK")) {
                broken.add(name + ": requests of the " + impact.application() + " failed permanently: "
                        + impact.phase().errors());
            }
        }
    }

    /** Keeps the log directory after a failure. */
    void keep() {
        cluster.keep();
        System.err.println("logs: " + cluster.directory());
    }

    @Override
    public void close() {
        feeds.close();
        cluster.close();
    }
}
