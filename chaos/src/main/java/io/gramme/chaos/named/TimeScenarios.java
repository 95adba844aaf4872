package io.gramme.chaos.named;

import io.gramme.chaos.cluster.RunningNode;
import io.gramme.node.base.admission.Deadline;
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

    static void enableLastWriterWins(ScenarioFixture fixture) {
        configureBucket(
                fixture,
                new BucketSettings(null, null, null, null, null, BucketSettings.Siblings.LWW, null, null, null));
    }

    static void configureBucket(ScenarioFixture fixture, BucketSettings settings) {
        byte[] bucket = "stage".getBytes(StandardCharsets.UTF_8);
        RunningNode first = fixture.cluster().node(0);
        first.loops()
                .get(0)
                .execute(() -> first.node().bucketEditor(0).replace(bucket, settings, Deadline.NONE, edited -> {}));
        fixture.eventually(
                "every node has the settings",
                Duration.ofMinutes(2),
                () -> fixture.cluster().running().stream()
                        .allMatch(node ->
                                node.node().bucketViews(0).settings(bucket).equals(settings)));
    }

    /**
     * A node whose clock is slightly ahead, too little to be corrected, writes. A causally later write on a node with a
     * correct clock must still win.
     */
    static void timestampsFollowCausality(ScenarioFixture fixture) throws IOException {
        enableLastWriterWins(fixture);
        fixture.machine(fixture.owner(0)).clock().stepWall(900);
        Written first = fixture.put(fixture.owner(0), "from the future").mustSucceed();
        fixture.put(fixture.owner(1), "after it").context(first.context()).mustSucceed();
        fixture.converge();
        fixture.get(fixture.owner(2)).mustReturn("after it");
    }

    /** As above, but the second coordinator has not received the version that the context covers. */
    static void timestampsFollowContextAlone(ScenarioFixture fixture) throws IOException {
        enableLastWriterWins(fixture);
        fixture.machine(fixture.owner(0)).clock().stepWall(900);
        fixture.cutOffUntilDead(fixture.owner(1), fixture.owner(2), fixture.fallback(1));
        CausalContext context = fixture.put(fixture.owner(0), "from the future")
                .w(2)
                .mustSucceed()
                .context();
        fixture.put(fixture.owner(1), "after it").context(context).mustSucceed();
        long timestamp = Objects.requireNonNull(fixture.record(fixture.owner(1)))
                .siblings()
                .get(0)
                .hlc();
        // Otherwise a third write with a timestamp between the two would win or lose depending on merge order.
        fixture.check(
                timestamp > context.hlc(), "timestamp %d is not later than the context's %d", timestamp, context.hlc());
        fixture.converge();
        fixture.get(fixture.owner(2)).mustReturn("after it");
    }

    /**
     * A node is paused before it processes a write. The client retries elsewhere, and another client then writes. The
     * delayed first attempt must not replace the newer value. During the longer pause, the other nodes declare the node
     * dead and close their connections to it.
     */
    static void delayedFirstAttempt(ScenarioFixture fixture) throws IOException {
        enableLastWriterWins(fixture);
        for (int seconds : new int[] {2, 30}) {
            fixture.machine(fixture.owner(0)).pause();
            fixture.put(fixture.owner(0), "v1").id(seconds).send();
            fixture.put(fixture.owner(1), "v1").id(seconds).mustSucceed();
            fixture.runSeconds(seconds);
            fixture.put(fixture.owner(1), "v2").mustSucceed();
            fixture.machine(fixture.owner(0)).resume();
            fixture.runSeconds(5);
            fixture.converge();
            fixture.get(fixture.owner(2)).mustReturn("v2");
        }
    }

    /**
     * A clock jumps ahead by an hour. Other nodes then timestamp the writes that this node receives, so a later
     * concurrent write still wins.
     */
    static void clockJumpsByAnHour(ScenarioFixture fixture) throws IOException {
        enableLastWriterWins(fixture);
        fixture.put(fixture.owner(0), "before").w(3).mustSucceed();
        fixture.runSeconds(30);
        fixture.machine(fixture.owner(0)).clock().stepWall(HOUR_MILLIS);
        // The step looks like a suspend, after which the node refuses changes for a moment.
        fixture.put(fixture.owner(0), "jumping").w(3).execute();
        fixture.cluster().run(Duration.ofMillis(2_200));
        fixture.put(fixture.owner(0), "jumped").w(3).mustSucceed();
        fixture.runSeconds(30);
        fixture.put(fixture.owner(0), "still jumped").w(3).mustSucceed();
        fixture.runSeconds(5);
        fixture.put(fixture.owner(1), "later").w(3).mustSucceed();
        fixture.get(fixture.owner(2)).r(3).mustReturn("later");
        fixture.machine(fixture.owner(0)).clock().stepWall(-HOUR_MILLIS);
        fixture.runSeconds(30);
        fixture.put(fixture.owner(0), "after").mustSucceed();
        fixture.converge();
        fixture.get(fixture.owner(0)).mustReturn("after");
    }

    /**
     * A node whose clock is slightly ahead, too little to be corrected, hides a value that it considers expired, but
     * must not remove it from the record.
     */
    static void fastClockRemovesNoValue(ScenarioFixture fixture) throws IOException {
        fixture.machine(fixture.owner(0)).clock().stepWall(900);
        fixture.runSeconds(1);
        fixture.put(fixture.owner(1), "mortal").ttlMillis(800).w(3).mustSucceed();
        fixture.get(fixture.owner(0)).r(3).mustReturn();
        fixture.get(fixture.owner(1)).r(3).mustReturn("mortal");
        fixture.put(fixture.owner(1), "other").w(3).mustSucceed();
        fixture.put(fixture.owner(0), "third").w(3).mustSucceed();
        fixture.get(fixture.owner(1)).r(3).mustReturn("mortal", "other", "third");
        List<String> retained = ScenarioFixture.sortedValues(fixture.converge().siblings());
        fixture.check(retained.contains("mortal"), "a fast clock removed a value: %s", retained);
    }

    /** Messages are duplicated, reordered and delayed by up to ten minutes. */
    static void messagesTenMinutesLate(ScenarioFixture fixture) throws IOException {
        fixture.cluster()
                .simulation()
                .network()
                .setDefaultLink(Link.HEALTHY
                        .with(new Link.Delay(
                                Duration.ofNanos(50_000), Duration.ofMillis(2), 0.1, Duration.ofMinutes(10)))
                        .with(new Link.Loss(0.02, 0.3, 0.02)));
        CausalContext context = null;
        int lastAcked = 0;
        for (int i = 0; i < 40; i++) {
            WriteResult result = fixture.put(fixture.owner(i % 3), "v" + i)
                    .context(context)
                    .id(100 + i)
                    .execute();
            if (result instanceof Written written) {
                context = written.context();
                lastAcked = i;
            }
            fixture.runSeconds(1);
        }
        fixture.reconnect();
        fixture.runSeconds(700);
        fixture.converge();
        List<String> values = fixture.get(fixture.owner(1)).mustSucceed().values();
        // A later unacknowledged write may still have been applied, replacing the versions in its context.
        int minIndex = lastAcked;
        fixture.check(
                values.stream().anyMatch(value -> Integer.parseInt(value.substring(1)) >= minIndex),
                "v%d is lost: %s",
                lastAcked,
                values);
    }

    /** One direction between two owners is cut. Writes and reads continue, and the owners converge. */
    static void asymmetricPartition(ScenarioFixture fixture) throws IOException {
        fixture.cluster()
                .simulation()
                .network()
                .blockOneWay(fixture.names(List.of(fixture.owner(0))), fixture.names(List.of(fixture.owner(1))));
        CausalContext contextA = null;
        CausalContext contextB = null;
        for (int i = 0; i < 15; i++) {
            contextA = fixture.put(fixture.owner(0), "a" + i)
                    .context(contextA)
                    .mustSucceed()
                    .context();
            contextB = fixture.put(fixture.owner(1), "b" + i)
                    .context(contextB)
                    .mustSucceed()
                    .context();
            fixture.runSeconds(2);
        }
        fixture.converge();
        fixture.get(fixture.owner(2)).mustReturn("a14", "b14");
    }

    /** A coordinator is paused during a write and later resumes, unaware of the pause. */
    static void pausedCoordinator(ScenarioFixture fixture) throws IOException {
        CausalContext context =
                fixture.put(fixture.owner(0), "v1").w(3).mustSucceed().context();
        fixture.put(fixture.owner(0), "stalled").context(context).send();
        fixture.cluster().run(Duration.ofNanos(100_000));
        fixture.machine(fixture.owner(0)).pause();
        fixture.runSeconds(40);
        fixture.put(fixture.owner(1), "v2").context(context).mustSucceed();
        fixture.machine(fixture.owner(0)).resume();
        fixture.runSeconds(20);
        fixture.converge();
        List<String> values = fixture.get(fixture.owner(2)).mustSucceed().values();
        fixture.check(values.contains("v2"), "v2 is lost: %s", values);
    }
}
