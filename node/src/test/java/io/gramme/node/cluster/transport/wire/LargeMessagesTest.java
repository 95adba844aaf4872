package io.gramme.node.cluster.transport.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.node.base.admission.MemoryBudget;
import io.gramme.node.base.metrics.AdmissionMetrics;
import io.gramme.node.base.runtime.sim.SimClock;
import io.gramme.node.base.runtime.sim.SimLoop;
import io.gramme.node.cluster.transport.WireLimits;
import io.gramme.node.cluster.transport.wire.FrameReader.PeerProtocolException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LargeMessagesTest {
    private static final int CAPACITY = 1_000_000;

    private final MemoryBudget budget = new MemoryBudget(
            new MemoryBudget.Size(8L * CAPACITY, 8L * CAPACITY, 1), new SimClock(new SimLoop()), AdmissionMetrics.NONE);
    private final LargeMessages receiver = new LargeMessages(budget, (delayMillis, task) -> () -> {}, () -> {});
    private final List<Integer> refusedLengths = new ArrayList<>();

    private byte[] receiveChunk(int stream, int totalBytes, byte[] chunk) throws PeerProtocolException {
        byte[] frame = ByteBuffer.allocate(9 + chunk.length)
                .put(FrameKind.CHUNK)
                .putInt(stream)
                .putInt(totalBytes)
                .put(chunk)
                .array();
        return receiver.onChunk(frame, 0, frame.length, (bytes, offset, length) -> refusedLengths.add(length));
    }

    @Test
    void reassemblesInterleavedStreamsAndReleasesTheirBudget() throws PeerProtocolException {
        byte[] chunk = new byte[40_000];
        chunk[0] = 1;
        assertThat(receiveChunk(1, 80_000, chunk)).isNull();
        assertThat(receiveChunk(2, 80_000, chunk)).isNull();
        assertThat(budget.totalBytes()).isEqualTo(160_000);
        assertThat(receiveChunk(2, 80_000, chunk)).hasSize(80_000).contains(1);
        assertThat(receiveChunk(1, 80_000, chunk)).hasSize(80_000);
        assertThat(budget.totalBytes()).isZero();
    }

    @Test
    void refusesAStreamBeyondTheBudgetOnceAndSkipsItsRemainder() throws PeerProtocolException {
        byte[] chunk = new byte[700_000];
        assertThat(receiveChunk(1, 1_000_000, chunk)).isNull();
        assertThat(receiveChunk(2, 1_000_000, chunk)).isNull();
        assertThat(refusedLengths).containsExactly(700_000);
        assertThat(receiveChunk(2, 1_000_000, new byte[300_000])).isNull();
        assertThat(receiveChunk(1, 1_000_000, new byte[300_000])).hasSize(1_000_000);
        assertThat(receiveChunk(3, 1_000_000, chunk)).isNull();
        assertThat(refusedLengths).hasSize(1);
        receiver.discardAll();
        assertThat(budget.totalBytes()).isZero();
    }

    @Test
    void failsOnImpossibleLengths() {
        byte[] chunk = new byte[100];
        for (int totalBytes : new int[] {-1, 0, 100, FrameKind.MAX_BODY_BYTES, WireLimits.MAX_MESSAGE_BYTES + 14}) {
            assertThatThrownBy(() -> receiveChunk(1, totalBytes, chunk)).isInstanceOf(PeerProtocolException.class);
        }
        assertThatThrownBy(() -> receiveChunk(1, 70_000, new byte[70_001])).isInstanceOf(PeerProtocolException.class);
        assertThatThrownBy(() -> receiveChunk(2, 70_000, new byte[0])).isInstanceOf(PeerProtocolException.class);
        assertThatThrownBy(() -> {
                    receiveChunk(3, 70_000, chunk);
                    receiveChunk(3, 80_000, chunk);
                })
                .isInstanceOf(PeerProtocolException.class);
        assertThatThrownBy(() -> {
                    for (int stream = 10; stream < 80; stream++) {
                        receiveChunk(stream, 70_000, chunk);
                    }
                })
                .as("too many streams")
                .isInstanceOf(PeerProtocolException.class);
    }
}
