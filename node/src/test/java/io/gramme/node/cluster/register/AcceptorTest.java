package io.gramme.node.cluster.register;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.node.cluster.register.AcceptorEffect.Persist;
import io.gramme.node.cluster.register.AcceptorEffect.SendReply;
import io.gramme.node.cluster.register.Reply.Reason;
import io.gramme.node.cluster.register.Reply.Vote;
import io.gramme.node.cluster.register.Request.Accept;
import io.gramme.node.cluster.register.Request.Learn;
import io.gramme.node.cluster.register.Request.Prepare;
import java.util.List;
import org.junit.jupiter.api.Test;

class AcceptorTest {
    private static final Ballot LOW_BALLOT = new Ballot(1, 4, 77);
    private static final Ballot HIGH_BALLOT = new Ballot(2, 3, 88);
    private static final Value VALUE = Value.of(new byte[] {1, 2});

    private AcceptorState state = AcceptorState.EMPTY;

    @Test
    void persistsThePromiseBeforeItReplies() {
        Acceptor.Step step = Acceptor.step(state, new Prepare(id(1, 1), LOW_BALLOT), true);
        assertThat(step.effects())
                .containsExactly(
                        new Persist(step.state()), new SendReply(new Reply.Promised(id(1, 1), LOW_BALLOT, null)));
    }

    @Test
    void repliesToADuplicateRequestWithoutWritingAgain() {
        handle(new Prepare(id(1, 1), LOW_BALLOT));
        assertThat(Acceptor.step(state, new Prepare(id(1, 1), LOW_BALLOT), true).effects())
                .containsExactly(new SendReply(new Reply.Promised(id(1, 1), LOW_BALLOT, null)));
    }

    @Test
    void reportsItsAcceptedValueAndRefusesLowerBallots() {
        handle(new Accept(id(1, 1), LOW_BALLOT, VALUE));
        assertThat(handle(new Prepare(id(1, 1), HIGH_BALLOT)))
                .isEqualTo(new Reply.Promised(id(1, 1), HIGH_BALLOT, new Vote(LOW_BALLOT, VALUE)));
        assertThat(handle(new Prepare(id(1, 1), LOW_BALLOT)))
                .isEqualTo(new Reply.Rejected(id(1, 1), LOW_BALLOT, HIGH_BALLOT));
        assertThat(handle(new Accept(id(1, 1), LOW_BALLOT, VALUE)))
                .isEqualTo(new Reply.Rejected(id(1, 1), LOW_BALLOT, HIGH_BALLOT));
    }

    @Test
    void repliesWithTheNewestDecisionForSettledRegisters() {
        handle(new Prepare(id(1, 3), LOW_BALLOT));
        Decision decision = new Decision(id(1, 3), VALUE);
        assertThat(learn(decision)).isTrue();
        assertThat(state.undecidedRegisters()).isEmpty();
        for (long epoch = 1; epoch <= 3; epoch++) {
            assertThat(handle(new Accept(id(1, epoch), HIGH_BALLOT, VALUE)))
                    .isEqualTo(new Reply.AlreadyDecided(id(1, epoch), HIGH_BALLOT, decision));
        }
        assertThat(handle(new Prepare(id(1, 4), LOW_BALLOT))).isInstanceOf(Reply.Promised.class);
        assertThat(handle(new Prepare(id(2, 1), LOW_BALLOT))).isInstanceOf(Reply.Promised.class);
    }

    @Test
    void aHigherTermSettlesEveryEpochOfALowerOne() {
        Decision recovered = new Decision(id(2, 5), VALUE);
        learn(recovered);
        assertThat(learn(new Decision(id(1, 900), VALUE))).isFalse();
        assertThat(handle(new Prepare(id(1, 900), LOW_BALLOT)))
                .isEqualTo(new Reply.AlreadyDecided(id(1, 900), LOW_BALLOT, recovered));
    }

    @Test
    void abstainsIfItMayNotVoteButReportsDecisions() {
        Reply abstained = new Reply.Abstained(id(1, 1), LOW_BALLOT, Reason.MAY_NOT_VOTE);
        for (Request request :
                new Request[] {new Prepare(id(1, 1), LOW_BALLOT), new Accept(id(1, 1), LOW_BALLOT, VALUE)}) {
            Acceptor.Step step = Acceptor.step(state, request, false);
            assertThat(step.effects()).containsExactly(new SendReply(abstained));
            assertThat(step.state()).isEqualTo(state);
        }
        Decision decision = new Decision(id(1, 1), VALUE);
        state = Acceptor.step(state, new Learn(decision), false).state();
        assertThat(Acceptor.step(state, new Prepare(id(1, 1), LOW_BALLOT), false)
                        .effects())
                .containsExactly(new SendReply(new Reply.AlreadyDecided(id(1, 1), LOW_BALLOT, decision)));
    }

    @Test
    void refusesAnotherCluster() {
        learn(new Decision(id(1, 1), VALUE));
        RegisterId foreign = new RegisterId(8, 8, 9, 9);
        assertThat(handle(new Prepare(foreign, LOW_BALLOT)))
                .isEqualTo(new Reply.Abstained(foreign, LOW_BALLOT, Reason.OTHER_CLUSTER));
        assertThat(learn(new Decision(foreign, VALUE))).isFalse();
    }

    @Test
    void refusesOneMoreOpenRegisterInsteadOfForgettingOne() {
        for (int epoch = 1; epoch <= AcceptorState.MAX_OPEN; epoch++) {
            assertThat(handle(new Prepare(id(1, epoch), LOW_BALLOT))).isInstanceOf(Reply.Promised.class);
        }
        RegisterId tooMany = id(1, AcceptorState.MAX_OPEN + 1);
        assertThat(handle(new Prepare(tooMany, LOW_BALLOT)))
                .isEqualTo(new Reply.Abstained(tooMany, LOW_BALLOT, Reason.TOO_MANY_OPEN));
        assertThat(handle(new Prepare(id(1, 1), HIGH_BALLOT))).isInstanceOf(Reply.Promised.class);
    }

    @Test
    void boundsValueAndRound() {
        Value.of(new byte[Value.MAX_BYTES]);
        assertThatThrownBy(() -> Value.of(new byte[Value.MAX_BYTES + 1])).hasMessageContaining("1048577");
        assertThatThrownBy(() -> new Ballot(Ballot.MAX_ROUND + 1, 0, 0)).hasMessageContaining("round");
    }

    private static RegisterId id(long term, long epoch) {
        return new RegisterId(7, 9, term, epoch);
    }

    private boolean learn(Decision decision) {
        Acceptor.Step step = Acceptor.step(state, new Learn(decision), true);
        state = step.state();
        return step.effects().equals(List.of(new Persist(state)));
    }

    private Reply handle(Request request) {
        Acceptor.Step step = Acceptor.step(state, request, true);
        state = step.state();
        return ((SendReply) step.effects().get(step.effects().size() - 1)).reply();
    }
}
