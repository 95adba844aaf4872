package io.gramme.node.store.causality;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Random;
import org.junit.jupiter.api.Test;

class CounterRangeAllocatorTest {
    private final CounterRangeAllocator allocator = new CounterRangeAllocator(0, 0);

    private void persistRangeEnd() {
        allocator.onPersisted(allocator.poll());
    }

    @Test
    void allocatesNothingBeforeTheRangeEndIsDurable() {
        assertThat(allocator.allocate(1)).isNull();
        assertThat(allocator.poll()).isEqualTo(new CounterRangeAllocator.PersistRangeEnd(100_000));
        assertThat(allocator.poll()).isNull();
        assertThat(allocator.allocate(1)).isNull();
    }

    @Test
    void requestsANewRangeAtEightyPercent() {
        persistRangeEnd();
        allocator.allocate(79_999);
        assertThat(allocator.poll()).isNull();
        allocator.allocate(1);
        assertThat(allocator.poll()).isEqualTo(new CounterRangeAllocator.PersistRangeEnd(200_000));
    }

    @Test
    void neverAllocatesBeyondTheDurableEnd() {
        persistRangeEnd();
        assertThat(allocator.allocate(99_990)).isEqualTo(new CounterRangeAllocator.Granted(0, 99_990));
        CounterRangeAllocator.PersistRangeEnd extension = allocator.poll();
        assertThat(allocator.allocate(1_000)).isEqualTo(new CounterRangeAllocator.Granted(99_990, 100_000));
        assertThat(allocator.allocate(1)).isNull();
        allocator.onPersisted(extension);
        assertThat(allocator.allocate(1)).isEqualTo(new CounterRangeAllocator.Granted(100_000, 100_001));
    }

    @Test
    void isExhaustedAfterTheLastNumberOfAGeneration() {
        CounterRangeAllocator nearLimit = new CounterRangeAllocator(Actor.NUMBER_LIMIT - 1, 0);
        nearLimit.onPersisted(nearLimit.poll());
        assertThat(nearLimit.allocate(5))
                .isEqualTo(new CounterRangeAllocator.Granted(Actor.NUMBER_LIMIT - 1, Actor.NUMBER_LIMIT));
        assertThat(nearLimit.isExhausted()).isTrue();
        assertThat(nearLimit.poll()).isNull();
        assertThat(nearLimit.allocate(1)).isNull();
    }

    /** Both processes read the same range end, but each skips a different amount. */
    @Test
    void processesOnCopiesOfOneDiskAllocateDifferentNumbers() {
        CounterRangeAllocator original = new CounterRangeAllocator(100_000, 7);
        CounterRangeAllocator copy = new CounterRangeAllocator(100_000, CounterRangeAllocator.SKIP_LIMIT - 1);
        original.onPersisted(original.poll());
        copy.onPersisted(copy.poll());
        assertThat(original.allocate(10)).isEqualTo(new CounterRangeAllocator.Granted(100_007, 100_017));
        assertThat(copy.allocate(10).from()).isEqualTo(100_000 + CounterRangeAllocator.SKIP_LIMIT - 1);
        assertThatThrownBy(() -> new CounterRangeAllocator(0, CounterRangeAllocator.SKIP_LIMIT))
                .isInstanceOf(IllegalArgumentException.class);
    }

    /** No number is allocated twice after a crash at any point, whether or not the requested end reached the disk. */
    @Test
    void allocatesNoNumberTwiceAcrossCrashes() {
        Random random = new Random(1);
        long durableEnd = 0;
        long highest = -1;
        CounterRangeAllocator process = new CounterRangeAllocator(0, 0);
        CounterRangeAllocator.PersistRangeEnd pending = null;
        for (int i = 0; i < 20_000; i++) {
            CounterRangeAllocator.PersistRangeEnd request = process.poll();
            pending = request == null ? pending : request;
            if (pending != null && random.nextInt(3) == 0) {
                durableEnd = pending.end();
                if (random.nextInt(4) > 0) {
                    process.onPersisted(pending);
                    pending = null;
                }
            }
            CounterRangeAllocator.Granted granted = process.allocate(1 + random.nextInt(30_000));
            if (granted != null) {
                assertThat(granted.from()).isGreaterThan(highest);
                assertThat(granted.to()).isLessThanOrEqualTo(durableEnd);
                highest = granted.to() - 1;
            }
            if (random.nextInt(50) == 0) {
                process = new CounterRangeAllocator(durableEnd, random.nextInt(3));
                pending = null;
            }
        }
        assertThat(highest).isGreaterThan(10_000_000);
    }

    @Test
    void aShardHoldsAtMostTwoRangesAndReportsWhenItIsLow() {
        ShardActorNumbers actorNumbers = new ShardActorNumbers();
        assertThat(actorNumbers.isExhausted()).isTrue();
        actorNumbers.refill(new CounterRangeAllocator.Granted(5, 6));
        assertThat(actorNumbers.isLow()).isTrue();
        actorNumbers.refill(new CounterRangeAllocator.Granted(9, 11));
        assertThat(actorNumbers.isLow()).isFalse();
        assertThatThrownBy(() -> actorNumbers.refill(new CounterRangeAllocator.Granted(20, 30)))
                .isInstanceOf(IllegalStateException.class);
        assertThat(new long[] {actorNumbers.next(), actorNumbers.next(), actorNumbers.next()})
                .containsExactly(5, 9, 10);
        assertThat(actorNumbers.isExhausted()).isTrue();
        assertThatThrownBy(actorNumbers::next).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void aNewGenerationOrRunInvalidatesMarkers() {
        ActorIdentity identity = new ActorIdentity(7, 2, 1);
        ActorMarker marker = identity.newMarker(3);
        assertThat(marker.actor()).isEqualTo(Actor.of(7, 2, 3));
        assertThat(identity.isValid(marker)).isTrue();
        assertThat(new ActorIdentity(7, 2, identity.startNumber() + 1).isValid(marker))
                .isFalse();
        assertThat(new ActorIdentity(7, 3, identity.startNumber()).isValid(marker))
                .isFalse();
    }
}
