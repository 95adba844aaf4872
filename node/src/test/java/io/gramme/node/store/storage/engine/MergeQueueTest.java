package io.gramme.node.store.storage.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class MergeQueueTest {
    private final MergeQueue queue = new MergeQueue(100);
    private final List<Long> started = new ArrayList<>();

    private void submit(long... sizes) {
        for (long entries : sizes) {
            queue.submit(entries, () -> started.add(entries));
        }
    }

    @Test
    void runsLargeMergesOfSimilarSizeOneAtATime() {
        submit(5_000, 5_001, 5_002);
        assertThat(started).containsExactly(5_000L);

        queue.onEnded(5_000);
        assertThat(started).containsExactly(5_000L, 5_001L);
    }

    @Test
    void smallerMergesDoNotWaitForALargeOne() {
        submit(5_000, 500, 100, 99);

        assertThat(started).containsExactly(5_000L, 500L, 100L, 99L);
    }
}
