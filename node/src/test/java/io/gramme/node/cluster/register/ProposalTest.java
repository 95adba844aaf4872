package io.gramme.node.cluster.register;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.node.cluster.register.ProposalEffect.Finish;
import io.gramme.node.cluster.register.ProposalEffect.Send;
import io.gramme.node.cluster.register.ProposalEffect.Wake;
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
    private static final Ballot OTHER = new Ballot(6, 1, 5);

    @Test
    void decidesItsOwnValueInTwoRounds() {
        Proposal proposal = proposal(OWN_VALUE);
        assertThat(proposal.start(0))
                .containsExactly(
                        new Send(0, new Prepare(ID, ballot(1))),
                        new Send(1, new Prepare(ID, ballot(1))),
                        new Send(2, new Prepare(ID, ballot(1))),
                        new Wake(100));
        assertThat(promise(proposal, 0, 1, null)).isEmpty();
        assertThat(promise(proposal, 0, 1, null)).as("the same vote twice").isEmpty();
        assertThat(promise(proposal, 2, 1, null))
                .contains(new Send(1, new Accept(ID, ballot(1), OWN_VALUE)), new Wake(110));
        assertThat(accepted(proposal, 1)).isEmpty();
        Learn learn = new Learn(new Decision(ID, OWN_VALUE));
        assertThat(accepted(proposal, 2))
                .containsExactly(
                        new Send(0, learn),
                        new Send(1, learn),
                        new Send(2, learn),
                        new Finish(new Outcome.Decided(OWN_VALUE)));
        assertThat(accepted(proposal, 0)).isEmpty();
        assertThat(proposal.onTimer(99_999)).isEmpty();
    }

    @Test
    void finishesTheValueOfTheHighestBallotItFinds() {
        Proposal proposal = proposal(OWN_VALUE);
        proposal.start(0);
        promise(proposal, 0, 1, new Vote(new Ballot(0, 1, 1), OWN_VALUE));
        assertThat(promise(proposal, 1, 1, new Vote(OTHER, OTHER_VALUE)))
                .contains(new Send(0, new Accept(ID, ballot(1), OTHER_VALUE)));
    }

    @Test
    void aReadFinishesAnAcceptedValueOrReportsUndecided() {
        Proposal found = proposal(null);
        found.start(0);
        promise(found, 0, 1, null);
        assertThat(promise(found, 1, 1, new Vote(OTHER, OTHER_VALUE)))
                .contains(new Send(2, new Accept(ID, ballot(1), OTHER_VALUE)))
                .doesNotContain(new Finish(new Outcome.Decided(OTHER_VALUE)));
        Proposal empty = proposal(null);
        empty.start(0);
        promise(empty, 0, 1, null);
        assertThat(promise(empty, 1, 1, null)).containsExactly(new Finish(new Outcome.Undecided()));
    }

    @Test
    void goesAboveTheBallotThatOutbidItAfterABackOff() {
        Proposal proposal = proposal(OWN_VALUE);
        proposal.start(0);
        assertThat(proposal.onReply(0, new Reply.Outbid(ID, ballot(1), OTHER), 10))
                .isEmpty();
        assertThat(proposal.onReply(1, new Reply.Outbid(ID, ballot(1), OTHER), 10))
                .as("a majority is impossible: half of 10 ms is waited")
                .containsExactly(new Wake(15));
        assertThat(proposal.onTimer(14)).isEmpty();
        assertThat(proposal.onTimer(15)).contains(new Send(0, new Prepare(ID, ballot(7))));
    }

    @Test
    void doublesItsWaitAfterATimeoutButNotAfterARefusal() {
        Proposal proposal = proposal(OWN_VALUE);
        assertThat(proposal.start(0)).contains(new Wake(100));
        assertThat(proposal.onTimer(100)).containsExactly(new Wake(105));
        assertThat(proposal.onTimer(105)).contains(new Wake(305));
        proposal.onReply(0, new Reply.Outbid(ID, ballot(2), OTHER), 110);
        assertThat(proposal.onTimer(305)).containsExactly(new Wake(315));
        assertThat(proposal.onTimer(315)).contains(new Wake(515));
    }

    @Test
    void endsWithTheDecisionThatItReceives() {
        Proposal same = proposal(OWN_VALUE);
        same.start(0);
        assertThat(same.onReply(0, new Reply.Settled(ID, ballot(1), new Decision(ID, OTHER_VALUE)), 5))
                .contains(new Finish(new Outcome.Decided(OTHER_VALUE)));
        Decision later = new Decision(new RegisterId(7, 9, 1, 3), OTHER_VALUE);
        Proposal old = proposal(OWN_VALUE);
        old.start(0);
        assertThat(old.onReply(0, new Reply.Settled(ID, ballot(1), later), 5))
                .containsExactly(new Finish(new Outcome.Superseded(later)));
    }

    @Test
    void reportsOnTimeoutWhetherItsValueMayStillBeDecided() {
        Proposal silent = proposal(OWN_VALUE);
        silent.start(0);
        assertThat(silent.onTimer(1_000)).containsExactly(new Finish(new Outcome.Unknown(false)));
        Proposal sent = proposal(OWN_VALUE);
        sent.start(0);
        promise(sent, 0, 1, null);
        promise(sent, 1, 1, null);
        sent.onReply(0, new Reply.Abstained(ID, ballot(1), Reason.MAY_NOT_VOTE), 20);
        assertThat(sent.onTimer(1_000)).containsExactly(new Finish(new Outcome.Unknown(true)));
    }

    @Test
    void ignoresUnrelatedReplies() {
        Proposal proposal = proposal(OWN_VALUE);
        proposal.start(0);
        RegisterId foreign = new RegisterId(1, 1, 1, 2);
        proposal.onReply(0, new Reply.Promised(foreign, ballot(1), null), 5);
        proposal.onReply(0, new Reply.Promised(ID, new Ballot(1, 3, 41), null), 5);
        proposal.onReply(9, new Reply.Promised(ID, ballot(1), null), 5);
        proposal.onReply(0, new Reply.Settled(ID, ballot(1), new Decision(foreign, OTHER_VALUE)), 5);
        assertThat(promise(proposal, 1, 1, null)).isEmpty();
        assertThat(promise(proposal, 2, 1, null)).isNotEmpty();
    }

    @Test
    void backOffDoublesFromTenToFiveHundredMilliseconds() {
        long[] ceilings = {10, 20, 40, 80, 160, 320, 500, 500};
        for (int retries = 0; retries < ceilings.length; retries++) {
            assertThat(Proposal.retryDelayMillis(retries, 0.999999)).isEqualTo(ceilings[retries]);
        }
        assertThat(Proposal.retryDelayMillis(ceilings.length, 0)).isZero();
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

    private static List<ProposalEffect> promise(Proposal proposal, int acceptor, long round, @Nullable Vote vote) {
        return proposal.onReply(acceptor, new Reply.Promised(ID, ballot(round), vote), 10);
    }

    private static List<ProposalEffect> accepted(Proposal proposal, int acceptor) {
        return proposal.onReply(acceptor, new Reply.Accepted(ID, ballot(1)), 20);
    }
}
