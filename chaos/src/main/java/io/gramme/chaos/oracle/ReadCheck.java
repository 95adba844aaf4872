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

    private final Consumer<Key> lookAround;

    /**
     * @param lookAround passes every node's copy of a key to the oracle; called if the observed messages do not explain
     *     a response, or if a client receives a new context
     */
    public ReadCheck(Oracle oracle, Reaches reaches, Consumer<Key> lookAround) {
        this.oracle = oracle;
        this.reaches = reaches;

        this.lookAround = lookAround;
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
            long beganNanos,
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
        check(asked, achieved, shown, context, where);
    }

    private void check(Asked asked, AchievedQuorum achieved, List<Sibling> shown, CausalContext context, Object where) {
        KeyHistory history = oracle.history(asked.key());
        shown.forEach(sibling -> history.see(sibling, where));
        told(asked.key(), context);
        checkShown(asked, history, shown, context, where);
        checkFresh(asked, history, achieved, context, where);
        checkCounts(asked, achieved, where);
        CausalContext after = asked.after();
        if (after != null && !context.covers(after) && !mayBeForgotten(history, after, context)) {
            oracle.problem(where + ": a read of " + asked.key() + " after " + after + " returned " + context);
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
                && (oracle.promises().oneTime() || !oracle.promises().purges())) {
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
    void checkListed(Asked asked, AchievedQuorum achieved, @Nullable LiveView view, Object where) {
        if (view != null) {
            check(asked, achieved, view.siblings(), view.context(), where);
        } else if (!mayRemain(asked, certain(asked), content -> !content.tombstone())) {
            oracle.problem(where + " returned " + asked.key() + ", which was deleted before or never written");
        }
    }

    /** Checks a key that a complete walk did not return: each value that it must have seen needs a reason to be gone. */
    void checkOmitted(Asked asked, Object where) {
        KeyHistory history = oracle.history(asked.key());
        List<LogicalWrite> certain = certain(asked);
        Predicate<Content> invisible = content -> !content.isLiveAt(asked.latestMillis() + 1_000);
        for (LogicalWrite write : certain) {
            if (invisible.test(write.shortestLived())
                    || history.mayBeOverwritten(write)
                    || history.mayBePurged(write)) {
                continue;
            }
            // With LWW, a concurrent delete or expired value may hide it.
            if (!history.isLww() || !mayRemain(asked, certain, invisible)) {
                oracle.problem(where + " omitted " + asked.key() + ", yet " + write
                        + " was acknowledged before, and was neither replaced nor expired");
            }
            return;
        }
    }

    /** Checks the value in a feed's event like that of a read. The feed's own oracle checks that it is fresh. */
    public void checkEvent(Asked asked, LiveView view, Object where) {
        KeyHistory history = oracle.history(asked.key());
        view.siblings().forEach(sibling -> history.see(sibling, where));
        checkShown(asked, history, view.siblings(), view.context(), where);
    }

    /** Checks the reason that a feed gives for a key without a value. */
    public void checkGone(Asked asked, boolean expired, Object where) {
        if (!mayHaveWritten(asked, expired ? content -> hasExpired(asked, content) : Content::tombstone)) {
            oracle.problem(
                    where + ": " + asked.key() + " was wrongly reported as " + (expired ? "expired" : "deleted"));
        }
    }

    /** Checks that a version which was shown before has a reason to be gone. With LWW, any write may hide it. */
    public void checkRemoved(Asked asked, Sibling version, Object where) {
        KeyHistory history = oracle.history(asked.key());
        if (!history.isLww() && !hasExpired(asked, version.content()) && !history.mayBeOverwritten(version)) {
            lookAround.accept(asked.key());
            if (!history.mayBeOverwritten(version)
                    && !history.hasExpiredAttempt(version, asked.latestMillis() + 1_000)) {
                oracle.problem(where + ": " + asked.key() + " no longer shows " + KeyHistory.text(version)
                        + ", which was neither replaced nor expired");
            }
        }
    }

    private boolean mayHaveWritten(Asked asked, Predicate<Content> kind) {
        return oracle.history(asked.key()).writes().stream()
                .anyMatch(write -> write.mayHaveApplied() && kind.test(write.shortestLived()));
    }

    private static boolean hasExpired(Asked asked, Content content) {
        return content.expiryMillis() != 0 && content.expiryMillis() <= asked.latestMillis() + 1_000;
    }

    /** The writes that a read must see. */
    private List<LogicalWrite> certain(Asked asked) {
        return oracle.history(asked.key()).writes().stream()
                .filter(write -> write.tries().stream().anyMatch(one -> mustSee(asked, one)))
                .toList();
    }

    private boolean mayRemain(Asked asked, List<LogicalWrite> certain, Predicate<Content> kind) {
        KeyHistory history = oracle.history(asked.key());
        if (history.mayRemain(certain, kind)) {
            return true;
        }
        lookAround.accept(asked.key());
        return history.mayRemain(certain, kind);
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
                    || (expiry != 0 && expiry + 1_000 <= asked.earliestMillis())) {
                oracle.problem(
                        where + ": " + KeyHistory.text(sibling) + " was returned although it is deleted or expired");
            }
        }
        long expired = asked.latestMillis() + 1_000;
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
    void checkFresh(Asked asked, KeyHistory history, AchievedQuorum achieved, CausalContext context, Object where) {
        for (LogicalWrite write : history.writes()) {
            for (LogicalWrite.Try one : write.tries()) {
                Dot dot = one.dot();
                if (dot != null && !context.covers(dot) && mustSee(asked, one) && !history.mayBePurged(write)) {
                    oracle.problem(where + ": " + asked.key() + " was read by " + achieved + " as " + context + ", yet "
                            + write + " was acknowledged " + (asked.beganNanos() - one.ackedNanos()) / 1_000
                            + " us before by " + one.achieved() + " as " + dot);
                }
            }
        }
    }

    private boolean mustSee(Asked asked, LogicalWrite.Try one) {
        return reaches.mustSee(asked.reach(), asked.beganNanos(), one.reach());
    }

    private void checkCounts(Asked asked, AchievedQuorum achieved, Object where) {
        boolean tooMany =
                asked.reach().quorums().values().stream().anyMatch(quorum -> quorum.owners() > quorum.replicas());
        if (achieved.replies() < Math.min(asked.r(), asked.reach().localReplicas())
                || tooMany
                || achieved.replies() > achieved.asked()) {
            oracle.problem(where + ": a read with r=" + asked.r() + " completed with " + achieved);
        }
    }
}
