package io.gramme.node.replication.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.metrics.BackgroundMetrics.Task;
import io.gramme.ring.Key;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The repairs that the schedules of several owners start automatically. */
class ScheduledRepairSimTest {
    private static final int PARTITIONS = 6;
    private static final int KEYS = 300;
    private static final int WIPED_NODE = 2;
    private static final String VALUE = "v".repeat(1_000);

    private final RepairFixture fixture = new RepairFixture();

    private void fillSurvivingReplicas() {
        for (int partition = 0; partition < PARTITIONS; partition++) {
            for (Key key : fixture.keys(partition, KEYS)) {
                fixture.storeOn(0, key, RepairFixture.record(1, 1, VALUE));
                fixture.storeOn(1, key, RepairFixture.record(1, 1, VALUE));
            }
        }
    }

    private void repairAndAssertConverged(List<Integer> nodes) {
        for (int node : nodes) {
            fixture.repairs.get(node).markAllDue();
            fixture.repairs.get(node).setPaused(false);
        }
        for (int seconds = 0; seconds < 120; seconds++) {
            fixture.cluster.runFor(1_000);
            if (nodes.stream().allMatch(node -> fixture.repairs.get(node).dueCount() == 0)) {
                break;
            }
        }
        for (int partition = 0; partition < PARTITIONS; partition++) {
            assertThat(fixture.versionHashes(WIPED_NODE, partition))
                    .hasSize(KEYS)
                    .isEqualTo(fixture.versionHashes(0, partition));
        }
    }

    /** Returns the value bytes transferred, as a multiple of the size of all values. */
    private double copiesTransferred() {
        long transferredBytes =
                fixture.bytes.getOrDefault("RecordList", 0L) + fixture.bytes.getOrDefault("ReplicaWrite", 0L);
        return (double) transferredBytes / (PARTITIONS * KEYS * (VALUE.length() + 60));
    }

    @Test
    void aWipedOwnerReceivesEachRecordFromOnePeer() {
        fillSurvivingReplicas();
        repairAndAssertConverged(List.of(WIPED_NODE));
        assertThat(fixture.repairs.get(WIPED_NODE).totals().repaired()).isEqualTo(PARTITIONS * KEYS);
        assertThat(copiesTransferred()).isBetween(0.9, 1.1);
    }

    @Test
    void postponesASecondOwnerDuringARepairUnlessItIsInSync() {
        fillSurvivingReplicas();
        List<ExchangeResult> first = new ArrayList<>();
        fixture.repairs.get(0).exchange(0, WIPED_NODE, Task.REPAIR, first::add);
        fixture.cluster.runFor(ExchangeCore.PAUSE_MILLIS / 2);
        ExchangeResult second = fixture.exchange(1, WIPED_NODE, 0);
        assertThat(second.isPostponed()).isTrue();
        assertThat(second.bytes()).isPositive();
        assertThat(fixture.repairs.get(1).totals().rounds()).isZero();
        assertThat(fixture.exchange(1, 0, 0).isEqual()).isTrue();
        fixture.cluster.runFor(10_000);
        assertThat(first).extracting(ExchangeResult::pushed).containsExactly((long) KEYS);
        assertThat(fixture.exchange(1, WIPED_NODE, 0).isEqual()).isTrue();
    }

    @Test
    void aWipedOwnerReceivesFewDuplicatesWhenItsPeersAlsoStartRounds() {
        fillSurvivingReplicas();
        repairAndAssertConverged(List.of(0, 1, WIPED_NODE));
        // Two owners that start within one round trip do the same work.
        assertThat(copiesTransferred()).isBetween(0.9, 1.5);
    }
}
