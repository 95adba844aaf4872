package io.gramme.chaos.system.hosts;

import io.gramme.chaos.system.workload.HttpApplication;
import io.gramme.chaos.system.workload.LostWriteCheck;
import io.gramme.chaos.system.workload.ReadsAndWrites;
import io.gramme.chaos.system.workload.SdkClient;
import io.gramme.chaos.system.workload.WriteTracker;
import io.gramme.client.GrammeClient;
import io.gramme.testkit.load.Load;
import io.gramme.testkit.load.PhaseStats;
import java.net.http.HttpClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The applications on the client host: one uses the SDK, the other sends plain HTTP through the proxies. */
final class Applications implements AutoCloseable {
    static final List<String> BUCKETS = List.of("by-the-sdk", "by-the-proxies");

    private static final int KEYS = 600;
    private static final int VALUE_BYTES = 400;
    private static final int SDK_RATE = 60;
    private static final int HTTP_RATE = 30;

    private final GrammeClient client;
    private final Map<String, String> headers;
    private final WriteTracker sdkWrites = new WriteTracker(BUCKETS.get(0), KEYS, VALUE_BYTES);
    private final WriteTracker httpWrites = new WriteTracker(BUCKETS.get(1), KEYS, VALUE_BYTES);
    private final Load sdk;
    private final Load http;

    Applications(Cluster cluster, Proxies proxies) {
        this.client = cluster.clientBuilder().build();
        this.headers = Map.of("Authorization", "Bearer " + cluster.token());
        this.sdk = Load.atRate(SDK_RATE, new ReadsAndWrites(new SdkClient(client), sdkWrites))
                .start();
        HttpApplication application = HttpApplication.roundRobin(
                HttpClient.newBuilder().sslContext(cluster.tls()), proxies.addresses(), headers);
        this.http = Load.atRate(HTTP_RATE, new ReadsAndWrites(application, httpWrites))
                .start();
    }

    /** Both applications' measurements for one period. */
    record ApplicationStats(PhaseStats sdk, PhaseStats http) {}

    /** Starts a new phase, which records all later requests. */
    ApplicationStats startPhase(String name) {
        return new ApplicationStats(sdk.startPhase(name), http.startPhase(name));
    }

    List<WriteTracker> writes() {
        return List.of(sdkWrites, httpWrites);
    }

    /** Reads every key from all replicas through each node, and returns the missing acknowledged writes. */
    List<String> findLostWrites(List<Host> nodes) {
        List<String> lost = new ArrayList<>();
        for (WriteTracker writes : writes()) {
            for (Host node : nodes) {
                new LostWriteCheck(client, writes, headers)
                        .findAt(Cluster.dataUri(node))
                        .forEach(key -> lost.add(key + ", read at " + node));
            }
        }
        return lost;
    }

    @Override
    public void close() {
        sdk.close();
        http.close();
        client.close();
    }
}
