package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.common.stream.Fields;
import io.gramme.common.stream.Frame;
import io.gramme.node.app.Awaiting;
import java.io.IOException;
import java.net.SocketException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Hostile input and clients on real client streams must not stop a node, block other clients or leak resources. */
class StreamFuzzIT {
    private static final int STREAMS = Integer.getInteger("gramme.fuzz.streams", 60);
    private static final long SEED = Long.getLong("gramme.fuzz.seed", 20261218);
    private static final long MAX_GROWTH_BYTES = 24 << 20;
    private static final List<String> METHODS = List.of("GET", "HEAD", "PUT", "POST", "DELETE", "PATCH", "OPTIONS");
    private static final List<String> TARGETS = List.of(
            "/v1/kv/fuzz/a",
            "/v1/kv/fuzz",
            "/v1/kv/fuzz/a?r=9",
            "/v1/ring",
            "/v1/stream",
            "/v1/batch",
            "/",
            "x",
            "/v1/buckets/b");

    @RegisterExtension
    static final ClassCluster NODES = new ClassCluster(1);

    @Test
    void noClientInputStopsANodeOrLeaks() throws Exception {
        try (Leaks leaks = new Leaks()) {
            attack(0, 20);
            awaitNoStream();
            long heap = Leaks.heap();
            attack(20, STREAMS);
            awaitNoStream();
            assertThat(leaks.buffers()).as("leaked buffers").isEmpty();
            assertThat(Leaks.heap() - heap).as("bytes of heap").isLessThan(MAX_GROWTH_BYTES);
        }
        try (RawStream stream = new RawStream(NODES.data())) {
            assertThat(stream.call("PUT", "/v1/kv/fuzz/after?w=1", "v").status())
                    .isEqualTo(204);
        }
    }

    private static void attack(int from, int to) throws IOException {
        for (int i = from; i < to; i++) {
            Random random = new Random(SEED + i);
            try (RawStream stream = new RawStream(NODES.data())) {
                byte[] bytes = RawStream.encoded(
                        request(random, 1), request(random, 2), request(random, 1), request(random, 3));
                for (int damage = random.nextInt(4); damage > 0; damage--) {
                    bytes[random.nextInt(bytes.length)] = (byte) random.nextInt(256);
                }
                int end = bytes.length - random.nextInt(2) * random.nextInt(9);
                int cut = random.nextInt(end);
                stream.write(Arrays.copyOfRange(bytes, 0, cut));
                stream.write(Arrays.copyOfRange(bytes, cut, end));
                if (random.nextInt(3) > 0) {
                    stream.send(new Frame.Ping(5));
                    readSome(stream, "seed " + (SEED + i));
                }
            } catch (SocketException reset) {
                // The node ended the stream while this client was still writing.
            }
        }
    }

    /**
     * Reads until the pong, the response to a malformed frame or the end of the stream, or until a timeout because the
     * node is waiting for the rest of a frame.
     */
    private static void readSome(RawStream stream, String seed) throws IOException {
        stream.setTimeout(100);
        try {
            for (Frame frame = stream.next(); frame != null; frame = stream.next()) {
                assertThat(frame).as(seed).isNotInstanceOf(Frame.Malformed.class);
                if (frame instanceof Frame.Response answer) {
                    assertThat(answer.status())
                            .as(seed + RawStream.text(answer))
                            .isNotEqualTo(500);
                }
                if (frame instanceof Frame.Pong || (frame instanceof Frame.Response answer && answer.id() == 0)) {
                    return;
                }
            }
        } catch (java.net.SocketTimeoutException silence) {
            // The node is waiting for more input.
        }
    }

    private static Frame.Request request(Random random, int id) {
        Fields fields = new Fields();
        for (int i = random.nextInt(3); i > 0; i--) {
            fields.add(random.nextBoolean() ? "if-match" : "x" + random.nextInt(9), "v" + random.nextInt(99));
        }
        return new Frame.Request(
                id,
                METHODS.get(random.nextInt(METHODS.size())),
                TARGETS.get(random.nextInt(TARGETS.size())),
                fields,
                new byte[random.nextInt(200)]);
    }

    private static void awaitNoStream() throws Exception {
        Awaiting.until(
                "no connection is left",
                ClassCluster.WAIT,
                () -> RawHttp.get(NODES.admin(), "/metrics").text(),
                text -> text.lines()
                        .filter(line -> line.startsWith("gramme_http_connections "))
                        .anyMatch(line -> line.endsWith(" 1") || line.endsWith(" 1.0")));
    }

    /** The client requests 100 MB and reads nothing. */
    @Test
    void aStalledReaderDoesNotBlockOtherClients() throws Exception {
        RawHttp.once(NODES.data(), "PUT", "/v1/kv/fuzz/large", Map.of(), new byte[1 << 20]);
        try (RawStream slow = new RawStream(RawStream.plain(NODES.data(), 4_096), "", new byte[0]);
                RawStream other = new RawStream(NODES.data())) {
            for (int id = 1; id <= 100; id++) {
                slow.send(RawStream.request(id, "GET", "/v1/kv/fuzz/large", ""));
            }
            for (int i = 0; i < 50; i++) {
                assertThat(other.call("GET", "/v1/kv/fuzz/none", "").status()).isEqualTo(404);
            }
            // The client finally reads, and receives every response.
            int whole = 0;
            for (int id = 1; id <= 100; id++) {
                Frame.Response answer = (Frame.Response) slow.await(Frame.Response.class::isInstance);
                assertThat(answer.status()).isIn(200, 503);
                whole += answer.status() == 200 ? 1 : 0;
            }
            assertThat(whole).isPositive();
        }
    }
}
