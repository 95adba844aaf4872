package io.gramme.chaos.oracle;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.node.store.causality.CausalContext;
import java.util.List;

/** Checks the writes that depend on a quorum read: those with {@code If-Match} or a returned body, and forced deletes. */
public final class ConditionCheck {
    private final ReadCheck reads;

    public ConditionCheck(ReadCheck reads) {
        this.reads = reads;
    }

    /** Call after the oracle has recorded the result. It checks that a write replaced only the matched versions. */
    public void check(LogicalWrite write, WriteRequest request, WriteResult result, String region) {
        List<String> etags = request.options().preconditions().ifMatch();
        if (result instanceof RequestFailure failure) {
            if (failure.reason() == RequestFailure.Reason.PRECONDITION_FAILED
                    && failure.etag() != null
                    && etags.contains(failure.etag())) {
                reads.oracle()
                        .reportProblem(write + " of " + write.key() + " was refused although its ETag is current");
            }
        } else if (write.isDeleteWithoutContext()
                || !etags.isEmpty()
                || request.options().returnBody()) {
            checkFresh(write, request, (WriteResult.Written) result, region);
        }
    }

    /** The response's context is that of the quorum read, unless a second owner recognized a forwarded attempt. */
    private void checkFresh(LogicalWrite write, WriteRequest request, WriteResult.Written written, String region) {
        boolean mayBeRepeated = reads.responderTracker().hadLocalFault()
                || request.deadline().timeoutMillis() < Cluster.BUDGET_MILLIS
                || reads.responderTracker().hasRegions();
        if (!mayBeRepeated || !CausalContext.of(written.dot(), 0).covers(written.context())) {
            Responders responders = reads.responderTracker()
                    .ofPrecedingRead(region, write.key(), written.achievedQuorum(), write.startNanos());
            ReadCheck.IssuedRead read =
                    new ReadCheck.IssuedRead(write.key(), write.startNanos(), null, 0, 0, 0, responders);
            reads.checkFresh(
                    read,
                    reads.oracle().history(write.key()),
                    written.achievedQuorum(),
                    written.context(),
                    "the read of " + write);
        }
    }
}
