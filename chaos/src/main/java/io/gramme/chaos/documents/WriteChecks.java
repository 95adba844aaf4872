package io.gramme.chaos.documents;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.documents.DocumentHistory.ViewConditions;
import io.gramme.chaos.oracle.ResponderTracker;
import io.gramme.chaos.oracle.Responders;
import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.WriteRequest.RetryStatus;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.node.store.causality.LiveView;
import io.gramme.node.store.document.PatchReceipts;

/** Checks the response to each attempt of a change, and derives what its coordinator had seen. */
final class WriteChecks {
    private final Cluster cluster;
    private final DocumentClients clients;
    private final ResponderTracker responderTracker;
    private final boolean fixedOwners;

    /** @param fixedOwners whether all attempts of a change reach the same owners, which lose nothing */
    WriteChecks(Cluster cluster, DocumentClients clients, ResponderTracker responderTracker, boolean fixedOwners) {
        this.cluster = cluster;
        this.clients = clients;
        this.responderTracker = responderTracker;
        this.fixedOwners = fixedOwners;
    }

    void onResult(DocumentChange change, WriteRequest request, int machine, WriteResult result) {
        if (result instanceof WriteResult.Written written) {
            String region = cluster.shape().topology().regionOf(machine);
            change.acks.add(written);
            change.mayHaveOtherDot |=
                    change.wasDuplicated() && (hasTinyBounds() || change.key.equals(RetryPatterns.FLOODED_KEY));
            change.ackResponders.add(responderTracker.of(
                    region, ResponderTracker.RequestedQuorum.of(request), written.achievedQuorum()));
            // A marked retry at a coordinator that had the first attempt finds its receipt or the eviction mark.
            change.mayLoseReceipt &= !(request.options().retryStatus() == RetryStatus.REPEAT
                    && change.attempts == 2
                    && change.forwards < 2
                    && change.acks.size() == 2
                    && written.context().covers(change.acks.get(0).dot()));
            if (!change.wrotePlainValue && (change.conditionView != null || !change.removals.isEmpty())) {
                checkPrecedingRead(change, precedingRead(change, region, written));
            }
            if (change.usesPaths && !change.removals.isEmpty()) {
                clients.count(CoverageEvent.PATCHED_BY_PATH);
            }
            if (change.renewedExpiryMillis != 0) {
                clients.count(CoverageEvent.DOCUMENT_RENEWED);
            }
            LiveView body = written.view();
            if (body != null) {
                AckPredicate read = precedingRead(change, region, written);
                clients.check(change.key, body, new ViewConditions("the response to " + change, read, 0));
            }
        } else if (result instanceof RequestFailure failure) {
            change.refusals += failure.outcome() == Outcome.NONE ? 1 : 0;
            checkRefusal(change, request, failure);
        }
        clients.history(change.key).onProgress(change);
    }

    /** Returns the acknowledgements that the read before a change must have included. */
    private AckPredicate precedingRead(DocumentChange change, String region, WriteResult.Written written) {
        Responders responders =
                responderTracker.ofPrecedingRead(region, change.key, written.achievedQuorum(), change.startNanos);
        boolean readWasApplied = !change.wasDuplicated() || fixedOwners;
        return readWasApplied ? clients.mustSee(responders, change.startNanos) : AckPredicate.NONE;
    }

    /** A condition, and a removal without a context, apply to the coordinator's record after a read at R. */
    private void checkPrecedingRead(DocumentChange change, AckPredicate read) {
        AckPredicate seen = (other, ack) ->
                (change.follows(other, ack) && other.endedNanos < change.startNanos) || read.test(other, ack);
        DocumentHistory history = clients.history(change.key);
        DocumentView conditionView = change.conditionView;
        if (conditionView != null) {
            clients.count(CoverageEvent.DOCUMENT_CONDITION_MET);
            history.check(conditionView.withoutContext(), new ViewConditions("the condition of " + change, seen, 0));
        }
        if (change.contextView == null) {
            history.recordSeen(change, fact -> seen.testAny(fact.change));
        }
    }

    /** Whether a few patches are enough to reach a bound on the requests that a document keeps. */
    boolean hasTinyBounds() {
        return cluster.simulation().network().keyFaults().scaled(PatchReceipts.MAX_RECEIPTS)
                < PatchReceipts.MAX_RECEIPTS;
    }

    private void checkRefusal(DocumentChange change, WriteRequest request, RequestFailure failure) {
        boolean justified = switch (failure.reason()) {
            case WRONG_TYPE -> change.invalid;
            case CONFLICT -> change.contextView != null;
            case PRECONDITION_FAILED -> change.conditionView != null;
            case TOO_LATE ->
                failure.outcome() == Outcome.UNKNOWN
                        && (request.options().retryStatus() == RetryStatus.LATE
                                || change.key.equals(RetryPatterns.FLOODED_KEY)
                                || change.conditionView != null
                                || hasTinyBounds());
            case INVALID_PATCH, COUNTER_OVERFLOW, DOCUMENT_TOO_LARGE, TOO_MANY_SIBLINGS -> false;
            default -> true;
        };
        if (!justified) {
            clients.reportProblem(change.key + ": " + change + " is valid, but was refused: " + failure.detail());
        } else if (failure.reason() == RequestFailure.Reason.CONFLICT) {
            clients.count(CoverageEvent.COUNTER_CONFLICT);
        } else if (failure.reason() == RequestFailure.Reason.TOO_LATE) {
            clients.count(CoverageEvent.PATCH_TOO_LATE);
        }
    }
}
