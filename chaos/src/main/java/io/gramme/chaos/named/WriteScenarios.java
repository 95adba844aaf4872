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
    private static final int WRITE_COUNT = 1_000;

    private WriteScenarios() {}

    /** Two clients write alternately. Plain per-server version vectors would create a sibling for every write. */
    static void siblingExplosion(ScenarioFixture fixture) throws IOException {
        CausalContext contextA =
                fixture.put(fixture.owner(0), "a0").mustSucceed().context();
        CausalContext contextB =
                fixture.put(fixture.owner(0), "b0").mustSucceed().context();
        for (int i = 1; i < WRITE_COUNT / 2; i++) {
            contextA = fixture.put(fixture.owner(i % 3), "a" + i)
                    .context(contextA)
                    .mustSucceed()
                    .context();
            contextB = fixture.put(fixture.owner(i % 2), "b" + i)
                    .context(contextB)
                    .mustSucceed()
                    .context();
            int siblings =
                    fixture.get(fixture.owner(0)).r(3).mustSucceed().values().size();
            fixture.check(siblings <= 3, "%d siblings after %d writes of two clients", siblings, 2 * i);
        }
        fixture.converge();
        fixture.get(fixture.owner(1)).mustReturn("a" + (WRITE_COUNT / 2 - 1), "b" + (WRITE_COUNT / 2 - 1));
    }

    /** A put's context covers its input context and its own dot, but no other versions on the coordinator. */
    static void putContextExcludesOtherSiblings(ScenarioFixture fixture) throws IOException {
        CausalContext first =
                fixture.put(fixture.owner(0), "mine1").w(3).mustSucceed().context();
        fixture.put(fixture.owner(0), "theirs").w(3).mustSucceed();
        CausalContext second = fixture.put(fixture.owner(0), "mine2")
                .context(first)
                .mustSucceed()
                .context();
        fixture.put(fixture.owner(1), "mine3").context(second).mustSucceed();
        fixture.converge();
        fixture.get(fixture.owner(2)).mustReturn("mine3", "theirs");
    }

    /** If the body is returned, the context covers the whole merged record, because the client has seen it. */
    static void returnedBodyIsCovered(ScenarioFixture fixture) throws IOException {
        fixture.put(fixture.owner(0), "theirs").w(3).mustSucceed();
        Written written = fixture.put(fixture.owner(0), "mine").returnBody().mustSucceed();
        fixture.put(fixture.owner(1), "merged").context(written.context()).mustSucceed();
        fixture.converge();
        fixture.get(fixture.owner(2)).mustReturn("merged");
    }

    /** A context with a gap covers nothing in the gap. */
    static void gapsCoverNothing(ScenarioFixture fixture) throws IOException {
        CausalContext first =
                fixture.put(fixture.owner(0), "v1").w(3).mustSucceed().context();
        fixture.put(fixture.owner(0), "v2").w(3).mustSucceed();
        CausalContext third =
                fixture.put(fixture.owner(0), "v3").w(3).mustSucceed().context();
        fixture.put(fixture.owner(1), "v4").context(first.union(third)).mustSucceed();
        fixture.converge();
        fixture.get(fixture.owner(2)).mustReturn("v2", "v4");
    }

    /** The coordinator crashes before responding, and the client retries elsewhere. The result is still one write. */
    static void lostAckAndRetryElsewhere(ScenarioFixture fixture) throws IOException {
        CausalContext context =
                fixture.put(fixture.owner(0), "old").w(3).mustSucceed().context();
        fixture.put(fixture.owner(0), "once").context(context).id(7).send();
        fixture.cluster().run(Duration.ofMillis(2));
        fixture.kill(fixture.owner(0));
        fixture.put(fixture.owner(1), "once").context(context).id(7).mustSucceed();
        fixture.converge();
        fixture.get(fixture.owner(2)).mustReturn("once");
    }

    /** As above, but another client has overwritten the value in between. The retry must not resurrect it. */
    static void retryAfterAnOverwrite(ScenarioFixture fixture) throws IOException {
        CausalContext context =
                fixture.put(fixture.owner(0), "old").w(3).mustSucceed().context();
        Written first = fixture.put(fixture.owner(0), "once")
                .context(context)
                .id(7)
                .w(3)
                .mustSucceed();
        CausalContext seen = fixture.get(fixture.owner(1)).mustReturn("once").context();
        fixture.put(fixture.owner(1), "newer").context(seen).w(3).mustSucceed();
        fixture.kill(fixture.owner(0));
        Written retry =
                fixture.put(fixture.owner(2), "once").context(context).id(7).mustSucceed();
        fixture.check(retry.dot().equals(first.dot()), "written as %s, and again as %s", first.dot(), retry.dot());
        fixture.converge();
        fixture.get(fixture.owner(2)).mustReturn("newer");
    }

    /** Two partitioned coordinators receive the same request. The result is one version with two dots. */
    static void retryOnBothSidesOfAPartition(ScenarioFixture fixture) throws IOException {
        CausalContext context =
                fixture.put(fixture.owner(0), "old").w(3).mustSucceed().context();
        fixture.cutOffUntilDead(fixture.owner(0), fixture.fallback(0));
        fixture.put(fixture.owner(0), "once").context(context).id(7).mustSucceed();
        CausalContext alias = fixture.put(fixture.owner(1), "once")
                .context(context)
                .id(7)
                .mustSucceed()
                .context();
        fixture.converge();
        fixture.get(fixture.owner(2)).mustReturn("once");
        fixture.put(fixture.owner(2), "next").context(alias).mustSucceed();
        fixture.converge();
        fixture.get(fixture.owner(0)).mustReturn("next");
    }

    /** Concurrent writes of one actor are siblings; each context replaces exactly the versions that it covers. */
    static void siblingsOfOneActor(ScenarioFixture fixture) throws IOException {
        CausalContext first = fixture.put(fixture.owner(0), "v1").mustSucceed().context();
        fixture.put(fixture.owner(0), "v2").mustSucceed();
        fixture.put(fixture.owner(0), "v3").context(first).mustSucceed();
        fixture.converge();
        fixture.get(fixture.owner(1)).mustReturn("v2", "v3");
    }

    /** Simultaneous writes at all owners are all kept, even if their timestamps are equal. */
    static void simultaneousWrites(ScenarioFixture fixture) throws IOException {
        for (int round = 0; round < 5; round++) {
            CausalContext context =
                    fixture.get(fixture.owner(0)).r(3).mustSucceed().context();
            for (int slot = 0; slot < 3; slot++) {
                fixture.put(fixture.owner(slot), "r" + round + "s" + slot)
                        .context(context)
                        .send();
            }
            fixture.runSeconds(2);
            fixture.converge();
            fixture.get(fixture.owner(1)).mustReturn("r" + round + "s0", "r" + round + "s1", "r" + round + "s2");
        }
    }

    /** If no replica responds, the reported outcome must allow that the write was applied. */
    static void timedOutWriteMayBeApplied(ScenarioFixture fixture) throws IOException {
        // Requests arrive, but responses do not.
        fixture.cluster()
                .simulation()
                .network()
                .blockOneWay(
                        fixture.names(
                                List.of(fixture.owner(1), fixture.owner(2), fixture.fallback(0), fixture.fallback(1))),
                        fixture.names(List.of(fixture.owner(0))));
        RequestFailure failure = fixture.put(fixture.owner(0), "perhaps")
                .w(2)
                .budgetMillis(1_000)
                .mustFail();
        fixture.check(failure.outcome() != Outcome.NONE, "a write that was sent was reported with outcome none");
        fixture.converge();
        fixture.get(fixture.owner(1)).mustReturn("perhaps");
    }

    /** A coordinator crashes during a write. Any version that it sent is valid, and its dot is never reused. */
    static void coordinatorCrashesDuringWrite(ScenarioFixture fixture) throws IOException {
        CausalContext context =
                fixture.put(fixture.owner(0), "v0").w(3).mustSucceed().context();
        for (int round = 1; round <= 10; round++) {
            Call<WriteResult> call =
                    fixture.put(fixture.owner(0), "v" + round).context(context).send();
            // The crash time ranges from before the first message to after the last acknowledgement.
            fixture.cluster().run(Duration.ofNanos(150_000L * round));
            fixture.kill(fixture.owner(0));
            fixture.start(fixture.owner(0));
            fixture.eventually("all nodes are serving", Duration.ofMinutes(1), fixture.cluster()::allServing);
            boolean acknowledged = call.result() instanceof Written;
            fixture.converge();
            fixture.checkDots();
            List<String> values = fixture.get(fixture.owner(1)).mustSucceed().values();
            fixture.check(!acknowledged || values.contains("v" + round), "v%d is lost: %s", round, values);
            context = fixture.put(fixture.owner(1), "w" + round)
                    .context(fixture.get(fixture.owner(1)).mustSucceed().context())
                    .w(3)
                    .mustSucceed()
                    .context();
        }
    }

    /**
     * A coordinator's disk loses a write that other replicas stored. Its next write must get a new dot, even before it
     * has received the lost one.
     */
    static void coordinatorLosesLastWrite(ScenarioFixture fixture) throws IOException {
        int coordinator = fixture.owner(0);
        CausalContext context =
                fixture.put(coordinator, "v0").w(3).mustSucceed().context();
        ScriptedFaults faults = new ScriptedFaults();
        faults.failForceAfter(0);
        fixture.machine(coordinator).disk().inject(faults);
        fixture.put(coordinator, "v1").context(context).send();
        fixture.eventually(
                "the node stops",
                Duration.ofSeconds(30),
                () -> !fixture.machine(coordinator).isRunning());
        fixture.machine(coordinator).reboot();
        fixture.check(fixture.values(fixture.owner(1)).contains("v1"), "the second owner did not receive v1");
        fixture.cutOff(fixture.owner(1), fixture.owner(2));
        fixture.start(coordinator);
        fixture.eventually(
                "the coordinator is serving",
                Duration.ofMinutes(1),
                () -> fixture.cluster().node(coordinator).isServing());
        fixture.check(
                fixture.values(coordinator).contains("v0"), "the coordinator holds %s", fixture.values(coordinator));
        fixture.put(coordinator, "v2").context(context).w(1).mustSucceed();
        fixture.checkDots();
        fixture.converge();
        fixture.get(fixture.owner(1)).mustReturn("v1", "v2");
    }
}
