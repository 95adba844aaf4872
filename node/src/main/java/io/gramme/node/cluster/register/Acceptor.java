package io.gramme.node.cluster.register;

import io.gramme.node.cluster.register.AcceptorEffect.Persist;
import io.gramme.node.cluster.register.AcceptorEffect.SendReply;
import io.gramme.node.cluster.register.AcceptorState.RegisterState;
import io.gramme.node.cluster.register.Reply.Reason;
import io.gramme.node.cluster.register.Reply.Vote;
import io.gramme.node.cluster.register.Request.Accept;
import io.gramme.node.cluster.register.Request.Learn;
import io.gramme.node.cluster.register.Request.Prepare;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The CASPaxos acceptor (§2.2), as a pure function from a state and a request to a new state and effects.
 *
 * <p>A ballot belongs to one attempt of one proposer (see {@link Ballot}), so duplicate requests are safe: a promise
 * may be repeated, and a repeated accept for a ballot carries the same value.
 */
public final class Acceptor {
    private Acceptor() {}

    /** The state after a request, and the effects to run in order. */
    public record Step(AcceptorState state, List<AcceptorEffect> effects) {}

    /**
     * Handles one request.
     *
     * @param mayVote false if this node is not one of the register's acceptors, or has lost data since it became one.
     *     It then reports known decisions but does not vote
     */
    public static Step step(AcceptorState state, Request request, boolean mayVote) {
        if (request instanceof Learn learn) {
            return learn(state, learn.decision());
        }
        if (request instanceof Prepare prepare) {
            Reply refusal = refusal(state, prepare.id(), prepare.ballot(), mayVote);
            return refusal == null ? prepare(state, prepare) : reply(state, refusal);
        }
        Accept accept = (Accept) request;
        Reply refusal = refusal(state, accept.id(), accept.ballot(), mayVote);
        return refusal == null ? accept(state, accept) : reply(state, refusal);
    }

    private static @Nullable Reply refusal(AcceptorState state, RegisterId id, Ballot ballot, boolean mayVote) {
        Decision newest = state.newest();
        if (newest != null && newest.closes(id)) {
            return new Reply.AlreadyDecided(id, ballot, newest);
        }
        if (newest != null && !newest.id().sameCluster(id)) {
            return new Reply.Abstained(id, ballot, Reason.OTHER_CLUSTER);
        }
        if (!mayVote) {
            return new Reply.Abstained(id, ballot, Reason.MAY_NOT_VOTE);
        }
        if (!state.undecidedRegisters().containsKey(id)
                && state.undecidedRegisters().size() >= AcceptorState.MAX_OPEN) {
            return new Reply.Abstained(id, ballot, Reason.TOO_MANY_OPEN);
        }
        Ballot promised = state.stateOf(id).promised();
        return promised.isAbove(ballot) ? new Reply.Rejected(id, ballot, promised) : null;
    }

    private static Step prepare(AcceptorState state, Prepare prepare) {
        RegisterState register = state.stateOf(prepare.id());
        Reply reply = new Reply.Promised(prepare.id(), prepare.ballot(), register.accepted());
        return updateRegister(state, prepare.id(), new RegisterState(prepare.ballot(), register.accepted()), reply);
    }

    private static Step accept(AcceptorState state, Accept accept) {
        RegisterState register = new RegisterState(accept.ballot(), new Vote(accept.ballot(), accept.value()));
        return updateRegister(state, accept.id(), register, new Reply.Accepted(accept.id(), accept.ballot()));
    }

    private static Step learn(AcceptorState state, Decision decision) {
        Decision newest = state.newest();
        if (newest != null && (newest.closes(decision.id()) || !newest.id().sameCluster(decision.id()))) {
            return new Step(state, List.of());
        }
        AcceptorState next = state.withDecision(decision);
        return new Step(next, List.of(new Persist(next)));
    }

    private static Step updateRegister(AcceptorState state, RegisterId id, RegisterState register, Reply reply) {
        if (register.equals(state.stateOf(id))) {
            return reply(state, reply);
        }
        AcceptorState next = state.with(id, register);
        return new Step(next, List.of(new Persist(next), new SendReply(reply)));
    }

    private static Step reply(AcceptorState state, Reply reply) {
        return new Step(state, List.of(new SendReply(reply)));
    }
}
