package io.gramme.chaos.named;

import io.gramme.node.cluster.buckets.BucketSettings;
import io.gramme.node.cluster.transport.sim.Link;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.node.replication.coordinator.WriteResult.Written;
import io.gramme.node.store.causality.CausalContext;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/** Scenarios with clock jumps and with delayed, duplicated or one-way messages. */
final class TimeScenarios {
    private static final long HOUR_MILLIS = 3_600_000;

    private TimeScenarios() {}

    private static void lastWriterWins(ScenarioFixture stage) {
        BucketSettings lww =
                new BucketSettings(null, null, null, null, null, BucketSettings.Siblings.LWW, null, null, null);
        stage.cluster()
                .node(0)
                .loops()
                .get(0)
                .execute(() -> stage.cluster()
                        .node(0)
                        .node()
                        .bucketEditor(0)
                        .replace("stage".getBytes(StandardCharsets.UTF_8), lww, edited -> {}));
        stage.eventually(
                "every node has the settings",
                Duration.ofMinutes(2),
                () -> stage.cluster().running().stream()
                        .allMatch(node -> node.node()
                                        .bucketViews(0)
                                        .settings("stage".getBytes(StandardCharsets.UTF_8))
                                        .siblings()
                                == BucketSettings.Siblings.LWW));
    }

    /**
     * A node whose clock is slightly ahead, too little to be corrected, writes. A causally later write on a node with a
     * correct clock must still win.
     */
    static void stampsGrowAlongCausality(ScenarioFixture stage) throws IOException {
        lastWriterWins(stage);
        stage.machine(stage.owner(0)).clock().stepWall(900);
        Written first = stage.put(stage.owner(0), "from the future").must();
        stage.put(stage.owner(1), "after it").context(first.context()).must();
        stage.converge();
        stage.get(stage.owner(2)).mustReturn("after it");
    }

    /** As above, but the second coordinator has not received the version that the context covers. */
    static void stampsGrowAlongTheContextAlone(ScenarioFixture stage) throws IOException {
        lastWriterWins(stage);
        stage.machine(stage.owner(0)).clock().stepWall(900);
        stage.cutOffForLong(stage.owner(1), stage.owner(2), stage.fallback(1));
        CausalContext context =
                stage.put(stage.owner(0), "from the future").w(2).must().context();
        stage.put(stage.owner(1), "after it").context(context).must();
        long stamp = Objects.requireNonNull(stage.record(stage.owner(1)))
                .siblings()
                .get(0)
                .hlc();
        // Otherwise a third write with a timestamp between the two would win or lose depending on merge order.
        stage.check(stamp > context.hlc(), "timestamp %d is not later than the context's %d", stamp, context.hlc());
        stage.converge();
        stage.get(stage.owner(2)).mustReturn("after it");
    }

    /**
     * A node is paused before it processes a write. The client retries elsewhere, and another client then writes. The
     * delayed first attempt must not replace the newer value. During the longer pause, the other nodes declare the node
     * dead and close their connections to it.
     */
    static void aLateFirstTry(ScenarioFixture stage) throws IOException {
        lastWriterWins(stage);
        for (int seconds : new int[] {2, 30}) {
            stage.machine(stage.owner(0)).pause();
            stage.put(stage.owner(0), "v1").id(seconds).send();
            stage.put(stage.owner(1), "v1").id(seconds).must();
            stage.run(seconds);
            stage.put(stage.owner(1), "v2").must();
            stage.machine(stage.owner(0)).resume();
            stage.run(5);
            stage.converge();
            stage.get(stage.owner(2)).mustReturn("v2");
        }
    }

    /**
     * A clock jumps ahead by an hour. Other nodes then timestamp the writes that this node receives, so a later
     * concurrent write still wins.
     */
    static void aClockJumpsByAnHour(ScenarioFixture stage) throws IOException {
        lastWriterWins(stage);
        stage.put(stage.owner(0), "before").w(3).must();
        stage.run(30);
        stage.machine(stage.owner(0)).clock().stepWall(HOUR_MILLIS);
        stage.put(stage.owner(0), "jumped").w(3).must();
        stage.run(30);
        stage.put(stage.owner(0), "still jumped").w(3).must();
        stage.run(5);
        stage.put(stage.owner(1), "later").w(3).must();
        stage.get(stage.owner(2)).r(3).mustReturn("later");
        stage.machine(stage.owner(0)).clock().stepWall(-HOUR_MILLIS);
        stage.run(30);
        stage.put(stage.owner(0), "after").must();
        stage.converge();
        stage.get(stage.owner(0)).mustReturn("after");
    }

    /**
     * A node whose clock is slightly ahead, too little to be corrected, hides a value that it considers expired, but
     * must not remove it from the record.
     */
    static void expiryByAClockAheadRemovesNothing(ScenarioFixture stage) throws IOException {
        stage.machine(stage.owner(0)).clock().stepWall(900);
        stage.run(1);
        stage.put(stage.owner(1), "mortal").ttlMillis(800).w(3).must();
        stage.get(stage.owner(0)).r(3).mustReturn();
        stage.get(stage.owner(1)).r(3).mustReturn("mortal");
        stage.put(stage.owner(1), "other").w(3).must();
        stage.put(stage.owner(0), "third").w(3).must();
        stage.get(stage.owner(1)).r(3).mustReturn("mortal", "other", "third");
        List<String> kept = ScenarioFixture.texts(stage.converge().siblings());
        stage.check(kept.contains("mortal"), "a fast clock removed a value: %s", kept);
    }

    /** Messages are duplicated, reordered and delayed by up to ten minutes. */
    static void messagesTenMinutesLate(ScenarioFixture stage) throws IOException {
        stage.cluster()
                .simulation()
                .network()
                .ordinary(Link.HEALTHY
                        .with(new Link.Delay(
                                Duration.ofNanos(50_000), Duration.ofMillis(2), 0.1, Duration.ofMinutes(10)))
                        .with(new Link.Loss(0.02, 0.3, 0.02)));
        CausalContext context = null;
        int acknowledged = 0;
        for (int i = 0; i < 40; i++) {
            WriteResult result = stage.put(stage.owner(i % 3), "v" + i)
                    .context(context)
                    .id(100 + i)
                    .execute();
            if (result instanceof Written written) {
                context = written.context();
                acknowledged = i;
            }
            stage.run(1);
        }
        stage.reconnect();
        stage.run(700);
        stage.converge();
        List<String> values = stage.get(stage.owner(1)).must().values();
        // A later unacknowledged write may still have been applied, replacing the versions in its context.
        int last = acknowledged;
        stage.check(
                values.stream().anyMatch(value -> Integer.parseInt(value.substring(1)) >= last),
                "v%d is lost: %s",
                acknowledged,
                values);
    }

    /** One direction between two owners is cut. Writes and reads continue, and the owners converge. */
    static void anAsymmetricPartition(ScenarioFixture stage) throws IOException {
        stage.cluster()
                .simulation()
                .network()
                .oneWay(stage.names(List.of(stage.owner(0))), stage.names(List.of(stage.owner(1))));
        CausalContext mine = null;
        CausalContext theirs = null;
        for (int i = 0; i < 15; i++) {
            mine = stage.put(stage.owner(0), "a" + i).context(mine).must().context();
            theirs = stage.put(stage.owner(1), "b" + i).context(theirs).must().context();
            stage.run(2);
        }
        stage.converge();
        stage.get(stage.owner(2)).mustReturn("a14", "b14");
    }

    /** A coordinator is paused during a write and later resumes, unaware of the pause. */
    static void aPausedCoordinator(ScenarioFixture stage) throws IOException {
        CausalContext context = stage.put(stage.owner(0), "v1").w(3).must().context();
        stage.put(stage.owner(0), "stalled").context(context).send();
        stage.cluster().run(Duration.ofNanos(100_000));
        stage.machine(stage.owner(0)).pause();
        stage.run(40);
        stage.put(stage.owner(1), "v2").context(context).must();
        stage.machine(stage.owner(0)).resume();
        stage.run(20);
        stage.converge();
        List<String> values = stage.get(stage.owner(2)).must().values();
        stage.check(values.contains("v2"), "v2 is lost: %s", values);
    }
}
