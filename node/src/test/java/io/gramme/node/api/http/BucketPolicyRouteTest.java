package io.gramme.node.api.http;

import static io.gramme.node.api.http.DocumentClient.json;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.ring.FeatureLevel;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Who may change a bucket's policy and when, and the tokens that pay for work. */
class BucketPolicyRouteTest {
    private static final String SETTINGS = "/v1/buckets/b ";

    private SimHttpCluster cluster;
    private SimHttpClient http;
    private String[] root = {};

    private void start(SimHttpCluster started) {
        cluster = started;
        http = new SimHttpClient(cluster.data(0));
    }

    private Response set(int status, String members) {
        return http.expect(status, json("PATCH " + SETTINGS + "{" + members + "}"), root);
    }

    private String[] token(String members) {
        Response created =
                new SimHttpClient(cluster.admin(0)).expect(201, json("POST /v1/admin/tokens {" + members + "}"), root);
        return new String[] {
            "Authorization", "Bearer " + created.json().path("token").asText()
        };
    }

    @Test
    void aPutAndADeleteKeepThePolicyAndInvalidValuesAreNamed() {
        start(SimHttpCluster.start(3));
        set(201, "'quota':'1 KiB','share':'8','protected':'Yes'");
        http.expect(200, json("PUT " + SETTINGS + "{'r':1}"));
        http.expect(204, "DELETE /v1/buckets/b");
        assertThat(DocumentClient.of(cluster, 2).read("/v1/buckets/b"))
                .contains("'r':null", "'quota':1024,'share':8,'state':null,'protected':true");

        for (String invalid : List.of(
                "'quota':0", "'quota':'lots'", "'quota':[1]", "'share':17", "'state':'gone'", "'protected':2")) {
            assertThat(set(400, invalid).text()).contains(invalid.split("'", -1)[1] + " is ", "expected");
        }
    }

    @Test
    void onlyTheClustersAdministratorChangesThePolicy() {
        start(SimHttpCluster.start(3));
        root = token("'name':'root','allow':'admin'");
        String[] owner = token("'name':'owner','allow':'admin','buckets':'b'");
        set(201, "'quota':1000");

        http.expectRejected(403, "forbidden", json("PATCH " + SETTINGS + "{'quota':null}"), owner);
        String document = http.expect(200, "GET /v1/buckets/b", owner).text();
        assertThat(http.expect(200, "PUT " + SETTINGS + document.replace("\"r\":null", "\"r\":1"), owner)
                        .text())
                .contains("\"r\":1", "\"quota\":1000");
    }

    @Test
    void aPolicyAndATokenThatPaysForWorkNeedTheUpgrade() {
        start(SimHttpCluster.startAt(FeatureLevel.SUPPORTED.atMost(6), 3, Map.of()));
        assertThat(set(409, "'state':'closed'").text()).contains("older-members", "state needs feature level 7");
        assertThat(set(201, "'r':1,'quota':null").text()).doesNotContain("quota");
        new SimHttpClient(cluster.admin(0))
                .expectRejected(
                        409,
                        "older-members",
                        json("POST /v1/admin/tokens {'name':'t','allow':'admin','requests':'2/s','chargeWork':true}"));
    }

    @Test
    void aDropNeedsAClosedUnprotectedBucketAndAMajorityAndIsFinal() {
        start(SimHttpCluster.start(3));
        http.expect(204, "PUT /v1/kv/b/k v");
        assertThat(set(409, "'state':'dropped'").text()).contains("only a closed bucket");
        set(201, "'protected':true");
        http.expectRejected(403, "bucket-protected", "POST /v1/clear/b");
        http.expectRejected(403, "bucket-protected", "POST /v1/clear/b/collection");
        set(200, "'state':'closed'");
        for (String line : List.of(
                "GET /v1/kv/b/k",
                "PUT /v1/kv/b/k v",
                "GET /v1/kv/b",
                "GET /v1/count/b",
                "GET /v1/items/b/k",
                "GET /v1/changes/b")) {
            http.expectRejected(403, "bucket-closed", line);
        }
        assertThat(set(409, "'state':'dropped'").text()).contains("protected");
        set(200, "'protected':false,'state':'open'");
        http.expect(200, "GET /v1/kv/b/k");

        set(201, "'state':'closed'");
        cluster.nodes().stop(1);
        cluster.nodes().stop(2);
        assertThat(set(409, "'state':'dropped'").text()).contains("needs a majority");
        cluster.startNodes(1, 2);
        cluster.run(Duration.ofSeconds(10));
        set(200, "'state':'dropped'");
        set(200, "'state':'dropped'");
        set(410, "'state':'open'");
        http.expectRejected(410, "bucket-dropped", "DELETE /v1/buckets/b");
        http.expectRejected(410, "bucket-dropped", "GET /v1/kv/b/k");
    }

    @Test
    void aTokenPaysForTheOperationsOfBatchesAndClearsOnlyIfItWasCreatedSo() {
        start(SimHttpCluster.start(3));
        root = token("'name':'root','allow':'admin'");
        List<String> puts = IntStream.range(0, 40)
                .mapToObj(key -> "{'op':'put','bucket':'b','key':'k" + key + "','text':'v'}")
                .toList();
        String[] old = token("'name':'old','allow':'read,write','requests':'2/s'");
        http.batch("", puts, old);
        http.expect(200, "GET /v1/kv/b/k1", old);

        String[] paying = token("'name':'new','allow':'read,write','requests':'2/s','chargeWork':true");
        http.batch("", puts, paying);
        assertThat(http.expect(429, "GET /v1/kv/b/k1", paying).header("Retry-After"))
                .isEqualTo("20");
        cluster.run(Duration.ofSeconds(21));
        assertThat(http.expect(200, "POST /v1/clear/b", paying)
                        .json()
                        .path("deleted")
                        .asInt())
                .isEqualTo(2);
        http.expect(429, "GET /v1/kv/b/k1", paying);
    }

    @Test
    void aTokenPaysForTheBytesThatAPatchRewritesOnAnyNode() {
        start(SimHttpCluster.start(4));
        root = token("'name':'root','allow':'admin'");
        set(201, "'siblings':'merge'");
        String[] writer = token("'name':'writer','allow':'write'");
        String[] paying = token("'name':'new','allow':'write','bytes':'8KiB/s','chargeWork':true");
        http.expect(
                204,
                json("PUT /v1/kv/b/k {'text':'" + "x".repeat(50_000) + "'}"),
                writer[0],
                writer[1],
                "Content-Type",
                "application/json");
        for (int node = 0; node < 4; node++) {
            SimHttpClient client = new SimHttpClient(cluster.data(node));
            String[] headers = {paying[0], paying[1], "Content-Type", "application/merge-patch+json"};
            client.expect(204, json("PATCH /v1/kv/b/k {'n':" + node + "}"), headers);
            client.expect(429, json("PATCH /v1/kv/b/k {'n':9}"), headers);
        }
    }

    @Test
    void usageCountsTheKeysRequestsAndRefusalsOfBucketsWithoutSettingsToo() {
        start(SimHttpCluster.start(3));
        set(201, "'quota':1");
        http.expect(204, "PUT /v1/kv/b/first?w=3 v");
        http.expectRejected(409, "quota-exceeded", "PUT /v1/kv/b/second v");
        http.batch(
                "",
                List.of(
                        "{'op':'put','bucket':'b','key':'third','text':'v'}",
                        "{'op':'put','bucket':'c','key':'k','text':'v'}"));
        cluster.run(Duration.ofSeconds(1));

        SimHttpClient admin = new SimHttpClient(cluster.admin(0));
        JsonNode buckets = admin.expect(200, "GET /v1/admin/usage").json().path("buckets");
        assertThat(buckets)
                .extracting(bucket -> List.of("bucket", "keys", "requests", "refusals", "allowance").stream()
                        .map(field -> bucket.path(field).asText())
                        .toList())
                .containsExactly(List.of("b", "1", "3", "2", "1"), List.of("c", "1", "1", "0", ""));
        assertThat(admin.expect(200, "GET /v1/admin/usage?bucket=c").json().path("buckets"))
                .hasSize(1);
    }

    @Test
    void aFullBucketRefusesAResolutionBeyondItsSiblingsAndAPatchOfAnAbsentDocument() {
        start(SimHttpCluster.start(3));
        http.expect(204, "PUT /v1/kv/b/k?w=3 1");
        http.expect(204, "PUT /v1/kv/b/k?w=3 2");
        http.expect(201, json("PATCH /v1/buckets/d {'siblings':'merge','quota':1}"));
        String[] patch = {"Content-Type", "application/merge-patch+json"};
        http.expect(204, json("PATCH /v1/kv/d/k?w=3 {'a':1,'b':2}"), patch);
        set(201, "'quota':1");

        String context = http.expect(300, "GET /v1/kv/b/k").header("Gramme-Context");
        http.expectRejected(409, "quota-exceeded", "PUT /v1/kv/b/k " + "x".repeat(1_000), "Gramme-Context", context);
        http.expect(204, "PUT /v1/kv/b/k 1,2", "Gramme-Context", context);
        http.expectRejected(409, "quota-exceeded", json("PATCH /v1/kv/d/absent {'a':null}"), patch);
        String stale = http.expect(200, "GET /v1/kv/d/k").header("Gramme-Context");
        String[] put = {"Content-Type", "application/json", "Gramme-Context", stale};
        http.expect(204, json("PUT /v1/kv/d/k {'a':3,'b':4}"), put);
        http.expectRejected(409, "quota-exceeded", json("PUT /v1/kv/d/k {'a':5,'b':6}"), put);
        http.expect(204, json("PATCH /v1/kv/d/k {'a':null}"), patch);
    }
}
