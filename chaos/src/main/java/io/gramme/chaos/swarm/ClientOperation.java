package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RegionQuorums;
import io.gramme.chaos.oracle.LogicalWrite;
import io.gramme.chaos.oracle.Oracle;
import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.cluster.buckets.RegionQuorum;
import io.gramme.node.cluster.transport.WireLimits;
import io.gramme.node.replication.coordinator.Mutation;
import io.gramme.node.replication.coordinator.Preconditions;
import io.gramme.node.replication.coordinator.ReadRequest;
import io.gramme.node.replication.coordinator.ReadResult;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.WriteRequest.RetryStatus;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.LiveView;
import io.gramme.node.store.causality.RequestId;
import io.gramme.ring.Key;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One operation of a client on one key: chooses the options of its requests, and remembers the returned contexts. */
final class ClientOperation {
    /** The longest time between reading an ETag and using it. */
    private static final int THINK_NANOS = 100_000_000;
    /** One in this many values may need several frames. */
    private static final int LARGE_VALUE_ODDS = 100;

    private final Workload workload;
    private final Cluster cluster;
    private final Oracle oracle;
    private final Step step;
    private final ClientContexts client;
    private final Key key;
    private final Randomness random;
    private final boolean namesQuorums;

    /** @param namesQuorums whether it overrides the bucket's quorums, which may need an owner that is dead */
    ClientOperation(
            Workload workload, Step step, ClientContexts client, Key key, Randomness random, boolean namesQuorums) {
        this.workload = workload;
        this.cluster = workload.cluster();
        this.oracle = workload.oracle();
        this.step = step;
        this.client = client;
        this.key = key;
        this.random = random;
        this.namesQuorums = namesQuorums;
    }

    /** Starts the step's action. Its machine must be running. */
    void start() {
        switch (step.action()) {
            case READ -> read(null, false, false, result -> {});
            case READ_AFTER -> read(client.sessionContext(key), false, false, result -> {});
            case READ_CONSISTENT -> read(null, true, false, result -> {});
            case WRITE_BLIND -> write(null, uniqueValue());
            case WRITE_ON_READ -> write(client.lastReadContext(key), uniqueValue());
            case WRITE_ON_WRITE -> write(client.lastWriteContext(key), uniqueValue());
            case WRITE_ON_OLD -> write(client.recentContext(key, random.nextInt(8)), uniqueValue());
            case READ_MODIFY_WRITE -> replace(false);
            case DELETE -> write(contextOfDelete(), Content.deletion(wallMillis()));
            case WRITE_EXPIRING -> write(client.lastReadContext(key), expiringValue());
            case WRITE_TWICE -> writeTwice();
            case WRITE_IF_MATCH -> writeIfMatch();
            case DELETE_FORCED -> deleteForced();
            default -> throw new IllegalArgumentException("not a client operation: " + step);
        }
    }

    /** Reads the key, and then deletes or overwrites all that was read. */
    void replace(boolean readsLocally) {
        read(null, false, readsLocally, result -> {
            boolean succeeded = result instanceof ReadResult.Found || result instanceof ReadResult.NotFound;
            if (succeeded && cluster.machine(step.machine()).isRunning()) {
                write(
                        contextOf(result),
                        step.action() == Action.DELETE ? Content.deletion(wallMillis()) : uniqueValue());
            }
        });
    }

    /**
     * A value that is large enough to be emptied. Most expire during the run; a quarter live so long that only a wrong
     * clock could empty them.
     */
    private Content expiringValue() {
        Content value = uniqueValue(256);
        long millis = 1L + random.nextInt(20_000);
        long ttlMillis = millis % 4 == 0 ? 100 * millis : millis;
        return value.expiringAt(wallMillis() + ttlMillis);
    }

    private @Nullable CausalContext contextOfDelete() {
        return random.nextInt(4) == 0 ? client.lastWriteContext(key) : client.lastReadContext(key);
    }

    long wallMillis() {
        return cluster.node(step.machine()).wallMillis();
    }

    /** Returns a unique value, which identifies its write. */
    Content uniqueValue() {
        return uniqueValue(0);
    }

    private Content uniqueValue(int minBytes) {
        String text = "w" + oracle.nextNumber() + "-";
        int maxBytes = random.nextInt(LARGE_VALUE_ODDS) == 0
                ? 2 * WireLimits.MAX_FRAME_BYTES
                : workload.plan().valueBytes();
        String padded = text + "x".repeat(minBytes + random.nextInt(maxBytes));
        return Content.value(
                workload.keys().value(padded, KeySpace.mayOverflow(step, key)), "text/plain", wallMillis());
    }

    private void read(
            @Nullable CausalContext session, boolean consistent, boolean readsLocally, Consumer<ReadResult> onResult) {
        int r = Workload.randomQuorum(random);
        int pr = random.nextInt(5) == 0 ? Math.min(2, Math.max(r, 1)) : 0;
        ReadRequest request = new ReadRequest(
                        key,
                        namesQuorums ? (Integer) Math.max(2, r) : r == 0 ? null : (Integer) r,
                        namesQuorums || pr > 0 ? (Integer) pr : null,
                        Deadline.after(Workload.randomTimeoutMillis(random)),
                        consistent,
                        session,
                        "read")
                .withRegions(readsLocally ? RegionQuorum.LOCAL : RegionQuorums.choose(cluster, random));
        workload.send(step.machine(), request, step, result -> {
            CausalContext context = contextOf(result);
            if (context != null) {
                client.onRead(key, context);
            }
            onResult.accept(result);
        });
    }

    private static @Nullable CausalContext contextOf(ReadResult result) {
        if (result instanceof ReadResult.Found found) {
            return found.view().context();
        }
        return result instanceof ReadResult.NotFound notFound ? notFound.context() : null;
    }

    private void write(@Nullable CausalContext context, Content content) {
        boolean hasRequestId = content.tombstone() || random.nextInt(2) == 0;
        RequestId id = hasRequestId ? newRequestId() : null;
        WriteRequest.Options options = randomOptions();
        LogicalWrite write = oracle.begin(writeSpec(content, context, id, options));
        send(write, step.machine(), options, result -> {});
    }

    /** Reads a key, and after a while overwrites it with the ETag instead of the context. */
    private void writeIfMatch() {
        read(null, false, false, result -> {
            if (result instanceof ReadResult.Found found) {
                cluster.simulation()
                        .loop()
                        .schedule(random.nextInt(THINK_NANOS), "client", () -> writeIfMatch(found.view()));
            }
        });
    }

    private void writeIfMatch(LiveView view) {
        if (workload.scansStopped() || !cluster.machine(step.machine()).isRunning()) {
            return;
        }
        LogicalWrite write = oracle.begin(new LogicalWrite.WriteSpec(key, uniqueValue(), null, newRequestId(), true));
        write.ifMatch(view);
        send(write, step.machine(), optionsWith(new Preconditions(List.of(view.etag()), false, false)), result -> {
            if (result instanceof WriteResult.Written) {
                workload.count(CoverageEvent.ETAG_MATCHED);
            } else if (((RequestFailure) result).reason() == RequestFailure.Reason.PRECONDITION_FAILED) {
                workload.count(CoverageEvent.ETAG_OUTDATED);
            }
        });
    }

    private void deleteForced() {
        LogicalWrite delete = oracle.begin(
                new LogicalWrite.WriteSpec(key, Content.deletion(wallMillis()), null, newRequestId(), false));
        delete.markDeleteWithoutContext();
        send(delete, step.machine(), optionsWith(Preconditions.NONE), result -> {});
    }

    private WriteRequest.Options optionsWith(Preconditions conditions) {
        return new WriteRequest.Options(null, null, conditions, false, RegionQuorums.choose(cluster, random));
    }

    private LogicalWrite.WriteSpec writeSpec(
            Content content, @Nullable CausalContext context, @Nullable RequestId id, WriteRequest.Options options) {
        boolean conditional = !options.preconditions().isEmpty();
        return new LogicalWrite.WriteSpec(key, content, context, id, conditional);
    }

    /** Sends the same write to a second node, as if the first response had been lost. Half of the retries are marked. */
    private void writeTwice() {
        RequestId id = newRequestId();
        WriteRequest.Options options = randomOptions();
        LogicalWrite write = oracle.begin(writeSpec(uniqueValue(), client.lastReadContext(key), id, options));
        int retryMachine = random.nextInt(cluster.machines().size());
        boolean concurrently = random.nextInt(2) == 0;
        boolean marksRetry = random.nextInt(2) == 0;
        WriteRequest.Options repeat =
                options.withRetryStatus(marksRetry ? RetryStatus.REPEAT : RetryStatus.POSSIBLE_COPY);
        send(write, step.machine(), marksRetry ? options : repeat, result -> {
            if (!concurrently) {
                retry(write, retryMachine, repeat);
            }
        });
        if (concurrently) {
            retry(write, retryMachine, repeat);
        }
    }

    private void retry(LogicalWrite write, int machine, WriteRequest.Options options) {
        if (cluster.machine(machine).isRunning()) {
            workload.counts().retried++;
            send(write, machine, options, result -> {});
        }
    }

    private void send(LogicalWrite write, int machine, WriteRequest.Options options, Consumer<WriteResult> onResult) {
        if (options.preconditions().rejectSiblings()) {
            write.rejectSiblings();
        }
        WriteRequest request = new WriteRequest(
                write.key(),
                Mutation.of(write.content(), write.isDeleteWithoutContext()),
                write.context(),
                write.id(),
                options,
                "write",
                Deadline.after(Workload.randomTimeoutMillis(random)));
        workload.send(machine, write, request, result -> {
            if (result instanceof WriteResult.Written written) {
                client.onWritten(write.key(), written.context());
            }
            onResult.accept(result);
        });
    }

    private RequestId newRequestId() {
        return new RequestId(random.nextLong(), random.nextLong());
    }

    private WriteRequest.Options randomOptions() {
        if (namesQuorums) {
            return new WriteRequest.Options(2, 0, Preconditions.NONE, false, RegionQuorums.choose(cluster, random));
        }
        int w = Workload.randomQuorum(random);
        boolean setsPw = random.nextInt(6) == 0;
        return new WriteRequest.Options(
                w == 0 ? null : w,
                setsPw ? Math.max(1, Math.min(w, 2)) : null,
                new Preconditions(List.of(), random.nextInt(20) == 0, random.nextInt(20) == 0),
                random.nextInt(8) == 0,
                RegionQuorums.choose(cluster, random));
    }
}
