package io.gramme.node.replication.coordinator.service;

import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.metrics.CoordinatorMetrics.Operation;
import io.gramme.node.base.requests.RequestTimeline;
import io.gramme.node.replication.coordinator.KeyRequest;
import io.gramme.node.replication.coordinator.ListRequest;
import io.gramme.node.replication.coordinator.ListResult;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.Selection;
import io.gramme.ring.Key;

/** A request for a page of a collection, which is routed, admitted and measured like a request for its key. */
record RangeRequest(Selection.OfCollection selection, ListRequest list, Deadline deadline)
        implements KeyRequest<ListResult> {
    @Override
    public Key key() {
        return selection.collection();
    }

    @Override
    public Operation operation() {
        return Operation.RANGE;
    }

    @Override
    public String requestId() {
        return list.requestId();
    }

    @Override
    public RequestTimeline timeline() {
        return list.timeline();
    }

    @Override
    public RangeRequest withDeadline(Deadline newDeadline) {
        return new RangeRequest(selection, list, newDeadline);
    }

    @Override
    public ListResult failed(RequestFailure failure) {
        return failure;
    }
}
