package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.gramme.node.app.SimCluster.Process;
import io.gramme.node.app.SimCluster.Spec;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.metrics.BackgroundMetrics.Task;
import io.gramme.node.base.runtime.sim.DiskLatency.Access;
import io.gramme.node.cluster.topology.PlanEdit;
import io.gramme.node.cluster.topology.PlanResult;
import io.gramme.node.cluster.topology.PlanService;
import io.gramme.node.replication.rebalance.TransferStatus;
import io.gramme.ring.Key;
import io.gramme.ring.plan.Edit;
import io.gramme.ring.plan.PlanRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The rate and reported progress of a replacement, on a new disk whose fsyncs take 10 ms. */
@Tag("full")
class TransferRateSimTest {
    private final SimCluster cluster = new SimCluster(38);
    private final List<Process> nodes = new ArrayList<>();

    private Process start(int number) throws Exception {
        Spec spec = new Spec("n" + number, 6972 + 100 * number, RingChangeFixture.PORTS)
                .with("replication.partitions", "4");
        nodes.add(cluster.start(spec));
        return nodes.get(nodes.size() - 1);
    }

    /** Fills three nodes, and returns a fourth that has not joined. */
    private Process prepare(int keys, int valueBytes) throws Exception {
        for (int number = 1; number <= 3; number++) {
            start(number);
        }
        RingChangeFixture.awaitServing(cluster, nodes);
        String value = "v".repeat(valueBytes);
        for (int i = 0; i < keys; i++) {
            RingChangeFixture.put(cluster, nodes.get(0), Key.of("b", "key" + i), value, 3);
        }
        Process fourth = start(4);
        cluster.run(Duration.ofSeconds(15));
        fourth.spec.files.setLatency(new SlowDisk(cluster.loop, Access.FORCE, Duration.ofMillis(10)));
        return fourth;
    }

    private void replaceThirdWith(Process fourth) {
        Edit replace = new Edit.Replace(RingChangeFixture.index(nodes.get(2)), RingChangeFixture.asJoiningNode(fourth));
        RingChangeFixture.commit(cluster, nodes.get(0), PlanRequest.of(replace));
        cluster.runUntil("the transfer starts", () -> transferredBytes(fourth) > 0);
    }

    private static long transferredBytes(Process node) {
        return node.node.shards.repair().budget().state().tasks().stream()
                .filter(task -> task.task() == Task.TRANSFER)
                .mapToLong(task -> task.grantedBytes())
                .sum();
    }

    @Test
    void anIdleClusterTransfersMoreThan40MibPerSecondByDefault() throws Exception {
        Process fourth = prepare(1_000, 20_000);
        replaceThirdWith(fourth);
        long bytesBefore = transferredBytes(fourth);
        cluster.run(Duration.ofMillis(125));
        assertThat((transferredBytes(fourth) - bytesBefore) * 8).isGreaterThan(40 << 20);
    }

    @Test
    void pagesOfSmallRecordsAreSmaller() throws Exception {
        Process fourth = prepare(3_000, 10);
        RingChangeFixture.throttle(fourth, 8 << 20);
        replaceThirdWith(fourth);
        cluster.run(Duration.ofMillis(100));
        // Each partition has 750 records: about 200 in its first page, and then 32 for each fsync.
        long earlyBytes = transferredBytes(fourth);
        cluster.run(Duration.ofSeconds(5));
        assertThat(earlyBytes).isLessThan(transferredBytes(fourth) * 9 / 10);
    }

    @Test
    void aPlanAllowsForTheSizeOfRecordsAndForClients() throws Exception {
        prepare(500, 100);
        Process first = nodes.get(0);
        List<PlanResult> results = new ArrayList<>();
        PlanService plans = first.node.rebalancer().plans();
        first.node.control().execute(() -> plans.stage(new PlanEdit.Replace("n3", "n4"), Deadline.NONE, results::add));
        cluster.runUntil("the plan is staged", () -> results.size() == 1);
        RingChangeFixture.get(cluster, first, Key.of("b", "key0"), 2);
        first.node.control().execute(() -> plans.show(results::add));
        cluster.runUntil("the plan is shown", () -> results.size() == 2);

        double idleSeconds = ((PlanResult.Staged) results.get(0)).plan().cost().seconds();
        assertThat(idleSeconds)
                .as("500 records in four partitions, on one or two shards")
                .isBetween(0.06, 0.15);
        assertThat(((PlanResult.Staged) results.get(1)).plan().cost().seconds())
                .isCloseTo(2 * idleSeconds, withinPercentage(1));
    }

    @Test
    void aSourceRespectsItsLimitWithRecordsLargerThanAPage() throws Exception {
        Process fourth = prepare(60, 100_000);
        nodes.subList(0, 3).forEach(node -> RingChangeFixture.throttle(node, 64 << 10));
        replaceThirdWith(fourth);
        cluster.run(Duration.ofSeconds(10));
        // Each of the four transfers may be one record ahead.
        assertThat(transferredBytes(fourth)).isLessThan(3 * 11 * (64 << 10) + 4 * 100_000);
    }

    @Test
    void estimatesTheRemainingTimeBeforeAnyPartitionHasSwitchedAndFollowsTheThrottle() throws Exception {
        Process fourth = prepare(800, 10_000);
        RingChangeFixture.throttle(fourth, 64 << 10);
        replaceThirdWith(fourth);
        cluster.run(Duration.ofSeconds(20));
        TransferStatus early = fourth.node.rebalancer().transfers();
        assertThat(early.receivedPartitions()).isZero();
        assertThat(early.etaSeconds()).as("6.7 MB at 64 KiB/s").isBetween(75L, 130L);
        RingChangeFixture.throttle(fourth, 128 << 10);
        cluster.run(Duration.ofSeconds(35));
        TransferStatus later = fourth.node.rebalancer().transfers();
        assertThat(later.bytesPerSecond()).isBetween(115L << 10, 135L << 10);
        assertThat(later.etaSeconds()).as("2.2 MB at 128 KiB/s").isBetween(10L, 25L);
    }
}
