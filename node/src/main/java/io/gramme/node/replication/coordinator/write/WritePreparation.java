package io.gramme.node.replication.coordinator.write;

import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.replication.coordinator.ReadRequest;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.quorum.ConsistencyLevel;
import io.gramme.node.replication.coordinator.quorum.QuorumResult;
import io.gramme.node.replication.coordinator.quorum.Quorums;
import io.gramme.node.replication.coordinator.quorum.Route;
import io.gramme.node.replication.coordinator.read.QuorumRead;
import io.gramme.node.replication.coordinator.read.ReadCore;
import io.gramme.node.replication.coordinator.read.ReadOperation;
import io.gramme.node.replication.coordinator.shard.Failures;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.SiblingsMode;
import io.gramme.node.store.causality.StoredRecord;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The reads and checks that precede both a plain write and a commit of patches. Confined to the shard's event loop. */
record WritePreparation(ClientWrite write, Route route) {
    static final String UNCHECKED_COPY_DETAIL = "this node's restored copy of the key has not been checked yet";

    /**
     * Reads R replicas.
     *
     * @param readAfter the versions that the result must include, if any
     * @param needsOwner whether an owner must be among them, because the local copy is unreadable
     */
    void readQuorum(@Nullable CausalContext readAfter, boolean needsOwner, Consumer<QuorumRead> onRead) {
        WriteRequest request = write.request();
        ReadRequest read =
                new ReadRequest(request.key(), null, null, request.deadline(), false, null, request.requestId());
        Quorums.Result quorum = Quorums.read(read, write.bucket(), write.shard().settings, route);
        ConsistencyLevel level = quorum.level();
        if (level == null) {
            onRead.accept(
                    new QuorumRead.Failed(Invariants.checkNotNull(quorum.failure(), "neither level nor failure")));
            return;
        }
        ReadCore.Options options = new ReadCore.Options(false, readAfter, true);
        read(needsOwner ? level.withAnOwner() : level, options, write.remainingMillis(), onRead);
    }

    /** Reads the given number of owners, and no fallback. */
    void readOwners(int count, long budgetMillis, Consumer<QuorumRead> onRead) {
        read(new ConsistencyLevel(count, count, false), ReadCore.Options.PLAIN, budgetMillis, onRead);
    }

    private void read(
            ConsistencyLevel level, ReadCore.Options options, long timeoutMillis, Consumer<QuorumRead> onRead) {
        ReadCore.Options withRemoteRecord = options.including(write.remoteRecord());
        int clampedMillis = (int) Math.max(1, timeoutMillis);
        ReadOperation.Query query = new ReadOperation.Query(
                write.key(),
                level,
                withRemoteRecord,
                clampedMillis,
                write.request().timeline());
        new ReadOperation(write.shard(), route, query, onRead).start();
    }

    /** Counts and returns the failure if too few replicas are reachable for W; otherwise returns {@code null}. */
    @Nullable
    RequestFailure checkWriteQuorum(WriteCore core) {
        QuorumResult unreachable = core.checkReachable();
        if (unreachable == null) {
            return null;
        }
        write.shard().ports.metrics().quorumMissed(write.request().operation(), Failures.missReasonOf(unreachable));
        return Failures.quorumMissed(unreachable, core.replicas(), route);
    }

    /**
     * Returns the record to write on: a read's result merged into the local copy, which is null if it is unreadable.
     */
    StoredRecord baseRecord(@Nullable StoredRecord local, @Nullable KeyRecord read) {
        if (read == null) {
            return local != null ? local : StoredRecord.unmarked(KeyRecord.empty(SiblingsMode.KEEP));
        }
        return local == null
                        || (local.record().context().isEmpty()
                                && local.record().siblings().isEmpty())
                ? StoredRecord.unmarked(read)
                : local.receive(read, write.store().records().identity());
    }

    /** Merges the results of two reads, each of which is {@code null} if it found no record. */
    static @Nullable KeyRecord merge(@Nullable KeyRecord first, @Nullable KeyRecord second) {
        return first == null ? second : second == null ? first : KeyRecord.merge(first, second);
    }
}
