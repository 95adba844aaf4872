package io.gramme.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.chaos.sim.DiskSpeed;
import io.gramme.chaos.sim.Simulation;
import io.gramme.chaos.sim.Trace;
import io.gramme.node.base.requests.SlowRequest;
import io.gramme.node.base.requests.SlowSyncs;
import io.gramme.node.replication.coordinator.Mutation;
import io.gramme.node.replication.coordinator.Preconditions;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.ring.Key;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks a node's list of slow requests in a degraded cluster. */
class SlowRequestsTest {
    private static final WriteRequest.Options WRITE_TO_ALL =
            new WriteRequest.Options(3, null, Preconditions.NONE, false);

    @Test
    void identifiesTheReplicaWithASlowDisk() throws Exception {
        Cluster cluster =
                Cluster.serving(new Simulation(8, Trace.hashOnly()), ClusterShape.of(3), new BootstrappedDisks());
        ClientTransport transport = new StreamClientTransport(cluster, () -> {}, () -> {});
        cluster.machine(2).disk(new DiskSpeed(Duration.ofMillis(300), 1));
        for (int i = 0; i < 5; i++) {
            Content content = Content.value(ValueBytes.of("v"), "text/plain", 1);
            Key key = Key.of("cart", "key" + i);
            WriteRequest put = new WriteRequest(
                    key, Mutation.of(content, false), null, null, WRITE_TO_ALL, Cluster.BUDGET_MILLIS, "put");
            assertThat(cluster.await(transport.write(0, put, result -> {}))).isInstanceOf(WriteResult.Written.class);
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
