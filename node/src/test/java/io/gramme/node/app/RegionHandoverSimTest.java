package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.api.http.Response;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.ring.plan.Edit;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Changes of the home region, which is eu at first. Most tests block all copies, so that only a takeover brings data. */
class RegionHandoverSimTest {
    private StrongRegions strong;
    private RegionScene scene;

    private void bootstrap(String layout) {
        strong = new StrongRegions(layout);
        scene = strong.scene;
    }

    private void handOver(int by, String region) {
        scene.commit(by, new Edit.Home(strong.regionId(region)));
    }

    private void untilEnded(String home) {
        scene.runUntil(
                "the handover ends",
                () -> scene.cluster.alive().stream()
                        .map(process -> process.knownRing().regions())
                        .allMatch(regions -> regions.home().name().equals(home)
                                && !regions.homeChange().isPending()));
    }

    @Test
    void aCounterStaysExactAcrossHandoversInBothDirections() {
        bootstrap("eu:3,us:3");
        strong.blockCopies(node -> true);
        long expected = 0;
        for (String home : List.of("us", "eu", "us")) {
            handOver(0, home);
            for (int i = 0; i < 12; i++) {
                Response response = strong.send(i % 6, "POST", StrongRegions.PATH + "?add=1", "");
                if (response.status() == 200) {
                    assertThat(response.text()).isEqualTo(Long.toString(++expected));
                } else {
                    assertThat(response.json().path("outcome").asText()).isEqualTo("none");
                }
            }
            untilEnded(home);
            assertThat(strong.send(0, "POST", StrongRegions.PATH + "?add=1", "").text())
                    .isEqualTo(Long.toString(++expected));
            assertThat(IntStream.range(0, 6).filter(strong::votes).toArray()).isEqualTo(scene.in(home));
        }
        assertThat(strong.lossAlarms()).isEmpty();
        assertThat(strong.health(0)).doesNotContain("strong-");
    }

    @Test
    void aHomeRegionThatIsRemovedHandsOverBeforeItIsDropped() {
        bootstrap("eu:3,us:3");
        strong.put(0, "value");
        Response lease = strong.send(0, "POST", "/v1/locks/b/job?ttl=5m", "");

        scene.commit(0, new Edit.RemoveRegion(strong.regionId("eu"), false));
        scene.runUntil("eu is dropped", () -> !scene.ring(3).regions().isSeveral());
        strong.kill("eu");

        assertThat(strong.firstRead(3).text()).isEqualTo("value");
        assertThat(strong.send(4, "GET", "/v1/locks/b/job", "").json().path("token"))
                .isEqualTo(lease.json().path("token"));
        assertThat(strong.lossAlarms()).isEmpty();
    }

    @Test
    void theSnapshotOfOneRegionRestoresTheCluster() throws IOException {
        bootstrap("eu:3,us:3");
        strong.put(0, "value");
        strong.send(0, "PUT", "/v1/kv/b/plain", "plain");
        scene.run(Duration.ofSeconds(2));
        List<SimFiles> parts = List.of(scene.nodes.backUp(3), scene.nodes.backUp(4), scene.nodes.backUp(5));
        long lostVersion = strong.put(0, "lost");
        strong.kill("eu");
        strong.kill("us");
        for (int node : scene.in("us")) {
            scene.nodes.replaceDisk(node, parts.get(node - 3));
            scene.http.launch(node);
        }
        scene.run(Duration.ofSeconds(30));

        strong.recover(3, "{\"lostRegion\": \"eu\"}");

        assertThat(strong.firstRead(4).text()).isEqualTo("value");
        assertThat(strong.put(4, "next")).isGreaterThan(lostVersion);
        assertThat(strong.send(5, "GET", "/v1/kv/b/plain", "").text()).isEqualTo("plain");
        untilEnded("us");
        assertThat(strong.lossAlarms()).isNotEmpty();
    }

    @Test
    void theNewOwnersWaitForFormerOwnersThatIntersectEveryMajority() {
        bootstrap("eu:3,us:3");
        strong.blockCopies(node -> true);
        strong.put(0, "old");
        scene.nodes.kill(0);
        strong.put(1, "new");
        scene.http.startNodes(0);
        scene.nodes.kill(1);
        scene.nodes.kill(2);
        assertThat(strong.storedValue(0)).isEqualTo("old");

        handOver(0, "us");
        scene.run(Duration.ofSeconds(30));

        assertThat(strong.get(3).text()).contains("no-majority", "new home region us is still taking over");
        assertThat(strong.send(3, "GET", "/v1/strong/b", "").problem()).isEqualTo("no-majority");
        assertThat(strong.health(3)).contains("strong-handover", "start n2, n3");
        assertThat(IntStream.of(scene.in("us")).allMatch(scene.nodes::isReady)).isTrue();
        scene.http.launch(2);
        assertThat(strong.firstRead(3).text()).isEqualTo("new");
        assertThat(strong.lossAlarms()).isEmpty();
    }

    @Test
    void restoredFormerOwnersAreNoWitnesses() throws IOException {
        bootstrap("eu:3,us:3");
        strong.put(0, "old");
        List<SimFiles> backups = List.of(scene.nodes.backUp(1), scene.nodes.backUp(2));
        scene.cut("us");
        strong.put(0, "new");
        handOver(0, "us");
        for (int node = 1; node <= 2; node++) {
            scene.nodes.stop(node);
            scene.nodes.replaceDisk(node, backups.get(node - 1));
            scene.http.launch(node);
        }
        scene.run(Duration.ofSeconds(20));

        scene.heal();
        scene.http.await(
                "a recovery is needed", () -> strong.health(3), health -> health.contains("cluster recover, which"));

        assertThat(strong.get(3).problem()).isEqualTo("no-majority");
        strong.recover(3, "{}");
        assertThat(strong.firstRead(3).text()).isEqualTo("new");
        scene.runUntil("an alarm is raised", () -> !strong.lossAlarms().isEmpty());
    }

    @Test
    void anOwnerThatMissedTheHandoverTakesOverFromItsOwnRegion() {
        bootstrap("eu:3,us:3");
        strong.blockCopies(node -> true);
        strong.put(0, "value");
        scene.nodes.kill(5);
        handOver(0, "us");
        untilEnded("us");
        strong.kill("eu");
        scene.nodes.kill(4);

        scene.http.launch(5);

        assertThat(strong.firstRead(3).text()).isEqualTo("value");
        assertThat(strong.storedValue(5)).isEqualTo("value");
        assertThat(strong.lossAlarms()).isEmpty();
    }

    @Test
    void aDiskFromBeforeTheHandoverMustRejoin() throws IOException {
        bootstrap("eu:3,us:3");
        List<SimFiles> backups = List.of(scene.nodes.backUp(4), scene.nodes.backUp(5));
        handOver(0, "us");
        untilEnded("us");
        strong.put(3, "value");

        scene.nodes.stop(4);
        scene.nodes.stop(5);
        for (int node = 4; node <= 5; node++) {
            scene.nodes.replaceDisk(node, backups.get(node - 4));
            scene.http.launch(node);
        }
        scene.run(Duration.ofSeconds(40));

        assertThat(strong.get(3).problem()).isEqualTo("no-majority");
        assertThat(strong.health(3)).contains("strong-needs-recovery");
    }

    @Test
    void aRestoreBeforeTheHandoverIsNoLoss() throws IOException {
        bootstrap("eu:3,us:1");
        SimFiles backup = scene.nodes.backUp(3);
        strong.put(0, "value");
        scene.nodes.stop(3);
        scene.nodes.replaceDisk(3, backup);
        scene.http.startNodes(3);
        scene.run(Duration.ofSeconds(10));

        handOver(0, "us");

        untilEnded("us");
        assertThat(strong.get(0).text()).isEqualTo("value");
        assertThat(strong.lossAlarms()).isEmpty();
    }

    @Test
    void afterTheLossOfTheHomeRegionTheNewestSurvivingCopyIsServedWithAnAlarm() {
        bootstrap("eu:3,sa:2,us:2");
        strong.put(0, "everywhere");
        scene.run(Duration.ofSeconds(1));
        scene.cut("eu", "sa");
        strong.put(0, "only in us");
        scene.run(Duration.ofSeconds(1));
        scene.cut("eu");
        long lostVersion = strong.put(0, "lost");
        strong.kill("eu");
        strong.blockCopies(node -> true);
        scene.run(Duration.ofSeconds(20));

        scene.commit(3, new Edit.RemoveRegion(strong.regionId("eu"), true));

        scene.runUntil("us has the ring", () -> scene.ring(5).regions().size() == 2);
        assertThat(strong.firstRead(5).text()).isEqualTo("only in us");
        assertThat(strong.put(5, "next")).isGreaterThan(lostVersion);
        untilEnded("sa");
        assertThat(strong.lossAlarms()).isNotEmpty().allMatch(text -> text.contains("the former home region"));
    }
}
