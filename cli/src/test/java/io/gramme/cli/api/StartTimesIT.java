package io.gramme.cli.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.cli.FakeNode;
import io.gramme.cli.api.NodeHttp.CliRequest;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The {@code Gramme-Start-By} of the CLI's changes. */
class StartTimesIT {
    private static final String START_BY = "Gramme-Start-By";
    private static final URI NODE = URI.create("http://node:7070");
    private static final Map<String, String> CLOCK = Map.of("Gramme-Clock", "5000");
    private static final CliRequest PUT = new CliRequest("PUT", "/x", Map.of(), null);

    private final AtomicLong nanos = new AtomicLong();
    private final StartTimes times = new StartTimes(nanos::get);

    private Map<String, String> headersAfter(int seconds, CliRequest request) {
        nanos.addAndGet(Duration.ofSeconds(seconds).toNanos());
        return times.add(NODE, request, Duration.ofSeconds(8)).headers();
    }

    @Test
    void changeMustStartWithinItsLimitWhileTheNodeSendsItsClock() {
        times.onResponse(new CliResponse(NODE, 200, CLOCK, new byte[0]));
        assertThat(headersAfter(2, PUT)).containsEntry(START_BY, "15000");
        assertThat(headersAfter(0, CliRequest.get("/x"))).isEmpty();

        times.onResponse(new CliResponse(NODE, 200, Map.of("Gramme-Time", "7000"), new byte[0]));
        assertThat(headersAfter(0, PUT)).isEmpty();
    }

    @Test
    void startTimesResumeWhenTheRetriesAfterAnExpiryAreOver() {
        times.onResponse(new CliResponse(NODE, 408, CLOCK, new byte[0]));

        assertThat(headersAfter(29, PUT)).isEmpty();
        assertThat(headersAfter(1, PUT)).containsKey(START_BY);
    }

    @ParameterizedTest
    @ValueSource(strings = {"PUT", "PATCH"})
    void expiredChangeIsSentToAnotherEndpointWithoutAStartTime(String method) throws IOException {
        try (FakeNode first = new FakeNode();
                FakeNode second = new FakeNode()) {
            first.on("GET /x", 200, CLOCK, "")
                    .on(method + " /x", 408, CLOCK, "{\"type\":\"x/attempt-expired\",\"outcome\":\"none\"}");
            second.on("GET /x", 200, CLOCK, "").on(method + " /x", 204, CLOCK, "");
            List<URI> nodes =
                    List.of(URI.create("http://" + first.address()), URI.create("http://" + second.address()));
            NodeHttp http = new NodeHttp(Duration.ofSeconds(30));
            nodes.forEach(node -> http.send(node, CliRequest.get("/x")));

            assertThat(http.send(nodes, new CliRequest(method, "/x", Map.of(), null))
                            .status())
                    .isEqualTo(204);

            assertThat(first.requests)
                    .filteredOn(sent -> sent.line().startsWith(method))
                    .singleElement()
                    .matches(sent -> sent.headers().containsKey(START_BY));
            assertThat(second.requests).noneMatch(sent -> sent.headers().containsKey(START_BY));
        }
    }
}
