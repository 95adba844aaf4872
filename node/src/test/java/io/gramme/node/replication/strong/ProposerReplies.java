package io.gramme.node.replication.strong;

import io.gramme.node.cluster.transport.ForwardMessage.ForwardReply;
import io.gramme.node.cluster.transport.Reply;
import io.gramme.node.replication.strong.ProposalOutcome.Cause;
import io.gramme.node.replication.strong.ProposalOutcome.Undecided;

/** Encoded proposal outcomes, for tests that reply in place of a proposer. */
public final class ProposerReplies {
    private ProposerReplies() {}

    /** The reply of a proposer that has not tried the request. The sender then tries the next owner. */
    public static Reply notReady() {
        return new ForwardReply(ProposalCodec.encode(new Undecided(Cause.NOT_READY, false)));
    }
}
