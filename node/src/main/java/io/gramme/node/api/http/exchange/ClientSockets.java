package io.gramme.node.api.http.exchange;

import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.epoll.AbstractEpollStreamChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.epoll.Native;
import io.netty.channel.socket.SocketChannelConfig;
import java.lang.reflect.Method;

/** Implements the parts of {@link Output.Socket} that HTTP and client streams share. */
public final class ClientSockets {
    private ClientSockets() {}

    /** Only the native transport can tell. */
    public static long idleMillis(Channel channel) {
        try {
            return channel instanceof EpollSocketChannel socket
                    ? socket.tcpInfo().lastDataSent()
                    : Long.MAX_VALUE;
        } catch (ChannelException closed) {
            return Long.MAX_VALUE;
        }
    }

    /** Linux enlarges a socket's buffer for a fast connection. */
    static int receiveBufferBytes(Channel channel) {
        try {
            // Java's own sockets report half of what Linux allocates. With epoll, this is an overestimate.
            return channel.config() instanceof SocketChannelConfig socket ? 2 * socket.getReceiveBufferSize() : 0;
        } catch (ChannelException closed) {
            return 0;
        }
    }

    /**
     * Lets responses be written after the client has closed its side. Netty 4.2 removes a socket from epoll when no event
     * is of interest, and then fails to wait for it to become writable. An interest in errors prevents the removal.
     */
    static void keepWritable(Channel channel) {
        if (channel instanceof EpollSocketChannel) {
            try {
                Method setFlag =
                        AbstractEpollStreamChannel.class.getSuperclass().getDeclaredMethod("setFlag", int.class);
                setFlag.setAccessible(true);
                setFlag.invoke(channel, Native.EPOLLERR);
            } catch (ReflectiveOperationException e) {
                // The socket is closed already, or cannot be relied on.
                close(channel);
            }
        }
    }

    /** Closes from the head of the pipeline, because an orderly close would wait for the client to read. */
    public static void close(Channel channel) {
        ChannelHandlerContext first = channel.pipeline().firstContext();
        if (first != null) {
            first.close();
        }
    }
}
