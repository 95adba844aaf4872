package io.gramme.node.replication.strong;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.CellWriter;
import io.gramme.node.base.runtime.DurableCell;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.store.causality.StrongBallot;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class PromisesTest {
    private static final int PARTITIONS = 4;
    private static final StrongBallot BALLOT = new StrongBallot(StrongBallot.packReplicaSetsId(1, 3), 2, 1, -5);

    private final SimFiles files = SimFiles.empty();
    private final DurableCell cell = new DurableCell(files, "", "promises");
    private final ArrayDeque<Runnable> diskTasks = new ArrayDeque<>();

    private Promises start(int generationBefore, int generation) throws IOException {
        CellWriter writer = new CellWriter(cell, "promises", diskTasks::add, Runnable::run, (message, cause) -> {
            throw new AssertionError(message, cause);
        });
        Promises promises = new PromiseStore(
                        PromiseStore.read(cell, PARTITIONS, generationBefore, generation), writer, Runnable::run)
                .forShard(Runnable::run);
        promises.onGeneration(generation);
        return promises;
    }

    /** Returns the number of writes. */
    private int runDisk() {
        int writes = 0;
        for (; !diskTasks.isEmpty(); writes++) {
            diskTasks.remove().run();
        }
        return writes;
    }

    @Test
    void aPromiseBindsAtOnceAndSurvivesARestartOnceDurable() throws IOException {
        Promises promises = start(0, 0);
        promises.raise(2, BALLOT);
        promises.raise(2, new StrongBallot(BALLOT.replicaSetsId(), 1, 9, 9));

        assertThat(promises.of(2)).isEqualTo(BALLOT);
        assertThat(promises.isDurable(2)).isFalse();
        runDisk();
        assertThat(promises.isDurable(2)).isTrue();
        assertThat(start(0, 0).of(2)).isEqualTo(BALLOT);
    }

    @Test
    void promisesThatArriveDuringAWriteShareTheNextWrite() throws IOException {
        Promises promises = start(0, 0);
        for (int partition = 0; partition < PARTITIONS; partition++) {
            promises.raise(partition, BALLOT);
        }

        assertThat(runDisk()).isEqualTo(2);
        assertThat(start(0, 0).of(PARTITIONS - 1)).isEqualTo(BALLOT);
    }

    @Test
    void aRestoreEndsTheRightToVoteUntilEachPartitionHasRejoined() throws IOException {
        start(1, 1).onRejoined(3, 0);
        runDisk();
        Promises promises = start(1, 1);

        assertThat(promises.hasAllVotes(3, 0)).isTrue();
        assertThat(promises.hasAllVotes(2, 0)).isFalse();
        assertThat(start(2, 2).hasAllVotes(3, 0)).isFalse();
    }

    @Test
    void aGenerationRaisedOnlyByAStartKeepsTheRightToVote() throws IOException {
        start(0, 0).onLoss(1);
        runDisk();
        start(0, 1);
        Promises promises = start(1, 1);

        assertThat(promises.hasAllVotes(0, 0)).isTrue();
        assertThat(promises.hasAllVotes(1, 0)).isFalse();
    }

    @Test
    void theRightToVoteHoldsUnderOneHomeRegionAndCountsOnceDurable() throws IOException {
        Promises promises = start(0, 0);
        assertThat(promises.neverHadVote(1, 77)).isTrue();
        promises.onRejoined(1, 77);
        assertThat(promises.hasGainedVote(1, 77)).isFalse();
        runDisk();

        Promises restarted = start(0, 0);

        assertThat(restarted.hasGainedVote(1, 77)).isTrue();
        assertThat(restarted.neverHadVote(1, 77)).isFalse();
        assertThat(restarted.hasAllVotes(1, 77)).isTrue();
        assertThat(restarted.hasAllVotes(1, 0)).isFalse();
        assertThat(restarted.hasAllVotes(2, 0)).isTrue();
    }

    @Test
    void writesTheSecondFormatOnlyAfterAChangeOfTheHomeRegion() throws IOException {
        String ballot = "01030201ffffffffffffffff";
        String noBallot = "00".repeat(12);
        Promises promises = start(0, 0);

        promises.raise(0, new StrongBallot(StrongBallot.packReplicaSetsId(1, 3), 2, 1, -1));
        runDisk();
        assertThat(savedHex()).isEqualTo("01" + ballot + "01" + (noBallot + "01").repeat(3));

        promises.onRejoined(0, 77);
        runDisk();
        assertThat(savedHex()).isEqualTo("02" + ballot + "014e" + (noBallot + "0101").repeat(3));
    }

    private String savedHex() throws IOException {
        return HexFormat.of().formatHex(cell.read().orElseThrow());
    }

    @Test
    void limitsTheTasksThatWaitForAStalledDisk() throws IOException {
        Promises promises = start(0, 0);
        promises.raise(0, BALLOT);
        List<Integer> executed = new ArrayList<>();
        for (int i = 0; i < Promises.MAX_WAITING; i++) {
            assertThat(promises.afterWrite(0, () -> executed.add(0))).isTrue();
        }

        assertThat(promises.afterWrite(0, () -> executed.add(1))).isFalse();
        runDisk();
        assertThat(executed).hasSize(Promises.MAX_WAITING).containsOnly(0);
    }
}
