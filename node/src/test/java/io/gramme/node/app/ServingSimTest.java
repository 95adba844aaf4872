package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.SimCluster.Process;
import io.gramme.node.app.SimCluster.Spec;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.cluster.membership.ClusterViews;
import io.gramme.node.cluster.membership.Liveness;
import io.gramme.node.replication.coordinator.Mutation;
import io.gramme.node.replication.coordinator.ReadRequest;
import io.gramme.node.replication.coordinator.ReadResult;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.ring.Key;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Three complete nodes serve requests across restarts, a dead node and a clean stop. */
@Tag("full")
class ServingSimTest {
    private static final List<Integer> PORTS = List.of(7072, 7172, 7272);

    private static List<Process> startThreeNodes(SimCluster cluster) throws Exception {
        List<Process> nodes = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            nodes.add(cluster.start(new Spec("n" + (i + 1), PORTS.get(i), PORTS)));
        }
        awaitServing(cluster, nodes);
        return nodes;
    }

    private static void awaitServing(SimCluster cluster, List<Process> nodes) {
        cluster.runUntil("all nodes are serving", () -> nodes.stream().allMatch(ServingSimTest::isServing));
    }

    private static boolean isServing(Process process) {
        return process.node.isReady() && process.node.views(0).current().mayCoordinate();
    }

    private static Key key(int number) {
        return Key.of("cart", "key" + number);
    }

    private static WriteResult put(SimCluster cluster, Process coordinator, Key key, String value) {
        Content content = Content.value(
                ValueBytes.of(value.getBytes(StandardCharsets.UTF_8)), "text/plain", coordinator.clock.wallMillis());
        WriteRequest request = new WriteRequest(
                key,
                Mutation.of(content, false),
                null,
                null,
                WriteRequest.Options.DEFAULT,
                "put",
                Deadline.after(2_000));
        List<WriteResult> results = new ArrayList<>();
        coordinator.node.control().execute(() -> coordinator.node.coordinator(0).execute(request, results::add));
        cluster.runUntil("an answer", () -> !results.isEmpty());
        return results.get(0);
    }

    private static ReadResult get(SimCluster cluster, Process coordinator, Key key) {
        ReadRequest request = new ReadRequest(key, null, null, Deadline.after(2_000), false, null, "get");
        List<ReadResult> results = new ArrayList<>();
        coordinator.node.control().execute(() -> coordinator.node.coordinator(0).execute(request, results::add));
        cluster.runUntil("an answer", () -> !results.isEmpty());
        return results.get(0);
    }

    private static String singleValue(ReadResult result) {
        assertThat(result).isInstanceOf(ReadResult.Found.class);
        ReadResult.Found found = (ReadResult.Found) result;
        assertThat(found.view().siblings()).hasSize(1);
        return new String(found.view().siblings().get(0).content().value().toByteArray(), StandardCharsets.UTF_8);
    }

    @Test
    void everyNodeReadsTheWritesOfAnother() throws Exception {
        SimCluster cluster = new SimCluster(1);
        List<Process> nodes = startThreeNodes(cluster);
        for (int i = 0; i < 30; i++) {
            assertThat(put(cluster, nodes.get(i % 3), key(i), "v" + i)).isInstanceOf(WriteResult.Written.class);
        }
        for (int i = 0; i < 30; i++) {
            assertThat(singleValue(get(cluster, nodes.get((i + 1) % 3), key(i))))
                    .isEqualTo("v" + i);
        }
    }

    /**
     * The initial members start one after another. The write arrives in the millisecond in which the last becomes
     * ready.
     */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10})
    void initialMembersAcceptAWriteAsSoonAsTheyAreReady(long seed) throws Exception {
        SimCluster cluster = new SimCluster(seed);
        List<Process> nodes = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            nodes.add(cluster.start(new Spec("n" + (i + 1), PORTS.get(i), PORTS)));
            cluster.run(Duration.ofMillis(30 * seed));
        }
        for (int millis = 0; millis < 10_000 && !allReady(nodes); millis++) {
            cluster.run(Duration.ofMillis(1));
        }

        assertThat(allReady(nodes)).isTrue();
        assertThat(put(cluster, nodes.get(0), key(0), "first")).isInstanceOf(WriteResult.Written.class);
    }

    private static boolean allReady(List<Process> nodes) {
        return nodes.stream()
                .allMatch(process -> Readiness.unmetConditions(process.node).isEmpty());
    }

    @Test
    void aNodeThatRestartsAloneBecomesReadyWithoutItsPeers() throws Exception {
        SimCluster cluster = new SimCluster(5);
        List<Process> nodes = startThreeNodes(cluster);
        cluster.run(Duration.ofSeconds(1));
        nodes.forEach(Process::kill);

        Process singleNode = cluster.start(nodes.get(0).spec);
        cluster.run(Duration.ofSeconds(5));

        assertThat(Readiness.unmetConditions(singleNode.node)).isEmpty();
    }

    @Test
    void aReturningNodeCountsTowardsQuorumsOnceItIsSeenAlive() throws Exception {
        SimCluster cluster = new SimCluster(4);
        List<Process> nodes = startThreeNodes(cluster);
        nodes.get(2).kill();
        put(cluster, nodes.get(0), key(0), "makes n1 look for n3");
        cluster.run(Duration.ofSeconds(30));
        Process restarted = cluster.start(nodes.get(2).spec);
        ClusterViews views = nodes.get(0).node.views(0);
        cluster.runUntil(
                "n3 is alive in the view of n1",
                () -> views.current().peer(2).liveness() == Liveness.ALIVE && isServing(restarted));
        nodes.get(1).kill();
        assertThat(put(cluster, nodes.get(0), key(1), "v1")).isInstanceOf(WriteResult.Written.class);
    }

    @Test
    void writesContinueWithoutOneNodeAndSurviveACrashOfAll() throws Exception {
        SimCluster cluster = new SimCluster(2);
        List<Process> nodes = startThreeNodes(cluster);
        nodes.get(2).kill();
        for (int i = 0; i < 20; i++) {
            assertThat(put(cluster, nodes.get(i % 2), key(i), "v" + i)).isInstanceOf(WriteResult.Written.class);
        }
        nodes.get(0).kill();
        nodes.get(1).kill();

        List<Process> restarted = new ArrayList<>();
        for (Process each : nodes) {
            restarted.add(cluster.start(each.spec));
        }
        awaitServing(cluster, restarted);
        for (int i = 0; i < 20; i++) {
            assertThat(singleValue(get(cluster, restarted.get(2), key(i)))).isEqualTo("v" + i);
        }
        assertThat(restarted).allSatisfy(process -> assertThat(process.alarms()).isEmpty());
        assertThat(restarted).allSatisfy(node -> assertThat(node.fatalFaults).isEmpty());
        assertThat(restarted.get(0).node.identity().current().startNumber())
                .as("an unclean start")
                .isEqualTo(1);
    }

    @Test
    void aCleanStopKeepsAllWritesAndTheNextStartIsANewRun() throws Exception {
        SimCluster cluster = new SimCluster(3);
        Process singleNode = cluster.start(new Spec("n1", 7072, List.of()));
        awaitServing(cluster, List.of(singleNode));
        assertThat(put(cluster, singleNode, key(1), "kept")).isInstanceOf(WriteResult.Written.class);
        singleNode.stop();

        Process restarted = cluster.start(singleNode.spec);
        awaitServing(cluster, List.of(restarted));
        assertThat(singleValue(get(cluster, restarted, key(1)))).isEqualTo("kept");
        assertThat(restarted.node.identity().current().startNumber()).isOne();
        assertThat(restarted.node.identity().current().bootCounter()).isEqualTo(2);
    }
}
