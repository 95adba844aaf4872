package io.gramme.node.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.codahale.metrics.MetricRegistry;
import io.gramme.node.app.SimCluster.Process;
import io.gramme.node.app.SimCluster.Spec;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.metrics.dropwizard.DropwizardMetrics;
import io.gramme.node.base.runtime.sim.DiskLatency;
import io.gramme.node.cluster.buckets.BucketSettings;
import io.gramme.node.cluster.transport.Message;
import io.gramme.node.cluster.transport.MessageCodec;
import io.gramme.node.cluster.transport.ReplicaMessage.ReplicaWrite;
import io.gramme.node.cluster.transport.ReplicaMessage.WriteKind;
import io.gramme.node.cluster.transport.kryo.KryoCodec;
import io.gramme.node.replication.coordinator.Mutation;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.Preconditions;
import io.gramme.node.replication.coordinator.ReadResult;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.DocumentEntry;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.LiveView;
import io.gramme.node.store.causality.RequestId;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.node.store.document.InvalidPatchException;
import io.gramme.node.store.document.Patch;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.Storage;
import io.gramme.ring.Key;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Complete simulated nodes with one bucket, by default a merge bucket, for scripted tests of one key. Nodes {@link #A}, {@link #B} and
 * {@link #C} own it, in the order of its replica set. JSON has single quotes in place of double quotes.
 */
public final class DocumentFixture {
    public static final int A = 0;
    public static final int B = 1;
    public static final int C = 2;

    /** The fourth node, if there is one. */
    public static final int FALLBACK = 3;

    public static final Key KEY = Key.of("posts", "42");
    public static final String ABSENT = "(absent)";

    public final SimCluster cluster;

    private final PurgeFixture purgeFixture;

    /** The metrics of all nodes together, across restarts. */
    private final DropwizardMetrics metrics = new DropwizardMetrics(new MetricRegistry(), "test", "test");

    /** Runs once, just before the next record is sent to a replica. */
    private Runnable beforeReplication = () -> {};

    private final class WriteTrap implements MessageCodec {
        private final MessageCodec codec = new KryoCodec();

        @Override
        public int encodeToBuffer(Message message) {
            if (message instanceof ReplicaWrite write && write.kind() == WriteKind.FOREGROUND) {
                Runnable trap = beforeReplication;
                beforeReplication = () -> {};
                trap.run();
            }
            return codec.encodeToBuffer(message);
        }

        @Override
        public byte[] buffer() {
            return codec.buffer();
        }

        @Override
        public Message decode(byte[] bytes, int offset, int length) throws MalformedMessage {
            return codec.decode(bytes, offset, length);
        }
    }

    /** @param settings names and values, alternating */
    public DocumentFixture(int size, String... settings) {
        this(size, BucketSettings.Siblings.MERGE, settings);
    }

    public DocumentFixture(int size, BucketSettings.Siblings siblings, String... settings) {
        BucketSettings bucket = new BucketSettings(null, null, null, null, null, siblings, null, null, null);
        purgeFixture = new PurgeFixture(41);
        cluster = purgeFixture.cluster;
        for (int i = 0; i < size; i++) {
            Spec spec = new Spec("n" + (i + 1), PurgeFixture.PORTS.get(i), PurgeFixture.PORTS.subList(0, size))
                    .with("storage.segment", "1MiB");
            spec.metrics = NodeMetrics.of(metrics);
            spec.codec = WriteTrap::new;
            for (int settingIndex = 0; settingIndex < settings.length; settingIndex += 2) {
                spec.with(settings[settingIndex], settings[settingIndex + 1]);
            }
            purgeFixture.nodes.add(launch(spec));
        }
        purgeFixture.awaitServing();
        putOwnersFirst();
        Node first = node(A).node;
        first.control().execute(() -> first.bucketEditor(0).replace(KEY.bucket(), bucket, Deadline.NONE, edited -> {}));
        runUntil(
                "all nodes have the bucket",
                () -> purgeFixture.nodes.stream()
                        .allMatch(process ->
                                bucket.equals(process.node.bucketViews(0).settings(KEY.bucket()))));
        run(Duration.ofSeconds(3));
    }

    private void putOwnersFirst() {
        var owners = purgeFixture.ring().current(purgeFixture.ring().partition(KEY));
        List<Integer> order =
                IntStream.range(0, owners.size()).mapToObj(owners::owner).toList();
        purgeFixture.nodes.sort(Comparator.comparingInt(
                process -> Math.floorMod(order.indexOf(RingChangeFixture.index(process)), order.size() + 1)));
    }

    private Process launch(Spec spec) {
        try {
            return cluster.start(spec);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public Process node(int node) {
        return purgeFixture.nodes.get(node);
    }

    // Requests

    /** A write that can be sent any number of times. */
    public final class Write {
        private final Patch.@Nullable Format format;
        private final ValueBytes body;
        private @Nullable CausalContext context;
        private @Nullable RequestId id;
        private @Nullable Integer w;
        private Preconditions conditions = Preconditions.NONE;
        private WriteRequest.RetryStatus attempt = WriteRequest.RetryStatus.FIRST;
        private boolean sequenced;
        private boolean returnsBody;
        private long ttlMillis;
        private int budgetMillis = 2_000;

        private Write(Patch.@Nullable Format format, String json) {
            this.format = format;
            this.body = ValueBytes.of(json.replace('\'', '"'));
        }

        public Write id(long number) {
            id = new RequestId(1, number);
            return this;
        }

        public Write sequence(String sender, long number) {
            id = Mutation.Patch.sequenceId(sender, number);
            sequenced = true;
            return this;
        }

        public Write context(CausalContext readContext) {
            context = readContext;
            return this;
        }

        public Write w(int count) {
            w = count;
            return this;
        }

        public Write ifMatch(String etag) {
            conditions = new Preconditions(List.of(etag), false, false);
            return this;
        }

        public Write rejectingSiblings() {
            conditions = new Preconditions(List.of(), false, true);
            return this;
        }

        public Write returningBody() {
            returnsBody = true;
            return this;
        }

        public Write ttl(Duration ttl) {
            ttlMillis = ttl.toMillis();
            return this;
        }

        public Write as(WriteRequest.RetryStatus writeAttempt) {
            attempt = writeAttempt;
            return this;
        }

        public Write withBudgetMillis(int millis) {
            budgetMillis = millis;
            return this;
        }

        private Mutation mutation(long nowMillis) {
            long expiryMillis = ttlMillis == 0 ? 0 : nowMillis + ttlMillis;
            if (format == null) {
                return new Mutation.Delete(nowMillis, context == null);
            } else if (format == Patch.Format.REPLACEMENT) {
                return new Mutation.Put(
                        Content.value(body, format.mediaType(), nowMillis).expiringAt(expiryMillis));
            }
            try {
                return Mutation.Patch.of(format, body, nowMillis, expiryMillis, sequenced);
            } catch (InvalidPatchException e) {
                throw new AssertionError(e);
            }
        }

        /** Sends it without advancing time. */
        public void send(int coordinator, Consumer<WriteResult> onResult) {
            Node node = node(coordinator).node;
            WriteRequest request = new WriteRequest(
                    KEY,
                    mutation(node(coordinator).clock.wallMillis()),
                    context,
                    id,
                    new WriteRequest.Options(w, null, conditions, returnsBody).withRetryStatus(attempt),
                    "test",
                    Deadline.after(budgetMillis));
            node.control()
                    .execute(() -> node.coordinator(0)
                            .execute(
                                    request.withDeadline(new NodeInspector(node)
                                            .pauses(0)
                                            .deadline(Deadline.Limits.of(budgetMillis))),
                                    onResult));
        }

        private <R extends WriteResult> R await(int node, Class<R> expected) {
            List<WriteResult> results = new ArrayList<>();
            send(node, results::add);
            runUntil("the write ends", () -> !results.isEmpty());
            assertThat(results).singleElement().isInstanceOf(expected);
            return expected.cast(results.get(0));
        }

        /** Cuts the coordinator off just before it replicates the write, and waits for the failure. */
        public RequestFailure isHiddenAt(int node) {
            run(Duration.ofSeconds(1));
            beforeReplication = () -> isolate(node);
            RequestFailure failure = failsAt(node);
            assertThat(failure.outcome()).isNotEqualTo(Outcome.NONE);
            assertThat(localRecord(node)).isNotNull().isNotEqualTo(localRecord((node + 1) % 3));
            return failure;
        }

        public WriteResult.Written succeedsAt(int node) {
            return await(node, WriteResult.Written.class);
        }

        public RequestFailure failsAt(int node) {
            return await(node, RequestFailure.class);
        }
    }

    public Write patch(String operations) {
        return new Write(Patch.Format.OPERATIONS, operations);
    }

    /** Increments the root. */
    public Write increment(long amount) {
        return patch("{'inc':{'':" + amount + "}}");
    }

    public Write put(String json) {
        return new Write(Patch.Format.REPLACEMENT, json);
    }

    public Write delete() {
        return new Write(null, "");
    }

    public ReadResult get(int node) {
        return purgeFixture.read(node, KEY, null);
    }

    public LiveView read(int node) {
        return ((ReadResult.Found) purgeFixture.read(node, KEY, null)).view();
    }

    /** Waits until the owners store the same record, and returns the value that a read then returns. */
    public String awaitConverged() {
        runUntil(
                "the owners hold the same record",
                () -> versionHashAt(A).equals(versionHashAt(B))
                        && versionHashAt(B).equals(versionHashAt(C)));
        assertThat(localRecord(A)).isEqualTo(localRecord(B)).isEqualTo(localRecord(C));
        if (purgeFixture.read(A, KEY, null) instanceof ReadResult.NotFound) {
            return ABSENT;
        }
        assertThat(read(B).siblings()).hasSize(1);
        return new String(read(C).siblings().get(0).content().value().toByteArray(), UTF_8).replace('"', '\'');
    }

    // Local state

    @Nullable
    public KeyRecord localRecord(int node) {
        return purgeFixture.storedRecord(node, KEY);
    }

    private Optional<Long> versionHashAt(int node) {
        return purgeFixture.records(node).storage().header(KeySpace.LIVE, KEY) instanceof Storage.HeaderFound found
                ? Optional.of(found.header().versionHash())
                : Optional.empty();
    }

    public long countEntries(int node, Class<? extends DocumentEntry> kind) {
        KeyRecord record = localRecord(node);
        return record == null
                ? 0
                : record.siblings().stream()
                        .filter(sibling -> kind.isInstance(sibling.entry()))
                        .count();
    }

    public boolean isPurged() {
        return purgeFixture.isPurged(KEY);
    }

    /** Delivers a record like a hint that was delayed. */
    public void deliver(int from, int to, KeyRecord copy) {
        purgeFixture.deliverLate(from, to, KEY, copy);
    }

    /** The sum of a metric over all nodes. */
    public long metric(String name) {
        return metrics.prometheusText()
                .lines()
                .filter(line -> line.startsWith(name + " "))
                .mapToLong(line -> (long) Double.parseDouble(line.substring(name.length())))
                .findFirst()
                .orElseThrow();
    }

    // Faults and time

    /** Cuts these nodes off from all others, until {@link #heal}. */
    public void isolate(int... isolatedNodes) {
        var isolatedAddresses = Arrays.stream(isolatedNodes)
                .mapToObj(index -> node(index).spec.address)
                .toList();
        cluster.partition(
                isolatedAddresses,
                purgeFixture.nodes.stream()
                        .map(process -> process.spec.address)
                        .filter(address -> !isolatedAddresses.contains(address))
                        .toList());
    }

    public void heal() {
        cluster.net.heal();
    }

    /** Cuts a node's power, and starts it again. */
    public void restart(int node) {
        node(node).kill();
        start(node);
    }

    public void start(int node) {
        purgeFixture.nodes.set(node, launch(node(node).spec));
        runUntil("the node serves", () -> RingChangeFixture.isServing(node(node)));
    }

    public void slowDownFsyncs(int node, Duration latency) {
        node(node).spec.files.setLatency(new SlowDisk(cluster.loop, DiskLatency.Access.FORCE, latency));
    }

    public void run(Duration duration) {
        cluster.run(duration);
        assertThat(cluster.processes).flatMap(process -> process.fatalFaults).isEmpty();
    }

    public void runUntil(String description, BooleanSupplier condition) {
        // Most waits are short; the long ones need no fine steps.
        boolean reached = cluster.loop.runUntil(Duration.ofMillis(100), Duration.ofMillis(1), condition)
                || cluster.loop.runUntil(Duration.ofMinutes(20), Duration.ofMillis(100), condition);
        run(Duration.ZERO);
        assertThat(reached).as(description).isTrue();
    }
}
