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

/** What one process has of the network, as {@code transport.vertx} has it of the operating system. */
public final class SimSockets {
    private static final TransportConfig.Times TIMES = TransportConfig.DEFAULTS.times();

    private static final byte[] PLAIN = {};

    private final SimNetwork network;
    private final PeerAddress address;
    private final List<SimExecutor> loops;
    private final Set<SimPipe> pipes = new LinkedHashSet<>();
    private @Nullable Acceptor acceptor;
    private Datagrams.@Nullable Receiver receiver;
    private final byte[] certificate;
    private int accepted;
    private boolean vanished;
    private boolean plainOnly;

    /** @param process tells it from all others on this network, its certificate too */
    SimSockets(SimNetwork network, PeerAddress address, List<SimExecutor> loops, int process) {
        this.network = network;
        this.address = address;
        this.loops = List.copyOf(loops);
        this.certificate = ByteBuffer.allocate(32).putInt(process).array();
    }

    /** Takes streams that peers opened. */
    @FunctionalInterface
    public interface Acceptor {
        /** @param loop the number of the one that the stream belongs to, on which this is called */
        void accept(int loop, Pipe pipe);
    }

    PeerAddress address() {
        return address;
    }

    String machine() {
        return SimNetwork.machine(address);
    }

    /** Takes streams and datagrams from now on. */
    public void listen(Acceptor newAcceptor) {
        acceptor = newAcceptor;
        network.listen(this);
    }

    /** Closes streams that begin with TLS, as a process does that takes them for broken ones. */
    public void plainOnly() {
        plainOnly = true;
    }

    /** Streams that were ever opened to this process. */
    public int accepted() {
        return accepted;
    }

    /** Streams of this process that are open now, of one kind. */
    public long open(boolean encrypted) {
        return pipes.stream().filter(pipe -> pipe.isEncrypted() == encrypted).count();
    }

    /** The process is dead and its machine lives, which closes what it had open. */
    public void close() {
        network.close(this);
        List.copyOf(pipes).forEach(SimPipe::abandon);
    }

    /** The machine has lost its power: its peers learn nothing. */
    public void vanish() {
        network.close(this);
        network.cutPower(machine());
        vanished = true;
        List.copyOf(pipes).forEach(SimPipe::vanish);
    }

    /** Whether nothing of this process is sent any more. */
    boolean hasVanished() {
        return vanished;
    }

    void add(SimPipe pipe) {
        pipes.add(pipe);
    }

    void remove(SimPipe pipe) {
        pipes.remove(pipe);
    }

    /** Opens streams that belong to one of the loops. */
    public Network network(int loop) {
        return network(loops.get(loop), TIMES.connect());
    }

    private Network network(SimExecutor loop, int timeoutMillis) {
        return new Network() {
            @Override
            public void dial(PeerAddress to, boolean encrypted, OnDialed onDialed) {
                new Dial(loop, to, encrypted, timeoutMillis, onDialed).send();
            }

            @Override
            public Network wideArea() {
                return network(loop, TIMES.wideAreaConnect());
            }
        };
    }

    /** A dial under way. As in TCP, the acceptor learns of the stream from the third packet, which the first bytes follow. */
    private final class Dial {
        private final SimExecutor loop;
        private final PeerAddress to;
        private final boolean encrypted;
        private final OnDialed onDialed;
        private final Direction there;
        private final SimLoop.Event timeout;
        private boolean over;

        Dial(SimExecutor loop, PeerAddress to, boolean encrypted, int timeoutMillis, OnDialed onDialed) {
            this.loop = loop;
            this.to = to;
            this.encrypted = encrypted;
            this.onDialed = onDialed;
            this.there = new Direction(machine(), SimNetwork.machine(to));
            this.timeout = network.loop().schedule(timeoutMillis * 1_000_000L, machine(), () -> answer(null));
        }

        void send() {
            if (!network.loses(there, 0)) {
                network.loop().schedule(network.wireNanos(there), there.to(), this::arrive);
            }
        }

        private void arrive() {
            if (network.hasPower(there.to()) && !network.loses(there.back(), 0)) {
                SimSockets peer = network.listening(to);
                network.loop().schedule(network.wireNanos(there.back()), machine(), () -> back(peer));
            }
        }

        private void back(@Nullable SimSockets peer) {
            if (!over && !vanished) {
                timeout.cancel();
                answer(peer == null ? null : connect(peer));
            }
        }

        private SimPipe connect(SimSockets peer) {
            int theirs = peer.accepted++ % peer.loops.size();
            byte[] binding = encrypted ? peer.certificate : PLAIN;
            SimPipe mine = new SimPipe(network, SimSockets.this, loop, to, binding);
            SimPipe other = new SimPipe(network, peer, peer.loops.get(theirs), address, binding);
            mine.connect(other, theirs);
            return mine;
        }

        private void answer(@Nullable SimPipe pipe) {
            over = true;
            loop.execute(() -> onDialed.onDialed(pipe));
        }
    }

    /** A stream that a peer opened is here; the process that it was for may be dead by now. */
    void accept(int loop, SimPipe pipe) {
        Acceptor taking = acceptor;
        boolean understood = !plainOnly || !pipe.isEncrypted();
        if (taking != null && network.listening(address) == this && understood) {
            add(pipe);
            loops.get(loop).execute(() -> taking.accept(loop, pipe));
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
                if (!network.loses(direction, packet.length)) {
                    deliver(direction, to, packet);
                    if (network.draws(network.link(direction).loss().duplicate())) {
                        network.note("duplicate", direction, packet.length);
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
        network.loop().schedule(network.travelNanos(direction), direction.to(), () -> {
            SimSockets peer = network.listening(to);
            Datagrams.Receiver taking = peer == null ? null : peer.receiver;
            if (taking != null) {
                peer.loops.get(0).execute(() -> taking.onDatagram(address, packet));
            }
        });
    }
}
