package io.gramme.chaos.system.moves;

import static io.gramme.chaos.system.SystemCheck.log;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.chaos.system.moves.MovesOptions.Scene;
import io.gramme.chaos.system.workload.Client;
import io.gramme.chaos.system.workload.HttpApplication;
import io.gramme.chaos.system.workload.KnownWrites;
import io.gramme.chaos.system.workload.LostWrites;
import io.gramme.chaos.system.workload.ReadsAndWrites;
import io.gramme.chaos.system.workload.Targets;
import io.gramme.client.GrammeClient;
import io.gramme.testkit.Await;
import io.gramme.testkit.RealCluster;
import io.gramme.testkit.RealNode;
import io.gramme.testkit.load.Burst;
import io.gramme.testkit.load.Load;
import io.gramme.testkit.load.Phase;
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
 * One pass: starts three nodes, writes the data set, warms up under load, and runs each scene after a measured baseline
 * period. Finally it reads every key through every node with r=3.
 */
final class MovesRun implements AutoCloseable {
    private static final String BUCKET = "moves";
    private static final Duration MOVING = Duration.ofMinutes(6);
    private static final long DOWN_SECONDS = 5;
    /** The property in which the script names the node's class data archive, whose jars lead this class path. */
    private static final String ARCHIVE = "gramme.moves.archive";

    /** The JVM options that {@code gramme local add} sets for joining nodes but not for initial members. */
    private static final List<String> JOINING_JVM = List.of("-XX:Tier4LoadFeedback=100");

    private final MovesOptions options;
    private final RealCluster cluster;
    private final Operator operator;
    private final List<RealNode> activeInRing = new ArrayList<>();
    private final List<RealNode> incomingNodes = new ArrayList<>();
    private final GrammeClient client;
    private final KnownWrites writes;
    private final Targets targets = new Targets(BUCKET);
    private final OwnerRouting routing;
    private final Load load;
    private final Stalls stalls = new Stalls();
    private final Watch watch;
    private final List<Result> results = new ArrayList<>();
    private int addedNodes;
    private boolean uneven;

    MovesRun(MovesOptions options) {
        this.options = options;
        this.cluster = RealCluster.builder().nodes(3).jvm(jvm(options)).start();
        this.operator = new Operator(cluster);
        this.activeInRing.addAll(cluster.nodes());
        this.client = cluster.clientBuilder().build();
        this.writes = new KnownWrites(BUCKET, options.keys(), options.valueBytes());
        this.routing = new OwnerRouting(client, writes, targets, this::onRetry);
        this.load = Load.atRate(options.perSecond(), new ReadsAndWrites(new HttpApplication(routing), writes));
        this.watch = new Watch(this::ring, targets, load, options.timeline());
    }

    /** Returns the JVM options of {@code gramme local}, with the requested heap size and additional options. */
    private static List<String> jvm(MovesOptions options) {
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
        String archive = System.getProperty(ARCHIVE);
        if (archive != null) {
            all.add("-XX:SharedArchiveFile=" + archive);
        }
        all.addAll(options.jvm());
        return all;
    }

    /** Returns the ring of the first node, which is never killed. */
    private JsonNode ring() {
        return operator.ring(activeInRing.get(0));
    }

    private void onRetry(String kind) {
        load.onRetry(kind);
    }

    List<Result> results() {
        return results;
    }

    /** Runs the pass. Returns true if no write was lost, no request failed and every move left the ring balanced. */
    boolean run() throws InterruptedException {
        long startNanos = System.nanoTime();
        targets.follow(ring());
        fill();
        log("%d keys of %d bytes written in %.0f s", options.keys(), options.valueBytes(), secondsSince(startNanos));
        stalls.start();
        load.start();
        watch.start();
        load.enter("settling");
        TimeUnit.SECONDS.sleep(options.settleSeconds());
        for (Scene scene : options.scenes()) {
            play(scene);
        }
        watch.close();
        load.close();
        stalls.close();
        routing.errors().forEach(error -> log("failed permanently: %s", error));
        log("stale reads (sloppy quorums allow them): %d", routing.staleReads());
        boolean failed = results.stream().anyMatch(result -> result.failed() > 0);
        return !isLost() && !failed && !uneven;
    }

    /** Writes the first value of every key, without counting the retries that new nodes cause. */
    private void fill() {
        Client http = new HttpApplication((key, request) -> {
            URI node = targets.next(KnownWrites.key(key));
            return client.exchange(node, request, Duration.ofSeconds(10))
                    .whenComplete((response, failure) -> targets.release(node));
        });
        Burst.fill(
                writes.keys(),
                48,
                key -> http.put(BUCKET, KnownWrites.name(key), writes.value(key, 1), new Client.Write("", key + "-1"))
                        .thenAccept(context -> writes.acknowledged(key, writes.next(key), context)));
    }

    /** Starts the scene's joining nodes under load and lets them idle. */
    private void startJoiningNodes(Scene scene) throws InterruptedException {
        int count = joiningNodeCount(scene);
        if (count == 0) {
            return;
        }
        load.enter("new nodes for " + scene);
        for (int i = 0; i < count; i++) {
            incomingNodes.add(
                    cluster.more("n" + (4 + addedNodes++), JOINING_JVM).start());
        }
        for (RealNode joiningNode : incomingNodes) {
            operator.awaitJoinable(activeInRing.get(0), joiningNode);
        }
        TimeUnit.SECONDS.sleep(options.idleSeconds());
    }

    private static int joiningNodeCount(Scene scene) {
        return switch (scene) {
            case GROW -> 2;
            case SHRINK -> 0;
            case REPLACE, SOURCE, TARGET -> 1;
        };
    }

    private void play(Scene scene) throws InterruptedException {
        startJoiningNodes(scene);
        RealNode dead = null;
        if (scene == Scene.REPLACE) {
            dead = activeInRing.get(activeInRing.size() - 1);
            Phase death = load.enter("kill");
            dead.kill();
            awaitDead(dead);
            log(
                    "%s killed: p99 %.1f ms until the failure was detected, errors: %s",
                    dead.name(), death.millis(99), death.errors());
        }
        Phase quiet = load.enter("quiet before " + scene);
        TimeUnit.SECONDS.sleep(options.quietSeconds());
        Phase moving = load.enter(scene.name());
        long startNanos = System.nanoTime();
        switch (scene) {
            case GROW -> grow();
            case SHRINK -> shrink();
            case REPLACE -> replace(dead);
            case SOURCE -> join(activeInRing.get(1));
            case TARGET -> join(incomingNodes.get(0));
        }
        operator.awaitNoMoves(activeInRing.get(0), MOVING);
        double switched = secondsSince(startNanos);
        operator.awaitSettled(activeInRing.get(0), activeInRing, MOVING);
        double seconds = secondsSince(startNanos);
        log("%s: all switched after %.0f s, all settled after %.0f s", scene.text, switched, seconds);
        Phase after = load.enter("after " + scene);
        report(scene, List.of(quiet, moving, after), seconds);
    }

    private void commit(String kind, RealNode... nodes) {
        String etag = "";
        for (RealNode node : nodes) {
            etag = operator.stage(activeInRing.get(0), kind, Map.of("node", node.name()));
        }
        operator.commit(activeInRing.get(0), etag);
    }

    private void grow() {
        RealNode first = incomingNodes.remove(0);
        RealNode second = incomingNodes.remove(0);
        commit("join", first, second);
        activeInRing.add(first);
        activeInRing.add(second);
    }

    private void shrink() throws InterruptedException {
        RealNode last = activeInRing.remove(activeInRing.size() - 1);
        RealNode lastButOne = activeInRing.remove(activeInRing.size() - 1);
        commit("leave", last, lastButOne);
        operator.awaitNoMoves(activeInRing.get(0), MOVING);
        Await.until("the leaving nodes are still ring members", MOVING, () -> {
            int members = ring().path("members").size();
            return members == activeInRing.size() ? "" : members + " members";
        });
        last.stop();
        lastButOne.stop();
    }

    private void replace(@org.jspecify.annotations.Nullable RealNode dead) {
        if (dead == null) {
            throw new IllegalStateException("there is no dead node to replace");
        }
        RealNode joiningNode = incomingNodes.remove(0);
        String etag =
                operator.stage(activeInRing.get(0), "replace", Map.of("node", dead.name(), "by", joiningNode.name()));
        operator.commit(activeInRing.get(0), etag);
        activeInRing.remove(dead);
        activeInRing.add(joiningNode);
    }

    /** Joins a node, kills the victim when a third of the partitions have moved, and restarts it shortly after. */
    private void join(RealNode victim) throws InterruptedException {
        RealNode joiningNode = incomingNodes.remove(0);
        commit("join", joiningNode);
        int moving = Operator.moving(ring());
        Await.until("too few partitions have moved", MOVING, () -> {
            int left = Operator.moving(ring());
            return left <= moving * 2 / 3 ? "" : left + " of " + moving;
        });
        int left = Operator.moving(ring());
        victim.kill();
        log("%s killed with %d of %d partitions moving", victim.name(), left, moving);
        TimeUnit.SECONDS.sleep(DOWN_SECONDS);
        victim.start();
        activeInRing.add(joiningNode);
    }

    private void awaitDead(RealNode node) {
        Await.until(node.name() + " was not declared dead", MOVING, () -> {
            for (JsonNode member : ring().path("members")) {
                if (member.path("peer").asText().equals(node.peer())) {
                    return member.path("state").asText().equals("dead") ? "" : "it is not marked dead";
                }
            }
            return "no such member";
        });
    }

    private Result.Felt impact(Phase phase, Phase next) {
        List<Stalls.Stall> of = stalls.between(phase.startNanos(), next.startNanos());
        double stalledMillis = of.stream().mapToLong(Stalls.Stall::nanos).sum() / 1e6;
        double seconds = (next.startNanos() - phase.startNanos()) / 1e9;
        return new Result.Felt(phase.millis(99), Stalls.p99Without(of, phase), stalledMillis / seconds);
    }

    /** @param phases the phases before, during and after the move */
    private void report(Scene scene, List<Phase> phases, double seconds) {
        Phase quiet = phases.get(0);
        Phase moving = phases.get(1);
        Collection<Integer> owned = Operator.owned(ring());
        int min = Collections.min(owned);
        int max = Collections.max(owned);
        boolean even = max - min <= 1 && owned.size() == activeInRing.size();
        uneven |= !even;
        Result result = new Result(
                scene.text,
                impact(quiet, moving),
                impact(moving, phases.get(2)),
                moving.maxMillis(),
                seconds,
                min + "-" + max,
                moving.retries(),
                moving.failures() + quiet.failures());
        results.add(result);
        keep(result);
        log(
                "%s: %.0f s, p50 %.1f (quiet %.1f), p99.9 %.1f, slowest %.0f ms",
                scene.text, seconds, moving.millis(50), quiet.millis(50), moving.millis(99.9), moving.maxMillis());
        log("  %s", result.describe());
        log("  %d requests, errors: %s", moving.requests(), moving.errors());
        log("  partitions per node: %d-%d on %d nodes%s", min, max, owned.size(), even ? "" : " UNBALANCED");
    }

    /** Appends the result immediately, so that an aborted pass keeps its measurements. */
    private void keep(Result result) {
        String file = options.results();
        if (file == null) {
            return;
        }
        try {
            Files.write(Path.of(file), List.of(result.line()), StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException fault) {
            throw new UncheckedIOException(fault);
        }
    }

    private boolean isLost() {
        for (RealNode node : activeInRing) {
            Await.until(node.name() + " is not serving requests", MOVING, () -> serves(node));
        }
        long startNanos = System.nanoTime();
        Map<String, List<String>> wrong = new TreeMap<>();
        for (RealNode node : activeInRing) {
            List<String> of = new LostWrites(client, writes).findAt(node.data());
            if (!of.isEmpty()) {
                wrong.put(node.name(), of);
            }
        }
        log(
                "%d acknowledged keys read with r=3 at each of %d nodes in %.0f s: %d lost or wrong",
                writes.acknowledgedKeys(),
                activeInRing.size(),
                secondsSince(startNanos),
                wrong.values().stream().mapToInt(List::size).sum());
        wrong.forEach((node, of) -> of.stream().limit(10).forEach(one -> log("  at %s: %s", node, one)));
        return !wrong.isEmpty();
    }

    private String serves(RealNode node) {
        try {
            return cluster.adminJson(node, "/health/ready")
                            .path("status")
                            .asText()
                            .equals("ready")
                    ? ""
                    : "not ready";
        } catch (CompletionException silent) {
            return "no response";
        }
    }

    private static double secondsSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e9;
    }

    /** Keeps the log directory after a failure. */
    void keep() {
        cluster.keep();
    }

    @Override
    public void close() {
        client.close();
        cluster.close();
    }
}
