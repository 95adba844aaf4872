package io.gramme.node.api.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.node.api.http.exchange.PercentEncoding;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Indexes of the bucket {@code b}. JSON is written with single quotes, and queries without percent-encoding. */
record FindFixture(SimHttpCluster cluster, int nodes) {
    static FindFixture start(int nodes) {
        return new FindFixture(SimHttpCluster.start(nodes), nodes);
    }

    SimHttpClient client(int node) {
        return new SimHttpClient(cluster.data(node));
    }

    /** @param key a key, or a key and a sort key with a slash between them */
    void put(String key, String json) {
        String path = (key.contains("/") ? "/v1/items/b/" : "/v1/kv/b/") + key;
        client(0).expect(204, "PUT " + path + " " + json.replace('\'', '"'), "Content-Type", "application/json");
    }

    void define(String name, String... fields) {
        String pointers = Stream.of(fields).map(field -> '"' + field + '"').collect(Collectors.joining(","));
        client(0).expect(201, "PUT /v1/indexes/b/" + name + " {\"fields\":[" + pointers + "]}");
    }

    void create(String name, String... fields) {
        define(name, fields);
        awaitReady(name);
    }

    void awaitReady(String name) {
        cluster.await(
                name + " is ready",
                () -> cluster.data(0).get("/v1/indexes/b/" + name).json(),
                status -> status.path("state").asText().equals("ready")
                        && status.path("pendingNodes").isEmpty());
    }

    /** @param parameters each as {@code name=value} */
    static String target(String index, String... parameters) {
        return "/v1/find/b/" + index + "?"
                + Stream.of(parameters)
                        .map(parameter -> parameter.replace('\'', '"').split("=", 2))
                        .map(pair -> pair[0] + "=" + PercentEncoding.segment(pair[1].getBytes(UTF_8)))
                        .collect(Collectors.joining("&"));
    }

    Response page(String index, String... parameters) {
        return client(0).expect(200, "GET " + target(index, parameters));
    }

    /** Returns the keys of all pages, and requests each page from the next node. */
    List<String> keys(String index, String... parameters) {
        List<String> keys = new ArrayList<>();
        String cursor = "";
        for (int pages = 0; pages < 100; pages++) {
            JsonNode page = client(pages % nodes)
                    .expect(200, "GET " + target(index, parameters) + cursor)
                    .json();
            for (JsonNode row : page.path("rows")) {
                keys.add(row.path("key").asText()
                        + (row.has("sort") ? "/" + row.path("sort").asText() : ""));
            }
            if (!page.has("next")) {
                return keys;
            }
            cursor = "&cursor=" + page.path("next").asText();
        }
        throw new AssertionError("the find did not end: " + keys);
    }

    static String linkOf(Response page) {
        return String.valueOf(page.header("Link")).replaceFirst("^<(.*)>; rel=\"next\"$", "$1");
    }
}
