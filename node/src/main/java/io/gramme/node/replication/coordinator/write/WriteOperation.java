package io.gramme.node.replication.coordinator.write;

import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.RequestFailure.Reason;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.quorum.ConsistencyLevel;
import io.gramme.node.replication.coordinator.quorum.Route;
import io.gramme.node.replication.coordinator.read.QuorumRead;
import io.gramme.node.replication.coordinator.shard.Failures;
import io.gramme.node.replication.coordinator.shard.LocalCopy;
import io.gramme.node.replication.coordinator.shard.Shard;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.StoredRecord;
import org.jspecify.annotations.Nullable;

/**
 * One write that this node coordinates, as an owner or, if no owner is reachable, as a fallback (Dynamo 2007 §4.5). It
 * performs any required read, creates the new version on the local copy, and passes it to a {@link Replication}.
 * Confined to the shard's event loop.
 */
final class WriteOperation {
    private static final int RETRY_AFTER_MILLIS = 100;

    private final ClientWrite write;
    private final Shard shard;
    private final Route route;
    private final ConsistencyLevel level;
    private final PatchQueues patchQueues;
    private final WritePreparation preparation;
    private State state = State.NEW;

    private enum State {
        NEW,
        /** Reading a quorum, for a precondition or a delete without a context. */
        READING,
        /** Reading another owner's copy, because the local one is unreadable. */
        RECOVERING,
        /** Rejected, or handed over to replication or to another operation. */
        OVER
    }

    /** @param patchQueues takes over if the record is a document although this node's settings do not show that */
    WriteOperation(ClientWrite write, Route route, ConsistencyLevel level, PatchQueues patchQueues) {
        this.write = write;
        this.shard = write.shard();
        this.route = route;
        this.level = level;
        this.patchQueues = patchQueues;
        this.preparation = new WritePreparation(write, route);
    }

    void start() {
        if (WriteConditions.needsRead(write.request())) {
            readQuorum();
        } else {
            coordinate(null, null);
        }
    }

    private void transitionTo(State next) {
        boolean legal = state != State.OVER && next.compareTo(state) > 0;
        Invariants.check(legal, "write of %s: %s after %s", write.key(), next, state);
        state = next;
    }

    private void readQuorum() {
        transitionTo(State.READING);

        preparation.readQuorum(null, false, outcome -> {
            if (outcome instanceof QuorumRead.Merged read) {
                KeyRecord merged = read.merged();
                coordinate(merged, merged == null ? CausalContext.EMPTY : merged.context());
            } else {
                refuse(((QuorumRead.Failed) outcome).failure());
            }
        });
    }

    /**
     * Creates and stores the new version in one event loop task.
     *
     * @param quorumRecord the record from a quorum or another owner, which is merged into the local copy first
     * @param context the context to use if the client sent none
     */
    private void coordinate(@Nullable KeyRecord quorumRecord, @Nullable CausalContext context) {

        LocalCopy copy = shard.localCopy(write.store(), route, write.key(), level.count());
        if (!copy.isWritable()) {
            refuse(Failures.refused(Reason.QUORUM_FAILED, "this node does not currently hold the partition", 0, route));
            return;
        }
        if (!write.store().mayCoordinateWrite(write.key())) {
            refuse(Failures.refused(
                    Reason.OVERLOADED, WritePreparation.UNCHECKED_COPY_DETAIL, RETRY_AFTER_MILLIS, route));
            return;
        }
        WriteCore core = new WriteCore(level, route.preferences());
        VersionAssigner assigner = new VersionAssigner(write, route, copy);
        RequestFailure unreachable = preparation.checkWriteQuorum(core);
        StoredRecord local = copy.lookup();
        if (unreachable != null) {
            boolean mayBeStored = local == null || assigner.isAppliedIn(local);
            refuse(mayBeStored ? unreachable.withOutcome(Outcome.UNKNOWN) : unreachable);
            return;
        }
        if (local == null && state != State.RECOVERING) {
            recover(quorumRecord, context);
            return;
        }
        StoredRecord base = preparation.baseRecord(local, quorumRecord);
        if (base.record().isDocument() && write.request().options().mode() != WriteRequest.Mode.RESTORE_VERBATIM) {
            transitionTo(State.OVER);
            patchQueues.submit(write, route, level);
            return;
        }

        VersionAssigner.AssignResult assigned = assigner.assign(base, context);
        if (assigned instanceof VersionAssigner.Refused refused) {
            refuse(refused.failure());
            return;
        }
        transitionTo(State.OVER);
        Replication.Round round = new Replication.Round(route, copy, core);
        if (assigned instanceof VersionAssigner.Created created) {
            Replication.replicateNew(write, level, round, created);
        } else {
            Replication.replicateDuplicate(write, level, round, ((VersionAssigner.AlreadyApplied) assigned).write());
        }
    }

    /** Fetches another owner's copy first, because writing over an unreadable local copy would lose its versions. */
    private void recover(@Nullable KeyRecord quorumRecord, @Nullable CausalContext context) {
        transitionTo(State.RECOVERING);
        preparation.readOwners(1, write.remainingMillis(), outcome -> {
            if (outcome instanceof QuorumRead.Merged read) {
                coordinate(WritePreparation.merge(read.merged(), quorumRecord), context);
            } else {
                String detail = "the local copy cannot be read, and no other owner is reachable";
                refuse(Failures.refused(Reason.QUORUM_FAILED, detail, 0, route));
            }
        });
    }

    private void refuse(RequestFailure failure) {
        transitionTo(State.OVER);
        write.onResult().accept(failure);
    }
}
