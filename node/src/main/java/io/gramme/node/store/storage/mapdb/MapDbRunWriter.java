package io.gramme.node.store.storage.mapdb;

import io.gramme.node.base.runtime.Files;
import io.gramme.node.store.storage.IndexEntry;
import io.gramme.node.store.storage.RunRemovals;
import io.gramme.node.store.storage.RunStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;
import org.mapdb.SortedTableMap;

/** Writes a sorted run through MapDB's sink into temporary files, and renames them once they are durable. */
final class MapDbRunWriter implements RunStore.Writer {
    private final Files files;
    private final String directory;
    private final String name;
    private final boolean masked;
    private final Files.AppendFile file;
    private final WriteVolume volume;
    private final KeyColumn keyColumn;
    private final KeyFilter filter;
    private final SortedTableMap.Sink<RunKey, IndexEntry> sink;
    private final RunRemovals.Counter removals = new RunRemovals.Counter();
    private Files.@Nullable AppendFile open;

    /** @param directory with a trailing slash */
    MapDbRunWriter(Files files, String directory, String name, long maxEntries, boolean masked) throws IOException {
        this.files = files;
        this.directory = directory;
        this.name = name;
        this.masked = masked;
        this.file = files.create(temporaryPath(RunFormat.RUN_SUFFIX));
        this.open = file;
        this.volume = new WriteVolume(file);
        this.keyColumn = new KeyColumn(volume.firstKeys());
        this.filter = KeyFilter.empty(maxEntries);
        this.sink = SortedTableMap.create(volume, keyColumn, RunFormat.entryColumn(masked))
                .pageSize(RunFormat.PAGE_BYTES)
                .nodeSize(RunFormat.NODE_ENTRIES)
                .createFromSink();
    }

    @Override
    public void add(byte[] key, IndexEntry entry) throws IOException {
        filter.add(key);
        removals.add(entry);
        try {
            sink.put(new RunKey(key), entry);
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    @Override
    public long bytes() {
        return file.position();
    }

    @Override
    public void finish() throws IOException {
        keyColumn.setOpening(true);
        try {
            sink.create();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
        file.force();
        file.close();
        writeSideFile(new SideFile(
                masked,
                volume.entryCount(),
                volume.checksums(),
                volume.firstKeys(),
                filter.shrunkTo(volume.entryCount()),
                removals.removals()));
        files.rename(temporaryPath(RunFormat.RUN_SUFFIX), directory + name + RunFormat.RUN_SUFFIX);
        files.rename(temporaryPath(RunFormat.SIDE_SUFFIX), directory + name + RunFormat.SIDE_SUFFIX);
        files.forceDirectory(directory.substring(0, directory.length() - 1));
    }

    private void writeSideFile(SideFile content) throws IOException {
        Files.AppendFile side = files.create(temporaryPath(RunFormat.SIDE_SUFFIX));
        open = side;
        content.writeTo(side);
        side.force();
        side.close();
        open = null;
    }

    @Override
    public void close() {
        volume.close();
        MapDbRuns.closeQuietly(open);
        open = null;
    }

    private String temporaryPath(String suffix) {
        return directory + name + suffix + RunFormat.TEMP_SUFFIX;
    }
}
