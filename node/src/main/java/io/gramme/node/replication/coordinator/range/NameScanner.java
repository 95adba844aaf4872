package io.gramme.node.replication.coordinator.range;

import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.transport.AdminMessage.ScanNames;
import io.gramme.node.cluster.transport.AdminMessage.ScanReply;
import io.gramme.node.cluster.transport.Reply;
import io.gramme.node.cluster.transport.Transport.Responder;
import io.gramme.node.replication.coordinator.replica.ReplicaService;
import io.gramme.node.replication.coordinator.shard.Shard;
import io.gramme.node.replication.coordinator.shard.ShardStore;
import io.gramme.node.store.storage.KeyNames;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.NameCursor;
import io.gramme.node.store.storage.NameRange;
import io.gramme.node.store.storage.Prefetcher.Part;
import io.gramme.node.store.storage.ReplicaUse;
import io.gramme.node.store.storage.Storage;
import io.gramme.ring.Ring;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The owner's side of a scan of names, for peers and for this node's coordinator. Confined to the shard's loop. */
public final class NameScanner {
    private final Shard shard;

    /** The result of a scan. */
    sealed interface Result {}

    record Scan(NamePage page) implements Result {}

    /** The result of a scan without a page. */
    enum Declined implements Result {
        /** The partition's plain keys do not all have names yet. */
        NOT_INDEXED,
        /** This node does not own the partition, cannot read it, or may be missing keys. */
        UNAVAILABLE
    }

    public NameScanner(Shard shard) {
        this.shard = shard;
    }

    /** Starts serving peers. */
    public void listen(ReplicaService replicas) {
        shard.ports
                .transport()
                .handle(
                        ScanNames.class,
                        (scan, responder) -> replicas.runIfAdmitted(
                                scan.partition(),
                                scan.replicaSetVersion(),
                                responder,
                                () -> serve(scan, replicas, responder)));
    }

    private void serve(ScanNames scan, ReplicaService replicas, Responder responder) {
        if (!shard.refuseIfDiskIsBehind(responder)) {
            // The request is admitted again, because the ring may have changed during a wait for the disk.
            scan(
                    scan,
                    result -> replicas.servePartition(
                            scan.partition(), scan.replicaSetVersion(), responder, () -> reply(scan, result)));
        }
    }

    private static @Nullable Reply reply(ScanNames scan, Result result) {
        if (result instanceof Scan completed) {
            return new ScanReply(completed.page().encode(rangeOf(scan)));
        }
        return result == Declined.NOT_INDEXED ? new ScanReply(NamePage.NOT_INDEXED) : null;
    }

    /** Scans for this node's coordinator. The callback may run within the call, and never runs after a shutdown. */
    void scan(ScanNames scan, Consumer<Result> onResult) {
        shard.prefetcher().read(() -> scanNow(scan), onResult);
    }

    private static NameRange rangeOf(ScanNames scan) {
        return new NameRange(scan.from(), scan.to(), scan.reverse());
    }

    private void readAhead(Storage storage, ScanNames scan, Part part) {
        storage.prefetcher().readAhead(KeySpace.LIVE, part, () -> {
            try (NameCursor cursor = open(storage, scan)) {
                PageScan page = pageScan(storage, scan);
                return cursor == null
                        ? List.of()
                        : part == Part.HEADER ? page.keysToLookUp(cursor) : page.keysToPrefetch(cursor);
            }
        });
    }

    private Result scanNow(ScanNames scan) {
        Storage storage = trustedStorage(scan.partition());
        if (storage == null) {
            return Declined.UNAVAILABLE;
        }
        boolean includesPlainKeys = KeyNames.isPlain(scan.from()) || KeyNames.isPlain(scan.to());
        if (includesPlainKeys && !storage.names().hasIndexedPlainKeys(scan.partition())) {
            return Declined.NOT_INDEXED;
        }
        readAhead(storage, scan, Part.HEADER);
        readAhead(storage, scan, Part.RECORD);
        try (NameCursor cursor = open(storage, scan)) {
            NamePage page = cursor == null ? null : pageScan(storage, scan).run(cursor);
            return page == null ? Declined.UNAVAILABLE : new Scan(page);
        }
    }

    /** A page implies the absence of other keys, so it needs the same trust as a not-found. */
    private @Nullable Storage trustedStorage(int partition) {
        ShardStore store = shard.store();
        ClusterView view = shard.ports.views().current();
        Ring ring = view.ring();
        boolean isOwner = ring != null
                && partition < ring.shape().partitions().count()
                && ring.isOwner(partition, view.selfIndex());
        return store != null && isOwner && shard.trust().allows(partition, ReplicaUse.REPORT_ABSENCE)
                ? store.records().storage()
                : null;
    }

    private @Nullable NameCursor open(Storage storage, ScanNames scan) {
        return storage.names()
                .scan(scan.partition(), rangeOf(scan), shard.ports.clock().wallMillis());
    }

    private PageScan pageScan(Storage storage, ScanNames scan) {
        return new PageScan(storage, rangeOf(scan), scan.limit(), scan.includeRecords(), shard.ports.clock());
    }
}
