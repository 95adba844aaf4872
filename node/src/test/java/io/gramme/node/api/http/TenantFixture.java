package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.node.app.NodeInspector;
import io.gramme.node.app.RegionFixture;
import io.gramme.node.store.storage.KeySpace;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A simulated cluster with one bucket for each kind of key. JSON is written with single quotes. */
final class TenantFixture {
    static final int VALUE_BYTES = 500;

    final RegionFixture regions;
    final SimHttpCluster cluster;

    /** A kind of key, and the bucket of that name. */
    enum Kind {
        PLAIN("/v1/kv/plain/k"),
        ITEMS("/v1/items/items/c%d/s"),
        DOCUMENTS("/v1/kv/documents/k"),
        STRONG("/v1/strong/strong/k");

        private final String prefix;

        Kind(String prefix) {
            this.prefix = prefix;
        }

        String bucket() {
            return name().toLowerCase(Locale.ROOT);
        }

        String path(int key) {
            return prefix.replace("%d", Integer.toString(key / 2)) + key;
        }
    }

    /** @param layout as for {@link RegionFixture#bootstrap} */
    TenantFixture(String layout, Map<String, String> settings) {
        regions = RegionFixture.bootstrap(layout, Duration.ofMillis(20), settings);
        cluster = regions.http.withStrongKeys();
        client(0).expect(201, "PUT /v1/buckets/documents {\"siblings\":\"merge\"}");
    }

    static void forEachKind(Consumer<Kind> action) {
        Stream.of(Kind.values()).forEach(action);
    }

    SimHttpClient client(int node) {
        return new SimHttpClient(cluster.data(node));
    }

    void set(int node, String bucket, String settings) {
        Response response = client(node).send("PATCH /v1/buckets/" + bucket + " " + settings.replace('\'', '"'));
        assertThat(response.status()).as("%s", response).isIn(200, 201);
    }

    void drop(int node, Kind kind) {
        set(node, kind.bucket(), "{'state':'closed'}");
        set(node, kind.bucket(), "{'state':'dropped'}");
    }

    /** Writes a value of about this size, without a context. A document gets it by a patch. */
    Response write(int node, Kind kind, int key, int bytes, String... headers) {
        String value = "{'v':'" + "x".repeat(bytes) + "'}";
        return kind == Kind.DOCUMENTS
                ? new DocumentClient(client(node)).send(kind.path(key), "{'merge':" + value + "}", headers)
                : client(node).send("PUT " + kind.path(key) + " " + DocumentClient.json(value), headers);
    }

    /** Replaces what a read returns. */
    Response overwrite(int node, Kind kind, int key, int bytes) {
        String context = client(node).send("GET " + kind.path(key)).header("Gramme-Context");
        return kind == Kind.STRONG || kind == Kind.DOCUMENTS
                ? write(node, kind, key, bytes)
                : write(node, kind, key, bytes, "Gramme-Context", context);
    }

    void writeKeys(int node, Kind kind, int from, int to) {
        IntStream.range(from, to).forEach(key -> assertAccepted(write(node, kind, key, VALUE_BYTES)));
    }

    /** Writes new keys until the quota refuses one, and returns its number. */
    int fill(int node, Kind kind, int from) {
        for (int key = from; key < from + 200; key++) {
            Response response = write(node, kind, key, VALUE_BYTES);
            if (response.status() != 204) {
                assertOverQuota(response);
                cluster.run(Duration.ofMillis(100));
                return key;
            }
        }
        throw new AssertionError("the quota of " + kind + " refused nothing");
    }

    void delete(int node, Kind kind, int key) {
        client(node).expect(204, "DELETE " + kind.path(key) + (kind == Kind.STRONG ? "" : "?force"));
    }

    static void assertAccepted(Response response) {
        assertThat(response.status()).as("%s", response).isEqualTo(204);
    }

    static void assertOverQuota(Response response) {
        StatusTableTest.assertProblem(response, 409, "quota-exceeded", "none");
    }

    JsonNode usage(int node, String bucket) {
        return cluster.admin(node)
                .get("/v1/admin/usage?bucket=" + bucket)
                .json()
                .at("/buckets/0");
    }

    NodeInspector inspector(int node) {
        return new NodeInspector(cluster.node(node));
    }

    void assertCountsAreExact(int node) {
        assertThat(inspector(node).countedSizes()).isEqualTo(inspector(node).scannedSizes());
    }

    /** Returns the key spaces in which a node has records of the kinds' buckets. */
    List<KeySpace> occupiedSpaces(int node) {
        List<String> buckets = Stream.of(Kind.values()).map(Kind::bucket).toList();
        return Stream.of(KeySpace.values())
                .filter(space -> inspector(node).keys(space).stream()
                        .anyMatch(key -> buckets.contains(new String(key.bucket(), StandardCharsets.UTF_8))))
                .toList();
    }

    void awaitRemoved(int... nodes) {
        for (int node : nodes) {
            cluster.await("node " + node + " has removed all keys", () -> occupiedSpaces(node), List::isEmpty);
        }
    }
}
