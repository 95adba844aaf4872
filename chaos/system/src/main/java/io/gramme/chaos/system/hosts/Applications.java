package io.gramme.chaos.system.hosts;

import io.gramme.chaos.system.workload.HttpApplication;
import io.gramme.chaos.system.workload.KnownWrites;
import io.gramme.chaos.system.workload.LostWrites;
import io.gramme.chaos.system.workload.ReadsAndWrites;
import io.gramme.chaos.system.workload.SdkClient;
import io.gramme.client.GrammeClient;
import io.gramme.testkit.load.Load;
import io.gramme.testkit.load.Phase;
import java.net.http.HttpClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The applications on the client host: one uses the SDK, the other sends plain HTTP through the proxies. */
final class Applications implements AutoCloseable {
    static final List<String> BUCKETS = List.of("by-the-sdk", "by-the-proxies");

    private static final int KEYS = 600;
    private static final int VALUE_BYTES = 400;
    private static final int SDK_RATE = 60;
    private static final int HTTP_RATE = 30;

    private final GrammeClient client;
    private final Map<String, String> headers;
    private final KnownWrites sdkWrites = new KnownWrites(BUCKETS.get(0), KEYS, VALUE_BYTES);
    private final KnownWrites httpWrites = new KnownWrites(BUCKETS.get(1), KEYS, VALUE_BYTES);
    private final Load sdk;
    private final @Nullable Load http;

    Applications(Cluster cluster, Proxies proxies) {
        this.client = cluster.clientBuilder().build();
        this.headers = Map.of("Authorization", "Bearer " + cluster.token());
        this.sdk = Load.atRate(SDK_RATE, new ReadsAndWrites(new SdkClient(client), sdkWrites))
                .start();
        if (proxies.addresses().isEmpty()) {
            this.http = null;
        } else {
            HttpApplication application = HttpApplication.roundRobin(
                    HttpClient.newBuilder().sslContext(cluster.tls()), proxies.addresses(), headers);
            this.http = Load.atRate(HTTP_RATE, new ReadsAndWrites(application, httpWrites))
                    .start();
        }
    }

    /** Both applications' measurements for one period. */
    record Felt(Phase sdk, @Nullable Phase http) {}

    /** Starts a new phase, which records all later requests. */
    Felt enter(String name) {
        return new Felt(sdk.enter(name), http == null ? null : http.enter(name));
    }

    List<KnownWrites> writes() {
        return http == null ? List.of(sdkWrites) : List.of(sdkWrites, httpWrites);
    }

    /** Reads every key from all replicas through each node, and returns the missing acknowledged writes. */
    List<String> lost(List<Host> nodes) {
        List<String> lost = new ArrayList<>();
        for (KnownWrites writes : writes()) {
            for (Host node : nodes) {
                new LostWrites(client, writes, headers)
                        .findAt(Cluster.data(node))
                        .forEach(one -> lost.add(one + ", read at " + node));
            }
        }
        return lost;
    }

    @Override
    public void close() {
        sdk.close();
        if (http != null) {
            http.close();
        }
        client.close();
    }
}
