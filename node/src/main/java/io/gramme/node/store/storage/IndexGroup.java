package io.gramme.node.store.storage;

import io.gramme.node.base.runtime.Invariants;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The index of one group, a small LSM tree: a sorted delta on the heap over immutable sorted runs on disk. The newest
 * entry of a key wins. At most one flush is in progress. Several merges may be, each of runs that are newer than
 * those of the merges before it, so that new runs do not pile up during a long merge.
 *
 * <p>The group does not decide which runs are durable. The engine writes {@link #runs()} to the manifest and deletes
 * the runs returned by {@link #install} only once that manifest is durable.
 *
 * <p>A flush calls {@link #freeze} at a log position, then {@link RunBuild#step} until it is done, then
 * {@link #install}, and finally writes a manifest with {@link #runs()} and that position. After a crash before that
 * manifest, recovery uses the old runs and replays the log from the old position.
 *
 * <p>Confined to the shard's event loop. A {@link RunBuild} runs on another executor and is then handed back.
 */
public final class IndexGroup implements AutoCloseable {
    private static final int MAX_MERGES = 4;

    private final RunStore store;
    private final MergePolicy policy;
    private final List<SharedRun> runs = new ArrayList<>();
    private IndexDelta delta = new IndexDelta();
    private @Nullable IndexDelta frozen;
    private @Nullable RunBuild flush;
    private final List<RunBuild> merges = new ArrayList<>();
    private long nextRunNumber;
    private LoadedRanges loadedRanges = LoadedRanges.NONE;

    private IndexGroup(RunStore store, MergePolicy policy) {
        this.store = store;
        this.policy = policy;
    }

    /**
     * Opens the sorted runs that a manifest lists and deletes all others. A damaged run is opened too: lookups that may
     * concern it report the damage, and {@link #unreadableRuns} lists it.
     *
     * @param names the manifest's runs, oldest first
     */
    public static IndexGroup open(RunStore store, MergePolicy policy, List<String> names) throws IOException {
        IndexGroup group = new IndexGroup(store, policy);
        for (String existing : store.list()) {
            group.nextRunNumber = Math.max(group.nextRunNumber, numberOf(existing) + 1);
            if (!names.contains(existing)) {
                store.delete(existing);
            }
        }
        for (String name : names) {
            group.nextRunNumber = Math.max(group.nextRunNumber, numberOf(name) + 1);
            group.runs.add(new SharedRun(store.open(name)));
        }
        return group;
    }

    /**
     * Deletes all runs and starts an empty index.
     *
     * @param manifestRuns the runs that the manifest still lists. Their names are not reused, so that a start after a
     *     crash finds them missing and cannot mistake a partly rebuilt index for them
     */
    public static IndexGroup createEmpty(RunStore store, MergePolicy policy, List<String> manifestRuns)
            throws IOException {
        IndexGroup group = open(store, policy, List.of());
        for (String name : manifestRuns) {
            group.nextRunNumber = Math.max(group.nextRunNumber, numberOf(name) + 1);
        }
        return group;
    }

    /** Looks up the newest entry of a key. */
    public IndexLookup get(byte[] key) {
        IndexEntry entry = delta.get(key);
        if (entry == null && frozen != null) {
            entry = frozen.get(key);
        }
        if (entry != null) {
            return IndexLookup.of(entry);
        }
        for (int i = runs.size() - 1; i >= 0; i--) {
            IndexLookup found = runs.get(i).run.get(key);
            if (!(found instanceof IndexLookup.Missing)) {
                return found;
            }
        }
        return IndexLookup.Missing.MISSING;
    }

    /** Makes the present and future runs consult the ranges before they access a page. */
    public void readThrough(LoadedRanges ranges) {
        loadedRanges = ranges;
        runs.forEach(shared -> shared.run.readThrough(ranges));
    }

    /** Makes an entry (or a removal, {@link IndexEntry#removal}) the newest for its key. The key is copied. */
    public void put(byte[] key, IndexEntry entry) {
        delta.put(key, entry);
    }

    /**
     * Scans the live entries from {@code from} (inclusive) to {@code to} (exclusive, or {@code null} for the end). A
     * key that does not change during the scan is returned exactly once, regardless of flushes and merges. A key that
     * changes is returned at most once, in its old or new state. The cursor keeps files open until it is closed.
     */
    public IndexCursor scan(byte[] from, byte @Nullable [] to) {
        return new MergedIndexCursor(sources(from, to), true);
    }

    /** Like {@link #scan}, but returns removals too, so that the caller can bound its work. */
    public IndexCursor scanWithRemovals(byte[] from, byte[] to, boolean descending) {
        if (!descending) {
            return new MergedIndexCursor(sources(from, to), false);
        }
        List<IndexCursor> newestFirst = new ArrayList<>();
        newestFirst.add(delta.scanDescending(from, to));
        if (frozen != null) {
            newestFirst.add(frozen.scanDescending(from, to));
        }
        for (int i = runs.size() - 1; i >= 0; i--) {
            newestFirst.add(runs.get(i).scanDescending(from, to));
        }
        return new MergedIndexCursor(newestFirst, false, true);
    }

    private List<IndexCursor> sources(byte[] from, byte @Nullable [] to) {
        List<IndexCursor> newestFirst = new ArrayList<>();
        newestFirst.add(delta.scan(from, to));
        if (frozen != null) {
            newestFirst.add(frozen.scan(from, to));
        }
        for (int i = runs.size() - 1; i >= 0; i--) {
            newestFirst.add(runs.get(i).scan(from, to));
        }
        return newestFirst;
    }

    /** The heap usage of the delta and any frozen delta, in bytes. */
    public long deltaBytes() {
        return delta.bytes() + (frozen == null ? 0 : frozen.bytes());
    }

    /** The number of entries in the delta, excluding a frozen one. */
    public int deltaEntries() {
        return delta.entryCount();
    }

    /** Whether a frozen delta has yet to be installed as a run. */
    public boolean isFlushing() {
        return frozen != null;
    }

    /** Whether a flush can start: the delta is not empty and no flush is in progress. */
    public boolean canFreeze() {
        return frozen == null && delta.entryCount() > 0;
    }

    /** Freezes the delta for a flush and starts a new delta for later entries. */
    public RunBuild freeze() {
        Invariants.check(canFreeze(), "nothing to freeze, or a flush is in progress");
        frozen = delta;
        frozen.freeze();
        delta = new IndexDelta();
        flush = RunBuild.ofDelta(store, nextName(), frozen);
        return flush;
    }

    /**
     * Writes the delta to a run and merges runs as the policy requires, all on the calling thread. For recovery, before
     * any other flush or merge. After a failure the index is still complete.
     *
     * @param manifestRunCount the number of oldest runs that the manifest lists, which are left as they are
     * @return {@link RunBuild.Done} or the failure
     */
    public RunBuild.Progress spill(int manifestRunCount) throws IOException {
        RunBuild build = RunBuild.ofDelta(store, nextName(), delta);
        RunBuild.Progress progress = build.runToCompletion();
        if (!build.isDone()) {
            return progress;
        }
        delta = new IndexDelta();
        flush = build;
        install(build);
        RunBuild merge = planMergeFrom(manifestRunCount, RunBuild.RemovalFilter.KEEP_ALL);
        if (merge != null) {
            progress = merge.runToCompletion();
            if (merge.isDone()) {
                delete(install(merge));
            } else {
                abandon(merge);
            }
        }
        return progress;
    }

    /** Restarts the flush of the frozen delta after {@link #abandon}. */
    public RunBuild restartFlush() {
        Invariants.check(flush == null, "a flush is in progress");
        flush = RunBuild.ofDelta(store, nextName(), Invariants.checkNotNull(frozen, "no abandoned flush"));
        return flush;
    }

    /**
     * Plans a merge if the runs that are newer than all runs being merged require one; otherwise returns {@code null}.
     *
     * @param removalFilter consulted only if the merge includes the oldest run; otherwise all removals are kept
     */
    public @Nullable RunBuild planMerge(RunBuild.RemovalFilter removalFilter) {
        if (merges.isEmpty()) {
            return planMergeFrom(0, removalFilter);
        }
        List<String> lastMergeInputs = merges.get(merges.size() - 1).inputs();
        int firstFree = runs().indexOf(lastMergeInputs.get(lastMergeInputs.size() - 1)) + 1;
        return merges.size() < MAX_MERGES ? planMergeFrom(firstFree, removalFilter) : null;
    }

    /** Like {@link #planMerge}, for the runs that are newer than all kept ones, and only if no merge is in progress. */
    public @Nullable RunBuild planMergeAfter(Predicate<String> isKept, RunBuild.RemovalFilter removalFilter) {
        List<String> names = runs();
        int first = names.size();
        while (first > 0 && !isKept.test(names.get(first - 1))) {
            first--;
        }
        return merges.isEmpty() && first > 0 ? planMergeFrom(first, removalFilter) : null;
    }

    private @Nullable RunBuild planMergeFrom(int first, RunBuild.RemovalFilter removalFilter) {
        MergePolicy.Range range = policy.choose(runs.stream()
                .skip(first)
                .mapToLong(shared -> shared.run.bytes())
                .toArray());
        return range == null
                ? null
                : planMerge(new MergePolicy.Range(first + range.first(), first + range.last()), removalFilter);
    }

    /**
     * Plans a merge that drops removals, if there are enough of them and no merge is in progress; otherwise returns
     * {@code null}.
     *
     * @param oldestSegment the oldest existing segment; removals located before it are no longer needed
     * @param removalFilter must allow at least those removals to be dropped
     */
    public @Nullable RunBuild planMergeOfRemovals(int oldestSegment, RunBuild.RemovalFilter removalFilter) {
        if (!merges.isEmpty()) {
            return null;
        }
        MergePolicy.Range range = policy.chooseForRemovals(
                runs.stream().mapToLong(shared -> shared.run.entryCount()).toArray(),
                removals().stream()
                        .mapToLong(removals -> removals.countIn(segment -> segment < oldestSegment))
                        .toArray());
        return range == null ? null : planMerge(range, removalFilter);
    }

    /** The removals of each run, oldest first. */
    public List<RunRemovals> removals() {
        return runs.stream().map(shared -> shared.run.removals()).toList();
    }

    /** Whether the newer runs may hide a sixteenth of the oldest, whose space a full merge would free. */
    public boolean mayHaveStaleEntries() {
        return runs.size() > 1
                && runBytes() - runs.get(0).run.bytes() > runs.get(0).run.bytes() / 16;
    }

    /** Plans a merge of all runs, or returns {@code null} if there are fewer than two or a merge is in progress. */
    public @Nullable RunBuild planFullMerge(RunBuild.RemovalFilter removalFilter) {
        return !merges.isEmpty() || runs.size() < 2
                ? null
                : planMerge(new MergePolicy.Range(0, runs.size() - 1), removalFilter);
    }

    /**
     * Plans a merge of all runs that leaves out markers and dropped secondary indexes, or returns {@code null} if there
     * is no run or a merge is in progress.
     */
    public @Nullable RunBuild planCleanup(RunBuild.RemovalFilter removalFilter, Set<Long> droppedIndexes) {
        return !merges.isEmpty() || runs.isEmpty()
                ? null
                : begin(new RunBuild.Merge(
                        runs(),
                        removalFilter,
                        droppedIndexes,
                        Math.max(0, mergedBytes(runs) - termBytes(droppedIndexes))));
    }

    private RunBuild planMerge(MergePolicy.Range range, RunBuild.RemovalFilter removalFilter) {
        return begin(new RunBuild.Merge(
                runs().subList(range.first(), range.last() + 1),
                range.first() == 0 ? removalFilter : RunBuild.RemovalFilter.KEEP_ALL,
                Set.of(),
                mergedBytes(runs.subList(range.first(), range.last() + 1))));
    }

    /** The size of a merge's result if it drops nothing. The last page of each input may be almost empty. */
    private static long mergedBytes(List<SharedRun> inputs) {
        return inputs.get(0).run.bytes()
                + inputs.stream()
                        .skip(1)
                        .mapToLong(
                                shared -> shared.run.bytes() - shared.run.bytes() / Math.max(1, shared.run.pageCount()))
                        .sum();
    }

    private RunBuild begin(RunBuild.Merge merge) {
        RunBuild build = RunBuild.ofRuns(store, nextName(), merge);
        merges.add(build);
        return build;
    }

    /** The bytes that these secondary indexes take in the runs, to within two pages for each run and index. */
    public long termBytes(Set<Long> indexIds) {
        return indexIds.stream()
                .mapToLong(id -> bytesWithin(IndexKey.ofTerm(id, new byte[0]), IndexKey.termsEnd(id)))
                .sum();
    }

    /** Whether secondary indexes, or the markers of dropped ones, fill at least a page of a run. */
    public boolean hasTermPages() {
        return bytesWithin(IndexKey.ofTerm(TermIndex.DEFINITIONS, new byte[0]), IndexKey.termsEnd(-1)) > 0;
    }

    private long bytesWithin(byte[] from, byte[] to) {
        return runs.stream()
                .mapToLong(shared -> shared.run.bytesWithin(from, to))
                .sum();
    }

    /**
     * The approximate size of the <em>markers</em> in the runs: the removals of names, terms and discarded keys. They
     * have no frames, so any merge that includes the oldest run drops them.
     */
    public long markerBytes() {
        long bytes = 0;
        for (SharedRun shared : runs) {
            bytes += shared.markerBytes;
        }
        return bytes;
    }

    /** An upper bound of the size of the markers in the delta and any frozen delta. */
    public long unflushedMarkerBytes() {
        return delta.markerBytes() + (frozen == null ? 0 : frozen.markerBytes());
    }

    /**
     * Replaces a build's inputs with the finished run.
     *
     * @return the runs that are no longer part of the index; delete them once a manifest without them is durable
     */
    public List<String> install(RunBuild build) {
        Invariants.check(build.isDone(), "run %s is not finished", build.name());
        IndexRun built = build.builtRun();
        if (built != null) {
            built.readThrough(loadedRanges);
        }
        if (build == flush) {
            flush = null;
            frozen = null;
            if (built != null) {
                runs.add(new SharedRun(built));
            }
            return List.of();
        }
        Invariants.check(merges.remove(build), "run %s was not planned here", build.name());
        int position = runs().indexOf(build.inputs().get(0));
        for (int i = 0; i < build.inputs().size(); i++) {
            SharedRun old = runs.remove(position);
            Invariants.check(old.run.name().equals(build.inputs().get(i)), "run %s moved", old.run.name());
            old.release();
        }
        if (built != null) {
            runs.add(position, new SharedRun(built));
        }
        return build.inputs();
    }

    /**
     * Discards a failed, cancelled or obsolete build. A flush's entries are kept; see {@link #restartFlush}. Leftover
     * files are deleted when the group is next opened.
     */
    public void abandon(RunBuild build) {
        Invariants.check(build == flush || merges.contains(build), "run %s was not planned here", build.name());
        if (build.isDone()) {
            IndexRun built = build.builtRun();
            if (built != null) {
                built.close();
            }
        }
        if (build == flush) {
            flush = null;
        } else {
            merges.remove(build);
        }
    }

    /** Deletes runs that {@link #install} returned; open cursors keep reading them. */
    public void delete(List<String> names) throws IOException {
        for (String name : names) {
            store.delete(name);
        }
    }

    /** The runs for the manifest, oldest first. */
    public List<String> runs() {
        return runs.stream().map(shared -> shared.run.name()).toList();
    }

    /** The total size of all runs in bytes. */
    public long runBytes() {
        long bytes = 0;
        for (SharedRun shared : runs) {
            bytes += shared.run.bytes();
        }
        return bytes;
    }

    /** The number of entries in all runs, including removals and overwritten entries. */
    public long runEntries() {
        return runs.stream().mapToLong(shared -> shared.run.entryCount()).sum();
    }

    /** The number of entries in the runs that a planned merge replaces. */
    public long inputEntries(RunBuild merge) {
        return runs.stream()
                .filter(shared -> merge.inputs().contains(shared.run.name()))
                .mapToLong(shared -> shared.run.entryCount())
                .sum();
    }

    /** The runs that are entirely unreadable, which make the engine rebuild the group from the log. */
    public List<IndexDamage> unreadableRuns() {
        List<IndexDamage> damages = new ArrayList<>();
        for (SharedRun shared : runs) {
            if (shared.run.get(new byte[IndexKey.PREFIX_BYTES]) instanceof IndexLookup.Damaged found
                    && found.damage().page() == IndexDamage.WHOLE_RUN) {
                damages.add(found.damage());
            }
        }
        return damages;
    }

    /** Starts a scrub of every page of the current runs. */
    public RunScrub scrub() {
        return new RunScrub(store, runs());
    }

    /** Releases all runs. Open cursors keep theirs until they are closed. */
    @Override
    public void close() {
        runs.forEach(SharedRun::release);
        runs.clear();
    }

    private String nextName() {
        return String.format(Locale.ROOT, "%08d", nextRunNumber++);
    }

    private static long numberOf(String name) {
        return name.chars().allMatch(c -> c >= '0' && c <= '9') && !name.isEmpty() ? Long.parseLong(name) : -1;
    }
}
