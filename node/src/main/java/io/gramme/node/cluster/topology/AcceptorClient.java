package io.gramme.node.cluster.topology;

import io.gramme.node.cluster.register.Reply;
import io.gramme.node.cluster.register.Request;
import java.util.function.Consumer;

/** Delivers a register's requests to its acceptors. */
@FunctionalInterface
interface AcceptorClient {
    /** Sends a request. {@code onReply} is called at most once, on the control loop, and never synchronously. */
    void send(int acceptor, Request request, Consumer<Reply> onReply);
}
