package io.gramme.chaos.system.upgrade;

import io.gramme.chaos.system.workload.Client;
import io.gramme.chaos.system.workload.HttpApplication;
import io.gramme.chaos.system.workload.KnownWrites;
import io.gramme.chaos.system.workload.LostWrites;
import io.gramme.chaos.system.workload.ReadsAndWrites;
import io.gramme.chaos.system.workload.SdkClient;
import io.gramme.client.GrammeClient;
import io.gramme.testkit.RealCluster;
import io.gramme.testkit.RealNode;
import io.gramme.testkit.ReleasedSdk;
import io.gramme.testkit.load.Load;
import io.gramme.testkit.load.Phase;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URL;
import java.net.http.HttpClient;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** The applications that run during the upgrade: the current SDK, the older SDK, and plain HTTP through HAProxy. */
final class Applications implements AutoCloseable {
    /** The bucket that the SDK of the older release writes. */
    static final String OLDER_BUCKET = "by-the-older-sdk";

    private static final int KEYS = 2_000;
    private static final int VALUE_BYTES = 400;

    private final RealCluster cluster;
    private final GrammeClient client;
    private final ReleasedSdk olderSdk;
    private final Client olderClient;
    private final List<Application> all = new ArrayList<>();

    private record Application(String name, Continuity continuity, KnownWrites writes, Load load) {}

    /**
     * One application's measurements for one period.
     *
     * @param gapMillis the longest time without a successful response
     */
    record Felt(String application, Phase phase, long gapMillis) {}

    /** @param older the directory of the older release */
    Applications(RealCluster cluster, UpgradeOptions options, Path older) {
        this.cluster = cluster;
        Duration attempt = Duration.ofSeconds(options.isShort() ? 4 : 1);
        Duration request = Duration.ofSeconds(options.isShort() ? 20 : 2);
        this.client = cluster.clientBuilder()
                .attemptTimeout(attempt)
                .requestTimeout(request)
                .build();
        this.olderSdk = sdkOf(older);
        this.olderClient = clientOf(olderSdk, attempt, request);
        int each = options.perSecond() / (Haproxy.isInstalled() ? 3 : 2);
        add("SDK", new Continuity(new SdkClient(client)), "by-the-sdk", each);
        add("SDK of the older release", new Continuity(olderClient), OLDER_BUCKET, each);
    }

    private static ReleasedSdk sdkOf(Path release) {
        URL here = SdkClient.class.getProtectionDomain().getCodeSource().getLocation();
        try (DirectoryStream<Path> jars =
                Files.newDirectoryStream(release.resolve("lib"), "gramme-{client,common,ring}-*.jar")) {
            List<URL> places = new ArrayList<>(List.of(here));
            for (Path jar : jars) {
                places.add(jar.toUri().toURL());
            }
            return new ReleasedSdk(Set.of(SdkClient.class.getName()), places.toArray(URL[]::new));
        } catch (IOException fault) {
            throw new UncheckedIOException(fault);
        }
    }

    private Client clientOf(ReleasedSdk sdk, Duration attempt, Duration request) {
        String[] endpoints =
                cluster.nodes().stream().map(node -> node.data().toString()).toArray(String[]::new);
        try {
            return (Client) sdk.loadClass(SdkClient.class.getName())
                    .getMethod("of", Duration.class, Duration.class, String[].class)
                    .invoke(null, attempt, request, endpoints);
        } catch (ReflectiveOperationException unlike) {
            throw new IllegalStateException("cannot load the SDK of the older release", unlike);
        }
    }

    /** Returns the client of the current SDK. */
    GrammeClient client() {
        return client;
    }

    /** Returns the client of the older release's SDK. */
    Client olderClient() {
        return olderClient;
    }

    /** Returns whether the older SDK uses client streams, or true if it does not support them. */
    boolean olderUsesStreams() {
        return olderSdk.usesStreams();
    }

    void behind(Haproxy proxy, int perSecond) {
        HttpApplication application =
                HttpApplication.roundRobin(HttpClient.newBuilder(), List.of(proxy.address()), Map.of());
        add("HTTP behind HAProxy", new Continuity(application), "by-the-proxy", perSecond / 3);
    }

    private void add(String name, Continuity continuity, String bucket, int perSecond) {
        KnownWrites writes = new KnownWrites(bucket, KEYS, VALUE_BYTES);
        Load load =
                Load.atRate(perSecond, new ReadsAndWrites(continuity, writes)).start();
        all.add(new Application(name, continuity, writes, load));
    }

    /** Applies a change under load and returns each application's measurements. */
    List<Felt> during(String name, Runnable change) {
        List<Phase> phases = all.stream()
                .map(one -> {
                    one.continuity.longest();
                    return one.load.enter(name);
                })
                .toList();
        change.run();
        List<Long> gaps = all.stream().map(one -> one.continuity.longest()).toList();
        all.forEach(one -> one.load.enter("between"));
        return Stream.iterate(0, i -> i < phases.size(), i -> i + 1)
                .map(i -> new Felt(all.get(i).name, phases.get(i), gaps.get(i)))
                .toList();
    }

    /** Reads every key from all replicas through each node, and returns the missing acknowledged writes. */
    List<String> lost() {
        List<String> lost = new ArrayList<>();
        for (Application one : all) {
            for (RealNode node : cluster.running()) {
                new LostWrites(client, one.writes)
                        .findAt(node.data())
                        .forEach(what -> lost.add(what + ", read at " + node.name()));
            }
        }
        return lost;
    }

    /** Stops the applications' requests, and waits for those in flight. */
    void stop() {
        all.forEach(one -> one.load.close());
    }

    @Override
    public void close() {
        stop();
        client.close();
        try {
            ((AutoCloseable) olderClient).close();
            olderSdk.close();
        } catch (Exception fault) {
            throw new IllegalStateException("cannot close the older SDK", fault);
        }
    }
}
