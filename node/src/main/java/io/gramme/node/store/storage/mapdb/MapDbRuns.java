package io.gramme.node.store.storage.mapdb;

import io.gramme.node.base.runtime.Files;
import io.gramme.node.store.storage.IndexRun;
import io.gramme.node.store.storage.RunStore;
import java.io.IOException;
import java.util.List;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The sorted runs in one directory. Keeps no files open and is thread-safe. */
public final class MapDbRuns implements RunStore {
    private final Files files;
    private final String directory;
    private final BooleanSupplier masksEntries;

    /** A store that always writes the newest format. */
    public MapDbRuns(Files files, String directory) {
        this(files, directory, () -> true);
    }

    /**
     * @param directory an existing directory, relative to the node's data directory
     * @param masksEntries whether a new run may have the smaller format, which releases before 0.6 cannot read; called
     *     on any thread
     */
    public MapDbRuns(Files files, String directory, BooleanSupplier masksEntries) {
        this.files = files;
        this.directory = directory;
        this.masksEntries = masksEntries;
    }

    @Override
    public List<String> list() throws IOException {
        TreeSet<String> names = new TreeSet<>();
        for (String file : files.list(directory)) {
            int dot = file.indexOf('.');
            if (dot > 0) {
                names.add(file.substring(0, dot));
            }
        }
        return List.copyOf(names);
    }

    @Override
    public IndexRun open(String name) {
        Files.ReadFile side = null;
        Files.ReadFile pages = null;
        String problem;
        try {
            side = files.open(path(name, RunFormat.SIDE_SUFFIX));
            SideFile content = SideFile.read(side);
            pages = files.open(path(name, RunFormat.RUN_SUFFIX));
            problem = content == null ? "the side file does not match its checksum" : findProblem(pages, content);
            if (content != null && problem == null) {
                return new MapDbRun(name, pages, side, content);
            }
        } catch (IOException e) {
            problem = e.getMessage();
        }
        closeQuietly(side);
        closeQuietly(pages);
        return new UnreadableRun(name, String.valueOf(problem));
    }

    @Override
    public Writer create(String name, long maxEntries) throws IOException {
        return new MapDbRunWriter(files, directory + "/", name, maxEntries, masksEntries.getAsBoolean());
    }

    @Override
    public void delete(String name) throws IOException {
        for (String suffix : List.of(RunFormat.RUN_SUFFIX, RunFormat.SIDE_SUFFIX)) {
            for (String path : List.of(path(name, suffix), path(name, suffix + RunFormat.TEMP_SUFFIX))) {
                if (files.exists(path)) {
                    files.delete(path);
                }
            }
        }
    }

    @Override
    public long freeBytes() throws IOException {
        Files.Space space = files.space();
        return space.totalBytes() == 0 ? Long.MAX_VALUE : space.bytesForNewFiles();
    }

    private String path(String name, String suffix) {
        return directory + "/" + name + suffix;
    }

    private static @Nullable String findProblem(Files.ReadFile pages, SideFile side) throws IOException {
        long expected = (long) side.pageCount() << RunFormat.PAGE_SHIFT;
        return pages.size() == expected ? null : pages.size() + " bytes instead of " + expected;
    }

    /** Ignores errors, because nothing is lost if closing a read-only or abandoned file fails. */
    static void closeQuietly(@Nullable AutoCloseable file) {
        if (file == null) {
            return;
        }
        try {
            file.close();
        } catch (Exception ignored) {
            // see above
        }
    }
}
