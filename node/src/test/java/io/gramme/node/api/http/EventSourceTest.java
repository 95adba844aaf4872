package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.api.http.exchange.HttpCall;
import io.gramme.node.api.http.exchange.Problem;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The failures of event streams, as a browser's {@code EventSource} receives them. */
class EventSourceTest {
    private static final String FEED = "GET /v1/changes/shop?follow=false";
    private static final String EVENT_STREAM = "text/event-stream";
    private static final String CURSOR_OF_ANOTHER_CLUSTER = "EF4hmkcBAAAAAQAAAAEAAACcQdB74mNfqA";

    private static Response connect(SimHttpCluster.Port port, String line, String lastEventId) {
        SimHttpClient client = new SimHttpClient(port);
        return lastEventId.isEmpty()
                ? client.send(line, "Accept", EVENT_STREAM, "Pragma", "no-cache")
                : client.send(line, "Accept", EVENT_STREAM, "Pragma", "no-cache", "Last-Event-ID", lastEventId);
    }

    private static String field(Response response, String name) {
        return response.text()
                .lines()
                .filter(line -> line.startsWith(name + ": "))
                .map(line -> line.substring(name.length() + 2))
                .findFirst()
                .orElse("");
    }

    private static void drain(SimHttpCluster cluster) {
        cluster.admin(0).send("POST", "/v1/admin/drain", "");
        cluster.await(
                "requests are rejected", () -> cluster.data(0).get("/v1/kv/shop/k"), read -> read.status() == 503);
    }

    private static void assertErrorEvent(Response response, String type) {
        assertThat(response.status()).as(response.text()).isEqualTo(200);
        assertThat(response.header("Content-Type")).isEqualTo(EVENT_STREAM);
        assertThat(response.header("Cache-Control")).isEqualTo("no-store");
        assertThat(field(response, "event")).isEqualTo("error");
        assertThat(field(response, "data"))
                .startsWith("{\"type\":\"error\",\"problem\":{\"type\":\"https://gramme.io/problems/" + type + "\"")
                .endsWith("}}");
        assertThat(response.text()).endsWith("\n\n");
    }

    @Test
    void keepsItsCursorAndReconnectsDuringADrain() {
        SimHttpCluster cluster = SimHttpCluster.start(1);
        String cursor = field(connect(cluster.data(0), FEED, ""), "id");
        new SimHttpClient(cluster.data(0)).expect(204, "PUT /v1/kv/shop/missed v");
        drain(cluster);

        Response refused = connect(cluster.data(0), FEED, cursor);

        assertErrorEvent(refused, "draining");
        assertThat(field(refused, "retry")).isEqualTo("1000");
        assertThat(field(refused, "id")).isNotEmpty().isEqualTo(cursor);
        assertThat(cluster.admin(0).get("/metrics").text())
                .contains("route=\"/v1/changes\",method=\"GET\",code=\"503\"} 1\n");
        cluster.admin(0).send("POST", "/v1/admin/undrain", "");
        assertThat(connect(cluster.data(0), FEED, cursor).text()).contains("\"key\":\"missed\"");
    }

    @Test
    void reconnectsWhileTheNodeStarts() {
        SimHttpCluster cluster = SimHttpCluster.startFirstOf(3);
        assertErrorEvent(connect(cluster.data(0), FEED, ""), "starting");
        assertErrorEvent(connect(cluster.admin(0), FEED, ""), "starting");
    }

    @Test
    void aRateLimitedStreamOfClusterEventsReconnectsToo() {
        SimHttpCluster cluster = SimHttpCluster.start(1);
        SimHttpClient admin = new SimHttpClient(cluster.admin(0));
        String create = "POST /v1/admin/tokens {\"name\":\"proxy\",\"allow\":[\"admin\"],\"requests\":\"1/s\"}";
        String bearer =
                "Bearer " + admin.expect(201, create).json().path("token").asText();
        IntStream.range(0, 3).forEach(i -> admin.send("GET /v1/admin/members", "Authorization", bearer));

        assertErrorEvent(
                admin.send(
                        "GET /v1/admin/events", "Accept", EVENT_STREAM, "Pragma", "no-cache", "Authorization", bearer),
                "rate-limited");
    }

    @Test
    void reconnectsAfterARejectedConnection() {
        Map<String, String> headers = Map.of("Accept", EVENT_STREAM, "Pragma", "no-cache");
        SimRequest request = new SimRequest("GET", "/v1/changes/shop", headers, new byte[0]);
        request.deliverTo(http -> HttpCall.reject(http, Problem.of(503, "overloaded", "no connection"), "1"));
        assertErrorEvent(request.response(), "overloaded");
    }

    @Test
    void receivesCursorTooOldOnceAndIsThenClosed() {
        SimHttpCluster.Port port = SimHttpCluster.start(1).data(0);
        String line = FEED + "&cursor=" + CURSOR_OF_ANOTHER_CLUSTER;

        Response tooOld = connect(port, line, "");

        assertErrorEvent(tooOld, "cursor-too-old");
        assertThat(connect(port, line, field(tooOld, "id")).status()).isEqualTo(400);
    }

    @Test
    void otherConsumersOfServerSentEventsReceiveStatuses() {
        SimHttpCluster cluster = SimHttpCluster.start(1);
        SimHttpClient client = new SimHttpClient(cluster.data(0));
        client.expect(410, FEED, "Accept", EVENT_STREAM, "Last-Event-ID", CURSOR_OF_ANOTHER_CLUSTER);
        drain(cluster);
        client.expect(503, FEED, "Accept", EVENT_STREAM, "Cache-Control", "no-cache");
        client.expect(503, FEED, "Accept", EVENT_STREAM + ", application/problem+json", "Pragma", "no-cache");
        Map<String, String> eventSource = Map.of("Accept", EVENT_STREAM, "Pragma", "no-cache");
        assertThat(cluster.admin(0)
                        .request("GET", "/health/ready", eventSource, new byte[0])
                        .status())
                .isEqualTo(503);
    }
}
