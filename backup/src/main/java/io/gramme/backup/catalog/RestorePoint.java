package io.gramme.backup.catalog;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.backup.format.Commit;
import io.gramme.backup.format.Commit.Mark;
import io.gramme.backup.format.DataObject;
import io.gramme.backup.format.EntrySink;
import io.gramme.backup.format.Repository;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** The state of a cluster at one time: the entries of one chain of commits, up to that time. Immutable. */
public final class RestorePoint {
    private final List<Commit> chain;
    private final long atMillis;
    private final long completeMillis;

    private RestorePoint(List<Commit> chain, long atMillis, long completeMillis) {
        this.chain = chain;
        this.atMillis = atMillis;
        this.completeMillis = completeMillis;
    }

    /** @param atMillis {@link Long#MAX_VALUE} for the end of the chain */
    static @Nullable RestorePoint of(List<Commit> chain, long atMillis) {
        Mark newest = null;
        int count = 0;
        for (Commit commit : chain) {
            count++;
            for (Mark mark : commit.marks()) {
                newest = mark.at() <= atMillis ? mark : newest;
            }
            if (commit.at() >= atMillis) {
                break;
            }
        }
        return newest == null
                ? null
                : new RestorePoint(
                        chain.subList(0, count),
                        atMillis == Long.MAX_VALUE ? newest.at() : atMillis,
                        newest.complete());
    }

    /** No write that began after this cluster time is included. */
    public long atMillis() {
        return atMillis;
    }

    /** Every write that a majority of its owners had stored by this cluster time is included or superseded. */
    public long completeMillis() {
        return completeMillis;
    }

    public boolean isInGap() {
        return atMillis - completeMillis > Ranges.MAX_BEHIND_MILLIS;
    }

    /** How far the writes of other regions were behind, in addition to the completeness time. */
    public Map<String, Long> regionLagMillis() {
        return commitBefore().regionLagMillis();
    }

    /** The bucket settings of the last commit before this point. */
    public JsonNode readBuckets(Repository repository) throws IOException {
        return repository.readMetadata(commitBefore().metadata()).path("buckets");
    }

    /** The index definitions of the last commit before this point; a missing node if there are none. */
    public JsonNode readIndexes(Repository repository) throws IOException {
        return repository.readMetadata(commitBefore().metadata()).path("indexes");
    }

    private Commit commitBefore() {
        Commit last = chain.get(chain.size() - 1);
        return last.at() > atMillis && chain.size() > 1 ? chain.get(chain.size() - 2) : last;
    }

    /**
     * Returns a point with only the commits that have entries after an earlier point, or {@code null} if this point does
     * not continue that one's chain.
     */
    public @Nullable RestorePoint since(RestorePoint earlier) {
        int last = earlier.chain.size() - 1;
        if (last >= chain.size()
                || !chain.get(last).name().equals(earlier.chain.get(last).name())) {
            return null;
        }
        int first = chain.get(last).at() > earlier.atMillis ? last : last + 1;
        return new RestorePoint(chain.subList(first, chain.size()), atMillis, completeMillis);
    }

    /** Returns a point with only the commits after a cluster time. */
    RestorePoint after(long millis) {
        return new RestorePoint(
                chain.stream().filter(commit -> commit.at() > millis).toList(), atMillis, completeMillis);
    }

    /** The stored size of the objects, for a progress report. */
    public long bytes() {
        return chain.stream()
                .flatMap(commit -> commit.data().stream())
                .mapToLong(DataObject::size)
                .sum();
    }

    /**
     * Downloads and verifies the entries. A caller must not act on any of them before this method has returned.
     *
     * @param bucket the only bucket to read, or {@code null} for all
     * @param onRead receives each object's share of {@link #bytes}
     */
    public void read(Repository repository, byte @Nullable [] bucket, EntrySink sink, LongConsumer onRead)
            throws IOException {
        Prefetch prefetch = new Prefetch(repository.downloads());
        for (Commit commit : chain) {
            for (DataObject object : commit.data()) {
                prefetch.add(object.size(), () -> {
                    Repository.Download download = repository.download(object, bucket);
                    return () -> {
                        download.read(atMillis, sink);
                        onRead.accept(object.size());
                    };
                });
            }
        }
        prefetch.finish();
    }
}
