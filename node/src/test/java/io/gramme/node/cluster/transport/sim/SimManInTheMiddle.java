package io.gramme.node.cluster.transport.sim;

import io.gramme.node.cluster.transport.PeerAddress;
import io.gramme.node.cluster.transport.wire.Pipe;
import java.io.ByteArrayOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * A man in the middle with its own certificate. It accepts streams that are meant for a node, opens its own to that
 * node, and forwards the data.
 */
public final class SimManInTheMiddle {
    private int forwardCount;

    /** @param encrypted whether its own streams to the target are encrypted */
    public SimManInTheMiddle(SimSockets sockets, PeerAddress target, boolean encrypted) {
        sockets.listen((loop, accepted) -> {
            Forwarder inbound = new Forwarder(accepted);
            sockets.network(loop).dial(target, encrypted, inbound::connect);
        });
    }

    /** The number of times that it forwarded bytes. */
    public int forwardCount() {
        return forwardCount;
    }

    /** Forwards the data of one stream to the other. */
    private final class Forwarder implements Pipe.Events {
        private final Pipe from;
        private final ByteArrayOutputStream buffered = new ByteArrayOutputStream();
        private @Nullable Pipe to;

        Forwarder(Pipe from) {
            this.from = from;
            from.open(this);
        }

        void connect(@Nullable Pipe dialed) {
            if (dialed == null) {
                from.close();
                return;
            }
            new Forwarder(dialed).to = from;
            to = dialed;
            dialed.write(buffered.toByteArray(), buffered.size());
        }

        @Override
        public void onBytes(Pipe.Incoming bytes) {
            byte[] copy = new byte[bytes.length()];
            bytes.copy(0, copy.length, copy, 0);
            forwardCount++;
            if (to == null) {
                buffered.writeBytes(copy);
            } else {
                to.write(copy, copy.length);
            }
        }

        @Override
        public void onBroken(String reason) {
            throw new AssertionError(reason);
        }

        @Override
        public void onDrained() {
            // It never waits.
        }

        @Override
        public void onClosed() {
            if (to != null) {
                to.close();
            }
        }
    }
}
