package io.gramme.node.api.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Map;
import java.util.stream.Stream;

/** Sends requests for documents to one node. Their JSON is written with single quotes. */
record DocumentClient(SimHttpClient http) {
    static final String MERGE_PATCH_TYPE = "application/merge-patch+json";
    static final String PATCH_TYPE = "application/vnd.gramme.patch+json";
    static final String INCREMENT_VIEWS = "{'inc':{'/views':1}}";

    static DocumentClient of(SimHttpCluster cluster, int node) {
        return new DocumentClient(new SimHttpClient(cluster.data(node)));
    }

    static String json(String quoted) {
        return quoted.replace('\'', '"');
    }

    /** Makes {@code posts} a merge bucket. */
    DocumentClient withMergeBucket() {
        http.expect(201, json("PUT /v1/buckets/posts?discardSiblings=true {'siblings':'merge'}"));
        return this;
    }

    /** Sends a patch in the format with operations. */
    Response send(String target, String patch, String... headers) {
        return http.send("PATCH " + target + " " + json(patch), withContentType(headers));
    }

    Response patch(int status, String target, String patch, String... headers) {
        return http.expect(status, "PATCH " + target + " " + json(patch), withContentType(headers));
    }

    /** Asserts a problem with the outcome {@code none}, and returns its detail. */
    String expectRejected(int status, String type, String target, String patch, String... headers) {
        Response response = send(target, patch, headers);
        StatusTableTest.assertProblem(response, status, type, "none");
        return response.json().path("detail").asText();
    }

    /** Sends a patch without advancing time. */
    SimRequest begin(String target, String patch) {
        Map<String, String> type = Map.of("Content-Type", PATCH_TYPE);
        return http.port().begin("PATCH", target, type, json(patch).getBytes(UTF_8));
    }

    String read(String target) {
        return http.expect(200, "GET " + target).text().replace('"', '\'');
    }

    private static String[] withContentType(String... headers) {
        return Stream.concat(Stream.of("Content-Type", PATCH_TYPE), Stream.of(headers))
                .toArray(String[]::new);
    }
}
