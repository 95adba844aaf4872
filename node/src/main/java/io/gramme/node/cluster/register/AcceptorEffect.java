package io.gramme.node.cluster.register;

/**
 * An effect requested by an acceptor. <b>Persist before replying:</b> a reply may be sent only after every earlier
 * {@link Persist}, from this step or a previous one, is durable. If one fails, the later replies are never sent.
 */
public sealed interface AcceptorEffect {
    /** Make this state durable, replacing the previous one atomically. */
    record Persist(AcceptorState state) implements AcceptorEffect {}

    /** Reply to the proposer of the current request. */
    record SendReply(Reply reply) implements AcceptorEffect {}
}
