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
    /** The {@code hints.maxAge} for {@link #soleCopyIsNeverDropped}. */
    static final int MAX_AGE_SECONDS = 300;

    private HandoffScenarios() {}

    /** A write coordinated by a fallback is handed off unchanged, not coordinated a second time. */
    static void handoffDoesNotCoordinateAgain(ScenarioFixture fixture) throws IOException {
        fixture.cutOffUntilDead(fixture.fallback(0), fixture.fallback(1));
        Dot dot = fixture.put(fixture.fallback(0), "once").mustSucceed().dot();
        KeyRecord converged = fixture.converge();
        fixture.check(
                converged.siblings().size() == 1,
                "%d siblings of one write",
                converged.siblings().size());
        fixture.check(converged.siblings().get(0).dot().equals(dot), "written as %s, found as %s", dot, converged);
    }

    /** A hint written before a delete arrives after it. */
    static void hintOlderThanDelete(ScenarioFixture fixture) throws IOException {
        fixture.cutOffUntilDead(fixture.owner(2));
        CausalContext context =
                fixture.put(fixture.owner(0), "old").w(3).mustSucceed().context();
        // Kill the fallback that holds the hint before the owner returns.
        fixture.kill(fixture.fallback(0));
        fixture.kill(fixture.fallback(1));
        fixture.reconnect();
        fixture.runSeconds(20);
        fixture.delete(fixture.owner(0)).context(context).w(3).mustSucceed();
        fixture.converge();
        fixture.get(fixture.owner(2)).mustReturn();
    }

    /** The only copy of a write is a hint that has exceeded the maximum age. */
    static void soleCopyIsNeverDropped(ScenarioFixture fixture) throws IOException {
        fixture.cutOffUntilDead(fixture.fallback(0));
        fixture.put(fixture.fallback(0), "only copy").w(1).mustSucceed();
        fixture.runSeconds(3 * MAX_AGE_SECONDS);
        fixture.converge();
        fixture.get(fixture.owner(0)).mustReturn("only copy");
    }

    /** Two clients' writes are merged in one hint, and both are delivered. */
    static void hintsMerge(ScenarioFixture fixture) throws IOException {
        fixture.cutOffUntilDead(fixture.fallback(0), fixture.fallback(1));
        fixture.put(fixture.fallback(0), "one").mustSucceed();
        fixture.put(fixture.fallback(1), "other").mustSucceed();
        fixture.converge();
        fixture.get(fixture.owner(0)).mustReturn("one", "other");
    }

    /**
     * A fallback holds the only copy of a write, for all owners. A concurrent write is then added to that hint for two
     * of them. The third owner must still receive the first write.
     */
    static void mergedHintReachesEveryOwner(ScenarioFixture fixture) throws IOException {
        fixture.cutOffUntilDead(fixture.fallback(0));
        fixture.put(fixture.fallback(0), "only here").w(1).mustSucceed();
        fixture.kill(fixture.owner(1));
        fixture.kill(fixture.owner(2));
        fixture.runSeconds(30);
        fixture.reconnect();
        // Write before the fallback delivers: it first waits a second to confirm that the owner stays up.
        fixture.eventually(
                "both nodes consider each other alive",
                Duration.ofMinutes(2),
                () -> fixture.considersAlive(fixture.fallback(0), fixture.owner(0))
                        && fixture.considersAlive(fixture.owner(0), fixture.fallback(0)));
        fixture.put(fixture.owner(0), "second").w(1).mustSucceed();
        fixture.eventually(
                "the live owner receives both writes",
                Duration.ofMinutes(2),
                () -> fixture.values(fixture.owner(0)).equals(List.of("only here", "second")));
        fixture.converge();
    }

    /** A fallback loses power after acknowledging a hint. */
    static void hintSurvivesPowerLoss(ScenarioFixture fixture) throws IOException {
        fixture.cutOffUntilDead(fixture.fallback(0), fixture.fallback(1));
        fixture.put(fixture.fallback(0), "kept").mustSucceed();
        fixture.kill(fixture.fallback(0));
        fixture.kill(fixture.fallback(1));
        fixture.converge();
        fixture.get(fixture.owner(0)).mustReturn("kept");
    }

    /** A fallback coordinates further writes of a key after delivering its earlier hint for that key. */
    static void fallbackCoordinatesAgainAfterDelivery(ScenarioFixture fixture) throws IOException {
        fixture.cutOffUntilDead(fixture.fallback(0), fixture.fallback(1));
        CausalContext context =
                fixture.put(fixture.fallback(0), "v1").mustSucceed().context();
        fixture.converge();
        fixture.cutOffUntilDead(fixture.fallback(0), fixture.fallback(1));
        fixture.put(fixture.fallback(0), "v2").context(context).mustSucceed();
        fixture.put(fixture.fallback(0), "v3").mustSucceed();
        fixture.converge();
        fixture.get(fixture.owner(0)).mustReturn("v2", "v3");
    }

    /** A hint's target owner repeatedly crashes during delivery. */
    static void flappingOwnerReceivesHints(ScenarioFixture fixture) throws IOException {
        fixture.kill(fixture.owner(2));
        fixture.runSeconds(20);
        CausalContext context = null;
        for (int i = 0; i < 5; i++) {
            context = fixture.put(fixture.owner(0), "v" + i)
                    .context(context)
                    .w(3)
                    .mustSucceed()
                    .context();
        }
        for (int flap = 0; flap < 4; flap++) {
            fixture.start(fixture.owner(2));
            fixture.cluster().run(Duration.ofMillis(700L + 400L * flap));
            fixture.machine(fixture.owner(2))
                    .kill(Crash.arbitrary(fixture.cluster().simulation().fork("flap" + flap)));
            fixture.runSeconds(5);
        }
        fixture.heal();
        fixture.eventually(
                "the hints arrive",
                Duration.ofMinutes(2),
                () -> fixture.values(fixture.owner(2)).contains("v4"));
        fixture.check(
                Objects.requireNonNull(fixture.record(fixture.owner(2)))
                                .siblings()
                                .size()
                        == 1,
                "an overwritten version came back: %s",
                fixture.values(fixture.owner(2)));
    }
}
