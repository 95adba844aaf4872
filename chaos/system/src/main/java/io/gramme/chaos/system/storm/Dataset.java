package io.gramme.chaos.system.storm;

import static io.gramme.chaos.system.storm.Mix.LARGE;
import static io.gramme.chaos.system.storm.Mix.MEDIUM;
import static io.gramme.chaos.system.storm.Mix.SMALL;
import static io.gramme.chaos.system.storm.Request.text;

import io.gramme.testkit.load.Responses;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The buckets of a cluster, and the data that the requests of a {@link Workload} read.
 *
 * @param leaseToken the token of the lock {@code locks/held}
 */
record Dataset(String leaseToken) {
    static final int PAGES = 256;
    static final int FILES = 34;
    static final int ITEMS = 10;
    static final int FORKS = 4;
    static final int SHARED_KEYS = 2;

    static Dataset load(StormCluster cluster) {
        for (String bucket : List.of("values", "items", "pages", "files", "sized")) {
            cluster.require("PUT", "/v1/buckets/" + bucket, List.of(text("{\"siblings\":\"lww\"}")));
        }
        cluster.nodes.enableDocuments("documents");
        cluster.require("PUT", "/v1/indexes/pages/group", List.of(text("{\"fields\":[\"/group\"]}")));
        IntStream.range(0, PAGES).parallel().forEach(key -> store(cluster, "kv/pages/" + key, MEDIUM));
        IntStream.range(0, FILES).forEach(key -> store(cluster, "kv/files/" + key, LARGE));
        IntStream.range(0, ITEMS).forEach(sort -> store(cluster, "items/sized/collection/" + sort, LARGE));
        for (int bytes : List.of(SMALL, MEDIUM, LARGE, cluster.setup.maxValueBytes())) {
            List.of("kv/sized/" + bytes, "items/sized/" + bytes + "/0", "strong/sized/" + bytes)
                    .forEach(path -> store(cluster, path, bytes));
        }
        for (int sibling = 0; sibling < FORKS; sibling++) {
            List.of("kv/forked/key", "items/forked/key/0").forEach(path -> store(cluster, path, LARGE));
        }
        IntStream.range(0, SHARED_KEYS).forEach(key -> store(cluster, "kv/documents/" + key, LARGE));
        store(cluster, "kv/values/watched", SMALL);
        cluster.require("GET", "/v1/find/pages/group?limit=1", List.of());
        return new Dataset(
                Responses.json(cluster.require("POST", "/v1/locks/locks/held?ttl=24h&timeout=15s", List.of()))
                        .path("token")
                        .asText());
    }

    private static void store(StormCluster cluster, String path, int bytes) {
        cluster.require("PUT", "/v1/" + path + "?timeout=15s", new Value(0, bytes).parts());
    }
}
