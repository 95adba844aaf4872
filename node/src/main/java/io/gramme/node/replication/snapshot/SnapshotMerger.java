package io.gramme.node.replication.snapshot;

import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.runtime.DurableCell;
import io.gramme.node.base.runtime.Files;
import io.gramme.node.cluster.buckets.BucketSettings.Siblings;
import io.gramme.node.cluster.buckets.StoredBuckets;
import io.gramme.node.replication.handoff.Hints;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.LiveView;
import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.node.store.causality.RecordCodec;
import io.gramme.node.store.causality.SiblingsMode;
import io.gramme.node.store.document.Documents;
import io.gramme.node.store.storage.Space;
import io.gramme.node.store.storage.engine.ClusterManifest;
import io.gramme.node.store.storage.engine.SnapshotReader;
import io.gramme.node.store.storage.mapdb.MapDbRuns;
import io.gramme.ring.Key;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Reads the parts of a cluster snapshot in place and merges them, returning each key once with the siblings that a read
 * would have returned. The result can be imported into any cluster of any size, because an import writes the keys
 * again.
 */
public final class SnapshotMerger implements AutoCloseable {
    /** The owners' copies, and the hints for owners that were down. */
    private static final List<Space> SPACES = List.of(Space.LIVE, Space.HINT);

    private final List<SnapshotReader> readers = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private final StoredBuckets buckets = new StoredBuckets();
    private final Clock clock;

    private SnapshotMerger(Clock clock) {
        this.clock = clock;
    }

    /**
     * One part of a snapshot.
     *
     * @param name the directory's name, for messages
     * @param buckets the cell in it that holds the bucket settings
     */
    public record PartDirectory(String name, Files files, DurableCell buckets) {}

    /** Receives the keys, in partition order. */
    @FunctionalInterface
    public interface KeySink {
        void onKey(Key key, LiveView view) throws IOException;
    }

    /** @throws IOException if a directory is not a complete snapshot part; the message names it */
    public static SnapshotMerger open(List<PartDirectory> directories, Clock clock) throws IOException {
        SnapshotMerger all = new SnapshotMerger(clock);
        try {
            List<ClusterManifest> manifests = new ArrayList<>();
            for (PartDirectory directory : directories) {
                try {
                    all.readers.add(SnapshotReader.open(directory.files, MapDbRuns::new));
                } catch (IOException fault) {
                    throw new IOException(directory.name + " is not a snapshot part: " + fault.getMessage(), fault);
                }
                ClusterManifest.read(directory.files, "").ifPresent(manifests::add);
                all.readBuckets(directory);
            }
            all.compare(manifests);
            return all;
        } catch (IOException | RuntimeException fault) {
            all.close();
            throw fault;
        }
    }

    /** Loads the bucket settings, which affect reads. Snapshots from earlier releases have none. */
    private void readBuckets(PartDirectory directory) {
        try {
            directory.buckets.read().ifPresent(buckets::add);
        } catch (IOException | IllegalArgumentException fault) {
            warnings.add("the bucket settings in " + directory.name
                    + " cannot be read: a key of a bucket with siblings: lww may"
                    + " have older values in addition to the newest");
        }
    }

    private void compare(List<ClusterManifest> manifests) throws IOException {
        if (readers.stream().map(SnapshotReader::partitions).distinct().count() > 1) {
            throw new IOException("the directories are from clusters with different numbers of partitions");
        }
        if (manifests.stream().map(ClusterManifest::id).distinct().count() > 1) {
            warnings.add("the directories are parts of different snapshots; the newest versions among them are used");
        }
        if (manifests.size() < readers.size()) {
            warnings.add("a directory does not record which snapshot it belongs to; check that there is one part"
                    + " from each node");
        }
        Optional<ClusterManifest> one = manifests.stream().findFirst();
        if (one.isPresent()) {
            Set<String> missing = new TreeSet<>();
            one.get().parts().forEach(part -> missing.add(part.node()));
            manifests.forEach(manifest -> missing.remove(manifest.node()));
            if (!missing.isEmpty()) {
                warnings.add("the parts of " + String.join(", ", missing)
                        + " are not among the directories; data that only these nodes had is missing");
            }
        }
    }

    /** Returns the warnings to show before anything is written. */
    public List<String> warnings() {
        return warnings;
    }

    /** Returns the number of unreadable locations. */
    public int damages() {
        return readers.stream().mapToInt(SnapshotReader::damages).sum();
    }

    /** Passes all keys to the sink and returns their number. */
    public long read(KeySink to) throws IOException {
        long keys = 0;
        long now = clock.wallMillis();
        for (int partition = 0; partition < readers.get(0).partitions(); partition++) {
            keys += read(partition, now, to);
        }
        return keys;
    }

    private long read(int partition, long now, KeySink to) throws IOException {
        PriorityQueue<SnapshotReader.Records> walks = new PriorityQueue<>(SnapshotReader.Records::order);
        for (SnapshotReader reader : readers) {
            for (Space space : SPACES) {
                add(walks, reader.records(space, partition));
            }
        }
        long keys = 0;
        while (!walks.isEmpty()) {
            Key key = walks.element().key();
            KeyRecord merged = null;
            while (!walks.isEmpty() && walks.element().key().equals(key)) {
                SnapshotReader.Records walk = walks.remove();
                KeyRecord record = record(walk);
                if (record != null) {
                    merged = merged == null ? record : KeyRecord.merge(merged, record);
                }
                walk.next();
                add(walks, walk);
            }
            LiveView view = merged == null ? null : view(merged, buckets.siblings(key.bucket()), now);
            if (view != null && !view.isNotFound()) {
                to.onKey(key, view);
                keys++;
            }
        }
        return keys;
    }

    private static LiveView view(KeyRecord record, @Nullable Siblings setting, long nowMillis) {
        return setting == Siblings.MERGE || record.isDocument()
                ? Documents.view(record, nowMillis)
                : record.liveAt(nowMillis, setting == Siblings.LWW ? SiblingsMode.LWW : SiblingsMode.KEEP);
    }

    private static void add(PriorityQueue<SnapshotReader.Records> walks, SnapshotReader.Records walk) {
        if (walk.isAtRecord()) {
            walks.add(walk);
        } else {
            walk.close();
        }
    }

    /** Returns {@code null} for an unreadable record; another part may have a copy. */
    private @Nullable KeyRecord record(SnapshotReader.Records walk) {
        byte[] payload = walk.payload();
        try {
            if (payload == null) {
                return null;
            }
            return walk.space() == Space.HINT
                    ? Hints.recordOf(payload).record()
                    : RecordCodec.decodeStored(payload).record();
        } catch (MalformedRecordException malformed) {
            walk.damaged();
            return null;
        }
    }

    @Override
    public void close() throws IOException {
        for (SnapshotReader reader : readers) {
            reader.close();
        }
    }
}
