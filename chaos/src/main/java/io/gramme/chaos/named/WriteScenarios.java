package io.gramme.chaos.named;

import io.gramme.chaos.cluster.Call;
import io.gramme.node.base.runtime.sim.ScriptedFaults;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.node.replication.coordinator.WriteResult.Written;
import io.gramme.node.store.causality.CausalContext;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** Scenarios for the guarantees of writes: contexts, siblings, retries and reported outcomes. */
final class WriteScenarios {
    private static final int MANY = 1_000;

    private WriteScenarios() {}

    /** Two clients write alternately. Plain per-server version vectors would create a sibling for every write. */
    static void siblingExplosion(ScenarioFixture stage) throws IOException {
        CausalContext mine = stage.put(stage.owner(0), "a0").must().context();
        CausalContext theirs = stage.put(stage.owner(0), "b0").must().context();
        for (int i = 1; i < MANY / 2; i++) {
            mine = stage.put(stage.owner(i % 3), "a" + i).context(mine).must().context();
            theirs = stage.put(stage.owner(i % 2), "b" + i)
                    .context(theirs)
                    .must()
                    .context();
            int siblings = stage.get(stage.owner(0)).r(3).must().values().size();
            stage.check(siblings <= 3, "%d siblings after %d writes of two clients", siblings, 2 * i);
        }
        stage.converge();
        stage.get(stage.owner(1)).mustReturn("a" + (MANY / 2 - 1), "b" + (MANY / 2 - 1));
    }

    /** A put's context covers its input context and its own dot, but no other versions on the coordinator. */
    static void putContextCoversNoMore(ScenarioFixture stage) throws IOException {
        CausalContext mine = stage.put(stage.owner(0), "mine1").w(3).must().context();
        stage.put(stage.owner(0), "theirs").w(3).must();
        CausalContext again =
                stage.put(stage.owner(0), "mine2").context(mine).must().context();
        stage.put(stage.owner(1), "mine3").context(again).must();
        stage.converge();
        stage.get(stage.owner(2)).mustReturn("mine3", "theirs");
    }

    /** If the body is returned, the context covers the whole merged record, because the client has seen it. */
    static void returnedBodyIsCovered(ScenarioFixture stage) throws IOException {
        stage.put(stage.owner(0), "theirs").w(3).must();
        Written written = stage.put(stage.owner(0), "mine").returnBody().must();
        stage.put(stage.owner(1), "merged").context(written.context()).must();
        stage.converge();
        stage.get(stage.owner(2)).mustReturn("merged");
    }

    /** A context with a gap covers nothing in the gap. */
    static void gapsCoverNothing(ScenarioFixture stage) throws IOException {
        CausalContext first = stage.put(stage.owner(0), "v1").w(3).must().context();
        stage.put(stage.owner(0), "v2").w(3).must();
        CausalContext third = stage.put(stage.owner(0), "v3").w(3).must().context();
        stage.put(stage.owner(1), "v4").context(first.union(third)).must();
        stage.converge();
        stage.get(stage.owner(2)).mustReturn("v2", "v4");
    }

    /** The coordinator crashes before responding, and the client retries elsewhere. The result is still one write. */
    static void lostAckAndRetryElsewhere(ScenarioFixture stage) throws IOException {
        CausalContext context = stage.put(stage.owner(0), "old").w(3).must().context();
        stage.put(stage.owner(0), "once").context(context).id(7).send();
        stage.cluster().run(Duration.ofMillis(2));
        stage.kill(stage.owner(0));
        stage.put(stage.owner(1), "once").context(context).id(7).must();
        stage.converge();
        stage.get(stage.owner(2)).mustReturn("once");
    }

    /** As above, but another client has overwritten the value in between. The retry must not resurrect it. */
    static void retryAfterAnOverwrite(ScenarioFixture stage) throws IOException {
        CausalContext context = stage.put(stage.owner(0), "old").w(3).must().context();
        Written first =
                stage.put(stage.owner(0), "once").context(context).id(7).w(3).must();
        CausalContext seen = stage.get(stage.owner(1)).mustReturn("once").context();
        stage.put(stage.owner(1), "newer").context(seen).w(3).must();
        stage.kill(stage.owner(0));
        Written again = stage.put(stage.owner(2), "once").context(context).id(7).must();
        stage.check(again.dot().equals(first.dot()), "written as %s, and again as %s", first.dot(), again.dot());
        stage.converge();
        stage.get(stage.owner(2)).mustReturn("newer");
    }

    /** Two partitioned coordinators receive the same request. The result is one version with two dots. */
    static void retryOnBothSidesOfAPartition(ScenarioFixture stage) throws IOException {
        CausalContext context = stage.put(stage.owner(0), "old").w(3).must().context();
        stage.cutOffForLong(stage.owner(0), stage.fallback(0));
        stage.put(stage.owner(0), "once").context(context).id(7).must();
        CausalContext alias =
                stage.put(stage.owner(1), "once").context(context).id(7).must().context();
        stage.converge();
        stage.get(stage.owner(2)).mustReturn("once");
        stage.put(stage.owner(2), "next").context(alias).must();
        stage.converge();
        stage.get(stage.owner(0)).mustReturn("next");
    }

    /** Concurrent writes of one actor are siblings; each context replaces exactly the versions that it covers. */
    static void siblingsOfOneActor(ScenarioFixture stage) throws IOException {
        CausalContext first = stage.put(stage.owner(0), "v1").must().context();
        stage.put(stage.owner(0), "v2").must();
        stage.put(stage.owner(0), "v3").context(first).must();
        stage.converge();
        stage.get(stage.owner(1)).mustReturn("v2", "v3");
    }

    /** Simultaneous writes at all owners are all kept, even if their timestamps are equal. */
    static void simultaneousWrites(ScenarioFixture stage) throws IOException {
        for (int round = 0; round < 5; round++) {
            CausalContext context = stage.get(stage.owner(0)).r(3).must().context();
            for (int slot = 0; slot < 3; slot++) {
                stage.put(stage.owner(slot), "r" + round + "s" + slot)
                        .context(context)
                        .send();
            }
            stage.run(2);
            stage.converge();
            stage.get(stage.owner(1)).mustReturn("r" + round + "s0", "r" + round + "s1", "r" + round + "s2");
        }
    }

    /** If no replica responds, the reported outcome must allow that the write was applied. */
    static void aTimeoutIsNotAFailure(ScenarioFixture stage) throws IOException {
        // Requests arrive, but responses do not.
        stage.cluster()
                .simulation()
                .network()
                .oneWay(
                        stage.names(List.of(stage.owner(1), stage.owner(2), stage.fallback(0), stage.fallback(1))),
                        stage.names(List.of(stage.owner(0))));
        RequestFailure failure =
                stage.put(stage.owner(0), "perhaps").w(2).budgetMillis(1_000).mustFail();
        stage.check(failure.outcome() != Outcome.NONE, "a write that was sent was reported with outcome none");
        stage.converge();
        stage.get(stage.owner(1)).mustReturn("perhaps");
    }

    /** A coordinator crashes during a write. Any version that it sent is valid, and its dot is never reused. */
    static void aCoordinatorDiesInTheMiddle(ScenarioFixture stage) throws IOException {
        CausalContext context = stage.put(stage.owner(0), "v0").w(3).must().context();
        for (int round = 1; round <= 10; round++) {
            Call<WriteResult> call =
                    stage.put(stage.owner(0), "v" + round).context(context).send();
            // The crash time ranges from before the first message to after the last acknowledgement.
            stage.cluster().run(Duration.ofNanos(150_000L * round));
            stage.kill(stage.owner(0));
            stage.start(stage.owner(0));
            stage.eventually("all nodes are serving", Duration.ofMinutes(1), stage.cluster()::allServe);
            boolean acknowledged = call.result() instanceof Written;
            stage.converge();
            stage.checkDots();
            List<String> values = stage.get(stage.owner(1)).must().values();
            stage.check(!acknowledged || values.contains("v" + round), "v%d is lost: %s", round, values);
            context = stage.put(stage.owner(1), "w" + round)
                    .context(stage.get(stage.owner(1)).must().context())
                    .w(3)
                    .must()
                    .context();
        }
    }

    /**
     * A coordinator's disk loses a write that other replicas stored. Its next write must get a new dot, even before it
     * has received the lost one.
     */
    static void aCoordinatorForgetsItsLastWrite(ScenarioFixture stage) throws IOException {
        int coordinator = stage.owner(0);
        CausalContext context = stage.put(coordinator, "v0").w(3).must().context();
        ScriptedFaults faults = new ScriptedFaults();
        faults.failForceAfter(0);
        stage.machine(coordinator).disk().inject(faults);
        stage.put(coordinator, "v1").context(context).send();
        stage.eventually(
                "the node stops",
                Duration.ofSeconds(30),
                () -> !stage.machine(coordinator).isRunning());
        stage.kill(coordinator);
        stage.check(stage.values(stage.owner(1)).contains("v1"), "the second owner did not receive v1");
        stage.cutOff(stage.owner(1), stage.owner(2));
        stage.start(coordinator);
        stage.eventually(
                "the coordinator is serving",
                Duration.ofMinutes(1),
                () -> stage.cluster().node(coordinator).serves());
        stage.check(stage.values(coordinator).contains("v0"), "the coordinator holds %s", stage.values(coordinator));
        stage.put(coordinator, "v2").context(context).w(1).must();
        stage.checkDots();
        stage.converge();
        stage.get(stage.owner(1)).mustReturn("v1", "v2");
    }
}
