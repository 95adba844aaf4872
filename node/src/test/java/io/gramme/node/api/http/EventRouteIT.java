package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The event stream, which needs a connection that stays open. */
class EventRouteIT {
    @RegisterExtension
    static final ClusterExtension NODES = new ClusterExtension(1);

    /** Reads until the third event; a faulty stream would end or block forever. */
    @Test
    void streamsAsServerSentEvents() throws IOException {
        try (Socket socket = new Socket("127.0.0.1", NODES.adminPort())) {
            socket.setSoTimeout(120_000);
            String request = "GET /v1/admin/events HTTP/1.1\r\nHost: x\r\nAccept: text/event-stream\r\n\r\n";
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            BufferedReader reader =
                    new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
            List<String> lines = new ArrayList<>();
            while (lines.stream().filter(line -> line.startsWith("id: ")).count() < 3) {
                String line = reader.readLine();
                assertThat(line).isNotNull();
                lines.add(line);
            }
            assertThat(lines.get(0)).contains("200");
            assertThat(lines).anyMatch(line -> line.equalsIgnoreCase("content-type: text/event-stream"));
            assertThat(lines).anyMatch(line -> line.startsWith("data: {\"sequence\":"));
        }
    }
}
