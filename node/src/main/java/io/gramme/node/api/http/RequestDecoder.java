package io.gramme.node.api.http;

import io.gramme.node.api.http.exchange.ConnectionInput;
import io.gramme.node.api.http.exchange.HttpSettings;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.vertx.core.http.Http1ServerConfig;
import io.vertx.core.http.impl.http1.VertxHttpRequestDecoder;
import java.util.List;

/** The HTTP decoder of Vert.x, which stops where the {@link ConnectionInput} is blocked, even within one read. */
final class RequestDecoder extends VertxHttpRequestDecoder {
    private final ConnectionInput input;

    RequestDecoder(ConnectionInput input) {
        super(new Http1ServerConfig()
                .setMaxInitialLineLength(HttpSettings.MAX_LINE_BYTES)
                .setMaxHeaderSize(HttpSettings.MAX_HEADER_BYTES));
        this.input = input;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf bytes, List<Object> messages) throws Exception {
        if (input.isBlocked()) {
            input.takeBack(bytes);
        } else {
            super.decode(context, bytes, messages);
        }
    }
}
