package io.gramme.node.replication.strong;

import io.gramme.common.time.Backoff;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.admission.MemoryHold;
import io.gramme.node.base.requests.RequestTimeline;
import io.gramme.node.base.requests.RequestTimeline.ReplicaAction;
import io.gramme.node.cluster.transport.ForwardMessage.ForwardReply;
import io.gramme.node.cluster.transport.Reply;
import io.gramme.node.cluster.transport.StrongMessage.Propose;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.StrongResult;
import io.gramme.node.replication.coordinator.quorum.Route;
import io.gramme.node.replication.coordinator.shard.PeerFailure;
import io.gramme.node.replication.coordinator.shard.RequestTimer;
import io.gramme.node.replication.coordinator.shard.Shard;
import io.gramme.node.replication.strong.ProposalOutcome.Cause;
import io.gramme.node.replication.strong.ProposalOutcome.Decided;
import io.gramme.node.replication.strong.ProposalOutcome.Undecided;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.node.store.causality.Sibling;
import io.gramme.node.store.causality.SiblingsMode;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Key;
import java.util.Arrays;
import java.util.BitSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Takes one request to a proposer, and repeats it until it is decided. An owner first tries to confirm its own record
 * for a read. Which node proposes affects only speed, but all nodes prefer the same one so that ballots last. Confined
 * to the shard's event loop.
 *
 * <p>Only the node that received the request from the client backs off and starts over. A node that it forwards to may
 * relay it once, which avoids a broken link.
 *
 * <p>A node outside the home region always forwards. It cannot distinguish a silent owner from a slow link by time
 * alone, so it gives up on an owner only after another one has responded, or a probe has timed out. While the link is
 * cut it sends only probes, so that changes fail quickly and with a known outcome.
 */
final class StrongOperation implements RequestTimer.Timed {
    /** Silence is counted in ticks, so that a pause of this node does not count. */
    private static final int SILENT_TICKS = OwnerClient.UNRESPONSIVE_MILLIS / RequestTimer.TICK_MILLIS;

    private static final int PROBE_TICKS = 10;
    /** Longer than a round trip between regions. */
    private static final int REMOTE_PROBE_TICKS = 30;
    /** How long to try again while no proposer finds a majority. The SDK must get the failure within its 1 s. */
    private static final long RETRY_WINDOW_NANOS = 500_000_000;

    private static final Backoff BACKOFF_MILLIS = new Backoff(8, 256);
    private static final int NO_NODE = -1;

    private final StrongDependencies dependencies;
    private final Proposer proposer;
    private Job job;
    private final Consumer<ProposalOutcome> onEnd;
    private final long startNanos;
    private final BitSet tried = new BitSet(0);
    private Proposal proposal;
    private Cause cause = Cause.NO_MAJORITY;
    private int restarts;
    private @Nullable Attempt attempt;
    /** Whether an attempt of this operation may have been applied, or may still be. */
    private boolean mayBeApplied;

    /** Whether a peer found the change late while this node did not, which a wrong clock can cause. */
    private boolean distrustsClocks;

    private @Nullable MemoryHold memory;
    private boolean ended;

    /**
     * @param hops how often the request has been forwarded: 0, 1 or 2
     * @param choosesSince whether the client left {@code since} to this node
     * @param mayBeCopy whether a {@code too-late} result must allow for unmarked copies of the request
     */
    record Job(Key key, Deadline deadline, int hops, boolean choosesSince, boolean mayBeCopy, RequestTimeline phases) {
        Job irrevocable() {
            return new Job(key, deadline.irrevocable(), hops, choosesSince, mayBeCopy, phases);
        }
    }

    /** @param onEnd called once by the deadline, possibly at the start */
    StrongOperation(
            StrongDependencies dependencies,
            Proposer proposer,
            Job job,
            Proposal proposal,
            Consumer<ProposalOutcome> onEnd) {
        this.dependencies = dependencies;
        this.proposer = proposer;
        this.job = job;
        this.proposal = proposal;
        this.startNanos = dependencies.shard().nowNanos();
        this.onEnd = dependencies
                .shard()
                .inFlight
                .track(
                        job.key,
                        job.deadline.millisUntilDue(startNanos),
                        onEnd,
                        () -> new Undecided(
                                Cause.NO_MAJORITY, proposal.command().isChange()));
    }

    /** Counts a client's read in the node's memory for reads. Call before the start. */
    StrongOperation chargedTo(String requestId) {
        if (proposal.command().isGet() && !proposal.command().isForFeed()) {
            memory = dependencies.shard().holdResults(requestId, job.key.bucket());
        }
        return this;
    }

    /** Returns {@code false} after failing the read, if there is no room for its value. */
    private boolean tryKeep(long valueBytes) {
        boolean kept = memory == null || memory.tryAdd(valueBytes);
        if (!kept) {
            end(new Decided(
                    RequestFailure.readMemoryFull(dependencies.shard().ports.memory())));
        }
        return kept;
    }

    void start(Route route) {
        dependencies.shard().timer.add(this);
        if (!proposal.command().isGet() || !tryLocalRead(route)) {
            tryNextProposer();
        }
    }

    /** Starts to confirm this node's record, unless it is about to change. Returns whether it has started. */
    private boolean tryLocalRead(Route route) {
        if (!proposer.mayPropose(route) || proposer.isBusy(job.key)) {
            return false;
        }
        RecordStore.Lookup lookup = dependencies.acceptor().records().lookup(KeySpace.LIVE, job.key);
        KeyRecord record = lookup instanceof RecordStore.Present present
                ? present.stored().record()
                : KeyRecord.empty(SiblingsMode.LWW);
        // A feed needs the timestamp of a purged key, which only a prepare takes from the owners' ledgers.
        if (lookup instanceof RecordStore.ReadFailed
                || (record.siblings().isEmpty() && proposal.command().isForFeed())
                || dependencies
                                .acceptor()
                                .millisUntilExpiry(
                                        job.key,
                                        record,
                                        dependencies.shard().ports.clock().wallMillis())
                        <= 0) {
            return false;
        }
        if (!tryKeep(record.valueBytes())) {
            return true;
        }
        proposer.confirm(route, job.key, record, failure -> {
            if (failure == null && proposal.command().isForFeed()) {
                end(new Decided(ProposalBatch.stateOf(record)));
            } else if (failure == null) {
                end(new Decided(new StrongResult.Read(
                        record.hasOnlyTombstones() ? null : record.siblings().get(0))));
            } else if (failure == Cause.NO_MAJORITY && isRetryWindowOver()) {
                giveUp();
            } else {
                tryNextProposer();
            }
        });
        return true;
    }

    private void tryNextProposer() {
        Route route = dependencies.owners().route(job.key);
        if (ended || route == null) {
            return;
        }
        if (job.deadline.hasPassed()) {
            cause = Cause.TIMED_OUT;
            giveUp();
            return;
        }
        int node = chooseProposer(route);
        if (node != NO_NODE) {
            tried.set(node);
            attempt = new Attempt(route, node);
            attempt.send();
        } else if (job.hops > 0 || isRetryWindowOver() || cause == Cause.DISK_FULL || cause == Cause.OVERLOADED) {
            giveUp();
        } else {
            restartAfterBackoff();
        }
    }

    private boolean isRetryWindowOver() {
        return dependencies.shard().nowNanos() - startNanos >= RETRY_WINDOW_NANOS;
    }

    private void restartAfterBackoff() {
        tried.clear();
        int backoffMillis = (int) BACKOFF_MILLIS.delay(restarts++);
        dependencies
                .shard()
                .ports
                .timers()
                .schedule(dependencies.shard().ports.randomness().nextInt(backoffMillis), this::tryNextProposer);
    }

    /** Returns the first usable owner in the partition's order that has not been tried, or {@link #NO_NODE}. */
    private int chooseProposer(Route route) {
        int self = route.view().selfIndex();
        boolean canProposeLocally = proposer.mayPropose(route) && !tried.get(self);
        boolean prefersRelay = false;
        int lastResort = NO_NODE;
        for (int node : job.hops < 2 ? OwnerClient.proposerOrder(route) : new int[0]) {
            if (node == self) {
                if (canProposeLocally && !prefersRelay) {
                    return self;
                }
            } else if (!dependencies.owners().isUsable(route, node)) {
                dependencies.owners().probe(route, node, job.key);
                prefersRelay |= job.hops == 0 && dependencies.owners().isAliveButUnreachable(route, node);
                lastResort = lastResort == NO_NODE
                                && !tried.get(node)
                                && !route.ring().isLost(node)
                                && (!OwnerClient.isRemote(route)
                                        || dependencies.owners().hasRespondedSince(node, startNanos))
                        ? node
                        : lastResort;
            } else if (!tried.get(node)) {
                return node;
            }
        }
        return canProposeLocally
                ? self
                : job.hops == 0 && !route.ring().isOwner(route.partition(), self) ? lastResort : NO_NODE;
    }

    /**
     * The request at one proposer. Once it is superseded its outcome is ignored, because a refusal would not be final.
     */
    private final class Attempt implements Shard.ReplyCallback {
        private final Route route;
        private final int node;
        private final boolean local;
        private final RequestTimeline.PendingReplicaRequest timing;
        private long lastResponseCount;
        private int silentTicks;
        private long probedAtNanos;
        /** How long an owner in another region has stayed silent after another one there responded. */
        private int overtakenTicks;

        Attempt(Route route, int node) {
            this.route = route;
            this.node = node;
            this.local = node == route.view().selfIndex();
            ReplicaAction localAction = proposal.command().isChange() ? ReplicaAction.WRITE : ReplicaAction.READ;
            this.timing = job.phases.startRequest(
                    local ? localAction : ReplicaAction.FORWARD,
                    route.view().name(node),
                    dependencies.shard().nowNanos());
        }

        void send() {
            if (local) {
                proposer.propose(job, proposal, this::onOutcome);
                return;
            }
            dependencies.shard().ports.metrics().forwarded();
            lastResponseCount = dependencies.owners().responseCount(node);
            Propose propose = new Propose(
                    route.partition(),
                    route.replicaSetVersion(),
                    job.key,
                    ProposalCodec.encode(proposal, startByMillis()),
                    job.hops > 0);
            dependencies
                    .owners()
                    .send(
                            route,
                            node,
                            propose,
                            job.deadline.millisUntilDue(dependencies.shard().nowNanos()),
                            this);
        }

        /** Receipts recognise a replaced attempt, so each one may start until the request's deadline. */
        private long startByMillis() {
            return proposal.command().isChange()
                            && !distrustsClocks
                            && route.ring().level().allows(FeatureLevel.DEADLINES)
                    ? dependencies.shard().startTimeAt(route, node, job.deadline.remainingMillis())
                    : 0;
        }

        @Override
        public void onReply(Reply reply) {
            try {
                onOutcome(
                        reply instanceof ForwardReply forwarded
                                ? ProposalCodec.decodeOutcome(forwarded.body())
                                : new Undecided(Cause.NO_MAJORITY, true));
            } catch (MalformedRecordException e) {
                onOutcome(new Undecided(Cause.NO_MAJORITY, true));
            }
        }

        @Override
        public void onFailure(PeerFailure failure) {
            boolean stale = failure.kind() == PeerFailure.Kind.STALE_RING;
            onOutcome(new Undecided(
                    stale ? Cause.PREEMPTED : Cause.NO_MAJORITY, failure.kind() == PeerFailure.Kind.AMBIGUOUS));
        }

        void onTick() {
            long responseCount =
                    local ? lastResponseCount + 1 : dependencies.owners().responseCount(node);
            silentTicks = responseCount == lastResponseCount ? silentTicks + 1 : 0;
            lastResponseCount = responseCount;
            if (OwnerClient.isRemote(route)) {
                onRemoteTick();
            } else if (silentTicks == PROBE_TICKS) {
                dependencies.owners().probe(route, node, job.key);
            } else if (silentTicks == SILENT_TICKS) {
                onSilence();
            }
        }

        private void onRemoteTick() {
            int[] owners = route.ring().current(route.partition()).toArray();
            if (silentTicks < REMOTE_PROBE_TICKS) {
                overtakenTicks = 0;
            } else if (silentTicks == REMOTE_PROBE_TICKS) {
                probedAtNanos = dependencies.shard().nowNanos();
                Arrays.stream(owners).forEach(owner -> dependencies.owners().probe(route, owner, job.key));
            } else if (dependencies.owners().isUnresponsive(node)
                    || (Arrays.stream(owners)
                                    .anyMatch(owner -> dependencies.owners().hasRespondedSince(owner, probedAtNanos))
                            && ++overtakenTicks >= SILENT_TICKS)) {
                onSilence();
            }
        }

        private void onSilence() {
            dependencies.owners().markUnresponsive(node);
            onOutcome(new Undecided(Cause.NO_MAJORITY, true));
        }

        private void onOutcome(ProposalOutcome outcome) {
            if (ended || !equals(attempt)) {
                return;
            }
            attempt = null;
            if (outcome instanceof Undecided undecided) {
                timing.failed(dependencies.shard().nowNanos(), undecided.cause().text());
                onUndecided(undecided);
            } else {
                timing.replied(dependencies.shard().nowNanos());
                onDecided((Decided) outcome);
            }
        }
    }

    private void onUndecided(Undecided undecided) {
        // An unreachable node reveals less about the cause than one that attempted the request.
        cause = undecided.cause() == Cause.NO_MAJORITY && cause == Cause.DISK_FULL ? cause : undecided.cause();
        if (undecided.cause() == Cause.TIMED_OUT && !distrustsClocks) {
            distrustsClocks = true;
            tried.clear();
        }
        if (undecided.mayBeApplied() && proposal.command().isChange()) {
            mayBeApplied = true;
            proposal = proposal.asRepeat();
            // Even if the client has gone: only a receipt keeps the open attempt from being applied much later.
            job = job.irrevocable();
        }
        if (undecided.cause() == Cause.BUCKET_FULL) {
            giveUp();
        } else if (undecided.cause() != Cause.PREEMPTED && undecided.cause() != Cause.OVERLOADED) {
            tryNextProposer();
        } else if (job.hops > 0 || undecided.cause() == Cause.OVERLOADED) {
            // Another proposer would only compete with one that is busy.
            giveUp();
        } else {
            restartAfterBackoff();
        }
    }

    private void onDecided(Decided decided) {
        Sibling value = decided.result() instanceof StrongResult.Read read ? read.value() : null;
        if (value != null && !tryKeep(value.content().value().length())) {
            return;
        }
        if (!(decided.result() instanceof StrongResult.OutsideReceiptWindow tooLate)) {
            end(decided);
        } else if (job.choosesSince && !mayBeApplied) {
            dependencies
                    .versionClock()
                    .observe(dependencies.shard().ports.clock().wallMillis(), tooLate.since());
            proposal = proposal.withSince(tooLate.since());
            tried.clear();
            tryNextProposer();
        } else if (job.hops > 0 && mayBeApplied) {
            // The sender must learn that an attempt of this node is still open.
            end(new Undecided(Cause.PREEMPTED, true));
        } else {
            Outcome outcome = mayBeApplied ? Outcome.UNKNOWN : job.mayBeCopy ? tooLate.outcome() : Outcome.NONE;
            end(new Decided(new StrongResult.OutsideReceiptWindow(tooLate.since(), outcome)));
        }
    }

    @Override
    public boolean onTick(long nowNanos) {
        if (!ended && nowNanos - job.deadline.dueNanos() >= 0) {
            mayBeApplied |= attempt != null && proposal.command().isChange();
            cause = Cause.TIMED_OUT;
            giveUp();
        } else if (!ended && attempt != null) {
            attempt.onTick();
        }
        if (ended && memory != null) {
            memory.release();
        }
        return !ended;
    }

    private void giveUp() {
        end(new Undecided(cause, mayBeApplied));
    }

    private void end(ProposalOutcome outcome) {
        if (!ended) {
            ended = true;
            onEnd.accept(outcome);
        }
    }
}
