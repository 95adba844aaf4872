package io.gramme.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.chaos.sim.DiskSpeed;
import io.gramme.chaos.sim.Simulation;
import io.gramme.chaos.sim.Trace;
import io.gramme.common.stream.Fields;
import io.gramme.common.stream.Frame;
import io.gramme.node.base.requests.SlowRequest;
import io.gramme.node.base.requests.SlowSyncs;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks a node's list of slow requests in a degraded cluster. */
class SlowRequestsTest {
    @Test
    void identifiesTheReplicaWithASlowDisk() throws Exception {
        Cluster cluster =
                Cluster.serving(new Simulation(8, Trace.hashOnly()), ClusterShape.of(3), new BootstrappedDisks());
        Simulation simulation = cluster.simulation();
        StreamConnection stream =
                new StreamConnection(simulation.loop(), cluster.node(0), simulation.fork("stream"), () -> {});
        cluster.machine(2).disk(new DiskSpeed(Duration.ofMillis(300), 1));
        for (int i = 0; i < 5; i++) {
            String target = "/v1/kv/cart/key" + i + "?w=3";
            List<Integer> statuses = new ArrayList<>();
            stream.send(new StreamConnection.Pending(
                    id -> new Frame.Request(id, "PUT", target, new Fields(), new byte[] {'v'}),
                    response -> statuses.add(response.status()),
                    () -> {}));
            cluster.runUntil(Duration.ofSeconds(3), () -> !statuses.isEmpty());
            assertThat(statuses).containsExactly(204);
        }
        List<SlowRequest> slow = new ArrayList<>();
        cluster.node(0)
                .loops()
                .get(0)
                .execute(() -> cluster.node(0)
                        .node()
                        .requests()
                        .collectSlowRequests(response -> slow.addAll(response.value())));
        cluster.run(Duration.ofMillis(10));
        assertThat(slow).hasSize(5);
        assertThat(slow.get(0).bottleneck().phase()).isEqualTo("write");
        assertThat(slow.get(0).bottleneck().node()).isEqualTo(cluster.machine(2).name());
        assertThat(slow.get(0).bottleneck().nanos())
                .isGreaterThan(Duration.ofMillis(299).toNanos());
        List<SlowSyncs.Sync> syncs = cluster.node(2).node().requests().slowestSyncs();
        assertThat(syncs.get(0).nanos())
                .isGreaterThanOrEqualTo(Duration.ofMillis(300).toNanos());
    }
}
