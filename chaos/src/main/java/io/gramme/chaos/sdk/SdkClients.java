package io.gramme.chaos.sdk;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.documents.DocumentClients;
import io.gramme.chaos.reach.CoverageCollector;
import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.client.Batch;
import io.gramme.client.GrammeClient;
import io.gramme.client.SimulatedClients;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.cluster.buckets.BucketSettings.Siblings;
import io.gramme.ring.Key;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Runs the applications on clients of the SDK, which may be in different regions. */
public final class SdkClients {
    /** The bucket of the plain and strong keys. */
    static final String BUCKET = "sdk";
    /** The merge bucket. */
    static final String COUNTER_BUCKET = "sdk-counters";

    static final String LWW_BUCKET = "sdk-latest";

    private static final int SHARED_CLIENTS = 2;
    private static final int DATA_PORT = 7070;
    private static final Duration VERIFY_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration VERIFY_PAUSE = Duration.ofMillis(500);

    private final Cluster cluster;
    private final SdkCalls calls;
    /** The clients that the applications share, followed by those that an application has requested for itself. */
    private final List<Connected> clients = new ArrayList<>();

    private final List<Application> applications = new ArrayList<>();
    private final Conditions conditions;
    private Duration maxDelay = Duration.ZERO;

    /**
     * The applications that a run can check.
     *
     * @param strongKeys whether the operators enable strong keys
     * @param counters whether receipts last for as long as the SDK retries
     * @param exactClocks whether the clocks agree and do not drift, so that timestamps order successive writes
     * @param everyday whether the run has default guarantees, and at most one everyday fault at a time
     */
    public record Conditions(boolean strongKeys, boolean counters, boolean exactClocks, boolean everyday) {}

    /** A client and its network. */
    record Connected(GrammeClient client, SdkWire wire) {}

    public SdkClients(Cluster cluster, Conditions conditions, Consumer<String> problems, CoverageCollector coverage) {
        this.cluster = cluster;
        this.calls = new SdkCalls(problems, coverage);
        this.conditions = conditions;
        applications.add(new SharedCart(calls));
        applications.add(new OverwrittenValues(calls, cluster.simulation().loop(), false, conditions.everyday));
        if (conditions.exactClocks) {
            applications.add(new OverwrittenValues(calls, cluster.simulation().loop(), true, conditions.everyday));
        }
        if (conditions.counters) {
            applications.add(new ViewCounts(calls));
        }
        if (conditions.strongKeys) {
            applications.add(new UniqueNames(calls, cluster.simulation().loop()::nowNanos));
            applications.add(new ExclusiveJobs(calls, cluster.simulation().loop(), this::connect));
        }
    }

    /** Whether a key belongs to these applications, and not to the other oracles. */
    public static boolean owns(Key key) {
        return List.of(BUCKET, COUNTER_BUCKET, LWW_BUCKET).contains(new String(key.bucket(), StandardCharsets.UTF_8));
    }

    public static boolean isCounter(Key key) {
        return COUNTER_BUCKET.equals(new String(key.bucket(), StandardCharsets.UTF_8));
    }

    /** Begins one call, or a batch of several. */
    public void startCalls(Randomness random) {
        while (clients.size() < SHARED_CLIENTS) {
            connect(random.fork("client " + clients.size()));
        }
        if (conditions.counters) {
            configure(COUNTER_BUCKET, Siblings.MERGE);
        }
        if (conditions.exactClocks) {
            configure(LWW_BUCKET, Siblings.LWW);
        }
        GrammeClient client = clients.get(random.nextInt(SHARED_CLIENTS)).client;
        Batch batch = random.nextInt(4) == 0 ? client.batch() : null;
        for (int remaining = batch == null ? 1 : 1 + random.nextInt(4); remaining > 0; remaining--) {
            applications.get(random.nextInt(applications.size())).startCall(client, batch, random);
        }
        if (batch != null) {
            calls.track(batch.send(), sent -> calls.count(CoverageEvent.SDK_BATCH_SENT), failure -> {});
        }
    }

    private void configure(String bucket, Siblings siblings) {
        cluster.running().stream()
                .filter(node -> node.isServing() && !DocumentClients.hasSiblings(node, bucket, siblings))
                .limit(1)
                .forEach(node -> DocumentClients.setSiblings(node, bucket, siblings));
    }

    private Connected connect(Randomness random) {
        int members = cluster.shape().nodes();
        String region = cluster.shape().topology().regionOf(random.nextInt(members));
        GrammeClient.Builder builder =
                GrammeClient.builder().attemptTimeout(Duration.ofMillis(random.nextInt(2) == 0 ? 50 : 1_000));
        for (int machine = 0; machine < members; machine++) {
            if (cluster.shape().topology().regionOf(machine).equals(region)) {
                builder.endpoint("http://" + cluster.machine(machine).name() + ":" + DATA_PORT);
            }
        }
        SdkWire wire = new SdkWire(cluster, random.fork("wire"), calls);
        Connected connected = new Connected(SimulatedClients.build(builder, wire), wire);
        clients.add(connected);
        return connected;
    }

    /** Ends the faults of the clients' network. */
    public void heal() {
        clients.forEach(connected -> maxDelay = connected.wire.heal());
    }

    /** Waits until no call or delayed request is in flight. */
    public void awaitCalls() {
        if (!clients.isEmpty()) {
            cluster.run(maxDelay);
        }
        if (!cluster.runUntil(VERIFY_TIMEOUT, calls::isIdle)) {
            calls.reportProblem("calls are still in flight " + VERIFY_TIMEOUT + " after healing");
        }
    }

    /** Checks the applications' data in a converged cluster, and closes the clients. */
    public void verify() {
        if (!clients.isEmpty()) {
            applications.forEach(this::verify);
            clients.forEach(connected -> connected.client.close());
        }
    }

    private void verify(Application application) {
        List<Boolean> completed = new ArrayList<>();
        for (long remaining = VERIFY_TIMEOUT.dividedBy(VERIFY_PAUSE);
                remaining > 0 && !completed.contains(true);
                remaining--) {
            application.verify(clients.get(0).client, completed::add);
            cluster.runUntil(VERIFY_TIMEOUT, calls::isIdle);
            if (!completed.contains(true)) {
                cluster.run(VERIFY_PAUSE);
            }
        }
        if (!completed.contains(true)) {
            calls.reportProblem("the audit of " + application.getClass().getSimpleName() + " did not complete");
        }
    }
}
