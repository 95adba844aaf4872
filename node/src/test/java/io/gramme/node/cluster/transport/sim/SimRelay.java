package io.gramme.node.cluster.transport.sim;

import io.gramme.node.cluster.transport.PeerAddress;
import io.gramme.node.cluster.transport.wire.Pipe;
import java.io.ByteArrayOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * Somebody in between, who takes streams that are meant for a node, opens others to that node, and passes on what comes. It
 * has a certificate of its own.
 */
public final class SimRelay {
    private int passed;

    /** @param encrypted whether its own streams to the target are */
    public SimRelay(SimSockets sockets, PeerAddress target, boolean encrypted) {
        sockets.listen((loop, accepted) -> {
            Half half = new Half(accepted);
            sockets.network(loop).dial(target, encrypted, half::join);
        });
    }

    /** How often it passed bytes on. */
    public int passed() {
        return passed;
    }

    /** What comes out of one stream goes into the other. */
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
