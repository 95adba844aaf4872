package io.gramme.node.cluster.transport.sim;

import io.gramme.node.base.runtime.sim.SimExecutor;
import io.gramme.node.base.runtime.sim.SimLoop;
import io.gramme.node.cluster.transport.Datagrams;
import io.gramme.node.cluster.transport.PeerAddress;
import io.gramme.node.cluster.transport.WireLimits;
import io.gramme.node.cluster.transport.sim.SimNetwork.Direction;
import io.gramme.node.cluster.transport.wire.Network;
import io.gramme.node.cluster.transport.wire.Network.OnDialed;
import io.gramme.node.cluster.transport.wire.Pipe;
import io.gramme.node.cluster.transport.wire.TransportConfig;
import java.nio.ByteBuffer;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The sockets of one simulated process, the counterpart of {@code transport.vertx}. */
public final class SimSockets {
    private static final TransportConfig.Timeouts TIMEOUTS = TransportConfig.DEFAULTS.timeouts();

    private static final byte[] PLAIN = {};

    private final SimNetwork network;
    private final PeerAddress address;
    private final List<SimExecutor> loops;
    private final Set<SimPipe> pipes = new LinkedHashSet<>();
    private @Nullable Acceptor acceptor;
    private Datagrams.@Nullable Receiver receiver;
    private final byte[] certificate;
    private int acceptedCount;
    private boolean powerLost;
    private boolean plaintextOnly;

    /** @param process identifies the process and its certificate on this network */
    SimSockets(SimNetwork network, PeerAddress address, List<SimExecutor> loops, int process) {
        this.network = network;
        this.address = address;
        this.loops = List.copyOf(loops);
        this.certificate = ByteBuffer.allocate(32).putInt(process).array();
    }

    /** Accepts streams that peers open. */
    @FunctionalInterface
    public interface Acceptor {
        /** @param loop the index of the loop that owns the stream, on which this method is called */
        void accept(int loop, Pipe pipe);
    }

    PeerAddress address() {
        return address;
    }

    String machine() {
        return SimNetwork.machine(address);
    }

    /** Starts to accept streams and datagrams. */
    public void listen(Acceptor newAcceptor) {
        acceptor = newAcceptor;
        network.listen(this);
    }

    /** Closes streams that begin with TLS, like a process that treats them as malformed. */
    public void acceptPlaintextOnly() {
        plaintextOnly = true;
    }

    /** Streams that were ever opened to this process. */
    public int acceptedCount() {
        return acceptedCount;
    }

    /** Streams of this process that are open now, of one kind. */
    public long open(boolean encrypted) {
        return pipes.stream().filter(pipe -> pipe.isEncrypted() == encrypted).count();
    }

    /** The process has died, and its machine closes the open streams. */
    public void close() {
        network.close(this);
        List.copyOf(pipes).forEach(SimPipe::abandon);
    }

    /** The machine has lost its power: its peers are not notified. */
    public void losePower() {
        network.close(this);
        network.cutPower(machine());
        powerLost = true;
        List.copyOf(pipes).forEach(SimPipe::vanish);
    }

    /** Whether this process no longer sends anything. */
    boolean hasLostPower() {
        return powerLost;
    }

    void add(SimPipe pipe) {
        pipes.add(pipe);
    }

    void remove(SimPipe pipe) {
        pipes.remove(pipe);
    }

    /** Opens streams that belong to one of the loops. */
    public Network network(int loop) {
        return network(loops.get(loop), TIMEOUTS.connectMillis());
    }

    private Network network(SimExecutor loop, int timeoutMillis) {
        return new Network() {
            @Override
            public void dial(PeerAddress to, boolean encrypted, OnDialed onDialed) {
                new Dial(loop, to, encrypted, timeoutMillis, onDialed).send();
            }

            @Override
            public Network wideArea() {
                return network(loop, TIMEOUTS.wideAreaConnectMillis());
            }
        };
    }

    /**
     * A dial in flight. As in TCP, the acceptor receives the stream with the third packet, which the first bytes
     * follow.
     */
    private final class Dial {
        private final SimExecutor loop;
        private final PeerAddress to;
        private final boolean encrypted;
        private final OnDialed onDialed;
        private final Direction outbound;
        private final SimLoop.Event timeout;
        private boolean completed;

        Dial(SimExecutor loop, PeerAddress to, boolean encrypted, int timeoutMillis, OnDialed onDialed) {
            this.loop = loop;
            this.to = to;
            this.encrypted = encrypted;
            this.onDialed = onDialed;
            this.outbound = new Direction(machine(), SimNetwork.machine(to));
            this.timeout = network.loop().schedule(timeoutMillis * 1_000_000L, machine(), () -> complete(null));
        }

        void send() {
            if (!network.dropsPacket(outbound, 0)) {
                network.loop().schedule(network.wireNanos(outbound), outbound.to(), this::onSyn);
            }
        }

        private void onSyn() {
            if (network.hasPower(outbound.to()) && !network.dropsPacket(outbound.reverse(), 0)) {
                SimSockets peer = network.listenerAt(to);
                network.loop().schedule(network.wireNanos(outbound.reverse()), machine(), () -> onSynAck(peer));
            }
        }

        private void onSynAck(@Nullable SimSockets peer) {
            if (!completed && !powerLost) {
                timeout.cancel();
                complete(peer == null ? null : connect(peer));
            }
        }

        private SimPipe connect(SimSockets peer) {
            int remoteLoopIndex = peer.acceptedCount++ % peer.loops.size();
            byte[] binding = encrypted ? peer.certificate : PLAIN;
            SimPipe local = new SimPipe(network, SimSockets.this, loop, to, binding);
            SimPipe remote = new SimPipe(network, peer, peer.loops.get(remoteLoopIndex), address, binding);
            local.connect(remote, remoteLoopIndex);
            return local;
        }

        private void complete(@Nullable SimPipe pipe) {
            completed = true;
            loop.execute(() -> onDialed.onDialed(pipe));
        }
    }

    /** Receives a stream that a peer opened. The process that it was meant for may have died since. */
    void accept(int loop, SimPipe pipe) {
        Acceptor currentAcceptor = acceptor;
        boolean supported = !plaintextOnly || !pipe.isEncrypted();
        if (currentAcceptor != null && network.listenerAt(address) == this && supported) {
            add(pipe);
            loops.get(loop).execute(() -> currentAcceptor.accept(loop, pipe));
        } else {
            pipe.refuse();
        }
    }

    public Datagrams datagrams() {
        return new Datagrams() {
            @Override
            public void send(PeerAddress to, byte[] packet) {
                if (packet.length == 0 || packet.length > WireLimits.MAX_DATAGRAM_BYTES) {
                    throw new IllegalArgumentException("datagram of " + packet.length + " bytes");
                }
                Direction direction = new Direction(machine(), SimNetwork.machine(to));
                if (!network.dropsDatagram(direction, packet.length)) {
                    deliver(direction, to, packet);
                    if (network.occurs(network.link(direction).loss().duplicateRate())) {
                        network.trace("duplicate", direction, packet.length);
                        deliver(direction, to, packet.clone());
                    }
                }
            }

            @Override
            public void onDatagram(Receiver newReceiver) {
                receiver = newReceiver;
            }
        };
    }

    private void deliver(Direction direction, PeerAddress to, byte[] packet) {
        network.loop().schedule(network.deliveryNanos(direction), direction.to(), () -> {
            SimSockets peer = network.listenerAt(to);
            Datagrams.Receiver peerReceiver = peer == null ? null : peer.receiver;
            if (peerReceiver != null) {
                peer.loops.get(0).execute(() -> peerReceiver.onDatagram(address, packet));
            }
        });
    }
}
