package io.gramme.chaos.named;

import io.gramme.node.base.runtime.sim.Crash;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.Dot;
import io.gramme.node.store.causality.KeyRecord;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/** Scenarios for hinted handoff: the storage, delivery and retention of hints. */
final class HandoffScenarios {
    /** The {@code hints.maxAge} for {@link #aSoleCopyIsNeverDropped}. */
    static final int MAX_AGE_SECONDS = 300;

    private HandoffScenarios() {}

    /** A write coordinated by a fallback is handed off unchanged, not coordinated a second time. */
    static void handoffDoesNotCoordinateAgain(ScenarioFixture stage) throws IOException {
        stage.cutOffForLong(stage.fallback(0), stage.fallback(1));
        Dot dot = stage.put(stage.fallback(0), "once").must().dot();
        KeyRecord end = stage.converge();
        stage.check(
                end.siblings().size() == 1,
                "%d siblings of one write",
                end.siblings().size());
        stage.check(end.siblings().get(0).dot().equals(dot), "written as %s, found as %s", dot, end);
    }

    /** A hint written before a delete arrives after it. */
    static void aHintOlderThanADelete(ScenarioFixture stage) throws IOException {
        stage.cutOffForLong(stage.owner(2));
        CausalContext context = stage.put(stage.owner(0), "old").w(3).must().context();
        // Kill the fallback that holds the hint before the owner returns.
        stage.kill(stage.fallback(0));
        stage.kill(stage.fallback(1));
        stage.reconnect();
        stage.run(20);
        stage.delete(stage.owner(0)).context(context).w(3).must();
        stage.converge();
        stage.get(stage.owner(2)).mustReturn();
    }

    /** The only copy of a write is a hint that has exceeded the maximum age. */
    static void aSoleCopyIsNeverDropped(ScenarioFixture stage) throws IOException {
        stage.cutOffForLong(stage.fallback(0));
        stage.put(stage.fallback(0), "only copy").w(1).must();
        stage.run(3 * MAX_AGE_SECONDS);
        stage.converge();
        stage.get(stage.owner(0)).mustReturn("only copy");
    }

    /** Two clients' writes are merged in one hint, and both are delivered. */
    static void hintsMerge(ScenarioFixture stage) throws IOException {
        stage.cutOffForLong(stage.fallback(0), stage.fallback(1));
        stage.put(stage.fallback(0), "one").must();
        stage.put(stage.fallback(1), "other").must();
        stage.converge();
        stage.get(stage.owner(0)).mustReturn("one", "other");
    }

    /**
     * A fallback holds the only copy of a write, for all owners. A concurrent write is then added to that hint for two
     * of them. The third owner must still receive the first write.
     */
    static void aMergedHintReachesEveryOwner(ScenarioFixture stage) throws IOException {
        stage.cutOffForLong(stage.fallback(0));
        stage.put(stage.fallback(0), "only here").w(1).must();
        stage.kill(stage.owner(1));
        stage.kill(stage.owner(2));
        stage.run(30);
        stage.reconnect();
        // Write before the fallback delivers: it first waits a second to confirm that the owner stays up.
        stage.eventually(
                "both nodes consider each other alive",
                Duration.ofMinutes(2),
                () -> stage.considersAlive(stage.fallback(0), stage.owner(0))
                        && stage.considersAlive(stage.owner(0), stage.fallback(0)));
        stage.put(stage.owner(0), "second").w(1).must();
        stage.eventually(
                "the live owner receives both writes",
                Duration.ofMinutes(2),
                () -> stage.values(stage.owner(0)).equals(List.of("only here", "second")));
        stage.converge();
    }

    /** A fallback loses power after acknowledging a hint. */
    static void aHintSurvivesAPowerCut(ScenarioFixture stage) throws IOException {
        stage.cutOffForLong(stage.fallback(0), stage.fallback(1));
        stage.put(stage.fallback(0), "kept").must();
        stage.kill(stage.fallback(0));
        stage.kill(stage.fallback(1));
        stage.converge();
        stage.get(stage.owner(0)).mustReturn("kept");
    }

    /** A fallback coordinates further writes of a key after delivering its earlier hint for that key. */
    static void aFallbackCoordinatesAgainAfterDelivery(ScenarioFixture stage) throws IOException {
        stage.cutOffForLong(stage.fallback(0), stage.fallback(1));
        CausalContext context = stage.put(stage.fallback(0), "v1").must().context();
        stage.converge();
        stage.cutOffForLong(stage.fallback(0), stage.fallback(1));
        stage.put(stage.fallback(0), "v2").context(context).must();
        stage.put(stage.fallback(0), "v3").must();
        stage.converge();
        stage.get(stage.owner(0)).mustReturn("v2", "v3");
    }

    /** A hint's target owner repeatedly crashes during delivery. */
    static void aFlappingOwnerGetsItsHints(ScenarioFixture stage) throws IOException {
        stage.kill(stage.owner(2));
        stage.run(20);
        CausalContext context = null;
        for (int i = 0; i < 5; i++) {
            context = stage.put(stage.owner(0), "v" + i)
                    .context(context)
                    .w(3)
                    .must()
                    .context();
        }
        for (int flap = 0; flap < 4; flap++) {
            stage.start(stage.owner(2));
            stage.cluster().run(Duration.ofMillis(700L + 400L * flap));
            stage.machine(stage.owner(2))
                    .kill(Crash.arbitrary(stage.cluster().simulation().fork("flap" + flap)));
            stage.run(5);
        }
        stage.heal();
        stage.eventually(
                "the hints arrive",
                Duration.ofMinutes(2),
                () -> stage.values(stage.owner(2)).contains("v4"));
        stage.check(
                Objects.requireNonNull(stage.record(stage.owner(2))).siblings().size() == 1,
                "an overwritten version came back: %s",
                stage.values(stage.owner(2)));
    }
}
