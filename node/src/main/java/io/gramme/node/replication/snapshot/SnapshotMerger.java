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
import io.gramme.node.store.causality.PurgeLedgerCodec;
import io.gramme.node.store.causality.RecordCodec;
import io.gramme.node.store.causality.SiblingsMode;
import io.gramme.node.store.document.DocumentRenderer;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.engine.ClusterManifest;
import io.gramme.node.store.storage.engine.SnapshotReader;
import io.gramme.node.store.storage.mapdb.MapDbRuns;
import io.gramme.node.store.storage.zstd.ZstdCodec;
import io.gramme.ring.Key;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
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
    /** The owners' copies, the hints for owners that were down, and the ledger, which rejects purged versions. */
    private static final List<KeySpace> SPACES = List.of(KeySpace.LEDGER, KeySpace.LIVE, KeySpace.HINT);

    private final List<SnapshotReader> readers = new ArrayList<>();
    private final List<Trust> trusts = new ArrayList<>();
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
    public record NodeDirectory(String name, Files files, DurableCell buckets, TrustReader trust) {}

    /**
     * A part's knowledge of the purges whose ledger entries have expired.
     *
     * @param unchecked the partitions in which a restored node had not yet looked for purged records
     * @param horizons the purge horizons of the partitions of which the node was an intact owner
     */
    public record Trust(Set<Integer> unchecked, Map<Integer, Long> horizons) {
        public static final Trust UNKNOWN = new Trust(Set.of(), Map.of());
    }

    /** Reads a part's {@link Trust}. */
    @FunctionalInterface
    public interface TrustReader {
        Trust read() throws IOException;
    }

    /** @param isUnchecked whether the records are from an unchecked partition */
    private record Cursor(SnapshotReader.Records records, boolean isUnchecked) {}

    /** Receives the keys, in partition order. */
    @FunctionalInterface
    public interface KeySink {
        void onKey(Key key, LiveView view) throws IOException;
    }

    /** @throws IOException if a directory is not a complete snapshot part; the message names it */
    public static SnapshotMerger open(List<NodeDirectory> directories, Clock clock) throws IOException {
        SnapshotMerger merger = new SnapshotMerger(clock);
        try {
            List<ClusterManifest> manifests = new ArrayList<>();
            for (NodeDirectory directory : directories) {
                try {
                    merger.readers.add(SnapshotReader.open(directory.files, MapDbRuns::new, ZstdCodec::load));
                } catch (IOException e) {
                    throw new IOException(directory.name + " is not a snapshot part: " + e.getMessage(), e);
                }
                ClusterManifest.read(directory.files, "").ifPresent(manifests::add);
                merger.readBuckets(directory);
                merger.readTrust(directory);
            }
            merger.checkConsistency(manifests);
            return merger;
        } catch (IOException | RuntimeException e) {
            merger.close();
            throw e;
        }
    }

    /** Loads the bucket settings, which affect reads. Snapshots from earlier releases have none. */
    private void readBuckets(NodeDirectory directory) {
        try {
            directory.buckets.read().ifPresent(buckets::add);
        } catch (IOException | IllegalArgumentException e) {
            warnings.add("the bucket settings in " + directory.name
                    + " cannot be read: a key of a bucket with siblings: lww may"
                    + " have older values in addition to the newest");
        }
    }

    private void readTrust(NodeDirectory directory) {
        try {
            trusts.add(directory.trust.read());
        } catch (IOException | IllegalArgumentException e) {
            trusts.add(Trust.UNKNOWN);
            warnings.add("the metadata in " + directory.name + " cannot be read: if a node had just been restored, the"
                    + " export may contain deleted keys");
        }
    }

    private void checkConsistency(List<ClusterManifest> manifests) throws IOException {
        if (readers.stream().map(SnapshotReader::partitionCount).distinct().count() > 1) {
            throw new IOException("the directories are from clusters with different numbers of partitions");
        }
        if (manifests.stream().map(ClusterManifest::id).distinct().count() > 1) {
            warnings.add("the directories are parts of different snapshots; the newest versions among them are used");
        }
        if (manifests.size() < readers.size()) {
            warnings.add("a directory does not record which snapshot it belongs to; check that there is one part"
                    + " from each node");
        }
        Optional<ClusterManifest> first = manifests.stream().findFirst();
        if (first.isPresent()) {
            Set<String> missing = new TreeSet<>();
            first.get().parts().forEach(part -> missing.add(part.node()));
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
    public int damageCount() {
        return readers.stream().mapToInt(SnapshotReader::damageCount).sum();
    }

    /** Whether the key is a plain key or an item of a merge bucket. */
    public boolean isDocument(Key key) {
        return !key.isStrong() && buckets.siblings(key.bucket()) == Siblings.MERGE;
    }

    /** Passes all keys to the sink and returns their number. */
    public long read(KeySink sink) throws IOException {
        long keyCount = 0;
        long nowMillis = clock.wallMillis();
        for (int partition = 0; partition < readers.get(0).partitionCount(); partition++) {
            keyCount += read(partition, nowMillis, sink);
        }
        return keyCount;
    }

    private long read(int partition, long nowMillis, KeySink sink) throws IOException {
        PriorityQueue<Cursor> cursors =
                new PriorityQueue<>(Comparator.comparing(Cursor::records, SnapshotReader.Records::compareKeys));
        long horizon = 0;
        for (int part = 0; part < readers.size(); part++) {
            Trust trust = trusts.get(part);
            horizon = Math.max(horizon, trust.horizons.getOrDefault(partition, 0L));
            for (KeySpace space : SPACES) {
                add(
                        cursors,
                        new Cursor(readers.get(part).records(space, partition), trust.unchecked.contains(partition)));
            }
        }
        long keyCount = 0;
        while (!cursors.isEmpty()) {
            Key key = cursors.element().records.key();
            KeyRecord merged = mergeCopies(key, cursors, horizon);
            LiveView view = merged == null ? null : liveView(merged, buckets.siblings(key.bucket()), nowMillis);
            // A part has the keys of a dropped bucket that its node had not removed yet.
            if (view != null && !view.isNotFound() && !buckets.isDropped(key.bucket())) {
                sink.onKey(key, view);
                keyCount++;
            }
        }
        return keyCount;
    }

    /**
     * Advances the cursors past a key, and merges its copies. Like a restored node's check, it leaves out an unchecked
     * copy that an intact owner may have purged. Among the copies of a strong key, their positions decide.
     */
    private @Nullable KeyRecord mergeCopies(Key key, PriorityQueue<Cursor> cursors, long horizon) {
        KeyRecord merged = null;
        KeyRecord possiblyPurged = null;
        while (!cursors.isEmpty() && cursors.element().records.key().equals(key)) {
            Cursor cursor = cursors.remove();
            KeyRecord record = decodeRecord(cursor.records);
            if (record != null && cursor.isUnchecked && horizon > 0 && (key.isStrong() || record.hlc() <= horizon)) {
                possiblyPurged = merge(possiblyPurged, record);
            } else {
                merged = merge(merged, record);
            }
            cursor.records.next();
            add(cursors, cursor);
        }
        return key.isStrong() && merged != null ? merge(merged, possiblyPurged) : merged;
    }

    private static @Nullable KeyRecord merge(@Nullable KeyRecord first, @Nullable KeyRecord second) {
        return first == null ? second : second == null ? first : KeyRecord.merge(first, second);
    }

    private static LiveView liveView(KeyRecord record, @Nullable Siblings setting, long nowMillis) {
        return setting == Siblings.MERGE || record.isDocument()
                ? DocumentRenderer.view(record, nowMillis)
                : record.liveAt(nowMillis, setting == Siblings.LWW ? SiblingsMode.LWW : SiblingsMode.KEEP);
    }

    private static void add(PriorityQueue<Cursor> cursors, Cursor cursor) {
        if (cursor.records.isAtRecord()) {
            cursors.add(cursor);
        } else {
            cursor.records.close();
        }
    }

    /** Returns {@code null} for an unreadable record; another part may have a copy. */
    private @Nullable KeyRecord decodeRecord(SnapshotReader.Records cursor) {
        byte[] payload = cursor.payload();
        try {
            if (payload == null) {
                return null;
            }
            return switch (cursor.space()) {
                case HINT -> Hints.recordOf(payload).record();
                case LEDGER -> PurgeLedgerCodec.decode(payload).asRecord();
                case LIVE, RETIRED -> RecordCodec.decodeStored(payload).record();
            };
        } catch (MalformedRecordException e) {
            cursor.markDamaged();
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
