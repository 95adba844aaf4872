package io.gramme.chaos.oracle;

import io.gramme.node.replication.coordinator.AchievedQuorum;
import io.gramme.node.replication.coordinator.ReadResult;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.Dot;
import io.gramme.node.store.causality.LiveView;
import io.gramme.node.store.causality.Sibling;
import io.gramme.ring.Key;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Checks that a read returns no invented version, hides none, and is as fresh as the quorums require. */
public final class ReadCheck {
    private final Oracle oracle;
    private final Reaches reaches;

    private final Consumer<Key> scanReplicas;

    /**
     * @param scanReplicas passes every node's copy of a key to the oracle; called if the observed messages do not explain
     *     a response, or if a client receives a new context
     */
    public ReadCheck(Oracle oracle, Reaches reaches, Consumer<Key> scanReplicas) {
        this.oracle = oracle;
        this.reaches = reaches;

        this.scanReplicas = scanReplicas;
    }

    /**
     * @param after the context that the response must cover, or {@code null}
     * @param r the requested R, or 0 for the default
     * @param earliestMillis the earliest wall-clock time at which expiry may have been judged
     * @param latestMillis the latest such time
     * @param reach the owners that responded
     */
    public record Asked(
            Key key,
            long startNanos,
            @Nullable CausalContext after,
            int r,
            long earliestMillis,
            long latestMillis,
            Reach reach) {}

    Oracle oracle() {
        return oracle;
    }

    public Reaches reaches() {
        return reaches;
    }

    /** Checks a successful read. */
    public void check(Asked request, ReadResult result, Object where) {
        AchievedQuorum achieved;
        List<Sibling> visible;
        CausalContext context;
        if (result instanceof ReadResult.Found found) {
            achieved = found.achieved();
            visible = found.view().siblings();
            context = found.view().context();
        } else {
            ReadResult.NotFound none = (ReadResult.NotFound) result;
            achieved = none.achieved();
            visible = List.of();
            context = none.context() == null ? CausalContext.EMPTY : none.context();
        }
        check(request, achieved, visible, context, where);
    }

    private void check(
            Asked request, AchievedQuorum achieved, List<Sibling> visible, CausalContext context, Object where) {
        KeyHistory history = oracle.history(request.key());
        visible.forEach(sibling -> history.see(sibling, where));
        onContextReturned(request.key(), context);
        checkVisible(request, history, visible, context, where);
        checkFresh(request, history, achieved, context, where);
        checkCounts(request, achieved, where);
        CausalContext after = request.after();
        if (after != null && !context.covers(after) && !mayBeForgotten(history, after, context)) {
            oracle.problem(where + ": a read of " + request.key() + " after " + after + " returned " + context);
        }
    }

    /** A session's read may lack purged versions, and lost ones if it returns a newer record or none after purges. */
    private boolean mayBeForgotten(KeyHistory history, CausalContext after, CausalContext context) {
        boolean superseded = context.isEmpty() ? oracle.promises().purges() : context.hlc() >= after.hlc();
        return superseded
                && history.writes().stream()
                        .noneMatch(
                                write -> survivingDots(write).anyMatch(dot -> after.covers(dot) && !context.covers(dot))
                                        && !history.mayBePurged(write));
    }

    /**
     * Checks a session's read that failed because versions were lost. The newest of them must have been exposed to a fault,
     * unless a clock step let a write after a purge appear older than the purged versions.
     */
    public void checkLost(Key key, CausalContext after, Object where) {
        SeenDot latest = oracle.history(key).latest(after);
        LogicalWrite write = latest == null ? null : latest.write();
        if (latest != null
                && write != null
                && latest.sibling().hlc() == after.hlc()
                && survivingDots(write).anyMatch(latest.dot()::equals)
                && (oracle.promises().clocksAgree() || !oracle.promises().purges())) {
            oracle.problem(where + ": " + write + " of " + key + " was reported as lost to a read after " + after);
        }
    }

    private Stream<Dot> survivingDots(LogicalWrite write) {
        return write.tries().stream().filter(reaches::survives).map(one -> Objects.requireNonNull(one.dot()));
    }

    /**
     * Checks a key that a walk returned. Without its versions, it is only known to have some value.
     *
     * @param view {@code null} if the walk requested no values
     */
    void checkListed(Asked request, AchievedQuorum achieved, @Nullable LiveView view, Object where) {
        if (view != null) {
            check(request, achieved, view.siblings(), view.context(), where);
        } else if (!mayRemain(request, certain(request), content -> !content.tombstone())) {
            oracle.problem(where + " returned " + request.key() + ", which was deleted before or never written");
        }
    }

    /** Checks a key that a complete walk did not return: each value that it must have seen needs a reason to be gone. */
    void checkOmitted(Asked request, Object where) {
        KeyHistory history = oracle.history(request.key());
        List<LogicalWrite> certain = certain(request);
        Predicate<Content> invisible = content -> !content.isLiveAt(request.latestMillis() + 1_000);
        for (LogicalWrite write : certain) {
            if (invisible.test(write.shortestLived())
                    || history.mayBeOverwritten(write)
                    || history.mayBePurged(write)) {
                continue;
            }
            // With LWW, a concurrent delete or expired value may hide it.
            if (!history.isLww() || !mayRemain(request, certain, invisible)) {
                oracle.problem(where + " omitted " + request.key() + ", yet " + write
                        + " was acknowledged before, and was neither replaced nor expired");
            }
            return;
        }
    }

    /** Checks the value in a feed's event like that of a read. The feed's own oracle checks that it is fresh. */
    public void checkEvent(Asked request, LiveView view, Object where) {
        KeyHistory history = oracle.history(request.key());
        view.siblings().forEach(sibling -> history.see(sibling, where));
        checkVisible(request, history, view.siblings(), view.context(), where);
    }

    /** Checks the reason that a feed gives for a key without a value. */
    public void checkAbsent(Asked request, boolean expired, Object where) {
        if (!mayHaveWritten(request, expired ? content -> hasExpired(request, content) : Content::tombstone)) {
            oracle.problem(
                    where + ": " + request.key() + " was wrongly reported as " + (expired ? "expired" : "deleted"));
        }
    }

    /** Checks that a version which was shown before has a reason to be gone. With LWW, any write may hide it. */
    public void checkRemoved(Asked request, Sibling version, Object where) {
        KeyHistory history = oracle.history(request.key());
        if (!history.isLww() && !hasExpired(request, version.content()) && !history.mayBeOverwritten(version)) {
            scanReplicas.accept(request.key());
            if (!history.mayBeOverwritten(version)
                    && !history.hasExpiredAttempt(version, request.latestMillis() + 1_000)) {
                oracle.problem(where + ": " + request.key() + " no longer shows " + KeyHistory.text(version)
                        + ", which was neither replaced nor expired");
            }
        }
    }

    private boolean mayHaveWritten(Asked request, Predicate<Content> kind) {
        return oracle.history(request.key()).writes().stream()
                .anyMatch(write -> write.mayHaveApplied() && kind.test(write.shortestLived()));
    }

    private static boolean hasExpired(Asked request, Content content) {
        return content.expiryMillis() != 0 && content.expiryMillis() <= request.latestMillis() + 1_000;
    }

    /** The writes that a read must see. */
    private List<LogicalWrite> certain(Asked request) {
        return oracle.history(request.key()).writes().stream()
                .filter(write -> write.tries().stream().anyMatch(one -> mustSee(request, one)))
                .toList();
    }

    private boolean mayRemain(Asked request, List<LogicalWrite> certain, Predicate<Content> kind) {
        KeyHistory history = oracle.history(request.key());
        if (history.mayRemain(certain, kind)) {
            return true;
        }
        scanReplicas.accept(request.key());
        return history.mayRemain(certain, kind);
    }

    /**
     * Records a context returned to a client. A new dot in it may be an alias that exists only in the responding node's
     * hints, and a write with this context replaces that version under both dots.
     */
    public void onContextReturned(Key key, CausalContext context) {
        if (oracle.history(key).addReturnedContext(context)) {
            scanReplicas.accept(key);
        }
    }

    private void checkVisible(
            Asked request, KeyHistory history, List<Sibling> visible, CausalContext context, Object where) {
        for (Sibling sibling : visible) {
            long expiry = sibling.content().expiryMillis();
            if (!context.covers(sibling.dot())) {
                oracle.problem(
                        where + ": " + KeyHistory.text(sibling) + " was returned, but the context does not cover it");
            }
            if (sibling.content().tombstone()
                    || sibling.content().emptied()
                    || (expiry != 0 && expiry + 1_000 <= request.earliestMillis())) {
                oracle.problem(
                        where + ": " + KeyHistory.text(sibling) + " was returned although it is deleted or expired");
            }
        }
        long expired = request.latestMillis() + 1_000;
        if (history.hidden(context, visible, expired) != null) {
            scanReplicas.accept(request.key());
        }
        SeenDot hidden = history.hidden(context, visible, expired);
        if (hidden != null) {
            oracle.problem(where + ": the context " + context + " of " + request.key() + " covers "
                    + KeyHistory.text(hidden.sibling()) + ", which was neither returned nor replaced; returned: "
                    + visible.stream().map(KeyHistory::text).toList());
        }
    }

    /** If the owners that acknowledged an earlier write must intersect the read quorum, the read must cover it. */
    void checkFresh(Asked request, KeyHistory history, AchievedQuorum achieved, CausalContext context, Object where) {
        for (LogicalWrite write : history.writes()) {
            for (LogicalWrite.Try one : write.tries()) {
                Dot dot = one.dot();
                if (dot != null && !context.covers(dot) && mustSee(request, one) && !history.mayBePurged(write)) {
                    oracle.problem(
                            where + ": " + request.key() + " was read by " + achieved + " as " + context + ", yet "
                                    + write + " was acknowledged " + (request.startNanos() - one.ackedNanos()) / 1_000
                                    + " us before by " + one.achieved() + " as " + dot);
                }
            }
        }
    }

    private boolean mustSee(Asked request, LogicalWrite.Try one) {
        return reaches.mustSee(request.reach(), request.startNanos(), one.reach());
    }

    private void checkCounts(Asked request, AchievedQuorum achieved, Object where) {
        boolean tooMany =
                request.reach().quorums().values().stream().anyMatch(quorum -> quorum.owners() > quorum.replicas());
        if (achieved.replies() < Math.min(request.r(), request.reach().localReplicas())
                || tooMany
                || achieved.replies() > achieved.asked()) {
            oracle.problem(where + ": a read with r=" + request.r() + " completed with " + achieved);
        }
    }
}
