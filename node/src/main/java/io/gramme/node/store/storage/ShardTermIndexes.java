package io.gramme.node.store.storage;

import io.gramme.node.base.runtime.Pace;
import io.gramme.node.store.terms.IndexSpec;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One shard's secondary indexes. A key has the {@linkplain TermEntry entries} of its committed live record. Confined to
 * the shard's event loop.
 */
public interface ShardTermIndexes {
    /** For a store without secondary indexes. */
    ShardTermIndexes NONE = new ShardTermIndexes() {};

    /**
     * Sets the indexes that the store is to have; {@link #work} builds them, and merges discard all others. Until
     * the first call, the store maintains those that it had at its last flush. Once it has an index, releases below
     * feature level 5 cannot read the store.
     */
    default void define(Set<IndexSpec> wanted) {}

    /** Sets the test for the buckets whose builds have to wait. */
    default void pauseBuildsIf(Predicate<byte[]> mustWait) {}

    /**
     * Does one step of a build, within {@link Prefetcher#read}.
     *
     * @param maxBytes the step's approximate size
     */
    default Step work(int maxBytes) {
        return new Step(0, true);
    }

    /** The progress of this shard's build of an index, or {@code null} if none is running or it has just begun. */
    default Pace.@Nullable Estimate buildProgress(long indexId) {
        return null;
    }

    /** Explains why this shard's build of an index waits for an operator, or returns {@code null} if it does not. */
    default @Nullable String buildObstacle(IndexSpec index) {
        return null;
    }

    /** Whether an index has the entries of all keys in a partition's group. */
    default boolean isReady(int partition, long indexId) {
        return false;
    }

    /**
     * Scans an index for all partitions of a partition's group. The cursor's names are entries, and its {@linkplain
     * NameCursor#header headers} hold the partition as the version hash, and the expiry. It must be closed within the
     * same event loop task.
     *
     * @param nowMillis decides whether entries {@linkplain NameCursor#markExpired reported as expired} may be skipped
     * @return {@code null} unless the index {@link #isReady}
     */
    default @Nullable NameCursor scan(int partition, long indexId, NameRange range, long nowMillis) {
        return null;
    }

    /**
     * The result of one step.
     *
     * @param bytes its cost; 0 if it has to wait for a commit, a flush, the name index or disk space
     * @param finished whether there is no more work until the next {@link #define}
     */
    record Step(long bytes, boolean finished) {}
}
