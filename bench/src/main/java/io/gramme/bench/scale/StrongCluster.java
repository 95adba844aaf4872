package io.gramme.bench.scale;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.gramme.client.AsyncBucket;
import io.gramme.client.Context;
import io.gramme.client.transport.RawRequest;
import io.gramme.testkit.RealNode;
import io.gramme.testkit.load.Burst;
import io.gramme.testkit.load.Phase;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/** Gramme in the scene {@code strong}, with the workloads that the other stores lack. */
final class StrongCluster {
    /** Enough to reach each of 256 partitions with a probability above 99.99 %. */
    private static final int TAKEOVER_KEYS = 3_000;

    final RegisterWorkloads<?> registers;
    final Contender contender;
    /** A second client, which reacts to a failed node as an application's would. */
    final GrammeRegisters withDefaultTimeouts;

    private final Run run;
    private final MeasuredCluster cluster;
    private final Values values;
    private final KeyPool<?> coldKeys;

    StrongCluster(Run run, MeasuredCluster cluster) {
        cluster.nodes.enableStrongKeys();
        this.run = run;
        this.cluster = cluster;
        this.values = new Values(run.number("value-bytes"));
        this.withDefaultTimeouts = new GrammeRegisters(cluster.client(cluster.nodes.clientBuilder()));
        GrammeRegisters store = new GrammeRegisters(cluster.longTimeoutClient());
        this.registers = new RegisterWorkloads<>(run, "Gramme", store, cluster::pids);
        this.contender = registers.contender;
        this.coldKeys = registers.pool("cold-");
        AsyncBucket<String, byte[]> plain = cluster.bucket().async();
        contender.offer("plain", contender.puts((key, value) -> plain.put(key, value, Context.none())));
        contender.offer("put", contender.puts(store::put));
        Counter<?> sum = registers.counter("add");
        contender.offer("add", () -> sum.increment(store.addOne(sum.key).thenApply(added -> true)));
    }

    /**
     * Creates the keys for some turns of the workload {@code cold}, and ends the ballots under which they were written.
     * A restart would do that too, but would discard the compiled code. Instead, each node is paused until another has
     * taken over its partitions.
     */
    void createColdKeys(int turns) {
        coldKeys.fill(Math.multiplyExact(turns, run.number("keys")));
        for (RealNode node : cluster.nodes.nodes()) {
            node.pause();
            try {
                Burst.fill(
                        TAKEOVER_KEYS,
                        KeyRange.FILL_CONCURRENCY,
                        key -> withDefaultTimeouts.put("takeover-" + key, values.of(key)));
            } finally {
                node.resume();
            }
            cluster.nodes.awaitReady();
        }
    }

    /** Plays one turn of the workload {@code cold}, and throws unless nearly all of its keys needed a prepare. */
    void warmUpOnColdKeys() {
        long before = prepares();
        changeColdKeys();
        long prepares = prepares() - before;
        String result = run.number("keys") + " cold keys needed " + prepares + " prepares";
        if (prepares < 0.95 * run.number("keys")) {
            throw new IllegalStateException(result + "; pausing the nodes did not end their ballots");
        }
        System.err.println(result);
    }

    private long prepares() {
        return cluster.nodes.nodes().stream()
                .mapToLong(node -> cluster.metric(node, "gramme_strong_prepares_total"))
                .sum();
    }

    Contender.Turn turn(String workload) {
        return workload.equals("cold") ? this::changeColdKeys : contender.turn(workload);
    }

    /** A key is cold only once, so this turn is {@code --keys} operations instead of a fixed time. */
    private Contender.Rate changeColdKeys() {
        Phase phase = new Phase("cold");
        long before = contender.tally.successes.sum();
        Burst.run(run.number("keys"), run.number("clients"), i -> {
            long startNanos = System.nanoTime();
            return contender.tally.count(coldKeys.compareAndSet()).handle((result, failure) -> {
                phase.done(startNanos, System.nanoTime());
                return null;
            });
        });
        return new Contender.Rate(
                (contender.tally.successes.sum() - before) / Run.secondsSince(phase.startNanos()), phase);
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
