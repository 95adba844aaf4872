package io.gramme.node.cluster.transport.wire;

import io.gramme.node.base.runtime.Timers;
import io.gramme.node.cluster.transport.Datagrams;
import io.gramme.node.cluster.transport.PeerAddress;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.function.Supplier;

/**
 * Delays and drops the traffic between the regions of a cluster on one machine, without the privileges that a real
 * network emulator needs. The node that dials a stream delays both of its directions, and the sender delays a datagram.
 * A cut is silent, like a real one: nothing arrives, and nothing reports an error.
 *
 * <p>Each decorator is confined to the event loop of the timers that it is given.
 */
public final class EmulatedWan {
    private final int localPort;
    private final Supplier<WanLayout> layout;

    /**
     * @param localPort this node's peer port
     * @param layout returns the current layout on any thread
     */
    public EmulatedWan(int localPort, Supplier<WanLayout> layout) {
        this.localPort = localPort;
        this.layout = layout;
    }

    public Network network(Network delegate, Timers timers) {
        return (address, encrypted, onDialed) -> {
            WanLayout current = layout.get();
            if (!current.crossesRegions(localPort, address.port())) {
                delegate.dial(address, encrypted, onDialed);
            } else if (current.isCut(localPort, address.port())) {
                timers.schedule(current.roundTripMillis(), () -> onDialed.onDialed(null));
            } else {
                timers.schedule(
                        current.roundTripMillis(),
                        () -> delegate.dial(
                                address,
                                encrypted,
                                pipe -> onDialed.onDialed(
                                        pipe == null ? null : new DelayedPipe(pipe, address.port(), timers))));
            }
        };
    }

    public Datagrams datagrams(Datagrams delegate, Timers timers) {
        return new Datagrams() {
            @Override
            public void send(PeerAddress to, byte[] packet) {
                WanLayout current = layout.get();
                if (!current.crossesRegions(localPort, to.port())) {
                    delegate.send(to, packet);
                } else if (!current.isCut(localPort, to.port())) {
                    timers.schedule(current.roundTripMillis() / 2, () -> delegate.send(to, packet));
                }
            }

            @Override
            public void onDatagram(Receiver receiver) {
                delegate.onDatagram(receiver);
            }
        };
    }

    private record CopiedBytes(byte[] bytes) implements Pipe.Incoming {
        @Override
        public int length() {
            return bytes.length;
        }

        @Override
        public void copy(int from, int to, byte[] into, int offset) {
            System.arraycopy(bytes, from, into, offset, to - from);
        }
    }

    /** A stream that has lost bytes in a cut cannot continue, so it closes with the first bytes after the cut. */
    private final class DelayedPipe implements Pipe {
        private final Pipe delegate;
        private final int port;
        private final Timers timers;
        private final Deque<Runnable> inFlight = new ArrayDeque<>();
        private boolean hasGap;

        DelayedPipe(Pipe delegate, int port, Timers timers) {
            this.delegate = delegate;
            this.port = port;
            this.timers = timers;
        }

        /** Each timer runs the oldest step, which keeps the order when timers are reordered or the delay changes. */
        private void runDelayed(Runnable step) {
            inFlight.add(step);
            timers.schedule(
                    layout.get().roundTripMillis() / 2, () -> inFlight.remove().run());
        }

        private void transmit(Runnable delivery) {
            if (layout.get().isCut(localPort, port)) {
                hasGap = true;
            } else if (hasGap) {
                delegate.close();
            } else {
                runDelayed(delivery);
            }
        }

        @Override
        public void open(Events events) {
            delegate.open(new Events() {
                @Override
                public void onBytes(Incoming bytes) {
                    byte[] copy = new byte[bytes.length()];
                    bytes.copy(0, copy.length, copy, 0);
                    transmit(() -> events.onBytes(new CopiedBytes(copy)));
                }

                @Override
                public void onBroken(String reason) {
                    runDelayed(() -> events.onBroken(reason));
                }

                @Override
                public void onDrained() {
                    events.onDrained();
                }

                @Override
                public void onClosed() {
                    runDelayed(events::onClosed);
                }
            });
        }

        @Override
        public void write(byte[] bytes, int length) {
            byte[] copy = Arrays.copyOf(bytes, length);
            transmit(() -> delegate.write(copy, length));
        }

        @Override
        public boolean isFull() {
            return delegate.isFull();
        }

        @Override
        public void pause() {
            delegate.pause();
        }

        @Override
        public void resume() {
            delegate.resume();
        }

        @Override
        public void close() {
            runDelayed(delegate::close);
        }

        @Override
        public String remote() {
            return delegate.remote();
        }

        @Override
        public String remoteHost() {
            return delegate.remoteHost();
        }

        @Override
        public byte[] tlsChannelBinding() {
            return delegate.tlsChannelBinding();
        }
    }
}
