package io.gramme.node.api.http;

import static io.gramme.node.api.http.DocumentClient.json;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.node.app.RegionFixture;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares the buckets that a plan names with those that are full once it has been carried out. */
@Tag("full")
class PlanQuotaWarningTest {
    private static final int COLLECTIONS = 8;

    private RegionFixture fixture;
    private final List<String> buckets = new ArrayList<>();

    /**
     * Creates buckets with one collection, with two, and with many keys. The fullest node of the bucket {@code small} is
     * at 20 % of its allowance, and that of the others at 85 %.
     */
    private void start(int nodes, int replicas) {
        fixture = RegionFixture.bootstrap(
                "eu:" + nodes,
                Duration.ofMillis(20),
                Map.of("replication.partitions", "64", "replication.n", Integer.toString(replicas)));
        SimHttpClient http = new SimHttpClient(fixture.http.data(0));
        String value = "?w=" + replicas + " " + "x".repeat(1_000);
        for (int i = 0; i < COLLECTIONS; i++) {
            http.expect(204, "PUT /v1/items/one" + i + "/room/1" + value);
            http.expect(204, "PUT /v1/items/two" + i + "/room/1" + value);
            http.expect(204, "PUT /v1/items/two" + i + "/hall/1" + value);
            setQuota("one" + i, 0.85);
            setQuota("two" + i, 0.85);
        }
        http.expect(204, "PUT /v1/items/small/room/1" + value);
        setQuota("small", 0.2);
        for (int i = 0; i < 1_500; i++) {
            http.expect(204, "PUT /v1/kv/even/k" + i + "?w=" + replicas + " v");
        }
        setQuota("even", 0.85);
    }

    private void setQuota(String bucket, double used) {
        SimHttpClient http = new SimHttpClient(fixture.http.data(0));
        http.expect(201, json("PATCH /v1/buckets/" + bucket + " {'quota':1000}"));
        long quota = Math.round(1_000 * fullest(bucket) / used);
        http.expect(200, json("PATCH /v1/buckets/" + bucket + " {'quota':" + quota + "}"));
        buckets.add(bucket);
    }

    private double fullest(String bucket) {
        return Arrays.stream(fixture.nodesIn("eu"))
                .filter(node -> fixture.nodes.isReady(node))
                .mapToObj(node -> fixture.http.admin(node).get("/v1/admin/usage?bucket=" + bucket))
                .mapToDouble(usage -> usage.json().at("/buckets/0/used").asDouble())
                .max()
                .orElseThrow();
    }

    /** Stages and commits an edit, and returns the buckets that the plan named. */
    private List<String> commit(String edit) {
        SimHttpClient admin = new SimHttpClient(fixture.http.admin(0));
        Response staged = admin.expect(200, json("POST /v1/admin/plan/" + edit));
        JsonNode warnings = staged.json().path("warnings");
        assertThat(admin.expect(200, "GET /v1/admin/plan").json().path("warnings"))
                .isEqualTo(warnings);
        admin.expect(200, "POST /v1/admin/plan/commit", "If-Match", staged.header("ETag"));
        fixture.awaitBalanced();
        fixture.run(Duration.ofSeconds(30));
        return buckets.stream()
                .filter(bucket -> warnings.toString().contains("the bucket " + bucket + " may become full"))
                .toList();
    }

    private List<String> assertNamesEveryBucketThatBecomesFull(String edit) {
        List<String> named = commit(edit);

        assertThat(buckets.stream().filter(bucket -> fullest(bucket) >= 1))
                .isNotEmpty()
                .isSubsetOf(named);
        assertThat(named).doesNotContain("even", "small");
        return named;
    }

    @Test
    void aJoin() {
        start(3, 3);
        fixture.startNode("eu");
        assertNamesEveryBucketThatBecomesFull("join {'node':'n4'}");
    }

    @Test
    void aLeaveThatBringsTwoCollectionsTogether() {
        start(3, 1);
        assertThat(assertNamesEveryBucketThatBecomesFull("leave {'node':'n3'}"))
                .noneMatch(name -> name.startsWith("one"));
    }

    @Test
    void aLowerWeight() {
        start(4, 3);
        assertNamesEveryBucketThatBecomesFull("weight {'node':'n2','weight':0.5}");
    }

    @Test
    void aLowerReplicationFactor() {
        start(3, 3);
        assertNamesEveryBucketThatBecomesFull("region/set {'n':2}");
    }

    @Test
    void aPlanThatEnlargesEveryAllowanceToTheWholeQuotaNamesNoBucket() {
        start(4, 3);
        assertThat(commit("leave {'node':'n4'}")).isEmpty();
    }
}
