package io.gramme.client.transport;

import static io.gramme.client.transport.WireFixture.NEVER;
import static io.gramme.client.transport.WireFixture.WAIT_LIMIT;
import static io.gramme.client.transport.WireFixture.awaitFailure;
import static io.gramme.client.transport.WireFixture.timeOut;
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

/** A node that responds once and then stops reading, so the socket buffers fill up. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class SlowNodeIT {
    private static final String YES =
            "HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: gramme/1\r\n\r\n";
    private static final int REQUESTS = 200;

    /** The node never reads again and the requests never time out, so a blocking send would never return. */
    @Test
    void blocksNeitherSendersNorOtherNodesNorTimeouts() throws Exception {
        try (ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                SocketWire wire = new SocketWire(REQUESTS);
                TestNode healthyNode = new TestNode(
                        TestNode.UpgradeMode.STREAMS, request -> TestNode.response(request, 200, request.target()))) {
            URI node = URI.create("http://127.0.0.1:" + server.getLocalPort());
            wire.prepare(node, Map.of());
            try (Socket slowSocket = server.accept()) {
                RawRequest small = RawRequest.of("GET", "/small", Map.of());
                CompletableFuture<RawAnswer> first = wire.send(node, small, WAIT_LIMIT);
                upgradeAndRespondOnce(slowSocket);
                first.join();
                RawRequest large = new RawRequest("PUT", "/large", Map.of(), new byte[200_000]);
                List<CompletableFuture<RawAnswer>> responses = new ArrayList<>();
                for (int i = 0; i < REQUESTS; i++) {
                    responses.add(wire.send(node, i % 2 == 0 ? small : large, NEVER));
                }
                assertThat(wire.send(healthyNode.address(), small, NEVER)).succeedsWithin(WAIT_LIMIT);
                for (CompletableFuture<RawAnswer> response : responses) {
                    timeOut(wire, response, Duration.ZERO);
                }
                assertThat(responses).allMatch(future -> awaitFailure(future).timeout());
            }
        }
    }

    private static void upgradeAndRespondOnce(Socket slowSocket) throws IOException {
        String head = "";
        while (!head.endsWith("\r\n\r\n")) {
            head += (char) slowSocket.getInputStream().read();
        }
        slowSocket.getOutputStream().write(YES.getBytes(StandardCharsets.US_ASCII));
        slowSocket.getInputStream().read();
        FrameWriter response = new FrameWriter();
        response.write(new Frame.Response(1, 204, new Fields(), new byte[0]));
        slowSocket.getOutputStream().write(response.drain());
    }
}
