package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.common.stream.Fields;
import io.gramme.common.stream.Frame;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The data routes over a client stream. */
class StreamRouteTest {
    private final SimHttpCluster cluster = SimHttpCluster.start(3);

    @Test
    void responsesMatchThoseOfHttp() {
        cluster.data(0).send("PUT", "/v1/kv/streams/same", "v");
        Response http = cluster.data(0).get("/v1/kv/streams/same");
        SimStream stream = cluster.stream(0, null);
        Frame.Response response = stream.call("GET", "/v1/kv/streams/same", "");
        assertThat(response.status()).isEqualTo(http.status());
        assertThat(response.body()).isEqualTo(http.body());
        Set<String> names = new HashSet<>(http.headers().keySet());
        names.removeAll(Set.of("date", "content-length", "cache-control", "gramme-api", "gramme-since"));
        Set<String> received = new HashSet<>();
        response.fields().forEach((name, value) -> received.add(name.toLowerCase(java.util.Locale.ROOT)));
        assertThat(received).isEqualTo(names);
        for (String name : Set.of("gramme-context", "etag", "last-modified", "gramme-replies")) {
            assertThat(response.fields().get(name)).as(name).isEqualTo(http.header(name));
        }
    }

    @Test
    void responsesMayArriveOutOfOrder() {
        SimStream stream = cluster.stream(0, null);
        Frame.Response put = stream.call("PUT", "/v1/kv/streams/watched", "1");
        Fields watchHeaders = new Fields()
                .add("if-none-match", String.valueOf(put.fields().get("etag")))
                .add("prefer", "wait=30");
        stream.send(new Frame.Request(1, "GET", "/v1/kv/streams/watched", watchHeaders, new byte[0]));
        assertThat(stream.call("PUT", "/v1/kv/streams/watched?returnbody=false", "2")
                        .status())
                .isEqualTo(204);
        assertThat(stream.awaitResponse(1).status()).isEqualTo(300);
    }

    @Test
    void listsInPagesButNotAsJsonLines() {
        SimStream stream = cluster.stream(0, null);
        stream.call("PUT", "/v1/kv/streamlist/a", "1");
        assertThat(RawStream.text(stream.call("GET", "/v1/kv/streamlist", ""))).contains("\"a\"");
        Fields acceptLines = new Fields().add("accept", "application/x-ndjson");
        stream.send(new Frame.Request(5, "GET", "/v1/kv/streamlist", acceptLines, new byte[0]));
        assertThat(stream.awaitResponse(5).status()).isEqualTo(406);
    }
}
