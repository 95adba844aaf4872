package io.gramme.chaos.named;

import io.gramme.chaos.cluster.Call;
import io.gramme.chaos.sim.DiskSpeed;
import io.gramme.node.replication.coordinator.AchievedQuorum;
import io.gramme.node.replication.coordinator.ReadResult;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.node.replication.coordinator.WriteResult.Written;
import io.gramme.node.store.causality.CausalContext;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** Scenarios that check which responses count towards R and W. */
final class QuorumScenarios {
    /** Large enough that a replica returns a digest instead of the value. */
    private static final String LARGE_VALUE = "x".repeat(5_000);

    private QuorumScenarios() {}

    /** Two empty fallbacks that cannot reach any owner must not report not-found. */
    static void emptyFallbackDoesNotCount(ScenarioFixture fixture) throws IOException {
        fixture.put(fixture.owner(0), "there").w(3).mustSucceed();
        fixture.cutOffUntilDead(fixture.fallback(0), fixture.fallback(1));
        fixture.get(fixture.fallback(0)).mustFail();
        fixture.get(fixture.fallback(0)).r(1).mustFail();
        fixture.converge();
    }

    /** A fallback that holds a hint counts for the hint's owner. */
    static void hintCountsTowardsQuorum(ScenarioFixture fixture) throws IOException {
        fixture.cutOffUntilDead(fixture.fallback(0), fixture.fallback(1));
        Written written = fixture.put(fixture.fallback(0), "kept").mustSucceed();
        AchievedQuorum achieved = written.achievedQuorum();
        fixture.check(
                achieved.owners() == 0 && achieved.hinted() == 2, "expected two fallbacks to store it: %s", achieved);
        fixture.get(fixture.fallback(1)).mustReturn("kept");
        RequestFailure failure =
                fixture.put(fixture.fallback(0), "primaries").pw(1).mustFail();
        fixture.check(
                failure.reason() == RequestFailure.Reason.PRIMARIES_UNAVAILABLE,
                "expected primaries-unavailable: %s",
                failure);
        fixture.converge();
        fixture.check(
                fixture.get(fixture.owner(0)).mustSucceed().values().contains("kept"),
                "the write stored by two fallbacks is lost");
    }

    /** A fallback for three owners counts as one node. */
    static void nodeCountsOnce(ScenarioFixture fixture) throws IOException {
        fixture.cutOffUntilDead(fixture.fallback(0));
        fixture.put(fixture.fallback(0), "alone").mustFail();
        fixture.put(fixture.fallback(0), "one").w(1).mustSucceed();
        fixture.get(fixture.fallback(0)).mustFail();
        List<String> values =
                fixture.get(fixture.fallback(0)).r(1).mustSucceed().values();
        fixture.check(values.contains("one"), "the fallback's hint did not count towards R: %s", values);
        fixture.converge();
        fixture.check(
                fixture.get(fixture.owner(0)).mustSucceed().values().contains("one"),
                "the write stored by one fallback is lost");
    }

    /** An owner and its fallback share one slot, so only the missing owner's fallback can complete W=3. */
    static void ownerAndFallbackShareSlot(ScenarioFixture fixture) throws IOException {
        fixture.cutOffUntilDead(fixture.owner(2), fixture.fallback(1));
        // The second owner is slow enough to trigger a fallback, but still responds.
        fixture.machine(fixture.owner(1)).disk(new DiskSpeed(Duration.ofMillis(600), 1));
        Call<WriteResult> call = fixture.put(fixture.owner(0), "three").w(3).send();
        WriteResult result = fixture.cluster().await(call);
        if (result instanceof Written written) {
            AchievedQuorum achieved = written.achievedQuorum();
            fixture.check(achieved.replies() >= 3, "W=3 with %s", achieved);
            int thirdOwnerIndex = fixture.cluster()
                    .node(fixture.owner(2))
                    .node()
                    .views(0)
                    .current()
                    .selfIndex();
            boolean hasHint = fixture.cluster().node(fixture.fallback(0)).node().hints(0).stream()
                    .anyMatch(target -> target.node() == thirdOwnerIndex);
            fixture.check(hasHint, "two owners and a fallback for one of them satisfied W=3: %s", result);
        }
        fixture.converge();
    }

    /** With three nodes there is no fallback. A hint on the coordinator does not count in addition to its copy. */
    static void localHintDoesNotCountTwice(ScenarioFixture fixture) throws IOException {
        fixture.cutOffUntilDead(fixture.owner(0));
        fixture.put(fixture.owner(0), "alone").mustFail();
        AchievedQuorum achieved =
                fixture.put(fixture.owner(0), "one").w(1).mustSucceed().achievedQuorum();
        fixture.check(
                achieved.replies() == 1 && achieved.hinted() == 0, "an isolated coordinator reported %s", achieved);
        fixture.converge();
        fixture.check(fixture.values(fixture.owner(1)).contains("one"), "the hint was not delivered");
    }

    /** A digest that matches no received record does not count towards R until its record is fetched. */
    static void unknownDigestIsFetched(ScenarioFixture fixture) throws IOException {
        CausalContext old = fixture.put(fixture.owner(0), LARGE_VALUE + "old")
                .w(3)
                .mustSucceed()
                .context();
        fixture.cutOffUntilDead(fixture.owner(0), fixture.fallback(0), fixture.fallback(1));
        fixture.put(fixture.owner(1), LARGE_VALUE + "new").context(old).pw(2).mustSucceed();
        fixture.kill(fixture.owner(2));
        fixture.reconnect();
        fixture.eventually(
                "both nodes consider each other alive",
                Duration.ofMinutes(2),
                () -> fixture.considersAlive(fixture.owner(0), fixture.owner(1))
                        && fixture.considersAlive(fixture.owner(1), fixture.owner(0)));
        // A connection from before the partition may not have failed yet.
        ReadResult result = fixture.get(fixture.owner(0)).pr(2).execute();
        for (int attempt = 0; attempt < 100 && result instanceof RequestFailure; attempt++) {
            fixture.cluster().run(Duration.ofMillis(200));
            result = fixture.get(fixture.owner(0)).pr(2).execute();
        }
        fixture.check(
                result instanceof ReadResult.Found found
                        && ScenarioFixture.sortedValues(found.view().siblings()).equals(List.of(LARGE_VALUE + "new")),
                "not the new value: %s",
                result);
        fixture.converge();
    }

    /** After a consistent read, R owners durably hold its result, so no later quorum read returns older data. */
    static void consistentReadIsWrittenBack(ScenarioFixture fixture) throws IOException {
        CausalContext old =
                fixture.put(fixture.owner(0), "old").w(3).mustSucceed().context();
        // The third owner is paused, and the first is partitioned only for the duration of its write.
        fixture.machine(fixture.owner(2)).pause();
        fixture.cutOff(fixture.owner(0));
        fixture.put(fixture.owner(0), "new").context(old).w(1).mustSucceed();
        fixture.reconnect();
        fixture.check(
                fixture.values(fixture.owner(1)).contains("old"), "the second owner already received the new value");
        fixture.machine(fixture.owner(1)).disk(new DiskSpeed(Duration.ofMillis(300), 1));
        Get.Result first = fixture.get(fixture.owner(1)).r(2).consistent().mustSucceed();
        fixture.kill(fixture.owner(0));
        fixture.kill(fixture.owner(1));
        fixture.machine(fixture.owner(1)).disk(DiskSpeed.FAST);
        fixture.machine(fixture.owner(2)).resume();
        fixture.start(fixture.owner(1));
        fixture.eventually(
                "the second owner is serving",
                Duration.ofMinutes(1),
                () -> fixture.cluster().node(fixture.owner(1)).isServing());
        Get.Result later = fixture.get(fixture.owner(1)).r(2).mustSucceed();
        fixture.check(later.values().equals(first.values()), "first %s, then %s", first.values(), later.values());
        fixture.converge();
    }

    /** A read after the client's own write returns that write or fails as stale. */
    static void readAfterOwnWrite(ScenarioFixture fixture) throws IOException {
        CausalContext old =
                fixture.put(fixture.owner(0), "old").w(3).mustSucceed().context();
        fixture.cutOffUntilDead(fixture.owner(0), fixture.owner(1), fixture.fallback(0));
        CausalContext writeContext =
                fixture.put(fixture.owner(0), "new").context(old).mustSucceed().context();
        RequestFailure failure =
                fixture.get(fixture.owner(2)).r(1).after(writeContext).mustFail();
        fixture.check(failure.reason() == RequestFailure.Reason.STALE, "not stale, but %s", failure);
        fixture.get(fixture.owner(2)).r(1).mustReturn("old");
        fixture.reconnect();
        fixture.runSeconds(20);
        fixture.get(fixture.owner(2)).r(1).after(writeContext).mustReturn("new");
        fixture.converge();
    }

    /** An owner's not-found counts towards R. */
    static void ownerNotFoundCountsTowardsR(ScenarioFixture fixture) throws IOException {
        fixture.kill(fixture.owner(2));
        fixture.get(fixture.owner(0)).r(2).mustReturn();
        fixture.start(fixture.owner(2));
    }
}
