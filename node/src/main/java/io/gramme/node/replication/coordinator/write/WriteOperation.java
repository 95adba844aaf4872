package io.gramme.node.replication.coordinator.write;

import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.RequestFailure.Reason;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.quorum.ConsistencyLevel;
import io.gramme.node.replication.coordinator.quorum.Route;
import io.gramme.node.replication.coordinator.shard.Failures;
import io.gramme.node.replication.coordinator.shard.LocalCopy;
import io.gramme.node.replication.coordinator.shard.Shard;
import io.gramme.node.store.causality.RequestTag;
import io.gramme.node.store.causality.StoredRecord;
import java.util.List;
import java.util.Objects;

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
    private final RequestCheck check;
    private final WritePreparation preparation;

    WriteOperation(ClientWrite write, Route route, ConsistencyLevel level, LocalWrites localWrites) {
        WriteRequest request = write.request();
        this.write = write;
        this.shard = write.shard();
        this.route = route;
        this.level = level;
        this.patchQueues = localWrites.patches;
        this.check = new RequestCheck(
                write,
                () -> RequestTag.of(
                                Objects.requireNonNull(request.id()),
                                request.mutation().content())
                        .fingerprint());
        WritePreparation.Subject subject = new WritePreparation.Subject(
                write, List.of(check), level, false, WriteConditions.needsRead(request), null);
        this.preparation = new WritePreparation(subject, route, localWrites.fullReads);
    }

    /** Starts the write, and continues it after each read. The last call creates and stores the new version. */
    void advance() {
        LocalCopy copy = shard.localCopy(write.store(), route, write.key(), level.count());
        if (!copy.isWritable()) {
            write.onResult()
                    .accept(Failures.refused(
                            Reason.QUORUM_FAILED, "this node does not currently hold the partition", 0, route));
            return;
        }
        if (!write.store().mayCoordinateWrite(write.key())) {
            write.onResult()
                    .accept(Failures.refused(
                            Reason.OVERLOADED, WritePreparation.UNCHECKED_COPY_DETAIL, RETRY_AFTER_MILLIS, route));
            return;
        }
        WriteCore core = new WriteCore(level, route.preferences());
        StoredRecord local = copy.lookup();
        StoredRecord base = preparation.baseRecord(local);
        RequestFailure unreachable = preparation.checkWriteQuorum(core);
        if (unreachable != null) {
            fail(unreachable, copy);
        } else if (base.record().isDocument()
                && write.request().options().mode() != WriteRequest.Mode.RESTORE_VERBATIM) {
            // The bucket's setting has not reached this node yet.
            patchQueues.submit(write, route, level);
        } else if (!preparation.startRead(
                local,
                base.record(),
                new WritePreparation.Continuation(this::advance, failure -> fail(failure, copy)))) {
            apply(base, new Replication.Round(route, copy, core, preparation.ballot()));
        }
    }

    private void apply(StoredRecord base, Replication.Round round) {
        RequestFailure overtaken = preparation.checkFence(base.record());
        if (overtaken != null) {
            fail(overtaken, round.copy());
            return;
        }
        preparation.takeFullReadMillis(base.record());
        switch (new VersionAssigner(check, preparation, route, round.copy()).assign(base)) {
            case VersionAssigner.Refused(RequestFailure failure) ->
                write.onResult().accept(failure);
            case VersionAssigner.Created created -> Replication.replicateNew(write, level, round, created);
            case VersionAssigner.AlreadyApplied(var duplicate) ->
                Replication.replicateDuplicate(write, level, round, duplicate);
        }
    }

    private void fail(RequestFailure failure, LocalCopy copy) {
        write.onResult().accept(preparation.failureOf(check, failure, copy.lookup()));
    }
}
