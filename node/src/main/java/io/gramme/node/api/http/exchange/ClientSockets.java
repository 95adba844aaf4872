package io.gramme.node.api.http.exchange;

import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.epoll.EpollSocketChannel;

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

    /** Closes from the head of the pipeline, because an orderly close would wait for the client to read. */
    public static void close(Channel channel) {
        ChannelHandlerContext first = channel.pipeline().firstContext();
        if (first != null) {
            first.close();
        }
    }
}
