package io.gramme.node.store.causality;

import io.gramme.node.store.causality.WriteOutcome.Accepted;
import io.gramme.node.store.causality.WriteOutcome.Known;
import io.gramme.node.store.causality.WriteOutcome.TooManySiblings;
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
public final class Coordination {
    /** A client write that would result in more siblings than this is rejected. */
    public static final int MAX_SIBLINGS = 100;
    /** The number of siblings at which the response carries a warning. */
    public static final int CROWDED_SIBLINGS = 25;
    /** A client write that would make the record larger than this is rejected. */
    public static final long MAX_RECORD_BYTES = 16L << 20;
    /** The number of isolated dots that a PUT's returned context may hold before old ones are omitted. */
    public static final int MAX_ISOLATED_DOTS = 64;

    private final ActorIdentity identity;
    private final ShardActorNumbers epochs;

    /** @param epochs must have an actor number available at each write; see {@link ShardActorNumbers#isExhausted} */
    public Coordination(ActorIdentity identity, ShardActorNumbers epochs) {
        this.identity = identity;
        this.epochs = epochs;
    }

    /** The limits on a record. Tests use smaller ones. */
    record Limits(int siblings, long recordBytes) {
        static final Limits DEFAULT = new Limits(MAX_SIBLINGS, MAX_RECORD_BYTES);
    }

    /**
     * Detects a retry of a request that the record already knows. Call it before reserving space; {@link #write} checks
     * again.
     *
     * @return the outcome to return for the retry, or {@code null} for a new write
     */
    public static @Nullable Known retryOf(KeyRecord local, Write write) {
        RequestTag request = write.request();
        Dot known = request == null ? null : local.known(request);
        if (known == null) {
            return null;
        }
        Sibling live = local.sibling(known);
        CausalContext answer = write.context().with(known, live == null ? hlcOf(local, known) : live.hlc());
        return new Known(local, known, answer);
    }

    private static long hlcOf(KeyRecord local, Dot dot) {
        for (RetiredRequest retired : local.retired()) {
            if (retired.dot().equals(dot)) {
                return retired.hlc();
            }
        }
        return 0;
    }

    /** The timestamp that a new dot must exceed, so that timestamps increase in causal order. */
    public static long stampFloor(KeyRecord local, Write write) {
        return Math.max(local.hlc(), write.context().hlc());
    }

    /**
     * Applies a write. In an LWW bucket the write replaces every version in the record, including siblings written
     * before the bucket's setting reached all nodes. Their dots remain covered, so no later merge restores them. A
     * record whose mode is {@code keep} retains that mode, because it wins every merge.
     *
     * @param local the newest applied record and its marker, whether or not it has been synced
     * @param hlc the new dot's timestamp, which must be above {@link #stampFloor}
     */
    public WriteOutcome write(StoredRecord local, Write write, long hlc) {
        return write(local, write, hlc, Limits.DEFAULT);
    }

    WriteOutcome write(StoredRecord local, Write write, long hlc, Limits limits) {
        KeyRecord record = local.record();
        Known retry = retryOf(record, write);
        if (retry != null) {
            return retry;
        }
        if (hlc <= stampFloor(record, write)) {
            throw new IllegalArgumentException("timestamp " + hlc + " not above " + stampFloor(record, write));
        }
        boolean lastWins = write.mode() == SiblingsMode.LWW;
        Remaining remaining = Remaining.of(record, write);
        SiblingsMode mode =
                record.context().isEmpty() ? write.mode() : record.mode().merge(write.mode());
        int count = lastWins ? 1 : remaining.kept.size() + 1;
        if (count > limits.siblings) {
            return new TooManySiblings(count, 0, record.context());
        }
        Marker marker = markerFor(local, write.context());
        CausalContext known = record.context().union(write.context());
        Dot dot = new Dot(marker.actor(), known.greatestCounter(marker.actor()) + 1);
        Sibling added = new Sibling(dot, hlc, write.content(), write.request(), List.of());
        int discarded = lastWins ? remaining.dropAll() : 0;
        KeyRecord written = remaining.with(added, new KeyRecord(known.with(dot, hlc), List.of(), mode, List.of()));
        long bytes = RecordCodec.sizeBound(written);
        if (bytes > limits.recordBytes) {
            return new TooManySiblings(count, bytes, record.context());
        }
        CausalContext answer = putContext(record, write.context().with(dot, hlc));
        return new Accepted(new StoredRecord(marker, written), dot, answer, discarded, count >= CROWDED_SIBLINGS);
    }

    /** Returns the local marker if it is still usable, and otherwise a marker for a new actor. */
    public Marker markerFor(StoredRecord local, CausalContext presented) {
        Marker marker = local.marker();
        boolean usable = marker != null
                && identity.isValid(marker)
                && !identity.isBehind(local.record().context(), presented);
        return usable && marker != null ? marker : identity.newMarker(epochs.next());
    }

    /** The siblings that survive a write, and the retired requests including those that the write supersedes. */
    private record Remaining(List<Sibling> kept, RetiredRequests retired) {
        static Remaining of(KeyRecord record, Write write) {
            List<Sibling> kept = new ArrayList<>(record.siblings().size() + 1);
            RetiredRequests retired = new RetiredRequests().addAll(record.retired());
            for (Sibling sibling : record.siblings()) {
                if (sibling.isCoveredBy(write.context())) {
                    retire(retired, sibling);
                } else {
                    kept.add(sibling);
                }
            }
            return new Remaining(kept, retired);
        }

        private static void retire(RetiredRequests retired, Sibling sibling) {
            RequestTag request = sibling.request();
            if (request != null) {
                retired.add(RetiredRequest.of(sibling, request));
            }
        }

        int dropAll() {
            int dropped = kept.size();
            kept.forEach(sibling -> retire(retired, sibling));
            kept.clear();
            return dropped;
        }

        KeyRecord with(Sibling added, KeyRecord frame) {
            List<Sibling> siblings = new ArrayList<>(kept);
            siblings.add(added);
            siblings.sort(Comparator.comparing(Sibling::dot));
            return new KeyRecord(frame.context(), siblings, frame.mode(), retired.newest());
        }
    }

    /**
     * Limits the returned context to 64 isolated dots by omitting the oldest (lowest counter, then actor). Only dots
     * that the coordinator's record covers but no longer holds are omitted, because a merge with that record drops
     * their versions anyway.
     */
    private static CausalContext putContext(KeyRecord record, CausalContext full) {
        int excess = full.isolated().size() - MAX_ISOLATED_DOTS;
        if (excess <= 0) {
            return full;
        }
        Set<Dot> leftOut = new HashSet<>();
        full.isolated().stream()
                .filter(dot -> record.context().covers(dot) && record.sibling(dot) == null)
                .sorted(Comparator.comparingLong(Dot::counter).thenComparing(Comparator.naturalOrder()))
                .limit(excess)
                .forEach(leftOut::add);
        return full.withoutIsolated(leftOut::contains);
    }
}
