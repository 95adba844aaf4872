package io.gramme.node.replication.coordinator;

import static io.gramme.node.replication.coordinator.CoordinationSimTest.failure;
import static io.gramme.node.replication.coordinator.CoordinationSimTest.values;
import static io.gramme.node.replication.coordinator.CoordinationSimTest.written;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.SeededRandomness;
import io.gramme.node.cluster.buckets.BucketSettings;
import io.gramme.node.replication.coordinator.FakeNetwork.Fault;
import io.gramme.node.replication.coordinator.TestCluster.TestNode;
import io.gramme.node.store.causality.RequestId;
import io.gramme.ring.Key;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Under last-writer-wins, a node that was paused must not order old writes after newer ones. */
class PausedNodeSimTest {
    private static final Key KEY = Key.of("sessions", "alice");
    private static final BucketSettings LWW =
            new BucketSettings(null, null, null, null, null, BucketSettings.Siblings.LWW, null, null, null);
    private static final int SEEDS = 60;
    private static final int ROUNDS = 10;

    private static WriteRequest request(String value, long id) {
        return TestCluster.request(KEY, value, null, new RequestId(1, id), WriteRequest.Options.DEFAULT);
    }

    /** A paused node receives no messages, and none of its timers fires. */
    private static void pause(TestCluster cluster, TestNode node) {
        cluster.kill(node);
        node.executor.pause();
    }

    private static void resume(TestCluster cluster, TestNode node) {
        cluster.setFault(node, Fault.NONE);
        node.executor.resume();
    }

    /** The model is one variable: the value of the last acknowledged write. */
    @Test
    void theLastAcknowledgedWriteWinsOverDelayedRequests() {
        for (int seed = 1; seed <= SEEDS; seed++) {
            Randomness random = new SeededRandomness(seed);
            TestCluster cluster = new TestCluster(3 + random.nextInt(3));
            cluster.bucketSettings = LWW;
            cluster.runFor(1);
            for (int round = 0; round < ROUNDS; round++) {
                String expectedValue = runRound(cluster, random, round);
                TestNode reader = cluster.node(random.nextInt(cluster.nodes.size()));
                assertThat(values(reader.get(KEY)))
                        .as("seed %d, round %d", seed, round)
                        .containsExactly(expectedValue);
            }
        }
    }

    /** Pauses one node during the first attempt of a write, and returns the key's expected final value. */
    private static String runRound(TestCluster cluster, Randomness random, int round) {
        int pausedIndex = random.nextInt(cluster.nodes.size());
        TestNode paused = cluster.node(pausedIndex);
        TestNode running = cluster.node((pausedIndex + 1) % cluster.nodes.size());
        WriteRequest retriedWrite = request("twice" + round, round);
        pause(cluster, paused);
        paused.executor.execute(() -> paused.enter(retriedWrite, result -> {}));
        written(running.put(retriedWrite));
        String expectedValue = "twice" + round;
        cluster.runFor(1_001 + random.nextInt(5_000));
        if (random.nextInt(4) > 0) {
            expectedValue = "after" + round;
            written(running.put(KEY, expectedValue, null));
        }
        resume(cluster, paused);
        cluster.runFor(1_100 + random.nextInt(2_000));
        if (random.nextInt(2) == 0) {
            expectedValue = "fresh" + round;
            written(paused.put(request(expectedValue, 100 + round)));
        }
        cluster.runFor(100);
        return expectedValue;
    }

    private static WriteRequest replace(String value, long id) {
        WriteRequest.Options ifExists =
                new WriteRequest.Options(null, null, new Preconditions(List.of("*"), false, false), false);
        return TestCluster.request(KEY, value, null, new RequestId(1, id), ifExists);
    }

    @Test
    void refusesAWriteWhoseTimeoutExpiredWhileItsConditionWasRead() {
        TestCluster cluster = new TestCluster(3);
        TestNode first = cluster.owner(KEY, 0);
        written(first.put(request("old", 1)));

        RequestFailure refused = failure(cluster.<WriteResult>await(onResult -> {
            first.enter(replace("late", 2), onResult);
            first.clock.stepWall(2_500);
        }));

        assertThat(refused.reason()).isEqualTo(RequestFailure.Reason.QUORUM_TIMEOUT);
        assertThat(refused.outcome()).isEqualTo(Outcome.NONE);
        assertThat(values(cluster.owner(KEY, 1).get(KEY))).containsExactly("old");
    }

    @Test
    void competingConditionalWritesHaveOneWinnerAfterAPauseOfTheFirstOwner() {
        WriteRequest.Options ifAbsent =
                new WriteRequest.Options(null, null, new Preconditions(List.of(), true, false), false);
        for (int delayMillis = 0; delayMillis < 5; delayMillis++) {
            TestCluster cluster = new TestCluster(3);
            cluster.bucketSettings = LWW;
            TestNode first = cluster.owner(KEY, 0);
            List<WriteResult> results = new ArrayList<>();
            cluster.owner(KEY, 1)
                    .enter(TestCluster.request(KEY, "before", null, new RequestId(1, 1), ifAbsent), results::add);
            cluster.runFor(1);
            first.clock.stepWall(1_500);
            cluster.runFor(delayMillis);
            first.enter(TestCluster.request(KEY, "after", null, new RequestId(1, 2), ifAbsent), results::add);
            cluster.runFor(1_000);

            assertThat(results)
                    .as("%d ms after the pause", delayMillis)
                    .hasSize(2)
                    .filteredOn(WriteResult.Written.class::isInstance)
                    .hasSize(1);
        }
    }

    @Test
    void refusesAConditionalWriteThatMayHaveBeenRetriedDuringAPause() {
        TestCluster cluster = new TestCluster(3);
        TestNode first = cluster.owner(KEY, 0);
        written(first.put(request("current", 1)));
        first.clock.stepWall(1_200);

        assertThat(failure(first.put(replace("replayed", 2))).outcome()).isEqualTo(Outcome.NONE);
        assertThat(values(cluster.owner(KEY, 1).get(KEY))).containsExactly("current");
    }

    @Test
    void withinTheirTimeoutRefusesOnlyTheLwwWritesThatMayHaveBeenRetried() {
        TestCluster cluster = new TestCluster(3);
        TestNode node = cluster.node(0);
        node.clock.stepWall(1_500);
        written(node.put(request("siblings are kept", 1)));
        cluster.bucketSettings = LWW;
        written(node.put(KEY, "sent once", null));

        RequestFailure refused = failure(node.put(request("may be late", 2)));

        assertThat(refused.reason()).isEqualTo(RequestFailure.Reason.OVERLOADED);
        assertThat(refused.outcome()).isEqualTo(Outcome.NONE);
        cluster.runFor(500);
        written(node.put(request("is new", 3)));
    }
}
