package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A read reports the TTL with which a write keeps the key's expiry time. */
class RemainingTtlTest {
    private static final long MINUTE_MILLIS = 60_000;

    private final SimHttpCluster cluster = SimHttpCluster.start(3);

    private void put(String target, String body) {
        byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
        int status = cluster.data(0)
                .request("PUT", target, Map.of("Content-Type", "application/json"), bytes)
                .status();
        assertThat(status).isBetween(200, 204);
    }

    private String ttl(String key) {
        return cluster.data(0).get("/v1/kv/" + key).header("Gramme-Ttl");
    }

    private long ttlMillis(String key) {
        return Long.parseLong(ttl(key).replace("ms", ""));
    }

    @Test
    void countsDownAndFollowsTheLongestLivedSibling() {
        put("/v1/kv/b/k?ttl=30m", "1");
        cluster.run(Duration.ofSeconds(5));
        assertThat(ttlMillis("b/k")).isBetween(29 * MINUTE_MILLIS, 30 * MINUTE_MILLIS - 5_000);
        put("/v1/kv/b/k?ttl=1h", "2");
        put("/v1/kv/b/k?ttl=1m", "3");
        assertThat(ttlMillis("b/k")).isBetween(59 * MINUTE_MILLIS, 60 * MINUTE_MILLIS);
        put("/v1/kv/b/k", "4");
        assertThat(ttl("b/k")).isNull();
    }

    @Test
    void aReadOfOneSiblingReportsItsOwnTtl() {
        put("/v1/kv/b/k?ttl=30m", "1");
        String siblings = cluster.data(0)
                .request("GET", "/v1/kv/b/k", Map.of("Accept", "application/vnd.gramme.siblings+json"), new byte[0])
                .text();
        String tag = siblings.replaceAll("(?s).*\"tag\":\"([^\"]+)\".*", "$1");
        put("/v1/kv/b/k", "2");
        assertThat(ttlMillis("b/k?sibling=" + tag)).isBetween(29 * MINUTE_MILLIS, 30 * MINUTE_MILLIS);
    }

    @Test
    void aNotModifiedResponseReportsTheCurrentExpiry() {
        put("/v1/kv/b/k?ttl=1h", "1");
        Response first = cluster.data(0).get("/v1/kv/b/k");
        cluster.run(Duration.ofSeconds(5));

        Response unchanged =
                new SimHttpClient(cluster.data(0)).expect(304, "GET /v1/kv/b/k", "If-None-Match", first.header("ETag"));

        assertThat(unchanged.header("Gramme-Ttl")).matches("3594\\d{3}ms");
        assertThat(unchanged.header("Gramme-Expires")).isNotNull().isEqualTo(first.header("Gramme-Expires"));
    }

    /** A document keeps its ETag when it gains or loses a TTL, and a 304 cannot remove a cached header. */
    @Test
    void cachesMayNotStoreAnExpiryTime() {
        put("/v1/buckets/docs", "{\"siblings\":\"merge\"}");
        cluster.run(Duration.ofSeconds(5));
        SimHttpClient client = new SimHttpClient(cluster.data(0));
        put("/v1/kv/docs/k", "{\"a\":1}");
        Response permanent = client.expect(200, "GET /v1/kv/docs/k");
        assertThat(permanent.header("Cache-Control")).isEqualTo("no-cache");

        client.expect(
                204,
                "PUT /v1/kv/docs/k?ttl=1h {\"a\":1}",
                "Content-Type",
                "application/json",
                "Gramme-Context",
                permanent.header("Gramme-Context"));

        Response unchanged = client.expect(304, "GET /v1/kv/docs/k", "If-None-Match", permanent.header("ETag"));
        assertThat(unchanged.header("Gramme-Ttl")).isNotNull();
        assertThat(unchanged.header("Cache-Control")).isEqualTo("no-store");
        assertThat(client.expect(200, "GET /v1/kv/docs/k").header("Cache-Control"))
                .isEqualTo("no-store");
    }

    @Test
    void isAbsentForTheDefaultTtlOfTheBucketOnly() {
        put("/v1/buckets/carts", "{\"ttl\":\"7d\"}");
        cluster.run(Duration.ofSeconds(5));
        put("/v1/kv/carts/sliding", "1");
        put("/v1/kv/carts/fixed?ttl=30m", "1");
        assertThat(cluster.data(0).get("/v1/kv/carts/sliding").header("Gramme-Expires"))
                .isNotNull();
        assertThat(ttl("carts/sliding")).isNull();
        assertThat(ttlMillis("carts/fixed")).isBetween(29 * MINUTE_MILLIS, 30 * MINUTE_MILLIS);
    }
}
