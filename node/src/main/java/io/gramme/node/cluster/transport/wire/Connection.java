package io.gramme.node.cluster.transport.wire;

import io.gramme.node.cluster.transport.HandshakePolicy.Verdict;
import io.gramme.node.cluster.transport.Hello;
import io.gramme.node.cluster.transport.wire.FrameReader.BrokenStream;
import io.gramme.node.cluster.transport.wire.PeerLog.Trouble;
import io.gramme.ring.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * One connection to a peer, from handshake to close. A dialed connection carries this node's requests, and an accepted
 * one carries the peer's. Confined to its shard's event loop.
 *
 * <p>The small frames of one event loop turn are batched into a single write, and wait while the pipe is full. A dialer
 * then refuses new requests through {@link #hasCapacity}. An acceptor stops reading until its replies are sent, and closes
 * the connection if they reach twice the limit. Only acceptors stop reading, so two nodes cannot deadlock.
 */
final class Connection implements Pipe.Events {
    /** The component that opened or accepted the connection. Called on the connection's event loop. */
    interface Owner {
        void onOpen(Connection connection);

        /** @param id 0 for a one-way message */
        void onRequest(Connection connection, long id, int budgetMillis, Body message);

        void onReply(Connection connection, long id, Body message);

        /** The last event. */
        void onClosed(Connection connection);
    }

    /** A byte range that is valid only during the call that receives it. */
    record Body(byte[] bytes, int offset, int length) {}

    private enum State {
        HELLO,
        OPEN,
        CLOSED
    }

    private final ShardTransport shard;
    private final Pipe pipe;
    private final Owner owner;
    private final boolean dialed;
    private final Handshake handshake;
    private final FrameReader reader = new FrameReader(FrameKind.MAX_HELLO_BODY);
    private final FrameBatch batch = new FrameBatch();
    private final LargeMessages large;
    private final long startedMillis;
    private State state = State.HELLO;
    private boolean flushScheduled;
    private boolean paused;
    private boolean pinged;
    private long lastReceivedMillis;
    private int served;
    private boolean receivedAny;
    private boolean wrongKind;
    private boolean otherCluster;

    Connection(ShardTransport shard, Pipe pipe, Owner owner, Handshake handshake, boolean dialed) {
        this.shard = shard;
        this.pipe = pipe;
        this.owner = owner;
        this.handshake = handshake;
        this.dialed = dialed;
        this.large = new LargeMessages(shard.assemblyBudget(), shard.config().largeBytes());
        this.startedMillis = shard.nowMillis();
        this.lastReceivedMillis = startedMillis;
    }

    /** Starts reading and, on a dialed connection, sends the hello. */
    void start() {
        pipe.open(this);
        if (dialed) {
            follow(handshake.opening());
        }
    }

    ShardTransport shard() {
        return shard;
    }

    /** The peer's authenticated hello and the negotiated parameters. Valid once the connection is open. */
    Handshake handshake() {
        return handshake;
    }

    String remote() {
        return pipe.remote();
    }

    String remoteHost() {
        return pipe.remoteHost();
    }

    // Sending

    /** Whether the send buffers have space for a message of this length. */
    boolean hasCapacity(int length) {
        return length + FrameKind.REQUEST_FIELDS > FrameKind.MAX_BODY
                ? large.hasCapacity(length + FrameKind.REQUEST_FIELDS)
                : batch.length() < shard.config().batchBytes();
    }

    /** Sends a request, one-way if the id is 0. The caller must have checked {@link #hasCapacity}. */
    void sendRequest(long id, int budgetMillis, byte[] message, int length) {
        if (length + FrameKind.REQUEST_FIELDS > FrameKind.MAX_BODY) {
            byte[] body = new byte[FrameKind.REQUEST_FIELDS + length];
            body[0] = FrameKind.REQUEST;
            FrameBatch.writeLong(body, 1, id);
            FrameBatch.writeInt(body, 9, budgetMillis);
            System.arraycopy(message, 0, body, FrameKind.REQUEST_FIELDS, length);
            large.offer(body);
        } else {
            batch.begin(FrameKind.REQUEST, FrameKind.REQUEST_FIELDS + length)
                    .putLong(id)
                    .putInt(budgetMillis)
                    .put(message, 0, length)
                    .end();
        }
        scheduleFlush();
    }

    /** Replies to a request, or only counts it as served if the id is 0. Sends nothing after the close. */
    void sendReply(long id, byte[] message, int length) {
        served--;
        if (state != State.OPEN || id == 0) {
            return;
        }
        if (length + FrameKind.REPLY_FIELDS > FrameKind.MAX_BODY) {
            byte[] body = new byte[FrameKind.REPLY_FIELDS + length];
            body[0] = FrameKind.REPLY;
            FrameBatch.writeLong(body, 1, id);
            System.arraycopy(message, 0, body, FrameKind.REPLY_FIELDS, length);
            if (!large.offer(body)) {
                sendSmallReply(id, shard.overloadedRefusal(), shard.overloadedRefusal().length);
            }
        } else {
            sendSmallReply(id, message, length);
        }
        scheduleFlush();
    }

    private void sendSmallReply(long id, byte[] message, int length) {
        batch.begin(FrameKind.REPLY, FrameKind.REPLY_FIELDS + length)
                .putLong(id)
                .put(message, 0, length)
                .end();
        limitBacklog();
    }

    private void limitBacklog() {
        int limit = shard.config().batchBytes();
        if (batch.length() > 2 * limit) {
            fail(Trouble.NOT_READING, "the peer is not reading from it");
        } else if (batch.length() > limit && !paused && !dialed) {
            paused = true;
            pipe.pause();
        }
    }

    private void sendEmpty(byte kind) {
        batch.begin(kind, 1).end();
        limitBacklog();
        scheduleFlush();
    }

    private void scheduleFlush() {
        if (!flushScheduled) {
            flushScheduled = true;
            shard.ports().executor().execute(this::flush);
        }
    }

    private void flush() {
        flushScheduled = false;
        if (state == State.CLOSED || pipe.isFull()) {
            return;
        }
        large.appendTo(batch);
        if (batch.length() > 0) {
            shard.metrics().written(batch.length());
            pipe.write(batch.bytes(), batch.length());
            batch.clear();
        }
        if (paused) {
            paused = false;
            pipe.resume();
        }
        if (large.hasOutgoing() && !pipe.isFull()) {
            scheduleFlush();
        }
    }

    @Override
    public void onBroken(String reason) {
        if (state != State.CLOSED) {
            shard.metrics().streamBroken();
            fail(Trouble.BROKEN_STREAM, reason);
        }
    }

    @Override
    public void onDrained() {
        if (state != State.CLOSED) {
            scheduleFlush();
        }
    }

    // Receiving

    @Override
    public void onBytes(Pipe.Incoming bytes) {
        if (state == State.CLOSED) {
            return;
        }
        lastReceivedMillis = shard.nowMillis();
        receivedAny = true;
        pinged = false;
        shard.metrics().read(bytes.length());
        try {
            reader.feed(bytes, this::onFrame);
        } catch (BrokenStream broken) {
            shard.metrics().streamBroken();
            fail(Trouble.BROKEN_STREAM, broken.getMessage());
        }
    }

    private boolean onFrame(byte[] bytes, int offset, int length) throws BrokenStream {
        if (state == State.HELLO) {
            Handshake.Step step = handshake.onFrame(pipe.binding(), bytes, offset, length);
            Hello outsider = handshake.takeOutsider();
            if (outsider != null) {
                String source = remoteHost();
                boolean conflict = handshake.localCluster() != null;
                shard.reportOtherCluster(
                        listener -> listener.onCalled(source, outsider.ring().epoch(), conflict));
            }
            follow(step);
        } else if (state == State.OPEN) {
            onMessageFrame(bytes, offset, length);
        }
        return state != State.CLOSED;
    }

    private void onMessageFrame(byte[] bytes, int offset, int length) throws BrokenStream {
        switch (bytes[offset]) {
            case FrameKind.CHUNK -> {
                byte[] whole = large.onChunk(bytes, offset, length, this::onOverBudget);
                if (whole != null) {
                    onMessage(whole, 0, whole.length);
                }
            }
            case FrameKind.PING -> sendEmpty(FrameKind.PONG);
            case FrameKind.PONG -> {
                // Receiving the frame has already reset the idle timer.
            }
            default -> onMessage(bytes, offset, length);
        }
    }

    private void onMessage(byte[] bytes, int offset, int length) throws BrokenStream {
        byte kind = bytes[offset];
        if (kind == FrameKind.REQUEST && !dialed && length > FrameKind.REQUEST_FIELDS) {
            long id = FrameBatch.readLong(bytes, offset + 1);
            int budget = FrameBatch.readInt(bytes, offset + 9);
            served++;
            if (served > 2 * shard.config().linkInFlight()) {
                sendReply(id, shard.overloadedRefusal(), shard.overloadedRefusal().length);
                return;
            }
            Body message = body(bytes, offset, length, FrameKind.REQUEST_FIELDS);
            owner.onRequest(this, id, Math.max(0, budget), message);
        } else if (kind == FrameKind.REPLY && dialed && length > FrameKind.REPLY_FIELDS) {
            long id = FrameBatch.readLong(bytes, offset + 1);
            owner.onReply(this, id, body(bytes, offset, length, FrameKind.REPLY_FIELDS));
        } else {
            throw new BrokenStream("unexpected frame of kind " + kind + " and " + length + " bytes");
        }
    }

    private static Body body(byte[] bytes, int offset, int length, int fields) {
        return new Body(bytes, offset + fields, length - fields);
    }

    /** Refuses a large request that exceeds the reassembly budget. For a dropped reply, the request times out. */
    private void onOverBudget(byte[] bytes, int offset, int length) {
        if (!dialed && length >= FrameKind.REQUEST_FIELDS && bytes[offset] == FrameKind.REQUEST) {
            served++;
            byte[] refusal = shard.overloadedRefusal();
            sendReply(FrameBatch.readLong(bytes, offset + 1), refusal, refusal.length);
        }
    }

    // Handshake, keep-alive and close

    private void follow(Handshake.Step step) {
        if (step instanceof Handshake.Step.Send send) {
            batch.begin(send.kind(), 1 + send.body().length)
                    .put(send.body(), 0, send.body().length)
                    .end();
            scheduleFlush();
            if (send.opens()) {
                open();
            }
        } else if (step instanceof Handshake.Step.Open) {
            open();
        } else if (step instanceof Handshake.Step.Judge judge) {
            shard.evaluate(judge.peer(), this::onVerdict);
        } else if (step instanceof Handshake.Step.Fail failure) {
            refuse(failure);
        }
    }

    private void onVerdict(Verdict verdict) {
        if (state == State.HELLO) {
            follow(handshake.onVerdict(verdict));
        }
    }

    private void open() {
        state = State.OPEN;
        reader.accept(FrameKind.MAX_BODY);
        shard.metrics().connectionOpened();
        if (shard.encrypts() && pipe.binding().length == 0) {
            shard.log().warn(Trouble.PLAIN, remote(), "not encrypted: the peer's release does not support TLS");
        }
        owner.onOpen(this);
    }

    private void refuse(Handshake.Step.Fail failure) {
        Verdict verdict = failure.verdict();
        shard.metrics().helloRefused(verdict.text());
        wrongKind = verdict == Verdict.NOT_ENCRYPTED;
        otherCluster = verdict == Verdict.OTHER_CLUSTER;
        if (verdict == Verdict.REMOVED && handshake.wasRefusedByProvenPeer()) {
            NodeId by = handshake.peer().process().node();
            shard.reportOtherCluster(listener -> listener.onRemovedBy(by));
        }
        if (!wrongKind || !dialed) {
            String prefix = failure.notifyPeer() ? "refused: " : "the peer refused the connection: ";
            String reason = verdict == Verdict.WRONG_VERSION ? shard.tooOld() : verdict.meaning();
            shard.log().warn(Trouble.HELLO_REFUSED, remote(), prefix + verdict.text() + ", " + reason);
        }
        if (failure.notifyPeer() && !dialed) {
            batch.begin(FrameKind.REFUSED, 2)
                    .put(new byte[] {(byte) verdict.code()}, 0, 1)
                    .end();
            pipe.write(batch.bytes(), batch.length());
        }
        close();
    }

    /** Called periodically. Pings an idle connection, and closes one that stays idle for too long. */
    void check(long nowMillis) {
        TransportConfig.Times times = shard.config().times();
        long silence = nowMillis - lastReceivedMillis;
        if (state == State.HELLO && nowMillis - startedMillis > times.handshake()) {
            fail(Trouble.IDLE, "handshake timed out");
        } else if (state == State.OPEN && silence > times.idle()) {
            fail(Trouble.IDLE, "nothing received for " + silence + " ms");
        } else if (state == State.OPEN && silence > times.pingAfter() && !pinged) {
            pinged = true;
            sendEmpty(FrameKind.PING);
        }
        if (state == State.OPEN && handshake.version() < shard.oldestVersion()) {
            fail(Trouble.HELLO_REFUSED, shard.tooOld());
        }
    }

    private void fail(Trouble trouble, @Nullable String detail) {
        shard.log().warn(trouble, remote(), "connection closed: " + detail);
        close();
    }

    void close() {
        if (state != State.CLOSED) {
            end();
            pipe.close();
        }
    }

    @Override
    public void onClosed() {
        if (state != State.CLOSED) {
            wrongKind = !receivedAny && pipe.binding().length == 0;
            end();
        }
    }

    /**
     * Whether the peer closed the connection over an encryption mismatch. Either it refused explicitly, or it closed
     * silently before the TLS handshake completed, as a release without TLS does.
     */
    boolean wasWrongKind() {
        return wrongKind;
    }

    /** Whether the handshake failed because the peer belongs to another cluster. */
    boolean isOtherCluster() {
        return otherCluster;
    }

    private void end() {
        boolean wasOpen = state == State.OPEN;
        state = State.CLOSED;
        large.drop();
        batch.clear();
        if (wasOpen) {
            shard.metrics().connectionClosed();
        }
        owner.onClosed(this);
    }
}
