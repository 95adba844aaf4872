package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.common.stream.Fields;
import io.gramme.common.stream.Frame;
import io.gramme.node.app.Await;
import java.io.IOException;
import java.net.SocketException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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
    static final ClusterExtension NODES = new ClusterExtension(1);

    @Test
    void noClientInputStopsANodeOrLeaks() throws Exception {
        try (LeakDetector leaks = new LeakDetector()) {
            sendMalformed(0, 20);
            awaitStreamsClosed();
            long baselineBytes = LeakDetector.usedHeapBytes();
            sendMalformed(20, STREAMS);
            awaitStreamsClosed();
            assertThat(leaks.leakedBuffers()).as("leaked buffers").isEmpty();
            assertThat(LeakDetector.usedHeapBytes() - baselineBytes)
                    .as("bytes of heap")
                    .isLessThan(MAX_GROWTH_BYTES);
        }
        try (RawStream stream = new RawStream(NODES.dataPort())) {
            assertThat(stream.call("PUT", "/v1/kv/fuzz/after?w=1", "v").status())
                    .isEqualTo(204);
        }
    }

    private static void sendMalformed(int from, int to) throws IOException {
        for (int i = from; i < to; i++) {
            Random random = new Random(SEED + i);
            try (RawStream stream = new RawStream(NODES.dataPort())) {
                byte[] bytes = RawStream.encode(
                        request(random, 1), request(random, 2), request(random, 1), request(random, 3));
                for (int corruptions = random.nextInt(4); corruptions > 0; corruptions--) {
                    bytes[random.nextInt(bytes.length)] = (byte) random.nextInt(256);
                }
                int end = bytes.length - random.nextInt(2) * random.nextInt(9);
                int split = random.nextInt(end);
                stream.write(Arrays.copyOfRange(bytes, 0, split));
                stream.write(Arrays.copyOfRange(bytes, split, end));
                if (random.nextInt(3) > 0) {
                    stream.send(new Frame.Ping(5));
                    readResponses(stream, "seed " + (SEED + i));
                }
            } catch (SocketException e) {
                // The node ended the stream while this client was still writing.
            }
        }
    }

    /**
     * Reads until the pong, the response to a malformed frame or the end of the stream, or until a timeout because the
     * node is waiting for the rest of a frame.
     */
    private static void readResponses(RawStream stream, String seed) throws IOException {
        stream.setTimeoutMillis(100);
        try {
            for (Frame frame = stream.next(); frame != null; frame = stream.next()) {
                assertThat(frame).as(seed).isNotInstanceOf(Frame.Malformed.class);
                if (frame instanceof Frame.Response response) {
                    assertThat(response.status())
                            .as(seed + RawStream.text(response))
                            .isNotEqualTo(500);
                }
                if (frame instanceof Frame.Pong || (frame instanceof Frame.Response error && error.id() == 0)) {
                    return;
                }
            }
        } catch (java.net.SocketTimeoutException e) {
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

    private static void awaitStreamsClosed() throws Exception {
        Await.until(
                "no connection is left",
                ClusterExtension.WAIT,
                () -> RawHttp.get(NODES.adminPort(), "/metrics").text(),
                text -> text.lines()
                        .filter(line -> line.startsWith("gramme_http_connections "))
                        .anyMatch(line -> line.endsWith(" 1") || line.endsWith(" 1.0")));
    }

    /** The client reads nothing at first. If it has made memory tight, the node may disconnect it after a second. */
    @ParameterizedTest
    @CsvSource({"100, true", "5, false"})
    void aStalledReaderDoesNotBlockOtherClients(int megabytes, boolean isTight) throws Exception {
        String path = "/v1/kv/fuzz/large" + megabytes;
        RawHttp.once(NODES.dataPort(), "PUT", path, Map.of(), new byte[1 << 20]);
        try (RawStream slow = new RawStream(RawStream.connectPlain(NODES.dataPort(), 4_096), "", new byte[0]);
                RawStream other = new RawStream(NODES.dataPort())) {
            for (int id = 1; id <= megabytes; id++) {
                slow.send(RawStream.request(id, "GET", path, ""));
            }
            for (int i = 0; i < 50; i++) {
                assertThat(other.call("GET", "/v1/kv/fuzz/none", "").status()).isEqualTo(404);
            }
            // The client finally reads, and receives every response.
            int succeeded = 0;
            for (int id = 1; id <= megabytes; id++) {
                Frame frame = slow.next();
                while (frame != null && !(frame instanceof Frame.Response)) {
                    frame = slow.next();
                }
                if (frame == null && isTight) {
                    return;
                }
                Frame.Response response = (Frame.Response) frame;
                assertThat(response).as("response %d", id).isNotNull();
                assertThat(response.status()).isIn(200, 503);
                succeeded += response.status() == 200 ? 1 : 0;
            }
            assertThat(succeeded).isPositive();
        }
    }
}
