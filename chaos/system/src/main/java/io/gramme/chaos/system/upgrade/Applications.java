package io.gramme.chaos.system.upgrade;

import io.gramme.chaos.system.workload.Client;
import io.gramme.chaos.system.workload.HttpApplication;
import io.gramme.chaos.system.workload.LostWriteCheck;
import io.gramme.chaos.system.workload.ReadsAndWrites;
import io.gramme.chaos.system.workload.SdkClient;
import io.gramme.chaos.system.workload.WriteTracker;
import io.gramme.client.GrammeClient;
import io.gramme.testkit.RealCluster;
import io.gramme.testkit.RealNode;
import io.gramme.testkit.ReleasedSdk;
import io.gramme.testkit.load.Load;
import io.gramme.testkit.load.PhaseStats;
import io.gramme.testkit.real.ProxyProcess;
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
    private final List<Application> applications = new ArrayList<>();

    private record Application(String name, GapTracker gapTracker, WriteTracker writes, Load load) {}

    /**
     * One application's measurements for one period.
     *
     * @param gapMillis the longest time without a successful response
     */
    record ClientImpact(String application, PhaseStats phase, long gapMillis) {}

    /** @param olderRelease the directory of the older release */
    Applications(RealCluster cluster, UpgradeOptions options, Path olderRelease) {
        this.cluster = cluster;
        Duration attemptTimeout = Duration.ofSeconds(options.isShort() ? 4 : 1);
        Duration requestTimeout = Duration.ofSeconds(options.isShort() ? 20 : 2);
        this.client = cluster.clientBuilder()
                .attemptTimeout(attemptTimeout)
                .requestTimeout(requestTimeout)
                .build();
        this.olderSdk = loadSdk(olderRelease);
        this.olderClient = createClient(olderSdk, attemptTimeout, requestTimeout);
        int perSecondEach = options.requestsPerSecond() / 3;
        add("SDK", new GapTracker(new SdkClient(client)), "by-the-sdk", perSecondEach);
        add("SDK of the older release", new GapTracker(olderClient), OLDER_BUCKET, perSecondEach);
    }

    private static ReleasedSdk loadSdk(Path release) {
        URL ownClasses = SdkClient.class.getProtectionDomain().getCodeSource().getLocation();
        try (DirectoryStream<Path> jars =
                Files.newDirectoryStream(release.resolve("lib"), "gramme-{client,common,ring}-*.jar")) {
            List<URL> classPath = new ArrayList<>(List.of(ownClasses));
            for (Path jar : jars) {
                classPath.add(jar.toUri().toURL());
            }
            return new ReleasedSdk(Set.of(SdkClient.class.getName()), classPath.toArray(URL[]::new));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Client createClient(ReleasedSdk sdk, Duration attemptTimeout, Duration requestTimeout) {
        String[] endpoints =
                cluster.nodes().stream().map(node -> node.data().toString()).toArray(String[]::new);
        try {
            return (Client) sdk.loadClass(SdkClient.class.getName())
                    .getMethod("of", Duration.class, Duration.class, String[].class)
                    .invoke(null, attemptTimeout, requestTimeout, endpoints);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot load the SDK of the older release", e);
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
    boolean olderSdkUsesStreams() {
        return olderSdk.usesStreams();
    }

    void addProxyApplication(ProxyProcess proxy, int perSecond) {
        HttpApplication application =
                HttpApplication.roundRobin(HttpClient.newBuilder(), List.of(proxy.address()), Map.of());
        add("HTTP behind HAProxy", new GapTracker(application), "by-the-proxy", perSecond / 3);
    }

    private void add(String name, GapTracker gapTracker, String bucket, int perSecond) {
        WriteTracker writes = new WriteTracker(bucket, KEYS, VALUE_BYTES);
        Load load = Load.upToRate(perSecond, UpgradeOptions.MAX_IN_FLIGHT, new ReadsAndWrites(gapTracker, writes))
                .start();
        applications.add(new Application(name, gapTracker, writes, load));
    }

    /** Applies a change under load and returns each application's measurements. */
    List<ClientImpact> measureDuring(String name, Runnable change) {
        List<PhaseStats> phases = applications.stream()
                .map(one -> {
                    one.gapTracker.resetLongestGapMillis();
                    return one.load.startPhase(name);
                })
                .toList();
        change.run();
        List<Long> gaps = applications.stream()
                .map(one -> one.gapTracker.resetLongestGapMillis())
                .toList();
        applications.forEach(one -> one.load.startPhase("between"));
        return Stream.iterate(0, i -> i < phases.size(), i -> i + 1)
                .map(i -> new ClientImpact(applications.get(i).name, phases.get(i), gaps.get(i)))
                .toList();
    }

    /** Reads every key from all replicas through each node, and returns the missing acknowledged writes. */
    List<String> findLostWrites() {
        List<String> lost = new ArrayList<>();
        for (Application application : applications) {
            for (RealNode node : cluster.running()) {
                new LostWriteCheck(client, application.writes)
                        .findAt(node.data())
                        .forEach(violation -> lost.add(violation + ", read at " + node.name()));
            }
        }
        return lost;
    }

    /** Stops the applications' requests, and waits for those in flight. */
    void stop() {
        applications.forEach(one -> one.load.close());
    }

    @Override
    public void close() {
        stop();
        client.close();
        try {
            ((AutoCloseable) olderClient).close();
            olderSdk.close();
        } catch (Exception e) {
            throw new IllegalStateException("cannot close the older SDK", e);
        }
    }
}
