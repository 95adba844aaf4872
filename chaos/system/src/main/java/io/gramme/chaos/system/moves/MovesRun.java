package io.gramme.chaos.system.moves;

import static io.gramme.chaos.system.SystemCheck.log;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.chaos.system.moves.MovesOptions.Scenario;
import io.gramme.chaos.system.workload.Client;
import io.gramme.chaos.system.workload.HttpApplication;
import io.gramme.chaos.system.workload.LostWriteCheck;
import io.gramme.chaos.system.workload.OwnerSelector;
import io.gramme.chaos.system.workload.ReadsAndWrites;
import io.gramme.chaos.system.workload.WriteTracker;
import io.gramme.client.GrammeClient;
import io.gramme.testkit.Await;
import io.gramme.testkit.RealCluster;
import io.gramme.testkit.RealNode;
import io.gramme.testkit.load.BulkRunner;
import io.gramme.testkit.load.Load;
import io.gramme.testkit.load.PhaseStats;
import io.gramme.testkit.real.Operator;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/**
 * One pass: starts three nodes, writes the data set, warms up under load, and runs each scenario after a measured
 * baseline period. Finally it reads every key through every node with r=3.
 */
final class MovesRun implements AutoCloseable {
    private static final String BUCKET = "moves";
    private static final Duration MOVE_TIMEOUT = Duration.ofMinutes(6);
    private static final long DOWN_SECONDS = 5;
    /** The property in which the script names the node's class data archive, whose jars lead this class path. */
    private static final String ARCHIVE_PROPERTY = "gramme.moves.archive";

    /** The JVM options that {@code gramme local add} sets for joining nodes but not for initial members. */
    private static final List<String> JOINING_JVM_OPTIONS = List.of("-XX:Tier4LoadFeedback=100");

    private final MovesOptions options;
    private final RealCluster cluster;
    private final Operator operator;
    private final List<RealNode> ringMembers = new ArrayList<>();
    private final List<RealNode> joiningNodes = new ArrayList<>();
    private final GrammeClient client;
    private final WriteTracker writes;
    private final OwnerSelector targets = new OwnerSelector(BUCKET);
    private final OwnerRouting routing;
    private final Load load;
    private final StallDetector stallDetector = new StallDetector();
    private final RingMonitor ringMonitor;
    private final List<MoveResult> results = new ArrayList<>();
    private int addedNodes;
    private boolean unbalanced;

    MovesRun(MovesOptions options) {
        this.options = options;
        this.cluster = RealCluster.builder().nodes(3).jvm(jvmOptions(options)).start();
        this.operator = new Operator(cluster);
        this.ringMembers.addAll(cluster.nodes());
        this.client = cluster.clientBuilder().build();
        this.writes = new WriteTracker(BUCKET, options.keys(), options.valueBytes());
        this.routing = new OwnerRouting(client, writes, targets, this::onRetry);
        ReadsAndWrites workload = new ReadsAndWrites(new HttpApplication(routing), writes);
        this.load = options.maxInFlight() == 0
                ? Load.atRate(options.requestsPerSecond(), workload)
                : Load.upToRate(options.requestsPerSecond(), options.maxInFlight(), workload);
        this.ringMonitor = new RingMonitor(this::ring, targets, load, options.timelineFile());
    }

    /** Returns the JVM options of {@code gramme local}, with the requested heap size and additional options. */
    private static List<String> jvmOptions(MovesOptions options) {
        List<String> all = new ArrayList<>(List.of(
                "-Xms64m",
                "-Xmx" + options.heapMegabytes() + "m",
                "-XX:MetaspaceSize=64m",
                "-XX:+UseSerialGC",
                "-XX:+ExitOnOutOfMemoryError",
                "-XX:MaxInlineLevel=6",
                "-XX:InlineSmallCode=1000",
                "-XX:FreqInlineSize=120",
                "-XX:PerMethodTrapLimit=0"));
        String archive = System.getProperty(ARCHIVE_PROPERTY);
        if (archive != null) {
            all.add("-XX:SharedArchiveFile=" + archive);
        }
        all.addAll(options.jvmOptions());
        return all;
    }

    /** Returns the ring of the first node, which is never killed. */
    private JsonNode ring() {
        return operator.ring(ringMembers.get(0));
    }

    private void onRetry(String kind) {
        load.onRetry(kind);
    }

    List<MoveResult> results() {
        return results;
    }

    /** Runs the pass. Returns true if no write was lost, no request failed and every move left the ring balanced. */
    boolean run() throws InterruptedException {
        long startNanos = System.nanoTime();
        targets.updateRing(ring());
        writeInitialValues();
        log("%d keys of %d bytes written in %.0f s", options.keys(), options.valueBytes(), secondsSince(startNanos));
        stallDetector.start();
        load.start();
        ringMonitor.start();
        load.startPhase("settling");
        TimeUnit.SECONDS.sleep(options.warmUpSeconds());
        for (Scenario scenario : options.scenarios()) {
            runScenario(scenario);
        }
        ringMonitor.close();
        load.close();
        stallDetector.close();
        routing.errors().forEach(error -> log("failed permanently: %s", error));
        log("stale reads (sloppy quorums allow them): %d", routing.staleReads());
        boolean failed = results.stream().anyMatch(result -> result.failed() > 0);
        return !hasLostWrites() && !failed && !unbalanced;
    }

    /** Writes the first value of every key, without counting the retries that new nodes cause. */
    private void writeInitialValues() {
        Client http = new HttpApplication((key, request) -> {
            URI node = targets.select(WriteTracker.keyIndex(key));
            return client.exchange(node, request, Duration.ofSeconds(10))
                    .whenComplete((response, failure) -> targets.release(node));
        });
        BulkRunner.fill(
                writes.keyCount(),
                48,
                key -> http.put(
                                BUCKET,
                                WriteTracker.keyName(key),
                                writes.value(key, 1),
                                new Client.Write("", key + "-1"))
                        .thenAccept(context -> writes.onAcknowledged(key, writes.nextWriteNumber(key), context)));
    }

    /** Starts the scenario's joining nodes under load and lets them idle. */
    private void startJoiningNodes(Scenario scenario) throws InterruptedException {
        int count = joiningNodeCount(scenario);
        if (count == 0) {
            return;
        }
        load.startPhase("new nodes for " + scenario);
        for (int i = 0; i < count; i++) {
            joiningNodes.add(
                    cluster.more("n" + (4 + addedNodes++), JOINING_JVM_OPTIONS).start());
        }
        for (RealNode joiningNode : joiningNodes) {
            operator.awaitJoinable(ringMembers.get(0), joiningNode);
        }
        TimeUnit.SECONDS.sleep(options.idleSeconds());
    }

    private static int joiningNodeCount(Scenario scenario) {
        return switch (scenario) {
            case GROW -> 2;
            case SHRINK -> 0;
            case REPLACE, SOURCE, TARGET -> 1;
        };
    }

    private void runScenario(Scenario scenario) throws InterruptedException {
        startJoiningNodes(scenario);
        RealNode dead = null;
        if (scenario == Scenario.REPLACE) {
            dead = ringMembers.get(ringMembers.size() - 1);
            PhaseStats killPhase = load.startPhase("kill");
            dead.kill();
            awaitDead(dead);
            log(
                    "%s killed: p99 %.1f ms until the failure was detected, errors: %s",
                    dead.name(), killPhase.percentileMillis(99), killPhase.describeErrors());
        }
        PhaseStats baseline = load.startPhase("quiet before " + scenario);
        TimeUnit.SECONDS.sleep(options.baselineSeconds());
        PhaseStats moving = load.startPhase(scenario.name());
        long startNanos = System.nanoTime();
        switch (scenario) {
            case GROW -> grow();
            case SHRINK -> shrink();
            case REPLACE -> replace(dead);
            case SOURCE -> join(ringMembers.get(1));
            case TARGET -> join(joiningNodes.get(0));
        }
        operator.awaitNoMoves(ringMembers.get(0), MOVE_TIMEOUT);
        double switchSeconds = secondsSince(startNanos);
        operator.awaitSettled(ringMembers.get(0), ringMembers, MOVE_TIMEOUT);
        double seconds = secondsSince(startNanos);
        log("%s: all switched after %.0f s, all settled after %.0f s", scenario.description, switchSeconds, seconds);
        PhaseStats after = load.startPhase("after " + scenario);
        report(scenario, List.of(baseline, moving, after), seconds);
    }

    private void commit(String kind, RealNode... nodes) {
        String etag = "";
        for (RealNode node : nodes) {
            etag = operator.stage(ringMembers.get(0), kind, Map.of("node", node.name()));
        }
        operator.commit(ringMembers.get(0), etag);
    }

    private void grow() {
        RealNode first = joiningNodes.remove(0);
        RealNode second = joiningNodes.remove(0);
        commit("join", first, second);
        ringMembers.add(first);
        ringMembers.add(second);
    }

    private void shrink() throws InterruptedException {
        RealNode last = ringMembers.remove(ringMembers.size() - 1);
        RealNode secondLast = ringMembers.remove(ringMembers.size() - 1);
        commit("leave", last, secondLast);
        operator.awaitNoMoves(ringMembers.get(0), MOVE_TIMEOUT);
        Await.until("the leaving nodes are still ring members", MOVE_TIMEOUT, () -> {
            int members = ring().path("members").size();
            return members == ringMembers.size() ? "" : members + " members";
        });
        last.stop();
        secondLast.stop();
    }

    private void replace(@org.jspecify.annotations.Nullable RealNode dead) {
        if (dead == null) {
            throw new IllegalStateException("there is no dead node to replace");
        }
        RealNode joiningNode = joiningNodes.remove(0);
        String etag =
                operator.stage(ringMembers.get(0), "replace", Map.of("node", dead.name(), "by", joiningNode.name()));
        operator.commit(ringMembers.get(0), etag);
        ringMembers.remove(dead);
        ringMembers.add(joiningNode);
    }

    /** Joins a node, kills the victim when a third of the partitions have moved, and restarts it shortly after. */
    private void join(RealNode victim) throws InterruptedException {
        RealNode joiningNode = joiningNodes.remove(0);
        commit("join", joiningNode);
        int initiallyMoving = Operator.countMoving(ring());
        Await.until("too few partitions have moved", MOVE_TIMEOUT, () -> {
            int remaining = Operator.countMoving(ring());
            return remaining <= initiallyMoving * 2 / 3 ? "" : remaining + " of " + initiallyMoving;
        });
        int remaining = Operator.countMoving(ring());
        victim.kill();
        log("%s killed with %d of %d partitions moving", victim.name(), remaining, initiallyMoving);
        TimeUnit.SECONDS.sleep(DOWN_SECONDS);
        victim.start();
        ringMembers.add(joiningNode);
    }

    private void awaitDead(RealNode node) {
        Await.until(node.name() + " was not declared dead", MOVE_TIMEOUT, () -> {
            for (JsonNode member : ring().path("members")) {
                if (member.path("peer").asText().equals(node.peer())) {
                    return member.path("state").asText().equals("dead") ? "" : "it is not marked dead";
                }
            }
            return "no such member";
        });
    }

    private MoveResult.ClientLatencies latencies(PhaseStats phase, PhaseStats next) {
        List<StallDetector.Stall> phaseStalls = stallDetector.stallsBetween(phase.startNanos(), next.startNanos());
        double stalledMillis =
                phaseStalls.stream().mapToLong(StallDetector.Stall::nanos).sum() / 1e6;
        double seconds = (next.startNanos() - phase.startNanos()) / 1e9;
        return new MoveResult.ClientLatencies(
                phase.percentileMillis(99), StallDetector.p99Without(phaseStalls, phase), stalledMillis / seconds);
    }

    /** @param phases the phases before, during and after the move */
    private void report(Scenario scenario, List<PhaseStats> phases, double seconds) {
        PhaseStats baseline = phases.get(0);
        PhaseStats moving = phases.get(1);
        Collection<Integer> partitionCounts = Operator.partitionCounts(ring());
        int min = Collections.min(partitionCounts);
        int max = Collections.max(partitionCounts);
        boolean balanced = max - min <= 1 && partitionCounts.size() == ringMembers.size();
        unbalanced |= !balanced;
        MoveResult result = new MoveResult(
                scenario.description,
                latencies(baseline, moving),
                latencies(moving, phases.get(2)),
                moving.maxMillis(),
                seconds,
                min + "-" + max,
                moving.retries(),
                moving.failures() + baseline.failures());
        results.add(result);
        appendResult(result);
        log(
                "%s: %.0f s, p50 %.1f (quiet %.1f), p99.9 %.1f, slowest %.0f ms",
                scenario.description,
                seconds,
                moving.percentileMillis(50),
                baseline.percentileMillis(50),
                moving.percentileMillis(99.9),
                moving.maxMillis());
        log("  %s", result.describe());
        log("  %d requests, errors: %s", moving.requestCount(), moving.describeErrors());
        log(
                "  partitions per node: %d-%d on %d nodes%s",
                min, max, partitionCounts.size(), balanced ? "" : " UNBALANCED");
    }

    /** Appends the result immediately, so that an aborted pass keeps its measurements. */
    private void appendResult(MoveResult result) {
        String file = options.resultsFile();
        if (file == null) {
            return;
        }
        try {
            Files.write(Path.of(file), List.of(result.toLine()), StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private boolean hasLostWrites() {
        for (RealNode node : ringMembers) {
            Await.until(node.name() + " is not serving requests", MOVE_TIMEOUT, () -> notReadyReason(node));
        }
        long startNanos = System.nanoTime();
        Map<String, List<String>> lostByNode = new TreeMap<>();
        for (RealNode node : ringMembers) {
            List<String> lostKeys = new LostWriteCheck(client, writes).findAt(node.data());
            if (!lostKeys.isEmpty()) {
                lostByNode.put(node.name(), lostKeys);
            }
        }
        log(
                "%d acknowledged keys read with r=3 at each of %d nodes in %.0f s: %d lost or wrong",
                writes.acknowledgedKeyCount(),
                ringMembers.size(),
                secondsSince(startNanos),
                lostByNode.values().stream().mapToInt(List::size).sum());
        lostByNode.forEach(
                (node, lostKeys) -> lostKeys.stream().limit(10).forEach(key -> log("  at %s: %s", node, key)));
        return !lostByNode.isEmpty();
    }

    private String notReadyReason(RealNode node) {
        try {
            return cluster.adminJson(node, "/health/ready")
                            .path("status")
                            .asText()
                            .equals("ready")
                    ? ""
                    : "not ready";
        } catch (CompletionException e) {
            return "no response";
        }
    }

    private static double secondsSince(long sinceNanos) {
        return (System.nanoTime() - sinceNanos) / 1e9;
    }

    /** Keeps the log directory after a failure. */
    void keepLogs() {
        cluster.keep();
    }

    @Override
    public void close() {
        client.close();
        cluster.close();
    }
}
