package io.gramme.node.api.http;

import static io.gramme.node.api.http.SimHttpClient.retryAttempt;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.node.app.RegionFixture;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code Prefer: queue} on the read of a lock. */
@Tag("full")
class LockQueueRouteTest {
    private static final String LOCK = "/v1/locks/jobs/a";
    private static final Duration PROMPTLY = Duration.ofMillis(30);

    private SimHttpCluster cluster;
    private Duration step = PROMPTLY;
    private int holderNode;
    private Response lease;

    private void startWithHeldLock(int nodes) {
        cluster = SimHttpCluster.start(nodes, Map.of("node.shards", "2")).withStrongKeys();
        acquire();
    }

    private SimHttpClient client(int node) {
        return new SimHttpClient(cluster.data(node));
    }

    private void acquire() {
        lease = client(holderNode).expect(201, "POST " + LOCK + "?ttl=1h");
    }

    private void release() {
        client(holderNode)
                .expect(
                        204,
                        "DELETE " + LOCK + "?token="
                                + lease.json().path("token").asText());
    }

    private SimRequest join(int node) {
        return join(node, "queue, wait=60");
    }

    private SimRequest join(int node, String prefer) {
        SimRequest waiter = cluster.data(node).begin("GET", LOCK, Map.of("Prefer", prefer), new byte[0]);
        cluster.run(step);
        return waiter;
    }

    /** Releases the lock once for each waiter. Only the next one may respond, and then acquires it. */
    private void assertServedInOrder(List<SimRequest> waiters) {
        for (int turn = 0; turn < waiters.size(); turn++) {
            assertThat(waiters.subList(turn, waiters.size())).noneMatch(SimRequest::isDone);
            release();
            cluster.run(step);
            assertThat(waiters.get(turn).isDone())
                    .as("waiter %d has its turn", turn)
                    .isTrue();
            assertThat(waiters.get(turn).response().status()).isEqualTo(404);
            acquire();
        }
    }

    private int proposer() {
        JsonNode location = client(0).expect(200, "GET /v1/locate/jobs/a").json();
        JsonNode owners = location.path("owners");
        String name =
                owners.get(location.path("partition").asInt() % owners.size()).asText();
        return Integer.parseInt(name.substring(1)) - 1;
    }

    @Test
    void servesWaitersOnAllNodesInTheOrderOfTheirArrival() {
        startWithHeldLock(5);
        List<SimRequest> waiters =
                IntStream.range(0, 10).mapToObj(i -> join(i * 3 % 5)).toList();
        cluster.run(Duration.ofSeconds(10));
        assertServedInOrder(waiters);
    }

    @Test
    void aHolderThatComesBackAtOnceWaitsBehindTheOthers() {
        startWithHeldLock(3);
        SimRequest earlier = join(1);
        release();
        Response again = client(0).expectRejected(409, "lock-held", "GET " + LOCK, "Prefer", "queue");
        assertThat(again.json().path("detail").asText()).contains("an earlier waiter");
        assertThat(again.header("Preference-Applied")).matches("queue=\\d+");
        cluster.runUntil("the earlier waiter has its turn", earlier::isDone);
        acquire();
        release();
        client(0).expect(404, "GET " + LOCK, "Prefer", again.header("Preference-Applied"));
    }

    @Test
    void aWaiterWhoseAcquireFailsLosesItsPlace() {
        startWithHeldLock(3);
        SimRequest failing = join(1);
        SimRequest next = join(2);
        release();
        cluster.runUntil("the first waiter has its turn", failing::isDone);
        client(1).expect(400, "POST " + LOCK + "?ttl=1ms");
        SimRequest returned = join(1, failing.response().header("Preference-Applied"));
        cluster.run(step);
        assertThat(returned.isDone()).isFalse();
        assertThat(next.response().status()).isEqualTo(404);
        acquire();
        assertServedInOrder(List.of(returned));
    }

    @Test
    void aTicketKeepsItsPlaceAcrossRequestsAndNodes() {
        startWithHeldLock(3);
        SimRequest timedOut = join(0, "queue, wait=1");
        SimRequest later = join(1);
        cluster.runUntil("the wait is over", timedOut::isDone);
        assertThat(timedOut.response().status()).isEqualTo(200);
        assertServedInOrder(List.of(join(2, timedOut.response().header("Preference-Applied")), later));
    }

    @Test
    void renewalsAndRefusedAcquiresLeaveTheOrderAlone() {
        startWithHeldLock(3);
        List<SimRequest> waiters = List.of(join(1), join(2));
        client(0)
                .expect(
                        200,
                        "PUT " + LOCK + "?token=" + lease.json().path("token").asText());
        client(0).expect(409, "POST " + LOCK, retryAttempt("refused", lease));
        assertServedInOrder(waiters);
    }

    @Test
    void aWaiterThatHasDisconnectedOrTimedOutDelaysNoOtherWaiter() {
        startWithHeldLock(3);
        SimRequest disconnected = join(1);
        join(2, "queue");
        SimRequest remaining = join(0);
        cluster.node(1).control().execute(disconnected::close);
        assertServedInOrder(List.of(remaining));
    }

    @Test
    void aWaiterThatDoesNotUseItsTurnLosesIt() {
        startWithHeldLock(3);
        SimRequest paused = join(1);
        SimRequest next = join(2);
        release();
        cluster.run(Duration.ofMillis(450));
        assertThat(List.of(paused.isDone(), next.isDone())).containsExactly(true, false);
        cluster.run(Duration.ofMillis(200));
        assertThat(next.isDone()).isTrue();
        client(2).expect(201, "POST " + LOCK);
    }

    @Test
    void theWaitersOfADeadNodeExpire() {
        startWithHeldLock(3);
        holderNode = proposer();
        int dead = (holderNode + 1) % 3;
        IntStream.range(0, 20).forEach(i -> join(dead));
        SimRequest survivor = join(holderNode);
        cluster.nodes().kill(dead);
        cluster.run(Duration.ofMillis(3_200));
        assertServedInOrder(List.of(survivor));
    }

    @Test
    void theOrderSurvivesTheLossOfTheQueuesNode() {
        startWithHeldLock(3);
        int dead = proposer();
        holderNode = (dead + 1) % 3;
        List<SimRequest> waiters = IntStream.range(0, 6)
                .mapToObj(i -> join((dead + 1 + i % 2) % 3))
                .toList();
        cluster.nodes().kill(dead);
        cluster.run(Duration.ofSeconds(5));
        assertServedInOrder(waiters);
    }

    @Test
    void theFirstWaiterKeepsItsPlaceIfAnotherClientOvertakesIt() {
        startWithHeldLock(3);
        SimRequest first = join(1);
        SimRequest second = join(2);
        release();
        acquire();
        cluster.run(step);
        SimRequest overtaken = first.isDone() ? join(1, first.response().header("Preference-Applied")) : first;
        assertServedInOrder(List.of(overtaken, second));
    }

    @Test
    void theFirstWaiterNoticesAnExpiredLease() {
        cluster = SimHttpCluster.start(3).withStrongKeys();
        client(0).expect(201, "POST " + LOCK + "?ttl=1s");
        List<SimRequest> waiters = List.of(join(1), join(2));
        cluster.run(Duration.ofMillis(3_900));
        assertThat(waiters).noneMatch(SimRequest::isDone);
        cluster.runUntil("the first waiter has its turn", waiters.get(0)::isDone);
        assertThat(waiters.get(0).response().status()).isEqualTo(404);
        assertThat(waiters.get(1).isDone()).isFalse();
    }

    @Test
    void servesWaitersFromAllRegionsInOrder() {
        cluster = RegionFixture.bootstrap("eu:3,us:3", Duration.ofMillis(100))
                .http
                .withStrongKeys();
        step = Duration.ofMillis(300);
        acquire();
        List<SimRequest> waiters = List.of(join(4), join(1), join(5), join(2));
        assertServedInOrder(waiters);
    }

    @Test
    void aDrainSendsEveryWaiterAwayWithItsTicket() {
        startWithHeldLock(3);
        List<SimRequest> waiters = List.of(join(1), join(1));
        SimRequest later = join(2);
        cluster.admin(1).send("POST", "/v1/admin/drain", "");
        cluster.run(Duration.ofMillis(3_100));
        List<SimRequest> rejoined = new ArrayList<>();
        for (SimRequest waiter : waiters) {
            StatusTableTest.assertProblem(waiter.response(), 503, "draining", "none");
            rejoined.add(join(0, waiter.response().header("Preference-Applied")));
        }
        rejoined.add(later);
        cluster.run(Duration.ofSeconds(2));
        assertServedInOrder(rejoined);
    }

    @Test
    void needsWritePermissionAndEndsWithItsToken() {
        startWithHeldLock(3);
        SimHttpClient admin = new SimHttpClient(cluster.admin(0));
        String root = bearer(admin.expect(201, "POST /v1/admin/tokens {\"name\":\"root\",\"allow\":\"admin\"}"));
        String create = "POST /v1/admin/tokens {\"name\":\"%s\",\"allow\":[%s]}";
        String reader = bearer(admin.expect(201, create.formatted("r", "\"read\""), "Authorization", root));
        String worker = bearer(admin.expect(201, create.formatted("w", "\"read\",\"write\""), "Authorization", root));
        client(0).expectRejected(403, "forbidden", "GET " + LOCK, "Prefer", "queue", "Authorization", reader);

        Map<String, String> headers = Map.of("Prefer", "queue, wait=60", "Authorization", worker);
        List<SimRequest> waiters = IntStream.range(0, 2)
                .mapToObj(node -> cluster.data(node).begin("GET", LOCK, headers, new byte[0]))
                .toList();
        cluster.run(step);
        assertThat(waiters).noneMatch(SimRequest::isDone);
        admin.expect(200, "DELETE /v1/admin/tokens/w", "Authorization", root);
        cluster.run(Duration.ofMillis(1_100));
        assertThat(waiters).allMatch(waiter -> waiter.response().status() == 401);
    }

    private static String bearer(Response created) {
        return "Bearer " + created.json().path("token").asText();
    }

    @Test
    void rejectsAnInvalidTicket() {
        startWithHeldLock(3);
        assertThat(client(0)
                        .expectRejected(400, "invalid-parameter", "GET " + LOCK, "Prefer", "queue=me")
                        .text())
                .contains("queue=me is not a ticket");
    }
}
