package io.gramme.node.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.RequestInterceptor.Rule;
import io.gramme.node.app.SimCluster.Process;
import io.gramme.node.app.SimCluster.Spec;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.requests.RequestTimeline;
import io.gramme.node.base.runtime.sim.DiskLatency;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.cluster.transport.ReplicaMessage.ReplicaWrite;
import io.gramme.node.cluster.transport.ReplicaMessage.WriteKind;
import io.gramme.node.cluster.transport.ReplicaSetVersion;
import io.gramme.node.cluster.transport.StrongMessage.Accept;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.StrongCommand;
import io.gramme.node.replication.coordinator.StrongRequest;
import io.gramme.node.replication.coordinator.StrongRequest.Attempt;
import io.gramme.node.replication.coordinator.StrongResult;
import io.gramme.node.replication.coordinator.StrongResult.Applied;
import io.gramme.node.replication.coordinator.StrongResult.Read;
import io.gramme.node.replication.coordinator.StrongResult.Refusal;
import io.gramme.node.replication.coordinator.StrongResult.Refused;
import io.gramme.node.replication.strong.ShardStrongKeys;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.RecordCodec;
import io.gramme.node.store.causality.Sibling;
import io.gramme.node.store.causality.StoredRecord;
import io.gramme.node.store.causality.StrongBallot;
import io.gramme.node.store.causality.StrongState;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.ring.Key;
import io.gramme.ring.NodeId;
import io.gramme.ring.Ring;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One node of a {@link StrongFixture}, across its restarts. Methods without a key use the fixture's key. */
public final class StrongNode {
    /** What {@link #get} returns for a key without a value. */
    public static final String ABSENT = "(absent)";

    static final int TIMEOUT_MILLIS = 10_000;

    public final Spec spec;
    private final StrongFixture fixture;
    private @Nullable Process process;

    /** A request that may still be in flight. */
    public final class Call {
        private final long startNanos = fixture.cluster.loop.nowNanos();
        private @Nullable StrongResult result;
        private long endedNanos;
        private Consumer<StrongResult> onResult = ignored -> {};

        public void then(Consumer<StrongResult> callback) {
            onResult = callback;
        }

        public boolean isDone() {
            return result != null;
        }

        public StrongResult await() {
            fixture.await("the request ends", this::isDone);
            return Objects.requireNonNull(result);
        }

        public <R extends StrongResult> R await(Class<R> expected) {
            assertThat(await()).isInstanceOf(expected);
            return expected.cast(result);
        }

        public Duration latency() {
            await();
            return Duration.ofNanos(endedNanos - startNanos);
        }
    }

    StrongNode(StrongFixture fixture, Spec spec) {
        this.fixture = fixture;
        this.spec = spec;
        spec.transportWrapper = transport -> fixture.interceptor.wrap(this, transport);
    }

    public Process process() {
        return Objects.requireNonNull(process);
    }

    public NodeId id() {
        return process().node.membership().self();
    }

    public int index() {
        return RingChangeFixture.index(process());
    }

    public Ring ring() {
        return process().knownRing();
    }

    // Requests

    public Call begin(Key key, StrongCommand command, Attempt attempt, int timeoutMillis) {
        Call call = new Call();
        Node node = process().node;
        StrongRequest request =
                new StrongRequest(key, command, attempt, "test", new RequestTimeline(), Deadline.after(timeoutMillis));
        node.control()
                .execute(() -> node.coordinator(0).execute(request, result -> {
                    call.result = result;
                    call.endedNanos = fixture.cluster.loop.nowNanos();
                    call.onResult.accept(result);
                }));
        return call;
    }

    public Call begin(StrongCommand command, Attempt attempt) {
        return begin(fixture.key, command, attempt, TIMEOUT_MILLIS);
    }

    public Call begin(StrongCommand command) {
        return begin(command, Attempt.NO_RETRY);
    }

    public Applied apply(StrongCommand command) {
        return begin(command).await(Applied.class);
    }

    public Applied apply(Key key, StrongCommand command) {
        return begin(key, command, Attempt.NO_RETRY, TIMEOUT_MILLIS).await(Applied.class);
    }

    public Refusal expectRefusal(StrongCommand command) {
        return begin(command).await(Refused.class).reason();
    }

    public RequestFailure expectFailure(StrongCommand command) {
        return begin(command).await(RequestFailure.class);
    }

    /** Proposes a change that only this node votes for. Requires this node to be the proposer. */
    public void proposeToMinority(StrongCommand command, Attempt attempt) {
        Rule droppedAccepts = fixture.interceptor.drop(Accept.class).from(this);
        RequestFailure failure = begin(fixture.key, command, attempt, 200).await(RequestFailure.class);
        assertThat(failure.outcome()).isEqualTo(Outcome.UNKNOWN);
        fixture.run(Duration.ofSeconds(2));
        droppedAccepts.remove();
    }

    public void proposeToMinority(StrongCommand command) {
        proposeToMinority(command, Attempt.NO_RETRY);
    }

    public String get() {
        return read(StrongCommand.GET);
    }

    public String read(StrongCommand command) {
        return text(begin(command).await(Read.class).value());
    }

    private static String text(@Nullable Sibling value) {
        return value == null || value.content().tombstone()
                ? ABSENT
                : new String(value.content().value().toByteArray(), UTF_8);
    }

    /** Sends this node's record to other owners, as anti-entropy does. */
    public void copyTo(StrongNode... others) {
        ReplicaSetVersion replicaSetVersion = ReplicaSetVersion.of(ring(), fixture.partition);
        byte[] record = RecordCodec.encode(record());
        for (StrongNode other : others) {
            ReplicaWrite write = new ReplicaWrite(
                    fixture.partition,
                    replicaSetVersion,
                    WriteKind.ANTI_ENTROPY,
                    new int[0],
                    0,
                    false,
                    fixture.key,
                    ValueBytes.of(record));
            Node node = process().node;
            node.control().execute(() -> node.transport(0).request(other.id(), write, 2_000, outcome -> {}));
            fixture.await("the copy is stored", () -> other.hasSamePosition(record()));
        }
    }

    // Local state

    public RecordStore records() {
        return Objects.requireNonNull(process().node.records(0));
    }

    @Nullable
    public StoredRecord storedRecord(Key key) {
        return records().lookup(KeySpace.LIVE, key) instanceof RecordStore.Present present ? present.stored() : null;
    }

    @Nullable
    public StoredRecord storedRecord() {
        return storedRecord(fixture.key);
    }

    public KeyRecord record() {
        return Objects.requireNonNull(storedRecord(), "no record").record();
    }

    /** Whether this node's record has the same position. */
    boolean hasSamePosition(KeyRecord other) {
        return storedRecord() != null && StrongState.compare(record(), other) == 0;
    }

    /** The value in this node's record, which may not be chosen. */
    public String storedValue() {
        return text(storedRecord() == null ? null : record().siblings().get(0));
    }

    public ShardStrongKeys strong() {
        return process().node.shards.get(0).strong();
    }

    public boolean isVoting() {
        return strong().canVote(fixture.partition);
    }

    public StrongBallot promise() {
        return strong().promise(fixture.partition);
    }

    // Faults

    /** Starts the node on its disk, without advancing time. */
    public void start() {
        try {
            process = fixture.cluster.start(spec);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Cuts the power. */
    public void kill() {
        process().kill();
    }

    public void restart() {
        kill();
        start();
    }

    public SimFiles backUp() throws IOException {
        return SimSnapshots.restore(fixture.cluster.loop, SimSnapshots.begin(process().node), spec.files);
    }

    public void restore(SimFiles backup) {
        kill();
        spec.files = backup;
        start();
    }

    /** Restarts the node with a corrupt promise file. Its records are intact. */
    public void losePromises() throws IOException {
        kill();
        String path = NodeDisk.META + "/" + NodeDisk.Cell.PROMISES.file();
        spec.files.flipBit(path, spec.files.size(path) - 1, 0);
        start();
    }

    public void slowDownFsyncs(Duration latency) {
        spec.files.setLatency(new SlowDisk(fixture.cluster.loop, DiskLatency.Access.FORCE, latency));
    }

    /** Fills the disk beyond the watermark, and leaves space for deletes. */
    public void fillDisk() {
        spec.files.setCapacity(1L << 40);
        spec.files.setOtherUsageBytes((1L << 40) - (1L << 30));
    }

    @Override
    public String toString() {
        return spec.name;
    }
}
