package io.gramme.node.cluster.register;

import io.gramme.common.time.Backoff;
import io.gramme.node.cluster.register.ProposalEffect.Finish;
import io.gramme.node.cluster.register.ProposalEffect.Send;
import io.gramme.node.cluster.register.ProposalEffect.SetTimer;
import io.gramme.node.cluster.register.Reply.Vote;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.DoubleSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The proposer's state machine for one register, from the first prepare to an outcome. Confined to one event loop.
 *
 * <p>An attempt sends a prepare to all acceptors. After a majority of promises, it asks them to accept the value with
 * the highest accepted ballot, or its own value if there is none. Once a majority has accepted, the register has
 * decided and all acceptors are notified.
 *
 * <p>A read proposes no value, but completes any value that it finds. Two reads therefore never disagree about a value
 * that only a minority had accepted (the bug in CASSANDRA-12126).
 *
 * <p>A failed attempt is retried with a higher ballot after a backoff, until the time budget runs out. A phase that
 * times out without any refusal doubles the phase timeout, because the cause may be slow disks.
 */
public final class Proposal {
    private static final Backoff BACKOFF_MILLIS = new Backoff(10, 500);

    private enum Phase {
        PREPARING,
        ACCEPTING,
        WAITING,
        ENDED
    }

    private final ProposalPlan plan;
    private final DoubleSupplier jitter;
    private final long deadlineMillis;
    private int retries;
    private final SortedSet<Integer> votes = new TreeSet<>();
    private final SortedSet<Integer> refusals = new TreeSet<>();
    private final List<ProposalEffect> effects = new ArrayList<>();

    private Phase phase = Phase.WAITING;
    private Ballot ballot = Ballot.NONE;
    private long highestRound;
    private long phaseTimeoutMillis;
    private long wakeAtMillis;
    private @Nullable Vote highestVote;
    private @Nullable Value proposed;
    private boolean ownValueSent;

    /**
     * Creates a proposal without starting it.
     *
     * @param jitter random numbers, 0 (inclusive) to 1 (exclusive), for the backoff
     * @param nowMillis the loop's monotonic time, from which the budget counts
     */
    public Proposal(ProposalPlan plan, DoubleSupplier jitter, long nowMillis) {
        this.plan = plan;
        this.jitter = jitter;
        this.deadlineMillis = nowMillis + plan.budgetMillis();
        this.phaseTimeoutMillis = plan.phaseMillis();
    }

    /** Begins the first attempt; call once. */
    public List<ProposalEffect> start(long nowMillis) {
        prepare(nowMillis);
        return drainEffects();
    }

    /** Handles a reply. Late, duplicate and unrelated replies are ignored. */
    public List<ProposalEffect> onReply(int acceptor, Reply reply, long nowMillis) {
        if (phase != Phase.ENDED
                && reply.id().equals(plan.id())
                && plan.acceptors().contains(acceptor)) {
            if (reply instanceof Reply.AlreadyDecided decided) {
                onAlreadyDecided(decided.decision());
            } else if (reply.ballot().equals(ballot)) {
                onVote(acceptor, reply, nowMillis);
            }
        }
        return drainEffects();
    }

    /** Handles a timer. Early and duplicate calls are ignored. */
    public List<ProposalEffect> onTimer(long nowMillis) {
        if (phase != Phase.ENDED && nowMillis >= deadlineMillis) {
            finish(new RegisterOutcome.Unknown(ownValueSent));
        } else if (phase != Phase.ENDED && nowMillis >= wakeAtMillis) {
            if (phase == Phase.WAITING) {
                prepare(nowMillis);
            } else {
                phaseTimeoutMillis *= refusals.isEmpty() ? 2 : 1;
                retryLater(nowMillis);
            }
        }
        return drainEffects();
    }

    private void onAlreadyDecided(Decision decision) {
        if (decision.id().equals(plan.id())) {
            decide(decision.value());
        } else if (decision.closes(plan.id())) {
            finish(new RegisterOutcome.Superseded(decision));
        }
    }

    private void onVote(int acceptor, Reply reply, long nowMillis) {
        if (reply instanceof Reply.Promised promised && phase == Phase.PREPARING) {
            onPromised(acceptor, promised.accepted(), nowMillis);
        } else if (reply instanceof Reply.Accepted && phase == Phase.ACCEPTING) {
            onAccepted(acceptor);
        } else if (reply instanceof Reply.Rejected rejected) {
            highestRound = Math.max(highestRound, rejected.promised().round());
            onRefused(acceptor, nowMillis);
        } else if (reply instanceof Reply.Abstained) {
            onRefused(acceptor, nowMillis);
        }
    }

    private void onPromised(int acceptor, @Nullable Vote accepted, long nowMillis) {
        if (accepted != null && (highestVote == null || accepted.ballot().isAbove(highestVote.ballot()))) {
            highestVote = accepted;
        }
        if (votes.add(acceptor) && votes.size() == plan.majority()) {
            Value value = highestVote == null ? plan.value() : highestVote.value();
            if (value == null) {
                finish(new RegisterOutcome.Undecided());
            } else {
                accept(value, nowMillis);
            }
        }
    }

    private void onAccepted(int acceptor) {
        Value value = proposed;
        if (votes.add(acceptor) && votes.size() == plan.majority() && value != null) {
            decide(value);
        }
    }

    /** Ends the attempt immediately if a majority has become impossible; otherwise its timer ends it. */
    private void onRefused(int acceptor, long nowMillis) {
        boolean running = phase == Phase.PREPARING || phase == Phase.ACCEPTING;
        if (running && !votes.contains(acceptor) && refusals.add(acceptor)) {
            if (plan.acceptors().size() - refusals.size() < plan.majority()) {
                retryLater(nowMillis);
            }
        }
    }

    private void prepare(long nowMillis) {
        if (highestRound >= Ballot.MAX_ROUND) {
            finish(new RegisterOutcome.Unknown(ownValueSent));
            return;
        }
        highestRound++;
        ballot = new Ballot(highestRound, plan.node(), plan.nonce());
        highestVote = null;
        proposed = null;
        beginPhase(Phase.PREPARING, new Request.Prepare(plan.id(), ballot), nowMillis);
    }

    private void accept(Value value, long nowMillis) {
        proposed = value;
        ownValueSent |= value.equals(plan.value());
        beginPhase(Phase.ACCEPTING, new Request.Accept(plan.id(), ballot, value), nowMillis);
    }

    private void beginPhase(Phase next, Request request, long nowMillis) {
        phase = next;
        votes.clear();
        refusals.clear();
        sendToAll(request);
        setTimer(nowMillis + phaseTimeoutMillis);
    }

    private void retryLater(long nowMillis) {
        phase = Phase.WAITING;
        setTimer(nowMillis + retryDelayMillis(retries++, jitter.getAsDouble()));
    }

    /** @param random a random number, 0 (inclusive) to 1 (exclusive), which gives the backoff full jitter */
    static long retryDelayMillis(int earlierRetries, double random) {
        return (long) (random * (BACKOFF_MILLIS.delay(earlierRetries) + 1));
    }

    private void setTimer(long atMillis) {
        wakeAtMillis = Math.min(atMillis, deadlineMillis);
        effects.add(new SetTimer(wakeAtMillis));
    }

    private void decide(Value value) {
        sendToAll(new Request.Learn(new Decision(plan.id(), value)));
        finish(new RegisterOutcome.Decided(value));
    }

    private void sendToAll(Request request) {
        for (int acceptor : plan.acceptors()) {
            effects.add(new Send(acceptor, request));
        }
    }

    private void finish(RegisterOutcome outcome) {
        phase = Phase.ENDED;
        effects.add(new Finish(outcome));
    }

    private List<ProposalEffect> drainEffects() {
        List<ProposalEffect> drained = List.copyOf(effects);
        effects.clear();
        return drained;
    }
}
