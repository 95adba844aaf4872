package io.gramme.node.cluster.transport.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.cluster.transport.PeerDirectory;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ConnectionLimitTest {
    private int refusedCount;

    @Test
    void acceptsAConnectionFromEveryShardOfEveryKnownNodeAndBoundsTheRest() {
        SimPeers peers = new SimPeers();
        peers.directory = PeerDirectory.of(
                IntStream.rangeClosed(1, 100).boxed().collect(Collectors.toMap(SimPeers::id, SimPeers::address)));
        SimPeers.Peer peer = peers.start(1);
        peer.executor.execute(() -> {
            for (int i = 0; i < 100 * 16 + WireTransport.SPARE_CONNECTIONS + 1; i++) {
                ((WireTransport) peer.transport).accept(0, new SilentPipe());
            }
        });
        peers.run(100);
        assertThat(refusedCount).isEqualTo(1);
    }

    private final class SilentPipe implements Pipe {
        @Override
        public void open(Events events) {}

        @Override
        public void write(byte[] bytes, int length) {}

        @Override
        public boolean isFull() {
            return false;
        }

        @Override
        public void pause() {}

        @Override
        public void resume() {}

        @Override
        public void close() {
            refusedCount++;
        }

        @Override
        public String remote() {
            return "n2:40000";
        }

        @Override
        public String remoteHost() {
            return "n2";
        }

        @Override
        public byte[] tlsChannelBinding() {
            return new byte[0];
        }
    }
}
