package io.gramme.node.cluster.transport.wire;

import io.gramme.node.cluster.transport.HandshakePolicy.Verdict;
import io.gramme.node.cluster.transport.Hello;
import io.gramme.node.cluster.transport.Message;
import io.gramme.node.cluster.transport.wire.FrameReader.PeerProtocolException;
import io.gramme.node.cluster.transport.wire.PeerLog.Problem;
import org.jspecify.annotations.Nullable;

/**
 * One connection to a peer, from handshake to close. A dialed connection carries this node's requests, and an accepted
 * one carries the peer's. Confined to its shard's event loop.
 *
 * <p>The small frames of one event loop turn are batched into a single write, and wait while the pipe is full. A dialer
 * then refuses new requests through {@link #hasCapacity}. An acceptor stops reading until its replies are sent, and
 * closes the connection if they reach twice the limit. Only acceptors stop reading, so two nodes cannot deadlock.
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
    private final FrameReader reader = new FrameReader(FrameKind.MAX_HELLO_BODY_BYTES);
    private final FrameBatch batch = new FrameBatch();
    private final LargeMessages largeMessages;
    private final long startedMillis;
    private State state = State.HELLO;
    private boolean flushScheduled;
    private boolean paused;
    private boolean pinged;
    private long lastReceivedMillis;
    private int inFlight;
    private long lastAdmittedMillis;
    private boolean receivedAny;
    private boolean encryptionMismatch;
    private @Nullable Verdict refusal;

    Connection(ShardTransport shard, Pipe pipe, Owner owner, Handshake handshake, boolean dialed) {
        this.shard = shard;
        this.pipe = pipe;
        this.owner = owner;
        this.handshake = handshake;
        this.dialed = dialed;
        this.largeMessages = new LargeMessages(
                shard.memory(),
                shard.ports().timers(),
                () -> fail(
                        Problem.NOT_READING, "the peer reads too slowly, and its queue holds memory that others need"));
        this.startedMillis = shard.nowMillis();
        this.lastReceivedMillis = startedMillis;
    }

    /** Starts reading and, on a dialed connection, sends the hello. */
    void start() {
        pipe.open(this);
        if (dialed) {
            applyStep(handshake.firstFrame());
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

    /** Whether the peer accepts a message of this encoded length. Logs it if not. Call it on the sender's loop. */
    boolean accepts(Message message, int length, PeerLog log) {
        int limit = shard.config().maxMessageBytes(handshake.version());
        if (length > limit) {
            log.warnTooLarge(remote(), message, limit, handshake.version() < HelloFrame.LARGE_RECORDS_VERSION);
        }
        return length <= limit;
    }

    /** Whether the send buffers have space for a message of this length. */
    boolean hasCapacity(int length) {
        return length + FrameKind.REQUEST_PREFIX_BYTES > FrameKind.MAX_BODY_BYTES
                ? largeMessages.hasCapacity(length + FrameKind.REQUEST_PREFIX_BYTES)
                : batch.length() < shard.config().maxBatchBytes();
    }

    /** Sends a request, one-way if the id is 0. The caller must have checked {@link #hasCapacity}. */
    void sendRequest(long id, int budgetMillis, byte[] message, int length) {
        if (length + FrameKind.REQUEST_PREFIX_BYTES > FrameKind.MAX_BODY_BYTES) {
            byte[] body = new byte[FrameKind.REQUEST_PREFIX_BYTES + length];
            body[0] = FrameKind.REQUEST;
            FrameBatch.writeLong(body, 1, id);
            FrameBatch.writeInt(body, 9, budgetMillis);
            System.arraycopy(message, 0, body, FrameKind.REQUEST_PREFIX_BYTES, length);
            largeMessages.offer(body);
        } else {
            batch.begin(FrameKind.REQUEST, FrameKind.REQUEST_PREFIX_BYTES + length)
                    .putLong(id)
                    .putInt(budgetMillis)
                    .put(message, 0, length)
                    .end();
        }
        scheduleFlush();
    }

    /** Replies to a request, or only counts it as served if the id is 0. Sends nothing after the close. */
    void sendReply(long id, byte[] message, int length) {
        inFlight--;
        if (state != State.OPEN || id == 0) {
            return;
        }
        if (length + FrameKind.REPLY_PREFIX_BYTES <= FrameKind.MAX_BODY_BYTES) {
            sendSmallReply(id, message, length);
        } else if (largeMessages.hasCapacity(length)) {
            byte[] body = new byte[FrameKind.REPLY_PREFIX_BYTES + length];
            body[0] = FrameKind.REPLY;
            FrameBatch.writeLong(body, 1, id);
            System.arraycopy(message, 0, body, FrameKind.REPLY_PREFIX_BYTES, length);
            largeMessages.offer(body);
        } else {
            sendSmallReply(id, shard.overloadedRefusal(), shard.overloadedRefusal().length);
        }
        scheduleFlush();
    }

    private void sendSmallReply(long id, byte[] message, int length) {
        batch.begin(FrameKind.REPLY, FrameKind.REPLY_PREFIX_BYTES + length)
                .putLong(id)
                .put(message, 0, length)
                .end();
        limitBacklog();
    }

    private void limitBacklog() {
        int limit = shard.config().maxBatchBytes();
        if (batch.length() > 2 * limit) {
            fail(Problem.NOT_READING, "the peer is not reading from it");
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
        largeMessages.appendTo(batch);
        if (batch.length() > 0) {
            shard.metrics().written(batch.length());
            pipe.write(batch.bytes(), batch.length());
            batch.clear();
        }
        if (paused) {
            paused = false;
            pipe.resume();
        }
        if (largeMessages.hasOutgoing() && !pipe.isFull()) {
            scheduleFlush();
        }
    }

    @Override
    public void onBroken(String reason) {
        if (state != State.CLOSED) {
            shard.metrics().streamBroken();
            fail(Problem.BROKEN_STREAM, reason);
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
        } catch (PeerProtocolException e) {
            shard.metrics().streamBroken();
            fail(Problem.BROKEN_STREAM, e.getMessage());
        }
    }

    private boolean onFrame(byte[] bytes, int offset, int length) throws PeerProtocolException {
        if (state == State.HELLO) {
            Handshake.Step step = handshake.onFrame(pipe.tlsChannelBinding(), bytes, offset, length);
            Hello foreignHello = handshake.takeForeignHello();
            if (foreignHello != null) {
                String source = remoteHost();
                boolean conflict = handshake.localCluster() != null;
                shard.reportMembershipConflict(listener ->
                        listener.onInboundConnection(source, foreignHello.ring().epoch(), conflict));
            }
            applyStep(step);
        } else if (state == State.OPEN) {
            onMessageFrame(bytes, offset, length);
        }
        return state != State.CLOSED;
    }

    private void onMessageFrame(byte[] bytes, int offset, int length) throws PeerProtocolException {
        switch (bytes[offset]) {
            case FrameKind.CHUNK -> {
                byte[] assembled = largeMessages.onChunk(bytes, offset, length, this::onOverBudget);
                if (assembled != null) {
                    onMessage(assembled, 0, assembled.length);
                }
            }
            case FrameKind.PING -> sendEmpty(FrameKind.PONG);
            case FrameKind.PONG -> {
                // Receiving the frame has already reset the idle timer.
            }
            default -> onMessage(bytes, offset, length);
        }
    }

    private void onMessage(byte[] bytes, int offset, int length) throws PeerProtocolException {
        byte kind = bytes[offset];
        if (kind == FrameKind.REQUEST && !dialed && length > FrameKind.REQUEST_PREFIX_BYTES) {
            long id = FrameBatch.readLong(bytes, offset + 1);
            int budgetMillis = FrameBatch.readInt(bytes, offset + 9);
            inFlight++;
            if (inFlight > 2 * shard.config().maxInFlightPerLink()) {
                refuseAsOverloaded(id);
                return;
            }
            lastAdmittedMillis = lastReceivedMillis;
            Body message = body(bytes, offset, length, FrameKind.REQUEST_PREFIX_BYTES);
            owner.onRequest(this, id, Math.max(0, budgetMillis), message);
        } else if (kind == FrameKind.REPLY && dialed && length > FrameKind.REPLY_PREFIX_BYTES) {
            long id = FrameBatch.readLong(bytes, offset + 1);
            owner.onReply(this, id, body(bytes, offset, length, FrameKind.REPLY_PREFIX_BYTES));
        } else {
            throw new PeerProtocolException("unexpected frame of kind " + kind + " and " + length + " bytes");
        }
    }

    /** A request whose handler has failed never gets a reply, so only a new connection resets the count. */
    private void refuseAsOverloaded(long id) {
        sendReply(id, shard.overloadedRefusal(), shard.overloadedRefusal().length);
        if (lastReceivedMillis - lastAdmittedMillis > shard.config().timeouts().idleMillis()) {
            fail(Problem.IDLE, inFlight + " of its requests have no reply");
        }
    }

    private static Body body(byte[] bytes, int offset, int length, int prefixBytes) {
        return new Body(bytes, offset + prefixBytes, length - prefixBytes);
    }

    /** Refuses a large request that exceeds the reassembly budget. For a dropped reply, the request times out. */
    private void onOverBudget(byte[] bytes, int offset, int length) {
        if (!dialed && length >= FrameKind.REQUEST_PREFIX_BYTES && bytes[offset] == FrameKind.REQUEST) {
            inFlight++;
            byte[] refusal = shard.overloadedRefusal();
            sendReply(FrameBatch.readLong(bytes, offset + 1), refusal, refusal.length);
        }
    }

    // Handshake, keep-alive and close

    private void applyStep(Handshake.Step step) {
        if (step instanceof Handshake.Step.Send send) {
            batch.begin(send.kind(), 1 + send.body().length)
                    .put(send.body(), 0, send.body().length)
                    .end();
            scheduleFlush();
            if (send.opensConnection()) {
                open();
            }
        } else if (step instanceof Handshake.Step.Open) {
            open();
        } else if (step instanceof Handshake.Step.CheckPolicy policyCheck) {
            shard.checkPolicy(policyCheck.peer(), this::onVerdict);
        } else if (step instanceof Handshake.Step.Fail failure) {
            refuse(failure);
        }
    }

    private void onVerdict(Verdict verdict) {
        if (state == State.HELLO) {
            applyStep(handshake.onVerdict(verdict));
        }
    }

    private void open() {
        state = State.OPEN;
        reader.setMaxBodyBytes(FrameKind.MAX_BODY_BYTES);
        shard.metrics().connectionOpened();
        if (shard.encrypts() && pipe.tlsChannelBinding().length == 0) {
            shard.log().warn(Problem.PLAIN, remote(), "not encrypted: the peer's release does not support TLS");
        }
        owner.onOpen(this);
    }

    private void refuse(Handshake.Step.Fail failure) {
        Verdict verdict = failure.verdict();
        shard.metrics().handshakeRefused(verdict.text());
        encryptionMismatch = verdict == Verdict.NOT_ENCRYPTED;
        refusal = verdict;
        if (verdict == Verdict.REMOVED && handshake.wasRefusedByAuthenticatedPeer()) {
            Hello remover = handshake.peer();
            shard.reportMembershipConflict(listener -> listener.onRemovedBy(
                    remover.process().node(), remover.ring().epoch()));
        }
        if (!encryptionMismatch || !dialed) {
            String prefix = failure.notifyPeer() ? "refused: " : "the peer refused the connection: ";
            String reason = verdict == Verdict.WRONG_VERSION ? shard.upgradeAdvice() : verdict.description();
            shard.log().warn(Problem.HELLO_REFUSED, remote(), prefix + verdict.text() + ", " + reason);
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
        TransportConfig.Timeouts timeouts = shard.config().timeouts();
        long idleMillis = nowMillis - lastReceivedMillis;
        if (state == State.HELLO && nowMillis - startedMillis > timeouts.handshakeMillis()) {
            fail(Problem.IDLE, "handshake timed out");
        } else if (state == State.OPEN && idleMillis > timeouts.idleMillis()) {
            fail(Problem.IDLE, "nothing received for " + idleMillis + " ms");
        } else if (state == State.OPEN && idleMillis > timeouts.pingAfterMillis() && !pinged) {
            pinged = true;
            sendEmpty(FrameKind.PING);
        }
        if (state == State.OPEN && handshake.version() < shard.oldestVersion()) {
            fail(Problem.HELLO_REFUSED, shard.upgradeAdvice());
        }
    }

    private void fail(Problem problem, @Nullable String detail) {
        shard.log().warn(problem, remote(), "connection closed: " + detail);
        close();
    }

    void close() {
        if (state != State.CLOSED) {
            markClosed();
            pipe.close();
        }
    }

    @Override
    public void onClosed() {
        if (state != State.CLOSED) {
            encryptionMismatch = !receivedAny && pipe.tlsChannelBinding().length == 0;
            markClosed();
        }
    }

    /**
     * Whether the peer closed the connection over an encryption mismatch. Either it refused explicitly, or it closed
     * silently before the TLS handshake completed, as a release without TLS does.
     */
    boolean hadEncryptionMismatch() {
        return encryptionMismatch;
    }

    /** The reason why either side refused the handshake, if one did. */
    @Nullable
    Verdict refusal() {
        return refusal;
    }

    private void markClosed() {
        boolean wasOpen = state == State.OPEN;
        state = State.CLOSED;
        largeMessages.discardAll();
        batch.clear();
        if (wasOpen) {
            shard.metrics().connectionClosed();
        }
        owner.onClosed(this);
    }
}
