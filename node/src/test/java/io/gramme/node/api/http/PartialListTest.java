package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** {@code partial} and {@code next} on lists of keys and locks. */
class PartialListTest {
    private static final List<String> LISTS = List.of("GET /v1/kv/b", "GET /v1/strong/b", "GET /v1/locks/b");

    private final SimHttpCluster cluster = SimHttpCluster.start(4).withStrongKeys();
    private final SimHttpClient client = new SimHttpClient(cluster.data(0));

    @Test
    void aPageThatWouldOmitKeysFailsUnlessTheCallerAllowsThat() {
        cluster.nodes().stop(2);
        cluster.nodes().stop(3);
        cluster.run(Duration.ofSeconds(30));

        for (String list : LISTS) {
            assertThat(client.expect(200, list + "?partial=allow").header("Gramme-Coverage"))
                    .isEqualTo("partial");
            assertThat(client.expectRejected(503, "not-enough-replicas", list)
                            .json()
                            .path("code")
                            .asText())
                    .isEqualTo("partial-list");
            client.expectRejected(503, "not-enough-replicas", list + "?partial=fail");
            client.expectRejected(400, "invalid-parameter", list + "?partial=true");
        }
        client.expectRejected(503, "not-enough-replicas", "GET /v1/kv/b", "Accept", "application/x-ndjson");
        client.expectRejected(503, "not-enough-replicas", "GET /v1/count/b");
    }

    @Test
    void everyListContinuesWithNextAndKeepsTheOptionInItsLink() {
        for (String key : List.of("x", "y")) {
            client.expect(204, "PUT /v1/kv/b/" + key + " v");
            client.expect(201, "POST /v1/locks/b/" + key);
        }

        for (String list : LISTS) {
            Response page = client.expect(200, list + "?limit=1&partial=allow");
            assertThat(page.header("Link"))
                    .contains(
                            "&partial=allow&cursor=" + page.json().path("next").asText() + ">");
        }
        JsonNode lastLine = SimFeed.lines(client.expect(200, "GET /v1/kv/b?limit=1", "Accept", "application/x-ndjson"))
                .get(1);
        assertThat(lastLine.path("next").asText())
                .isNotEmpty()
                .isEqualTo(lastLine.path("cursor").asText());
    }
}
