package io.gramme.node.cluster.transport.sim;

import io.gramme.node.cluster.transport.PeerAddress;
import io.gramme.node.cluster.transport.wire.Pipe;
import java.io.ByteArrayOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * A man in the middle with its own certificate. It accepts streams that are meant for a node, opens its own to that
 * node, and forwards the data.
 */
public final class SimRelay {
    private int passed;

    /** @param encrypted whether its own streams to the target are encrypted */
    public SimRelay(SimSockets sockets, PeerAddress target, boolean encrypted) {
        sockets.listen((loop, accepted) -> {
            Half half = new Half(accepted);
            sockets.network(loop).dial(target, encrypted, half::join);
        });
    }

    /** The number of times that it forwarded bytes. */
    public int passed() {
        return passed;
    }

    /** Forwards the data of one stream to the other. */
    private final class Half implements Pipe.Events {
        private final Pipe from;
        private final ByteArrayOutputStream early = new ByteArrayOutputStream();
        private @Nullable Pipe to;

        Half(Pipe from) {
            this.from = from;
            from.open(this);
        }

        void join(@Nullable Pipe dialed) {
            if (dialed == null) {
                from.close();
                return;
            }
            new Half(dialed).to = from;
            to = dialed;
            dialed.write(early.toByteArray(), early.size());
        }

        @Override
        public void onBytes(Pipe.Incoming bytes) {
            byte[] copy = new byte[bytes.length()];
            bytes.copy(0, copy.length, copy, 0);
            passed++;
            if (to == null) {
                early.writeBytes(copy);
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
