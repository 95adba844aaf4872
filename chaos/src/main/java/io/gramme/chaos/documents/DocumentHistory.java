package io.gramme.chaos.documents;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.node.replication.coordinator.WriteResult.Written;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.Dot;
import io.gramme.ring.Key;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The oracle of one document. It knows only the requests and the responses, and checks every view against them: a fact
 * counts at most once, never if its change was refused, and never again after its removal. It is missing from a view
 * that includes its change only if it may have expired, or if a removal may have seen it.
 */
final class DocumentHistory {
    /** Expiry times are multiples of this, so that the expiry that a fact inherits is predictable. */
    static final long EXPIRY_STEP_MILLIS = 10_000;

    private static final long CLOCK_DRIFT_MILLIS = 2_000;

    private static final long READ_TIMEOUT_NANOS = Cluster.BUDGET_MILLIS * 1_000_000L;

    private final Key key;
    private final ClockSkewMonitor clocks;
    private final Consumer<String> problems;
    private final List<DocumentChange> changes = new ArrayList<>();
    private final List<DocumentChange> removers = new ArrayList<>();
    private final List<DocumentChange> renewals = new ArrayList<>();
    private final Map<String, Fact> facts = new HashMap<>();
    private long latestExpiryMillis;
    private long lastFoldNanos = Long.MIN_VALUE;

    /**
     * The circumstances of a view.
     *
     * @param mustInclude the copies of changes that it must include, whatever its context covers
     * @param expiredMillis a time that the clock of the node that rendered it had reached
     */
    record ViewConditions(Object name, AckPredicate mustInclude, long expiredMillis) {}

    DocumentHistory(Key key, ClockSkewMonitor clocks, Consumer<String> problems) {
        this.key = key;
        this.clocks = clocks;
        this.problems = problems;
    }

    /** @param expiryMillis its expiry, which either all changes of a key have or none */
    void begin(DocumentChange change, long expiryMillis) {
        latestExpiryMillis = Math.max(latestExpiryMillis, expiryMillis);
        if (!change.removals.isEmpty()) {
            DocumentView base = change.contextView;
            change.mayFollowFold = base != null && base.endedNanos() - READ_TIMEOUT_NANOS <= lastFoldNanos;
            removers.add(change);
            if (base != null) {
                recordSeen(change, base::contains);
            }
        }
        if (change.renewedExpiryMillis != 0) {
            renewals.add(change);
        }
        changes.add(change);
        change.facts.forEach(fact -> facts.put(fact.name(), fact));
    }

    /**
     * Records the facts that a change has certainly seen, and therefore removes if it names them. Without a context,
     * this applies to the copy that was acknowledged last.
     */
    void recordSeen(DocumentChange change, Predicate<Fact> seen) {
        for (Fact fact : facts.values()) {
            if (change.removes(fact) && seen.test(fact)) {
                fact.removers.add(change);
                if (change.contextView == null) {
                    fact.seenBy.add(change.acks.get(change.acks.size() - 1).dot());
                }
            }
        }
    }

    /** Records that a change has received a response, or that its client has given up. */
    void onProgress(DocumentChange change) {
        if (!change.mayBeInFlight()) {
            change.latestExpiryMillis = latestExpiryMillis;
            change.endedWallMillis = clocks.latestMillis() + CLOCK_DRIFT_MILLIS;
        }
        if (change.invalid && !change.acks.isEmpty()) {
            problems.accept(key + ": " + change + " uses a string as a counter or an object, but was acknowledged");
        }
        for (Fact fact : change.facts) {
            if (change.isRefused() && fact.wasVisible && fact.kind != Fact.Kind.COMMON_ELEMENT) {
                problems.accept(key + ": a read showed " + fact + ", which was refused later");
            }
        }
    }

    /** Records that the owners have agreed to fold the document. */
    void onFold(long nowNanos) {
        lastFoldNanos = nowNanos;
        removers.forEach(remover -> remover.mayFollowFold |= remover.contextView != null && remover.mayBeInFlight());
    }

    /** Returns the fact with this name, or {@code null}. */
    @Nullable
    Fact fact(String name) {
        return facts.get(name);
    }

    void check(DocumentView view, ViewConditions conditions) {
        Set<DocumentChange> visible = new HashSet<>();
        view.counts().forEach((name, count) -> {
            Fact fact = facts.get(name);
            if (fact == null) {
                report(conditions, name + ", which no client has written");
            } else if (count > 1 && !(fact.kind == Fact.Kind.INCREMENT && fact.change.mayApplyTwice())) {
                report(conditions, fact + " " + count + " times");
            } else if (fact.kind != Fact.Kind.COMMON_ELEMENT) {
                visible.add(fact.change);
                checkVisible(fact, view, conditions);
            }
        });
        for (DocumentChange change : changes) {
            boolean covered = view.covers(change);
            if (covered || visible.contains(change) || conditions.mustInclude.testAny(change)) {
                for (Fact fact : change.facts) {
                    if (!view.contains(fact)
                            && !(fact.kind == Fact.Kind.FIELD && view.paths().contains(fact.path))) {
                        checkMissing(fact, view, conditions, covered);
                    }
                }
            }
        }
    }

    private void checkVisible(Fact fact, DocumentView view, ViewConditions conditions) {
        fact.wasVisible = true;
        DocumentChange change = fact.change;
        if (change.invalid || change.isRefused()) {
            report(conditions, fact + ", which was refused");
        }
        if (latestExpiryMillis != 0
                && conditions.expiredMillis
                        >= Math.min(
                                latestExpiryMillis, renewals.isEmpty() ? change.latestExpiryMillis : Long.MAX_VALUE)) {
            report(conditions, fact + ", which has expired");
        }
        // Copies in different serializations share only their increments.
        boolean hasSeparateCopies =
                change.reserialized != null && change.attempts > 1 && fact.kind != Fact.Kind.INCREMENT;
        // A remover leaves no reset for a share that has expired, and another owner may have renewed and continued it.
        boolean mayLackReset = !change.isEveryday
                && fact.kind == Fact.Kind.INCREMENT
                && !renewals.isEmpty()
                && hasPassed(earliestExpiryMillis(fact));
        if (hasSeparateCopies
                || mayLackReset
                || change.mayApplyTwice()
                || (change.wrotePlainValue && mayBeConvertedConcurrently())) {
            return;
        }
        for (DocumentChange remover : fact.removers) {
            // Folding forgets which entries were copies, so an older context removes only the one that it covers.
            boolean mayMissACopy = !change.isEveryday
                    && remover.mayFollowFold
                    && change.wasDuplicated()
                    && fact.kind != Fact.Kind.INCREMENT;
            if (!mayMissACopy && includesRemoval(view, conditions, fact, remover)) {
                report(conditions, fact + ", which " + remover + " has removed");
            }
        }
        CausalContext removedIn = fact.removalContext;
        if (removedIn != null && view.context().covers(removedIn)) {
            report(conditions, fact + " again, which was removed in " + removedIn);
        }
    }

    /** A retry without a context removes only what its own coordinator has, which may be less than the first had. */
    private static boolean includesRemoval(
            DocumentView view, ViewConditions conditions, Fact fact, DocumentChange remover) {
        // A retry that is recognized repeats the dot with a later context, so the first response of each copy decides.
        Map<Dot, Boolean> copyHadFact = new HashMap<>();
        for (int ack = 0; ack < remover.acks.size(); ack++) {
            Written written = remover.acks.get(ack);
            boolean removes = copyHadFact.computeIfAbsent(
                    written.dot(),
                    copy -> remover.contextView != null
                            || fact.seenBy.contains(copy)
                            || fact.change.isCoveredBy(written.context()));
            if (removes
                    && (remover.isCoveredBy(view.context(), written) || conditions.mustInclude.test(remover, ack))) {
                return true;
            }
        }
        return false;
    }

    /** Conversion gives the fields of a plain value new dots, which a concurrent removal or an older context misses. */
    private boolean mayBeConvertedConcurrently() {
        List<DocumentChange> converters = removers.stream()
                .filter(change -> !change.wrotePlainValue && !change.isRefused())
                .toList();
        for (int i = 0; i < converters.size(); i++) {
            DocumentChange later = converters.get(i);
            DocumentView base = later.contextView;
            if (later.wasDuplicated()
                    || !converters.subList(0, i).stream()
                            .allMatch(earlier -> base == null ? later.follows(earlier) : base.covers(earlier))) {
                return true;
            }
        }
        return false;
    }

    private void checkMissing(Fact fact, DocumentView view, ViewConditions conditions, boolean covered) {
        if (mayHaveExpired(fact, view) || mayBeLostInACycle(fact)) {
            return;
        }
        // Overwriting a field leaves a value in it, so it cannot explain a missing field.
        fact.mayBeRemoved = fact.mayBeRemoved
                || removers.stream()
                        .anyMatch(remover -> remover.removes(fact)
                                && !remover.isRefused()
                                && !remover.sets(fact.path)
                                && (remover.mayHaveSeen(fact) || fact.change.mayYieldTo(remover)));
        if (!fact.mayBeRemoved) {
            problems.accept(conditions.name + ": " + key + " lacks " + fact + ", which no client has removed");
        } else if (covered && fact.removalContext == null) {
            fact.removalContext = view.context();
        }
    }

    /**
     * Below feature level 5, two duplicated patches of a field or element can overwrite each other and what they saw.
     */
    private boolean mayBeLostInACycle(Fact fact) {
        List<DocumentChange> duplicated = changes.stream()
                .filter(change -> change.wasDuplicated() && !change.isRefused())
                .filter(change -> change.facts.stream().anyMatch(written -> written.overwrites(fact)))
                .toList();
        return duplicated.stream()
                .anyMatch(first -> first.belowLevel5
                        && duplicated.stream()
                                .anyMatch(other -> first.mayFollow(other)
                                        && other.mayFollow(first)
                                        && (first.mayFollow(fact.change) || other.mayFollow(fact.change))));
    }

    private boolean mayHaveExpired(Fact fact, DocumentView view) {
        if (latestExpiryMillis == 0) {
            return false;
        }
        long expiryMillis = earliestExpiryMillis(fact);
        return hasPassed(expiryMillis)
                && renewals.stream()
                        .filter(renewal -> view.covers(renewal) && renewal.strictlyFollows(fact.change))
                        .allMatch(renewal -> hasPassed(renewedUntilMillis(fact, expiryMillis, renewal)));
    }

    private boolean hasPassed(long expiryMillis) {
        return clocks.latestMillis() + CLOCK_DRIFT_MILLIS >= expiryMillis;
    }

    /** Returns the earliest expiry that a fact can have inherited, or received from a delayed renewal. */
    private long earliestExpiryMillis(Fact fact) {
        return renewals.stream()
                .filter(renewal -> renewal.mayFollow(fact.change))
                .mapToLong(renewal -> renewal.renewedExpiryMillis)
                .reduce(
                        nextExpiryMillis(clocks.earliestMillis(fact.change.startNanos) - CLOCK_DRIFT_MILLIS),
                        Math::min);
    }

    /**
     * Returns the time until which a renewal keeps a fact, or 0 if a change that missed the renewal may have dropped
     * the fact as expired or continued its share.
     */
    private long renewedUntilMillis(Fact fact, long oldExpiryMillis, DocumentChange renewal) {
        long untilMillis = renewal.endedWallMillis < oldExpiryMillis ? renewal.renewedExpiryMillis : 0;
        for (DocumentChange other : changes) {
            if (other.number == renewal.number || other.isRefused() || renewal.strictlyFollows(other)) {
                continue;
            }
            if (!other.follows(renewal)
                    && (fact.kind == Fact.Kind.INCREMENT || other.endedWallMillis >= oldExpiryMillis)) {
                return 0;
            }
            untilMillis =
                    other.renewedExpiryMillis == 0 ? untilMillis : Math.min(untilMillis, other.renewedExpiryMillis);
        }
        return untilMillis;
    }

    static long nextExpiryMillis(long wallMillis) {
        return (wallMillis / EXPIRY_STEP_MILLIS + 1) * EXPIRY_STEP_MILLIS;
    }

    private void report(ViewConditions conditions, String finding) {
        problems.accept(conditions.name + ": " + key + " shows " + finding);
    }
}
