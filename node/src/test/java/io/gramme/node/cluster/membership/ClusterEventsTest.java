package io.gramme.node.cluster.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.Clock;
import org.junit.jupiter.api.Test;

class ClusterEventsTest {
    private static ClusterEvents startedAt(long wallMillis) {
        return new ClusterEvents(new Clock() {
            @Override
            public long monotonicNanos() {
                return 0;
            }

            @Override
            public long wallMillis() {
                return wallMillis;
            }
        });
    }

    @Test
    void aReaderOfThePreviousProcessMissesNoEventOfTheNext() {
        ClusterEvents before = startedAt(1_000_000);
        for (int i = 0; i < 50; i++) {
            before.report("before " + i);
        }
        long lastSequence = before.eventsAfter(0).get(49).sequence();
        ClusterEvents after = startedAt(1_002_000);
        after.report("started again");
        assertThat(after.eventsAfter(lastSequence))
                .extracting(ClusterEvents.Event::text)
                .containsExactly("started again");
    }

    @Test
    void aSequenceNumberFromTheFutureHidesNoEvents() {
        ClusterEvents events = startedAt(1_000_000);
        events.report("started with the right time");
        assertThat(events.eventsAfter(9_000_000)).hasSize(1);
        assertThat(events.eventsAfter(events.eventsAfter(0).get(0).sequence())).isEmpty();
    }

    @Test
    void reportsAGracefulStopAsStopped() {
        ClusterEvents events = startedAt(1_000_000);
        events.reportLiveness("n1", Liveness.ALIVE);
        events.reportLiveness("n1", Liveness.LEFT);
        assertThat(events.eventsAfter(0))
                .extracting(ClusterEvents.Event::text)
                .containsExactly("n1 is alive", "n1 has stopped");
    }
}
