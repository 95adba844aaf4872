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
    private final Reaches reaches;
    private final int durableNeeded;

    /** @param durableNeeded the durable copies that a write needs to survive this run's disk losses */
    public FinalCheck(Oracle oracle, Reaches reaches, int durableNeeded) {
        this.reaches = reaches;
        this.oracle = oracle;
        this.durableNeeded = durableNeeded;
    }

    /** @param record the owners' record, or {@code null} if they have none */
    public void check(Key key, @Nullable KeyRecord record, Object where) {
        KeyHistory history = oracle.history(key);
        if (record != null) {
            record.siblings().forEach(sibling -> history.see(sibling, where));
            checkHidden(key, history, record, where);
            checkReplaced(key, history, record, where);
            checkLatest(key, history, record, where);
        }
        checkRetained(key, history, record, where);
    }

    private void checkHidden(Key key, KeyHistory history, KeyRecord record, Object where) {
        SeenDot hidden = history.hidden(record.context(), record.siblings(), Long.MIN_VALUE);
        if (hidden != null) {
            oracle.problem(where + ": " + key + " lost " + KeyHistory.text(hidden.sibling())
                    + ": the context covers it, but no write that had seen it replaced it");
        }
    }

    private void checkReplaced(Key key, KeyHistory history, KeyRecord record, Object where) {
        for (Sibling sibling : record.siblings()) {
            LogicalWrite by = history.overwriterOf(sibling.dot());
            for (Dot alias : sibling.aliases()) {
                by = by == null ? history.overwriterOf(alias) : by;
            }
            if (by != null && isSafe(by)) {
                oracle.problem(where + ": " + key + " still holds " + KeyHistory.text(sibling) + ", which " + by
                        + " replaced");
            }
        }
    }

    private void checkLatest(Key key, KeyHistory history, KeyRecord record, Object where) {
        SeenDot latest = history.isLww() ? history.latest(record.context()) : null;
        if (latest != null
                && !history.mayBeGone(latest)
                && (record.siblings().size() != 1
                        || !record.siblings().get(0).dot().equals(latest.dot()))) {
            oracle.problem(where + ": " + key + " should hold only its latest " + KeyHistory.text(latest.sibling())
                    + ", holds "
                    + record.siblings().stream().map(KeyHistory::text).toList());
        }
    }

    private void checkRetained(Key key, KeyHistory history, @Nullable KeyRecord record, Object where) {
        for (LogicalWrite write : history.writes()) {
            for (LogicalWrite.Try one : write.tries()) {
                Dot dot = one.dot();
                if (dot != null
                        && isSafe(one)
                        && (record == null || !record.context().covers(dot))
                        && !history.mayBePurged(write)) {
                    oracle.problem(where + ": " + key + " lost " + write + ", acknowledged as " + dot + " by "
                            + one.achieved());
                }
            }
        }
    }

    private boolean isSafe(LogicalWrite write) {
        return write.tries().stream().anyMatch(one -> one.dot() != null && isSafe(one));
    }

    private boolean isSafe(LogicalWrite.Try one) {
        AchievedQuorum achieved = one.achieved();
        return achieved != null && achieved.durable() >= durableNeeded && !reaches.mayBeLost(one.reach());
    }
}
