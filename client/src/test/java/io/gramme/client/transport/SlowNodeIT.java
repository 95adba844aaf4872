package io.gramme.client.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.common.stream.Fields;
import io.gramme.common.stream.Frame;
import io.gramme.common.stream.FrameWriter;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A node that answers once and then reads no more, until all buffers between are full. */
@Timeout(30)
class SlowNodeIT {
    private static final String YES =
            "HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: gramme/1\r\n\r\n";
    private static final int REQUESTS = 200;

    @Test
    void holdsUpNobodyWhoOnlyAsks() throws Exception {
        try (ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                SocketWire wire = new SocketWire(REQUESTS);
                TestNode other = new TestNode(
                        TestNode.Offers.STREAMS, request -> TestNode.answer(request, 200, request.target()))) {
            URI node = URI.create("http://127.0.0.1:" + server.getLocalPort());
            wire.prepare(node, Map.of());
            try (Socket slow = server.accept()) {
                RawRequest small = RawRequest.of("GET", "/small", Map.of());
                CompletableFuture<RawAnswer> first = wire.send(node, small, Duration.ofSeconds(10));
                begin(slow);
                first.join();
                RawRequest large = new RawRequest("PUT", "/large", Map.of(), new byte[200_000]);
                List<CompletableFuture<RawAnswer>> all = new ArrayList<>();
                long begun = System.nanoTime();
                for (int i = 0; i < REQUESTS; i++) {
                    all.add(wire.send(node, i % 2 == 0 ? small : large, Duration.ofSeconds(3)));
                }
                assertThat(Duration.ofNanos(System.nanoTime() - begun)).isLessThan(Duration.ofSeconds(2));
                assertThat(wire.send(other.address(), small, Duration.ofSeconds(3)))
                        .succeedsWithin(Duration.ofSeconds(2));
                for (CompletableFuture<RawAnswer> one : all) {
                    assertThat(one.handle((answer, failure) -> failure != null)).succeedsWithin(Duration.ofSeconds(6));
                }
            }
        }
    }

    private static void begin(Socket slow) throws IOException {
        String head = "";
        while (!head.endsWith("\r\n\r\n")) {
            head += (char) slow.getInputStream().read();
        }
        slow.getOutputStream().write(YES.getBytes(StandardCharsets.US_ASCII));
        slow.getInputStream().read();
        FrameWriter answer = new FrameWriter();
        answer.write(new Frame.Response(1, 204, new Fields(), new byte[0]));
        slow.getOutputStream().write(answer.take());
    }
}
