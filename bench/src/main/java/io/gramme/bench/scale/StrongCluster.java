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

/** Gramme in the scene {@code strong}, with the workloads that etcd lacks. */
final class StrongCluster {
    final Contender contender;
    /** A second client, which reacts to a failed node as an application's would. */
    final GrammeRegisters withDefaultTimeouts;

    final Increments adds;

    private final MeasuredCluster cluster;

    StrongCluster(Run run, MeasuredCluster cluster) {
        cluster.nodes.enableStrongKeys();
        this.cluster = cluster;
        this.withDefaultTimeouts = new GrammeRegisters(cluster.client(cluster.nodes.clientBuilder()));
        GrammeRegisters store = new GrammeRegisters(cluster.longTimeoutClient());
        this.contender = RegisterWorkloads.prepare(run, "Gramme", store, cluster::pids);
        this.adds = new Increments(store::addOne, key -> readNumber(store, key), contender.tally, "add-", 1);
        AsyncBucket<String, byte[]> plain = cluster.bucket().async();
        contender.offer("plain", contender.puts((key, value) -> plain.put(key, value, Context.none())));
        contender.offer("put", contender.puts(store::put));
        contender.offer("add", adds);
    }

    private static CompletableFuture<Long> readNumber(Registers<?> store, String key) {
        return store.get(key)
                .thenApply(found -> found.map(
                                entry -> Long.parseLong(new String(entry.value(), StandardCharsets.US_ASCII)))
                        .orElse(0L));
    }

    /** Returns the node that is the proposer for most of the keys that {@link Failover} writes. */
    Failover.Victim busiestNode() throws IOException {
        List<String> proposers = new ArrayList<>();
        for (String key : Failover.KEYS) {
            RawRequest locate = RawRequest.of("GET", "/v1/locate/" + MeasuredCluster.BUCKET + "/" + key, Map.of());
            JsonNode located = new ObjectMapper()
                    .readTree(cluster.nodes.exchange(cluster.first(), locate).body());
            JsonNode owners = located.path("owners");
            proposers.add(owners.get(located.path("partition").asInt() % owners.size())
                    .asText());
        }
        RealNode busiest = Collections.max(
                cluster.nodes.nodes(), Comparator.comparing(node -> Collections.frequency(proposers, node.name())));
        return new Failover.Victim() {
            @Override
            public void kill() {
                busiest.kill();
            }

            @Override
            public void restart() throws InterruptedException {
                cluster.nodes.heal();
                cluster.awaitQuiet();
            }
        };
    }
}
