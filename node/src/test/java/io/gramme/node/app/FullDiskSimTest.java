package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.node.app.SimCluster.Process;
import io.gramme.node.app.SimCluster.Spec;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.cluster.buckets.BucketEditor;
import io.gramme.node.cluster.buckets.BucketSettings;
import io.gramme.node.cluster.membership.Condition;
import io.gramme.node.replication.coordinator.Mutation;
import io.gramme.node.replication.coordinator.ReadRequest;
import io.gramme.node.replication.coordinator.ReadResult;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.RequestFailure.Reason;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.ring.Key;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A node with a full disk rejects new values, and all nodes learn of it. Clients are unaffected while other nodes have
 * space.
 */
@Tag("full")
class FullDiskSimTest {
    private static final long VOLUME_BYTES = 8L << 30;

    private final SimCluster cluster = new SimCluster(81);
    private final List<Process> nodes = new ArrayList<>();

    private void start(int count) throws Exception {
        List<Integer> ports =
                IntStream.range(0, count).mapToObj(i -> 7072 + 100 * i).toList();
        for (int port : ports) {
            Spec spec = new Spec("n" + (nodes.size() + 1), port, ports);
            spec.files.setCapacity(VOLUME_BYTES);
            nodes.add(cluster.start(spec));
        }
        RingChangeFixture.awaitServing(cluster, nodes);
        cluster.run(Duration.ofSeconds(3));
    }

    private static void fillDisk(Process node, double fraction) {
        node.spec.files.setOtherUsageBytes((long) (VOLUME_BYTES * fraction));
    }

    private boolean isReportedFull(Process node) {
        int index = node.node.views(0).current().selfIndex();
        return nodes.stream()
                .allMatch(observer -> observer.node
                        .views(0)
                        .current()
                        .peer(index)
                        .conditions()
                        .contains(Condition.DISK_FULL));
    }

    @Test
    void noWriteFailsForOneFullDiskOfSix() throws Exception {
        start(6);
        SimLoad load = new SimLoad(cluster, 5, 60, 5);
        load.start();
        cluster.run(Duration.ofSeconds(3));
        Process full = nodes.get(2);
        fillDisk(full, 0.95);
        cluster.runUntil("every node reports the full disk", () -> isReportedFull(full));
        assertThat(full.alarms()).last().asString().contains("this node's disk is full", "storage.highWatermark");
        int acknowledgedBefore = load.acknowledgedWrites;
        cluster.run(Duration.ofSeconds(10));
        assertThat(load.acknowledgedWrites).isGreaterThan(acknowledgedBefore + 1_000);
        load.restrictTo(process -> process == full);
        cluster.run(Duration.ofSeconds(5));

        fillDisk(full, 0);
        cluster.runUntil("the disk is no longer full", () -> !isReportedFull(full));
        load.restrictTo(process -> true);
        cluster.run(Duration.ofSeconds(2));
        load.stop();
        assertThat(load.failures).isEmpty();
        load.assertNothingLost();
        assertThat(full.fatalFaults).isEmpty();
    }

    @Test
    void fallbacksAcceptWritesWhenAllOwnersAreFull() throws Exception {
        start(6);
        SimLoad load = new SimLoad(cluster, 6, 60, 5);
        nodes.subList(0, 3).forEach(node -> fillDisk(node, 1));
        cluster.run(Duration.ofSeconds(3));
        load.start();
        cluster.run(Duration.ofSeconds(10));
        load.stop();
        assertThat(load.failures).isEmpty();
        assertThat(load.acknowledgedWrites).isGreaterThan(1_000);
        assertThat(nodes).allSatisfy(node -> assertThat(node.fatalFaults).isEmpty());
        nodes.subList(0, 3).forEach(node -> fillDisk(node, 0));
        cluster.run(Duration.ofSeconds(30));
        load.assertNothingLost();
    }

    @Test
    void readsAndDeletesContinueWhenAllDisksAreFull() throws Exception {
        start(3);
        Key key = Key.of("b", "k");
        assertThat(write(nodes.get(0), key, false)).isInstanceOf(WriteResult.Written.class);
        nodes.forEach(node -> fillDisk(node, 0.95));
        cluster.run(Duration.ofSeconds(3));

        assertThat(write(nodes.get(1), Key.of("b", "new"), false))
                .isInstanceOfSatisfying(RequestFailure.class, failure -> {
                    assertThat(failure.reason()).isEqualTo(Reason.DISK_FULL);
                    assertThat(failure.detail())
                            .contains("no node that can coordinate this write has enough disk space")
                            .containsPattern("4(09|10)(\\.\\d)? MiB of 8192 MiB are free");
                    assertThat(failure.failed()).hasSize(3);
                });
        assertThat(read(nodes.get(1), key)).isInstanceOf(ReadResult.Found.class);
        assertThat(write(nodes.get(2), key, true)).isInstanceOf(WriteResult.Written.class);
        assertThat(read(nodes.get(1), key)).isInstanceOf(ReadResult.NotFound.class);
    }

    @Test
    void aSettingsChangeOnAFullDiskRespondsAtOnceAndAppliesLater() throws Exception {
        start(1);
        Process node = nodes.get(0);
        BucketSettings settings = new BucketSettings(null, null, null, null, null, null, 1_000L, null, null);
        byte[] bucket = {'b'};
        List<BucketEditor.EditResult> results = new ArrayList<>();
        fillDisk(node, 1);
        node.node
                .control()
                .execute(() -> node.node.bucketEditor(0).replace(bucket, settings, Deadline.NONE, results::add));
        cluster.run(Duration.ofSeconds(1));
        assertThat(results).containsExactly(new BucketEditor.AwaitingDiskSpace());
        assertThat(node.node.bucketViews(0).settings(bucket)).isEqualTo(BucketSettings.NONE);
        node.node
                .control()
                .execute(() -> node.node.bucketEditor(0).reset(new byte[] {'c'}, Deadline.NONE, results::add));
        cluster.run(Duration.ofSeconds(1));
        assertThat(results).hasSize(2);

        fillDisk(node, 0);
        cluster.run(Duration.ofSeconds(3));
        assertThat(node.node.bucketViews(0).settings(bucket)).isEqualTo(settings);
        assertThat(results).as("each change completes once").hasSize(2);
    }

    @Test
    void treatsExhaustedInodesAsAFullDiskAndResumesAfterwards() throws Exception {
        start(1);
        Process node = nodes.get(0);
        Key key = Key.of("b", "k");
        assertThat(write(node, key, false)).isInstanceOf(WriteResult.Written.class);
        node.spec.files.setOutOfInodes(true);
        node.node.engine().flush();
        node.node.engine().compact((segments, bytes) -> {});
        cluster.run(Duration.ofSeconds(3));

        assertThat(node.fatalFaults).isEmpty();
        assertThat(isReportedFull(node)).isTrue();
        assertThat(node.alarms()).last().asString().contains("no free inodes");
        assertThat(write(node, Key.of("b", "new"), false)).isInstanceOfSatisfying(RequestFailure.class, failure -> {
            assertThat(failure.reason()).isEqualTo(Reason.DISK_FULL);
            assertThat(failure.detail()).contains("no free inodes");
        });
        assertThat(read(node, key)).isInstanceOf(ReadResult.Found.class);

        node.spec.files.setOutOfInodes(false);
        cluster.runUntil("the disk accepts writes", () -> !isReportedFull(node));
        assertThat(write(node, Key.of("b", "new"), false)).isInstanceOf(WriteResult.Written.class);
        assertThat(node.fatalFaults).isEmpty();
    }

    @Test
    void startingOnAFullDiskReportsTheRemedy() throws Exception {
        start(1);
        nodes.get(0).stop();
        fillDisk(nodes.get(0), 1);
        assertThatThrownBy(() -> cluster.start(nodes.get(0).spec))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("the disk of node.dataDir is full (0 KiB free): free a few MiB and start again");
    }

    private WriteResult write(Process coordinator, Key key, boolean delete) {
        Content content = delete
                ? Content.deletion(coordinator.clock.wallMillis())
                : Content.value(ValueBytes.of(new byte[] {1}), "text/plain", coordinator.clock.wallMillis());
        WriteRequest request = new WriteRequest(
                key,
                Mutation.of(content, delete),
                null,
                null,
                WriteRequest.Options.DEFAULT,
                "put",
                Deadline.after(2_000));
        List<WriteResult> results = new ArrayList<>();
        coordinator.node.control().execute(() -> coordinator.node.coordinator(0).execute(request, results::add));
        cluster.runUntil("a write", () -> !results.isEmpty());
        return results.get(0);
    }

    private ReadResult read(Process coordinator, Key key) {
        List<ReadResult> results = new ArrayList<>();
        ReadRequest request = new ReadRequest(key, null, null, Deadline.after(2_000), false, null, "get");
        coordinator.node.control().execute(() -> coordinator.node.coordinator(0).execute(request, results::add));
        cluster.runUntil("a read", () -> !results.isEmpty());
        return results.get(0);
    }
}
