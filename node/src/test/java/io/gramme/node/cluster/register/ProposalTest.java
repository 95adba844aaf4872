package io.gramme.node.cluster.register;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.node.cluster.register.ProposalEffect.Finish;
import io.gramme.node.cluster.register.ProposalEffect.Send;
import io.gramme.node.cluster.register.ProposalEffect.SetTimer;
import io.gramme.node.cluster.register.Reply.Reason;
import io.gramme.node.cluster.register.Reply.Vote;
import io.gramme.node.cluster.register.Request.Accept;
import io.gramme.node.cluster.register.Request.Learn;
import io.gramme.node.cluster.register.Request.Prepare;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ProposalTest {
    private static final RegisterId ID = new RegisterId(7, 9, 1, 2);
    private static final Value OWN_VALUE = Value.of(new byte[] {1});
    private static final Value OTHER_VALUE = Value.of(new byte[] {2});
    private static final Ballot OTHER_BALLOT = new Ballot(6, 1, 5);

    @Test
    void decidesItsOwnValueInTwoRounds() {
        Proposal proposal = proposal(OWN_VALUE);
        assertThat(proposal.start(0))
                .containsExactly(
                        new Send(0, new Prepare(ID, ballot(1))),
                        new Send(1, new Prepare(ID, ballot(1))),
                        new Send(2, new Prepare(ID, ballot(1))),
                        new SetTimer(100));
        assertThat(deliverPromise(proposal, 0, 1, null)).isEmpty();
        assertThat(deliverPromise(proposal, 0, 1, null))
                .as("the same vote twice")
                .isEmpty();
        assertThat(deliverPromise(proposal, 2, 1, null))
                .contains(new Send(1, new Accept(ID, ballot(1), OWN_VALUE)), new SetTimer(110));
        assertThat(deliverAccepted(proposal, 1)).isEmpty();
        Learn learn = new Learn(new Decision(ID, OWN_VALUE));
        assertThat(deliverAccepted(proposal, 2))
                .containsExactly(
                        new Send(0, learn),
                        new Send(1, learn),
                        new Send(2, learn),
                        new Finish(new RegisterOutcome.Decided(OWN_VALUE)));
        assertThat(deliverAccepted(proposal, 0)).isEmpty();
        assertThat(proposal.onTimer(99_999)).isEmpty();
    }

    @Test
    void adoptsTheValueOfTheHighestBallot() {
        Proposal proposal = proposal(OWN_VALUE);
        proposal.start(0);
        deliverPromise(proposal, 0, 1, new Vote(new Ballot(0, 1, 1), OWN_VALUE));
        assertThat(deliverPromise(proposal, 1, 1, new Vote(OTHER_BALLOT, OTHER_VALUE)))
                .contains(new Send(0, new Accept(ID, ballot(1), OTHER_VALUE)));
    }

    @Test
    void aReadCompletesAnAcceptedValueOrReportsUndecided() {
        Proposal readWithVote = proposal(null);
        readWithVote.start(0);
        deliverPromise(readWithVote, 0, 1, null);
        assertThat(deliverPromise(readWithVote, 1, 1, new Vote(OTHER_BALLOT, OTHER_VALUE)))
                .contains(new Send(2, new Accept(ID, ballot(1), OTHER_VALUE)))
                .doesNotContain(new Finish(new RegisterOutcome.Decided(OTHER_VALUE)));
        Proposal readWithoutVote = proposal(null);
        readWithoutVote.start(0);
        deliverPromise(readWithoutVote, 0, 1, null);
        assertThat(deliverPromise(readWithoutVote, 1, 1, null))
                .containsExactly(new Finish(new RegisterOutcome.Undecided()));
    }

    @Test
    void retriesWithAHigherBallotAfterABackOff() {
        Proposal proposal = proposal(OWN_VALUE);
        proposal.start(0);
        assertThat(proposal.onReply(0, new Reply.Rejected(ID, ballot(1), OTHER_BALLOT), 10))
                .isEmpty();
        assertThat(proposal.onReply(1, new Reply.Rejected(ID, ballot(1), OTHER_BALLOT), 10))
                .as("a majority is impossible: it backs off for half of 10 ms")
                .containsExactly(new SetTimer(15));
        assertThat(proposal.onTimer(14)).isEmpty();
        assertThat(proposal.onTimer(15)).contains(new Send(0, new Prepare(ID, ballot(7))));
    }

    @Test
    void doublesItsWaitAfterATimeoutButNotAfterARefusal() {
        Proposal proposal = proposal(OWN_VALUE);
        assertThat(proposal.start(0)).contains(new SetTimer(100));
        assertThat(proposal.onTimer(100)).containsExactly(new SetTimer(105));
        assertThat(proposal.onTimer(105)).contains(new SetTimer(305));
        proposal.onReply(0, new Reply.Rejected(ID, ballot(2), OTHER_BALLOT), 110);
        assertThat(proposal.onTimer(305)).containsExactly(new SetTimer(315));
        assertThat(proposal.onTimer(315)).contains(new SetTimer(515));
    }

    @Test
    void endsWithTheDecisionThatItReceives() {
        Proposal sameEpoch = proposal(OWN_VALUE);
        sameEpoch.start(0);
        assertThat(sameEpoch.onReply(0, new Reply.AlreadyDecided(ID, ballot(1), new Decision(ID, OTHER_VALUE)), 5))
                .contains(new Finish(new RegisterOutcome.Decided(OTHER_VALUE)));
        Decision later = new Decision(new RegisterId(7, 9, 1, 3), OTHER_VALUE);
        Proposal olderEpoch = proposal(OWN_VALUE);
        olderEpoch.start(0);
        assertThat(olderEpoch.onReply(0, new Reply.AlreadyDecided(ID, ballot(1), later), 5))
                .containsExactly(new Finish(new RegisterOutcome.Superseded(later)));
    }

    @Test
    void reportsOnTimeoutWhetherItsValueMayStillBeDecided() {
        Proposal withoutReplies = proposal(OWN_VALUE);
        withoutReplies.start(0);
        assertThat(withoutReplies.onTimer(1_000)).containsExactly(new Finish(new RegisterOutcome.Unknown(false)));
        Proposal acceptSent = proposal(OWN_VALUE);
        acceptSent.start(0);
        deliverPromise(acceptSent, 0, 1, null);
        deliverPromise(acceptSent, 1, 1, null);
        acceptSent.onReply(0, new Reply.Abstained(ID, ballot(1), Reason.MAY_NOT_VOTE), 20);
        assertThat(acceptSent.onTimer(1_000)).containsExactly(new Finish(new RegisterOutcome.Unknown(true)));
    }

    @Test
    void ignoresUnrelatedReplies() {
        Proposal proposal = proposal(OWN_VALUE);
        proposal.start(0);
        RegisterId foreign = new RegisterId(1, 1, 1, 2);
        proposal.onReply(0, new Reply.Promised(foreign, ballot(1), null), 5);
        proposal.onReply(0, new Reply.Promised(ID, new Ballot(1, 3, 41), null), 5);
        proposal.onReply(9, new Reply.Promised(ID, ballot(1), null), 5);
        proposal.onReply(0, new Reply.AlreadyDecided(ID, ballot(1), new Decision(foreign, OTHER_VALUE)), 5);
        assertThat(deliverPromise(proposal, 1, 1, null)).isEmpty();
        assertThat(deliverPromise(proposal, 2, 1, null)).isNotEmpty();
    }

    @Test
    void backOffDoublesFromTenToFiveHundredMilliseconds() {
        long[] maxDelaysMillis = {10, 20, 40, 80, 160, 320, 500, 500};
        for (int retries = 0; retries < maxDelaysMillis.length; retries++) {
            assertThat(Proposal.retryDelayMillis(retries, 0.999999)).isEqualTo(maxDelaysMillis[retries]);
        }
        assertThat(Proposal.retryDelayMillis(maxDelaysMillis.length, 0)).isZero();
    }

    @Test
    void refusesAGroupThatNamesAnAcceptorTwice() {
        assertThatThrownBy(() -> new ProposalPlan(ID, List.of(1, 2, 1), OWN_VALUE, 3, 42, 1_000, 100))
                .hasMessageContaining("duplicate acceptor");
    }

    private static Proposal proposal(@Nullable Value value) {
        return new Proposal(new ProposalPlan(ID, List.of(0, 1, 2), value, 3, 42, 1_000, 100), () -> 0.5, 0);
    }

    private static Ballot ballot(long round) {
        return new Ballot(round, 3, 42);
    }

    private static List<ProposalEffect> deliverPromise(
            Proposal proposal, int acceptor, long round, @Nullable Vote vote) {
        return proposal.onReply(acceptor, new Reply.Promised(ID, ballot(round), vote), 10);
    }

    private static List<ProposalEffect> deliverAccepted(Proposal proposal, int acceptor) {
        return proposal.onReply(acceptor, new Reply.Accepted(ID, ballot(1)), 20);
    }
}
