package io.gramme.node.base.metrics.dropwizard;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.metrics.Family;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class DistributionIT {
    private static final List<Long> BOUNDS = Family.Kind.SECONDS.bounds();

    @Test
    void recordingFromSeveralThreadsLosesNothing() throws InterruptedException {
        Distribution distribution = new Distribution(1_000_000);
        Distribution.Cell cell = distribution.cell();
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            threads.add(new Thread(() -> {
                for (int number = 0; number < 20_000; number++) {
                    cell.record(number);
                }
            }));
        }
        threads.forEach(Thread::start);
        while (threads.stream().anyMatch(Thread::isAlive)) {
            distribution.snapshot(BOUNDS);
        }
        for (Thread thread : threads) {
            thread.join();
        }
        Distribution.Snapshot snapshot = distribution.snapshot(BOUNDS);
        assertThat(snapshot.count()).isEqualTo(80_000);
        assertThat(snapshot.sum()).isEqualTo(4L * 19_999 * 10_000);
    }
}
