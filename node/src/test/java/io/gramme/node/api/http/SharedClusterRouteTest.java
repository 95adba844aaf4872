package io.gramme.node.api.http;

import static io.gramme.node.api.http.DocumentClient.json;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The share of a cluster and the authority of a token that is restricted to buckets. */
@Tag("full")
class SharedClusterRouteTest {
    private static final String CITY = json(" {'fields':['/city']}");
    private static final int RED_BUCKETS = 32;

    private SimHttpCluster cluster;
    private SimHttpClient http;
    private SimHttpClient admin;
    private String[] root = {};
    private String[] red;
    private String[] blue;

    private void start(int nodes) {
        cluster = SimHttpCluster.start(nodes).withStrongKeys();
        http = new SimHttpClient(cluster.data(0));
        admin = new SimHttpClient(cluster.admin(0));
        root = token("'name':'root','allow':'read,write,admin'");
        red = team("red", RED_BUCKETS);
        blue = team("blue", RED_BUCKETS);
    }

    private String[] team(String name, int buckets) {
        String names =
                IntStream.range(0, buckets).mapToObj(i -> "'" + name + i + "'").collect(Collectors.joining(","));
        return token("'name':'" + name + "','allow':'read,write,admin','buckets':[" + names + "]");
    }

    private JsonNode createToken(String members) {
        return admin.expect(201, json("POST /v1/admin/tokens {" + members + "}"), root)
                .json();
    }

    private String[] token(String members) {
        return new String[] {
            "Authorization", "Bearer " + createToken(members).path("token").asText()
        };
    }

    private Response set(String bucket, String members, String... token) {
        return http.send(json("PATCH /v1/buckets/" + bucket + " {" + members + "}"), token);
    }

    private List<SimRequest> begin(int count, IntFunction<String> target, String... token) {
        return IntStream.range(0, count)
                .mapToObj(i -> cluster.data(0).begin("GET", target.apply(i), Map.of(token[0], token[1]), new byte[0]))
                .toList();
    }

    private static long refusals(List<SimRequest> requests) {
        return requests.stream()
                .filter(request -> request.isDone() && request.response().status() == 503)
                .count();
    }

    @Test
    void aTokenGetsTheWholeLimitOfFeedsAndLeavesSomeForOthers() {
        start(1);
        String[] green = team("green", 1);

        List<SimRequest> first = begin(200, i -> "/v1/changes/red" + i % RED_BUCKETS, red);
        cluster.run(Duration.ofSeconds(1));
        List<SimRequest> second = begin(200, i -> "/v1/changes/blue" + i % RED_BUCKETS, blue);
        cluster.run(Duration.ofSeconds(1));
        List<SimRequest> third = begin(1, i -> "/v1/changes/green0", green);
        cluster.run(Duration.ofSeconds(1));

        assertThat(200 - refusals(first)).isEqualTo(128);
        assertThat(200 - refusals(second)).isBetween(20L, 31L);
        assertThat(refusals(third)).isZero();
    }

    @Test
    void aTokenLeavesListsAndFindsForOthers() {
        start(3);
        http.expect(201, "PUT /v1/indexes/blue0/city" + CITY, blue);
        IntStream.range(0, RED_BUCKETS).forEach(i -> http.expect(201, "PUT /v1/indexes/red" + i + "/city" + CITY, red));
        cluster.run(Duration.ofSeconds(20));
        cluster.nodes().addLatency(0, Duration.ofMillis(20));

        for (String target : List.of("/v1/kv/%s", "/v1/count/%s", "/v1/find/%s/city?from=1")) {
            List<SimRequest> flood = begin(400, i -> target.formatted("red" + i % RED_BUCKETS), red);
            List<SimRequest> quiet = begin(3, i -> target.formatted("blue0"), blue);
            cluster.runUntil("the quiet requests end", () -> quiet.stream().allMatch(SimRequest::isDone));

            assertThat(quiet)
                    .as(target)
                    .extracting(request -> request.response().status())
                    .containsOnly(200);
            cluster.run(Duration.ofSeconds(10));
            assertThat(refusals(flood)).as(target).isPositive();
        }
    }

    @Test
    void aTokenGetsAllIndexesOfItsBucketsAndLeavesSomeForOthers() {
        start(1);
        for (int i = 0; i < 8 * RED_BUCKETS; i++) {
            http.expect(201, "PUT /v1/indexes/red" + i / 8 + "/i" + i % 8 + CITY, red);
        }
        for (int i = 0; i < 52; i++) {
            http.expect(201, "PUT /v1/indexes/blue" + i / 8 + "/i" + i % 8 + CITY, blue);
        }

        assertThat(http.expect(409, "PUT /v1/indexes/blue9/i" + CITY, blue).text())
                .contains("the token's buckets have 52 indexes");
        http.expect(200, "PUT /v1/indexes/blue0/i0" + CITY, blue);
        http.expect(201, "PUT /v1/indexes/green0/i" + CITY, team("green", 1));
        http.expect(201, "PUT /v1/indexes/blue9/i" + CITY, root);
    }

    @Test
    void aTokenInDebtKeepsItsLeaseButGetsNoMoreThanItsRate() {
        start(1);
        for (String limit : List.of("'requests':'20/s','chargeWork':true", "'bytes':'2KiB/s'")) {
            String[] team = token("'name':'t" + limit.length() + "','allow':'read,write'," + limit);
            String lock = "/v1/locks/jobs/nightly?token="
                    + http.expect(201, "POST /v1/locks/jobs/nightly?ttl=15s", team)
                            .json()
                            .path("token")
                            .asText();
            http.batch("?timeout=30s", Collections.nCopies(1_000, "{'op':'get','bucket':'jobs','key':'k'}"), team);

            for (int renewal = 0; renewal < 4; renewal++) {
                cluster.run(Duration.ofSeconds(5));
                http.expect(200, "PUT " + lock + "&ttl=15s", team);
            }
            http.expect(429, "GET /v1/kv/jobs/k", team);
            http.expect(429, "POST /v1/locks/jobs/other", team);
            List<SimRequest> burst = IntStream.range(0, 150)
                    .mapToObj(
                            i -> cluster.data(0).begin("PUT", lock + "&ttl=15s", Map.of(team[0], team[1]), new byte[0]))
                    .toList();
            cluster.run(Duration.ofSeconds(2));
            assertThat(burst).extracting(request -> request.response().status()).contains(200, 429);
            http.expect(204, "DELETE " + lock, team);
        }
    }

    @Test
    void aTokenReadsTheUsageOfItsOwnBucketsOnEveryNode() {
        start(3);
        for (String bucket : List.of("red0", "red1", "blue0")) {
            http.expect(204, "PUT /v1/kv/" + bucket + "/k?w=3 v", root);
        }
        String[] writer = token("'name':'writer','allow':'write','buckets':['red0']");

        for (String node : List.of("n1", "n2")) {
            String usage = "GET /v1/admin/usage?node=" + node;
            assertThat(admin.expect(200, usage, red).json().findValuesAsText("bucket"))
                    .containsExactly("red0", "red1");
            assertThat(admin.expect(200, usage + "&bucket=red1", red).json().findValuesAsText("bucket"))
                    .containsExactly("red1");
            assertThat(admin.expect(200, usage, root).json().findValuesAsText("bucket"))
                    .containsExactly("blue0", "red0", "red1");
            admin.expect(403, usage + "&bucket=blue0", red);
            admin.expect(400, usage + "&bucket=red0&bucket=blue0", red);
            admin.expect(403, usage, writer);
        }
        admin.expect(403, "GET /v1/admin/cluster", red);
    }

    @Test
    void protectionRefusesTheDropOfAnIndexAndHidingSiblings() {
        start(3);
        http.expect(201, "PUT /v1/indexes/red0/city" + CITY, red);
        http.expect(204, "PUT /v1/kv/red0/k one", red);
        http.expect(204, "PUT /v1/kv/red0/k two", red);
        set("red0", "'protected':true", root);

        for (String[] token : List.of(red, root)) {
            http.expectRejected(403, "bucket-protected", "DELETE /v1/indexes/red0/city", token);
            for (String change : List.of("PATCH %s {'siblings':'lww'}", "PUT %s {'siblings':'merge'}")) {
                http.expectRejected(403, "bucket-protected", json(change.formatted("/v1/buckets/red0")), token);
            }
        }
        http.expect(300, "GET /v1/kv/red0/k", red);
        http.expect(200, "GET /v1/indexes/red0/city", red);

        assertThat(set("red0?discardSiblings=true", "'protected':false,'siblings':'lww'", root)
                        .status())
                .isEqualTo(200);
        http.expect(200, "DELETE /v1/indexes/red0/city", red);
    }

    @Test
    void protectionAllowsWhatAnApplicationRepeatsAtEveryStart() {
        start(3);
        assertThat(set("red0", "'protected':true,'siblings':'lww'", root).status())
                .isEqualTo(201);
        set("red1", "'protected':true", root);

        assertThat(set("red0", "'siblings':'lww','ttl':'1h'", red).status()).isEqualTo(200);
        assertThat(set("red1", "'siblings':'keep'", red).status()).isEqualTo(200);
        http.expect(201, "PUT /v1/indexes/red0/city" + CITY, red);
        http.expect(404, "DELETE /v1/indexes/red0/former", red);
    }

    @Test
    void aBucketNameWithAnAsteriskGetsAWarning() {
        start(1);

        assertThat(createToken("'name':'a','allow':'read','buckets':['red.cart','red.*']")
                        .path("notes"))
                .singleElement()
                .asString()
                .contains("exact name red.*", "not a wildcard");
        assertThat(createToken("'name':'b','allow':'read','buckets':['red.cart']")
                        .path("notes"))
                .isEmpty();
    }
}
