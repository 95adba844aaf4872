package io.gramme.node.store.causality;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Random;
import org.junit.jupiter.api.Test;

class CounterRangeAllocatorTest {
    private final CounterRangeAllocator counterRange = new CounterRangeAllocator(0, 0);

    private void grant() {
        counterRange.onPersisted(counterRange.poll());
    }

    @Test
    void nothingIsHandedOutBeforeTheEndIsDurable() {
        assertThat(counterRange.take(1)).isNull();
        assertThat(counterRange.poll()).isEqualTo(new CounterRangeAllocator.PersistRangeEnd(100_000));
        assertThat(counterRange.poll()).isNull();
        assertThat(counterRange.take(1)).isNull();
    }

    @Test
    void requestsANewRangeAtEightyPercent() {
        grant();
        counterRange.take(79_999);
        assertThat(counterRange.poll()).isNull();
        counterRange.take(1);
        assertThat(counterRange.poll()).isEqualTo(new CounterRangeAllocator.PersistRangeEnd(200_000));
    }

    @Test
    void neverAllocatesBeyondTheDurableEnd() {
        grant();
        assertThat(counterRange.take(99_990)).isEqualTo(new CounterRangeAllocator.Granted(0, 99_990));
        CounterRangeAllocator.PersistRangeEnd extension = counterRange.poll();
        assertThat(counterRange.take(1_000)).isEqualTo(new CounterRangeAllocator.Granted(99_990, 100_000));
        assertThat(counterRange.take(1)).isNull();
        counterRange.onPersisted(extension);
        assertThat(counterRange.take(1)).isEqualTo(new CounterRangeAllocator.Granted(100_000, 100_001));
    }

    @Test
    void theLastNumberOfAGenerationIsTheEnd() {
        CounterRangeAllocator last = new CounterRangeAllocator(Actor.EPOCH_LIMIT - 1, 0);
        last.onPersisted(last.poll());
        assertThat(last.take(5)).isEqualTo(new CounterRangeAllocator.Granted(Actor.EPOCH_LIMIT - 1, Actor.EPOCH_LIMIT));
        assertThat(last.isSpent()).isTrue();
        assertThat(last.poll()).isNull();
        assertThat(last.take(1)).isNull();
    }

    /** Both processes read the same range end, but each skips a different amount. */
    @Test
    void processesOnCopiesOfOneDiskHandOutDifferentNumbers() {
        CounterRangeAllocator original = new CounterRangeAllocator(100_000, 7);
        CounterRangeAllocator copy = new CounterRangeAllocator(100_000, CounterRangeAllocator.LONGEST_SKIP - 1);
        original.onPersisted(original.poll());
        copy.onPersisted(copy.poll());
        assertThat(original.take(10)).isEqualTo(new CounterRangeAllocator.Granted(100_007, 100_017));
        assertThat(copy.take(10).from()).isEqualTo(100_000 + CounterRangeAllocator.LONGEST_SKIP - 1);
        assertThatThrownBy(() -> new CounterRangeAllocator(0, CounterRangeAllocator.LONGEST_SKIP))
                .isInstanceOf(IllegalArgumentException.class);
    }

    /** No number is allocated twice after a crash at any point, whether or not the requested end reached the disk. */
    @Test
    void noNumberIsHandedOutTwiceAcrossCrashes() {
        Random random = new Random(1);
        long disk = 0;
        long highest = -1;
        CounterRangeAllocator node = new CounterRangeAllocator(0, 0);
        CounterRangeAllocator.PersistRangeEnd pending = null;
        for (int i = 0; i < 20_000; i++) {
            CounterRangeAllocator.PersistRangeEnd request = node.poll();
            pending = request == null ? pending : request;
            if (pending != null && random.nextInt(3) == 0) {
                disk = pending.end();
                if (random.nextInt(4) > 0) {
                    node.onPersisted(pending);
                    pending = null;
                }
            }
            CounterRangeAllocator.Granted granted = node.take(1 + random.nextInt(30_000));
            if (granted != null) {
                assertThat(granted.from()).isGreaterThan(highest);
                assertThat(granted.to()).isLessThanOrEqualTo(disk);
                highest = granted.to() - 1;
            }
            if (random.nextInt(50) == 0) {
                node = new CounterRangeAllocator(disk, random.nextInt(3));
                pending = null;
            }
        }
        assertThat(highest).isGreaterThan(10_000_000);
    }

    @Test
    void aShardHoldsAtMostTwoRangesAndReportsWhenItIsLow() {
        ShardActorNumbers range = new ShardActorNumbers();
        assertThat(range.isExhausted()).isTrue();
        range.refill(new CounterRangeAllocator.Granted(5, 6));
        assertThat(range.isLow()).isTrue();
        range.refill(new CounterRangeAllocator.Granted(9, 11));
        assertThat(range.isLow()).isFalse();
        assertThatThrownBy(() -> range.refill(new CounterRangeAllocator.Granted(20, 30)))
                .isInstanceOf(IllegalStateException.class);
        assertThat(new long[] {range.next(), range.next(), range.next()}).containsExactly(5, 9, 10);
        assertThat(range.isExhausted()).isTrue();
        assertThatThrownBy(range::next).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void aNewGenerationOrRunInvalidatesMarkers() {
        ActorIdentity identity = new ActorIdentity(7, 2, 1);
        Marker marker = identity.newMarker(3);
        assertThat(marker.actor()).isEqualTo(Actor.of(7, 2, 3));
        assertThat(identity.isValid(marker)).isTrue();
        assertThat(new ActorIdentity(7, 2, identity.run() + 1).isValid(marker)).isFalse();
        assertThat(new ActorIdentity(7, 3, identity.run()).isValid(marker)).isFalse();
    }
}
