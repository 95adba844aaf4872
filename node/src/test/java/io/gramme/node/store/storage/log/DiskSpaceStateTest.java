package io.gramme.node.store.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.Files;
import io.gramme.node.store.storage.Storage.WriteKind;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DiskSpaceStateTest {
    private static final long MIB = 1 << 20;

    private static DiskSpaceState withFree(double mebibytes) {
        Files.Space space = new Files.Space((long) (mebibytes * MIB), 400 * MIB);
        return DiskSpaceState.of(LogSettings.DiskLimits.DEFAULT, space, SpaceClaims.NONE, DiskSpaceState.UNKNOWN);
    }

    private static long acceptedKinds(double freeMebibytes) {
        return Stream.of(WriteKind.values())
                .filter(kind -> withFree(freeMebibytes).accepts(kind, 0))
                .count();
    }

    @Test
    void eachKindOfWriteLeavesSpaceForTheNext() {
        assertThat(Stream.of(40.0, 30.0, 11.0, 4.25, 3.2, 3.0).map(DiskSpaceStateTest::acceptedKinds))
                .containsExactly(6L, 5L, 4L, 2L, 1L, 0L);
        assertThat(withFree(12).accepts(WriteKind.RELIEF, 2 * MIB)).isFalse();
    }

    @Test
    void leasesGoOnWhileSmallDeletesYieldToCompaction() {
        assertThat(withFree(29).yieldsToCompaction(WriteKind.RELIEF)).isTrue();
        assertThat(withFree(29).yieldsToCompaction(WriteKind.LEASE)).isFalse();
        assertThat(withFree(19).yieldsToCompaction(WriteKind.LEASE)).isTrue();
    }

    @Test
    void namesTheThresholdThatWasMissed() {
        assertThat(withFree(39.7).text())
                .isEqualTo("39.7 MiB of 400 MiB are free, but new values require 40 MiB (storage.highWatermark)");
        assertThat(withFree(10).text()).endsWith(", and deletes 11 MiB");
    }
}
