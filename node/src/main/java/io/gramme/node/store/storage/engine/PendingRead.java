package io.gramme.node.store.storage.engine;

import io.gramme.node.base.isolation.KeyGuard;
import io.gramme.node.base.runtime.FileRange;
import io.gramme.node.store.storage.IndexCursor;
import io.gramme.node.store.storage.IndexEntry;
import io.gramme.node.store.storage.IndexGroup;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What one read keeps between its attempts: the ranges that were loaded for it, and the progress of its scans. Confined
 * to the shard's event loop.
 */
final class PendingRead {
    /** About half a millisecond of scanning. */
    static final int MAX_REMOVALS_PER_ATTEMPT = 2_048;

    /** Beyond this, the oldest loaded ranges are left to the page cache. */
    private static final int MAX_LOADED_BYTES = 8 << 20;

    private final Map<FileRange, Loaded> loaded = new LinkedHashMap<>();
    private final Set<FileRange> requested = new HashSet<>();
    private final Set<FileRange> foundCached = new HashSet<>();
    private final Set<FileRange> missing = new LinkedHashSet<>();
    private final Map<List<ByteBuffer>, ScanProgress> scans = new HashMap<>();
    private long loadedBytes;
    private long missingBytes;
    private int removals;

    /** Scans record their progress only after a yield, so that ordinary scans do not pay for it. */
    private boolean hasYielded;

    /** Ends an attempt. Only {@link ShardPrefetcher} catches it. */
    static final class Abandoned extends RuntimeException implements KeyGuard.Signal {
        private static final long serialVersionUID = 1;

        private Abandoned() {
            super(null, null, false, false);
        }
    }

    /** The bytes of a range, or the failure to read them. */
    record Loaded(ByteBuffer bytes, @Nullable IOException failure) {
        /** Blocks. */
        static Loaded from(FileRange range) {
            try {
                return new Loaded(range.file().load(range.position(), range.length()), null);
            } catch (IOException e) {
                return new Loaded(ByteBuffer.allocate(0), e);
            }
        }
    }

    void beginAttempt() {
        foundCached.clear();
        missing.clear();
        missingBytes = 0;
        removals = 0;
        scans.values().forEach(scan -> scan.used = false);
    }

    @Nullable
    ByteBuffer find(FileRange range) throws IOException {
        Loaded found = loaded.get(range);
        if (found != null && found.failure != null) {
            throw found.failure;
        }
        return found == null ? null : found.bytes.duplicate();
    }

    /**
     * Abandons the attempt unless the range is in the page cache. A range is requested only once, so that a read ends
     * even if it needs more than both this class and the page cache keep.
     */
    void requireCached(FileRange range) {
        if (foundCached.contains(range) || requested.contains(range)) {
            return;
        }
        if (!missing.contains(range) && range.file().isCached(range.position(), range.length())) {
            foundCached.add(range);
            return;
        }
        missingBytes += missing.add(range) ? range.length() : 0;
        throw new Abandoned();
    }

    /** Runs independent reads, and abandons the attempt only afterwards, so that their ranges are loaded together. */
    <T> void readEach(List<T> items, Consumer<T> read) {
        for (int i = 0; i < items.size() && missingBytes < MAX_LOADED_BYTES / 4; i++) {
            try {
                read.accept(items.get(i));
            } catch (Abandoned expected) {
                // The range is in the missing set.
            }
        }
        if (!missing.isEmpty()) {
            throw new Abandoned();
        }
    }

    /** The ranges that the last attempt lacked; empty if it only yielded. */
    List<FileRange> missing() {
        return List.copyOf(missing);
    }

    void onLoaded(FileRange range, Loaded result) {
        Iterator<FileRange> oldestFirst = loaded.keySet().iterator();
        while (loadedBytes > MAX_LOADED_BYTES) {
            loadedBytes -= oldestFirst.next().length();
            oldestFirst.remove();
        }
        requested.add(range);
        loaded.put(range, result);
        loadedBytes += range.length();
    }

    /** The bytes that this read holds once its missing ranges are loaded. */
    long heldBytes() {
        return loadedBytes + missingBytes;
    }

    /** Opens a scan of live entries that yields on long runs of removals. */
    IndexCursor scan(IndexGroup index, byte[] from, byte[] to) {
        ScanProgress progress = hasYielded
                ? scans.computeIfAbsent(
                        List.of(ByteBuffer.wrap(from), ByteBuffer.wrap(to)), _ -> new ScanProgress(from, to, true))
                : new ScanProgress(from, to, false);
        progress.used = true;
        return progress.open(index, this::onRemoval);
    }

    private void onRemoval() {
        if (++removals >= MAX_REMOVALS_PER_ATTEMPT) {
            hasYielded = true;
            scans.values().removeIf(scan -> !scan.used);
            throw new Abandoned();
        }
    }

    boolean hasYielded() {
        return hasYielded;
    }

    void onReplaced(byte[] indexKey, IndexEntry entry) {
        scans.values().forEach(scan -> scan.onReplaced(indexKey, entry));
    }
}
