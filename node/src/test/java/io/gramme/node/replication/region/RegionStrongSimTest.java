package io.gramme.node.replication.region;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.node.api.http.Response;
import io.gramme.node.app.RegionFixture;
import io.gramme.node.app.StrongRegionFixture;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.cluster.transport.StrongMessage;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.ring.Epoch;
import io.gramme.ring.ReplicaSet;
import io.gramme.ring.plan.Edit;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Strong keys and locks with the home region eu (nodes 0 to 2) and the region us (nodes 3 to 5). */
@Tag("full")
class RegionStrongSimTest {
    private final StrongRegionFixture strong = new StrongRegionFixture("eu:3,us:3", "repair.purgeAfter", "1m");
    private final RegionFixture fixture = strong.regionFixture;

    @Test
    void onlyTheHomeRegionVotesAndTheOtherNeedsOneRoundTrip() {
        strong.put(3, "first");
        fixture.run(Duration.ofSeconds(1));
        strong.get(3);

        Duration forwardedLatency = strong.measure(() -> strong.put(3, "second"));
        Duration homeLatency = strong.measure(() -> strong.put(0, "third"));

        assertThat(forwardedLatency)
                .isBetween(StrongRegionFixture.ROUND_TRIP, StrongRegionFixture.ROUND_TRIP.plusMillis(80));
        assertThat(homeLatency).isLessThan(Duration.ofMillis(80));
        assertThat(strong.get(4).text()).isEqualTo("third");
        assertThat(fixture.crossRegion.count(StrongMessage.Prepare.class, StrongMessage.Accept.class))
                .isZero();
        assertThat(IntStream.range(0, 6).filter(strong::isVoting)).containsExactly(0, 1, 2);
    }

    @Test
    void copiesReachTheOtherRegionWithinARoundTrip() {
        strong.put(0, "first");
        fixture.run(Duration.ofSeconds(2));

        strong.put(0, "second");
        fixture.run(StrongRegionFixture.ROUND_TRIP);

        for (int node : fixture.nodesIn("us")) {
            assertThat(strong.storedValue(node)).isEqualTo("second");
            assertThat(strong.storedRecord(node).isVote()).isFalse();
        }
    }

    @Test
    void aCopyThatReturnsToTheHomeRegionDoesNotCountAsAVote() {
        strong.put(0, "chosen");
        fixture.nodes.intercept((node, message) ->
                message instanceof StrongMessage.Accept ? new StrongMessage.TakeoverRequest(Epoch.FIRST) : message);
        assertThat(strong.send(0, "PUT", StrongRegionFixture.PATH, "stranded")
                        .json()
                        .path("outcome")
                        .asText())
                .isEqualTo("unknown");
        fixture.run(Duration.ofSeconds(1));
        KeyRecord copy = strong.storedRecord(3).record();
        assertThat(strong.storedValue(3)).isEqualTo("stranded");

        for (int node : fixture.nodesIn("eu")) {
            strong.deliver(node, copy);
        }
        fixture.run(Duration.ofMillis(100));

        assertThat(IntStream.of(fixture.nodesIn("eu")).mapToObj(strong::storedValue))
                .containsOnly("stranded");
        assertThat(IntStream.of(fixture.nodesIn("eu"))
                        .filter(node -> strong.storedRecord(node).isVote()))
                .hasSize(1);
        assertThat(strong.get(3).problemType()).isIn("no-majority", "quorum-timeout");
    }

    @Test
    void aTombstoneIsPurgedInAllRegions() {
        strong.put(3, "value");
        strong.send(3, "DELETE", StrongRegionFixture.PATH, "");

        fixture.cluster.loop.runUntil(Duration.ofMinutes(10), Duration.ofSeconds(1), this::isPurged);

        assertThat(isPurged()).isTrue();
        assertThat(strong.get(3).status()).isEqualTo(404);
    }

    private boolean isPurged() {
        return IntStream.range(0, 6).allMatch(node -> strong.storedRecord(node) == null);
    }

    @Test
    void aLockExcludesTheClientsOfAllRegions() {
        Response lease = strong.send(4, "POST", "/v1/locks/b/job?owner=us", "");
        assertThat(lease.status()).isEqualTo(201);

        assertThat(strong.send(0, "POST", "/v1/locks/b/job", "").problemType()).isEqualTo("lock-held");
        assertThat(strong.send(5, "POST", "/v1/locks/b/job", "").problemType()).isEqualTo("lock-held");
        assertThat(strong.send(3, "GET", "/v1/locks/b", "").json().at("/locks/0/token"))
                .isEqualTo(lease.json().path("token"));
    }

    @Test
    void listsComeFromTheHomeRegion() {
        strong.blockReplication(node -> true);
        for (int i = 0; i < 7; i++) {
            strong.send(0, "PUT", "/v1/strong/b/key" + i + "?ttl=1h", "value" + i);
        }
        fixture.crossRegion.reset();

        List<String> listed = listAllPages(3);

        assertThat(fixture.crossRegion.count(StrongMessage.ListAtHome.class)).isEqualTo(3);
        assertThat(listed).hasSize(7).isEqualTo(listAllPages(0));
    }

    private List<String> listAllPages(int node) {
        List<String> keys = new ArrayList<>();
        String cursor = "";
        do {
            JsonNode page = strong.send(node, "GET", "/v1/strong/b?values=true&limit=3" + cursor, "")
                    .json();
            page.path("keys")
                    .forEach(key ->
                            keys.add(key.path("key") + " " + key.path("etag") + " " + key.at("/siblings/0/value")));
            cursor = page.has("cursor") ? "&cursor=" + page.path("cursor").asText() : "";
        } while (!cursor.isEmpty());
        return keys;
    }

    @Test
    void aRegionThatIsCutOffFailsQuicklyAndNamesTheHomeRegion() {
        strong.put(3, "before");
        fixture.cut("us");
        assertThat(strong.send(3, "PUT", "/v1/strong/b/other", "x").text()).contains("home region eu");
        fixture.run(Duration.ofSeconds(40));
        strong.put(0, "during");
        assertThat(strong.send(0, "POST", "/v1/locks/b/job", "").status()).isEqualTo(201);

        for (int node : fixture.nodesIn("us")) {
            List<Response> responses = new ArrayList<>();
            Duration elapsed =
                    strong.measure(() -> responses.add(strong.send(node, "PUT", StrongRegionFixture.PATH, "lost")));
            responses.add(strong.get(node));
            responses.add(strong.send(node, "GET", "/v1/strong/b", ""));

            assertThat(elapsed).isLessThan(Duration.ofSeconds(1));
            assertThat(responses.get(0).json().path("outcome").asText()).isEqualTo("none");
            assertThat(responses).allSatisfy(response -> {
                assertThat(response.problemType()).isEqualTo("no-majority");
                assertThat(response.text()).contains("home region eu, which this node cannot reach");
            });
        }
        assertThat(strong.health(3)).contains("cannot reach the home region eu");
        assertThat(strong.health(0)).doesNotContain("strong-");

        fixture.heal();
        assertThat(strong.readWhenAvailable(3).text()).isEqualTo("during");
    }

    @Test
    void aForwardedChangeSucceedsAfterItsProposerDies() {
        strong.put(3, "before");
        fixture.run(Duration.ofSeconds(1));
        ReplicaSet owners = fixture.ring(0).current(strong.partition());
        int proposer = IntStream.range(0, 3)
                .filter(node -> fixture.ringIndex(node) == owners.owner(strong.partition() % 3))
                .findFirst()
                .orElseThrow();
        fixture.nodes.kill(proposer);

        strong.put(3, "after");

        assertThat(strong.get(4).text()).isEqualTo("after");
    }

    @Test
    void aRestoredNodeOutsideTheHomeRegionHasNothingToRejoin() throws IOException {
        SimFiles backup = fixture.nodes.backUp(4);
        strong.put(3, "value");
        fixture.nodes.stop(4);
        fixture.nodes.replaceDisk(4, backup);
        fixture.http.startNodes(4);
        fixture.run(Duration.ofSeconds(10));

        assertThat(strong.health(0)).doesNotContain("strong-");
        assertThat(strong.isVoting(4)).isFalse();
    }

    @Test
    void partitionsMoveOutsideTheHomeRegionWithoutVotes() {
        int addedNode = fixture.startNode("us");

        fixture.commit(3, new Edit.Replace(fixture.ringIndex(5), fixture.joiningNode(addedNode)));
        fixture.runUntil(
                "the partitions have moved", () -> fixture.ring(3).ownership().movingCount() == 0);

        strong.put(addedNode, "value");
        assertThat(strong.isVoting(addedNode)).isFalse();
    }
}
