package io.gramme.node.store.causality;

import io.gramme.node.store.causality.LocalWriteResult.Accepted;
import io.gramme.node.store.causality.LocalWriteResult.Duplicate;
import io.gramme.node.store.causality.LocalWriteResult.TooManySiblings;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The pure part of coordinating a write: applies it to the key's newest applied record and issues its dot. Reserve log
 * space and queue capacity before calling it, because an issued dot cannot be withdrawn.
 */
public final class WriteApplier {
    /** A client write that would result in more siblings than this is rejected. */
    public static final int MAX_SIBLINGS = 100;
    /** A client write that would make the record larger than this is rejected. */
    public static final long MAX_RECORD_BYTES = 16L << 20;
    /** The number of isolated dots that a PUT's returned context may hold before old ones are omitted. */
    public static final int MAX_ISOLATED_DOTS = 64;

    /** Space for the siblings that a write replaces and retires, and for the marks. */
    private static final int RETIRED_BYTES = 64 * (KeyRecord.MAX_RETIRED_WITHOUT_MARKS + 2) + RecordMarks.MAX_BYTES;

    private final ActorIdentity identity;
    private final ShardActorNumbers actorNumbers;

    /**
     * @param actorNumbers must have an actor number available at each write; see {@link ShardActorNumbers#isExhausted}
     */
    public WriteApplier(ActorIdentity identity, ShardActorNumbers actorNumbers) {
        this.identity = identity;
        this.actorNumbers = actorNumbers;
    }

    /** The limits on a record. Tests use smaller ones. */
    record Limits(int maxSiblings, long maxRecordBytes) {}

    /**
     * Detects a retry of a request that the record already contains. Call it before reserving space; {@link #write}
     * checks again.
     *
     * @return the outcome to return for the retry, or {@code null} for a new write
     */
    public static @Nullable Duplicate findDuplicate(KeyRecord local, Write write) {
        return findDuplicate(local, write.request(), write.context());
    }

    /** Like {@link #findDuplicate(KeyRecord, Write)}, for a response that extends another context. */
    public static @Nullable Duplicate findDuplicate(
            KeyRecord local, @Nullable RequestTag request, CausalContext context) {
        Dot originalDot = request == null ? null : local.findDot(request);
        if (originalDot == null) {
            return null;
        }
        Sibling live = local.sibling(originalDot);
        CausalContext responseContext =
                context.with(originalDot, live == null ? hlcOf(local, originalDot) : live.hlc());
        return new Duplicate(local, originalDot, responseContext);
    }

    /**
     * Returns the outcome of a retry whose first attempt the record has superseded and forgotten. A later superseded
     * write stands for it in the context, so that a session's next read is at least that fresh.
     */
    public static @Nullable Duplicate forgottenDuplicate(KeyRecord local, CausalContext context) {
        if (local.retiredRequests().isEmpty()) {
            return local.siblings().isEmpty()
                    ? null
                    : new Duplicate(local, local.siblings().getFirst().dot(), context);
        }
        RetiredRequest newest = local.retiredRequests().getFirst();
        return new Duplicate(local, newest.dot(), context.with(newest.dot(), newest.hlc()));
    }

    private static long hlcOf(KeyRecord local, Dot dot) {
        for (RetiredRequest retired : local.retiredRequests()) {
            if (retired.dot().equals(dot)) {
                return retired.hlc();
            }
        }
        return 0;
    }

    /** The timestamp that a new dot must exceed, so that timestamps increase in causal order. */
    public static long timestampFloor(KeyRecord local, Write write) {
        return Math.max(local.hlc(), write.context().hlc());
    }

    /** An upper bound on the stored size of the record that {@link #write} returns. */
    public static long sizeBoundAfter(KeyRecord local, Write write) {
        long before = RecordCodec.sizeBound(local);
        long after = before
                + RecordCodec.sizeBound(write.content())
                + 28L * write.context().size()
                + RETIRED_BYTES;
        for (Sibling sibling : local.siblings()) {
            if (write.mode() == SiblingsMode.LWW || sibling.isCoveredBy(write.context())) {
                after -= sibling.content().value().length();
            }
        }
        long accepted = Math.max(before, write.maxRecordBytes()) + RecordCodec.MARKER_BYTES;
        return write.content().tombstone() ? after : Math.min(after, accepted);
    }

    /**
     * Applies a write. In an LWW bucket the write replaces every version in the record, including siblings written
     * before the bucket's setting reached all nodes. Their dots remain covered, so no later merge restores them. A
     * record whose mode is {@code keep} retains that mode, because it wins every merge.
     *
     * @param local the newest applied record and its marker, whether or not it has been synced
     * @param hlc the new dot's timestamp, which must be above {@link #timestampFloor}
     */
    public LocalWriteResult write(StoredRecord local, Write write, long hlc) {
        return write(local, write, hlc, new Limits(write.maxSiblings(), write.maxRecordBytes()));
    }

    LocalWriteResult write(StoredRecord local, Write write, long hlc, Limits limits) {
        KeyRecord record = local.record();
        Duplicate duplicate = findDuplicate(record, write);
        if (duplicate != null) {
            return duplicate;
        }
        if (hlc <= timestampFloor(record, write)) {
            throw new IllegalArgumentException("timestamp " + hlc + " not above " + timestampFloor(record, write));
        }
        boolean isLww = write.mode() == SiblingsMode.LWW;
        WriteGuards guards = write.guards();
        RecordMarks marks = guards == null ? record.marks() : guards.marksAfter(RecordMarks.of(record), hlc);
        Survivors survivors = Survivors.of(record, write, marks);
        SiblingsMode mode =
                record.context().isEmpty() ? write.mode() : record.mode().merge(write.mode());
        int siblingCount =
                isLww ? 1 : survivors.retained.size() + (write.content().tombstone() ? 0 : 1);
        if (siblingCount > limits.maxSiblings) {
            return new TooManySiblings(siblingCount, 0, record.context());
        }
        ActorMarker marker = markerFor(local, write.context());
        CausalContext combinedContext = record.context().union(write.context());
        Dot dot = new Dot(marker.actor(), combinedContext.maxCounter(marker.actor()) + 1);
        Sibling added = new Sibling(dot, hlc, write.content(), write.request(), List.of());
        if (guards != null) {
            added = added.guarded(
                    guards.mayHaveTwin(), write.content().tombstone() ? 0 : guards.basisIn(record, write.nowMillis()));
        }
        int discarded = isLww ? survivors.dropAll() : 0;
        RetiredRequests.Retained retired = guards == null || marks == null
                ? survivors.retired.retain(marks)
                : survivors.retired.retain(marks, guards.retention());
        KeyRecord written = new KeyRecord(
                combinedContext.with(dot, hlc), survivors.with(added), mode, retired.requests(), null, retired.marks());
        long bytes = RecordCodec.sizeBound(written);
        // Merges can pass the limit, after which writes that reduce the record must still succeed.
        if (bytes > limits.maxRecordBytes
                && bytes > RecordCodec.sizeBound(record)
                && !write.content().tombstone()) {
            return new TooManySiblings(siblingCount, bytes, record.context());
        }
        CausalContext responseContext = limitPutContext(record, write.context().with(dot, hlc));
        return new Accepted(new StoredRecord(marker, written), dot, responseContext, discarded);
    }

    /** Returns the local marker if it is still usable, and otherwise a marker for a new actor. */
    public ActorMarker markerFor(StoredRecord local, CausalContext clientContext) {
        ActorMarker marker = local.marker();
        boolean usable = marker != null
                && identity.isValid(marker)
                && !identity.hasLostWrites(local.record().context(), clientContext);
        return usable && marker != null ? marker : identity.newMarker(actorNumbers.next());
    }

    /** The siblings that survive a write, and the retired requests including those that the write supersedes. */
    private record Survivors(List<Sibling> retained, RetiredRequests retired) {
        static Survivors of(KeyRecord record, Write write, @Nullable RecordMarks marks) {
            List<Sibling> retained = new ArrayList<>(record.siblings().size() + 1);
            RetiredRequests retired = new RetiredRequests().addAll(record.retiredRequests());
            for (Sibling sibling : record.siblings()) {
                if (sibling.isCoveredBy(write.context()) || (marks != null && sibling.isOverriddenBy(marks))) {
                    retired.add(sibling);
                } else {
                    retained.add(sibling);
                }
            }
            return new Survivors(retained, retired);
        }

        int dropAll() {
            int dropped = retained.size();
            retained.forEach(retired::add);
            retained.clear();
            return dropped;
        }

        List<Sibling> with(Sibling added) {
            List<Sibling> siblings = new ArrayList<>(retained);
            siblings.add(added);
            siblings.sort(Comparator.comparing(Sibling::dot));
            return siblings;
        }
    }

    /**
     * Limits the returned context to 64 isolated dots by omitting the oldest (lowest counter, then actor). Only dots
     * that the coordinator's record covers but no longer holds are omitted, because a merge with that record drops
     * their versions anyway.
     */
    private static CausalContext limitPutContext(KeyRecord record, CausalContext fullContext) {
        int excess = fullContext.isolated().size() - MAX_ISOLATED_DOTS;
        if (excess <= 0) {
            return fullContext;
        }
        Set<Dot> omitted = new HashSet<>();
        fullContext.isolated().stream()
                .filter(dot -> record.context().covers(dot) && record.sibling(dot) == null)
                .sorted(Comparator.comparingLong(Dot::counter).thenComparing(Comparator.naturalOrder()))
                .limit(excess)
                .forEach(omitted::add);
        return fullContext.withoutIsolated(omitted::contains);
    }
}
