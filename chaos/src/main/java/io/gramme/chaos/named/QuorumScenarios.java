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
    private static final String LARGE = "x".repeat(5_000);

    private QuorumScenarios() {}

    /** Two empty fallbacks that cannot reach any owner must not report not-found. */
    static void anEmptyFallbackIsNoVote(ScenarioFixture stage) throws IOException {
        stage.put(stage.owner(0), "there").w(3).must();
        stage.cutOffForLong(stage.fallback(0), stage.fallback(1));
        stage.get(stage.fallback(0)).mustFail();
        stage.get(stage.fallback(0)).r(1).mustFail();
        stage.converge();
    }

    /** A fallback that holds a hint counts for the hint's owner. */
    static void aHintIsAVote(ScenarioFixture stage) throws IOException {
        stage.cutOffForLong(stage.fallback(0), stage.fallback(1));
        Written written = stage.put(stage.fallback(0), "kept").must();
        AchievedQuorum achieved = written.achieved();
        stage.check(
                achieved.owners() == 0 && achieved.hinted() == 2, "expected two fallbacks to store it: %s", achieved);
        stage.get(stage.fallback(1)).mustReturn("kept");
        RequestFailure failure = stage.put(stage.fallback(0), "primaries").pw(1).mustFail();
        stage.check(
                failure.reason() == RequestFailure.Reason.PRIMARIES_UNAVAILABLE,
                "expected primaries-unavailable: %s",
                failure);
        stage.converge();
        stage.check(
                stage.get(stage.owner(0)).must().values().contains("kept"),
                "the write stored by two fallbacks is lost");
    }

    /** A fallback for three owners counts as one node. */
    static void aNodeCountsOnce(ScenarioFixture stage) throws IOException {
        stage.cutOffForLong(stage.fallback(0));
        stage.put(stage.fallback(0), "alone").mustFail();
        stage.put(stage.fallback(0), "one").w(1).must();
        stage.get(stage.fallback(0)).mustFail();
        List<String> kept = stage.get(stage.fallback(0)).r(1).must().values();
        stage.check(kept.contains("one"), "the fallback's hint did not count towards R: %s", kept);
        stage.converge();
        stage.check(
                stage.get(stage.owner(0)).must().values().contains("one"), "the write stored by one fallback is lost");
    }

    /** An owner and its fallback share one slot, so only the missing owner's fallback can complete W=3. */
    static void anOwnerAndItsFallbackAreOneSlot(ScenarioFixture stage) throws IOException {
        stage.cutOffForLong(stage.owner(2), stage.fallback(1));
        // The second owner is slow enough to trigger a fallback, but still responds.
        stage.machine(stage.owner(1)).disk(new DiskSpeed(Duration.ofMillis(600), 1));
        Call<WriteResult> call = stage.put(stage.owner(0), "three").w(3).send();
        WriteResult result = stage.cluster().await(call);
        if (result instanceof Written written) {
            AchievedQuorum achieved = written.achieved();
            stage.check(achieved.replies() >= 3, "W=3 with %s", achieved);
            int third = stage.cluster()
                    .node(stage.owner(2))
                    .node()
                    .views(0)
                    .current()
                    .selfIndex();
            boolean kept = stage.cluster().node(stage.fallback(0)).node().hints(0).stream()
                    .anyMatch(target -> target.node() == third);
            stage.check(kept, "two owners and a fallback for one of them satisfied W=3: %s", result);
        }
        stage.converge();
    }

    /** With three nodes there is no fallback. A hint on the coordinator does not count in addition to its copy. */
    static void aLocalHintIsNoExtraVote(ScenarioFixture stage) throws IOException {
        stage.cutOffForLong(stage.owner(0));
        stage.put(stage.owner(0), "alone").mustFail();
        AchievedQuorum achieved = stage.put(stage.owner(0), "one").w(1).must().achieved();
        stage.check(achieved.replies() == 1 && achieved.hinted() == 0, "an isolated coordinator reported %s", achieved);
        stage.converge();
        stage.check(stage.values(stage.owner(1)).contains("one"), "the hint was not delivered");
    }

    /** A digest that matches no received record does not count towards R until its record is fetched. */
    static void anUnknownDigestIsFetched(ScenarioFixture stage) throws IOException {
        CausalContext old = stage.put(stage.owner(0), LARGE + "old").w(3).must().context();
        stage.cutOffForLong(stage.owner(0), stage.fallback(0), stage.fallback(1));
        stage.put(stage.owner(1), LARGE + "new").context(old).pw(2).must();
        stage.kill(stage.owner(2));
        stage.reconnect();
        stage.eventually(
                "both nodes consider each other alive",
                Duration.ofMinutes(2),
                () -> stage.considersAlive(stage.owner(0), stage.owner(1))
                        && stage.considersAlive(stage.owner(1), stage.owner(0)));
        // A connection from before the partition may not have failed yet.
        ReadResult result = stage.get(stage.owner(0)).pr(2).execute();
        for (int attempt = 0; attempt < 100 && result instanceof RequestFailure; attempt++) {
            stage.cluster().run(Duration.ofMillis(200));
            result = stage.get(stage.owner(0)).pr(2).execute();
        }
        stage.check(
                result instanceof ReadResult.Found found
                        && ScenarioFixture.texts(found.view().siblings()).equals(List.of(LARGE + "new")),
                "not the new value: %s",
                result);
        stage.converge();
    }

    /** After a consistent read, R owners durably hold its result, so no later quorum read returns older data. */
    static void aConsistentReadIsWrittenBack(ScenarioFixture stage) throws IOException {
        CausalContext old = stage.put(stage.owner(0), "old").w(3).must().context();
        // The third owner is paused, and the first is partitioned only for the duration of its write.
        stage.machine(stage.owner(2)).pause();
        stage.cutOff(stage.owner(0));
        stage.put(stage.owner(0), "new").context(old).w(1).must();
        stage.reconnect();
        stage.check(stage.values(stage.owner(1)).contains("old"), "the second owner already received the new value");
        stage.machine(stage.owner(1)).disk(new DiskSpeed(Duration.ofMillis(300), 1));
        Get.Seen seen = stage.get(stage.owner(1)).r(2).consistent().must();
        stage.kill(stage.owner(0));
        stage.kill(stage.owner(1));
        stage.machine(stage.owner(1)).disk(DiskSpeed.FAST);
        stage.machine(stage.owner(2)).resume();
        stage.start(stage.owner(1));
        stage.eventually(
                "the second owner is serving",
                Duration.ofMinutes(1),
                () -> stage.cluster().node(stage.owner(1)).serves());
        Get.Seen later = stage.get(stage.owner(1)).r(2).must();
        stage.check(later.values().equals(seen.values()), "first %s, then %s", seen.values(), later.values());
        stage.converge();
    }

    /** A read after the client's own write returns that write or fails as stale. */
    static void readAfterASession(ScenarioFixture stage) throws IOException {
        CausalContext old = stage.put(stage.owner(0), "old").w(3).must().context();
        stage.cutOffForLong(stage.owner(0), stage.owner(1), stage.fallback(0));
        CausalContext mine =
                stage.put(stage.owner(0), "new").context(old).must().context();
        RequestFailure failure = stage.get(stage.owner(2)).r(1).after(mine).mustFail();
        stage.check(failure.reason() == RequestFailure.Reason.STALE, "not stale, but %s", failure);
        stage.get(stage.owner(2)).r(1).mustReturn("old");
        stage.reconnect();
        stage.run(20);
        stage.get(stage.owner(2)).r(1).after(mine).mustReturn("new");
        stage.converge();
    }

    /** An owner's not-found counts towards R. */
    static void anOwnersNotFoundIsAVote(ScenarioFixture stage) throws IOException {
        stage.kill(stage.owner(2));
        stage.get(stage.owner(0)).r(2).mustReturn();
        stage.start(stage.owner(2));
    }
}
