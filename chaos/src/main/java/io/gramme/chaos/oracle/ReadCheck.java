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
    private final ResponderTracker responderTracker;

    private final Consumer<Key> scanReplicas;

    /**
     * @param scanReplicas passes every node's copy of a key to the oracle; called if the observed messages do not
     *     explain a response, or if a client receives a new context
     */
    public ReadCheck(Oracle oracle, ResponderTracker responderTracker, Consumer<Key> scanReplicas) {
        this.oracle = oracle;
        this.responderTracker = responderTracker;

        this.scanReplicas = scanReplicas;
    }

    /**
     * @param readAfter the context that the response must cover, or {@code null}
     * @param r the requested R, or 0 for the default
     * @param earliestMillis the earliest wall-clock time at which expiry may have been evaluated
     * @param latestMillis the latest such time
     * @param responders the owners that responded
     */
    public record IssuedRead(
            Key key,
            long startNanos,
            @Nullable CausalContext readAfter,
            int r,
            long earliestMillis,
            long latestMillis,
            Responders responders) {}

    Oracle oracle() {
        return oracle;
    }

    public ResponderTracker responderTracker() {
        return responderTracker;
    }

    /** Checks a successful read. */
    public void check(IssuedRead request, ReadResult result, Object source) {
        AchievedQuorum achieved;
        List<Sibling> visible;
        CausalContext context;
        if (result instanceof ReadResult.Found found) {
            achieved = found.achievedQuorum();
            visible = found.view().siblings();
            context = found.view().context();
        } else {
            ReadResult.NotFound notFound = (ReadResult.NotFound) result;
            achieved = notFound.achievedQuorum();
            visible = List.of();
            context = notFound.context() == null ? CausalContext.EMPTY : notFound.context();
        }
        check(request, achieved, visible, context, source);
    }

    private void check(
            IssuedRead request, AchievedQuorum achieved, List<Sibling> visible, CausalContext context, Object source) {
        KeyHistory history = oracle.history(request.key());
        visible.forEach(sibling -> history.observe(sibling, source));
        onContextReturned(request.key(), context);
        checkVisible(request, history, visible, context, source);
        checkFresh(request, history, achieved, context, source);
        checkCounts(request, achieved, source);
        CausalContext readAfter = request.readAfter();
        if (readAfter != null && !context.covers(readAfter) && !mayLackVersions(history, readAfter, context)) {
            oracle.reportProblem(
                    source + ": a read of " + request.key() + " after " + readAfter + " returned " + context);
        }
    }

    /** A session's read may lack purged versions, and lost ones if it returns a newer record or none after purges. */
    private boolean mayLackVersions(KeyHistory history, CausalContext readAfter, CausalContext context) {
        boolean superseded = context.isEmpty() ? oracle.conditions().purges() : context.hlc() >= readAfter.hlc();
        return superseded
                && history.writes().stream()
                        .noneMatch(write ->
                                survivingDots(write).anyMatch(dot -> readAfter.covers(dot) && !context.covers(dot))
                                        && !history.mayBePurged(write));
    }

    /**
     * Checks a session's read that failed because versions were lost. The newest of them must have been exposed to a
     * fault, unless a clock step let a write after a purge appear older than the purged versions.
     */
    public void checkLost(Key key, CausalContext readAfter, Object source) {
        ObservedDot latest = oracle.history(key).latestCoveredBy(readAfter);
        LogicalWrite write = latest == null ? null : latest.write();
        if (latest != null
                && write != null
                && latest.sibling().hlc() == readAfter.hlc()
                && survivingDots(write).anyMatch(latest.dot()::equals)
                && (oracle.conditions().clocksAgree() || !oracle.conditions().purges())) {
            oracle.reportProblem(
                    source + ": " + write + " of " + key + " was reported as lost to a read after " + readAfter);
        }
    }

    private Stream<Dot> survivingDots(LogicalWrite write) {
        return write.attempts().stream()
                .filter(responderTracker::survives)
                .map(attempt -> Objects.requireNonNull(attempt.dot()));
    }

    /**
     * Checks a key that a scan returned. Without its versions, it is only known to have some value.
     *
     * @param view {@code null} if the scan requested no values
     * @param selected the values for which the scan returns a key
     */
    public void checkListed(
            IssuedRead request,
            AchievedQuorum achieved,
            @Nullable LiveView view,
            Predicate<Content> selected,
            Object source) {
        if (view != null) {
            check(request, achieved, view.siblings(), view.context(), source);
        } else if (!mayRemain(request, requiredWrites(request), selected.and(content -> !content.tombstone()))) {
            oracle.reportProblem(
                    source + " returned " + request.key() + ", whose value was removed before or never written");
        }
    }

    /**
     * Checks a key that a complete scan did not return: each value that it must have seen needs a reason to be gone.
     */
    void checkOmitted(IssuedRead request, Object source) {
        KeyHistory history = oracle.history(request.key());
        List<LogicalWrite> required = requiredWrites(request);
        Predicate<Content> invisible = content -> !content.isLiveAt(request.latestMillis() + 1_000);
        for (LogicalWrite write : required) {
            if (invisible.test(write.withEarliestExpiry())
                    || history.mayBeOverwritten(write)
                    || history.mayBePurged(write)) {
                continue;
            }
            // With LWW, a concurrent delete or expired value may hide it.
            if (!history.isLww() || !mayRemain(request, required, invisible)) {
                oracle.reportProblem(source + " omitted " + request.key() + ", yet " + write
                        + " was acknowledged before, and was neither replaced nor expired");
            }
            return;
        }
    }

    /** Checks the value in a feed's event like that of a read. The feed's own oracle checks that it is fresh. */
    public void checkEvent(IssuedRead request, LiveView view, Object source) {
        KeyHistory history = oracle.history(request.key());
        view.siblings().forEach(sibling -> history.observe(sibling, source));
        checkVisible(request, history, view.siblings(), view.context(), source);
    }

    /** Checks the reason that a feed gives for a key without a value. */
    public void checkAbsent(IssuedRead request, boolean expired, Object source) {
        if (!mayHaveWritten(request, expired ? content -> hasExpired(request, content) : Content::tombstone)) {
            oracle.reportProblem(
                    source + ": " + request.key() + " was wrongly reported as " + (expired ? "expired" : "deleted"));
        }
    }

    /** Checks that a version which was shown before has a reason to be gone. With LWW, any write may hide it. */
    public void checkRemoved(IssuedRead request, Sibling version, Object source) {
        KeyHistory history = oracle.history(request.key());
        if (!history.isLww() && !hasExpired(request, version.content()) && !history.mayBeOverwritten(version)) {
            scanReplicas.accept(request.key());
            if (!history.mayBeOverwritten(version)
                    && !history.hasExpiredAttempt(version, request.latestMillis() + 1_000)) {
                oracle.reportProblem(source + ": " + request.key() + " no longer shows " + KeyHistory.describe(version)
                        + ", which was neither replaced nor expired");
            }
        }
    }

    private boolean mayHaveWritten(IssuedRead request, Predicate<Content> filter) {
        return oracle.history(request.key()).writes().stream()
                .anyMatch(write -> write.mayHaveApplied() && filter.test(write.withEarliestExpiry()));
    }

    private static boolean hasExpired(IssuedRead request, Content content) {
        return content.expiryMillis() != 0 && content.expiryMillis() <= request.latestMillis() + 1_000;
    }

    /** The writes that a read must see. */
    private List<LogicalWrite> requiredWrites(IssuedRead request) {
        return oracle.history(request.key()).writes().stream()
                .filter(write -> write.attempts().stream().anyMatch(attempt -> mustSee(request, attempt)))
                .toList();
    }

    private boolean mayRemain(IssuedRead request, List<LogicalWrite> required, Predicate<Content> filter) {
        KeyHistory history = oracle.history(request.key());
        if (history.mayRemain(required, filter)) {
            return true;
        }
        scanReplicas.accept(request.key());
        return history.mayRemain(required, filter);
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
            IssuedRead request, KeyHistory history, List<Sibling> visible, CausalContext context, Object source) {
        for (Sibling sibling : visible) {
            long expiryMillis = sibling.content().expiryMillis();
            if (!context.covers(sibling.dot())) {
                oracle.reportProblem(source + ": " + KeyHistory.describe(sibling)
                        + " was returned, but the context does not cover it");
            }
            if (sibling.content().tombstone()
                    || sibling.content().emptied()
                    || (expiryMillis != 0 && expiryMillis + 1_000 <= request.earliestMillis())) {
                oracle.reportProblem(source + ": " + KeyHistory.describe(sibling)
                        + " was returned although it is deleted or expired");
            }
        }
        long expiredMillis = request.latestMillis() + 1_000;
        if (history.findHidden(context, visible, expiredMillis) != null) {
            scanReplicas.accept(request.key());
        }
        ObservedDot hidden = history.findHidden(context, visible, expiredMillis);
        if (hidden != null) {
            oracle.reportProblem(source + ": the context " + context + " of " + request.key() + " covers "
                    + KeyHistory.describe(hidden.sibling()) + ", which was neither returned nor replaced; returned: "
                    + visible.stream().map(KeyHistory::describe).toList());
        }
    }

    /** If the owners that acknowledged an earlier write must intersect the read quorum, the read must cover it. */
    void checkFresh(
            IssuedRead request, KeyHistory history, AchievedQuorum achieved, CausalContext context, Object source) {
        for (LogicalWrite write : history.writes()) {
            for (LogicalWrite.Attempt attempt : write.attempts()) {
                Dot dot = attempt.dot();
                if (dot != null && !context.covers(dot) && mustSee(request, attempt) && !history.mayBePurged(write)) {
                    oracle.reportProblem(source + ": " + request.key() + " was read by " + achieved + " as " + context
                            + ", yet "
                            + write + " was acknowledged " + (request.startNanos() - attempt.ackedNanos()) / 1_000
                            + " us before by " + attempt.achievedQuorum() + " as " + dot);
                }
            }
        }
    }

    private boolean mustSee(IssuedRead request, LogicalWrite.Attempt attempt) {
        return responderTracker.mustSee(request.responders(), request.startNanos(), attempt.responders());
    }

    private void checkCounts(IssuedRead request, AchievedQuorum achieved, Object source) {
        boolean tooMany = request.responders().quorums().values().stream()
                .anyMatch(quorum -> quorum.owners() > quorum.replicas());
        if (achieved.replies() < Math.min(request.r(), request.responders().localReplicas())
                || tooMany
                || achieved.replies() > achieved.contacted()) {
            oracle.reportProblem(source + ": a read with r=" + request.r() + " completed with " + achieved);
        }
    }
}
