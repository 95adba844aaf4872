package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.SimCluster.Process;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.SeededRandomness;
import io.gramme.node.replication.coordinator.Mutation;
import io.gramme.node.replication.coordinator.ReadRequest;
import io.gramme.node.replication.coordinator.ReadResult;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.LiveView;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.ring.Key;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Clients on virtual time. Each key has one writer, which uses the context of its last response. Each key therefore has
 * one newest acknowledged number, and no later read may return an older one.
 */
public final class SimLoad {
    private static final int TIMEOUT_MILLIS = 2_000;

    private final SimCluster cluster;
    private final Randomness random;
    private final List<Writer> writers = new ArrayList<>();
    private final long intervalNanos;
    private Predicate<Process> nodeFilter = process -> true;
    private boolean running;
    public int acknowledgedWrites;
    public final List<String> failures = new ArrayList<>();

    private static final class Writer {
        final Key key;
        int lastSent;
        int lastAcknowledged;
        boolean busy;

        @Nullable
        CausalContext context;

        Writer(Key key) {
            this.key = key;
        }
    }

    public SimLoad(SimCluster cluster, long seed, int keys, int intervalMillis) {
        this.cluster = cluster;
        this.random = new SeededRandomness(seed);
        this.intervalNanos = intervalMillis * 1_000_000L;
        for (int i = 0; i < keys; i++) {
            writers.add(new Writer(Key.of("load", "key" + i)));
        }
    }

    /** Sends all further requests to these nodes only. */
    public void restrictTo(Predicate<Process> nodes) {
        nodeFilter = nodes;
    }

    public void start() {
        running = true;
        scheduleNextWrite();
    }

    public void stop() {
        running = false;
        cluster.run(java.time.Duration.ofSeconds(5));
    }

    private void scheduleNextWrite() {
        if (!running) {
            return;
        }
        cluster.loop.schedule(intervalNanos, "client", () -> {
            List<Process> nodes = usableNodes();
            Writer writer = writers.get(random.nextInt(writers.size()));
            if (!nodes.isEmpty() && !writer.busy) {
                write(writer, nodes.get(random.nextInt(nodes.size())));
            }
            scheduleNextWrite();
        });
    }

    private List<Process> usableNodes() {
        return cluster.alive().stream()
                .filter(process -> process.node.isReady() && nodeFilter.test(process))
                .toList();
    }

    private void write(Writer writer, Process coordinator) {
        writer.busy = true;
        int number = ++writer.lastSent;
        Content content = Content.value(
                ValueBytes.of(String.valueOf(number).getBytes(StandardCharsets.UTF_8)),
                "text/plain",
                coordinator.clock.wallMillis());
        WriteRequest request = new WriteRequest(
                writer.key,
                Mutation.of(content, false),
                writer.context,
                null,
                WriteRequest.Options.DEFAULT,
                "put",
                Deadline.after(TIMEOUT_MILLIS));
        boolean[] completed = {false};
        coordinator
                .node
                .control()
                .execute(() -> coordinator.node.coordinator(0).execute(request, result -> {
                    completed[0] = true;
                    onResult(writer, number, result);
                }));
        cluster.loop.schedule(4_000_000_000L, "client gives up", () -> {
            if (!completed[0]) {
                completed[0] = true;
                writer.busy = false;
            }
        });
    }

    private void onResult(Writer writer, int number, WriteResult result) {
        writer.busy = false;
        if (result instanceof WriteResult.Written written) {
            acknowledgedWrites++;
            writer.lastAcknowledged = Math.max(writer.lastAcknowledged, number);
            writer.context = written.context();
        } else if (result instanceof RequestFailure failure) {
            failures.add(failure.reason() + " " + failure.detail() + " " + failure.failed());
        }
    }

    /** Reads every key at every node, and expects the last acknowledged write or a later one. */
    public void assertNothingLost() {
        for (Process coordinator : usableNodes()) {
            Map<String, String> lostWrites = new TreeMap<>();
            for (Writer writer : writers) {
                int acknowledgedBefore = writer.lastAcknowledged;
                String values = read(coordinator, writer.key);
                int newest = values.isEmpty()
                        ? 0
                        : new TreeSet<>(List.of(values.split(",")))
                                .stream().mapToInt(Integer::parseInt).max().orElse(0);
                if (newest < acknowledgedBefore) {
                    lostWrites.put(writer.key.toString(), "acknowledged " + acknowledgedBefore + ", read " + values);
                }
            }
            assertThat(lostWrites).as("at " + coordinator.spec.name).isEmpty();
        }
    }

    private String read(Process coordinator, Key key) {
        ReadRequest request = new ReadRequest(key, null, null, Deadline.after(TIMEOUT_MILLIS), false, null, "get");
        List<ReadResult> results = new ArrayList<>();
        coordinator.node.control().execute(() -> coordinator.node.coordinator(0).execute(request, results::add));
        cluster.runUntil("a read", () -> !results.isEmpty());
        ReadResult result = results.get(0);
        if (result instanceof ReadResult.NotFound) {
            return "";
        }
        assertThat(result).isInstanceOf(ReadResult.Found.class);
        LiveView view = ((ReadResult.Found) result).view();
        return String.join(
                ",",
                view.siblings().stream()
                        .map(sibling -> new String(sibling.content().value().toByteArray(), StandardCharsets.UTF_8))
                        .toList());
    }
}
