package io.gramme.node.api.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.Await;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Change feeds on real connections. */
class ChangeRouteIT {
    private static final byte[] EMPTY_BODY = {};

    @RegisterExtension
    static final ClusterExtension NODES = new ClusterExtension(1);

    /** Requests a feed as nginx does by default: by HTTP/1.0, whose responses have no chunks. */
    private static Socket follow(String target) throws IOException {
        Socket socket = new Socket();
        socket.setReceiveBufferSize(64 << 10);
        socket.setSoTimeout((int) ClusterExtension.WAIT.toMillis());
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), NODES.dataPort()));
        socket.getOutputStream().write(("GET /v1/changes/" + target + " HTTP/1.0\r\n\r\n").getBytes(US_ASCII));
        return socket;
    }

    /** Reads the head of the response and its first cursor. */
    private static BufferedReader readFirstCursor(Socket socket) throws IOException {
        BufferedReader lines = new BufferedReader(new InputStreamReader(socket.getInputStream(), US_ASCII));
        while (!lines.readLine().isEmpty()) {
            // Skips a header.
        }
        assertThat(lines.readLine()).startsWith("{\"type\":\"cursor\"");
        return lines;
    }

    private static void awaitOpenFeeds(int count) throws Exception {
        Await.until(
                count + " feeds are open",
                ClusterExtension.WAIT,
                () -> RawHttp.get(NODES.adminPort(), "/metrics").text(),
                metrics -> metrics.lines().anyMatch(line -> line.matches("gramme_feeds_open " + count + "(\\.0)?")));
    }

    @Test
    void aConsumerThatReadsLateReceivesMoreThanTheBuffersHold() throws IOException {
        try (Socket socket = follow("large")) {
            BufferedReader lines = readFirstCursor(socket);
            for (int i = 0; i < 20; i++) {
                Response stored =
                        RawHttp.once(NODES.dataPort(), "PUT", "/v1/kv/large/k" + i, Map.of(), new byte[1 << 20]);
                assertThat(stored.status()).isEqualTo(204);
            }

            Set<String> keys = new HashSet<>();
            while (keys.size() < 20) {
                String line = lines.readLine();
                if (line.startsWith("{\"type\":\"value\"")) {
                    keys.add(line.substring(0, line.indexOf("\"etag\"")));
                } else {
                    assertThat(line).startsWith("{\"type\":\"cursor\"");
                }
            }
        }
    }

    @Test
    void closesTheFeedWhenItsConsumerDisconnects() throws Exception {
        try (Socket socket = follow("quiet?heartbeat=60s")) {
            readFirstCursor(socket);
            awaitOpenFeeds(1);
        }
        awaitOpenFeeds(0);
    }

    @Test
    void aFeedThatDoesNotFollowLeavesItsConnectionUsable() throws IOException {
        try (RawHttp http = new RawHttp(NODES.dataPort())) {
            String pollPath = "/v1/changes/polled?follow=false";
            String cursor = SimFeed.lastCursor(http.request("GET", pollPath, Map.of(), EMPTY_BODY));
            http.request("PUT", "/v1/kv/polled/k", Map.of(), new byte[1]);

            assertThat(SimFeed.keys(http.request("GET", pollPath + "&cursor=" + cursor, Map.of(), EMPTY_BODY)))
                    .containsExactly("k");
        }
    }

    @Test
    void anHttp10ResponseEndsWithItsConnection() throws IOException {
        try (Socket socket = follow("quiet?from=start&follow=false")) {
            assertThat(readFirstCursor(socket).lines()).contains("{\"type\":\"synced\"}");
        }
    }
}
