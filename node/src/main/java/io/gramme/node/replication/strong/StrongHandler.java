package io.gramme.node.replication.strong;

import io.gramme.node.base.admission.AdmissionGate;
import io.gramme.node.base.admission.BucketShare;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.metrics.AdmissionMetrics;
import io.gramme.node.base.requests.RequestTimeline;
import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.cluster.transport.ForwardMessage.ForwardReply;
import io.gramme.node.cluster.transport.Message;
import io.gramme.node.cluster.transport.Refusal;
import io.gramme.node.cluster.transport.Refusal.NotServed;
import io.gramme.node.cluster.transport.Reply;
import io.gramme.node.cluster.transport.StrongMessage.Accept;
import io.gramme.node.cluster.transport.StrongMessage.OwnerRequest;
import io.gramme.node.cluster.transport.StrongMessage.Prepare;
import io.gramme.node.cluster.transport.StrongMessage.Propose;
import io.gramme.node.cluster.transport.StrongMessage.VoteCheck;
import io.gramme.node.cluster.transport.Transport;
import io.gramme.node.cluster.transport.Transport.Responder;
import io.gramme.node.replication.coordinator.BucketRefusals;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.RequestFailure.FailedNode;
import io.gramme.node.replication.coordinator.RequestFailure.Reason;
import io.gramme.node.replication.coordinator.StrongCommand;
import io.gramme.node.replication.coordinator.StrongRequest;
import io.gramme.node.replication.coordinator.StrongResult;
import io.gramme.node.replication.coordinator.quorum.Route;
import io.gramme.node.replication.coordinator.replica.ReplicaService;
import io.gramme.node.replication.coordinator.shard.Shard;
import io.gramme.node.replication.strong.ProposalOutcome.Cause;
import io.gramme.node.replication.strong.ProposalOutcome.Decided;
import io.gramme.node.replication.strong.ProposalOutcome.Undecided;
import io.gramme.node.replication.strong.StrongOperation.Job;
import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.node.store.causality.RecordCodec;
import io.gramme.node.store.causality.RequestId;
import io.gramme.node.store.storage.Prefetcher.Part;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Key;
import io.gramme.ring.Regions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Serves the requests of clients and of other nodes for a shard's strong keys. Confined to the shard's event loop. */
final class StrongHandler {
    private static final int RETRY_MILLIS = 200;

    private final StrongDependencies dependencies;
    private final Shard shard;
    private final Proposer proposer;
    private final ReplicaService replicas;

    StrongHandler(StrongDependencies dependencies, ReplicaService replicas) {
        this.dependencies = dependencies;
        this.shard = dependencies.shard();
        this.proposer = new Proposer(dependencies);
        this.replicas = replicas;
    }

    void registerHandlers() {
        Transport transport = shard.ports.transport();
        transport.handle(
                Prepare.class,
                (prepare, responder) -> serve(
                        prepare,
                        prepare.key(),
                        0,
                        responder,
                        () -> dependencies.acceptor().prepare(prepare, replyTo(responder))));
        transport.handle(
                VoteCheck.class,
                (check, responder) -> serve(
                        check,
                        check.key(),
                        0,
                        responder,
                        () -> dependencies.acceptor().checkVote(check, replyTo(responder))));
        transport.handle(
                Accept.class,
                (accept, responder) -> serve(
                        accept, accept.key(), accept.record().length, responder, () -> onAccept(accept, responder)));
        transport.handle(
                Propose.class,
                (propose, responder) -> serve(
                        propose, propose.key(), propose.body().length, responder, () -> onPropose(propose, responder)));
    }

    private void serve(OwnerRequest request, @Nullable Key key, int requestBytes, Responder responder, Runnable work) {
        Part part = request instanceof VoteCheck ? Part.HEADER : Part.RECORD;
        if (key != null && shard.prefetcher().mustWait(key, part)) {
            if (shard.refuseIfDiskIsBehind(responder)) {
                return;
            }
            shard.prefetcher()
                    .whenCached(
                            key,
                            part,
                            requestBytes,
                            () -> replicas.runIfAdmitted(
                                    request.partition(), request.replicaSetVersion(), responder, work));
        } else {
            replicas.runIfAdmitted(request.partition(), request.replicaSetVersion(), responder, work);
        }
    }

    private static Consumer<Message> replyTo(Responder responder) {
        return response -> {
            if (response instanceof Reply reply) {
                responder.reply(reply);
            } else {
                responder.refuse((Refusal) response);
            }
        };
    }

    private void onAccept(Accept accept, Responder responder) {
        try {
            dependencies.acceptor().accept(accept, RecordCodec.decode(accept.record()), replyTo(responder));
        } catch (MalformedRecordException e) {
            responder.refuse(new NotServed(Refusal.Reason.MALFORMED));
        }
    }

    private void onPropose(Propose propose, Responder responder) {
        Route route = shard.route(propose.key());
        ProposalCodec.Forwarded forwarded;
        try {
            forwarded = ProposalCodec.decodeProposal(propose.body());
        } catch (MalformedRecordException e) {
            responder.refuse(new NotServed(Refusal.Reason.MALFORMED));
            return;
        }
        AdmissionGate gate = shard.ports.gate();
        BucketShare share = forwarded.proposal().command().isForFeed()
                ? null
                : shard.ports.buckets().share(propose.key().bucket());
        if (route == null || !proposer.mayPropose(route) || gate.isDraining()) {
            responder.refuse(new NotServed(Refusal.Reason.NOT_READY));
        } else if (!gate.tryAdmitClient(share)) {
            responder.reply(new ForwardReply(ProposalCodec.encode(new Undecided(Cause.OVERLOADED, false))));
        } else {
            int hops = propose.relayed() ? 2 : 1;
            boolean mayBeCopy = route.ring().level().allows(FeatureLevel.UNMARKED_COPIES);
            Proposal proposal = forwarded.proposal();
            Deadline deadline = proposal.command().isChange()
                    ? shard.deadlineOf(responder, forwarded.startByMillis())
                    : Deadline.after((responder.deadlineNanos() - shard.nowNanos()) / 1_000_000)
                            .started(shard.nowNanos());
            Job job = new Job(propose.key(), deadline, hops, false, mayBeCopy, new RequestTimeline());
            new StrongOperation(dependencies, proposer, job, proposal, outcome -> {
                        gate.release(share);
                        gate.leave(AdmissionMetrics.RequestOrigin.CLIENT);
                        responder.reply(new ForwardReply(ProposalCodec.encode(outcome)));
                    })
                    .start(route);
        }
    }

    /** Executes a client's request, or one of this node's own. */
    void start(StrongRequest request, Route route, Consumer<StrongResult> onResult) {
        StrongRequest.Attempt attempt = request.attempt();

        Job job = new Job(
                request.key(), request.deadline(), 0, attempt.since() == null, attempt.mayBeCopy(), request.timeline());
        new StrongOperation(
                        dependencies,
                        proposer,
                        job,
                        toProposal(request),
                        outcome -> onResult.accept(toResult(request, outcome)))
                .chargedTo(request.requestId())
                .start(route);
    }

    private Proposal toProposal(StrongRequest request) {
        StrongCommand command = request.command();
        if (!command.isChange()) {
            return new Proposal(command, 0, 0, false);
        }
        RequestId id = request.attempt().id();
        Long since = request.attempt().since();
        return new Proposal(
                withBucketTtl(request.key(), command),
                id == null ? shard.ports.randomness().nextLong() : Proposal.fingerprint(id, command),
                since != null
                        ? since
                        : dependencies
                                .versionClock()
                                .nextTimestamp(shard.ports.clock().wallMillis(), 0)
                                .hlc(),
                // A client that sends only an id cannot be relied on to mark its repeats.
                request.attempt().repeat() || request.attempt().mayBeCopy() || (id != null && since == null));
    }

    private StrongCommand withBucketTtl(Key key, StrongCommand command) {
        boolean applies = command.ttlMillis() == 0
                && !command.restore()
                && (command.kind() == StrongCommand.Kind.PUT || command.kind() == StrongCommand.Kind.ADD);
        Long ttlMillis = applies ? shard.ports.buckets().settings(key.bucket()).ttlMillis() : null;
        return ttlMillis == null ? command : command.withTtl(ttlMillis);
    }

    private StrongResult toResult(StrongRequest request, ProposalOutcome outcome) {
        if (outcome instanceof Undecided undecided) {
            boolean isLate = undecided.cause() == Cause.TIMED_OUT
                    && !undecided.mayBeApplied()
                    && request.deadline().hasPassed();
            return request.failed(isLate ? RequestFailure.late(request.deadline()) : toFailure(request, undecided));
        }
        StrongResult result = ((Decided) outcome).result();
        if (!(result instanceof StrongResult.OutsideReceiptWindow tooLate)) {
            return result;
        }
        dependencies.metrics().requestOlderThanReceipts();
        return request.attempt().repeat()
                ? new StrongResult.OutsideReceiptWindow(tooLate.since(), Outcome.UNKNOWN)
                : tooLate;
    }

    private RequestFailure toFailure(StrongRequest request, Undecided undecided) {
        Route route = Invariants.checkNotNull(dependencies.owners().route(request.key()), "a ring is known");
        Reason reason = switch (undecided.cause()) {
            case PREEMPTED, NO_MAJORITY, NOT_READY -> Reason.NO_MAJORITY;
            case DISK_FULL -> Reason.DISK_FULL;
            case BUCKET_FULL -> Reason.QUOTA_EXCEEDED;
            case OVERLOADED -> Reason.OVERLOADED;
            case TIMED_OUT -> Reason.QUORUM_TIMEOUT;
        };
        String detail = switch (reason) {
            case DISK_FULL ->
                "too few of the key's owners have disk space for a majority; reads and deletes may still work";
            case QUOTA_EXCEEDED -> BucketRefusals.QUOTA_DETAIL;
            case OVERLOADED ->
                "the key's proposer has too many queued requests or no memory for its value, or the owners' disks are behind";
            case QUORUM_TIMEOUT ->
                "a majority of the key's owners" + inHomeRegion(route) + " did not agree within "
                        + request.deadline().timeoutMillis() + " ms";
            default -> describeNoMajority(route);
        };
        List<FailedNode> failed = new ArrayList<>();
        for (int node : route.ring().current(route.partition()).toArray()) {
            boolean isSelf = node == route.view().selfIndex();
            if (isSelf ? !proposer.mayPropose(route) : !dependencies.owners().isUsable(route, node)) {
                failed.add(new FailedNode(
                        route.view().name(node),
                        isSelf ? "does not vote" : dependencies.owners().describeUnusable(node)));
            }
        }
        // Clients take a definite refusal of the quota for a receipt, which rules out all other copies.
        boolean lacksReceipt = reason == Reason.QUOTA_EXCEEDED;
        Outcome outcome = undecided.mayBeApplied() || lacksReceipt ? Outcome.UNKNOWN : Outcome.NONE;
        int retryMillis = reason == Reason.QUORUM_TIMEOUT || lacksReceipt ? 0 : RETRY_MILLIS;
        return new RequestFailure(reason, 0, 0, failed, outcome, detail, null, null, retryMillis, route.epoch());
    }

    private static String inHomeRegion(Route route) {
        Regions regions = route.ring().regions();
        return regions.isMultiRegion() ? " in the home region " + regions.home().name() : "";
    }

    private String describeNoMajority(Route route) {
        int[] owners = route.ring().current(route.partition()).toArray();
        boolean cutOff = OwnerClient.isRemote(route)
                && Arrays.stream(owners)
                        .allMatch(node -> dependencies.owners().isUnresponsive(node)
                                || route.view().peer(node).liveness().isDeadOrLeft());
        if (cutOff) {
            return HomeRegionLists.unreachableMessage(route.ring());
        }
        return route.ring().regions().homeChange().isPending()
                ? HomeRegionLists.handoverMessage(route.ring())
                : "a strong key needs a majority of its owners" + inHomeRegion(route)
                        + ", but too few of them respond and vote; see gramme cluster health";
    }
}
