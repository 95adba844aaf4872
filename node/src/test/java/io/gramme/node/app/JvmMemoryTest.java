package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class JvmMemoryTest {
    @Test
    void onlyASmallHeapLowersTheLimitOnRecords() {
        assertThat(LongStream.of(213, 320, 384, 512, 65_536).map(mib -> JvmMemory.maxRecordBytes(mib << 20) >> 20))
                .containsExactly(17L, 20L, 24L, 32L, 32L);
    }
}
