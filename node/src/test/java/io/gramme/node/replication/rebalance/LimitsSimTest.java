package io.gramme.node.replication.rebalance;

import static io.gramme.node.app.RingChangeFixture.get;
import static io.gramme.node.app.RingChangeFixture.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.api.health.SimHealth;
import io.gramme.node.app.FeedConsumer;
import io.gramme.node.app.Node;
import io.gramme.node.app.NodeHealth;
import io.gramme.node.app.NodeInspector;
import io.gramme.node.app.RingChangeFixture;
import io.gramme.node.app.SimCluster;
import io.gramme.node.app.SimCluster.Process;
import io.gramme.node.app.SimSnapshots;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.isolation.FailingKey;
import io.gramme.node.base.isolation.Work;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.cluster.membership.WriteBlock;
import io.gramme.node.cluster.topology.PlanEdit;
import io.gramme.node.cluster.topology.PlanResult;
import io.gramme.node.replication.coordinator.Mutation;
import io.gramme.node.replication.coordinator.ReadRequest;
import io.gramme.node.replication.coordinator.ReadResult;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.node.replication.feed.FeedStart;
import io.gramme.ring.Key;
import io.gramme.ring.Ring;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** All owners of a key reach a limit together: the size of a record, a defect in its handling, or a full disk. */
@Tag("full")
class LimitsSimTest {
    private static final int MAX_RECORD_BYTES = 128 << 10;
    private static final int DISK_BYTES = 64 << 20;
    private static final String LARGE_VALUE = "v".repeat(100_000);

    private final SimCluster cluster = new SimCluster(79);
    private final List<Process> nodes = new ArrayList<>();

    private void start(int number, long diskBytes) throws Exception {
        SimCluster.Spec spec = new SimCluster.Spec("n" + number, 6972 + 100 * number, RingChangeFixture.PORTS);
        spec.files.setCapacity(diskBytes);
        // The values would compress so well that no disk would become full.
        spec.with("storage.compression", "false");
        nodes.add(cluster.start(spec.with("repair.interval", "10s")));
    }

    private void startThree(long diskBytes) throws Exception {
        for (int number = 1; number <= 3; number++) {
            start(number, diskBytes);
        }
        RingChangeFixture.awaitServing(cluster, nodes);
    }

    private Process startFourth(long diskBytes) throws Exception {
        start(4, diskBytes);
        cluster.runUntil("the new node has the ring", () -> nodes.get(3).ring() != null);
        cluster.run(Duration.ofSeconds(2));
        return nodes.get(3);
    }

    private void commitJoin() {
        RingChangeFixture.commit(cluster, nodes.get(0), RingChangeFixture.joinPlan(nodes.get(3)));
    }

    private void isolate(Process node) {
        cluster.partition(
                List.of(node.spec.address),
                nodes.stream()
                        .filter(other -> other != node)
                        .map(other -> other.spec.address)
                        .toList());
    }

    private FeedConsumer openFeed(FeedStart start) {
        return new FeedConsumer(cluster, FeedConsumer.WHOLE_BUCKET)
                .open(nodes.get(0), start)
                .awaitCaughtUp();
    }

    /** Writes one value to each owner while none can reach another, and returns the keys. */
    private List<Key> writeSiblings(int valueBytes) {
        nodes.forEach(this::isolate);
        cluster.run(Duration.ofSeconds(20));
        List<Key> keys =
                IntStream.range(0, 4).mapToObj(i -> Key.of("b", "large" + i)).toList();
        for (Key key : keys) {
            for (Process node : nodes) {
                assertThat(put(cluster, node, key, node.spec.name + "v".repeat(valueBytes), 1))
                        .isInstanceOf(WriteResult.Written.class);
            }
        }
        cluster.net.heal();
        cluster.run(Duration.ofSeconds(60));
        return keys;
    }

    private static List<FailingKey> failingKeys(Process node) {
        return new NodeInspector(node.node).failingKeys();
    }

    private int siblingCount(Process coordinator, Key key) {
        return ((ReadResult.Found) get(cluster, coordinator, key, 3))
                .view()
                .siblings()
                .size();
    }

    private static boolean isFull(Process node) {
        return node.node.publisher().writeBlocks().contains(WriteBlock.DISK_FULL);
    }

    /** Returns the keys whose writes two nodes have acknowledged. */
    private List<Key> fillDisks() {
        List<Key> written = new ArrayList<>();
        for (int i = 0; !nodes.stream().allMatch(LimitsSimTest::isFull); i++) {
            Key key = Key.of("b", "k" + i);
            if (put(cluster, nodes.get(i % 3), key, LARGE_VALUE, 2) instanceof WriteResult.Written) {
                written.add(key);
            }
        }
        assertThat(written).hasSizeGreaterThan(400);
        return written;
    }

    private void delete(Key key) {
        WriteRequest request = new WriteRequest(
                key,
                new Mutation.Delete(0, true),
                null,
                null,
                WriteRequest.Options.DEFAULT,
                "delete",
                Deadline.after(2_000));
        List<WriteResult> results = new ArrayList<>();
        nodes.get(0)
                .node
                .control()
                .execute(() -> nodes.get(0).node.coordinator(0).execute(request, results::add));
        cluster.runUntil("the delete has a result", () -> !results.isEmpty());
        assertThat(results.get(0)).isInstanceOf(WriteResult.Written.class);
    }

    @AfterEach
    void noNodeHasStopped() {
        nodes.forEach(node -> assertThat(node.fatalFaults).isEmpty());
    }

    @Test
    void movesARecordThatIsLargerThanAnyWriteMayMakeIt() throws Exception {
        cluster.net.limitRecords(MAX_RECORD_BYTES);
        startThree(Long.MAX_VALUE);
        List<Key> keys = writeSiblings(MAX_RECORD_BYTES * 3 / 10);
        Process fourth = startFourth(Long.MAX_VALUE);

        commitJoin();

        RingChangeFixture.awaitBalanced(cluster, nodes);
        keys.forEach(key -> assertThat(siblingCount(fourth, key)).isEqualTo(3));
    }

    @Test
    void reportsAKeyBeyondTheStorageLimitUntilItIsDeleted() throws Exception {
        cluster.net.limitRecords(MAX_RECORD_BYTES);
        startThree(Long.MAX_VALUE);
        List<Key> keys = writeSiblings(MAX_RECORD_BYTES * 4 / 10);
        assertThat(nodes.stream().flatMap(node -> failingKeys(node).stream()).map(FailingKey::key))
                .containsAll(keys);
        assertThat(SimHealth.reasons(nodes.get(0).node).toString()).contains("cannot process or store");
        keys.forEach(key -> assertThat(siblingCount(nodes.get(0), key)).isEqualTo(3));

        for (int attempt = 0; attempt < 2; attempt++) {
            keys.forEach(this::delete);
            cluster.run(Duration.ofSeconds(40));
        }

        nodes.forEach(node -> assertThat(failingKeys(node)).isEmpty());
        keys.forEach(key -> assertThat(get(cluster, nodes.get(1), key, 3)).isInstanceOf(ReadResult.NotFound.class));
    }

    @Test
    void aFeedPassesAKeyBeyondTheStorageLimit() throws Exception {
        cluster.net.limitRecords(MAX_RECORD_BYTES);
        startThree(Long.MAX_VALUE);
        FeedConsumer follower = openFeed(FeedStart.Initial.NOW);
        follower.close();
        List<Key> keys = writeSiblings(MAX_RECORD_BYTES * 4 / 10);
        follower.reopen(nodes.get(0)).awaitCaughtUp();
        FeedConsumer copier = openFeed(FeedStart.Initial.COPY);

        put(cluster, nodes.get(0), Key.of("b", "later"), "v", 2);
        cluster.run(Duration.ofSeconds(5));

        assertThat(follower.valuesByKey).hasSize(keys.size() + 1);
        assertThat(copier.valuesByKey).containsOnlyKeys(follower.valuesByKey.keySet());
        assertThat(follower.valuesByKey.get("large0")).contains("n1", "n2", "n3");
        for (int attempt = 0; attempt < 2; attempt++) {
            keys.forEach(this::delete);
            cluster.run(Duration.ofSeconds(40));
        }
        assertThat(follower.valuesByKey).containsOnlyKeys("later");
    }

    /** If both failed, a feed would repeat them together for ever. */
    @Test
    void oneOfTwoReadsSucceedsIfBothRunOutOfMemoryHalfway() throws Exception {
        cluster.net.limitRecords(MAX_RECORD_BYTES);
        cluster.net.limitHeap(25 * MAX_RECORD_BYTES);
        startThree(Long.MAX_VALUE);
        List<Key> keys = writeSiblings(MAX_RECORD_BYTES * 4 / 10).subList(0, 2);
        Node nonOwner = startFourth(Long.MAX_VALUE).node;
        List<ReadResult> results = new ArrayList<>();

        for (Key key : keys) {
            ReadRequest request = new ReadRequest(key, 3, null, Deadline.after(2_000), false, null, key.toString());
            nonOwner.control().execute(() -> nonOwner.coordinator(0).execute(request, results::add));
        }
        cluster.runUntil("both reads have a result", () -> results.size() == keys.size());

        assertThat(results).filteredOn(ReadResult.Found.class::isInstance).hasSize(1);
    }

    @Test
    void aFeedDoesNotTakeBackAVersionOfAnOversizedKey() throws Exception {
        cluster.net.limitRecords(MAX_RECORD_BYTES);
        startThree(Long.MAX_VALUE);
        FeedConsumer consumer = openFeed(FeedStart.Initial.NOW);
        consumer.close();
        Key key = Key.of("b", "large");
        String padding = "v".repeat(MAX_RECORD_BYTES * 4 / 10);
        nodes.forEach(this::isolate);
        cluster.run(Duration.ofSeconds(20));
        for (Process node : nodes) {
            put(cluster, node, key, node.spec.name + padding, 1);
        }
        cluster.net.heal();
        isolate(nodes.get(2));
        cluster.run(Duration.ofSeconds(60));
        cluster.net.heal();
        cluster.run(Duration.ofSeconds(20));
        consumer.reopen(nodes.get(0));
        cluster.run(Duration.ofSeconds(10));
        assertThat(consumer.valuesByKey.get("large")).contains("n3");

        // The delete covers only the values of the majority.
        isolate(nodes.get(2));
        cluster.run(Duration.ofSeconds(20));
        delete(key);
        cluster.run(Duration.ofSeconds(30));
        assertThat(consumer.events).doesNotContain("large DELETED");
        assertThat(consumer.failure.detail()).contains("resume from the last cursor");

        consumer.reopen(nodes.get(0)).awaitCaughtUp();
        cluster.net.heal();
        cluster.run(Duration.ofSeconds(40));
        assertThat(consumer.valuesByKey).containsEntry("large", "n3" + padding);
    }

    @Test
    void aKeyBeyondTheStorageLimitCanBeResolvedAfterARestore() throws Exception {
        cluster.net.limitRecords(MAX_RECORD_BYTES);
        startThree(Long.MAX_VALUE);
        List<Key> keys = writeSiblings(MAX_RECORD_BYTES * 4 / 10);
        List<SimFiles> backups = new ArrayList<>();
        for (Process node : nodes) {
            backups.add(SimSnapshots.restore(cluster.loop, SimSnapshots.begin(node.node), node.spec.files));
        }
        nodes.forEach(Process::kill);
        for (int i = 0; i < nodes.size(); i++) {
            nodes.get(i).spec.files = backups.get(i);
            nodes.set(i, cluster.start(nodes.get(i).spec));
        }
        cluster.run(Duration.ofSeconds(60));
        assertThat(SimHealth.reasons(nodes.get(0).node).toString()).contains("restored or damaged");

        keys.forEach(key -> assertThat(siblingCount(nodes.get(0), key)).isEqualTo(3));
        keys.forEach(this::delete);
        cluster.run(Duration.ofSeconds(60));

        assertThat(SimHealth.reasons(nodes.get(0).node).toString()).doesNotContain("restored or damaged");
    }

    @Test
    void aKeyWhoseTransferThrowsHoldsUpOnlyItsOwnPartition() throws Exception {
        startThree(Long.MAX_VALUE);
        List<Key> keys =
                IntStream.range(0, 40).mapToObj(i -> Key.of("b", "k" + i)).toList();
        keys.forEach(key -> put(cluster, nodes.get(0), key, "v", 3));
        Process fourth = startFourth(Long.MAX_VALUE);
        commitJoin();
        Ring ring = nodes.get(0).knownRing();
        Key failing = keys.stream()
                .filter(key -> ring.target(ring.partition(key)).contains(3))
                .findFirst()
                .orElseThrow();
        cluster.net.keyFaults().inject((work, key) -> work == Work.TRANSFER && key.equals(failing));

        cluster.run(Duration.ofSeconds(40));

        assertThat(fourth.node.rebalancer().transfers().incoming())
                .extracting(TransferStatus.Progress::partition)
                .containsExactly(ring.partition(failing));
        assertThat(failingKeys(fourth)).extracting(FailingKey::key).containsExactly(failing);
        assertThat(get(cluster, fourth, failing, null)).isInstanceOf(ReadResult.Found.class);
        cluster.net.keyFaults().heal();
        RingChangeFixture.awaitBalanced(cluster, nodes);
        assertThat(failingKeys(fourth)).isEmpty();
    }

    @Test
    void aJoinMakesAFullClusterWritable() throws Exception {
        startThree(DISK_BYTES);
        List<Key> keys = fillDisks();
        startFourth(DISK_BYTES);

        commitJoin();

        RingChangeFixture.awaitBalanced(cluster, nodes);
        cluster.runUntil(
                "a quarter of every disk is free",
                () -> nodes.stream().allMatch(node -> node.spec.files.space().freeBytes() > DISK_BYTES / 4));
        assertThat(put(cluster, nodes.get(0), Key.of("b", "new"), LARGE_VALUE, 3))
                .isInstanceOf(WriteResult.Written.class);
        keys.forEach(key -> assertThat(get(cluster, nodes.get(3), key, null)).isInstanceOf(ReadResult.Found.class));
    }

    @Test
    void deletingATenthOfTheKeysMakesAFullClusterWritable() throws Exception {
        startThree(DISK_BYTES);
        List<Key> keys = fillDisks();

        for (int i = 0; i < keys.size(); i += 10) {
            delete(keys.get(i));
        }

        cluster.runUntil("no disk is full", () -> nodes.stream().noneMatch(LimitsSimTest::isFull));
    }

    @Test
    void aMoveToASmallDiskIsForeseenAndPauses() throws Exception {
        startThree(Long.MAX_VALUE);
        IntStream.range(0, 400).forEach(i -> put(cluster, nodes.get(0), Key.of("b", "k" + i), LARGE_VALUE, 3));
        Process fourth = startFourth(24 << 20);
        List<PlanResult> plans = new ArrayList<>();
        Node first = nodes.get(0).node;
        first.control()
                .execute(() -> first.rebalancer().plans().stage(new PlanEdit.Join("n4"), Deadline.NONE, plans::add));
        cluster.runUntil("the plan is staged", () -> !plans.isEmpty());
        assertThat(((PlanResult.Staged) plans.get(0)).plan().warnings())
                .singleElement()
                .asString()
                .contains("n4 would need", "below its watermark");

        commitJoin();
        cluster.runUntil("the disk is full", () -> isFull(fourth));
        cluster.run(Duration.ofSeconds(30));
        long arrivedBytes = fourth.node.rebalancer().transfers().arrivedBytes();
        cluster.run(Duration.ofSeconds(30));

        assertThat(fourth.node.rebalancer().transfers().arrivedBytes()).isEqualTo(arrivedBytes);
        assertThat(fourth.node.rebalancer().transfers().incoming())
                .extracting(TransferStatus.Progress::state)
                .contains("disk-full");
        assertThat(NodeHealth.sample(first).problems())
                .anyMatch(problem -> problem.reason().equals("move-paused"));
        assertThat(SimHealth.reasons(first).toString()).contains("cannot receive its new partitions");
        fourth.spec.files.setCapacity(DISK_BYTES);
        RingChangeFixture.awaitBalanced(cluster, nodes);
    }
}
