package io.gramme.bench.scale;

import io.gramme.client.AsyncBucket;
import io.gramme.client.ClientListener;
import io.gramme.client.Codec;
import io.gramme.client.Context;
import io.gramme.client.GrammeClient;
import io.gramme.testkit.RealNode;
import io.gramme.testkit.measure.NodeUsage;
import io.gramme.testkit.real.Operator;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Gramme with its three clients, all with their default settings. */
final class GrammeTailStore implements TailStore {
    private static final Duration MOVE_TIMEOUT = Duration.ofMinutes(10);
    /** Longer than the nodes need to declare a member dead. */
    private static final int DEATH_SECONDS = 15;
    /** The share of Python and of TypeScript. Their requests cost several times the CPU time of the SDK's. */
    private static final int SCRIPT_SHARE_DIVISOR = 16;

    private final MeasuredCluster cluster;
    private final Operator operator;
    private final RealNode victim;
    private RealNode replacement;

    GrammeTailStore(BenchmarkRun run, BenchmarkRun.Build build, Map<String, String> environment) {
        this.cluster = run.cluster(build, 3);
        this.operator = new Operator(cluster.nodes);
        this.victim = cluster.nodes.node(3);
        environment.forEach(victim::environment);
        cluster.start();
    }

    @Override
    public TailClient client() {
        return adapt(cluster.nodes.clientBuilder());
    }

    private TailClient adapt(GrammeClient.Builder builder) {
        GrammeClient client = cluster.client(builder);
        AsyncBucket<String, byte[]> bucket = client.bucket(MeasuredCluster.BUCKET, Codec.utf8(), Codec.bytes())
                .async();
        return new TailClient() {
            @Override
            public CompletionStage<?> get(String key) {
                return bucket.get(key);
            }

            @Override
            public CompletionStage<?> put(String key, byte[] value) {
                return bucket.put(key, value, Context.none());
            }

            @Override
            public void close() {
                client.close();
            }
        };
    }

    @Override
    public Map<String, TailLoad> startLoads(TailLoad.Keys keys, int rate) throws IOException {
        int scriptRate = Math.max(1, rate / SCRIPT_SHARE_DIVISOR);
        String endpoints = cluster.nodes.nodes().stream()
                .map(node -> node.data().toString())
                .collect(Collectors.joining(","));
        String python = System.getProperty("gramme.root") + "/client/python/";
        String typescript = System.getenv("TAIL_TYPESCRIPT_PACKAGE") + "/test/tail-load.js";
        Latencies latencies = new Latencies();
        TailClient client = adapt(cluster.nodes.clientBuilder().listener(new ClientListener() {
            @Override
            public void onAttempt(URI node, String method, int status, Duration elapsed) {
                latencies.onSent(Latencies.nowMicros() - elapsed.toNanos() / 1_000);
            }
        }));
        Map<String, TailLoad> loads = new LinkedHashMap<>();
        loads.put("Gramme, Java", new PacedLoad(client, keys, Math.max(1, rate - 2 * scriptRate), latencies));
        List<String> script = List.of("env", "PYTHONPATH=" + python + "src", "python", python + "tests/tail_load.py");
        loads.put("Gramme, Python", new ProcessLoad(script, endpoints, keys, scriptRate));
        loads.put("Gramme, TypeScript", new ProcessLoad(List.of("node", typescript), endpoints, keys, scriptRate));
        return loads;
    }

    @Override
    public long victimPid() {
        return victim.pid();
    }

    @Override
    public void killVictim() throws InterruptedException {
        victim.kill();
        replacement = NodeUsage.prepare(cluster.nodes.more("n4"), cluster.build.home())
                .start();
        operator.awaitJoinable(cluster.first(), replacement);
        TimeUnit.SECONDS.sleep(DEATH_SECONDS);
    }

    @Override
    public void replaceVictim() {
        Map<String, String> edit = Map.of("node", victim.name(), "by", replacement.name());
        operator.commit(cluster.first(), operator.stage(cluster.first(), "replace", edit));
        operator.awaitNoMoves(cluster.first(), MOVE_TIMEOUT);
    }

    @Override
    public void close() {
        cluster.close();
    }
}
