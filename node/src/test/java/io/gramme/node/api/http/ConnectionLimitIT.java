package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.Await;
import io.gramme.node.app.LiveCluster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A node that has reached its connection limit. */
class ConnectionLimitIT {
    private static final int LIMIT = 16;

    @Test
    void rejectsConnectionsBeyondTheLimitUntilOthersClose() throws Exception {
        try (LiveCluster cluster = LiveCluster.start(1, Map.of("limits.connections", Integer.toString(LIMIT)))) {
            int port = cluster.dataPort(0);
            List<RawHttp> open = new ArrayList<>();
            try {
                // The node may still count a connection that was closed during startup, and reject one of these.
                Await.until(
                        "the node has accepted " + LIMIT + " connections",
                        ClusterExtension.WAIT,
                        () -> connect(port, open),
                        count -> count == LIMIT);
                Response rejected = ServerTimeout.runWithin(
                        ServerTimeout.EXCESS_CONNECTION_MILLIS, () -> RawHttp.get(port, "/v1/ring"));
                StatusTableTest.assertProblem(rejected, 503, "overloaded", "none");
                try (RawHttp excess = new RawHttp(port)) {
                    assertThat(excess.isClosed())
                            .as("an excess connection that sends nothing")
                            .isTrue();
                }
            } finally {
                for (RawHttp http : open) {
                    http.close();
                }
            }
            Await.until(
                    "the node accepts connections again",
                    ClusterExtension.WAIT,
                    () -> RawHttp.get(port, "/v1/ring").status(),
                    status -> status == 200);
        }
    }

    @Test
    void idleAdminConnectionsDoNotFailProbesOrLockOutAnOperator() throws Exception {
        List<RawHttp> idle = new ArrayList<>();
        try (LiveCluster cluster = LiveCluster.start(1, Map.of())) {
            int port = cluster.adminPort(0);
            for (int i = 0; i < 300; i++) {
                idle.add(new RawHttp(port));
            }
            for (String probe : List.of("/health/live", "/health/ready")) {
                Response response =
                        ServerTimeout.runWithin(ServerTimeout.EXCESS_CONNECTION_MILLIS, () -> RawHttp.get(port, probe));
                assertThat(response.status()).as(probe).isEqualTo(200);
            }
            Await.until(
                    "an idle connection is evicted",
                    ClusterExtension.WAIT,
                    () -> ServerTimeout.runWithin(
                                    ServerTimeout.EXCESS_CONNECTION_MILLIS,
                                    () -> RawHttp.get(port, "/v1/admin/cluster"))
                            .status(),
                    status -> status == 200);
        } finally {
            for (RawHttp http : idle) {
                http.close();
            }
        }
    }

    /** Opens a connection and keeps it if the node accepts it. Returns the number of open connections. */
    private static int connect(int port, List<RawHttp> open) throws IOException {
        RawHttp http = new RawHttp(port);
        if (http.request("GET", "/v1/ring", Map.of(), new byte[0]).status() == 200) {
            open.add(http);
        } else {
            http.close();
        }
        return open.size();
    }
}
