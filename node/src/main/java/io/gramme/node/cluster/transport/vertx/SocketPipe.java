package io.gramme.node.cluster.transport.vertx;

import io.gramme.node.cluster.transport.wire.Pipe;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import io.vertx.core.internal.net.NetSocketInternal;
import io.vertx.core.net.NetSocket;
import io.vertx.core.net.SocketAddress;

/**
 * A {@link Pipe} over a TCP connection. It uses Netty's pooled buffers, which Vert.x would copy to and from the heap.
 */
final class SocketPipe implements Pipe {
    /** The pipe reports that it is full once this many bytes are queued in the socket. */
    private static final int WRITE_QUEUE_BYTES = 512 * 1024;

    private final NetSocketInternal socket;
    private final PeerTls.Binding bindingSource;
    private byte[] binding = {};

    SocketPipe(NetSocket socket, PeerTls.Binding bindingSource) {
        this.socket = (NetSocketInternal) socket;
        this.bindingSource = bindingSource;
        socket.setWriteQueueMaxSize(WRITE_QUEUE_BYTES);
        // The close event that follows a reset reports it.
        socket.exceptionHandler(failure -> {});
    }

    @Override
    public void open(Events events) {
        socket.closeHandler(ignored -> events.onClosed());
        socket.drainHandler(ignored -> events.onDrained());
        socket.messageHandler(message -> {
            try {
                events.onBytes(new Received((ByteBuf) message));
            } finally {
                ReferenceCountUtil.release(message);
            }
        });
        socket.exceptionHandler(failure -> {
            if (failure instanceof DecoderException tlsFailure) {
                events.onBroken("TLS failed: " + tlsFailure.getCause());
            }
        });
    }

    @Override
    public void write(byte[] bytes, int length) {
        ByteBuf buffer = socket.channelHandlerContext().alloc().directBuffer(length);
        socket.writeMessage(buffer.writeBytes(bytes, 0, length));
    }

    @Override
    public boolean isFull() {
        return socket.writeQueueFull();
    }

    @Override
    public void pause() {
        socket.pause();
    }

    @Override
    public void resume() {
        socket.resume();
    }

    @Override
    public void close() {
        ChannelPipeline pipeline = socket.channelHandlerContext().pipeline();
        SslHandler tls = pipeline.get(SslHandler.class);
        if (tls == null || tls.handshakeFuture().isDone()) {
            socket.close();
        } else {
            // A normal close would wait for queued writes, and therefore for the TLS handshake.
            pipeline.firstContext().close();
        }
    }

    @Override
    public String remote() {
        return String.valueOf(socket.remoteAddress());
    }

    @Override
    public String remoteHost() {
        SocketAddress remote = socket.remoteAddress();
        return remote == null ? "" : remote.hostAddress();
    }

    @Override
    public byte[] tlsChannelBinding() {
        if (binding.length == 0) {
            binding = bindingSource.get();
        }
        return binding;
    }

    private record Received(ByteBuf buffer) implements Incoming {
        @Override
        public int length() {
            return buffer.readableBytes();
        }

        @Override
        public void copy(int from, int to, byte[] into, int at) {
            buffer.getBytes(buffer.readerIndex() + from, into, at, to - from);
        }
    }
}
