package io.gramme.node.replication.coordinator.write;

import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.cluster.buckets.BucketSettings;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.ReadRequest;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.RequestFailure.Reason;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.quorum.ConsistencyLevel;
import io.gramme.node.replication.coordinator.quorum.QuorumResult;
import io.gramme.node.replication.coordinator.quorum.Quorums;
import io.gramme.node.replication.coordinator.quorum.Route;
import io.gramme.node.replication.coordinator.read.QuorumRead;
import io.gramme.node.replication.coordinator.read.ReadCore;
import io.gramme.node.replication.coordinator.read.ReadOperation;
import io.gramme.node.replication.coordinator.shard.Failures;
import io.gramme.node.replication.coordinator.shard.LocalCopy;
import io.gramme.node.replication.coordinator.shard.Shard;
import io.gramme.node.replication.coordinator.shard.ShardStore;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.SiblingsMode;
import io.gramme.node.store.causality.StoredRecord;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One write that this node coordinates, as an owner or, if no owner is reachable, as a fallback (Dynamo 2007 §4.5). It
 * performs any required read, creates the new version on the local copy, and passes it to a {@link Replication}.
 * Confined to the shard's event loop.
 */
final class WriteOperation {
    static final String UNCHECKED = "this node's restored copy of the key has not been checked yet";

    private static final int AGAIN_MILLIS = 100;

    private final ClientWrite write;
    private final Shard shard;
    private final Route route;
    private final Runnable asDocument;
    private State state = State.NEW;
    /** The number of the pause after which the quorum read started, 0 for none. */
    private int heardAfter;

    private enum State {
        NEW,
        /** Reading a quorum, for a precondition or for writes that this node missed during a pause. */
        READING,
        /** Reading another owner's copy, because the local one is unreadable. */
        RECOVERING,
        /** Rejected, or handed over to replication. */
        OVER
    }

    /** @param asDocument takes over if the record is a document although this node's settings do not say so */
    WriteOperation(ClientWrite write, Route route, Runnable asDocument) {
        this.write = write;
        this.shard = write.shard();
        this.asDocument = asDocument;
        this.route = route;
    }

    void start() {
        Quorums.Result quorum = Quorums.write(write.request().options(), write.bucket(), shard.settings, route);
        ConsistencyLevel level = quorum.level();
        RequestFailure blind = WriteConditions.lackOfContext(write.request(), route);
        if (level == null) {
            refuse(Invariants.present(quorum.failure(), "a quorum without level and failure"));
        } else if (blind != null) {
            refuse(blind);
        } else if (WriteConditions.needRead(write.request()) || mayBeLate()) {
            readQuorum(level);
        } else {
            coordinate(level, null, null);
        }
    }

    private void become(State next) {
        boolean legal = state != State.OVER && next.compareTo(state) > 0;
        Invariants.check(legal, "write of %s: %s after %s", write.key(), next, state);
        state = next;
    }

    /**
     * Whether this may be a delayed attempt of a write that succeeded elsewhere while this node was paused. In an LWW
     * bucket, its fresh timestamp would override newer writes. A quorum read detects this, because the replicas know
     * the request id.
     */
    private boolean mayBeLate() {
        if (write.request().id() == null || write.bucket().siblings() != BucketSettings.Siblings.LWW) {
            return false;
        }
        int pause = shard.pauses.latest();
        return pause != 0 && pause != heardAfter;
    }

    /** Reads R replicas, to evaluate a precondition or to detect a delayed attempt. */
    private void readQuorum(ConsistencyLevel level) {
        become(State.READING);
        heardAfter = shard.pauses.latest();
        WriteRequest request = write.request();
        ReadRequest read =
                new ReadRequest(request.key(), null, null, request.budgetMillis(), false, null, request.requestId());
        Quorums.Result quorum = Quorums.read(read, write.bucket(), shard.settings, route);
        ConsistencyLevel readGoal = quorum.level();
        if (readGoal == null) {
            refuse(Invariants.present(quorum.failure(), "a quorum without level and failure"));
            return;
        }
        read(readGoal, outcome -> {
            if (outcome instanceof QuorumRead.Merged shown) {
                KeyRecord merged = shown.merged();
                CausalContext context = merged == null ? CausalContext.EMPTY : merged.context();
                coordinate(level, merged, WriteConditions.needRead(request) ? context : null);
            } else {
                refuse(((QuorumRead.Missed) outcome).failure());
            }
        });
    }

    private void read(ConsistencyLevel level, Consumer<QuorumRead> onRead) {
        int budget = (int) Math.max(1, write.leftMillis());
        ReadOperation.Query query = new ReadOperation.Query(
                write.key(),
                level,
                ReadCore.Options.PLAIN.including(write.elsewhere()),
                budget,
                write.request().phases());
        new ReadOperation(shard, route, query, onRead).start();
    }

    /**
     * Creates and stores the new version in one event loop task.
     *
     * @param shown the record from a quorum or another owner, which is merged into the local copy first
     * @param context the context to use if the client sent none
     */
    private void coordinate(ConsistencyLevel level, @Nullable KeyRecord shown, @Nullable CausalContext context) {
        if (mayBeLate()) {
            // The node paused again after the quorum read.
            refuse(Failures.refused(
                    Reason.OVERLOADED, "this node was paused and may have missed newer writes", AGAIN_MILLIS, route));
            return;
        }
        LocalCopy copy = shard.localCopy(write.store(), route, write.key(), level.count());
        if (!copy.isWritable()) {
            refuse(Failures.refused(Reason.QUORUM_FAILED, "this node does not currently hold the partition", 0, route));
            return;
        }
        if (!write.store().mayBaseWrite(write.key())) {
            refuse(Failures.refused(Reason.OVERLOADED, UNCHECKED, AGAIN_MILLIS, route));
            return;
        }
        WriteCore core = new WriteCore(level, route.preferences());
        VersionAssigner versions = new VersionAssigner(write, route, copy);
        QuorumResult impossible = core.refusal();
        if (impossible != null) {
            shard.ports.metrics().quorumMissed(write.request().mutation().operation(), Failures.missOf(impossible));
            refuse(Failures.missed(truth(impossible, copy.lookup(), versions), core.replicas(), route));
            return;
        }
        StoredRecord base = copy.lookup();
        if (base == null && state != State.RECOVERING) {
            recover(level, shown, context);
            return;
        }
        StoredRecord known = union(base, shown, write.store());
        if (known.record().isDocument()) {
            become(State.OVER);
            asDocument.run();
            return;
        }
        VersionAssigner.Assigned assigned = versions.assign(known, context);
        if (assigned instanceof VersionAssigner.Refused refused) {
            refuse(refused.failure());
            return;
        }
        become(State.OVER);
        Replication.Round round = new Replication.Round(route, copy, core);
        if (assigned instanceof VersionAssigner.New fresh) {
            Replication.ofNew(write, level, round, fresh);
        } else {
            Replication.ofKnown(write, level, round, ((VersionAssigner.Repeated) assigned).write());
        }
    }

    /** Reports an unknown outcome if an earlier attempt may already have stored the write on this node. */
    private static QuorumResult truth(QuorumResult impossible, @Nullable StoredRecord base, VersionAssigner versions) {
        return base == null || versions.knows(base)
                ? new QuorumResult(impossible.failure(), impossible.needed(), impossible.got(), Outcome.UNKNOWN)
                : impossible;
    }

    /** Merges the result of a read into the local copy, which is {@code null} if it is unreadable. */
    static StoredRecord union(@Nullable StoredRecord base, @Nullable KeyRecord shown, ShardStore store) {
        boolean empty = base == null
                || (base.record().context().isEmpty()
                        && base.record().siblings().isEmpty());
        if (base != null && (shown == null || !empty)) {
            return shown == null ? base : base.receive(shown, store.records().identity());
        }
        return StoredRecord.unmarked(shown == null ? KeyRecord.empty(SiblingsMode.KEEP) : shown);
    }

    /** Fetches another owner's copy first, because writing over an unreadable local copy would lose its versions. */
    private void recover(ConsistencyLevel level, @Nullable KeyRecord shown, @Nullable CausalContext context) {
        become(State.RECOVERING);
        read(new ConsistencyLevel(1, 1, false), outcome -> {
            if (outcome instanceof QuorumRead.Merged read) {
                KeyRecord recovered = read.merged();
                if (recovered != null && shown != null) {
                    recovered = KeyRecord.merge(recovered, shown);
                }
                coordinate(level, recovered == null ? shown : recovered, context);
            } else {
                refuse(Failures.refused(
                        Reason.QUORUM_FAILED,
                        "the local copy cannot be read, and no other owner is reachable",
                        0,
                        route));
            }
        });
    }

    private void refuse(RequestFailure failure) {
        become(State.OVER);
        write.onResult().accept(failure);
    }
}
