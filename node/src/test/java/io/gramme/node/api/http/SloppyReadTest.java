package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Gets while two of five nodes are down. */
@Tag("full")
class SloppyReadTest {
    private static final int KEYS = 40;

    @Test
    void everyGetSucceedsAndReportsIfOnlyOneOwnerTookPart() {
        SimHttpCluster cluster = SimHttpCluster.start(5);
        SimHttpClient client = new SimHttpClient(cluster.data(0));
        IntStream.range(0, KEYS).forEach(key -> client.expect(204, "PUT /v1/kv/b/k" + key + "?w=3 v"));
        cluster.nodes().kill(3);
        cluster.nodes().kill(4);
        cluster.run(Duration.ofSeconds(30));

        int withOneOwner = 0;
        for (int key = 0; key < KEYS; key++) {
            String owners = client.expect(200, "GET /v1/kv/b/k" + key).header("Gramme-Owners");
            assertThat(owners).isIn(null, "1");
            client.expect(owners == null ? 200 : 503, "GET /v1/kv/b/k" + key + "?pr=2");
            withOneOwner += owners == null ? 0 : 1;
        }
        assertThat(withOneOwner).isBetween(1, KEYS - 1);
    }

    @Test
    void aNodeThatHasJustReconnectedDoesNotReturnItsOwnCopyAlone() {
        SimHttpCluster cluster = SimHttpCluster.start(5);
        SimHttpClient client = new SimHttpClient(cluster.data(0));
        IntStream.range(0, KEYS).forEach(key -> client.expect(204, "PUT /v1/kv/b/k" + key + "?w=3 v"));
        cluster.nodes().isolate(0);
        cluster.nodes().kill(3);
        cluster.nodes().kill(4);
        cluster.run(Duration.ofSeconds(30));
        cluster.nodes().heal();
        cluster.run(Duration.ofSeconds(5));

        assertThat(statusesOfGets(client)).containsOnly(200, 503);
        cluster.run(Duration.ofSeconds(15));
        assertThat(statusesOfGets(client)).containsOnly(200);
    }

    private static int[] statusesOfGets(SimHttpClient client) {
        return IntStream.range(0, KEYS)
                .map(key -> client.send("GET /v1/kv/b/k" + key).status())
                .toArray();
    }
}
