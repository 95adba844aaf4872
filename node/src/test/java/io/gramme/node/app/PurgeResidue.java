package io.gramme.node.app;

import io.gramme.node.app.SimCluster.Process;
import io.gramme.node.base.runtime.Files;
import io.gramme.node.replication.coordinator.Mutation;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.node.store.storage.Space;
import io.gramme.node.store.storage.Storage;
import io.gramme.node.store.storage.Storage.Cursor;
import io.gramme.ring.Key;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Measures, step by step, the data that writing and deleting many keys leaves on the disks of three simulated nodes. */
final class PurgeResidue {
    private static final int MAX_IN_FLIGHT = 256;
    private static final int FEW = 64;

    private final int keys;
    private final String value;
    private final PurgeScene scene;

    PurgeResidue(int keys, int valueBytes) throws Exception {
        this.keys = keys;
        this.value = "x".repeat(valueBytes);
        this.scene =
                PurgeScene.three(7, "repair.ledgerKeep", "2m", "storage.segment", "1MiB", "repair.throttle", "64MiB/s");
    }

    /**
     * The data on the disks of all nodes.
     *
     * @param live keys in the live key space
     * @param ledger ledger entries
     * @param log bytes of log segments
     * @param index bytes of index runs and their auxiliary files
     * @param trees bytes of saved Merkle trees, whose size does not depend on the keys
     * @param entries index entries, including removals
     * @param heap heap bytes without the disks, as exact as a garbage collection allows
     */
    record Left(long live, long ledger, long log, long index, long trees, long entries, long heap) {}

    /**
     * Measures a baseline after a few keys were written and removed, and then again after all puts, the deletes, the
     * purge, and the ledger retention.
     */
    List<Left> run() throws Exception {
        List<Left> steps = new ArrayList<>();
        cycle(FEW, new ArrayList<>());
        steps.add(measure());
        cycle(keys, steps);
        steps.add(measure());
        return steps;
    }

    private void cycle(int count, List<Left> steps) throws IOException {
        writeAll(count, false);
        steps.add(measure());
        writeAll(count, true);
        steps.add(measure());
        untilSpaceIsEmpty(Space.LIVE);
        steps.add(measure());
        untilSpaceIsEmpty(Space.LEDGER);
        // The store cleans itself up in a few passes.
        scene.run(Duration.ofMinutes(1));
    }

    private void writeAll(int count, boolean delete) {
        int[] under = {0};
        int[] next = {0};
        while (next[0] < count || under[0] > 0) {
            while (next[0] < count && under[0] < MAX_IN_FLIGHT) {
                under[0]++;
                write(next[0]++, delete, under);
            }
            scene.run(Duration.ofMillis(1));
        }
    }

    private void write(int number, boolean delete, int[] under) {
        Process at = scene.nodes.get(number % 3);
        long now = at.clock.wallMillis();
        Content content = delete ? Content.deletion(now) : Content.value(ValueBytes.of(value), "text/plain", now);
        WriteRequest request = new WriteRequest(
                key(number), Mutation.of(content, delete), null, null, WriteRequest.Options.DEFAULT, 20_000, "write");
        at.node
                .control()
                .execute(() -> at.node.coordinator(0).execute(request, result -> {
                    if (!(result instanceof WriteResult.Written)) {
                        throw new AssertionError(result.toString());
                    }
                    under[0]--;
                }));
    }

    private static Key key(int number) {
        return Key.of("residue", "key" + number);
    }

    private void untilSpaceIsEmpty(Space space) {
        for (int i = 0; i < 200 && count(space) > 0; i++) {
            scene.run(Duration.ofSeconds(15));
        }
        if (count(space) > 0) {
            throw new AssertionError(count(space) + " keys stay in " + space);
        }
    }

    private long entries() {
        return scene.nodes.stream()
                .mapToLong(
                        one -> Objects.requireNonNull(one.node.store()).engine().indexEntries())
                .sum();
    }

    private long count(Space space) {
        long count = 0;
        for (int node = 0; node < 3; node++) {
            Storage storage = scene.records(node).storage();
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

    private Left measure() throws IOException {
        long log = 0;
        long index = 0;
        long trees = 0;
        for (Process node : scene.nodes) {
            log += bytes(node.spec.files, "log", "");
            trees += bytes(node.spec.files, "index", "/trees");
            index += bytes(node.spec.files, "index", "");
        }
        index -= trees;
        System.gc();
        Runtime runtime = Runtime.getRuntime();
        long heap = runtime.totalMemory() - runtime.freeMemory() - log - index - trees;
        return new Left(count(Space.LIVE), count(Space.LEDGER), log, index, trees, entries(), heap);
    }

    /** Covers all files under a directory whose path has this suffix. */
    private static long bytes(Files files, String directory, String end) throws IOException {
        long bytes = 0;
        for (String name : files.list(directory)) {
            String path = directory + "/" + name;
            try {
                long size = files.size(path);
                bytes += path.endsWith(end) ? size : 0;
            } catch (IOException isDirectory) {
                bytes += bytes(files, path, end);
            }
        }
        return bytes;
    }
}
