package io.gramme.chaos.backup;

import static io.gramme.chaos.backup.BackupFixture.key;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.backup.format.BackupException;
import io.gramme.chaos.backup.BackupFixture.Moment;
import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.ClusterShape;
import io.gramme.chaos.cluster.RegionTopology;
import io.gramme.chaos.cluster.RetentionPeriods;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.oracle.PagedQuery;
import io.gramme.chaos.oracle.ReplicaInspector;
import io.gramme.node.app.NodeMetrics;
import io.gramme.node.app.SimSnapshots;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.requests.RequestTimeline;
import io.gramme.node.base.runtime.Files.ReadFile;
import io.gramme.node.base.runtime.sim.Crash;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.cluster.topology.PlanEdit;
import io.gramme.node.cluster.topology.PlanResult;
import io.gramme.node.replication.coordinator.ListPosition;
import io.gramme.node.replication.coordinator.ListRequest;
import io.gramme.node.replication.coordinator.SweepResult;
import io.gramme.ring.Key;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.NotDirectoryException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The real agent beside simulated nodes, through accidents, outages and recoveries. */
@Tag("full")
class BackupSimTest {
    private static final Duration LEDGER_RETENTION = Duration.ofMinutes(1);
    private static final ClusterShape PURGING = ClusterShape.of(3)
            .withStore(16 << 10, 16 << 10)
            .with(RetentionPeriods.UNLIMITED.withPurge(Duration.ofSeconds(2), LEDGER_RETENTION));
    private static final String LARGE_VALUE = "x".repeat(4_000);

    private BackupFixture fixture;
    private Cluster cluster;
    private AgentProcess agent;

    /** Writes some keys, and backs them up. */
    private Moment start(ClusterShape shape) throws IOException {
        fixture = new BackupFixture(shape);
        cluster = fixture.cluster;
        fixture.putAll(0, 12, "first");
        agent = fixture.backup.startAgent();
        return fixture.awaitBackedUp();
    }

    @Test
    void restoresAClearedBucketAfterItsPurgeAndCompaction() throws IOException {
        start(PURGING);
        fixture.putAll(6, 18, "precious");
        IntStream.of(0, 1, 2, 15, 16, 17).forEach(number -> fixture.delete(key(number)));
        Moment before = fixture.awaitBackedUp();
        assertThat(disksContain("precious")).isTrue();

        clearBucket();
        List<Key> keys = List.copyOf(before.values().keySet());
        keys.stream().filter(Key::isStrong).forEach(fixture::delete);
        fixture.values.clear();
        fixture.await("the keys are purged", () -> keys.stream().allMatch(this::isPurged));
        for (int round = 0; round < 20 && disksContain("precious"); round++) {
            overwriteOneKey(20);
        }
        assertThat(disksContain("precious")).isFalse();

        fixture.assertRestores(fixture.awaitBackedUp());
        fixture.assertRestores(before);
        assertThat(before.values()).hasSize(12);
    }

    private void clearBucket() {
        RunningNode node = fixture.node();
        for (ListPosition from = ListPosition.START; from != null; ) {
            ListRequest request = new ListRequest(
                    new PagedQuery.OfBucket("b", "", true).selection(),
                    from,
                    100,
                    ListRequest.Detail.VALUES,
                    null,
                    Cluster.BUDGET_MILLIS,
                    "clear",
                    new RequestTimeline());
            from = ((SweepResult.Step)
                            cluster.await(node.clear(request, node.node().coordinator(0), step -> {})))
                    .next();
        }
    }

    private boolean isPurged(Key key) {
        return cluster.running().stream().allMatch(node -> ReplicaInspector.liveRecord(node, key) == null);
    }

    private void overwriteOneKey(int times) {
        for (int i = 0; i < times; i++) {
            fixture.put(Key.of("other", "busy"), LARGE_VALUE);
        }
        cluster.run(Duration.ofSeconds(10));
    }

    private boolean disksContain(String text) throws IOException {
        for (int machine = 0; machine < cluster.machines().size(); machine++) {
            if (contentOf(cluster.machine(machine).disk(), "").contains(text)) {
                return true;
            }
        }
        return false;
    }

    /** Returns a file's bytes, or those of all files below a directory. */
    private static String contentOf(SimFiles disk, String path) throws IOException {
        StringBuilder content = new StringBuilder();
        try {
            for (String name : disk.list(path)) {
                content.append(contentOf(disk, path.isEmpty() ? name : path + "/" + name));
            }
        } catch (NotDirectoryException e) {
            try (ReadFile file = disk.open(path)) {
                ByteBuffer bytes = ByteBuffer.allocate((int) file.size());
                file.read(0, bytes);
                content.append(new String(bytes.array(), StandardCharsets.ISO_8859_1));
            }
        }
        return content.toString();
    }

    @Test
    void anIdleClusterRaisesNoAlert() throws IOException {
        start(PURGING);

        cluster.run(Duration.ofMinutes(6));

        assertStalled(false);
        assertThat(fixture.generations()).isEqualTo(1);
    }

    @Test
    void aStoreThatHangsRaisesTheAlertAndPinsNoDataOnTheNodes() throws IOException {
        Moment before = start(PURGING);
        fixture.backup.store.hangFor(Duration.ofHours(1).toMillis());

        assertOutageIsSurvived(before, () -> fixture.backup.store.hangFor(0));
    }

    @Test
    void aDeadAgentRaisesTheAlertAndPinsNoDataOnTheNodes() throws IOException {
        Moment before = start(PURGING);
        cluster.run(Duration.ofSeconds(1));
        agent.kill();

        assertOutageIsSurvived(before, fixture.backup::startAgent);
    }

    /** The outage outlasts the purge ledger, so only a new copy can reveal the deletes. */
    private void assertOutageIsSurvived(Moment before, Runnable endOutage) throws IOException {
        int rounds = 32;
        int writesPerRound = 10;
        long duringMillis = fixture.node().wallMillis() + Duration.ofMinutes(3).toMillis();
        for (int round = 0; round < rounds; round++) {
            overwriteOneKey(writesPerRound);
            if (round == 12) {
                assertStalled(false);
                IntStream.range(0, 3).forEach(number -> fixture.delete(key(number)));
            }
        }
        assertStalled(true);
        for (int machine = 0; machine < 3; machine++) {
            long storedBytes = contentOf(cluster.machine(machine).disk(), "")
                    .chars()
                    .filter(c -> c == 'x')
                    .count();
            assertThat(storedBytes / LARGE_VALUE.length()).isBetween(1L, rounds * writesPerRound / 4L);
        }

        endOutage.run();

        assertNewGeneration(before);
        cluster.run(Duration.ofSeconds(15));
        assertStalled(false);
        assertThatThrownBy(() -> fixture.backup.catalog.at(duringMillis, false))
                .isInstanceOf(BackupException.class)
                .hasMessageContaining("is in a gap");
    }

    private void assertStalled(boolean expected) {
        assertThat(cluster.running()).allSatisfy(node -> {
            assertThat(fixture.status(node).path("state").asText()).isEqualTo("on");
            assertThat(fixture.status(node).path("stalled").asBoolean()).isEqualTo(expected);
        });
    }

    /** Checks that a second generation has the present values, and that earlier times still restore. */
    private void assertNewGeneration(Moment... earlier) throws IOException {
        fixture.assertRestores(fixture.awaitBackedUp());
        assertThat(fixture.generations()).isEqualTo(2);
        for (Moment moment : earlier) {
            fixture.assertRestores(moment);
        }
    }

    @Test
    void aCopySurvivesADeadNodeAMoveAChangeOfReplicasAndLateHints() throws IOException {
        fixture = new BackupFixture(ClusterShape.of(4));
        cluster = fixture.cluster;
        fixture.putAll(0, 240, "first");
        cluster.machine(3).kill(Crash.syncedOnly());
        cluster.run(Duration.ofSeconds(20));
        fixture.putAll(0, 60, "hinted");
        IntStream.range(60, 90).forEach(number -> fixture.delete(key(number)));
        assertThat(hasHints()).isTrue();

        agent = fixture.backup.startAgent();
        copyOneObject();
        cluster.start(3);
        fixture.await("the hints are delivered", () -> cluster.allServing() && !hasHints());
        copyOneObject();
        int joining = cluster.addMachine(NodeMetrics.NONE);
        cluster.start(joining);
        cluster.run(Duration.ofSeconds(5));
        fixture.commit(new PlanEdit.Join(cluster.node(joining).id().toString()));
        copyOneObject();
        awaitMoves();
        fixture.commit(new PlanEdit.SetReplicas(fixture.ring().region().name(), 4));
        fixture.putAll(100, 130, "moving");
        copyOneObject();
        awaitMoves();
        cluster.machine(1).kill(Crash.syncedOnly());
        copyOneObject();
        assertThat(fixture.latest()).isNull();
        fixture.backup.store.hangFor(0);

        fixture.assertRestores(fixture.awaitBackedUp());
        assertThat(fixture.generations()).isEqualTo(1);
    }

    /** Lets the copy advance, and then holds it up by a store that hangs. */
    private void copyOneObject() {
        SimStore store = fixture.backup.store;
        int before = store.list("").size();
        store.hangFor(0);
        assertThat(cluster.runUntil(Duration.ofMinutes(1), () -> store.list("").size() > before))
                .isTrue();
        store.hangFor(Duration.ofHours(1).toMillis());
    }

    private boolean hasHints() {
        return cluster.running().stream().anyMatch(node -> !node.node().hints(0).isEmpty());
    }

    private void awaitMoves() {
        fixture.await(
                "the moves have ended",
                () -> IntStream.range(0, cluster.shape().partitions())
                        .allMatch(partition -> fixture.ring().target(partition).isEmpty()));
    }

    @Test
    void aRestoredSnapshotBeginsANewGeneration() throws IOException {
        Moment snapshot = start(ClusterShape.of(3));
        List<SimFiles> disks = takeSnapshot(1).get(0);
        fixture.putAll(6, 18, "lost");
        Moment beforeRestore = fixture.awaitBackedUp();

        restore(disks, snapshot);

        assertNewGeneration(snapshot, beforeRestore);
    }

    /** Both restores begin the same term, and give each disk the same generation. */
    @Test
    void aSecondRestoreBeginsANewGenerationAlthoughAllNodesRestartFirst() throws IOException {
        Moment betweenRestores = restoreTwice(() -> {});
        cluster.run(Duration.ofSeconds(20));
        killAll();
        cluster.startAll();

        assertThirdGeneration(betweenRestores);
    }

    @Test
    void aSecondRestoreBeginsANewGenerationAlthoughTheCursorIsFromALaterRing() throws IOException {
        Moment betweenRestores = restoreTwice(() -> {
            fixture.commit(new PlanEdit.SetReplicas(fixture.ring().region().name(), 2));
            awaitMoves();
        });

        assertThirdGeneration(betweenRestores);
    }

    /** Returns the last moment that the agent backed up before it was killed. */
    private Moment restoreTwice(Runnable afterFirst) throws IOException {
        Moment snapshot = start(ClusterShape.of(3));
        List<List<SimFiles>> copies = takeSnapshot(2);
        restore(copies.get(0), snapshot);
        cluster.run(Duration.ofSeconds(40));
        afterFirst.run();
        fixture.putAll(6, 18, "lost");
        Moment betweenRestores = fixture.awaitBackedUp();
        agent.kill();

        restore(copies.get(1), snapshot);
        fixture.await("a new term has begun", () -> fixture.ring().epoch().term() == 2);
        return betweenRestores;
    }

    private void assertThirdGeneration(Moment betweenRestores) throws IOException {
        fixture.backup.startAgent();
        fixture.assertRestores(fixture.awaitBackedUp());
        fixture.assertRestores(betweenRestores);
        assertThat(fixture.generations()).isEqualTo(3);
    }

    private void killAll() {
        cluster.machines().forEach(machine -> machine.kill(Crash.syncedOnly()));
    }

    /** The nodes that serve the agent in the end were not restored, and have joined in the new term. */
    @Test
    void aSecondRestoreThatResumesThroughARecoveryBeginsANewGeneration() throws IOException {
        Moment snapshot = start(ClusterShape.of(3));
        List<List<SimFiles>> copies = takeSnapshot(2);
        recoverFromOneDisk(copies.get(0).get(0), snapshot);
        fixture.putAll(6, 18, "lost");
        Moment betweenRestores = fixture.awaitBackedUp();
        agent.kill();

        recoverFromOneDisk(copies.get(1).get(0), snapshot);
        cluster.machine(0).kill(Crash.syncedOnly());
        fixture.machine = cluster.machines().size() - 1;

        assertThirdGeneration(betweenRestores);
    }

    /** Restores the first node, declares the others lost, and replaces them with new machines. */
    private void recoverFromOneDisk(SimFiles disk, Moment snapshot) throws IOException {
        killAll();
        cluster.machine(0).insertDisk(disk);
        cluster.start(0);
        cluster.run(Duration.ofSeconds(30));
        List<String> lost = List.of("n2", "n3");
        assertThat(fixture.operate((plans, onResult) -> plans.recover(lost, Deadline.NONE, onResult)))
                .isInstanceOf(PlanResult.Decided.class);
        List<PlanEdit> edits = new ArrayList<>();
        for (String name : lost) {
            int replacement = cluster.addMachine(NodeMetrics.NONE);
            cluster.start(replacement);
            cluster.run(Duration.ofSeconds(5));
            edits.add(new PlanEdit.Replace(name, cluster.node(replacement).id().toString()));
        }
        fixture.operate((plans, onResult) -> plans.stage(edits.get(0), Deadline.NONE, onResult));
        fixture.commit(edits.get(1));
        awaitMoves();
        cluster.run(Duration.ofSeconds(30));
        fixture.values.clear();
        fixture.values.putAll(snapshot.values());
    }

    @Test
    void aNodeThatIsRestoredLaterThanTheClusterEndsNoGeneration() throws IOException {
        Moment snapshot = start(ClusterShape.of(3));
        List<List<SimFiles>> copies = takeSnapshot(2);
        restore(copies.get(0), snapshot);
        cluster.run(Duration.ofSeconds(40));
        fixture.awaitBackedUp();
        agent.kill();
        fixture.putAll(6, 18, "second");

        restoreLastNode(copies.get(1));
        fixture.backup.startAgent();

        assertNewGeneration(snapshot);
    }

    @Test
    void aNodeThatIsRestoredTwiceDoesNotRepeatItsDiskGeneration() throws IOException {
        start(ClusterShape.of(3));
        List<List<SimFiles>> copies = takeSnapshot(2);
        int first = restoreLastNode(copies.get(0));
        fixture.putAll(6, 18, "second");

        assertThat(restoreLastNode(copies.get(1))).isGreaterThan(first);
        fixture.assertRestores(fixture.awaitBackedUp());
        assertThat(fixture.generations()).isEqualTo(1);
    }

    /** Returns the generation of the restored disk. */
    private int restoreLastNode(List<SimFiles> disks) throws IOException {
        cluster.machine(2).kill(Crash.syncedOnly());
        cluster.run(Duration.ofSeconds(10));
        cluster.machine(2).insertDisk(disks.get(2));
        cluster.start(2);
        cluster.run(Duration.ofSeconds(40));
        return cluster.node(2).node().identity().current().generation();
    }

    /** Returns sets of restored disks, each with one disk for every machine. */
    private List<List<SimFiles>> takeSnapshot(int copies) throws IOException {
        List<List<String>> parts = cluster.running().stream()
                .map(node -> SimSnapshots.begin(node.node()))
                .toList();
        List<List<SimFiles>> sets = new ArrayList<>();
        while (sets.size() < copies) {
            List<SimFiles> disks = new ArrayList<>();
            for (int machine = 0; machine < parts.size(); machine++) {
                disks.add(SimSnapshots.restore(
                        cluster.simulation().loop(),
                        parts.get(machine),
                        cluster.machine(machine).disk()));
            }
            sets.add(disks);
        }
        return sets;
    }

    private void restore(List<SimFiles> disks, Moment snapshot) throws IOException {
        for (int machine = 0; machine < disks.size(); machine++) {
            cluster.machine(machine).kill(Crash.syncedOnly());
            cluster.machine(machine).insertDisk(disks.get(machine));
        }
        cluster.startAll();
        fixture.await("the nodes serve", cluster::allServing);
        fixture.values.clear();
        fixture.values.putAll(snapshot.values());
    }

    @Test
    void theLossOfTheHomeRegionBeginsANewGeneration() throws IOException {
        ClusterShape shape = ClusterShape.of(4)
                .with("replication.partitions", "4")
                .with(RegionTopology.of(List.of("ap", "ap", "eu", "eu")));
        Moment replicated = start(shape);
        String home = fixture.ring().regions().home().name();
        List<Integer> lost = shape.topology().machinesIn(home);
        fixture.machine = lost.get(0);
        cluster.simulation().network().partition(List.of("n1", "n2"), List.of("n3", "n4"));
        fixture.put(key(0), "lost");
        fixture.put(key(30), "lost");
        Moment beforeLoss = fixture.awaitBackedUp();

        lost.forEach(machine -> cluster.machine(machine).kill(Crash.syncedOnly()));
        fixture.machine = (lost.get(0) + 2) % 4;
        cluster.run(Duration.ofMinutes(1));
        assertThat(fixture.operate((plans, onResult) -> plans.recoverWithoutRegion(home, Deadline.NONE, onResult)))
                .isInstanceOf(PlanResult.Decided.class);
        fixture.values.clear();
        fixture.values.putAll(replicated.values());

        assertNewGeneration(replicated, beforeLoss);
    }

    @Test
    void removingTheSecretThatSignedTheCursorsBeginsANewGeneration() throws IOException {
        Moment before = start(ClusterShape.of(3));
        agent.kill();

        cluster.machines().forEach(machine -> machine.kill(Crash.syncedOnly()));
        cluster.configure("cluster.secret", "another secret of the simulated");
        cluster.startAll();
        fixture.await("the nodes serve", cluster::allServing);
        fixture.putAll(6, 18, "second");
        fixture.delete(key(0));
        fixture.backup.startAgent();

        assertNewGeneration(before);
    }
}
