package io.gramme.node.replication.feed;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.ring.Epoch;
import io.gramme.ring.ReplicaSet;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The time up to which a feed is complete while a partition changes its owners. */
class FeedProgressTest {
    private static final long SECOND_NANOS = 1_000_000_000;
    private static final ReplicaSet FORMER = ReplicaSet.of(0, 1, 2);
    private static final ReplicaSet CURRENT = ReplicaSet.of(0, 1, 3);

    private final FeedProgress progress =
            new FeedProgress(new FeedCursor(Epoch.FIRST, 0, 0, 0, new TreeMap<>(), null, 0), 0, 0);

    /** @param passedSeconds by member, the time up to which the feed has passed its log */
    private long completeSeconds(ReplicaSet owners, int... passedSeconds) {
        progress.advance(List.of(owners), member -> passedSeconds[member] * SECOND_NANOS);
        return progress.completeUntilNanos() / SECOND_NANOS;
    }

    @Test
    void theLogsOfNewOwnersCountOnlyFromTheSwitch() {
        progress.onSwitch(0, FORMER, CURRENT, 10 * SECOND_NANOS);

        assertThat(completeSeconds(CURRENT, 1, 5, 2, 6)).isEqualTo(2);
        assertThat(completeSeconds(CURRENT, 1, 11, 2, 12)).isEqualTo(11);
    }

    @Test
    void theLogsOfFormerOwnersCountOnlyUntilTheFirstSwitch() {
        ReplicaSet last = ReplicaSet.of(0, 3, 4);
        progress.onSwitch(0, FORMER, CURRENT, 10 * SECOND_NANOS);
        progress.onSwitch(0, CURRENT, last, 20 * SECOND_NANOS);

        assertThat(completeSeconds(last, 15, 15, 15, 15, 15)).isEqualTo(10);
        assertThat(completeSeconds(last, 21, 0, 0, 21, 0)).isEqualTo(21);
    }
}
