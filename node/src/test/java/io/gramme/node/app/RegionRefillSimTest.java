package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.ring.plan.Edit;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A region that has lost the owners of a partition gets their data from the other regions. Node 0 is in eu. */
@Tag("full")
class RegionRefillSimTest {
    private static final Duration DETECTION_WAIT = Duration.ofSeconds(40);
    private static final List<String> KEYS =
            IntStream.range(0, 12).mapToObj(i -> "k" + i).toList();

    private RegionPurgeFixture purgeFixture;
    private RegionFixture fixture;
    private RegionReplicas replicas;

    private void bootstrap(String layout, int n) {
        purgeFixture = new RegionPurgeFixture(
                layout, "replication.partitions", "4", "replication.n", Integer.toString(n), "repair.interval", "10h");
        fixture = purgeFixture.regionFixture;
        replicas = new RegionReplicas(fixture);
        replicas.awaitAllCaughtUp();
    }

    private void putEverywhere() {
        KEYS.forEach(key -> purgeFixture.put(0, key + "?regions=each", "v"));
    }

    /** Stores the keys as if only these owners had acknowledged them. */
    private void storeOnlyOn(int... nodes) {
        IntStream.of(nodes)
                .forEach(
                        node -> KEYS.forEach(key -> replicas.storeOnlyOn(node, key, RegionReplicas.unrelayedRecord())));
    }

    /** Starts a successor for each node, kills the nodes, and returns the edits that replace them. */
    private Edit[] killWithReplacements(int... nodes) {
        Edit[] edits = IntStream.of(nodes)
                .mapToObj(node -> new Edit.Replace(
                        fixture.ringIndex(node), fixture.joiningNode(fixture.startNode(fixture.spec(node).region))))
                .toArray(Edit[]::new);
        IntStream.of(nodes).forEach(fixture.nodes::kill);
        fixture.run(DETECTION_WAIT);
        return edits;
    }

    private void recover(int node, String body) {
        RegionPurgeFixture.assertSuccess(new PlanCalls(fixture, node).post("recover", body));
    }

    private int partitionsDue(String from, String to) {
        return fixture.node(0)
                .regionStatus()
                .lag(replicas.regionId(from), replicas.regionId(to))
                .partitionsDue();
    }

    private String health(int node) {
        return new PlanCalls(fixture, node).clusterStatus().toString();
    }

    /** Reads all the time, because the region must never report a key as absent. */
    private void awaitAllKeys(int node) {
        Set<String> unserved = new TreeSet<>(KEYS);
        for (int round = 0; !unserved.isEmpty(); round++) {
            assertThat(round).as("%s are served: %s", unserved, health(node)).isLessThan(600);
            for (String key : List.copyOf(unserved)) {
                int status = purgeFixture.get(node, key).status();
                assertThat(status).as(key).isIn(200, 503, 504);
                if (status == 200) {
                    unserved.remove(key);
                }
            }
            fixture.run(Duration.ofMillis(100));
        }
    }

    private void assertRejectsReads(int node) {
        assertThat(purgeFixture.get(node, "k0").status()).isEqualTo(503);
        assertThat(fixture.http
                        .data(node)
                        .request("PUT", "/v1/kv/b/k0", Map.of("If-None-Match", "*"), new byte[1])
                        .status())
                .isEqualTo(503);
    }

    @Test
    void replacedOwnersServeNothingAndCountInTheLagUntilTheyAreRefilled() {
        bootstrap("eu:3,us:3", 3);
        putEverywhere();
        fixture.commit(0, killWithReplacements(3, 4, 5));
        IntStream.of(fixture.nodesIn("eu")).forEach(fixture.nodes::stallBackground);

        recover(0, "{'lost':['n4','n5','n6']}");
        fixture.run(Duration.ofSeconds(20));
        assertRejectsReads(6);
        IntStream.of(6, 7, 8).forEach(fixture.nodes::kill);
        IntStream.of(6, 7, 8).forEach(fixture.http::startWithoutWaiting);
        fixture.run(Duration.ofSeconds(20));

        assertRejectsReads(6);
        assertThat(partitionsDue("eu", "us")).isEqualTo(4);
        assertThat(replicas.lag(0, "us").millis()).isGreaterThan(30_000);
        assertThat(fixture.node(0).regionStatus().missingSinceMillis(replicas.regionId("eu")))
                .isEmpty();
        assertThat(health(0)).contains("region-refilling");

        IntStream.of(fixture.nodesIn("eu")).forEach(fixture.nodes::resumeBackground);
        awaitAllKeys(6);
        purgeFixture.runUntil("us has caught up", () -> partitionsDue("eu", "us") == 0);
        assertThat(health(0)).doesNotContain("region-refilling");
    }

    @Test
    void refillsTheOnlyOwnerWithSeveralPagesAndThePurgeLedger() {
        bootstrap("eu:2,us:2", 1);
        KEYS.forEach(key -> purgeFixture.put(0, key + "?regions=each", "v".repeat(400_000)));
        String purgedKey = IntStream.range(0, 99)
                .mapToObj(i -> "p" + i)
                .filter(key -> replicas.owners("us", key)[0] == 3)
                .findFirst()
                .orElseThrow();
        purgeFixture.put(0, purgedKey, "v");
        purgeFixture.delete(0, purgedKey);
        purgeFixture.runUntil(
                "the key is purged",
                () -> purgeFixture.nodesWithLedgerEntry(purgedKey, 0, 1, 3).size() == 2);
        fixture.commit(0, killWithReplacements(3));

        recover(0, "{'lost':['n4']}");

        awaitAllKeys(2);
        assertThat(purgeFixture.nodesWithLedgerEntry(purgedKey, 4)).containsExactly(4);
    }

    @Test
    void refillsWritesThatTheSurvivingOwnerAndOneRemoteOwnerMissed() {
        bootstrap("eu:3,us:3", 3);
        Edit[] edits = killWithReplacements(4, 5);
        storeOnlyOn(1, 2);

        fixture.commit(0, edits);

        awaitAllKeys(3);
    }

    @Test
    void refillsTheSurvivorOfAShrinkingReplicaSet() {
        bootstrap("eu:3,us:3", 3);
        IntStream.of(4, 5).forEach(fixture.nodes::kill);
        fixture.run(DETECTION_WAIT);
        storeOnlyOn(0, 1);

        fixture.commit(
                0,
                new Edit.Leave(fixture.ringIndex(4)),
                new Edit.Leave(fixture.ringIndex(5)),
                new Edit.SetReplicas(replicas.regionId("us"), 1));

        awaitAllKeys(3);
    }

    @Test
    void waitsForAnUnreachableRegionUntilItIsDropped() {
        bootstrap("eu:5,us:1", 1);
        putEverywhere();
        int lost = replicas.owners("eu", "k0")[0];
        int survivor = (lost + 1) % 5;
        fixture.commit(survivor, killWithReplacements(lost));
        fixture.nodes.kill(5);
        recover(survivor, "{'lost':['n" + (lost + 1) + "']}");
        fixture.run(DETECTION_WAIT);
        assertRejectsReads(survivor);
        assertThat(health(survivor))
                .contains("region-refilling", "waits for n6", "gramme plan region remove us --lost");

        fixture.commit(survivor, new Edit.RemoveRegion(replicas.regionId("us"), true));

        fixture.http.await(
                "the partition starts empty",
                () -> purgeFixture.get(survivor, "k0").status(),
                status -> status == 404);
    }

    @Test
    void advisesARecoveryIfALostRegionAndDeadVotersElsewhereLeaveNoMajority() {
        bootstrap("eu:3,us:2", 3);
        IntStream.of(2, 3, 4).forEach(fixture.nodes::kill);
        fixture.run(DETECTION_WAIT);

        assertThat(health(0))
                .contains("gramme cluster recover --lost-region us")
                .doesNotContain("plan region remove");
        recover(0, "{'lostRegion':'us'}");
    }

    @Test
    void aPartitionThatEveryRegionLostStartsEmpty() {
        bootstrap("eu:2,us:2", 1);
        putEverywhere();
        int euOwner = replicas.owners("eu", "k0")[0];
        int usOwner = replicas.owners("us", "k0")[0];
        int survivor = 1 - euOwner;
        Edit[] edits = killWithReplacements(euOwner, usOwner);

        recover(survivor, "{'lost':['n" + (euOwner + 1) + "','n" + (usOwner + 1) + "']}");
        fixture.run(Duration.ofSeconds(5));
        Stream.of(edits).forEach(edit -> fixture.commit(survivor, edit));

        fixture.awaitBalanced();
        assertThat(purgeFixture.get(4, "k0").status()).isEqualTo(404);
        assertThat(purgeFixture.get(5, "k0").status()).isEqualTo(404);
    }

    @Test
    void restoredOwnersAreRefilledIfTheTrustedOneMayHaveMissedWrites() throws Exception {
        bootstrap("eu:3,us:3", 3);
        Map<Integer, SimFiles> backups = new TreeMap<>(Map.of(4, fixture.nodes.backUp(4), 5, fixture.nodes.backUp(5)));
        backups.keySet().forEach(fixture.nodes::kill);
        storeOnlyOn(0, 1);

        backups.forEach(fixture.nodes::replaceDisk);
        backups.keySet().forEach(fixture.http::startWithoutWaiting);

        awaitAllKeys(3);
    }

    @Test
    void restoredOwnersAwaitTheirRefillEvenIfTheyBeginANewTerm() throws Exception {
        bootstrap("eu:3,us:3,za:1", 3);
        Map<Integer, SimFiles> backups = new TreeMap<>();
        for (int node = 0; node < 6; node++) {
            if (fixture.ring(0).voters().contains(fixture.ringIndex(node))) {
                backups.put(node, fixture.nodes.backUp(node));
            }
        }
        backups.keySet().forEach(fixture.nodes::kill);
        storeOnlyOn(6);

        backups.forEach(fixture.nodes::replaceDisk);
        backups.keySet().forEach(fixture.http::startWithoutWaiting);
        fixture.run(Duration.ofSeconds(1));

        awaitAllKeys(0);
        fixture.runUntil("a new term", () -> fixture.ring(6).epoch().term() == 2);
    }

    @Test
    void aDamagedSoleOwnerReportsNoKeyAsAbsentBeforeItsRefillEvenAfterARestart() {
        bootstrap("eu:2,us:1", 1);
        KEYS.forEach(key -> replicas.storeOnlyOn(replicas.owners("eu", key)[0], key, RegionReplicas.unrelayedRecord()));
        fixture.cut("us");

        reportLogDamage(2);
        assertThat(purgeFixture.get(2, "k0").status()).isEqualTo(503);
        fixture.nodes.kill(2);
        fixture.http.startWithoutWaiting(2);
        fixture.run(DETECTION_WAIT);
        assertThat(purgeFixture.get(2, "k0").status()).isEqualTo(503);

        assertThat(health(2)).contains("n3 has restored or damaged partitions");
        assertThat(fixture.http.admin(2).get("/health/cluster").status()).isEqualTo(503);

        fixture.heal();
        awaitAllKeys(2);
        fixture.http.await("n3 is trusted", () -> health(0), text -> !text.contains("untrusted"));
    }

    @Test
    void damagedSoleOwnersRefillEachOther() {
        bootstrap("eu:1,us:1", 1);
        storeOnlyOn(0);
        fixture.cut("us");
        reportLogDamage(0);
        reportLogDamage(1);

        fixture.heal();

        awaitAllKeys(1);
        replicas.awaitAllCaughtUp();
        assertThat(purgeFixture.get(0, "absent").status()).isEqualTo(404);
    }

    @Test
    void aDamagedSoleOwnerAndARestoredOneDoNotWaitForEachOther() throws Exception {
        bootstrap("eu:1,us:1", 1);
        SimFiles backup = fixture.nodes.backUp(1);
        putEverywhere();
        fixture.nodes.kill(1);
        reportLogDamage(0);

        fixture.nodes.replaceDisk(1, backup);
        fixture.http.startWithoutWaiting(1);
        fixture.run(Duration.ofSeconds(1));

        awaitAllKeys(1);
    }

    private void reportLogDamage(int node) {
        fixture.node(node).control().execute(fixture.node(node).shards.trust()::onLogDamage);
        fixture.run(Duration.ofSeconds(5));
    }

    @Test
    void aRestartInAnotherRegionMakesPartitionsDueBecauseItMayHaveLostUnsyncedWrites() {
        bootstrap("eu:1,us:1", 1);
        fixture.nodes.kill(1);
        storeOnlyOn(0);

        fixture.http.startNodes(1);
        replicas.awaitAllCaughtUp();

        assertThat(KEYS).allMatch(key -> replicas.countStoring(key, 1) == 1);
    }

    @Test
    void theRemovalOfOneDeadOwnerMakesPartitionsDueBecauseItMayHaveHeldTheOnlyCopy() {
        bootstrap("eu:3,us:3", 3);
        Edit[] edits = killWithReplacements(5);
        storeOnlyOn(0, 1, 2);

        fixture.commit(0, edits);
        replicas.awaitCaughtUp(0, 1, 2);

        assertThat(KEYS).allMatch(key -> replicas.countStoring(key, 3, 4) == 2);
    }
}
