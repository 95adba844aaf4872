package io.gramme.node.store.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.sim.ScriptedFaults;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.store.storage.mapdb.MapDbRuns;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Builds that fail, and how long runs stay open. */
class IndexGroupLifecycleTest {
    private final Random random = new Random(8);
    private final SimFiles files = SimFiles.empty();
    private final RunStore store = new MapDbRuns(files, "index");
    private final List<byte[]> keys = IndexKeys.pool(random, 400);
    private int openRuns;

    @BeforeEach
    void createDirectory() throws Exception {
        files.createDirectories("index");
        files.forceDirectory("");
    }

    @Test
    void aFlushThatFailsLeavesItsEntriesReadableAndIsRepeated() throws Exception {
        for (int failure = 0; failure < 4; failure++) {
            IndexGroup group = IndexGroup.open(store, MergePolicy.DEFAULT, List.of());
            IndexEntry entry = IndexKeys.entry(random);
            keys.forEach(key -> group.put(key, entry));
            ScriptedFaults faults = new ScriptedFaults();
            files.inject(faults);
            switch (failure) {
                case 0 -> faults.failAppendAfter(40_000);
                case 1 -> faults.failForceAfter(0);
                case 2 -> faults.failForceAfter(1);
                default ->
                    files.setCapacity(files.space().totalBytes() - files.space().freeBytes() + 40_000);
            }
            RunBuild flush = group.freeze();
            assertThat(IndexKeys.runToCompletion(flush))
                    .as("failure %s", failure)
                    .isInstanceOf(RunBuild.DiskFailed.class);
            assertThat(flush.step(1)).isInstanceOf(RunBuild.DiskFailed.class);
            group.abandon(flush);
            assertThat(store.list()).isEmpty();
            assertThat(group.canFreeze()).isFalse();
            keys.forEach(key -> assertThat(group.get(key)).isEqualTo(new IndexLookup.Hit(entry)));

            faults.heal();
            files.setCapacity(Long.MAX_VALUE);
            RunBuild retriedFlush = group.restartFlush();
            assertThat(IndexKeys.runToCompletion(retriedFlush)).isEqualTo(new RunBuild.Done());
            group.install(retriedFlush);
            keys.forEach(key -> assertThat(group.get(key)).isEqualTo(new IndexLookup.Hit(entry)));
            assertThat(group.deltaBytes()).isZero();
            group.delete(group.runs());
            group.close();
        }
    }

    @Test
    void aMergeThatDropsEveryEntryCreatesNoRun() throws Exception {
        IndexGroup group = IndexGroup.open(store, MergePolicy.DEFAULT, List.of());
        for (int i = 0; i < 2; i++) {
            keys.forEach(key -> group.put(key, IndexKeys.removal(random)));
            flush(group);
        }
        RunBuild merge = group.planFullMerge(removal -> true);
        assertThat(IndexKeys.runToCompletion(merge)).isEqualTo(new RunBuild.Done());
        group.delete(group.install(merge));
        assertThat(group.runs()).isEmpty();
        assertThat(store.list()).isEmpty();
        assertThat(group.get(keys.get(0))).isEqualTo(IndexLookup.Missing.MISSING);
    }

    @Test
    void aReplacedRunIsClosedWithItsLastCursor() throws Exception {
        IndexGroup group = IndexGroup.open(countingStore(), MergePolicy.DEFAULT, List.of());
        for (int i = 0; i < 2; i++) {
            keys.forEach(key -> group.put(key, IndexKeys.entry(random)));
            flush(group);
        }
        IndexCursor cursor = group.scan(new byte[0], null);
        assertThat(cursor.next()).isEqualTo(IndexCursor.Step.ENTRY);
        assertThat(openRuns).isEqualTo(2);
        RunBuild merge = group.planFullMerge(RunBuild.RemovalFilter.KEEP_ALL);
        IndexKeys.runToCompletion(merge);
        group.delete(group.install(merge));
        assertThat(openRuns).isEqualTo(3);
        int visitedEntries = 1;
        while (cursor.next() == IndexCursor.Step.ENTRY) {
            visitedEntries++;
        }
        assertThat(visitedEntries).isEqualTo(keys.size());
        cursor.close();
        cursor.close();
        assertThat(openRuns).isEqualTo(1);
        group.close();
        assertThat(openRuns).isZero();
    }

    @Test
    void aFinishedBuildThatIsAbandonedIsClosed() throws Exception {
        IndexGroup group = IndexGroup.open(countingStore(), MergePolicy.DEFAULT, List.of());
        keys.forEach(key -> group.put(key, IndexKeys.entry(random)));
        RunBuild flush = group.freeze();
        IndexKeys.runToCompletion(flush);
        group.abandon(flush);
        group.close();
        assertThat(openRuns).isZero();
    }

    @Test
    void mergesNewRunsWhileALongMergeIsInProgress() throws Exception {
        IndexGroup group = IndexGroup.open(store, new MergePolicy(2), List.of());
        for (int i = 0; i < 3; i++) {
            keys.forEach(key -> group.put(key, IndexKeys.entry(random)));
            flush(group);
        }
        RunBuild longMerge = group.planMerge(removal -> true);
        IndexEntry removal = IndexKeys.removal(random);

        for (byte[] key : keys.subList(0, 20)) {
            group.put(key, removal);
            flush(group);
            RunBuild shortMerge = group.planMerge(dropped -> true);
            if (shortMerge != null) {
                IndexKeys.runToCompletion(shortMerge);
                group.delete(group.install(shortMerge));
            }
        }

        assertThat(group.runs()).hasSizeLessThanOrEqualTo(5);
        IndexKeys.runToCompletion(longMerge);
        group.delete(group.install(longMerge));
        keys.subList(0, 20).forEach(key -> assertThat(group.get(key)).isEqualTo(new IndexLookup.Removed(removal)));
        assertThat(group.get(keys.get(20))).isInstanceOf(IndexLookup.Hit.class);
    }

    private void flush(IndexGroup group) {
        RunBuild flush = group.freeze();
        assertThat(IndexKeys.runToCompletion(flush)).isEqualTo(new RunBuild.Done());
        group.install(flush);
    }

    /** The store, counting the runs that are open. */
    private RunStore countingStore() {
        return new RunStore() {
            @Override
            public List<String> list() throws IOException {
                return store.list();
            }

            @Override
            public IndexRun open(String name) {
                openRuns++;
                return countingRun(store.open(name));
            }

            @Override
            public Writer create(String name, long maxEntries) throws IOException {
                return store.create(name, maxEntries);
            }

            @Override
            public void delete(String name) throws IOException {
                store.delete(name);
            }

            @Override
            public long freeBytes() throws IOException {
                return store.freeBytes();
            }
        };
    }

    private IndexRun countingRun(IndexRun run) {
        return (IndexRun) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {IndexRun.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("close")) {
                        openRuns--;
                    }
                    try {
                        return method.invoke(run, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }
}
