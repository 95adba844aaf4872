package io.gramme.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.chaos.oracle.ReplicaInspector;
import io.gramme.chaos.sim.DiskSpeed;
import io.gramme.chaos.sim.Simulation;
import io.gramme.chaos.sim.Trace;
import io.gramme.node.app.NodeMetrics;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.requests.RequestTimeline;
import io.gramme.node.base.runtime.sim.Crash;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.base.runtime.sim.SimPageCache;
import io.gramme.node.cluster.topology.PlanEdit;
import io.gramme.node.cluster.topology.PlanResult;
import io.gramme.node.cluster.topology.PlanService;
import io.gramme.node.cluster.transport.ReplicaMessage.ReadDigest;
import io.gramme.node.cluster.transport.ReplicaMessage.ReadMode;
import io.gramme.node.cluster.transport.ReplicaMessage.ReplicaRead;
import io.gramme.node.cluster.transport.ReplicaSetVersion;
import io.gramme.node.cluster.transport.StrongMessage.Prepare;
import io.gramme.node.replication.coordinator.Mutation;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.ReadResult;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.StrongCommand;
import io.gramme.node.replication.coordinator.StrongRequest;
import io.gramme.node.replication.coordinator.StrongResult;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.ring.Key;
import io.gramme.ring.Ring;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that reads of records outside the page cache wait on the reader threads. */
class SlowReadsTest {
    private static final DiskSpeed COLD_CACHE = DiskSpeed.FAST.withSlowReads(Duration.ofMillis(1), 100_000);
    private static final String VALUE = "v".repeat(9_000);
    private static final List<Key> KEYS =
            IntStream.range(0, 40).mapToObj(i -> Key.of("cart", "key" + i)).toList();
    private static final List<Key> LARGE_KEYS =
            IntStream.range(0, 200).mapToObj(i -> Key.of("cart", "large" + i)).toList();

    private Cluster cluster;

    private void start(int nodes) throws IOException {
        ClusterShape shape = ClusterShape.of(nodes).withStore(16 << 20, 1 << 20);
        cluster = Cluster.serving(new Simulation(8, Trace.hashOnly()), shape, new BootstrappedDisks());
    }

    private void putAll() {
        for (Key key : KEYS) {
            assertThat(cluster.await(cluster.write(0, key, VALUE, null))).isInstanceOf(WriteResult.Written.class);
        }
        cluster.run(Duration.ofMillis(100));
    }

    private void evict() {
        cluster.machines().forEach(machine -> machine.disk(COLD_CACHE));
    }

    private int sumOverCaches(int machines, ToIntFunction<SimPageCache> count) {
        return IntStream.range(0, machines)
                .map(machine -> count.applyAsInt(cluster.machine(machine).disk().pageCache()))
                .sum();
    }

    @Test
    void getsBlockEachNodeOnlyOnce() throws IOException {
        start(4);
        putAll();
        evict();

        KEYS.forEach(key -> assertThat(cluster.await(cluster.read(0, key))).isInstanceOf(ReadResult.Found.class));

        assertThat(sumOverCaches(4, SimPageCache::blockingMisses)).isLessThanOrEqualTo(4);
        assertThat(sumOverCaches(4, SimPageCache::prefetchedMisses)).isGreaterThanOrEqualTo(KEYS.size());
    }

    @Test
    void overwritesBlockEachNodeOnlyOnce() throws IOException {
        start(4);
        putAll();
        evict();

        putAll();

        assertThat(sumOverCaches(4, SimPageCache::blockingMisses)).isLessThanOrEqualTo(4);
        assertThat(sumOverCaches(4, SimPageCache::prefetchedMisses)).isGreaterThanOrEqualTo(3 * KEYS.size() - 4);
    }

    @Test
    void aReplicaThatDisagreesWithTheCoordinatorBlocksOnlyOnce() throws IOException {
        start(3);
        putAll();
        evict();

        KEYS.forEach(key -> assertThat(readWithAnotherHash(key)).isInstanceOf(ReadDigest.class));

        assertThat(sumOverCaches(3, SimPageCache::blockingMisses)).isEqualTo(1);
        assertThat(sumOverCaches(3, SimPageCache::prefetchedMisses)).isEqualTo(KEYS.size() - 1);
    }

    /** Sends the second node the request of a coordinator that holds other versions of a key. */
    private Object readWithAnotherHash(Key key) {
        RunningNode sender = cluster.node(0);
        Ring ring = sender.ring();
        int partition = ring.partition(key);
        ReplicaRead read =
                new ReplicaRead(partition, ReplicaSetVersion.of(ring, partition), ReadMode.UNLESS_KNOWN, 1, key);
        List<Object> outcomes = new ArrayList<>();
        sender.loops()
                .get(0)
                .execute(
                        () -> sender.node().transport(0).request(cluster.node(1).id(), read, 1_000, outcomes::add));
        cluster.runUntil(Duration.ofSeconds(2), () -> !outcomes.isEmpty());
        return outcomes.get(0);
    }

    @Test
    void aWriteWhoseTimeoutEndsDuringThePrefetchIsNotApplied() throws IOException {
        start(3);
        putAll();
        cluster.machine(0).disk(DiskSpeed.FAST.withSlowReads(Duration.ofMillis(100), 100_000));
        cluster.await(cluster.read(0, KEYS.get(0)));
        Key key = KEYS.get(KEYS.size() - 1);
        Mutation delete = Mutation.of(Content.deletion(cluster.node(0).wallMillis()), true);
        WriteRequest write =
                new WriteRequest(key, delete, null, null, WriteRequest.Options.DEFAULT, "late", Deadline.after(50));

        WriteResult result = cluster.await(cluster.node(0).write(write, unused -> {}));

        assertThat(result).isInstanceOfSatisfying(RequestFailure.class, failure -> {
            assertThat(failure.reason()).isEqualTo(RequestFailure.Reason.QUORUM_TIMEOUT);
            assertThat(failure.outcome()).isEqualTo(Outcome.NONE);
        });
        assertThat(cluster.await(cluster.read(0, key))).isInstanceOf(ReadResult.Found.class);
    }

    @Test
    @Tag("full")
    void otherReadsDoNotEvictTheRecordOfARequestInFlight() throws IOException {
        Key key = startWithStrongKeyOfFirstNode();
        cluster.machine(1).endProcess();
        cluster.machine(2).endProcess();
        cluster.run(Duration.ofSeconds(1));

        Call<StrongResult> retrying = putStrong(0, key);
        cluster.run(Duration.ofMillis(50));
        assertThat(retrying.isDone()).isFalse();
        readLargeKeys();

        assertThat(cluster.await(retrying)).isInstanceOf(RequestFailure.class);
        assertThat(cluster.machine(0).blockedLoops()).isEmpty();
    }

    @Test
    @Tag("full")
    void otherReadsDoNotEvictTheRecordOfAForwardedProposal() throws IOException {
        Key key = startWithStrongKeyOfFirstNode();
        // The restart ends the ballot, so the proposer waits for promises before it reads the record again.
        cluster.machine(0).endProcess();
        cluster.start(0);
        cluster.run(Duration.ofSeconds(20));
        cluster.machine(2).pause();
        cluster.tapMessages((machine, message) -> {
            if (message instanceof Prepare) {
                cluster.machine(1).pause();
            }
        });

        Call<StrongResult> forwarded = putStrong(1, key);
        cluster.run(Duration.ofMillis(50));
        assertThat(forwarded.isDone()).isFalse();
        readLargeKeys();
        cluster.machine(1).resume();

        assertThat(cluster.await(forwarded)).isInstanceOf(StrongResult.Applied.class);
        assertThat(cluster.machine(0).blockedLoops()).isEmpty();
    }

    /** Gives the first node a small cache and {@link #LARGE_KEYS}. Returns a stored key for which it proposes. */
    private Key startWithStrongKeyOfFirstNode() throws IOException {
        ClusterShape shape = ClusterShape.of(3).withStore(16 << 20, 1 << 20);
        cluster = Cluster.bootstrapped(
                new Simulation(8, Trace.hashOnly()), shape, new BootstrappedDisks(), NodeMetrics.NONE);
        cluster.machine(0).useSmallCache(2);
        cluster.startAll();
        cluster.runUntil(Duration.ofMinutes(1), cluster::allServing);
        RunningNode node = cluster.node(0);
        node.loops()
                .get(0)
                .execute(() -> node.node().rebalancer().plans().enableStrongKeys(Deadline.NONE, result -> {}));
        cluster.run(Duration.ofSeconds(10));
        Ring ring = node.ring();
        int self = ring.members().byId(node.id()).orElseThrow().index();
        Key strongKey = KEYS.stream()
                .map(Key::strong)
                .filter(key -> ring.current(ring.partition(key)).owner(ring.partition(key) % 3) == self)
                .findFirst()
                .orElseThrow();
        assertThat(cluster.await(putStrong(0, strongKey))).isInstanceOf(StrongResult.Applied.class);
        LARGE_KEYS.forEach(key -> assertThat(cluster.await(cluster.write(0, key, "v".repeat(90_000), null)))
                .isInstanceOf(WriteResult.Written.class));
        return strongKey;
    }

    private void readLargeKeys() {
        LARGE_KEYS.forEach(key ->
                assertThat(ReplicaInspector.liveRecord(cluster.node(0), key)).isNotNull());
    }

    private Call<StrongResult> putStrong(int machine, Key key) {
        StrongRequest request = new StrongRequest(
                key,
                StrongCommand.put(Content.value(ValueBytes.of(VALUE), "text/plain", 0), 0),
                StrongRequest.Attempt.NO_RETRY,
                "strong",
                new RequestTimeline(),
                Deadline.after(Cluster.BUDGET_MILLIS));
        return cluster.node(machine).executeStrong(request, result -> {});
    }

    @Test
    void repairBlocksOnlyForItsFirstBatch() throws IOException {
        start(3);
        SimFiles empty = cluster.machine(2).disk().crashImage(Crash.everything());
        putAll();
        cluster.machine(2).kill(Crash.syncedOnly());
        evict();
        cluster.machine(2).insertDisk(empty);
        cluster.start(2);

        assertMostlyPrefetched(2);
    }

    @Test
    void transfersBlockOnlyForTheirFirstPage() throws IOException {
        start(3);
        putAll();
        cluster.start(cluster.addMachine(NodeMetrics.NONE));
        cluster.run(Duration.ofSeconds(10));
        evict();

        PlanService plans = cluster.node(0).node().rebalancer().plans();
        PlanEdit join = new PlanEdit.Join(cluster.node(3).id().toString());
        cluster.node(0)
                .loops()
                .get(0)
                .execute(() -> plans.stage(
                        join,
                        Deadline.NONE,
                        staged -> plans.commit(
                                ((PlanResult.Staged) staged).plan().etag(), false, Deadline.NONE, committed -> {})));

        assertMostlyPrefetched(3);
    }

    private void assertMostlyPrefetched(int sources) {
        cluster.runUntil(Duration.ofMinutes(2), () -> sumOverCaches(sources, SimPageCache::prefetchedMisses) >= 25);

        assertThat(sumOverCaches(sources, SimPageCache::prefetchedMisses)).isGreaterThanOrEqualTo(25);
        assertThat(sumOverCaches(sources, SimPageCache::blockingMisses)).isLessThanOrEqualTo(5 * sources);
    }
}
