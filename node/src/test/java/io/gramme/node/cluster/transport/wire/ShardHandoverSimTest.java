package io.gramme.node.cluster.transport.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.admission.MemoryBudget;
import io.gramme.node.base.metrics.AdmissionMetrics;
import io.gramme.node.base.metrics.MemoryPool;
import io.gramme.node.base.runtime.sim.SimClock;
import io.gramme.node.cluster.transport.Failure;
import io.gramme.node.cluster.transport.ForwardMessage.Forward;
import io.gramme.node.cluster.transport.ForwardMessage.ForwardReply;
import io.gramme.node.cluster.transport.PeerOutcome;
import io.gramme.node.cluster.transport.Shards;
import io.gramme.node.cluster.transport.Transport.Responder;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Large messages count in the memory budget while they wait for another shard's event loop. */
class ShardHandoverSimTest {
    private static final int BYTES = 100_000;

    private final SimPeers peers = new SimPeers();
    private final MemoryBudget memory = new MemoryBudget(
            new MemoryBudget.Size(8L * 3 * BYTES, 1 << 30, 2), new SimClock(peers.loop), AdmissionMetrics.NONE);
    private final SimPeers.Peer sender = peers.start(1);
    private final SimPeers.Peer receiver = peers.startTwoShards(2, memory);
    private final List<Responder> served = new ArrayList<>();
    private final List<PeerOutcome> outcomes = new ArrayList<>();

    @BeforeEach
    void connect() {
        receiver.transport.shard(1).handle(Forward.class, (request, responder) -> served.add(responder));
        sender.requestClock(2);
        peers.run(500);
    }

    @AfterEach
    void theBudgetReturnsToZero() {
        peers.run(5_000);
        assertThat(memory.totalBytes()).isZero();
    }

    private void sendToSecondShard(int requestBytes) {
        int partition = IntStream.range(0, 256)
                .filter(each -> new Shards(2).of(each) == 1)
                .findFirst()
                .orElseThrow();
        Forward request = new Forward(partition, new byte[requestBytes]);
        sender.executor.execute(() -> sender.transport.shard(0).request(SimPeers.id(2), request, 2_000, outcomes::add));
        peers.run(50);
    }

    @Test
    void requestsForAStalledShardAreRefusedOnceTheyFillTheirPool() {
        receiver.executors.get(1).pause();
        for (int i = 0; i < 10; i++) {
            sendToSecondShard(BYTES);
        }

        assertThat(outcomes).hasSize(7).allMatch(Failure.class::isInstance);
        receiver.executors.get(1).resume();
        peers.run(50);
        assertThat(served).hasSize(3);
    }

    @Test
    void aReplyCountsUntilItsConnectionsShardHasSentIt() {
        sendToSecondShard(1);
        receiver.executor.pause();
        receiver.executors.get(1).execute(() -> served.get(0).reply(new ForwardReply(new byte[BYTES])));
        peers.run(50);

        assertThat(memory.usedBytes(MemoryPool.PEER_OUTPUT)).isGreaterThan(BYTES);
        receiver.executor.resume();
        peers.run(50);
        assertThat(outcomes).singleElement().isInstanceOf(ForwardReply.class);
    }
}
