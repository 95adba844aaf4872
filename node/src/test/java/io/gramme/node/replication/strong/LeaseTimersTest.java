package io.gramme.node.replication.strong;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.replication.coordinator.Leases;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.Dot;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.Receipts;
import io.gramme.node.store.causality.Sibling;
import io.gramme.node.store.causality.StrongBallot;
import io.gramme.node.store.causality.StrongState;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.ring.Key;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The timers of leases at their bound, under a wall clock by which every lease has expired. */
class LeaseTimersTest {
    private static final long SECOND_NANOS = 1_000_000_000;
    private static final Key KEY = Key.of("b", "lock").strong();
    private static final KeyRecord LEASE =
            recordOf(Leases.of(ValueBytes.of("holder"), 1, 0).expiringAt(10_000));

    private final LeaseTimers timers = new LeaseTimers();

    private static KeyRecord recordOf(Content content) {
        return new StrongState(StrongBallot.NONE, 0, Receipts.withHorizon(0))
                .toRecord(new Sibling(new Dot(1, 1), 1, content, null, List.of()), 2);
    }

    private void storeInOtherKeys(int nowSeconds, KeyRecord... records) {
        for (int i = 0; i < 2 * LeaseTimers.MAX_TIMERS; i++) {
            for (KeyRecord record : records) {
                timers.onStored(Key.of("b", nowSeconds + "/" + i).strong(), record, nowSeconds * SECOND_NANOS);
            }
        }
    }

    private long remainingMillis(int nowSeconds) {
        return timers.millisUntilExpiry(KEY, LEASE, () -> true, 3_600_000, nowSeconds * SECOND_NANOS);
    }

    @Test
    void aFloodOfLeasesProlongsALeaseOnlyOnce() {
        timers.onStored(KEY, LEASE, 20 * SECOND_NANOS);
        storeInOtherKeys(22, LEASE);
        assertThat(remainingMillis(25)).isEqualTo(7_000);

        storeInOtherKeys(30, LEASE);
        assertThat(remainingMillis(32)).isZero();
    }

    @Test
    void releasedLeasesDisplaceNoTimer() {
        timers.onStored(KEY, LEASE, 20 * SECOND_NANOS);
        storeInOtherKeys(22, LEASE, recordOf(Content.deletion(0)));

        assertThat(remainingMillis(25)).isEqualTo(5_000);
    }
}
