package io.gramme.chaos.system.upgrade;

import static io.gramme.chaos.system.SystemCheck.log;

import io.gramme.chaos.system.upgrade.Applications.ClientImpact;
import io.gramme.ring.FeatureLevel;
import io.gramme.testkit.Await;
import io.gramme.testkit.RealCluster;
import io.gramme.testkit.RealNode;
import io.gramme.testkit.load.Threads;
import io.gramme.testkit.real.ProxyProcess;
import java.io.IOException;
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
 * Consumers of the change feed follow two buckets from the rise of the level to the end, and an index is built over the
 * older release's values.
 */
final class UpgradeRun implements AutoCloseable {
    private static final List<String> JVM_OPTIONS =
            List.of("-Xms48m", "-Xmx320m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");
    private static final Duration REFUSAL_TIMEOUT = Duration.ofSeconds(60);
    private static final int WARM_UP_MILLIS = 10_000;
    private static final int COLLECTIONS_LEVEL = 4;
    private static final int INDEXES_LEVEL = 5;

    private final Releases releases;
    private final UpgradeOptions options;
    private final RealCluster cluster;
    private final CliProcess cli;
    private final ListChecks lists;
    private final ItemChecks items;
    private final StrongChecks strong;
    private final DocumentChecks documents;
    private final FeedChecks feeds;
    private final IndexChecks indexes;
    private final List<String> reportRows = new ArrayList<>();
    private final List<String> failedChecks = new ArrayList<>();
    private @Nullable Applications applications;

    /** The directories of the two unpacked distributions. */
    record Releases(Path older, Path newer) {}

    UpgradeRun(Releases releases, UpgradeOptions options) {
        this.releases = releases;
        this.options = options;
        this.cluster = RealCluster.builder()
                .nodes(3)
                .jvm(JVM_OPTIONS)
                .set("cluster.secret", "a secret that all nodes know")
                .create();
        this.cli = new CliProcess(releases.newer, cluster);
        Violations violations = new Violations(cluster, failedChecks);
        this.lists = new ListChecks(cluster, options.keys(), violations);
        this.items = new ItemChecks(cluster, violations);
        this.strong = new StrongChecks(cluster, violations);
        this.documents = new DocumentChecks(cluster, violations);
        this.feeds = new FeedChecks(cluster, violations);
        this.indexes = new IndexChecks(cluster, violations);
    }

    /** Returns whether all checks passed. */
    boolean run() throws IOException {
        cluster.nodes().forEach(node -> node.release(releases.older).start());
        cluster.awaitReady();
        log("three nodes of the older release are ready");
        lists.write();
        documents.write();
        indexes.write();
        log("wrote %d keys", options.keys());
        try (ProxyProcess proxy = ProxyProcess.asRecommended(cluster, ProxyProcess.Program.HAPROXY);
                Applications apps = new Applications(cluster, options, releases.older)) {
            applications = apps;
            apps.addProxyApplication(proxy, options.requestsPerSecond());
            run(apps);
        }
        System.out.println();
        System.out.println("| step | client | requests | failed | p50, p99 ms | longest gap ms | errors |");
        System.out.println("|---|---|---|---|---|---|---|");
        reportRows.forEach(System.out::println);
        failedChecks.forEach(check -> System.out.println("BROKEN: " + check));
        return failedChecks.isEmpty();
    }

    private void run(Applications apps) {
        Threads.sleep(WARM_UP_MILLIS);
        measureStep("baseline", () -> Threads.sleep(WARM_UP_MILLIS));
        int olderLevel = featureLevel(cluster.node(1));
        measureStep("list on the older release", lists::listOnOlderRelease);
        measureStep("upgrade with gramme cluster restart --rolling", () -> cli.restartAll(this::upgrade));
        expectLevel(olderLevel);
        List<RealNode> rollbackNodes = options.isShort() ? List.of(cluster.node(3)) : cluster.nodes();
        measureStep("rollback of one node", () -> restart(rollbackNodes.get(0), this::rollBack));
        measureStep("list on both releases", () -> lists.list("on both releases"));
        if (olderLevel < COLLECTIONS_LEVEL) {
            documents.expectRefusalsOnBothReleases(rollbackNodes.get(0));
            feeds.expectRefusalsOnBothReleases(rollbackNodes.get(0));
        }
        if (olderLevel < INDEXES_LEVEL) {
            indexes.expectRefusals(cluster.nodes().stream()
                    .filter(node -> node != rollbackNodes.get(0))
                    .toList());
        }
        if (rollbackNodes.size() > 1) {
            measureStep(
                    "rollback of the others",
                    () -> rollbackNodes.stream().skip(1).forEach(node -> restart(node, this::rollBack)));
        }
        measureStep("second upgrade, node by node", () -> rollbackNodes.forEach(node -> restart(node, this::upgrade)));
        expectLevel(olderLevel);
        if (olderLevel < INDEXES_LEVEL) {
            indexes.expectRefusals(cluster.nodes());
        }
        raiseLevel(olderLevel < COLLECTIONS_LEVEL);
        measureStep("index built over older values", () -> indexes.buildUnderLoad(options.requestsPerSecond() / 2));
        indexes.expectFindsEqualGets();
        measureStep("patches of older values", () -> documents.expectPatches(apps.olderClient()));
        measureStep("initial copy of the listed keys", () -> {
            feeds.startConsumer(PagedList.BUCKET);
            feeds.replaceSomeKeys(PagedList.BUCKET);
            feeds.awaitInitialCopies();
        });
        if (olderLevel < FeatureLevel.NEWEST) {
            measureStep("an older node tries to rejoin", this::expectOlderNodeRefused);
        } else {
            log("both releases have feature level %d, so the cluster does not reject older nodes", olderLevel);
        }
        restartWithCounters(apps);
        indexes.expectFindsEqualGets();
        expectIntactWrites(apps);
    }

    private void expectIntactWrites(Applications apps) {
        if (!apps.olderSdkUsesStreams()) {
            failedChecks.add("the SDK of the older release uses no client streams");
        }
        List<String> lost = apps.findLostWrites();
        if (!lost.isEmpty()) {
            failedChecks.add(lost.size() + " acknowledged writes are missing, such as " + lost.get(0));
        }
        log("read every acknowledged write from all replicas through each node: %d lost", lost.size());
        apps.stop();
        feeds.expectEqualCopies();
        feeds.expectChangesWhileNodeIsPaused();
    }

    private void restartWithCounters(Applications apps) {
        strong.expectRefusals("strong-disabled");
        measureStep("strong keys enabled", () -> {
            log("  %s", cli.run("cluster enable strong --yes").strip());
            strong.awaitEnabled();
        });
        int rate = options.requestsPerSecond() / 2;
        Runnable restart = () -> documents.incrementDuring(apps.client(), rate, () -> cli.restartAll(node -> {}));
        measureStep(
                "full restart with gramme cluster restart --rolling",
                () -> strong.incrementDuring(apps.client(), rate, restart));
    }

    /**
     * @param addsCollections whether the new level introduces items, the name index, strong keys, documents and feeds
     */
    private void raiseLevel(boolean addsCollections) {
        if (addsCollections) {
            items.expectRefusals();
            strong.expectRefusals("older-members");
            documents.expectRefusals();
            feeds.expectRefusals();
            lists.slowDownIndexBuild();
        }
        measureStep("feature level raised", () -> {
            log("  %s", cli.run("cluster upgrade --yes").strip());
            Threads.sleep(3_000);
        });
        expectLevel(FeatureLevel.NEWEST);
        feeds.startConsumer(Applications.OLDER_BUCKET);
        items.expectCollection("first");
        if (addsCollections) {
            measureStep("lists while the name index is filled", lists::listDuringIndexBuild);
        }
        measureStep("lists from the name index", lists::listAfterIndexBuild);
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
    private void expectOlderNodeRefused() {
        RealNode third = cluster.node(3);
        third.stop();
        rollBack(third);
        int exitCode = third.start().awaitExit(REFUSAL_TIMEOUT);
        String logTail = String.join(" ", third.lastLines(3));
        log("  with its existing data it exits with code %d: %s", exitCode, logTail);
        if (exitCode == 0 || !logTail.contains("the ring in this data directory cannot be read")) {
            failedChecks.add("an older node did not report that it cannot read a newer data directory: " + logTail);
        }
        RealNode olderNode = cluster.more("n4").release(releases.older);
        rollBack(olderNode);
        Map<RealNode, Integer> logOffsets = Stream.concat(Stream.of(olderNode), cluster.running().stream())
                .collect(Collectors.toMap(node -> node, node -> wholeLog(node).size()));
        olderNode.start();
        Await.until(
                "no node logged that the older node is too old",
                REFUSAL_TIMEOUT,
                () -> findRefusal(logOffsets).isEmpty() ? "not yet" : "");
        log("  with an empty disk: %s", findRefusal(logOffsets));
        olderNode.kill();
        upgrade(third);
        third.start();
        cluster.awaitReady();
    }

    private static List<String> wholeLog(RealNode node) {
        return node.lastLines(Integer.MAX_VALUE);
    }

    /** Returns a refusal that one of the nodes logged after its given number of lines, or an empty string. */
    private static String findRefusal(Map<RealNode, Integer> logOffsets) {
        return logOffsets.entrySet().stream()
                .flatMap(offset -> wholeLog(offset.getKey()).stream().skip(offset.getValue()))
                .filter(line -> line.contains("upgrade it") // the wording of releases up to 0.3.0
                        || line.contains("upgrade the older node")
                        || line.contains("start release"))
                .findFirst()
                .orElse("");
    }

    /** Defaults to 1, because the first release does not report a feature level. */
    private int featureLevel(RealNode node) {
        return cluster.adminJson(node, "/v1/admin/cluster").path("level").asInt(1);
    }

    private void expectLevel(int expected) {
        for (RealNode node : cluster.running()) {
            int actual = featureLevel(node);
            if (actual != expected) {
                failedChecks.add(node.name() + " is at feature level " + actual + ", not " + expected);
            }
        }
    }

    private void measureStep(String name, Runnable change) {
        log("%s", name);
        Applications apps = applications;
        if (apps == null) {
            throw new IllegalStateException("the applications have not started");
        }
        for (ClientImpact impact : apps.measureDuring(name, change)) {
            long failures = impact.phase().failures();
            String row = String.format(
                    Locale.ROOT,
                    "| %s | %s | %d | %d | %.0f, %.0f | %d | %s |",
                    name,
                    impact.application(),
                    impact.phase().requestCount(),
                    failures,
                    impact.phase().percentileMillis(50),
                    impact.phase().percentileMillis(99),
                    impact.gapMillis(),
                    impact.phase().describeErrors());
            reportRows.add(row);
            log("  %s", row);
            if (failures > 0 && impact.application().startsWith("SDK")) {
                failedChecks.add(name + ": requests of the " + impact.application() + " failed permanently: "
                        + impact.phase().describeErrors());
            }
        }
    }

    /** Keeps the log directory after a failure. */
    void keepLogs() {
        cluster.keep();
        System.err.println("logs: " + cluster.directory());
    }

    @Override
    public void close() {
        feeds.close();
        cluster.close();
    }
}
