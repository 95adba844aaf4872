package io.gramme.node.replication.feed;

import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.metrics.CoordinatorMetrics.Operation;
import io.gramme.node.base.requests.RequestTimeline;
import io.gramme.node.replication.coordinator.KeyRequest;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.quorum.ConsistencyLevel;
import io.gramme.node.replication.coordinator.quorum.Route;
import io.gramme.node.replication.coordinator.read.QuorumRead;
import io.gramme.node.replication.coordinator.read.ReadCore;
import io.gramme.node.replication.coordinator.read.ReadOperation;
import io.gramme.node.replication.coordinator.shard.Shard;
import io.gramme.node.replication.coordinator.shard.ShardStore;
import io.gramme.node.store.causality.HybridClock;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.LiveView;
import io.gramme.node.store.causality.RecordCodec;
import io.gramme.node.store.causality.Sibling;
import io.gramme.node.store.storage.Prefetcher;
import io.gramme.ring.Key;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * A feed's read of one key. Its result is on the disks of a majority of the owners, whatever the bucket's settings, so
 * no crash can take back an event and no later read can return an older state.
 *
 * @param fromAllOwners whether to merge the fsynced records of all owners instead, without that guarantee
 */
record StateRead(Key key, boolean fromAllOwners, Deadline deadline, RequestTimeline timeline)
        implements KeyRequest<StateRead.Result> {
    private static final ReadCore.Options WITHOUT_WRITE_BACK =
            new ReadCore.Options(false, null, true, true, false, null, null);

    /** A state or a failure. */
    sealed interface Result {}

    /** @param isOversized whether all owners were read, and their merge is too large for some heaps */
    record Read(Change change, LastReadSummary state, boolean isOversized) implements Result {
        Read(Change change, LastReadSummary state) {
            this(change, state, false);
        }
    }

    record Failed(RequestFailure failure) implements Result {}

    @Override
    public Operation operation() {
        return Operation.FEED;
    }

    @Override
    public String requestId() {
        return "feed";
    }

    @Override
    public StateRead withDeadline(Deadline newDeadline) {
        return new StateRead(key, fromAllOwners, newDeadline, timeline);
    }

    @Override
    public Result failed(RequestFailure failure) {
        return new Failed(failure);
    }

    void start(Shard shard, Route route, Consumer<Result> onResult) {
        shard.recordMemory.await(
                this,
                route,
                onResult,
                (hasWaited, onRead) -> read(shard, Objects.requireNonNull(shard.route(key)), onRead));
    }

    private void read(Shard shard, Route route, Consumer<Result> onResult) {
        ShardStore store = shard.store();
        if (store == null) {
            onResult.accept(failed(RequestFailure.of(
                    RequestFailure.Reason.STARTING, Outcome.NONE, "this node has not joined the ring yet")));
            return;
        }
        int owners = route.preferences().current().size();
        int quorum = fromAllOwners ? owners : owners / 2 + 1;
        ConsistencyLevel level = new ConsistencyLevel(quorum, quorum, false, true);
        ReadCore.Options options = fromAllOwners ? WITHOUT_WRITE_BACK : ReadCore.Options.DURABLE;
        ReadOperation.Query query = new ReadOperation.Query(key, level, options, shard.budgetMillis(this), timeline);
        new ReadOperation(shard, route, query, outcome -> onResult.accept(resultOf(outcome, shard, store)))
                .chargedTo("feed " + key.hash())
                .start();
    }

    private Result resultOf(QuorumRead outcome, Shard shard, ShardStore store) {
        if (outcome instanceof QuorumRead.Failed missed) {
            return failed(missed.failure());
        }
        KeyRecord record = ((QuorumRead.Merged) outcome).merged();
        if (record == null) {
            return new Read(new Change(key, null, Change.Kind.PURGED), LastReadSummary.ABSENT);
        }
        long nowMillis = shard.ports.clock().wallMillis();
        LiveView view = shard.liveView(record, shard.ports.buckets().settings(key.bucket()));
        Change change = view.isNotFound()
                ? new Change(key, null, removalKind(record), false, 0, 0, lastWriteMillis(record))
                : new Change(key, view, Change.Kind.VALUE, isRendered(view, record), 0, 0, 0);
        boolean isOversized = fromAllOwners
                && RecordCodec.sizeBound(record) + RecordCodec.MARKER_BYTES
                        > store.records().storage().maxCommonRecordBytes();
        return new Read(
                change, LastReadSummary.of(store.records().versionHash(record), record, view, nowMillis), isOversized);
    }

    /** A merge bucket may also return a value that was stored before it became one. That has a dot of the record. */
    private static boolean isRendered(LiveView view, KeyRecord record) {
        return record.sibling(view.siblings().get(0).dot()) == null;
    }

    /** Of a purged key, only the timestamp in its ledger entry remains. */
    private static long lastWriteMillis(KeyRecord record) {
        return record.siblings().stream()
                .mapToLong(version -> version.content().lastModifiedMillis())
                .max()
                .orElse(HybridClock.millis(record.hlc()));
    }

    /** The newest version decides. The receipts and resets of a live document are tombstones too. */
    private static Change.Kind removalKind(KeyRecord record) {
        return record.siblings().stream()
                .filter(version -> !record.isDocument() || !version.content().tombstone())
                .max(Sibling::byTimestamp)
                .map(newest -> newest.content().tombstone() ? Change.Kind.DELETED : Change.Kind.EXPIRED)
                .orElse(record.siblings().isEmpty() ? Change.Kind.PURGED : Change.Kind.DELETED);
    }

    @Override
    public Prefetcher.Part storedPart() {
        return Prefetcher.Part.READ;
    }
}
