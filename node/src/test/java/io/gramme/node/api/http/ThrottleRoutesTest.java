package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class ThrottleRoutesTest {
    private static final String THROTTLE = "/v1/admin/throttle";

    private final SimHttpCluster cluster = SimHttpCluster.start(3, Map.of("repair.throttle", "8MiB/s"));

    private long limitBytesPerSecond(int node) {
        return cluster.admin(node)
                .get(THROTTLE)
                .json()
                .path("limitBytesPerSecond")
                .asLong();
    }

    @Test
    void changesOneNodeUntilItIsResetAndAuditsBoth() {
        cluster.admin(0).send("PUT", THROTTLE + "?node=n2", "{\"rate\":\"1MiB/s\"}");
        assertThat(limitBytesPerSecond(0)).isEqualTo(8 << 20);
        assertThat(limitBytesPerSecond(1)).isEqualTo(1 << 20);
        cluster.admin(1).send("DELETE", THROTTLE, "");
        assertThat(limitBytesPerSecond(1)).isEqualTo(8 << 20);
        assertThat(cluster.admin(1).get("/v1/admin/audit").text())
                .contains("repair throttle 1MiB/s", "repair throttle reset");
    }

    @Test
    void returnsToTheConfiguredLimitAfterARestart() {
        cluster.admin(1).send("PUT", THROTTLE, "{\"rate\":\"1GiB/s\"}");
        assertThat(limitBytesPerSecond(1)).isEqualTo(1 << 30);
        cluster.nodes().stop(1);
        cluster.startNodes(1);
        assertThat(limitBytesPerSecond(1)).isEqualTo(8 << 20);
    }

    @Test
    void rejectsAnInvalidRateAndKeepsTheLimit() {
        for (String body : new String[] {"{}", "{\"rate\":5}", "{\"rate\":\"1KiB/s\"}", "{\"rate\":[]}"}) {
            Response response = cluster.admin(0).send("PUT", THROTTLE, body);
            assertThat(response.status()).isEqualTo(400);
            assertThat(response.text()).contains("from 64KiB/s to 10GiB/s");
        }
        assertThat(limitBytesPerSecond(0)).isEqualTo(8 << 20);
    }
}
