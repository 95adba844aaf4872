package io.gramme.cli.data;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.KeyName;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.api.QueryStringBuilder;
import org.jspecify.annotations.Nullable;

/** Fetches a bucket's keys page by page, in ring order. */
final class Listing {
    /** The largest page that a node returns. */
    static final int PAGE = 1000;

    /** The page size with values, which may be large and are held in memory. */
    private static final int PAGE_OF_VALUES = 100;

    private final CliContext tool;
    private final String bucket;
    private final @Nullable String prefix;
    private final boolean values;

    Listing(CliContext tool, String bucket, @Nullable String prefix, boolean values) {
        this.tool = tool;
        this.bucket = bucket;
        this.prefix = prefix;
        this.values = values;
    }

    /**
     * One page of keys.
     *
     * @param document the node's response
     * @param cursor the start of the next page, or {@code null} on the last page
     * @param complete whether the coverage was full
     */
    record Page(ObjectNode document, @Nullable String cursor, boolean complete) {
        JsonNode keys() {
            return document.path("keys");
        }
    }

    /**
     * Fetches one page.
     *
     * @param limit the maximum number of keys
     * @param cursor the previous page's cursor, or {@code null} for the first page
     */
    Page page(int limit, @Nullable String cursor) {
        QueryStringBuilder query = new QueryStringBuilder()
                .add("prefix", prefix)
                .add("limit", Math.min(limit, values ? PAGE_OF_VALUES : PAGE))
                .add("cursor", cursor)
                .add("values", values ? "true" : null)
                .add("timeout", tool.timeout);
        CliRequest ask = CliRequest.get("/v1/kv/" + KeyName.escaped(bucket) + query);
        CliResponse answer = tool.http(java.time.Duration.ofSeconds(30))
                .send(tool.bases(), ask)
                .orFail();
        ObjectNode document = (ObjectNode) answer.storedJson();
        String next = document.path("cursor").asText("");
        boolean full = !"partial".equals(answer.header("Gramme-Coverage"));
        return new Page(document, next.isEmpty() ? null : next, full);
    }

    /** Formats a key for display. */
    static String name(JsonNode key) {
        if (key.isTextual()) {
            return key.asText();
        }
        return key.has("key")
                ? key.path("key").asText()
                : "base64:" + key.path("keyBase64").asText();
    }
}
