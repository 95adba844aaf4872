package io.gramme.node.base.admission;

import static io.gramme.node.base.admission.ReadMemory.SMALL_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ReadMemoryTest {
    private static final long LIMIT = 1 << 20;

    private final ReadMemory memory = new ReadMemory(LIMIT);

    @Test
    void refusesARequestOnceTheOthersHoldTheLimit() {
        ReadMemory.Hold first = memory.hold("first");
        ReadMemory.Hold second = memory.hold("second");
        first.add(LIMIT - 1);
        assertThat(second.tryAdd(SMALL_BYTES + 1)).isTrue();

        first.add(1);

        assertThat(second.tryAdd(1)).isFalse();
        assertThat(memory.totalBytes()).isEqualTo(LIMIT + SMALL_BYTES + 1);
        first.release();
        assertThat(second.tryAdd(1)).isTrue();
    }

    @Test
    void aRequestIsNotRestrictedByItsOwnHolds() {
        memory.hold("list").add(3 * LIMIT);

        assertThat(memory.hold("list").tryAdd(LIMIT)).isTrue();
    }

    @Test
    void aSmallHoldIsNeitherRefusedNorCounted() {
        memory.addUnsent(LIMIT);
        ReadMemory.Hold hold = memory.hold("get");

        assertThat(hold.tryAdd(SMALL_BYTES)).isTrue();
        assertThat(hold.tryAdd(1)).isFalse();
        assertThat(memory.totalBytes()).isEqualTo(LIMIT);
    }

    @Test
    void aReleasedHoldCountsNothing() {
        ReadMemory.Hold hold = memory.hold("range");
        hold.add(LIMIT);

        hold.release();
        hold.release();
        hold.add(LIMIT);

        assertThat(hold.tryAdd(LIMIT)).isFalse();
        assertThat(memory.totalBytes()).isZero();
    }
}
