package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.common.stream.Fields;
import io.gramme.common.stream.Frame;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Client streams of real nodes. */
class StreamRouteIT {
    @RegisterExtension
    static final SharedCluster NODES = new SharedCluster();

    @Test
    void whatIsSentWithTheUpgradeRequestIsAnswered() throws IOException {
        byte[] put = RawStream.encoded(RawStream.request(1, "PUT", "/v1/kv/streams/early", "bird"), new Frame.Ping(9));
        try (RawStream stream = new RawStream(RawStream.plain(NODES.data(), 0), "", put)) {
            assertThat(stream.next()).isInstanceOf(Frame.Limits.class);
            assertThat(stream.next()).isInstanceOf(Frame.RingChanged.class);
            assertThat(stream.next()).isEqualTo(new Frame.Pong(9));
            assertThat(stream.answer(1).status()).isEqualTo(204);
            assertThat(RawStream.text(stream.ask("GET", "/v1/kv/streams/early", "")))
                    .isEqualTo("bird");
        }
    }

    @Test
    void anAnswerIsWhatHttpSaysWithoutWhatAFrameSaysItself() throws IOException {
        RawHttp.send(NODES.data(), "PUT", "/v1/kv/streams/same", "v");
        RawHttp.Answer http = RawHttp.get(NODES.data(), "/v1/kv/streams/same");
        try (RawStream stream = new RawStream(NODES.data())) {
            Frame.Response answer = stream.ask("GET", "/v1/kv/streams/same", "");
            assertThat(answer.status()).isEqualTo(http.status());
            assertThat(answer.body()).isEqualTo(http.body());
            Set<String> names = new HashSet<>(http.headers().keySet());
            names.removeAll(Set.of("date", "content-length", "cache-control"));
            Set<String> told = new HashSet<>();
            answer.fields().forEach((name, value) -> told.add(name.toLowerCase(java.util.Locale.ROOT)));
            assertThat(told).isEqualTo(names);
            for (String name : Set.of("gramme-context", "etag", "last-modified", "gramme-replies")) {
                assertThat(answer.fields().get(name)).as(name).isEqualTo(http.header(name));
            }
        }
    }

    @Test
    void answersComeAsTheyAreReady() throws IOException {
        try (RawStream stream = new RawStream(NODES.data())) {
            Frame.Response put = stream.ask("PUT", "/v1/kv/streams/watched", "1");
            Fields waits = new Fields()
                    .add("if-none-match", String.valueOf(put.fields().get("etag")))
                    .add("prefer", "wait=30");
            stream.send(new Frame.Request(1, "GET", "/v1/kv/streams/watched", waits, new byte[0]));
            assertThat(stream.ask("PUT", "/v1/kv/streams/watched?returnbody=false", "2")
                            .status())
                    .isEqualTo(204);
            assertThat(stream.answer(1).status()).isEqualTo(300);
        }
    }

    @Test
    void oneWhoAsksForNoStreamIsToldHow() throws IOException {
        RawHttp.Answer plain = RawHttp.get(NODES.data(), "/v1/stream");
        assertThat(plain.status()).isEqualTo(426);
        assertThat(plain.header("Upgrade")).isEqualTo("gramme/1");
        assertThat(plain.problem()).isEqualTo("upgrade-required");
        RawHttp.Answer other = RawHttp.once(
                NODES.data(),
                "GET",
                "/v1/stream",
                Map.of("Upgrade", "websocket", "Connection", "Upgrade"),
                new byte[0]);
        assertThat(other.status()).isEqualTo(426);
        assertThat(RawHttp.send(NODES.data(), "POST", "/v1/stream", "").status())
                .isEqualTo(405);
        Map<String, String> withBody = Map.of("Upgrade", "gramme/1", "Connection", "Upgrade", "Content-Length", "3");
        assertThat(RawHttp.once(NODES.data(), "GET", "/v1/stream", withBody, "abc".getBytes(StandardCharsets.US_ASCII))
                        .status())
                .isEqualTo(400);
        try (RawStream stream = new RawStream(NODES.data())) {
            assertThat(stream.ask("GET", "/v1/stream", "").status()).isEqualTo(400);
        }
    }

    @Test
    void anUpgradeBehindAnotherRequestIsRefused() throws IOException {
        try (RawHttp http = new RawHttp(NODES.data())) {
            String first = "GET /v1/kv/streams/none HTTP/1.1\r\nHost: h\r\n\r\n";
            String second = "GET /v1/stream HTTP/1.1\r\nHost: h\r\nConnection: Upgrade\r\nUpgrade: gramme/1\r\n\r\n";
            http.write((first + second).getBytes(StandardCharsets.US_ASCII));
            assertThat(http.read(false).status()).isEqualTo(404);
            assertThat(http.read(false).status()).isEqualTo(400);
        }
    }

    @Test
    void aListComesInPagesOnly() throws IOException {
        try (RawStream stream = new RawStream(NODES.data())) {
            stream.ask("PUT", "/v1/kv/streamlist/a", "1");
            assertThat(RawStream.text(stream.ask("GET", "/v1/kv/streamlist", "")))
                    .contains("\"a\"");
            Fields lines = new Fields().add("accept", "application/x-ndjson");
            stream.send(new Frame.Request(5, "GET", "/v1/kv/streamlist", lines, new byte[0]));
            assertThat(stream.answer(5).status()).isEqualTo(406);
        }
    }

    @Test
    void aBrokenFrameIsAnsweredBeforeTheStreamEnds() throws IOException {
        try (RawStream stream = new RawStream(NODES.data())) {
            stream.write(new byte[] {0, 0, 0, 1, 1});
            Frame.Response answer = stream.answer(0);
            assertThat(answer.status()).isEqualTo(400);
            assertThat(RawStream.text(answer)).contains("malformed-request").contains("ends before its id");
            // It may still be sending.
            stream.write(new byte[100]);
            assertThat(stream.next()).isNull();
        }
    }
}
