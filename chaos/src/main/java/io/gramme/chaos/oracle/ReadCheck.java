package io.gramme.chaos.oracle;

import io.gramme.node.replication.coordinator.AchievedQuorum;
import io.gramme.node.replication.coordinator.ReadResult;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.Dot;
import io.gramme.node.store.causality.Sibling;
import io.gramme.ring.Key;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Checks that a read returns no invented version, hides none, and is as fresh as the quorums require. */
public final class ReadCheck {
    private final Oracle oracle;
    private final int replicas;
    private final Overlap overlap;
    private final Consumer<Key> lookAround;

    /**
     * @param lookAround passes every node's copy of a key to the oracle; called if the observed messages do not explain
     *     a response, or if a client receives a new context
     * @param replicas the number of owners per key
     * @param overlap the conditions under which quorums of owners must intersect
     */
    public ReadCheck(Oracle oracle, int replicas, Overlap overlap, Consumer<Key> lookAround) {
        this.oracle = oracle;
        this.replicas = replicas;
        this.overlap = overlap;
        this.lookAround = lookAround;
    }

    /** The conditions under which a write quorum and a later read quorum must intersect. */
    public enum Overlap {
        /** Never, because disks may lose data. */
        NOWHERE,
        /** Within one epoch. */
        ONE_EPOCH,
        /** Also across moves: no node was unavailable, so new owners synchronized with all previous owners first. */
        MOVES
    }

    /**
     * @param after the context that the response must cover, or {@code null}
     * @param wallMillis the responding node's wall clock
     * @param r the requested R, or 0 for the default
     */
    public record Asked(Key key, long beganNanos, @Nullable CausalContext after, int r, long wallMillis) {}

    /** Checks a successful read. */
    public void check(Asked asked, ReadResult result, Object where) {
        AchievedQuorum achieved;
        List<Sibling> shown;
        CausalContext context;
        if (result instanceof ReadResult.Found found) {
            achieved = found.achieved();
            shown = found.view().siblings();
            context = found.view().context();
        } else {
            ReadResult.NotFound none = (ReadResult.NotFound) result;
            achieved = none.achieved();
            shown = List.of();
            context = none.context() == null ? CausalContext.EMPTY : none.context();
        }
        KeyHistory history = oracle.history(asked.key());
        shown.forEach(sibling -> history.see(sibling, where));
        told(asked.key(), context);
        checkShown(asked, history, shown, context, where);
        checkFresh(asked, history, achieved, context, where);
        checkCounts(asked, achieved, where);
        CausalContext after = asked.after();
        if (after != null && !context.covers(after)) {
            oracle.problem(where + ": a read of " + asked.key() + " after " + after + " returned " + context);
        }
    }

    /**
     * Records a context returned to a client. A new dot in it may be an alias that exists only in the responding node's
     * hints, and a write with this context replaces that version under both dots.
     */
    public void told(Key key, CausalContext context) {
        if (oracle.history(key).isNews(context)) {
            lookAround.accept(key);
        }
    }

    private void checkShown(Asked asked, KeyHistory history, List<Sibling> shown, CausalContext context, Object where) {
        for (Sibling sibling : shown) {
            long expiry = sibling.content().expiryMillis();
            if (!context.covers(sibling.dot())) {
                oracle.problem(
                        where + ": " + KeyHistory.text(sibling) + " was returned, but the context does not cover it");
            }
            if (sibling.content().tombstone()
                    || sibling.content().emptied()
                    || (expiry != 0 && expiry + 1_000 <= asked.wallMillis())) {
                oracle.problem(
                        where + ": " + KeyHistory.text(sibling) + " was returned although it is deleted or expired");
            }
        }
        long expired = asked.wallMillis() + 1_000;
        if (history.hidden(context, shown, expired) != null) {
            lookAround.accept(asked.key());
        }
        SeenDot hidden = history.hidden(context, shown, expired);
        if (hidden != null) {
            oracle.problem(where + ": the context " + context + " of " + asked.key() + " covers "
                    + KeyHistory.text(hidden.sibling()) + ", which was neither returned nor replaced; returned: "
                    + shown.stream().map(KeyHistory::text).toList());
        }
    }

    /** If the owners that acknowledged an earlier write must intersect the read quorum, the read must cover it. */
    private void checkFresh(
            Asked asked, KeyHistory history, AchievedQuorum achieved, CausalContext context, Object where) {
        if (overlap == Overlap.NOWHERE) {
            return;
        }
        for (LogicalWrite write : history.writes()) {
            for (LogicalWrite.Try one : write.tries()) {
                Dot dot = one.dot();
                AchievedQuorum reached = one.achieved();
                if (dot == null || reached == null || one.ackedNanos() >= asked.beganNanos()) {
                    continue;
                }
                boolean overlaps = reached.owners() + achieved.owners() > replicas && follows(achieved, reached);
                if (overlaps && !context.covers(dot) && !history.mayBePurged(write)) {
                    oracle.problem(where + ": " + asked.key() + " was read by " + achieved + " as " + context + ", yet "
                            + write + " was acknowledged " + (asked.beganNanos() - one.ackedNanos()) / 1_000
                            + " us before by " + reached + " as " + dot);
                }
            }
        }
    }

    private boolean follows(AchievedQuorum read, AchievedQuorum written) {
        return overlap == Overlap.MOVES
                ? !written.epoch().isAfter(read.epoch())
                : written.epoch().equals(read.epoch());
    }

    private void checkCounts(Asked asked, AchievedQuorum achieved, Object where) {
        if (achieved.replies() < asked.r() || achieved.owners() > replicas || achieved.replies() > achieved.asked()) {
            oracle.problem(where + ": a read with r=" + asked.r() + " completed with " + achieved);
        }
    }
}
