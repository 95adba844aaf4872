package io.gramme.client;

import io.gramme.client.VirtualWire.ScriptedResult;
import io.gramme.client.transport.RawRequest;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.UnaryOperator;

/** A client of four nodes on virtual time, which respond to successive data requests from one list. */
final class ScriptedCluster {
    /** Every partition is owned by the nodes on the ports 7072 and 7073. */
    private static final String RING = """
            {"epoch":"1","partitions":16,"rows":[%s[2,3]],"members":[
             {"index":0,"state":"alive","data":"127.0.0.1:7070"},
             {"index":1,"state":"alive","data":"127.0.0.1:7071","zone":"b"},
             {"index":2,"state":"alive","data":"127.0.0.1:7072"},
             {"index":3,"state":"alive","data":"127.0.0.1:7073","zone":"b"}]}""".formatted("[2,3],".repeat(15));

    final Queue<ScriptedResult> responses = new ArrayDeque<>();
    /** The operation and result of each request, as reported to a listener. */
    final List<String> listenerEvents = new ArrayList<>();

    final VirtualWire wire =
            new VirtualWire(sent -> sent.request().target().startsWith("/v1/ring") ? ok(RING) : responses.remove());
    final GrammeClient client;
    final Bucket<String, String> bucket;
    final Items<String, String> collection;

    ScriptedCluster(ScriptedResult... script) {
        this(builder -> builder, script);
    }

    ScriptedCluster(UnaryOperator<GrammeClient.Builder> settings, ScriptedResult... script) {
        responses.addAll(List.of(script));
        ClientListener listener = new ClientListener() {
            @Override
            public void onRequest(String operation, String result, Duration elapsed) {
                listenerEvents.add(operation + " " + result);
            }
        };
        client = settings.apply(
                        GrammeClient.builder().endpoint("127.0.0.1:7070").listener(listener))
                .build(wire);
        bucket = client.bucket("chat", Codec.utf8(), Codec.utf8());
        collection = bucket.items("room", Codec.utf8());
    }

    /** Returns a cluster that responds without delay, for blocking calls. */
    static ScriptedCluster blocking(ScriptedResult... script) {
        ScriptedCluster cluster = new ScriptedCluster(builder -> builder.maxAttempts(1), script);
        cluster.wire.respondsImmediately = true;
        return cluster;
    }

    static ScriptedResult ok(String body) {
        return ScriptedResult.response(1, 200, Map.of(), body);
    }

    static ScriptedResult problem(int status, String type) {
        return ScriptedResult.response(1, status, Map.of(), "{\"type\":\"https://gramme.io/problems/" + type + "\"}");
    }

    RawRequest request(int index) {
        return wire.dataRequests().get(index).request();
    }

    /** Returns the method and target of each data request, without the timeout. */
    List<String> requests() {
        return wire.dataRequests().stream()
                .map(sent ->
                        sent.request().method() + " " + sent.request().target().replaceAll("[?&]timeout=.*", ""))
                .toList();
    }
}
