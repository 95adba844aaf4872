package io.gramme.chaos.named;

import io.gramme.chaos.cluster.Call;
import io.gramme.node.app.RingChangeFixture;
import io.gramme.node.cluster.buckets.BucketSettings;
import io.gramme.node.replication.coordinator.ReadResult;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.node.store.causality.CausalContext;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/** Scenarios in which a node stalls too briefly for any failure detector, while writes of an LWW key are hedged. */
final class StallScenarios {
    /** More than a record remembers. */
    private static final int OVERWRITES = 12;

    private static final long HEDGED_WITHIN_NANOS = 100_000_000;

    private StallScenarios() {}

    /** A client's first attempt waits in a paused node, and must not win afterwards. */
    static void replacedAttempt(ScenarioFixture fixture) throws IOException {
        TimeScenarios.enableLastWriterWins(fixture);
        fixture.machine(fixture.owner(0)).pause();
        fixture.put(fixture.owner(0), "old").id(1).startWithin(15).send();
        fixture.cluster().run(Duration.ofMillis(15));
        fixture.put(fixture.owner(1), "old").id(1).mustSucceed();
        overwriteAndResume(fixture, fixture.owner(0), 100);
    }

    /** A first attempt without a start time waits in a paused owner, and then in a node that must forward it. */
    static void forgottenAttempt(ScenarioFixture fixture) throws IOException {
        TimeScenarios.enableLastWriterWins(fixture);
        int id = 100;
        for (int paused : List.of(fixture.owner(0), fixture.fallback(0))) {
            fixture.runSeconds(5);
            fixture.machine(paused).pause();
            fixture.put(paused, "old").id(id).send();
            fixture.cluster().run(Duration.ofMillis(1_200));
            fixture.put(fixture.owner(1), "old").id(id).mustSucceed();
            overwriteAndResume(fixture, paused, id);
            id += 100;
        }
    }

    /** A node's peers close their connections while it is paused. It must not take them for unreachable. */
    static void readAfterLongPause(ScenarioFixture fixture) throws IOException {
        fixture.put(fixture.owner(0), "v").w(3).mustSucceed();
        fixture.machine(fixture.owner(0)).pause();
        fixture.runSeconds(8);
        fixture.machine(fixture.owner(0)).resume();
        fixture.get(fixture.owner(0)).execute();
        fixture.cluster().run(Duration.ofMillis(5));
        fixture.get(fixture.owner(0)).mustReturn("v");
    }

    /** A node that is no owner forwards a write to a paused owner. Each owner is paused in turn, so one is chosen. */
    static void forwardToStalledOwner(ScenarioFixture fixture) throws IOException {
        TimeScenarios.enableLastWriterWins(fixture);
        fixture.put(fixture.fallback(0), "first").w(3).mustSucceed();
        for (int slot = 0; slot < 3; slot++) {
            fixture.runSeconds(5);
            fixture.machine(fixture.owner(slot)).pause();
            long startNanos = fixture.cluster().simulation().loop().nowNanos();
            fixture.put(fixture.fallback(0), "old").mustSucceed();
            long elapsedNanos = fixture.cluster().simulation().loop().nowNanos() - startNanos;
            fixture.check(elapsedNanos < HEDGED_WITHIN_NANOS, "the forwarded write took %d ns", elapsedNanos);
            overwriteAndResume(fixture, fixture.owner(slot), 100 * (slot + 1));
        }
    }

    /**
     * A conditional write fails over from a paused owner, which resumes within the write's timeout. That owner's clock
     * is wrong in either direction, but too little to be corrected.
     */
    static void conditionalForwardToStalledOwner(ScenarioFixture fixture) throws IOException {
        int first = fixture.owner(0);
        int forwarder = fixture.owner(1);
        fixture.put(forwarder, "first").w(3).mustSucceed();
        for (long stepMillis : new long[] {-900, 1_800}) {
            fixture.machine(first).clock().stepWall(stepMillis);
            fixture.runSeconds(12);
            fixture.put(forwarder, "quick").ifExists().budgetMillis(300).mustSucceed();
            fixture.machine(first).pause();
            fixture.put(forwarder, "old").ifExists().budgetMillis(1_000).mustSucceed();
            for (int i = 1; i <= OVERWRITES; i++) {
                CausalContext seen = fixture.get(forwarder).execute() instanceof ReadResult.Found found
                        ? found.view().context()
                        : CausalContext.EMPTY;
                fixture.put(forwarder, "v" + i)
                        .id((int) stepMillis + i)
                        .context(seen)
                        .mustSucceed();
            }
            fixture.machine(first).resume();
            fixture.converge();
            fixture.get(forwarder).mustReturn("v" + OVERWRITES);
        }
    }

    /** The only node that accepts a forwarded write responds after its start time. */
    static void forwardToOnlyOwner(ScenarioFixture fixture) {
        TimeScenarios.configureBucket(
                fixture, new BucketSettings(null, null, null, null, false, null, null, null, null));
        fixture.put(fixture.fallback(0), "first").w(3).mustSucceed();
        for (int machine : List.of(fixture.owner(1), fixture.owner(2))) {
            RingChangeFixture.drain(fixture.cluster().node(machine).node());
        }
        fixture.runSeconds(5);
        fixture.machine(fixture.owner(0)).pause();
        Call<WriteResult> write =
                fixture.put(fixture.fallback(0), "second").w(1).send();
        fixture.cluster().run(Duration.ofMillis(50));
        fixture.machine(fixture.owner(0)).resume();
        awaitSuccess(fixture, write);
    }

    /** A forwarded write may still start after its connection has failed, so the next attempt must wait. */
    static void forwardOverLostConnection(ScenarioFixture fixture) {
        fixture.put(fixture.fallback(0), "first").w(3).mustSucceed();
        fixture.runSeconds(5);
        fixture.machine(fixture.owner(0)).pause();
        Call<WriteResult> write =
                fixture.put(fixture.fallback(0), "second").w(1).send();
        fixture.cluster().run(Duration.ofMillis(2));
        fixture.machine(fixture.owner(0)).endProcess();
        fixture.cluster().run(Duration.ofMillis(17));
        fixture.check(!write.isDone(), "the write was repeated before its start time");
        awaitSuccess(fixture, write);
    }

    private static void awaitSuccess(ScenarioFixture fixture, Call<WriteResult> write) {
        fixture.eventually("the write ends", Duration.ofSeconds(1), write::isDone);
        WriteResult result = Objects.requireNonNull(write.result());
        fixture.check(result instanceof WriteResult.Written, "the write failed: %s", result);
    }

    private static void overwriteAndResume(ScenarioFixture fixture, int paused, int firstId) throws IOException {
        int coordinator = paused == fixture.owner(1) ? fixture.owner(2) : fixture.owner(1);
        for (int i = 1; i <= OVERWRITES; i++) {
            fixture.put(coordinator, "v" + i).id(firstId + i).mustSucceed();
        }
        fixture.machine(paused).resume();
        fixture.converge();
        fixture.get(coordinator).mustReturn("v" + OVERWRITES);
    }
}
