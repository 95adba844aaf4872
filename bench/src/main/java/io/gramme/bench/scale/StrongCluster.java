package io.gramme.bench.scale;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.gramme.client.AsyncBucket;
import io.gramme.client.Context;
import io.gramme.client.transport.RawRequest;
import io.gramme.testkit.RealNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Gramme in the scenario {@code strong}, with the workloads that etcd lacks. */
final class StrongCluster {
    final ComparedStore store;
    /** A second client, which reacts to a failed node as an application's would. */
    final GrammeRegisters failoverClient;

    final IncrementWorkload increments;

    private final MeasuredCluster cluster;

    StrongCluster(BenchmarkRun run, MeasuredCluster cluster) {
        cluster.nodes.enableStrongKeys();
        this.cluster = cluster;
        this.failoverClient = new GrammeRegisters(cluster.client(cluster.nodes.clientBuilder()));
        GrammeRegisters registers = new GrammeRegisters(cluster.longTimeoutClient());
        this.store = RegisterWorkloads.prepare(run, "Gramme", registers, cluster::pids);
        this.increments = new IncrementWorkload(
                registers::increment, key -> readNumber(registers, key), store.outcomes, "add-", 1);
        AsyncBucket<String, byte[]> plainBucket = cluster.bucket().async();
        store.addWorkload("plain", store.putWorkload((key, value) -> plainBucket.put(key, value, Context.none())));
        store.addWorkload("put", store.putWorkload(registers::put));
        store.addWorkload("add", increments);
    }

    private static CompletableFuture<Long> readNumber(Registers<?> registers, String key) {
        return registers
                .get(key)
                .thenApply(found -> found.map(
                                entry -> Long.parseLong(new String(entry.value(), StandardCharsets.US_ASCII)))
                        .orElse(0L));
    }

    /** Returns the node that is the proposer for most of the keys that {@link FailoverTimer} writes. */
    FailoverTimer.Victim busiestNode() throws IOException {
        List<String> proposers = new ArrayList<>();
        for (String key : FailoverTimer.KEYS) {
            RawRequest locate = RawRequest.of("GET", "/v1/locate/" + MeasuredCluster.BUCKET + "/" + key, Map.of());
            JsonNode location = new ObjectMapper()
                    .readTree(cluster.nodes.exchange(cluster.first(), locate).body());
            JsonNode owners = location.path("owners");
            proposers.add(owners.get(location.path("partition").asInt() % owners.size())
                    .asText());
        }
        RealNode busiest = Collections.max(
                cluster.nodes.nodes(), Comparator.comparingInt(node -> Collections.frequency(proposers, node.name())));
        return new FailoverTimer.Victim() {
            @Override
            public void kill() {
                busiest.kill();
            }

            @Override
            public void restart() throws InterruptedException {
                cluster.nodes.heal();
                cluster.awaitIdle();
            }
        };
    }
}
