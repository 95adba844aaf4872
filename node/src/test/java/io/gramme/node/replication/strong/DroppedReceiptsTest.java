package io.gramme.node.replication.strong;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.replication.coordinator.StrongCommand;
import io.gramme.node.store.causality.HybridClock;
import io.gramme.node.store.causality.Receipt;
import io.gramme.node.store.causality.Receipts;
import io.gramme.ring.Key;
import java.util.List;
import org.junit.jupiter.api.Test;

class DroppedReceiptsTest {
    private static final Key KEY = Key.of("b", "k").strong();
    private static final long NOW_MILLIS = 1_000_000;
    private static final long FIRST_VERSION = HybridClock.of(NOW_MILLIS);

    private final DroppedReceipts dropped = new DroppedReceipts(DroppedReceipts.MAX_RECEIPTS);
    private Receipts stored = Receipts.withHorizon(0);
    private long changes;
    private long elapsedMillis;

    /** Each change's fingerprint is its number, from 1. */
    private void change(int count, boolean proposedHere) {
        for (int i = 0; i < count; i++) {
            changes++;
            Receipts next = stored.with(
                    List.of(new Receipt(changes, HybridClock.of(NOW_MILLIS + elapsedMillis) + changes, 1, 0, 0)),
                    NOW_MILLIS + elapsedMillis);
            if (proposedHere) {
                dropped.onChosen(KEY, stored, next, NOW_MILLIS + elapsedMillis);
            }
            stored = next;
        }
    }

    private static Proposal copyOf(long number) {
        return new Proposal(StrongCommand.DELETE, number, FIRST_VERSION + number - 1, true);
    }

    private void assertForgotten(long number) {
        assertThat(dropped.find(KEY, stored, copyOf(number))).isNull();
        assertThat(dropped.mayHaveMissed(KEY, stored, copyOf(number), NOW_MILLIS))
                .isTrue();
    }

    private void assertKnown(long number) {
        assertThat(dropped.find(KEY, stored, copyOf(number))).isNotNull();
        assertThat(dropped.mayHaveMissed(KEY, stored, copyOf(number), NOW_MILLIS))
                .isFalse();
    }

    @Test
    void forgetsTheOldestReceiptsAtItsLimit() {
        change(Receipts.MAX_RETAINED + DroppedReceipts.MAX_RECEIPTS, true);
        assertKnown(1);

        change(1, true);

        assertForgotten(1);
        assertKnown(2);
    }

    @Test
    void knowsNothingFromBeforeTheChangesOfAnotherProposer() {
        change(Receipts.MAX_RETAINED + 10, true);
        change(1, false);
        assertForgotten(11);

        change(1, true);

        assertForgotten(11);
        assertKnown(12);
    }

    @Test
    void rulesOutAnOldSinceOnAKeyThatExceedsTheLimit() {
        for (; elapsedMillis <= DroppedReceipts.COPY_WINDOW_MILLIS; elapsedMillis += 1_000) {
            change(1_000, true);
        }
        assertThat(dropped.mayHaveMissed(KEY, stored, copyOf(1), NOW_MILLIS + elapsedMillis))
                .isTrue();

        change(1, true);

        assertThat(dropped.mayHaveMissed(KEY, stored, copyOf(1), NOW_MILLIS + elapsedMillis))
                .isFalse();
        assertThat(dropped.mayHaveMissed(KEY, stored, copyOf(2), NOW_MILLIS + elapsedMillis))
                .isTrue();
    }

    @Test
    void keepsTheReceiptsOfKeysApart() {
        change(Receipts.MAX_RETAINED + 1, true);

        assertThat(dropped.find(Key.of("b", "other").strong(), stored, copyOf(1)))
                .isNull();
    }

    @Test
    void expectsNoCopyAfterTheWindow() {
        change(Receipts.MAX_RETAINED + 1, false);
        long lastMillis = NOW_MILLIS + DroppedReceipts.COPY_WINDOW_MILLIS;

        assertThat(dropped.mayHaveMissed(KEY, stored, copyOf(1), lastMillis)).isTrue();
        assertThat(dropped.mayHaveMissed(KEY, stored, copyOf(1), lastMillis + 1))
                .isFalse();
    }
}
