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
import org.junit.jupiter.api.Test;

/** A region that has lost the owners of a partition gets their data from the other regions. Node 0 is in eu. */
class RegionRefillSimTest {
    private static final Duration DETECTION = Duration.ofSeconds(40);
    private static final List<String> KEYS =
            IntStream.range(0, 12).mapToObj(i -> "k" + i).toList();

    private RegionKeys keys;
    private RegionScene scene;
    private RegionReplicas replicas;

    private void bootstrap(String layout, int n) {
        keys = new RegionKeys(
                layout, "replication.partitions", "4", "replication.n", Integer.toString(n), "repair.interval", "10h");
        scene = keys.scene;
        replicas = new RegionReplicas(scene);
        replicas.untilAllCaughtUp();
    }

    private void putEverywhere() {
        KEYS.forEach(key -> keys.put(0, key + "?regions=each", "v"));
    }

    /** Stores the keys as if only these owners had acknowledged them. */
    private void plantOn(int... nodes) {
        IntStream.of(nodes)
                .forEach(node -> KEYS.forEach(key -> replicas.plant(node, key, RegionReplicas.foreignRecord())));
    }

    /** Starts a successor for each node, kills the nodes, and returns the edits that replace them. */
    private Edit[] lose(int... nodes) {
        Edit[] edits = IntStream.of(nodes)
                .mapToObj(node ->
                        new Edit.Replace(scene.ringIndex(node), scene.joining(scene.start(scene.spec(node).region))))
                .toArray(Edit[]::new);
        IntStream.of(nodes).forEach(scene.nodes::kill);
        scene.run(DETECTION);
        return edits;
    }

    private void recover(int by, String body) {
        RegionKeys.succeeds(new PlanCalls(scene, by).post("recover", body));
    }

    private int due(String from, String to) {
        return scene.node(0).regions().lag(replicas.id(from), replicas.id(to)).partitionsDue();
    }

    private String health(int node) {
        return new PlanCalls(scene, node).cluster().toString();
    }

    /** Reads all the time, because the region must at no point deny a key. */
    private void untilServed(int node) {
        Set<String> unserved = new TreeSet<>(KEYS);
        for (int round = 0; !unserved.isEmpty(); round++) {
            assertThat(round).as("%s are served: %s", unserved, health(node)).isLessThan(600);
            for (String key : List.copyOf(unserved)) {
                int status = keys.get(node, key).status();
                assertThat(status).as(key).isIn(200, 503, 504);
                if (status == 200) {
                    unserved.remove(key);
                }
            }
            scene.run(Duration.ofMillis(100));
        }
    }

    private void assertRefusesReads(int node) {
        assertThat(keys.get(node, "k0").status()).isEqualTo(503);
        assertThat(scene.http
                        .data(node)
                        .request("PUT", "/v1/kv/b/k0", Map.of("If-None-Match", "*"), new byte[1])
                        .status())
                .isEqualTo(503);
    }

    @Test
    void replacedOwnersServeNothingAndCountInTheLagUntilTheyAreRefilled() {
        bootstrap("eu:3,us:3", 3);
        putEverywhere();
        scene.commit(0, lose(3, 4, 5));
        IntStream.of(scene.in("eu")).forEach(scene.nodes::stallBackground);

        recover(0, "{'lost':['n4','n5','n6']}");
        scene.run(Duration.ofSeconds(20));
        assertRefusesReads(6);
        IntStream.of(6, 7, 8).forEach(scene.nodes::kill);
        IntStream.of(6, 7, 8).forEach(scene.http::launch);
        scene.run(Duration.ofSeconds(20));

        assertRefusesReads(6);
        assertThat(due("eu", "us")).isEqualTo(4);
        assertThat(replicas.lag(0, "us").millis()).isGreaterThan(30_000);
        assertThat(scene.node(0).regions().missingSinceMillis(replicas.id("eu")))
                .isEmpty();
        assertThat(health(0)).contains("region-refilling");

        IntStream.of(scene.in("eu")).forEach(scene.nodes::resumeBackground);
        untilServed(6);
        keys.until("us has caught up", () -> due("eu", "us") == 0);
        assertThat(health(0)).doesNotContain("region-refilling");
    }

    @Test
    void refillsTheOnlyOwnerWithSeveralPagesAndThePurgeLedger() {
        bootstrap("eu:2,us:2", 1);
        KEYS.forEach(key -> keys.put(0, key + "?regions=each", "v".repeat(400_000)));
        String purged = IntStream.range(0, 99)
                .mapToObj(i -> "p" + i)
                .filter(key -> replicas.owners("us", key)[0] == 3)
                .findFirst()
                .orElseThrow();
        keys.put(0, purged, "v");
        keys.delete(0, purged);
        keys.until("the key is purged", () -> keys.listing(purged, 0, 1, 3).size() == 2);
        scene.commit(0, lose(3));

        recover(0, "{'lost':['n4']}");

        untilServed(2);
        assertThat(keys.listing(purged, 4)).containsExactly(4);
    }

    @Test
    void refillsWritesThatTheSurvivingOwnerAndOneRemoteOwnerMissed() {
        bootstrap("eu:3,us:3", 3);
        Edit[] edits = lose(4, 5);
        plantOn(1, 2);

        scene.commit(0, edits);

        untilServed(3);
    }

    @Test
    void refillsTheSurvivorOfAShrinkingReplicaSet() {
        bootstrap("eu:3,us:3", 3);
        IntStream.of(4, 5).forEach(scene.nodes::kill);
        scene.run(DETECTION);
        plantOn(0, 1);

        scene.commit(
                0,
                new Edit.Leave(scene.ringIndex(4)),
                new Edit.Leave(scene.ringIndex(5)),
                new Edit.Replicas(replicas.id("us"), 1));

        untilServed(3);
    }

    @Test
    void waitsForAnUnreachableRegionUntilItIsDropped() {
        bootstrap("eu:5,us:1", 1);
        putEverywhere();
        int lost = replicas.owners("eu", "k0")[0];
        int survivor = (lost + 1) % 5;
        scene.commit(survivor, lose(lost));
        scene.nodes.kill(5);
        recover(survivor, "{'lost':['n" + (lost + 1) + "']}");
        scene.run(DETECTION);
        assertRefusesReads(survivor);
        assertThat(health(survivor))
                .contains("region-refilling", "waits for n6", "gramme plan region remove us --lost");

        scene.commit(survivor, new Edit.RemoveRegion(replicas.id("us"), true));

        scene.http.await(
                "the partition starts empty", () -> keys.get(survivor, "k0").status(), status -> status == 404);
    }

    @Test
    void advisesARecoveryIfALostRegionAndDeadVotersElsewhereLeaveNoMajority() {
        bootstrap("eu:3,us:2", 3);
        IntStream.of(2, 3, 4).forEach(scene.nodes::kill);
        scene.run(DETECTION);

        assertThat(health(0))
                .contains("gramme cluster recover --lost-region us")
                .doesNotContain("plan region remove");
        recover(0, "{'lostRegion':'us'}");
    }

    @Test
    void aPartitionThatEveryRegionLostStartsEmpty() {
        bootstrap("eu:2,us:2", 1);
        putEverywhere();
        int inEurope = replicas.owners("eu", "k0")[0];
        int inAmerica = replicas.owners("us", "k0")[0];
        int survivor = 1 - inEurope;
        Edit[] edits = lose(inEurope, inAmerica);

        recover(survivor, "{'lost':['n" + (inEurope + 1) + "','n" + (inAmerica + 1) + "']}");
        scene.run(Duration.ofSeconds(5));
        Stream.of(edits).forEach(edit -> scene.commit(survivor, edit));

        scene.untilBalanced();
        assertThat(keys.get(4, "k0").status()).isEqualTo(404);
        assertThat(keys.get(5, "k0").status()).isEqualTo(404);
    }

    @Test
    void restoredOwnersAreRefilledIfTheTrustedOneMayHaveMissedWrites() throws Exception {
        bootstrap("eu:3,us:3", 3);
        Map<Integer, SimFiles> backups = new TreeMap<>(Map.of(4, scene.nodes.backUp(4), 5, scene.nodes.backUp(5)));
        backups.keySet().forEach(scene.nodes::kill);
        plantOn(0, 1);

        backups.forEach(scene.nodes::replaceDisk);
        backups.keySet().forEach(scene.http::launch);

        untilServed(3);
    }

    @Test
    void restoredOwnersAwaitTheirRefillEvenIfTheyBeginANewTerm() throws Exception {
        bootstrap("eu:3,us:3,za:1", 3);
        Map<Integer, SimFiles> backups = new TreeMap<>();
        for (int node = 0; node < 6; node++) {
            if (scene.ring(0).group().contains(scene.ringIndex(node))) {
                backups.put(node, scene.nodes.backUp(node));
            }
        }
        backups.keySet().forEach(scene.nodes::kill);
        plantOn(6);

        backups.forEach(scene.nodes::replaceDisk);
        backups.keySet().forEach(scene.http::launch);
        scene.run(Duration.ofSeconds(1));

        untilServed(0);
        scene.runUntil("a new term", () -> scene.ring(6).epoch().term() == 2);
    }

    @Test
    void aDamagedOnlyOwnerDeniesNoKeyUntilItIsRefilledEvenAfterARestart() {
        bootstrap("eu:2,us:1", 1);
        KEYS.forEach(key -> replicas.plant(replicas.owners("eu", key)[0], key, RegionReplicas.foreignRecord()));
        scene.cut("us");

        damage(2);
        assertThat(keys.get(2, "k0").status()).isEqualTo(503);
        scene.nodes.kill(2);
        scene.http.launch(2);
        scene.run(DETECTION);
        assertThat(keys.get(2, "k0").status()).isEqualTo(503);

        assertThat(health(2)).contains("n3 has restored or damaged partitions");
        assertThat(scene.http.admin(2).get("/health/cluster").status()).isEqualTo(503);

        scene.heal();
        untilServed(2);
        scene.http.await("n3 is trusted", () -> health(0), text -> !text.contains("untrusted"));
    }

    @Test
    void damagedOnlyOwnersRefillEachOther() {
        bootstrap("eu:1,us:1", 1);
        plantOn(0);
        scene.cut("us");
        damage(0);
        damage(1);

        scene.heal();

        untilServed(1);
        replicas.untilAllCaughtUp();
        assertThat(keys.get(0, "absent").status()).isEqualTo(404);
    }

    @Test
    void aDamagedOnlyOwnerAndARestoredOneDoNotWaitForEachOther() throws Exception {
        bootstrap("eu:1,us:1", 1);
        SimFiles backup = scene.nodes.backUp(1);
        putEverywhere();
        scene.nodes.kill(1);
        damage(0);

        scene.nodes.replaceDisk(1, backup);
        scene.http.launch(1);
        scene.run(Duration.ofSeconds(1));

        untilServed(1);
    }

    private void damage(int node) {
        scene.node(node).control().execute(scene.node(node).shards.trust()::onLogDamage);
        scene.run(Duration.ofSeconds(5));
    }

    @Test
    void aRestartInAnotherRegionMakesPartitionsDueBecauseItMayHaveLostUnsyncedWrites() {
        bootstrap("eu:1,us:1", 1);
        scene.nodes.kill(1);
        plantOn(0);

        scene.http.startNodes(1);
        replicas.untilAllCaughtUp();

        assertThat(KEYS).allMatch(key -> replicas.holders(key, 1) == 1);
    }

    @Test
    void theRemovalOfOneDeadOwnerMakesPartitionsDueBecauseItMayHaveHeldTheOnlyCopy() {
        bootstrap("eu:3,us:3", 3);
        Edit[] edits = lose(5);
        plantOn(0, 1, 2);

        scene.commit(0, edits);
        replicas.untilCaughtUp(0, 1, 2);

        assertThat(KEYS).allMatch(key -> replicas.holders(key, 3, 4) == 2);
    }
}
