package io.gramme.cli.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.output.Json;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Tests how the reports of several nodes are merged. */
class TopTest {
    private static JsonNode json(String text) throws IOException {
        return Json.read(text.replace('\'', '"'));
    }

    @Test
    void sumsCountsPerKeyAndAddsUnreportedCountsToTheErrorBound() throws IOException {
        String key = "{'bucket':'b','key':'%s','requests':%d,'reads':%<d,'writes':0,'bytes':0,'error':1}";
        ObjectNode merged = TopCounts.merge(
                List.of(
                        json("{'seconds':30,'requests':100,'others':4,'keys':[" + String.format(key, "k", 30) + ","
                                + String.format(key, "one", 50) + "]}"),
                        json("{'seconds':50,'requests':200,'others':7,'keys':[" + String.format(key, "k", 40) + "]}")),
                "keys",
                "reads",
                10);
        assertThat(Json.compact(merged))
                .isEqualTo(
                        "{\"seconds\":50.0,\"requests\":300,\"others\":11,\"keys\":["
                                + "{\"bucket\":\"b\",\"key\":\"k\",\"requests\":70,\"reads\":70,\"writes\":0,\"bytes\":0,\"error\":2},"
                                + "{\"bucket\":\"b\",\"key\":\"one\",\"requests\":50,\"reads\":50,\"writes\":0,\"bytes\":0,\"error\":8}]}");
    }

    @Test
    void countsTheItemsOfACollectionSeparately() throws IOException {
        JsonNode report = json("{'keys':[{'bucket':'b','key':'k','sort':'a','requests':3},"
                + "{'bucket':'b','key':'k','sortBase64':'/w==','requests':2},{'bucket':'b','key':'k','requests':1}]}");
        ObjectNode merged = TopCounts.merge(List.of(report, report), "keys", "requests", 10);
        assertThat(merged.path("keys").findValuesAsText("requests")).containsExactly("6", "4", "2");
        assertThat(TopCounts.format(merged, "keys")).contains("b/k --sort a ", "b/k --sort %FF ");
    }

    @Test
    void countsAStrongKeySeparatelyFromThePlainKey() throws IOException {
        JsonNode report = json("{'keys':[{'bucket':'b','key':'k','strong':true,'requests':3},"
                + "{'bucket':'b','key':'k','requests':1}]}");
        ObjectNode merged = TopCounts.merge(List.of(report, report), "keys", "requests", 10);
        assertThat(merged.path("keys").findValuesAsText("requests")).containsExactly("6", "2");
    }

    @Test
    void debugBundlesOmitSortKeys() throws IOException {
        JsonNode slow = json("{'requests':[{'bucket':'b','key':'k','sort':'alice'},"
                + "{'bucket':'b','key':'k','sortBase64':'/w=='}]}");
        assertThat(DebugBundle.redactKeys(slow, new HashMap<>()))
                .isEqualTo(json("{'requests':[{'bucket':'b','keyNumber':1},{'bucket':'b','keyNumber':2}]}"));
    }

    @Test
    void theErrorBudgetCoversAllNodes() throws IOException {
        String row = "{'objectives':[{'bucket':'b','objective':'availability','allowed':0.01,'requests':%s,'missed':%s,"
                + "'hourRequests':100,'hourMissed':1}]}";
        ObjectNode merged =
                BucketObjectives.merge(List.of(json(String.format(row, 900, 1)), json(String.format(row, 100, 4))), 10);
        JsonNode objective = merged.path("objectives").get(0);
        assertThat(objective.path("budgetLeft").asDouble()).as("5 of 10").isEqualTo(0.5);
        assertThat(objective.path("burnRate").asDouble()).isEqualTo(1);
    }

    @Test
    void showsWhenCountingStarted() throws IOException {
        String row = "{'seconds':%d,'objectives':[{'bucket':'b','objective':'availability','allowed':0.01}]}";
        JsonNode month = json(String.format(row, 30 * 86_400));
        JsonNode restarted = json(String.format(row, 7_300));
        assertThat(BucketObjectives.format(month, List.of(month, month))).doesNotContain("started");
        assertThat(BucketObjectives.format(month, List.of(month, restarted)))
                .endsWith("counted since the nodes started, 2h to 30d ago\n");
    }

    @Test
    void sharedSlowRequestsOmitTheirKeys() throws IOException {
        JsonNode slow = json("{'requests':[{'bucket':'b','key':'alice','millis':3},{'bucket':'b','keyBase64':'/w=='},"
                + "{'bucket':'b','key':'alice'},{'bucket':'b','operation':'list'}],'fsyncs':[]}");
        assertThat(Json.compact(DebugBundle.redactKeys(slow, new HashMap<>())))
                .isEqualTo("{\"requests\":[{\"bucket\":\"b\",\"millis\":3,\"keyNumber\":1},"
                        + "{\"bucket\":\"b\",\"keyNumber\":2},{\"bucket\":\"b\",\"keyNumber\":1},"
                        + "{\"bucket\":\"b\",\"operation\":\"list\"}],\"fsyncs\":[]}");
    }

    @Test
    void reportsASlowDiskButNotASingleSlowFsync() throws IOException {
        String report = "{'requests':[{'id':'r','operation':'put','bucket':'b','key':'k','millis':9}],"
                + "'fsyncs':[{'millis':%s},{'millis':%s},{'millis':%s}]}";
        Map<String, JsonNode> nodes = new TreeMap<>();
        nodes.put("n1", json(String.format(report, 900, 3, 2)));
        nodes.put("n2", json(String.format(report, 4, 2, 2)));
        assertThat(SlowRequests.format(SlowRequests.merge(nodes, 10))).doesNotContain("is slow");
        nodes.put("n3", json(String.format(report, 800, 120.5, 90)));
        assertThat(SlowRequests.format(SlowRequests.merge(nodes, 10)))
                .contains("the disk of n3 is slow: its slower fsyncs take 120.5 ms, those of n1 3.0\n");
    }

    /**
     * The receiving node records only that the coordinator was slow; the coordinator records which replica was slow.
     */
    @Test
    void listsAForwardedWriteOnceWithTheCauseOfItsDelay() throws IOException {
        String request = "{'requests':[{'id':'r','operation':'put','bucket':'b','key':'k','who':'%s','millis':%s,"
                + "'longest':{'phase':'%s','node':'%s','millis':90},'replicas':[]%s}]}";
        Map<String, JsonNode> nodes = new TreeMap<>();
        nodes.put("n1", json(String.format(request, "shop", "91", "forward", "n2", ",'status':204")));
        nodes.put("n2", json(String.format(request, "n1", "90", "write", "n3", ",'passedOn':true")));
        ObjectNode merged = SlowRequests.merge(nodes, 10);
        assertThat(merged.path("requests")).hasSize(1);
        assertThat(SlowRequests.format(merged)).contains("n1    put b/k     204  shop  n3 to write, 90.0");
        nodes.remove("n1");
        assertThat(SlowRequests.merge(nodes, 10).path("requests")).hasSize(1);
    }
}
