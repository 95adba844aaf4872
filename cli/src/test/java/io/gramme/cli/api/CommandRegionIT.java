package io.gramme.cli.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.cli.FakeNode;
import io.gramme.cli.api.NodeHttp.CliRequest;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A command whose endpoints are in several regions stays in one. */
class CommandRegionIT {
    private static final CliRequest GET = CliRequest.get("/v1/kv/b/k");

    private final NodeHttp http = new NodeHttp(Duration.ofMinutes(1));
    private final List<FakeNode> nodes = new ArrayList<>();
    private final List<URI> endpoints = new ArrayList<>();

    @BeforeEach
    void start() throws IOException {
        for (String region : List.of("eu", "us", "eu")) {
            FakeNode node = new FakeNode();
            node.on("GET /v1/kv/b/k", 200, Map.of("Gramme-Regions", "1/2; local=" + region), region + nodes.size());
            node.on("PATCH /v1/kv/b/k", 204, Map.of(), "");
            node.on("GET /v1/ring", 200, Map.of(), ring(region, "serving"));
            nodes.add(node);
            endpoints.add(TargetCluster.parseAddress(node.address()));
        }
    }

    private static String ring(String localRegion, String stateOfEu) {
        return "{'region':'%s','regions':[{'name':'eu','state':'%s'},{'name':'us','state':'serving'}]}"
                .formatted(localRegion, stateOfEu)
                .replace('\'', '"');
    }

    private void stubUnavailable(int node, String line, String problem) {
        nodes.get(node).on(line, 503, Map.of(), "{\"type\":\"x/" + problem + "\",\"outcome\":\"none\"}");
    }

    @AfterEach
    void stop() {
        nodes.forEach(FakeNode::close);
    }

    @Test
    void laterRequestsSkipTheEndpointsOfOtherRegions() {
        assertThat(http.send(endpoints, GET).body()).asString().isEqualTo("eu0");
        stubUnavailable(0, "GET /v1/kv/b/k", "draining");

        assertThat(http.send(endpoints, GET).body()).asString().isEqualTo("eu2");
        assertThatThrownBy(() -> http.send(endpoints.get(1), GET)).hasMessageContaining("not in the region eu");
    }

    @Test
    void skipsARegionThatIsNotServing() {
        stubUnavailable(0, "GET /v1/kv/b/k", "region-not-serving");
        nodes.get(0).on("GET /v1/ring", 200, Map.of(), ring("eu", "filling"));

        assertThat(http.send(endpoints, GET).body()).asString().isEqualTo("us1");
        assertThat(new NodeHttp(Duration.ofMinutes(1)).resolveRegion(endpoints)).isEqualTo("us");
    }

    @Test
    void aFailedPatchIsRetriedInItsRegion() {
        stubUnavailable(0, "PATCH /v1/kv/b/k", "quorum-failed");
        CliRequest patch = new CliRequest("PATCH", "/v1/kv/b/k", Map.of(), new byte[] {1});

        assertThat(RetryingSender.patch(http, endpoints, KeyName.of("b/k"), patch)
                        .baseUri())
                .isEqualTo(endpoints.get(2));
    }
}
