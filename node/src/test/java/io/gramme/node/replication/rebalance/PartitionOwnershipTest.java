package io.gramme.node.replication.rebalance;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.CellWriter;
import io.gramme.node.base.runtime.DurableCell;
import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.cluster.membership.DiskIdentity;
import io.gramme.node.cluster.membership.LocalIdentity;
import io.gramme.node.replication.rebalance.PartitionOwnership.Cursor;
import io.gramme.node.replication.rebalance.PartitionOwnership.RingPosition;
import io.gramme.node.replication.rebalance.PartitionOwnership.State;
import io.gramme.ring.Key;
import io.gramme.ring.NodeId;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** How ring changes affect a node's role in a partition, and how that role is persisted. */
class PartitionOwnershipTest {
    private static final Cursor HALFWAY = new Cursor(Key.of("cart", "anna"), false);

    private static RingPosition position(boolean owner, boolean target, long changedAt, boolean gapless) {
        return new RingPosition(owner, target, changedAt, gapless);
    }

    private static final RingPosition NON_OWNER = position(false, false, 9, true);
    private static final RingPosition OWNER = position(true, false, 9, true);
    private static final RingPosition TARGET = position(false, true, 9, true);
    private static final RingPosition TARGET_AFTER_A_GAP = position(false, true, 9, false);

    @Test
    void aJoiningNodeCopiesAndOwnsWhenItsTargetBecomesCurrent() {
        PartitionOwnership copying = PartitionOwnership.NONE.afterRingChange(TARGET);
        assertThat(copying).isEqualTo(PartitionOwnership.incoming(9));
        assertThat(copying.afterRingChange(OWNER)).isEqualTo(PartitionOwnership.OWNER);
    }

    @Test
    void aFormerOwnerAcceptsNothingUntilItsDataIsMovedAsideAndPushed() {
        PartitionOwnership leaving = PartitionOwnership.OWNER.afterRingChange(TARGET);
        assertThat(leaving.state())
                .as("although it will own the partition again")
                .isEqualTo(State.RETIRING);
        assertThat(leaving.acceptsRecords()).isFalse();
        PartitionOwnership pending = leaving.afterWorkDone(TARGET, 5);
        assertThat(pending.state()).isEqualTo(State.HANDOFF_PENDING);
        assertThat(pending.hasUnpushedData()).isTrue();
        PartitionOwnership handedOff = pending.afterWorkDone(TARGET, 5);
        assertThat(handedOff).isEqualTo(PartitionOwnership.handedOff(5));
        assertThat(handedOff.acceptsRecords())
                .as("its retained data is still there")
                .isFalse();
        assertThat(handedOff.afterWorkDone(TARGET, 6))
                .as("it restarts only now")
                .isEqualTo(PartitionOwnership.incoming(9));
        assertThat(handedOff.afterWorkDone(NON_OWNER, 6)).isEqualTo(PartitionOwnership.NONE);
    }

    @Test
    void aCopyContinuesUnderAnotherTargetOnlyIfNoRingWasSkipped() {
        PartitionOwnership copying = PartitionOwnership.incoming(7).with(1, HALFWAY);
        assertThat(copying.afterRingChange(TARGET))
                .isEqualTo(PartitionOwnership.incoming(9).with(1, HALFWAY));
        assertThat(copying.afterRingChange(TARGET_AFTER_A_GAP).state()).isEqualTo(State.DROPPING);
        assertThat(copying.afterRingChange(position(false, true, 7, false)))
                .as("the same replica sets")
                .isEqualTo(copying);
        assertThat(copying.afterRingChange(NON_OWNER).state()).isEqualTo(State.DROPPING);
    }

    @Test
    void aHigherTermThatReinstatesAFormerOwnerRestoresItsData() {
        PartitionOwnership returning =
                PartitionOwnership.of(State.HANDOFF_PENDING).afterRingChange(OWNER);
        assertThat(returning.state()).isEqualTo(State.REINSTATING);
        assertThat(returning.afterWorkDone(OWNER, 5)).isEqualTo(PartitionOwnership.OWNER);
    }

    private static final class DirectExecutor implements SerialExecutor {
        @Override
        public void execute(Runnable task) {
            task.run();
        }
    }

    private final SimFiles files = SimFiles.empty();
    private final DirectExecutor executor = new DirectExecutor();

    private OwnershipStore store(int generation) throws IOException {
        DurableCell cell = new DurableCell(files, "", "tenures");
        CellWriter writer = new CellWriter(cell, "tenures", executor, executor, (message, cause) -> {
            throw new AssertionError(message, cause);
        });
        DiskIdentity disk = new DiskIdentity(new NodeId(1, 2), 1, generation, 0, 0, 0);
        return new OwnershipStore(writer, new LocalIdentity(disk, 3, writer), executor, OwnershipStore.read(cell));
    }

    @Test
    void cursorsSurviveARestart() throws IOException {
        boolean[] durable = {false};
        Map<Integer, PartitionOwnership> roles = Map.of(
                3, PartitionOwnership.incoming(9).with(1, HALFWAY).with(2, new Cursor(null, true)),
                4, PartitionOwnership.OWNER.withSeal(7),
                5, PartitionOwnership.handedOff(77));
        store(0).change(roles, 12, executor, () -> durable[0] = true);
        assertThat(durable[0]).isTrue();
        OwnershipStore reopened = store(0);
        assertThat(reopened.ownerships()).isEqualTo(roles);
        assertThat(reopened.epoch()).isEqualTo(12);
    }

    @Test
    void discardsTheCursorOfADiskThatLostData() throws IOException {
        store(0).change(Map.of(3, PartitionOwnership.incoming(9).with(1, HALFWAY)), 12, executor, () -> {});
        assertThat(store(1).ownerships()).isEqualTo(Map.of(3, PartitionOwnership.incoming(9)));
    }

    @Test
    void anEmptyDiskHasNoRoles() throws IOException {
        assertThat(OwnershipStore.read(new DurableCell(files, "", "tenures"))).isEqualTo(Optional.empty());
        assertThat(store(0).ownerships()).isEmpty();
    }
}
