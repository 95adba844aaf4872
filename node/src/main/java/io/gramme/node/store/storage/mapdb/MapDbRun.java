package io.gramme.node.store.storage.mapdb;

import io.gramme.node.base.runtime.Files;
import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.store.storage.IndexCursor;
import io.gramme.node.store.storage.IndexDamage;
import io.gramme.node.store.storage.IndexEntry;
import io.gramme.node.store.storage.IndexKey;
import io.gramme.node.store.storage.IndexLookup;
import io.gramme.node.store.storage.IndexRun;
import io.gramme.node.store.storage.LoadedRanges;
import io.gramme.node.store.storage.RunRemovals;
import java.io.IOException;
import java.util.Collections;
import java.util.Iterator;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.mapdb.SortedTableMap;

/** An open sorted run. A lookup checks the Bloom filter, then MapDB's table over verified pages. Not thread-safe. */
final class MapDbRun implements IndexRun {
    private final String name;
    private final Files.ReadFile pagesFile;
    /** The side file, while its filter is mapped. */
    private final Files.@Nullable ReadFile mappedSideFile;

    private final SideFile side;
    private final ReadVolume volume;
    private final SortedTableMap<RunKey, IndexEntry> table;
    private final RunKey searchKey = new RunKey();
    private final long bytes;
    private boolean filterUnreadable;
    private boolean closed;

    /** Takes ownership of both files. */
    MapDbRun(String name, Files.ReadFile pagesFile, Files.ReadFile sideFile, SideFile side) throws IOException {
        this.name = name;
        this.pagesFile = pagesFile;
        this.side = side;
        this.bytes = pagesFile.size() + sideFile.size();
        this.volume = new ReadVolume(name, pagesFile, side);
        KeyColumn keyColumn = new KeyColumn(side.firstKeys());
        keyColumn.setOpening(true);
        this.table = SortedTableMap.open(volume, keyColumn, RunFormat.entryColumn(side.masked()));
        keyColumn.setOpening(false);
        volume.finishOpening();
        this.mappedSideFile = side.isFilterMapped() ? sideFile : null;
        if (mappedSideFile == null) {
            MapDbRuns.closeQuietly(sideFile);
        }
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public long entryCount() {
        return side.entryCount();
    }

    @Override
    public long bytes() {
        return bytes;
    }

    @Override
    public long bytesWithin(byte[] from, byte[] to) {
        long pagesThatBeginWithin = side.firstKeys().stream()
                .filter(key -> IndexKey.compare(from, key.array()) <= 0 && IndexKey.compare(key.array(), to) < 0)
                .count();
        return Math.max(0, pagesThatBeginWithin - 1) * RunFormat.PAGE_BYTES;
    }

    @Override
    public RunRemovals removals() {
        return side.removals();
    }

    @Override
    public IndexLookup get(byte[] key) {
        Invariants.check(!closed, "run %s is closed", name);
        if (isFilteredOut(key)) {
            return IndexLookup.Missing.MISSING;
        }
        searchKey.pointTo(key);
        volume.beginSearch(false);
        try {
            IndexEntry entry = table.get(searchKey);
            ReadVolume.checkReadFault();
            return entry == null ? IndexLookup.Missing.MISSING : IndexLookup.of(entry);
        } catch (DamagedPageException e) {
            return new IndexLookup.Damaged(e.damage());
        } catch (InternalError readFault) {
            return new IndexLookup.Damaged(volume.onReadFault());
        } catch (RuntimeException unexpected) {
            return new IndexLookup.Damaged(volume.damageOrRethrow(unexpected));
        }
    }

    @Override
    public void readThrough(LoadedRanges ranges) {
        volume.readThrough(ranges);
    }

    private boolean isFilteredOut(byte[] from, byte[] to) {
        return IndexKey.isWithinSection(from, to) && isFilteredOut(from);
    }

    /** Whether the filter rules the key out. A filter that the disk cannot read rules nothing out. */
    private boolean isFilteredOut(byte[] key) {
        if (filterUnreadable) {
            return false;
        }
        try {
            boolean absent = !side.filter().mayContain(key);
            if (mappedSideFile != null) {
                ReadVolume.checkReadFault();
            }
            return absent;
        } catch (InternalError readFault) {
            filterUnreadable = true;
            return false;
        }
    }

    @Override
    public IndexCursor scan(byte[] from, byte @Nullable [] to) {
        Invariants.check(!closed, "run %s is closed", name);
        if (to != null && isFilteredOut(from, to)) {
            return new Cursor(Collections::emptyIterator);
        }
        return new Cursor(() -> table.entryIterator(new RunKey(from), true, to == null ? null : new RunKey(to), false));
    }

    @Override
    public IndexCursor scanDescending(byte[] from, byte[] to) {
        Invariants.check(!closed, "run %s is closed", name);
        if (isFilteredOut(from, to)) {
            return new Cursor(Collections::emptyIterator);
        }
        return new Cursor(() -> new DescendingEntries(volume, side, new RunKey(from), new RunKey(to)));
    }

    @Override
    public int pageCount() {
        return side.pageCount();
    }

    @Override
    public @Nullable IndexDamage verify(int page) {
        return volume.verify(page);
    }

    @Override
    public void close() {
        if (!closed) {
            closed = true;
            volume.close();
            MapDbRuns.closeQuietly(pagesFile);
            MapDbRuns.closeQuietly(mappedSideFile);
        }
    }

    private final class Cursor implements IndexCursor {
        private final Supplier<Iterator<Map.Entry<RunKey, IndexEntry>>> seek;
        private @Nullable Iterator<Map.Entry<RunKey, IndexEntry>> entries;
        private Map.@Nullable Entry<RunKey, IndexEntry> current;
        private @Nullable IndexDamage damage;

        Cursor(Supplier<Iterator<Map.Entry<RunKey, IndexEntry>>> seek) {
            this.seek = seek;
        }

        @Override
        public Step next() {
            Invariants.check(!closed, "run %s is closed", name);
            if (damage != null) {
                return Step.DAMAGED;
            }
            try {
                if (entries == null) {
                    volume.beginSearch(true);
                    entries = seek.get();
                }
                volume.continueScan();
                boolean more = entries.hasNext();
                current = more ? entries.next() : null;
                ReadVolume.checkReadFault();
                return more ? Step.ENTRY : Step.END;
            } catch (DamagedPageException e) {
                damage = e.damage();
            } catch (InternalError readFault) {
                damage = volume.onReadFault();
            } catch (RuntimeException unexpected) {
                damage = volume.damageOrRethrow(unexpected);
            }
            return Step.DAMAGED;
        }

        @Override
        public byte[] key() {
            return Invariants.checkNotNull(current, "the cursor is not at an entry")
                    .getKey()
                    .array();
        }

        @Override
        public IndexEntry entry() {
            return Invariants.checkNotNull(current, "the cursor is not at an entry")
                    .getValue();
        }

        @Override
        public IndexDamage damage() {
            return Invariants.checkNotNull(damage, "the cursor found no damage");
        }

        @Override
        public void close() {
            entries = null;
        }
    }
}
