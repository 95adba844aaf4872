package io.gramme.node.store.storage.mapdb;

import io.gramme.node.base.runtime.nio.NioFiles;
import io.gramme.node.store.storage.IndexCursor;
import io.gramme.node.store.storage.IndexEntry;
import io.gramme.node.store.storage.IndexGroup;
import io.gramme.node.store.storage.IndexKey;
import io.gramme.node.store.storage.IndexKeys;
import io.gramme.node.store.storage.IndexLookup;
import io.gramme.node.store.storage.MergePolicy;
import io.gramme.node.store.storage.RunBuild;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;

/**
 * A process that truncates one of its own index runs and keeps querying it. Truncating a mapped file makes its pages as
 * unreadable as a bad sector does.
 */
final class LostPages {
    private static final int WARMUP_READS = 200_000;

    private final Path directory;
    private final int keyCount;
    private final NavigableMap<byte[], IndexEntry> expected = new TreeMap<>(IndexKey::compare);

    private LostPages(Path directory, int keyCount) {
        this.keyCount = keyCount;
        this.directory = directory;
    }

    /** When the file is truncated. */
    enum TruncationTime {
        /** No page has been read since the run was opened. */
        BEFORE_FIRST_READ,
        /** All pages have been verified, and the code that reads them is JIT-compiled. */
        AFTER_MANY_READS
    }

    /**
     * Prints the outcome.
     *
     * @param arguments a directory, the {@link TruncationTime}, the suffix of the file to truncate, the number of keys
     */
    public static void main(String[] arguments) throws Exception {
        LostPages scenario = new LostPages(Path.of(arguments[0]), Integer.parseInt(arguments[3]));
        scenario.truncateAndQuery(TruncationTime.valueOf(arguments[1]), arguments[2]);
    }

    private void truncateAndQuery(TruncationTime truncationTime, String suffix) throws Exception {
        NioFiles files = new NioFiles(directory);
        files.createDirectories("index");
        MapDbRuns runs = new MapDbRuns(files, "index");
        String run = build(runs);
        IndexGroup group = IndexGroup.open(runs, MergePolicy.DEFAULT, List.of(run));
        if (truncationTime == TruncationTime.AFTER_MANY_READS) {
            List<byte[]> keys = List.copyOf(expected.keySet());
            for (int i = 0; i < WARMUP_READS; i++) {
                group.get(keys.get(i % keys.size()));
            }
            scan(group);
        }
        Path truncatedFile = directory.resolve("index").resolve(run + suffix);
        try (FileChannel channel = FileChannel.open(truncatedFile, StandardOpenOption.WRITE)) {
            channel.truncate(0);
        }
        int correct = 0;
        int damaged = 0;
        int wrong = 0;
        for (Map.Entry<byte[], IndexEntry> each : expected.entrySet()) {
            IndexLookup found = group.get(each.getKey());
            if (found instanceof IndexLookup.Damaged) {
                damaged++;
            } else if (found.equals(new IndexLookup.Hit(each.getValue()))) {
                correct++;
            } else {
                wrong++;
            }
        }
        System.out.println(
                "right " + (correct > 0) + ", damaged " + (damaged > 0) + ", wrong " + wrong + ", scan " + scan(group));
    }

    private String build(MapDbRuns runs) throws IOException {
        Random random = new Random(11);
        IndexGroup group = IndexGroup.open(runs, MergePolicy.DEFAULT, List.of());
        for (byte[] key : IndexKeys.pool(random, keyCount)) {
            IndexEntry entry = IndexKeys.entry(random);
            group.put(key, entry);
            expected.put(key, entry);
        }
        RunBuild flush = group.freeze();
        IndexKeys.runToCompletion(flush);
        group.install(flush);
        String run = group.runs().get(0);
        group.close();
        return run;
    }

    private IndexCursor.Step scan(IndexGroup group) {
        try (IndexCursor cursor = group.scan(new byte[0], null)) {
            var remaining = expected.entrySet().iterator();
            IndexCursor.Step step = cursor.next();
            while (step == IndexCursor.Step.ENTRY) {
                if (!cursor.entry().equals(remaining.next().getValue())) {
                    throw new AssertionError("a scan gave a wrong entry");
                }
                step = cursor.next();
            }
            return step;
        }
    }
}
