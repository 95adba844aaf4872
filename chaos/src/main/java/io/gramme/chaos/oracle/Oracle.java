package io.gramme.chaos.oracle;

import io.gramme.node.replication.coordinator.AchievedQuorum;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.LiveView;
import io.gramme.node.store.causality.Sibling;
import io.gramme.ring.Key;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Tracks which versions each key may and must hold, and collects the first violations. */
public final class Oracle {
    private static final int MAX_PROBLEMS = 20;

    private final Set<String> lwwBuckets;
    private final Conditions conditions;
    private final LongSupplier nowNanos;
    private final Map<Key, KeyHistory> histories = new LinkedHashMap<>();
    private final List<String> problems = new ArrayList<>();
    private int writeCount;

    /**
     * The conditions of a run that determine which guarantees apply.
     *
     * @param purges whether tombstones and expired versions may be purged
     * @param clocksAgree whether all clocks agree, so that the LWW order can be checked against real time
     * @param everyday whether the run has default guarantees, and at most one everyday fault at a time
     * @param trims whether version vectors may lose the actors of replaced versions
     */
    public record Conditions(boolean purges, boolean clocksAgree, boolean everyday, boolean trims) {
        public Conditions(boolean purges, boolean clocksAgree) {
            this(purges, clocksAgree, false, false);
        }
    }

    /**
     * @param lwwBuckets buckets in which the last writer wins
     * @param nowNanos the simulation's true time
     */
    public Oracle(Set<String> lwwBuckets, Conditions conditions, LongSupplier nowNanos) {
        this.nowNanos = nowNanos;
        this.lwwBuckets = lwwBuckets;
        this.conditions = conditions;
    }

    public Conditions conditions() {
        return conditions;
    }

    /** The violations found so far, one line each. */
    public List<String> problems() {
        return List.copyOf(problems);
    }

    public boolean hasNoProblems() {
        return problems.isEmpty();
    }

    public void reportProblem(String text) {
        if (problems.size() < MAX_PROBLEMS) {
            problems.add(text);
        }
    }

    /** Keys that were written, in the order of their first write. */
    public Collection<Key> keys() {
        return List.copyOf(histories.keySet());
    }

    KeyHistory history(Key key) {
        return histories.computeIfAbsent(
                key,
                _ -> new KeyHistory(key, new KeyHistory.Rules(isLww(key), conditions, nowNanos), this::reportProblem));
    }

    private boolean isLww(Key key) {
        return lwwBuckets.contains(new String(key.bucket(), java.nio.charset.StandardCharsets.UTF_8));
    }

    /** Returns the number of attempts to write a key that may have been applied. */
    public int changeCount(Key key) {
        return history(key).writes().stream()
                .mapToInt(LogicalWrite::changeCount)
                .sum();
    }

    /** Returns the number of a key's writes that may have a TTL. */
    public int expiryCount(Key key) {
        return (int) history(key).writes().stream()
                .filter(write -> write.withEarliestExpiry().expiryMillis() != 0)
                .count();
    }

    /** The number of the next write, from which a unique value can be built. */
    public int nextNumber() {
        return writeCount + 1;
    }

    /** Registers a new logical write. */
    public LogicalWrite begin(LogicalWrite.WriteSpec spec) {
        return history(spec.key()).add(++writeCount, spec);
    }

    /** Registers an attempt of a write. */
    public LogicalWrite.Attempt beginAttempt(LogicalWrite write, long nowNanos, int budgetMillis) {
        return write.newAttempt(nowNanos, budgetMillis);
    }

    /**
     * Returns whether a response acknowledges a retry whose first attempt the record has forgotten, and then counts the
     * attempt as possibly applied. Such a response names the dot of a later write, so it shows nothing about this one.
     */
    public boolean onForgottenDuplicate(LogicalWrite write, LogicalWrite.Attempt attempt, WriteResult result) {
        boolean isForgotten = result instanceof WriteResult.Written written
                && history(write.key()).isDotOfAnotherWrite(written.dot(), write);
        if (isForgotten) {
            attempt.fail(LogicalWrite.State.MAYBE_APPLIED);
        }
        return isForgotten;
    }

    /**
     * Records and checks the response to an attempt.
     *
     * @param respondersOf gives the responders of an acknowledgement
     */
    public void onResponse(
            LogicalWrite write,
            LogicalWrite.Attempt attempt,
            WriteResult result,
            Function<AchievedQuorum, Responders> respondersOf) {
        if (result instanceof WriteResult.Written written) {
            attempt.ack(written.dot(), written.achievedQuorum(), respondersOf.apply(written.achievedQuorum()));
            history(write.key()).addDot(write, written.dot());
            checkView(write, written.view());
            checkContext(write, written);
            write.onAcknowledged(written.context());
        } else {
            Outcome outcome = ((RequestFailure) result).outcome();
            attempt.fail(outcome == Outcome.NONE ? LogicalWrite.State.NOT_APPLIED : LogicalWrite.State.MAYBE_APPLIED);
            history(write.key()).checkNotRejected(write);
        }
    }

    /** Checks a PUT's returned body like a read, because a write with its context has seen those versions. */
    private void checkView(LogicalWrite write, @Nullable LiveView view) {
        if (view == null) {
            return;
        }
        for (Sibling sibling : view.siblings()) {
            history(write.key()).observe(sibling, write);
            if (!view.context().covers(sibling.dot())) {
                reportProblem(write + ": the body contains " + KeyHistory.describe(sibling) + ", but its context "
                        + view.context() + " does not cover it");
            }
        }
    }

    /** A PUT without a body must return its input context plus the new dot; only isolated dots may be dropped. */
    private void checkContext(LogicalWrite write, WriteResult.Written written) {
        CausalContext returned = written.context();
        if (!returned.covers(written.dot())) {
            reportProblem(write + ": the response's context " + returned + " does not cover its dot " + written.dot());
        }
        if (write.isIfAbsent()) {
            checkIfAbsent(write, written);
        }
        if (written.view() != null || write.isIfAbsent() || write.isDeleteWithoutContext()) {
            return;
        }
        CausalContext supplied = write.context() == null ? CausalContext.EMPTY : write.context();
        CausalContext expected = supplied.with(written.dot(), returned.hlc());
        if (!expected.covers(returned)) {
            reportProblem(write + ": the response's context " + returned + " covers more than the given " + supplied
                    + " and " + written.dot());
        } else if (!returned.covers(expected) && expected.isolated().size() <= 64) {
            reportProblem(write + ": the response's context " + returned + " covers less than " + expected);
        }
    }

    /** A conditional write must not cover any live version that it did not match and its response does not include. */
    private void checkIfAbsent(LogicalWrite write, WriteResult.Written written) {
        KeyHistory history = history(write.key());
        LiveView view = written.view();
        List<Sibling> visible = view == null ? List.of() : view.siblings();
        for (ObservedDot dot : history.dots()) {
            boolean own = dot.write() == write || (history.isLww() && dot.write() != null);
            if (!own
                    && !history.isVisible(dot, visible)
                    && written.context().covers(dot.dot())
                    && !history.mayBeOverwritten(dot)) {
                reportProblem(write + ": although its condition excludes it, it covers "
                        + KeyHistory.describe(dot.sibling()));
            }
        }
    }

    /**
     * Checks a record that a node sent or holds.
     *
     * @param source the location, for messages
     */
    public void observe(Key key, KeyRecord record, Object source) {
        history(key).observe(record, source);
    }
}
