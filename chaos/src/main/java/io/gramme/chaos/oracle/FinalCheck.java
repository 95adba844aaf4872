package io.gramme.chaos.oracle;

import io.gramme.node.replication.coordinator.AchievedQuorum;
import io.gramme.node.store.causality.Dot;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.Sibling;
import io.gramme.ring.Key;
import org.jspecify.annotations.Nullable;

/** Checks the converged state: acknowledged writes are preserved, and replaced versions are gone. */
public final class FinalCheck {
    private final Oracle oracle;
    private final ResponderTracker responderTracker;
    private final int durableNeeded;

    /** @param durableNeeded the durable copies that a write needs to survive this run's disk losses */
    public FinalCheck(Oracle oracle, ResponderTracker responderTracker, int durableNeeded) {
        this.responderTracker = responderTracker;
        this.oracle = oracle;
        this.durableNeeded = durableNeeded;
    }

    /** @param record the owners' record, or {@code null} if they have none */
    public void check(Key key, @Nullable KeyRecord record, Object source) {
        KeyHistory history = oracle.history(key);
        if (record != null) {
            record.siblings().forEach(sibling -> history.observe(sibling, source));
            checkHidden(key, history, record, source);
            checkReplaced(key, history, record, source);
            checkLatest(key, history, record, source);
            if (oracle.conditions().everyday()) {
                record.siblings().forEach(sibling -> checkAppliedOnce(key, record, sibling, source));
            }
        }
        checkRetained(key, history, record, source);
    }

    private void checkHidden(Key key, KeyHistory history, KeyRecord record, Object source) {
        ObservedDot hidden = history.findHidden(record.context(), record.siblings(), Long.MIN_VALUE);
        if (hidden != null) {
            oracle.reportProblem(source + ": " + key + " lost " + KeyHistory.describe(hidden.sibling())
                    + ": the context covers it, but no write that had seen it replaced it");
        }
    }

    private void checkReplaced(Key key, KeyHistory history, KeyRecord record, Object source) {
        for (Sibling sibling : record.siblings()) {
            LogicalWrite overwriter = history.overwriterOf(sibling.dot());
            for (Dot alias : sibling.aliases()) {
                overwriter = overwriter == null ? history.overwriterOf(alias) : overwriter;
            }
            if (overwriter != null && mustSurvive(overwriter)) {
                oracle.reportProblem(source + ": " + key + " still holds " + KeyHistory.describe(sibling) + ", which "
                        + overwriter + " replaced");
            }
        }
    }

    /** Checks that a version is not a second attempt of a write that is present, replaced or superseded. */
    private void checkAppliedOnce(Key key, KeyRecord record, Sibling sibling, Object source) {
        KeyHistory history = oracle.history(key);
        LogicalWrite write = history.knownWriteOf(sibling);
        if (write == null || write.wasRetriedWithoutQuorum()) {
            return;
        }
        String finding = source + ": " + key + " holds " + KeyHistory.describe(sibling) + " of " + write;
        if (record.siblings().stream()
                        .filter(each -> history.knownWriteOf(each) == write)
                        .count()
                > 1) {
            oracle.reportProblem(finding + " beside another attempt");
        }
        for (LogicalWrite later : history.writes()) {
            boolean replaces = history.dotsOf(write).stream().anyMatch(later::contextCovers);
            if (later != write && mustSurvive(later) && (replaces || (history.isLww() && later.supersedes(write)))) {
                oracle.reportProblem(finding + ", although " + later + " replaced an attempt of it");
            }
        }
    }

    private void checkLatest(Key key, KeyHistory history, KeyRecord record, Object source) {
        ObservedDot latest = history.isLww() ? history.latestCoveredBy(record.context()) : null;
        if (latest != null
                && !history.mayBePurgedVersion(latest)
                && !history.mayYieldToDelete(latest.write())
                && (record.siblings().size() != 1
                        || !record.siblings().get(0).dot().equals(latest.dot()))) {
            oracle.reportProblem(source + ": " + key + " should hold only its latest "
                    + KeyHistory.describe(latest.sibling())
                    + ", holds "
                    + record.siblings().stream().map(KeyHistory::describe).toList());
        }
    }

    private void checkRetained(Key key, KeyHistory history, @Nullable KeyRecord record, Object source) {
        for (LogicalWrite write : history.writes()) {
            for (LogicalWrite.Attempt attempt : write.attempts()) {
                Dot dot = attempt.dot();
                if (dot != null
                        && mustSurvive(attempt)
                        && (record == null || !record.context().covers(dot))
                        && !history.mayBePurged(write)) {
                    oracle.reportProblem(source + ": " + key + " lost " + write + ", acknowledged as " + dot + " by "
                            + attempt.achievedQuorum());
                }
            }
        }
    }

    private boolean mustSurvive(LogicalWrite write) {
        return write.attempts().stream().anyMatch(attempt -> attempt.dot() != null && mustSurvive(attempt));
    }

    private boolean mustSurvive(LogicalWrite.Attempt attempt) {
        AchievedQuorum achieved = attempt.achievedQuorum();
        return achieved != null
                && achieved.durable() >= durableNeeded
                && !responderTracker.mayBeLost(attempt.responders());
    }
}
