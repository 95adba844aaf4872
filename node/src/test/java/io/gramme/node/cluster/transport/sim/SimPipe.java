package io.gramme.node.cluster.transport.sim;

import io.gramme.node.base.runtime.sim.SimExecutor;
import io.gramme.node.cluster.transport.PeerAddress;
import io.gramme.node.cluster.transport.sim.SimNetwork.Direction;
import io.gramme.node.cluster.transport.wire.Pipe;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One end of a connection, with its outgoing data. Each write travels separately and arrives in order. A lost write is
 * retransmitted later, and delays all writes behind it. TLS is not performed: an encrypted stream only has a channel
 * binding, and needs no more packets than a plain one.
 */
final class SimPipe implements Pipe {
    /** The number of bytes that the peer may leave unread before the pipe reports that it is full. */
    private static final int WINDOW_BYTES = 512 * 1024;

    private static final long FIRST_RETRY_NANOS = 200_000_000;
    private static final int MAX_RETRIES = 10;
    /** One read in this many ends in the middle of a write. */
    private static final int SPLIT_READ_ODDS = 16;

    private final SimNetwork network;
    private final SimSockets sockets;
    private final SimExecutor loop;
    private final PeerAddress remote;
    private final Direction direction;
    private final byte[] binding;
    private final Deque<Sent> unsent = new ArrayDeque<>();
    private final Deque<byte[]> unread = new ArrayDeque<>();
    private Deque<Sent> inTransit = new ArrayDeque<>();
    private @Nullable SimPipe peer;
    private @Nullable Events events;
    private long lastArrivalNanos;
    private int inFlightBytes;
    private boolean hasReceived;
    private boolean full;
    private boolean paused;
    /** No more writes are accepted, and the close is in flight. */
    private boolean closing;

    private boolean closed;

    /** @param arrival the packet's effect on the other end */
    private record Sent(int length, Runnable arrival) {}

    /** @param binding empty for a plain stream */
    SimPipe(SimNetwork network, SimSockets sockets, SimExecutor loop, PeerAddress remote, byte[] binding) {
        this.network = network;
        this.sockets = sockets;
        this.loop = loop;
        this.remote = remote;
        this.binding = binding;
        this.direction = new Direction(sockets.machine(), SimNetwork.machine(remote));
    }

    /** Makes a connection of the dialer's end and one that the other side still has to accept, on one of its loops. */
    void connect(SimPipe acceptorEnd, int acceptorLoop) {
        peer = acceptorEnd;
        acceptorEnd.peer = this;
        sockets.add(this);
        send(0, () -> acceptorEnd.sockets.accept(acceptorLoop, acceptorEnd));
    }

    private SimPipe peer() {
        return Objects.requireNonNull(peer);
    }

    @Override
    public void open(Events newEvents) {
        events = newEvents;
    }

    @Override
    public String remote() {
        return remote.toString();
    }

    @Override
    public String remoteHost() {
        return remote.host();
    }

    boolean isEncrypted() {
        return binding.length > 0;
    }

    /** As with TLS, the peer's agreement is known only once data arrives from it. */
    @Override
    public byte[] tlsChannelBinding() {
        return hasReceived ? binding : new byte[0];
    }

    // Sending

    @Override
    public void write(byte[] bytes, int length) {
        if (closing || closed) {
            return;
        }
        if (network.occurs(network.link(direction).loss().breakRate())) {
            breakConnection(bytes, length);
            return;
        }
        inFlightBytes += length;
        sendBytes(Arrays.copyOf(bytes, length));
    }

    private void sendBytes(byte[] bytes) {
        send(bytes.length, () -> peer().receive(bytes));
    }

    private void breakConnection(byte[] bytes, int length) {
        int deliveredBytes = network.randomness().nextInt(length + 1);
        network.trace("break", direction, deliveredBytes);
        closing = true;
        sendBytes(Arrays.copyOf(bytes, deliveredBytes));
        send(0, peer()::end);
        network.loop().schedule(network.deliveryNanos(direction), sockets.machine(), this::end);
    }

    private void send(int length, Runnable arrival) {
        unsent.add(new Sent(length, arrival));
        if (unsent.size() == 1) {
            transmit(0);
        }
    }

    private void transmit(int retries) {
        if (sockets.hasLostPower()) {
            unsent.clear();
        } else if (!network.dropsPacket(direction, unsent.element().length)) {
            while (!unsent.isEmpty()) {
                deliver(unsent.remove());
            }
        } else if (retries < MAX_RETRIES) {
            network.loop().schedule(FIRST_RETRY_NANOS << retries, sockets.machine(), () -> transmit(retries + 1));
        } else {
            unsent.clear();
            end();
        }
    }

    private void deliver(Sent sent) {
        long nowNanos = network.loop().nowNanos();
        long transferNanos = network.transferNanos(direction, sent.length);
        if (transferNanos > 0) {
            network.onThrottled(this);
        }
        lastArrivalNanos = Math.max(lastArrivalNanos, nowNanos + network.deliveryNanos(direction)) + transferNanos;
        Deque<Sent> queue = inTransit;
        queue.add(sent);
        network.loop().schedule(lastArrivalNanos - nowNanos, direction.to(), () -> {
            if (!queue.isEmpty()) {
                queue.remove().arrival.run();
            }
        });
    }

    /** Delivers the data in transit at the link's current rate. */
    void reschedule() {
        Deque<Sent> delayed = inTransit;
        inTransit = new ArrayDeque<>();
        lastArrivalNanos = 0;
        while (!delayed.isEmpty()) {
            deliver(delayed.remove());
        }
    }

    @Override
    public boolean isFull() {
        full = inFlightBytes >= WINDOW_BYTES;
        return full;
    }

    private void onRead(int length) {
        inFlightBytes -= length;
        if (full && inFlightBytes <= WINDOW_BYTES / 2) {
            full = false;
            loop.execute(() -> {
                if (!closed && events != null) {
                    events.onDrained();
                }
            });
        }
    }

    // Receiving

    private void receive(byte[] bytes) {
        if (closed) {
            reset();
        } else {
            unread.add(bytes);
            loop.execute(this::read);
        }
    }

    /** Resets the peer that wrote to this closed connection, unless the machine has no power. */
    private void reset() {
        if (network.hasPower(sockets.machine()) && !network.dropsPacket(direction, 0)) {
            network.loop().schedule(network.deliveryNanos(direction), direction.to(), peer()::end);
        }
    }

    private void read() {
        while (!paused && !closed && !unread.isEmpty()) {
            byte[] next = unread.remove();
            peer().onRead(next.length);
            int split = network.randomness().nextInt(SPLIT_READ_ODDS) == 0
                    ? network.randomness().nextInt(next.length + 1)
                    : next.length;
            emitBytes(next, 0, split);
            emitBytes(next, split, next.length);
        }
    }

    private void emitBytes(byte[] bytes, int from, int to) {
        if (from < to && !closed) {
            hasReceived = true;
            Objects.requireNonNull(events).onBytes(new Received(bytes, from, to));
        }
    }

    private record Received(byte[] bytes, int start, int end) implements Incoming {
        @Override
        public int length() {
            return end - start;
        }

        @Override
        public void copy(int from, int to, byte[] into, int offset) {
            System.arraycopy(bytes, start + from, into, offset, to - from);
        }
    }

    @Override
    public void pause() {
        paused = true;
    }

    @Override
    public void resume() {
        paused = false;
        loop.execute(this::read);
    }

    // Closing

    @Override
    public void close() {
        if (!closing && !closed) {
            closing = true;
            send(0, peer()::end);
            end();
        }
    }

    /** The peer or the network ended the connection. This is reported after all data that has arrived. */
    private void end() {
        loop.execute(() -> {
            if (!closed) {
                closed = true;
                sockets.remove(this);
                if (events != null) {
                    events.onClosed();
                }
            }
        });
    }

    /** No process accepts the connection. */
    void refuse() {
        closed = true;
        reset();
    }

    /** The process died; its machine closes the connection. */
    void abandon() {
        closed = true;
        sockets.remove(this);
        send(0, peer()::end);
    }

    /** The machine died. */
    void vanish() {
        closed = true;
        unsent.clear();
    }
}
