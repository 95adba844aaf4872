package io.gramme.node.replication.strong;

import io.gramme.common.time.Backoff;
import io.gramme.node.base.requests.Phases;
import io.gramme.node.base.requests.Phases.ReplicaAction;
import io.gramme.node.cluster.transport.ForwardMessage.Forwarded;
import io.gramme.node.cluster.transport.Reply;
import io.gramme.node.cluster.transport.StrongMessage.Propose;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.StrongCommand;
import io.gramme.node.replication.coordinator.StrongResult;
import io.gramme.node.replication.coordinator.quorum.Route;
import io.gramme.node.replication.coordinator.shard.PeerFailure;
import io.gramme.node.replication.coordinator.shard.RequestTimer;
import io.gramme.node.replication.coordinator.shard.Shard;
import io.gramme.node.replication.strong.Verdict.Decided;
import io.gramme.node.replication.strong.Verdict.Obstacle;
import io.gramme.node.replication.strong.Verdict.Undecided;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.node.store.causality.SiblingsMode;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.Space;
import io.gramme.ring.Key;
import java.util.Arrays;
import java.util.BitSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Takes one request to a proposer, and repeats it until it is decided. An owner first tries to confirm its own record for
 * a read. Which node proposes affects only speed, but all nodes prefer the same one so that ballots last. Confined to the
 * shard's event loop.
 *
 * <p>Only the node that received the request from the client backs off and starts over. A node that it forwards to may
 * relay it once, which avoids a broken link.
 *
 * <p>A node outside the home region always forwards. It cannot tell a silent owner from a slow link by time alone, so it
 * gives up on an owner only after another one has responded, or a probe has timed out. While the link is cut it sends
 * only probes, so that changes fail quickly and with a known outcome.
 */
final class StrongOperation implements RequestTimer.Timed {
    /** Silence is counted in ticks, so that a pause of this node does not count. */
    private static final int SILENT_TICKS = Owners.SILENCE_MILLIS / RequestTimer.TICK_MILLIS;

    private static final int PROBE_TICKS = 10;
    /** Longer than a round trip between regions. */
    private static final int REMOTE_PROBE_TICKS = 30;
    /** How long to try again while no proposer finds a majority. The SDK must get the failure within its 1 s. */
    private static final long PERSIST_NANOS = 500_000_000;

    private static final Backoff BACKOFF_MILLIS = new Backoff(8, 256);
    private static final int NO_NODE = -1;

    private final Parts parts;
    private final Proposer proposer;
    private final Job job;
    private final Consumer<Verdict> onEnd;
    private final long startNanos;
    private final BitSet tried = new BitSet(0);
    private Proposal proposal;
    private Obstacle obstacle = Obstacle.NO_MAJORITY;
    private int restarts;
    private @Nullable Attempt attempt;
    /** Whether an attempt of this operation may have been applied, or may still be. */
    private boolean open;

    private boolean ended;

    /**
     * @param hops how often the request has been forwarded: 0, 1 or 2
     * @param choosesSince whether the client left {@code since} to this node
     */
    record Job(Key key, long deadlineNanos, int hops, boolean choosesSince, Phases phases) {}

    /** @param onEnd called once by the deadline, possibly at the start */
    StrongOperation(Parts parts, Proposer proposer, Job job, Proposal proposal, Consumer<Verdict> onEnd) {
        this.parts = parts;
        this.proposer = proposer;
        this.job = job;
        this.proposal = proposal;
        this.onEnd = onEnd;
        this.startNanos = parts.shard().nowNanos();
    }

    void start(Route route) {
        parts.shard().timer.add(this);
        if (proposal.command().kind() != StrongCommand.Kind.GET || !readsLocally(route)) {
            next();
        }
    }

    /** Starts to confirm this node's record, unless it is about to change. Returns whether it has started. */
    private boolean readsLocally(Route route) {
        if (!proposer.mayPropose(route) || proposer.isBusy(job.key)) {
            return false;
        }
        RecordStore.Lookup lookup = parts.acceptor().records().lookup(Space.LIVE, job.key);
        KeyRecord record =
                lookup instanceof RecordStore.Held held ? held.stored().record() : KeyRecord.empty(SiblingsMode.LWW);
        if (lookup instanceof RecordStore.Broken
                || parts.acceptor()
                                .remainingMillis(
                                        job.key,
                                        record,
                                        parts.shard().ports.clock().wallMillis())
                        <= 0) {
            return false;
        }
        proposer.confirm(route, job.key, record, failure -> {
            if (failure == null) {
                end(new Decided(new StrongResult.Read(
                        record.holdsOnlyTombstones() ? null : record.siblings().get(0))));
            } else if (failure == Obstacle.NO_MAJORITY && hasPersisted()) {
                giveUp();
            } else {
                next();
            }
        });
        return true;
    }

    private void next() {
        Route route = parts.owners().route(job.key);
        if (ended || route == null) {
            return;
        }
        int node = choose(route);
        if (node != NO_NODE) {
            tried.set(node);
            attempt = new Attempt(route, node);
            attempt.send();
        } else if (job.hops > 0
                || hasPersisted()
                || obstacle == Obstacle.DISK_FULL
                || obstacle == Obstacle.OVERLOADED) {
            giveUp();
        } else {
            startOver();
        }
    }

    private boolean hasPersisted() {
        return parts.shard().nowNanos() - startNanos >= PERSIST_NANOS;
    }

    private void startOver() {
        tried.clear();
        int backoffMillis = (int) BACKOFF_MILLIS.delay(restarts++);
        parts.shard().ports.timers().schedule(parts.shard().ports.randomness().nextInt(backoffMillis), this::next);
    }

    /** Returns the first usable owner in the partition's order that has not been tried, or {@link #NO_NODE}. */
    private int choose(Route route) {
        int self = route.view().selfIndex();
        boolean here = proposer.mayPropose(route) && !tried.get(self);
        boolean detour = false;
        int lastResort = NO_NODE;
        for (int node : job.hops < 2 ? Owners.preference(route) : new int[0]) {
            if (node == self) {
                if (here && !detour) {
                    return self;
                }
            } else if (!parts.owners().isUsable(route, node)) {
                parts.owners().probe(route, node, job.key);
                detour |= job.hops == 0 && parts.owners().isCutOff(route, node);
                lastResort = lastResort == NO_NODE
                                && !tried.get(node)
                                && !route.ring().isLost(node)
                                && (!Owners.isRemote(route) || parts.owners().hasRespondedSince(node, startNanos))
                        ? node
                        : lastResort;
            } else if (!tried.get(node)) {
                return node;
            }
        }
        return here ? self : job.hops == 0 && !route.ring().isOwner(route.partition(), self) ? lastResort : NO_NODE;
    }

    /** The request at one proposer. Once it is superseded its verdict is ignored, because a refusal would not be final. */
    private final class Attempt implements Shard.OnAnswer {
        private final Route route;
        private final int node;
        private final boolean local;
        private final Phases.PendingReplicaRequest timing;
        private long responses;
        private int silentTicks;
        private long probedNanos;
        /** How long an owner in another region has stayed silent after another one there responded. */
        private int overtakenTicks;

        Attempt(Route route, int node) {
            this.route = route;
            this.node = node;
            this.local = node == route.view().selfIndex();
            ReplicaAction own = proposal.command().isChange() ? ReplicaAction.WRITE : ReplicaAction.READ;
            this.timing = job.phases.startRequest(
                    local ? own : ReplicaAction.FORWARD,
                    route.view().name(node),
                    parts.shard().nowNanos());
        }

        void send() {
            if (local) {
                proposer.propose(job.key, proposal, job.deadlineNanos, this::onVerdict);
                return;
            }
            parts.shard().ports.metrics().forwarded();
            responses = parts.owners().responses(node);
            Propose propose = new Propose(
                    route.partition(), route.setVersion(), job.key, ProposalCodec.encode(proposal), job.hops > 0);
            parts.owners()
                    .send(
                            route,
                            node,
                            propose,
                            (job.deadlineNanos - parts.shard().nowNanos()) / 1_000_000,
                            this);
        }

        @Override
        public void onReply(Reply reply) {
            try {
                onVerdict(
                        reply instanceof Forwarded forwarded
                                ? ProposalCodec.decodeVerdict(forwarded.body())
                                : new Undecided(Obstacle.NO_MAJORITY, true));
            } catch (MalformedRecordException malformed) {
                onVerdict(new Undecided(Obstacle.NO_MAJORITY, true));
            }
        }

        @Override
        public void onFailure(PeerFailure failure) {
            boolean stale = failure.kind() == PeerFailure.Kind.STALE_RING;
            onVerdict(new Undecided(
                    stale ? Obstacle.OUTBID : Obstacle.NO_MAJORITY, failure.kind() == PeerFailure.Kind.AMBIGUOUS));
        }

        void onTick() {
            long now = local ? responses + 1 : parts.owners().responses(node);
            silentTicks = now == responses ? silentTicks + 1 : 0;
            responses = now;
            if (Owners.isRemote(route)) {
                onRemoteTick();
            } else if (silentTicks == PROBE_TICKS) {
                parts.owners().probe(route, node, job.key);
            } else if (silentTicks == SILENT_TICKS) {
                onSilence();
            }
        }

        private void onRemoteTick() {
            int[] owners = route.ring().current(route.partition()).toArray();
            if (silentTicks < REMOTE_PROBE_TICKS) {
                overtakenTicks = 0;
            } else if (silentTicks == REMOTE_PROBE_TICKS) {
                probedNanos = parts.shard().nowNanos();
                Arrays.stream(owners).forEach(owner -> parts.owners().probe(route, owner, job.key));
            } else if (parts.owners().isSilent(node)
                    || (Arrays.stream(owners).anyMatch(owner -> parts.owners().hasRespondedSince(owner, probedNanos))
                            && ++overtakenTicks >= SILENT_TICKS)) {
                onSilence();
            }
        }

        private void onSilence() {
            parts.owners().onSilence(node);
            onVerdict(new Undecided(Obstacle.NO_MAJORITY, true));
        }

        private void onVerdict(Verdict verdict) {
            if (ended || !equals(attempt)) {
                return;
            }
            attempt = null;
            if (verdict instanceof Undecided undecided) {
                timing.failed(parts.shard().nowNanos(), undecided.obstacle().text());
                onUndecided(undecided);
            } else {
                timing.replied(parts.shard().nowNanos());
                onDecided((Decided) verdict);
            }
        }
    }

    private void onUndecided(Undecided verdict) {
        // A node that could not be reached says less about the cause than one that tried.
        obstacle = verdict.obstacle() == Obstacle.NO_MAJORITY && obstacle == Obstacle.DISK_FULL
                ? obstacle
                : verdict.obstacle();
        if (verdict.open() && proposal.command().isChange()) {
            open = true;
            proposal = proposal.repeated();
        }
        if (verdict.obstacle() != Obstacle.OUTBID && verdict.obstacle() != Obstacle.OVERLOADED) {
            next();
        } else if (job.hops > 0 || verdict.obstacle() == Obstacle.OVERLOADED) {
            // Another proposer would only compete with one that is busy.
            giveUp();
        } else {
            startOver();
        }
    }

    private void onDecided(Decided verdict) {
        if (!(verdict.result() instanceof StrongResult.TooLate late)) {
            end(verdict);
        } else if (job.choosesSince && !open) {
            parts.versions().observe(parts.shard().ports.clock().wallMillis(), late.since());
            proposal = proposal.withSince(late.since());
            tried.clear();
            next();
        } else if (job.hops > 0 && open) {
            // The sender must learn that an attempt of this node is still open.
            end(new Undecided(Obstacle.OUTBID, true));
        } else {
            end(new Decided(new StrongResult.TooLate(late.since(), open ? Outcome.UNKNOWN : Outcome.NONE)));
        }
    }

    @Override
    public boolean onTick(long nowNanos) {
        if (!ended && nowNanos - job.deadlineNanos >= 0) {
            open |= attempt != null && proposal.command().isChange();
            obstacle = Obstacle.TIMED_OUT;
            giveUp();
        } else if (!ended && attempt != null) {
            attempt.onTick();
        }
        return !ended;
    }

    private void giveUp() {
        end(new Undecided(obstacle, open));
    }

    private void end(Verdict verdict) {
        if (!ended) {
            ended = true;
            onEnd.accept(verdict);
        }
    }
}
