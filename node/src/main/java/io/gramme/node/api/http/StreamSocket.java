package io.gramme.node.api.http;

import io.gramme.common.stream.Frame;
import io.gramme.node.api.http.exchange.ClientSockets;
import io.gramme.node.api.http.exchange.ConnectionInput;
import io.gramme.node.api.http.exchange.Headers;
import io.gramme.node.api.http.stream.StreamPort;
import io.gramme.node.api.http.stream.StreamSession;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.socket.DuplexChannel;
import io.netty.util.ReferenceCountUtil;
import io.vertx.core.internal.ContextInternal;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Adapts a Netty channel to a client stream. It precedes the Vert.x handler, which sees only the end of the stream. The
 * server therefore still counts the connection and closes it on shutdown. Confined to the connection's event loop.
 */
final class StreamSocket extends ChannelInboundHandlerAdapter implements StreamPort {
    /** The size of one read. */
    static final int CHUNK_BYTES = 1 << 16;

    private static final long LINGER_MILLIS = 1_000;

    private final ChannelHandlerContext serverContext;
    private final Channel channel;
    private final ConnectionInput input;
    private final ContextInternal loop;
    private final byte[] readBuffer;
    private @Nullable StreamSession session;

    /**
     * @param serverContext the context of the connection's Vert.x handler
     * @param readBuffer a read buffer shared by all connections of the event loop
     */
    StreamSocket(ChannelHandlerContext serverContext, ContextInternal loop, byte[] readBuffer) {
        this.serverContext = serverContext;
        this.channel = serverContext.channel();
        this.input = ConnectionInput.of(channel);
        this.loop = loop;
        this.readBuffer = readBuffer;
    }

    /** Sends 101 Switching Protocols and starts the session. Bytes already received are processed immediately. */
    void upgrade(String requestId, Function<StreamPort, StreamSession> sessionFactory) {
        ChannelPipeline pipeline = channel.pipeline();
        pipeline.remove("httpEncoder");
        ProtocolGuard.uninstall(pipeline);
        HeadMemory.uninstall(pipeline);
        pipeline.addBefore(serverContext.name(), "stream", this);
        byte[] response = ("HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: " + Frame.PROTOCOL
                        + "\r\n" + Headers.API + ": " + Headers.API_LEVEL + "\r\n" + Headers.REQUEST_ID + ": "
                        + requestId + "\r\n\r\n")
                .getBytes(StandardCharsets.ISO_8859_1);
        serverContext.writeAndFlush(Unpooled.wrappedBuffer(response), serverContext.voidPromise());
        input.setInRequest(false);
        input.onEnd(this::close);
        session = sessionFactory.apply(this);
        // Removing the decoder forwards any bytes that it read past the request.
        pipeline.remove("httpDecoder");
    }

    /** Notifies the session that the server is shutting down. */
    void onServerShutdown() {
        dispatch(StreamSession::drain);
    }

    private void dispatch(Consumer<StreamSession> event) {
        StreamSession current = session;
        if (current != null) {
            loop.dispatch(current, event::accept);
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        try {
            if (message instanceof ByteBuf bytes) {
                dispatch(target -> read(bytes, target));
            }
        } finally {
            ReferenceCountUtil.release(message);
        }
    }

    private void read(ByteBuf bytes, StreamSession target) {
        while (bytes.isReadable()) {
            int length = Math.min(bytes.readableBytes(), readBuffer.length);
            bytes.readBytes(readBuffer, 0, length);
            target.onBytes(readBuffer, length);
        }
        input.setInRequest(target.isInFrame());
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        dispatch(StreamSession::onClosed);
        context.fireChannelInactive();
    }

    @Override
    public void write(byte[] part, Consumer<Boolean> onEnd) {
        serverContext.writeAndFlush(Unpooled.wrappedBuffer(part)).addListener(write -> {
            if (!write.isSuccess()) {
                input.checkMemory(write.cause());
            }
            loop.dispatch(write.isSuccess(), onEnd::accept);
        });
    }

    @Override
    public long idleMillis() {
        return ClientSockets.idleMillis(channel);
    }

    @Override
    public void onChangeWithoutStartTime() {
        input.expectBacklog();
    }

    @Override
    public long waitedMillis() {
        return input.waitedMillis();
    }

    @Override
    public void setReading(boolean on) {
        input.setPaused(!on, () -> Objects.requireNonNull(session).onNoRoom());
    }

    @Override
    public void end() {
        setReading(true);
        if (channel instanceof DuplexChannel duplex && channel.isActive()) {
            // A full close while the client is sending would cause a reset and lose the last response.
            ProtocolGuard.halfClose(serverContext, duplex);
            channel.eventLoop().schedule(this::close, LINGER_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    @Override
    public void close() {
        ClientSockets.close(channel);
    }
}
