package io.gramme.node.app;

import io.gramme.node.app.SimCluster.Process;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.runtime.Files;
import io.gramme.node.replication.coordinator.Mutation;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.Storage;
import io.gramme.node.store.storage.Storage.Cursor;
import io.gramme.ring.Key;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Measures, step by step, the data that writing and deleting many keys leaves on the disks of three simulated nodes.
 */
public final class PurgeResidue {
    private static final int MAX_IN_FLIGHT = 256;
    private static final int BASELINE_KEYS = 64;

    private final int keyCount;
    private final String value;
    private final PurgeFixture fixture;

    public PurgeResidue(int keyCount, int valueBytes) throws Exception {
        this.keyCount = keyCount;
        this.value = "x".repeat(valueBytes);
        this.fixture = PurgeFixture.threeNodes(
                7, "repair.ledgerKeep", "2m", "storage.segment", "1MiB", "repair.throttle", "64MiB/s");
    }

    /**
     * The data on the disks of all nodes.
     *
     * @param liveKeys keys in the live key space
     * @param ledgerEntries ledger entries
     * @param logBytes bytes of log segments
     * @param indexBytes bytes of index runs and their auxiliary files
     * @param treeBytes bytes of saved Merkle trees, whose size does not depend on the keys
     * @param indexEntries index entries, including removals
     * @param heapBytes heap bytes without the disks, as exact as a garbage collection allows
     */
    public record DiskUsage(
            long liveKeys,
            long ledgerEntries,
            long logBytes,
            long indexBytes,
            long treeBytes,
            long indexEntries,
            long heapBytes) {}

    /**
     * Measures a baseline after a few keys were written and removed, and then again after all puts, the deletes, the
     * purge, and the ledger retention.
     */
    public List<DiskUsage> run() throws Exception {
        List<DiskUsage> steps = new ArrayList<>();
        writeDeleteAndPurge(BASELINE_KEYS, new ArrayList<>());
        steps.add(measure());
        writeDeleteAndPurge(keyCount, steps);
        steps.add(measure());
        return steps;
    }

    private void writeDeleteAndPurge(int count, List<DiskUsage> steps) throws IOException {
        writeAll(count, false);
        steps.add(measure());
        writeAll(count, true);
        steps.add(measure());
        awaitEmptyKeySpace(KeySpace.LIVE);
        steps.add(measure());
        awaitEmptyKeySpace(KeySpace.LEDGER);
        // The store cleans itself up in a few passes.
        fixture.run(Duration.ofMinutes(1));
    }

    private void writeAll(int count, boolean delete) {
        int[] inFlight = {0};
        int[] next = {0};
        while (next[0] < count || inFlight[0] > 0) {
            while (next[0] < count && inFlight[0] < MAX_IN_FLIGHT) {
                inFlight[0]++;
                write(next[0]++, delete, inFlight);
            }
            fixture.run(Duration.ofMillis(1));
        }
    }

    private void write(int number, boolean delete, int[] inFlight) {
        Process coordinator = fixture.nodes.get(number % 3);
        long nowMillis = coordinator.clock.wallMillis();
        Content content =
                delete ? Content.deletion(nowMillis) : Content.value(ValueBytes.of(value), "text/plain", nowMillis);
        WriteRequest request = new WriteRequest(
                key(number),
                Mutation.of(content, delete),
                null,
                null,
                WriteRequest.Options.DEFAULT,
                "write",
                Deadline.after(20_000));
        coordinator
                .node
                .control()
                .execute(() -> coordinator.node.coordinator(0).execute(request, result -> {
                    if (!(result instanceof WriteResult.Written)) {
                        throw new AssertionError(result.toString());
                    }
                    inFlight[0]--;
                }));
    }

    private static Key key(int number) {
        return Key.of("residue", "key" + number);
    }

    private void awaitEmptyKeySpace(KeySpace space) {
        for (int i = 0; i < 200 && countKeys(space) > 0; i++) {
            fixture.run(Duration.ofSeconds(15));
        }
        if (countKeys(space) > 0) {
            throw new AssertionError(countKeys(space) + " keys stay in " + space);
        }
    }

    private long countIndexEntries() {
        return fixture.nodes.stream()
                .mapToLong(process ->
                        Objects.requireNonNull(process.node.store()).engine().indexEntries())
                .sum();
    }

    private long countKeys(KeySpace space) {
        long count = 0;
        for (int node = 0; node < 3; node++) {
            Storage storage = fixture.records(node).storage();
            for (int partition = 0; partition < 16; partition++) {
                try (Cursor cursor = storage.scan(space, partition, null)) {
                    while (cursor.next()) {
                        count++;
                    }
                }
            }
        }
        return count;
    }

    private DiskUsage measure() throws IOException {
        long logBytes = 0;
        long indexBytes = 0;
        long treeBytes = 0;
        for (Process node : fixture.nodes) {
            logBytes += bytes(node.spec.files, "log", "");
            treeBytes += bytes(node.spec.files, "index", "/trees");
            indexBytes += bytes(node.spec.files, "index", "");
        }
        indexBytes -= treeBytes;
        System.gc();
        Runtime runtime = Runtime.getRuntime();
        long heapBytes = runtime.totalMemory() - runtime.freeMemory() - logBytes - indexBytes - treeBytes;
        return new DiskUsage(
                countKeys(KeySpace.LIVE),
                countKeys(KeySpace.LEDGER),
                logBytes,
                indexBytes,
                treeBytes,
                countIndexEntries(),
                heapBytes);
    }

    /** Covers all files under a directory whose path has this suffix. */
    private static long bytes(Files files, String directory, String suffix) throws IOException {
        long bytes = 0;
        for (String name : files.list(directory)) {
            String path = directory + "/" + name;
            try {
                long size = files.size(path);
                bytes += path.endsWith(suffix) ? size : 0;
            } catch (IOException e) {
                bytes += bytes(files, path, suffix);
            }
        }
        return bytes;
    }
}
