package io.gramme.node.api.http;

import static io.gramme.node.api.http.SimHttpClient.version;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.store.causality.HybridClock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The {@code Gramme-Since} with which a response lets a client begin its next strong change. */
@Tag("full")
class SuggestedSinceTest {
    private static final String KEY = "/v1/strong/shop/lamp";
    private static final String ADD = "POST " + KEY + "?add=1";
    private static final String ORIGIN = "https://app.example.org";

    private final SimHttpCluster cluster =
            SimHttpCluster.start(3, Map.of("listen.allowedOrigins", ORIGIN)).withStrongKeys();
    private final SimHttpClient client = node(0);
    private int changes;

    private SimHttpClient node(int index) {
        return new SimHttpClient(cluster.data(index));
    }

    private static long since(Response response) {
        return Long.parseLong(response.header("Gramme-Since"));
    }

    /** A repeat cannot start over, so it succeeds only with a suitable value. */
    private Response repeatAdd(SimHttpClient node, long since, String authorization) {
        return node.send(
                ADD,
                "Idempotency-Key",
                "id" + changes++,
                "Gramme-Since",
                Long.toString(since),
                "Gramme-Repeat",
                "true",
                "Authorization",
                authorization);
    }

    private void dropReceipts() {
        for (int i = 0; i < 300; i++) {
            client.expect(200, ADD);
        }
    }

    private String createToken(String definition, String authorization) {
        return "Bearer "
                + new SimHttpClient(cluster.admin(0))
                        .expect(
                                201,
                                "POST /v1/admin/tokens " + definition.replace('\'', '"'),
                                "Authorization",
                                authorization)
                        .json()
                        .path("token")
                        .asText();
    }

    @Test
    void aNewWebPageWithATokenForOneBucketGetsAValueFromTheRing() {
        dropReceipts();
        String root = createToken("{'name':'root','allow':'admin'}", "");
        String token = createToken("{'name':'page','allow':'write','buckets':['shop']}", root);

        Response ring = client.expect(200, "HEAD /v1/ring", "Authorization", token, "Origin", ORIGIN);

        assertThat(ring.header("Access-Control-Expose-Headers")).isEqualTo("*");
        assertThat(repeatAdd(client, 1, token).problemType()).isEqualTo("too-late");
        assertThat(repeatAdd(client, since(ring), token).status()).isEqualTo(200);
    }

    @Test
    void aBusyKeyAcceptsTheValueOfANodeWhoseClockIsBehind() {
        for (int behind = 0; behind < 3; behind++) {
            cluster.nodes().stepClock(behind, Duration.ofMillis(-900));
            SimHttpClient node = node(behind);
            long since = since(node.expect(200, ADD));
            for (int i = 0; i < 300; i++) {
                Response added = repeatAdd(node, since, "");
                assertThat(added.status()).as("%s", added).isEqualTo(200);
                since = since(added);
            }
            Response read = node.expect(200, "GET " + KEY);
            assertThat(since(read)).isGreaterThanOrEqualTo(version(read));
            cluster.nodes().stepClock(behind, Duration.ofMillis(900));
        }
    }

    @Test
    void aBatchSuggestsItsHighestVersionUnlessThatIsFarAhead() {
        String batch = "POST /v1/batch [{\"op\":\"get\",\"strong\":true,\"bucket\":\"shop\",\"key\":\"lamp\"}]";
        long now = since(client.expect(200, "HEAD /v1/ring"));

        long slightlyAhead = version(repeatAdd(client, now + HybridClock.of(2_000), ""));
        assertThat(since(client.expect(200, batch))).isEqualTo(slightlyAhead);

        long farAhead = version(repeatAdd(client, now + HybridClock.of(9_000), ""));
        assertThat(since(client.expect(200, batch))).isBetween(now, farAhead - HybridClock.of(5_000));
    }

    @Test
    void tooLateSuggestsTheProposersVersion() {
        long now = since(client.expect(200, "HEAD /v1/ring"));
        repeatAdd(client, now + HybridClock.of(9_000), "");

        Response late = client.expectRejected(
                409, "too-late", ADD, "Idempotency-Key", "a", "Gramme-Since", Long.toString(Long.MAX_VALUE));

        assertThat(since(late)).isEqualTo(version(late));
    }

    @Test
    void aLongPollSuggestsTheTimeOfItsResponse() {
        for (String path : List.of("/v1/kv/shop/none", "/v1/locks/shop/free")) {
            Response absent = client.expect(404, "GET " + path);

            Response later =
                    client.expect(404, "GET " + path, "If-None-Match", absent.header("ETag"), "Prefer", "wait=20");

            assertThat(HybridClock.millis(since(later) - since(absent))).isGreaterThanOrEqualTo(19_000);
        }
    }
}
