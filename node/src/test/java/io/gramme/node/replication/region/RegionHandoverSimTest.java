package io.gramme.node.replication.region;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.api.http.Response;
import io.gramme.node.app.RegionFixture;
import io.gramme.node.app.StrongRegionFixture;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.ring.plan.Edit;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Changes of the home region, which is eu at first. Most tests block all copies, so that only a takeover transfers
 * data.
 */
@Tag("full")
class RegionHandoverSimTest {
    private StrongRegionFixture strong;
    private RegionFixture fixture;

    private void bootstrap(String layout) {
        strong = new StrongRegionFixture(layout);
        fixture = strong.regionFixture;
    }

    private void handOver(int node, String region) {
        fixture.commit(node, new Edit.SetHome(strong.regionId(region)));
    }

    private void awaitHandover(String home) {
        fixture.runUntil(
                "the handover ends",
                () -> fixture.cluster.alive().stream()
                        .map(process -> process.knownRing().regions())
                        .allMatch(regions -> regions.home().name().equals(home)
                                && !regions.homeChange().isPending()));
    }

    @Test
    void aCounterStaysExactAcrossHandoversInBothDirections() {
        bootstrap("eu:3,us:3");
        strong.blockReplication(node -> true);
        long expected = 0;
        for (String home : List.of("us", "eu", "us")) {
            handOver(0, home);
            for (int i = 0; i < 12; i++) {
                Response response = strong.send(i % 6, "POST", StrongRegionFixture.PATH + "?add=1", "");
                if (response.status() == 200) {
                    assertThat(response.text()).isEqualTo(Long.toString(++expected));
                } else {
                    assertThat(response.json().path("outcome").asText()).isEqualTo("none");
                }
            }
            awaitHandover(home);
            assertThat(strong.send(0, "POST", StrongRegionFixture.PATH + "?add=1", "")
                            .text())
                    .isEqualTo(Long.toString(++expected));
            assertThat(IntStream.range(0, 6).filter(strong::isVoting).toArray()).isEqualTo(fixture.nodesIn(home));
        }
        assertThat(strong.lossAlarms()).isEmpty();
        assertThat(strong.health(0)).doesNotContain("strong-");
    }

    @Test
    void aHomeRegionThatIsRemovedHandsOverBeforeItIsDropped() {
        bootstrap("eu:3,us:3");
        strong.put(0, "value");
        Response lease = strong.send(0, "POST", "/v1/locks/b/job?ttl=5m", "");

        fixture.commit(0, new Edit.RemoveRegion(strong.regionId("eu"), false));
        fixture.runUntil("eu is dropped", () -> !fixture.ring(3).regions().isMultiRegion());
        strong.killRegion("eu");

        assertThat(strong.readWhenAvailable(3).text()).isEqualTo("value");
        assertThat(strong.send(4, "GET", "/v1/locks/b/job", "").json().path("token"))
                .isEqualTo(lease.json().path("token"));
        assertThat(strong.lossAlarms()).isEmpty();
    }

    @Test
    void theSnapshotOfOneRegionRestoresTheCluster() throws IOException {
        bootstrap("eu:3,us:3");
        strong.put(0, "value");
        strong.send(0, "PUT", "/v1/kv/b/plain", "plain");
        fixture.run(Duration.ofSeconds(2));
        List<SimFiles> snapshots = List.of(fixture.nodes.backUp(3), fixture.nodes.backUp(4), fixture.nodes.backUp(5));
        long lostVersion = strong.put(0, "lost");
        strong.killRegion("eu");
        strong.killRegion("us");
        for (int node : fixture.nodesIn("us")) {
            fixture.nodes.replaceDisk(node, snapshots.get(node - 3));
            fixture.http.startWithoutWaiting(node);
        }
        fixture.run(Duration.ofSeconds(30));

        strong.recover(3, "{\"lostRegion\": \"eu\"}");

        assertThat(strong.readWhenAvailable(4).text()).isEqualTo("value");
        assertThat(strong.put(4, "next")).isGreaterThan(lostVersion);
        assertThat(strong.send(5, "GET", "/v1/kv/b/plain", "").text()).isEqualTo("plain");
        awaitHandover("us");
        assertThat(strong.lossAlarms()).isNotEmpty();
    }

    @Test
    void theNewOwnersWaitForFormerOwnersThatIntersectEveryMajority() {
        bootstrap("eu:3,us:3");
        strong.blockReplication(node -> true);
        strong.put(0, "old");
        fixture.nodes.kill(0);
        strong.put(1, "new");
        fixture.http.startNodes(0);
        fixture.nodes.kill(1);
        fixture.nodes.kill(2);
        assertThat(strong.storedValue(0)).isEqualTo("old");

        handOver(0, "us");
        fixture.run(Duration.ofSeconds(30));

        assertThat(strong.get(3).text()).contains("no-majority", "new home region us is still taking over");
        assertThat(strong.send(3, "GET", "/v1/strong/b", "").problemType()).isEqualTo("no-majority");
        assertThat(strong.health(3)).contains("strong-handover", "start n2, n3");
        assertThat(IntStream.of(fixture.nodesIn("us")).allMatch(fixture.nodes::isReady))
                .isTrue();
        fixture.http.startWithoutWaiting(2);
        assertThat(strong.readWhenAvailable(3).text()).isEqualTo("new");
        assertThat(strong.lossAlarms()).isEmpty();
    }

    @Test
    void restoredFormerOwnersDoNotCountTowardsATakeover() throws IOException {
        bootstrap("eu:3,us:3");
        strong.put(0, "old");
        List<SimFiles> backups = List.of(fixture.nodes.backUp(1), fixture.nodes.backUp(2));
        fixture.cut("us");
        strong.put(0, "new");
        handOver(0, "us");
        for (int node = 1; node <= 2; node++) {
            fixture.nodes.stop(node);
            fixture.nodes.replaceDisk(node, backups.get(node - 1));
            fixture.http.startWithoutWaiting(node);
        }
        fixture.run(Duration.ofSeconds(20));

        fixture.heal();
        fixture.http.await(
                "a recovery is needed", () -> strong.health(3), health -> health.contains("cluster recover, which"));

        assertThat(strong.get(3).problemType()).isEqualTo("no-majority");
        strong.recover(3, "{}");
        assertThat(strong.readWhenAvailable(3).text()).isEqualTo("new");
        fixture.runUntil("an alarm is raised", () -> !strong.lossAlarms().isEmpty());
    }

    @Test
    void anOwnerThatMissedTheHandoverTakesOverFromItsOwnRegion() {
        bootstrap("eu:3,us:3");
        strong.blockReplication(node -> true);
        strong.put(0, "value");
        fixture.nodes.kill(5);
        handOver(0, "us");
        awaitHandover("us");
        strong.killRegion("eu");
        fixture.nodes.kill(4);

        fixture.http.startWithoutWaiting(5);

        assertThat(strong.readWhenAvailable(3).text()).isEqualTo("value");
        assertThat(strong.storedValue(5)).isEqualTo("value");
        assertThat(strong.lossAlarms()).isEmpty();
    }

    @Test
    void aDiskFromBeforeTheHandoverMustRejoin() throws IOException {
        bootstrap("eu:3,us:3");
        List<SimFiles> backups = List.of(fixture.nodes.backUp(4), fixture.nodes.backUp(5));
        handOver(0, "us");
        awaitHandover("us");
        strong.put(3, "value");

        fixture.nodes.stop(4);
        fixture.nodes.stop(5);
        for (int node = 4; node <= 5; node++) {
            fixture.nodes.replaceDisk(node, backups.get(node - 4));
            fixture.http.startWithoutWaiting(node);
        }
        fixture.run(Duration.ofSeconds(40));

        assertThat(strong.get(3).problemType()).isEqualTo("no-majority");
        assertThat(strong.health(3)).contains("strong-needs-recovery");
    }

    @Test
    void aRestoreBeforeTheHandoverLosesNothing() throws IOException {
        bootstrap("eu:3,us:1");
        SimFiles backup = fixture.nodes.backUp(3);
        strong.put(0, "value");
        fixture.nodes.stop(3);
        fixture.nodes.replaceDisk(3, backup);
        fixture.http.startNodes(3);
        fixture.run(Duration.ofSeconds(10));

        handOver(0, "us");

        awaitHandover("us");
        assertThat(strong.get(0).text()).isEqualTo("value");
        assertThat(strong.lossAlarms()).isEmpty();
    }

    @Test
    void afterTheLossOfTheHomeRegionTheNewestSurvivingCopyIsServedWithAnAlarm() {
        bootstrap("eu:3,sa:2,us:2");
        strong.put(0, "everywhere");
        fixture.run(Duration.ofSeconds(1));
        fixture.cut("eu", "sa");
        strong.put(0, "only in us");
        fixture.run(Duration.ofSeconds(1));
        fixture.cut("eu");
        long lostVersion = strong.put(0, "lost");
        strong.killRegion("eu");
        strong.blockReplication(node -> true);
        fixture.run(Duration.ofSeconds(20));

        fixture.commit(3, new Edit.RemoveRegion(strong.regionId("eu"), true));

        fixture.runUntil("us has the ring", () -> fixture.ring(5).regions().size() == 2);
        assertThat(strong.readWhenAvailable(5).text()).isEqualTo("only in us");
        assertThat(strong.put(5, "next")).isGreaterThan(lostVersion);
        awaitHandover("sa");
        assertThat(strong.lossAlarms()).isNotEmpty().allMatch(text -> text.contains("the former home region"));
    }
}
