package io.gramme.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.client.VirtualWire.ScriptedResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The events that a listener receives for whole requests. */
class ClientListenerTest {
    private static ScriptedResult respond(VirtualWire.SentRequest sent) {
        String target = sent.request().target();
        String problem = "{\"type\":\"https://gramme.io/problems/%s\",\"outcome\":\"none\"}";
        if (target.contains("/none")) {
            return ScriptedResult.response(
                    2, 404, Map.of("gramme-request-id", "q"), problem.formatted("key-not-found"));
        }
        if (target.contains("/full")) {
            return ScriptedResult.response(
                    3, 409, Map.of("gramme-request-id", "q"), problem.formatted("too-many-siblings"));
        }
        return ScriptedResult.response(1, 200, Map.of("gramme-request-id", "q"), "x");
    }

    @Test
    void aBatchIsReportedWithTheFailureOfItsOperations() {
        String results =
                "{'results':[{'status':404,'problem':{'type':'x/key-not-found'}},{'status':403,'problem':{'type':'x/forbidden'}}]}";
        ScriptedCluster cluster = ScriptedCluster.blocking(ScriptedCluster.ok(results.replace('\'', '"')));
        Batch batch = cluster.client.batch();
        batch.get(cluster.bucket, "absent");
        batch.get(cluster.bucket, "secret");
        cluster.wire.run(batch.send());
        assertThat(cluster.listenerEvents).containsExactly("batch forbidden");
    }

    @Test
    void anErrorLineOfAFeedIsReported() {
        List<String> events = new ArrayList<>();
        FeedCluster cluster = new FeedCluster(builder -> builder.listener(new ClientListener() {
            @Override
            public void onRequest(String operation, String result, Duration elapsed) {
                events.add(operation + " " + result);
            }
        }));
        new FeedReader<>(cluster.bucket.async(), From.now(), ChangeOptions.defaults(), () -> {}).start();
        cluster.lastResponse().send("{\"type\":\"error\",\"problem\":" + FeedCluster.problem(503, "draining") + "}\n");
        assertThat(events).containsExactly("changes draining");
    }

    /** For example, a listener whose library is missing. */
    @Test
    void aFailingListenerAffectsNeitherResponsesNorOtherListeners() {
        List<String> events = new ArrayList<>();
        VirtualWire wire = new VirtualWire(ClientListenerTest::respond);
        GrammeClient client = GrammeClient.builder()
                .endpoint("http://127.0.0.1:7070")
                .listener(new ClientListener() {
                    @Override
                    public void onRequest(String operation, String result, Duration elapsed) {
                        throw new NoClassDefFoundError("as the test wants it");
                    }
                })
                .listener(new ClientListener() {
                    @Override
                    public void onRequest(String operation, String result, Duration elapsed) {
                        events.add(operation);
                    }
                })
                .build(wire);
        AsyncBucket<String, String> bucket =
                client.bucket("cart", Codec.utf8(), Codec.utf8()).async();
        assertThat(wire.run(bucket.get("a"))).isCompleted();
        assertThat(events).containsExactly("get");
    }

    @Test
    void reportsOperationResultAndDurationOfEachRequest() {
        List<String> events = new ArrayList<>();
        VirtualWire wire = new VirtualWire(ClientListenerTest::respond);
        GrammeClient client = GrammeClient.builder()
                .endpoint("http://127.0.0.1:7070")
                .listener(new ClientListener() {
                    @Override
                    public void onRequest(String operation, String result, Duration elapsed) {
                        events.add(operation + " " + result + " " + elapsed.toMillis());
                    }
                })
                .build(wire);
        AsyncBucket<String, String> bucket =
                client.bucket("cart", Codec.utf8(), Codec.utf8()).async();
        wire.run(bucket.get("a"));
        wire.run(bucket.get("none"));
        wire.run(bucket.create("b", "x"));
        wire.run(bucket.put("full", "x", Context.none()));
        wire.run(bucket.delete("a", new Context("c")));
        assertThat(events)
                .containsExactly(
                        "get ok 1", "get not-found 2", "create ok 1", "put too-many-siblings 3", "delete ok 1");
    }
}
