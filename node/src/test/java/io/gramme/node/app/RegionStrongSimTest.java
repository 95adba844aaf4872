package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.node.api.http.Response;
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
import org.junit.jupiter.api.Test;

/** Strong keys and locks with the home region eu (nodes 0 to 2) and the region us (nodes 3 to 5). */
class RegionStrongSimTest {
    private final StrongRegions strong = new StrongRegions("eu:3,us:3", "repair.purgeAfter", "1m");
    private final RegionScene scene = strong.scene;

    @Test
    void onlyTheHomeRegionVotesAndTheOtherPaysOneRoundTrip() {
        strong.put(3, "first");
        scene.run(Duration.ofSeconds(1));
        strong.get(3);

        Duration forwarded = strong.timed(() -> strong.put(3, "second"));
        Duration atHome = strong.timed(() -> strong.put(0, "third"));

        assertThat(forwarded).isBetween(StrongRegions.ROUND_TRIP, StrongRegions.ROUND_TRIP.plusMillis(80));
        assertThat(atHome).isLessThan(Duration.ofMillis(80));
        assertThat(strong.get(4).text()).isEqualTo("third");
        assertThat(scene.crossings.count(StrongMessage.Prepare.class, StrongMessage.Accept.class))
                .isZero();
        assertThat(IntStream.range(0, 6).filter(strong::votes)).containsExactly(0, 1, 2);
    }

    @Test
    void copiesReachTheOtherRegionWithinARoundTrip() {
        strong.put(0, "first");
        scene.run(Duration.ofSeconds(2));

        strong.put(0, "second");
        scene.run(StrongRegions.ROUND_TRIP);

        for (int node : scene.in("us")) {
            assertThat(strong.storedValue(node)).isEqualTo("second");
            assertThat(strong.stored(node).isVote()).isFalse();
        }
    }

    @Test
    void aCopyThatReturnsToTheHomeRegionIsNoVote() {
        strong.put(0, "chosen");
        scene.nodes.intercept((node, message) ->
                message instanceof StrongMessage.Accept ? new StrongMessage.TakeoverRequest(Epoch.FIRST) : message);
        assertThat(strong.send(0, "PUT", StrongRegions.PATH, "stranded")
                        .json()
                        .path("outcome")
                        .asText())
                .isEqualTo("unknown");
        scene.run(Duration.ofSeconds(1));
        KeyRecord copy = strong.stored(3).record();
        assertThat(strong.storedValue(3)).isEqualTo("stranded");

        for (int node : scene.in("eu")) {
            strong.deliver(node, copy);
        }
        scene.run(Duration.ofMillis(100));

        assertThat(IntStream.of(scene.in("eu")).mapToObj(strong::storedValue)).containsOnly("stranded");
        assertThat(IntStream.of(scene.in("eu"))
                        .filter(node -> strong.stored(node).isVote()))
                .hasSize(1);
        assertThat(strong.get(3).problem()).isIn("no-majority", "quorum-timeout");
    }

    @Test
    void aTombstoneIsPurgedInAllRegions() {
        strong.put(3, "value");
        strong.send(3, "DELETE", StrongRegions.PATH, "");

        scene.cluster.loop.runUntil(Duration.ofMinutes(10), Duration.ofSeconds(1), this::isPurged);

        assertThat(isPurged()).isTrue();
        assertThat(strong.get(3).status()).isEqualTo(404);
    }

    private boolean isPurged() {
        return IntStream.range(0, 6).allMatch(node -> strong.stored(node) == null);
    }

    @Test
    void aLockExcludesTheClientsOfAllRegions() {
        Response lease = strong.send(4, "POST", "/v1/locks/b/job?owner=us", "");
        assertThat(lease.status()).isEqualTo(201);

        assertThat(strong.send(0, "POST", "/v1/locks/b/job", "").problem()).isEqualTo("lock-held");
        assertThat(strong.send(5, "POST", "/v1/locks/b/job", "").problem()).isEqualTo("lock-held");
        assertThat(strong.send(3, "GET", "/v1/locks/b", "").json().at("/locks/0/token"))
                .isEqualTo(lease.json().path("token"));
    }

    @Test
    void listsComeFromTheHomeRegion() {
        strong.blockCopies(node -> true);
        for (int i = 0; i < 7; i++) {
            strong.send(0, "PUT", "/v1/strong/b/key" + i + "?ttl=1h", "value" + i);
        }
        scene.crossings.reset();

        List<String> listed = pages(3);

        assertThat(scene.crossings.count(StrongMessage.ListAtHome.class)).isEqualTo(3);
        assertThat(listed).hasSize(7).isEqualTo(pages(0));
    }

    private List<String> pages(int node) {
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
        scene.cut("us");
        assertThat(strong.send(3, "PUT", "/v1/strong/b/other", "x").text()).contains("home region eu");
        scene.run(Duration.ofSeconds(40));
        strong.put(0, "during");
        assertThat(strong.send(0, "POST", "/v1/locks/b/job", "").status()).isEqualTo(201);

        for (int node : scene.in("us")) {
            List<Response> responses = new ArrayList<>();
            Duration took = strong.timed(() -> responses.add(strong.send(node, "PUT", StrongRegions.PATH, "lost")));
            responses.add(strong.get(node));
            responses.add(strong.send(node, "GET", "/v1/strong/b", ""));

            assertThat(took).isLessThan(Duration.ofSeconds(1));
            assertThat(responses.get(0).json().path("outcome").asText()).isEqualTo("none");
            assertThat(responses).allSatisfy(response -> {
                assertThat(response.problem()).isEqualTo("no-majority");
                assertThat(response.text()).contains("home region eu, which this node cannot reach");
            });
        }
        assertThat(strong.health(3)).contains("cannot reach the home region eu");
        assertThat(strong.health(0)).doesNotContain("strong-");

        scene.heal();
        assertThat(strong.firstRead(3).text()).isEqualTo("during");
    }

    @Test
    void aForwardedChangeOutlastsTheDeathOfItsProposer() {
        strong.put(3, "before");
        scene.run(Duration.ofSeconds(1));
        ReplicaSet owners = scene.ring(0).current(strong.partition());
        int proposer = IntStream.range(0, 3)
                .filter(node -> scene.ringIndex(node) == owners.owner(strong.partition() % 3))
                .findFirst()
                .orElseThrow();
        scene.nodes.kill(proposer);

        strong.put(3, "after");

        assertThat(strong.get(4).text()).isEqualTo("after");
    }

    @Test
    void aRestoredNodeOutsideTheHomeRegionHasNothingToRejoin() throws IOException {
        SimFiles backup = scene.nodes.backUp(4);
        strong.put(3, "value");
        scene.nodes.stop(4);
        scene.nodes.replaceDisk(4, backup);
        scene.http.startNodes(4);
        scene.run(Duration.ofSeconds(10));

        assertThat(strong.health(0)).doesNotContain("strong-");
        assertThat(strong.votes(4)).isFalse();
    }

    @Test
    void partitionsMoveOutsideTheHomeRegionWithoutVotes() {
        int added = scene.start("us");

        scene.commit(3, new Edit.Replace(scene.ringIndex(5), scene.joining(added)));
        scene.runUntil(
                "the partitions have moved", () -> scene.ring(3).ownership().pending() == 0);

        strong.put(added, "value");
        assertThat(strong.votes(added)).isFalse();
    }
}
