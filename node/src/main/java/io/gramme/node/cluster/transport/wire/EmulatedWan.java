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

    public Network network(Network real, Timers timers) {
        return (address, encrypted, onDialed) -> {
            WanLayout now = layout.get();
            if (!now.crosses(localPort, address.port())) {
                real.dial(address, encrypted, onDialed);
            } else if (now.isCut(localPort, address.port())) {
                timers.schedule(now.roundTripMillis(), () -> onDialed.onDialed(null));
            } else {
                timers.schedule(
                        now.roundTripMillis(),
                        () -> real.dial(
                                address,
                                encrypted,
                                pipe -> onDialed.onDialed(
                                        pipe == null ? null : new DelayedPipe(pipe, address.port(), timers))));
            }
        };
    }

    public Datagrams datagrams(Datagrams real, Timers timers) {
        return new Datagrams() {
            @Override
            public void send(PeerAddress to, byte[] packet) {
                WanLayout now = layout.get();
                if (!now.crosses(localPort, to.port())) {
                    real.send(to, packet);
                } else if (!now.isCut(localPort, to.port())) {
                    timers.schedule(now.roundTripMillis() / 2, () -> real.send(to, packet));
                }
            }

            @Override
            public void onDatagram(Receiver receiver) {
                real.onDatagram(receiver);
            }
        };
    }

    private record Copied(byte[] bytes) implements Pipe.Incoming {
        @Override
        public int length() {
            return bytes.length;
        }

        @Override
        public void copy(int from, int to, byte[] into, int at) {
            System.arraycopy(bytes, from, into, at, to - from);
        }
    }

    /** A stream that has lost bytes in a cut cannot continue, so it closes with the first bytes after the cut. */
    private final class DelayedPipe implements Pipe {
        private final Pipe real;
        private final int port;
        private final Timers timers;
        private final Deque<Runnable> inFlight = new ArrayDeque<>();
        private boolean hasGap;

        DelayedPipe(Pipe real, int port, Timers timers) {
            this.real = real;
            this.port = port;
            this.timers = timers;
        }

        /** Each timer runs the oldest step, which keeps the order when timers are reordered or the delay changes. */
        private void later(Runnable step) {
            inFlight.add(step);
            timers.schedule(
                    layout.get().roundTripMillis() / 2, () -> inFlight.remove().run());
        }

        private void carry(Runnable bytes) {
            if (layout.get().isCut(localPort, port)) {
                hasGap = true;
            } else if (hasGap) {
                real.close();
            } else {
                later(bytes);
            }
        }

        @Override
        public void open(Events events) {
            real.open(new Events() {
                @Override
                public void onBytes(Incoming bytes) {
                    byte[] copy = new byte[bytes.length()];
                    bytes.copy(0, copy.length, copy, 0);
                    carry(() -> events.onBytes(new Copied(copy)));
                }

                @Override
                public void onBroken(String reason) {
                    later(() -> events.onBroken(reason));
                }

                @Override
                public void onDrained() {
                    events.onDrained();
                }

                @Override
                public void onClosed() {
                    later(events::onClosed);
                }
            });
        }

        @Override
        public void write(byte[] bytes, int length) {
            byte[] copy = Arrays.copyOf(bytes, length);
            carry(() -> real.write(copy, length));
        }

        @Override
        public boolean isFull() {
            return real.isFull();
        }

        @Override
        public void pause() {
            real.pause();
        }

        @Override
        public void resume() {
            real.resume();
        }

        @Override
        public void close() {
            later(real::close);
        }

        @Override
        public String remote() {
            return real.remote();
        }

        @Override
        public String remoteHost() {
            return real.remoteHost();
        }

        @Override
        public byte[] binding() {
            return real.binding();
        }
    }
}
