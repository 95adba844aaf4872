package io.gramme.node.cluster.transport.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.cluster.transport.Failure;
import io.gramme.node.cluster.transport.PeerOutcome;
import io.gramme.node.cluster.transport.ReplicaMessage.ReplicaWrite;
import io.gramme.node.cluster.transport.ReplicaMessage.WriteKind;
import io.gramme.node.cluster.transport.ReplicaSetVersion;
import io.gramme.node.cluster.transport.Reply;
import io.gramme.node.cluster.transport.wire.SimPeers.Peer;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.ring.Epoch;
import io.gramme.ring.Key;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class OlderPeerSimTest {
    private final SimPeers peers = new SimPeers();

    /** An older release would close the connection, and fail every other request on it. */
    @Test
    void refusesARecordThatIsTooLargeForTheProtocolOfThePeer() {
        Peer sender = peers.start(1);
        List<ReplicaWrite> received = new ArrayList<>();
        peers.startFirstRelease(2).transport.shard(0).handle(ReplicaWrite.class, (write, reply) -> received.add(write));
        ReplicaWrite large = new ReplicaWrite(
                0,
                ReplicaSetVersion.exactly(Epoch.FIRST),
                WriteKind.ANTI_ENTROPY,
                new int[0],
                0,
                false,
                Key.of("b", "k"),
                ValueBytes.of(new byte[20 << 20]));
        List<PeerOutcome> outcomes = new ArrayList<>();

        sender.executor.execute(() -> sender.transport.shard(0).request(SimPeers.id(2), large, 2_000, outcomes::add));
        List<PeerOutcome> later = sender.requestClock(2);
        peers.run(2_000);

        assertThat(outcomes).containsExactly(new Failure.Refused(ShardTransport.TOO_LARGE));
        assertThat(received).isEmpty();
        assertThat(later).singleElement().isInstanceOf(Reply.class);
    }
}
