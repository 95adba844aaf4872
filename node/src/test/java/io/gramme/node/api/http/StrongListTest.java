package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.cluster.transport.ReplicaMessage.ReplicaRead;
import io.gramme.node.cluster.transport.ReplicaMessage.ReplicaWrite;
import io.gramme.node.cluster.transport.ReplicaMessage.WriteKind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** {@code GET /v1/strong/{bucket}} and {@code GET /v1/locks/{bucket}}. */
class StrongListTest {
    private static SimHttpClient client(SimHttpCluster cluster, int node) {
        return new SimHttpClient(cluster.data(node));
    }

    /** Follows the links to the end of a list, and returns one field of each entry. */
    private static List<String> listAll(SimHttpClient client, String target, String field) {
        List<String> found = new ArrayList<>();
        for (String next = target; next != null; ) {
            Response page = client.expect(200, "GET " + next);
            assertThat(page.header("Gramme-Coverage")).isEqualTo("full");
            found.addAll(page.json().findValuesAsText(field));
            String link = page.header("Link");
            next = link == null ? null : link.substring(1, link.indexOf('>'));
        }
        return found;
    }

    @Test
    void listsEachStrongKeyOrLockOnceAcrossPages() {
        SimHttpClient client = client(SimHttpCluster.start(3).withStrongKeys(), 0);
        List<String> keys = CollectionFixture.numbered("k", 30);
        List<String> locks = CollectionFixture.numbered("lock", 10);
        keys.forEach(key -> client.expect(204, "PUT /v1/strong/b/" + key + " v", "Content-Type", "text/plain"));
        locks.forEach(lock -> client.expect(201, "POST /v1/locks/b/" + lock + "?ttl=1m&owner=me"));
        client.expect(204, "PUT /v1/strong/b/k-deleted v");
        client.expect(204, "DELETE /v1/strong/b/k-deleted");
        client.expect(204, "PUT /v1/strong/bb/k-elsewhere v");

        assertThat(listAll(client, "/v1/strong/b?limit=7", "key"))
                .hasSize(40)
                .containsAll(keys)
                .containsAll(locks);
        assertThat(listAll(client, "/v1/strong/b?limit=7&prefix=k&values=true", "text"))
                .hasSize(30)
                .containsOnly("v");
        assertThat(listAll(client, "/v1/locks/b?limit=3", "name")).containsExactlyInAnyOrderElementsOf(locks);
        assertThat(listAll(client, "/v1/locks/b?prefix=lock100003", "owner")).containsExactly("me");
        assertThat(client.expect(200, "GET /v1/strong/b?values=true").text())
                .contains("application/vnd.gramme.lock", "\"etag\"")
                .doesNotContain("context");
        Response page = client.expect(200, "GET /v1/locks/b?limit=1");
        String cursor = page.json().path("next").asText();
        assertThat(page.header("Link")).contains("cursor=" + cursor + ">");
        client.expectRejected(400, "invalid-parameter", "GET /v1/kv/b?cursor=" + cursor);
    }

    @Test
    void plainListsCountsAndClearsIgnoreStrongKeys() {
        SimHttpClient client = client(SimHttpCluster.start(3).withStrongKeys(), 0);
        for (String target : List.of("strong/b/both", "strong/b/strong", "kv/b/both", "items/b/both/item")) {
            client.expect(204, "PUT /v1/" + target + " v");
        }

        assertThat(listAll(client, "/v1/kv/b?items=true", "key")).containsExactly("both", "both");
        assertThat(client.expect(200, "GET /v1/count/b").text()).contains("\"keys\":1,\"items\":1");
        assertThat(client.expect(200, "POST /v1/clear/b").text()).contains("\"deleted\":2");
        assertThat(listAll(client, "/v1/strong/b", "key")).containsExactlyInAnyOrder("both", "strong");
    }

    @Test
    void resolvesDivergentKeysWithAMajorityRead() {
        SimHttpCluster cluster = SimHttpCluster.start(3).withStrongKeys();
        SimHttpClient client = client(cluster, 0);
        client.expect(201, "PATCH /v1/buckets/b {\"r\":3,\"pr\":3}");
        List<String> keys = List.of("changed", "deleted", "created");
        for (String key : keys.subList(0, 2)) {
            client.expect(204, "PUT /v1/strong/b/" + key + " old", "Content-Type", "text/plain");
        }
        cluster.nodes().stop(2);
        client.expect(204, "PUT /v1/strong/b/changed new", "Content-Type", "text/plain");
        client.expect(204, "PUT /v1/strong/b/created new", "Content-Type", "text/plain");
        client.expect(204, "DELETE /v1/strong/b/deleted");
        cluster.nodes().stallBackground(0);
        cluster.nodes().stop(1);
        cluster.startNodes(2);
        CollectionFixture fixture = new CollectionFixture(cluster);

        SimHttpClient stale = client(cluster, 2);
        assertThat(listAll(stale, "/v1/strong/b?values=true", "text")).containsExactly("new", "new");
        assertThat(listAll(stale, "/v1/strong/b", "key")).containsExactlyInAnyOrder("changed", "created");

        assertThat(fixture.sent(ReplicaRead.class)).as("the owners differed").isNotEmpty();
        assertThat(fixture.sent(ReplicaWrite.class)).allMatch(write -> write.kind() == WriteKind.READ_REPAIR);
        stale.expectRejected(404, "key-not-found", "GET /v1/strong/b/deleted");
        assertThat(stale.expect(200, "GET /v1/strong/b/changed").text()).isEqualTo("new");
    }

    @Test
    void oneOwnerIsNotEnoughEvenIfTheBucketAllowsIt() {
        SimHttpCluster cluster = SimHttpCluster.start(3).withStrongKeys();
        client(cluster, 0).expect(201, "PATCH /v1/buckets/b {\"r\":1}");
        cluster.nodes().stop(1);
        cluster.nodes().stop(2);

        client(cluster, 0).expect(200, "GET /v1/kv/b");
        client(cluster, 0).expectRejected(503, "not-enough-replicas", "GET /v1/strong/b");
    }

    @Test
    void omitsExpiredKeysAndLeases() {
        SimHttpCluster cluster = SimHttpCluster.start(3).withStrongKeys();
        SimHttpClient client = client(cluster, 0);
        client.expect(204, "PUT /v1/strong/b/key?ttl=1s v");
        client.expect(201, "POST /v1/locks/b/lock?ttl=1s");
        assertThat(listAll(client, "/v1/strong/b", "key")).hasSize(2);

        cluster.run(Duration.ofSeconds(5));

        assertThat(listAll(client, "/v1/strong/b", "key")).isEmpty();
        assertThat(listAll(client, "/v1/locks/b", "name")).isEmpty();
    }
}
