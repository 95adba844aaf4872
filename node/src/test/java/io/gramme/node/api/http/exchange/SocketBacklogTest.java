package io.gramme.node.api.http.exchange;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SocketBacklogTest {
    private static final int RECEIVE_BUFFER_BYTES = 128 << 10;

    private final SocketBacklog backlog = new SocketBacklog();
    private long nowNanos;

    /** Returns how many milliseconds the bytes that then empty the socket can have waited. */
    private long readAfterStop(long stopMillis, int bytes) {
        backlog.onStopped(nowNanos);
        nowNanos += stopMillis * 1_000_000;
        backlog.onResumed(nowNanos, RECEIVE_BUFFER_BYTES);
        long waitedNanos = backlog.onBytes(bytes, nowNanos);
        backlog.onSocketEmpty(nowNanos);
        return waitedNanos / 1_000_000;
    }

    @Test
    void aStopThatCannotHaveFilledTheSocketEndsWhenThatIsEmpty() {
        assertThat(readAfterStop(6_000, 2_000)).isEqualTo(6_000);
        assertThat(readAfterStop(10, 2_000)).isEqualTo(10);
    }

    @Test
    void aStopThatMayHaveHeldTheSenderBackOutlastsAnEmptySocket() {
        assertThat(readAfterStop(6_000, RECEIVE_BUFFER_BYTES / 2)).isEqualTo(6_000);
        assertThat(readAfterStop(10, 2_000)).isEqualTo(6_010);
        assertThat(readAfterStop(10, 2_000)).isEqualTo(6_010);
    }
}
