package io.gramme.node.replication.strong;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.ring.Addresses;
import io.gramme.ring.ClusterId;
import io.gramme.ring.Epoch;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.NodeId;
import io.gramme.ring.Ring;
import io.gramme.ring.RingShape;
import io.gramme.ring.change.ChangeResult;
import io.gramme.ring.change.InitialRing;
import io.gramme.ring.plan.JoiningNode;
import java.util.List;
import org.junit.jupiter.api.Test;

class DataLossTrackerTest {
    private static final Ring FIRST_RING = ((ChangeResult.Changed) InitialRing.create(
                    RingShape.of(new ClusterId(1, 1), 16, 1),
                    List.of(new JoiningNode(new NodeId(0, 1), "n1", "z", 1, new Addresses("a:1", "a:2", "a:3")))))
            .next();

    private final DataLossTracker tracker = new DataLossTracker();

    private static Ring ring(int term, long number, long strongSince) {
        return new Ring(
                FIRST_RING.shape(),
                new Epoch(term, number),
                FIRST_RING.members(),
                FIRST_RING.ownership(),
                FIRST_RING.voters(),
                FeatureLevel.SUPPORTED.withStrongSince(strongSince));
    }

    private boolean isAcceptedIn(Ring ring, long restoredAt, boolean resumed) {
        tracker.onRing(ring, true);
        return tracker.isLossAccepted(ring, restoredAt, resumed);
    }

    @Test
    void aRecoveryBetweenTheSnapshotAndTheRestoreAcceptsNothing() {
        long restoredAt = new Epoch(1, 20).packed();
        tracker.onRing(ring(1, 10, 0), true);

        assertThat(isAcceptedIn(ring(1, 20, 20), Long.MAX_VALUE, false)).isFalse();
        assertThat(isAcceptedIn(ring(1, 20, 20), restoredAt, false)).isFalse();
        assertThat(isAcceptedIn(ring(1, 21, 21), restoredAt, false)).isTrue();
        assertThat(tracker.precedesStrongKeys(ring(1, 21, 21))).isFalse();
    }

    @Test
    void aClusterThatResumedFromABackupAcceptsNoLaterLoss() {
        assertThat(isAcceptedIn(ring(2, 12, 11), new Epoch(1, 10).packed(), true))
                .isFalse();
    }

    @Test
    void aNewTermAcceptsTheLossEvenBeforeTheDiskIsConfirmed() {
        tracker.onRing(ring(1, 10, 5), false);

        assertThat(isAcceptedIn(ring(2, 11, 11), Long.MAX_VALUE, true)).isTrue();
        assertThat(tracker.precedesStrongKeys(ring(2, 11, 11))).isFalse();
    }

    @Test
    void enablingStrongKeysAcceptsAnEarlierLossWithoutAnAlarm() {
        tracker.onRing(ring(1, 10, 0), false);
        tracker.onRing(ring(1, 10, 0), true);

        assertThat(isAcceptedIn(ring(2, 12, 12), new Epoch(1, 10).packed(), true))
                .isTrue();
        assertThat(tracker.precedesStrongKeys(ring(2, 12, 12))).isTrue();
    }
}
