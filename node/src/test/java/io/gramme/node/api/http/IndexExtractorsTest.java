package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.ring.FeatureLevel;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The terms of indexes that are created at feature level 6, and of older ones. */
@Tag("full")
class IndexExtractorsTest {
    private static final Map<String, String> ONE_REPLICA = Map.of("replication.n", "1");
    private static final String[] PATCH = {"Content-Type", "application/vnd.gramme.patch+json"};
    private static final String BY_MAIL = "PUT /v1/indexes/b/mail {\"fields\":[\"/mail\"],\"ignoreCase\":true}";
    private static final String BY_SKU = "PUT /v1/indexes/b/sku {\"fields\":[\"/items/sku\"]}";

    private FindFixture finds;
    private SimHttpClient client;

    private void startAt(int level) {
        finds = new FindFixture(SimHttpCluster.startAt(FeatureLevel.SUPPORTED.atMost(level), 1, ONE_REPLICA), 1);
        client = finds.client(0);
    }

    private void restartWith(FeatureLevel release) {
        finds.cluster().nodes().stop(0);
        finds.cluster().nodes().setMaxLevel(0, release);
        finds.cluster().startNodes(0);
        client = finds.client(0);
    }

    private static String numbers(int from, int to) {
        return IntStream.range(from, to).boxed().toList().toString().replace(" ", "");
    }

    @Test
    void pointersEnterArraysByNameAndByPosition() {
        startAt(6);
        finds.put("array", "{'items':[{'sku':'x'},{'sku':'y'}],'at':[4.4,51.2,9]}");
        finds.put("object", "{'items':{'sku':'y'},'at':[9,9,4.4]}");
        finds.create("sku", "/items/sku");
        finds.create("depth", "/at/2");

        assertThat(finds.keys("sku", "eq=['y']")).containsExactly("array", "object");
        assertThat(finds.keys("depth", "from=5")).containsExactly("array");
    }

    @Test
    void ignoresLetterCaseInValuesAndInEveryCondition() {
        startAt(6);
        finds.put("a", "{'mail':'Ann@Example.org'}");
        finds.put("b", "{'mail':'bob@example.org'}");
        finds.put("s", "{'mail':'Stra\\u00dfe'}");
        client.expect(201, BY_MAIL);
        client.expect(200, BY_MAIL);
        finds.awaitReady("mail");

        assertThat(finds.keys("mail", "eq=['ANN@example.ORG']")).containsExactly("a");
        assertThat(finds.keys("mail", "prefix=STRASS")).containsExactly("s");
        assertThat(finds.keys("mail", "from='B'", "to='S'")).containsExactly("b");
        assertThat(client.expect(409, "PUT /v1/indexes/b/mail {\"fields\":[\"/mail\"]}")
                        .text())
                .contains("and ignores letter case");
    }

    @Test
    void anIndexFromLevel5KeepsItsRulesUntilItIsCreatedAgain() {
        startAt(5);
        restartWith(FeatureLevel.SUPPORTED);
        finds.put("old", "{'items':[{'sku':'x'}]}");
        finds.put("object", "{'items':{'sku':'x'}}");
        assertThat(client.expectRejected(409, "older-members", BY_MAIL).text()).contains("need feature level 6");
        assertThat(client.expect(201, BY_SKU).text()).contains("\"entersArrays\":false", "inside an array");
        finds.awaitReady("sku");

        new SimHttpClient(finds.cluster().admin(0)).expect(200, "POST /v1/admin/upgrade");
        finds.put("new", "{'items':[{'sku':'x'}]}");
        assertThat(client.expect(200, BY_SKU).text()).contains("\"state\":\"ready\"", "create it again");
        assertThat(finds.keys("sku", "eq=['x']")).containsExactly("object");

        client.expect(200, "DELETE /v1/indexes/b/sku");
        finds.create("sku", "/items/sku");
        assertThat(finds.keys("sku", "eq=['x']")).containsExactly("new", "object", "old");
    }

    @Test
    void aBackupsDefinitionCreatesAnIndexWithTheSameRules() {
        startAt(6);
        finds.put("array", "{'items':[{'sku':'x'}]}");
        finds.put("object", "{'items':{'sku':'x'}}");
        String create = "PUT /v1/indexes/b/sku {\"fields\":[\"/items/sku\"],\"entersArrays\":false";
        client.expectRejected(400, "invalid-parameter", create + ",\"ignoreCase\":true}");
        client.expect(201, create + "}");
        finds.awaitReady("sku");

        assertThat(finds.keys("sku", "eq=['x']")).containsExactly("object");
        assertThat(new SimHttpClient(finds.cluster().admin(0))
                        .expect(200, "GET /v1/admin/backup/source")
                        .text())
                .contains("\"entersArrays\":false");
    }

    /** Writes 11 siblings with distinct fields to each of 17 keys, and returns the statuses. */
    private List<Integer> putSiblings() {
        finds.create("abc", "/a", "/b", "/c");
        return IntStream.range(0, 17 * 11)
                .mapToObj(i -> "PUT /v1/kv/b/k" + i / 11 + " "
                        + "{\"a\":@,\"b\":@,\"c\":#}"
                                .replace("#", i % 11 == 0 ? "null" : "@")
                                .replace("@", "" + i % 11))
                .map(put -> client.send(put).status())
                .toList();
    }

    @Test
    void siblingsHaveOnlyTheCombinationsThatAMergeCanShow() {
        startAt(6);
        assertThat(putSiblings()).containsOnly(204);
        assertThat(finds.keys("abc", "eq=[10]")).hasSize(17);
    }

    @Test
    void anIndexFromLevel5RefusesTheSiblingThatWouldStopItsFinds() {
        startAt(5);
        assertThat(putSiblings())
                .filteredOn(status -> status != 204)
                .hasSize(17)
                .containsOnly(413);
        assertThat(finds.keys("abc", "eq=[9]")).hasSize(17);
    }

    private void putAndRemoveTags() {
        client.expect(201, "PUT /v1/buckets/b {\"siblings\":\"merge\"}");
        finds.create("tags", "/tags");
        finds.put("k", "{'tags':" + numbers(0, 1_000) + "}");
        client.expect(204, "PATCH /v1/kv/b/k {\"remove\":{\"/tags\":" + numbers(5, 1_000) + "}}", PATCH);
    }

    private static String addTags(int from, int to) {
        return "PATCH /v1/kv/b/k {\"add\":{\"/tags\":" + numbers(from, to) + "}}";
    }

    @Test
    void removedElementsLeaveRoomForNewOnes() {
        startAt(6);
        putAndRemoveTags();
        client.expect(204, addTags(2_000, 2_030), PATCH);
        assertThat(finds.keys("tags", "eq=[2029]")).containsExactly("k");
        assertThat(finds.keys("tags", "eq=[5]")).isEmpty();
        client.expectRejected(413, "too-large-to-index", addTags(3_000, 3_990), PATCH);
    }

    @Test
    void anIndexFromLevel5ExplainsHowToGetRidOfRemovedElements() {
        startAt(5);
        putAndRemoveTags();
        assertThat(client.expectRejected(413, "too-large-to-index", addTags(2_000, 2_030), PATCH)
                        .text())
                .contains("995 elements that patches removed", "get the document and put it again");

        finds.put("k", client.expect(200, "GET /v1/kv/b/k").text());
        client.expect(204, addTags(2_000, 2_030), PATCH);
    }
}
