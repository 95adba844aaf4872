package io.gramme.history;

import io.gramme.history.Finding.Linearizable;
import io.gramme.history.Finding.NotLinearizable;
import io.gramme.history.Finding.Undecided;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * The linearizability search for one key (Wing and Gong 1993, with the memoization of Lowe 2017).
 *
 * <p>A configuration is a valid order of some operations, and the resulting state. Its time is the earliest response of
 * the operations that it lacks, and any operation that was called by then may come next. A response and a call with the
 * same time are thus concurrent. The search extends the longest order first, and succeeds when one contains all
 * completed operations.
 *
 * <p>Four rules keep it from trying every subset of the concurrent and the pending operations:
 *
 * <ul>
 *   <li>A read-only operation that fits is taken without alternatives.
 *   <li>Operations with a rank are tried only in the order of their ranks.
 *   <li>If two pending operations lead to the same state and one can replace the other, that one is kept for later.
 *   <li>A configuration is dropped if another reached the same state with the same completed operations and a subset of
 *       its pending ones, because a pending operation never has to take effect.
 * </ul>
 */
final class KeySearch<S, A> {
    /** How many steps the search prefers to go back, looking for another order, before it uses a pending operation. */
    private static final int COST_OF_PENDING = 8;

    private final Model<S, A> model;
    private final Model.Simplifier<A> simplifier;
    private final String key;
    private final List<Operation<A>> completed;
    private final List<Operation<A>> pending;
    private final long limit;
    private final Map<Position<S>, List<BitSet>> reached = new HashMap<>();
    private final PriorityQueue<Task<S, A>> tasks =
            new PriorityQueue<>(Comparator.<Task<S, A>>comparingLong(Task::priority)
                    .thenComparingLong(Task::number)
                    .reversed());
    private long configurations;
    private long scheduled;

    /**
     * Identifies a set of completed operations: the first {@code called} by start time, except the open ones.
     *
     * @param now the earliest response of an open operation
     */
    @SuppressWarnings("ArrayRecordComponent") // millions of small arrays, never modified
    private record Progress(int called, int[] open, long now) {
        int count() {
            return called - open.length;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Progress that && called == that.called && Arrays.equals(open, that.open);
        }

        @Override
        public int hashCode() {
            return 31 * Arrays.hashCode(open) + called;
        }
    }

    private record Position<S>(Progress progress, S state) {}

    /**
     * @param used the pending operations that took effect
     * @param last the last operation of the order, or {@code null} after a spontaneous change and at the start
     */
    private record Configuration<S, A>(
            Progress progress,
            S state,
            BitSet used,
            @Nullable Operation<A> last,
            @Nullable Configuration<S, A> before) {}

    /** A pending operation that may come next, with its simplified action. */
    private record Step<S, A>(int index, A action, S after) {}

    /** The work of extending a configuration, either by completed operations or by everything else. */
    private record Task<S, A>(Configuration<S, A> from, boolean byCompleted, long priority, long number) {}

    KeySearch(Model<S, A> model, List<Operation<A>> operations, int maxConfigurations) {
        this.model = model;
        this.simplifier = model.simplifier(operations);
        this.key = operations.get(0).key();
        List<Operation<A>> byStart = new ArrayList<>(operations);
        byStart.sort(Comparator.comparingLong(Operation::start));
        this.completed = byStart.stream().filter(each -> !each.isPending()).toList();
        this.pending = byStart.stream().filter(Operation::isPending).toList();
        this.limit = (long) maxConfigurations + completed.size();
    }

    Finding run() {
        Progress start = without(new Progress(0, new int[0], 0), -1);
        Configuration<S, A> furthest = new Configuration<>(start, model.initial(), new BitSet(), null, null);
        offer(furthest);
        while (!tasks.isEmpty()) {
            Task<S, A> task = tasks.remove();
            Configuration<S, A> from = task.from();
            if (from.progress().count() == completed.size()) {
                return new Linearizable();
            }
            if (from.progress().count() > furthest.progress().count()) {
                furthest = from;
            }
            if (configurations >= limit) {
                return new Undecided(configurations, report(furthest));
            }
            if (!task.byCompleted()) {
                extendByPending(from);
            } else if (!extendByReadOnly(from)) {
                extendByCompleted(from);
                schedule(from, false);
            }
        }
        return report(furthest);
    }

    private boolean extendByReadOnly(Configuration<S, A> from) {
        for (int index : from.progress().open()) {
            A action = completed.get(index).action();
            if (model.isReadOnly(action) && from.state().equals(model.after(from.state(), action))) {
                take(from, index, from.state());
                return true;
            }
        }
        return false;
    }

    private void extendByCompleted(Configuration<S, A> from) {
        int[] open = from.progress().open();
        long lowestRank = Long.MAX_VALUE;
        for (int index : open) {
            long rank = model.rank(completed.get(index).action());
            lowestRank = rank == 0 ? lowestRank : Math.min(lowestRank, rank);
        }
        for (int i = open.length - 1; i >= 0; i--) { // the last task runs first
            A action = completed.get(open[i]).action();
            S after = model.rank(action) > lowestRank ? null : model.after(from.state(), action);
            if (after != null) {
                take(from, open[i], after);
            }
        }
    }

    private void take(Configuration<S, A> from, int index, S after) {
        offer(new Configuration<>(without(from.progress(), index), after, from.used(), completed.get(index), from));
    }

    private void extendByPending(Configuration<S, A> from) {
        long now = from.progress().now();
        S changed = model.spontaneous(from.state(), now);
        if (changed != null) {
            offer(new Configuration<>(from.progress(), changed, from.used(), null, from));
        }
        List<Step<S, A>> steps = new ArrayList<>();
        for (int i = 0; i < pending.size() && pending.get(i).start() <= now; i++) {
            if (from.used().get(i)) {
                continue;
            }
            A action = simplifier.simplify(pending.get(i).action(), now);
            S after = model.after(from.state(), action);
            if (after != null && !after.equals(from.state())) {
                Step<S, A> step = new Step<>(i, action, after);
                if (steps.stream().noneMatch(other -> canWaitFor(step, other))) {
                    steps.removeIf(other -> canWaitFor(other, step));
                    steps.add(step);
                }
            }
        }
        for (Step<S, A> step : steps) {
            BitSet used = (BitSet) from.used().clone();
            used.set(step.index());
            offer(new Configuration<>(from.progress(), step.after(), used, pending.get(step.index()), from));
        }
    }

    private boolean canWaitFor(Step<S, A> step, Step<S, A> other) {
        return step.after().equals(other.after()) && model.canReplace(step.action(), other.action());
    }

    /** Removes an open operation, and opens those that were called before the next response. */
    private Progress without(Progress progress, int taken) {
        long now = Long.MAX_VALUE;
        int[] open = new int[progress.open().length];
        int size = 0;
        for (int index : progress.open()) {
            if (index != taken) {
                open[size++] = index;
                now = Math.min(now, completed.get(index).end());
            }
        }
        int called = progress.called();
        while (called < completed.size() && completed.get(called).start() <= now) {
            now = Math.min(now, completed.get(called).end());
            open = size < open.length ? open : Arrays.copyOf(open, 2 * size + 1);
            open[size++] = called++;
        }
        return new Progress(called, Arrays.copyOf(open, size), now);
    }

    private void offer(Configuration<S, A> next) {
        List<BitSet> known =
                reached.computeIfAbsent(new Position<>(next.progress(), next.state()), unused -> new ArrayList<>(1));
        for (BitSet used : known) {
            if (isSubset(used, next.used())) {
                return;
            }
        }
        known.add(next.used());
        configurations++;
        schedule(next, true);
    }

    private static boolean isSubset(BitSet part, BitSet whole) {
        for (int i = part.previousSetBit(part.length()); i >= 0; i = part.previousSetBit(i - 1)) {
            if (!whole.get(i)) {
                return false;
            }
        }
        return true;
    }

    private void schedule(Configuration<S, A> from, boolean byCompleted) {
        long cost = (long) COST_OF_PENDING * (from.used().cardinality() + (byCompleted ? 0 : 1));
        tasks.add(new Task<>(from, byCompleted, from.progress().count() - cost, scheduled++));
    }

    private NotLinearizable report(Configuration<S, A> furthest) {
        List<Operation<A>> explained = new ArrayList<>();
        for (Configuration<S, A> at = furthest; at != null; at = at.before()) {
            if (at.last() != null) {
                explained.add(at.last());
            }
        }
        Collections.reverse(explained);
        List<Operation<A>> stuck = Arrays.stream(furthest.progress().open())
                .mapToObj(completed::get)
                .sorted(Comparator.comparingLong(Operation::end))
                .toList();
        return new NotLinearizable(key, explained, stuck);
    }
}
