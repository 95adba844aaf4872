package io.gramme.history;

import io.gramme.history.CheckResult.Linearizable;
import io.gramme.history.CheckResult.NotLinearizable;
import io.gramme.history.CheckResult.Undecided;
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
 *   <li>A read-only operation that fits is applied without alternatives.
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
    private final long configurationLimit;
    private final Map<Position<S>, List<BitSet>> visited = new HashMap<>();
    private final PriorityQueue<Task<S, A>> tasks =
            new PriorityQueue<>(Comparator.<Task<S, A>>comparingLong(Task::priority)
                    .thenComparingLong(Task::sequence)
                    .reversed());
    private long configurationCount;
    private long scheduledTasks;

    /**
     * Identifies a set of completed operations: the first {@code calledCount} by start time, except the open ones.
     *
     * @param now the earliest response of an open operation
     */
    @SuppressWarnings("ArrayRecordComponent") // millions of small arrays, never modified
    private record Progress(int calledCount, int[] open, long now) {
        int count() {
            return calledCount - open.length;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Progress that && calledCount == that.calledCount && Arrays.equals(open, that.open);
        }

        @Override
        public int hashCode() {
            return 31 * Arrays.hashCode(open) + calledCount;
        }
    }

    private record Position<S>(Progress progress, S state) {}

    /**
     * @param usedPending the pending operations that took effect
     * @param last the last operation of the order, or {@code null} after a spontaneous change and at the start
     */
    private record Configuration<S, A>(
            Progress progress,
            S state,
            BitSet usedPending,
            @Nullable Operation<A> last,
            @Nullable Configuration<S, A> previous) {}

    /** A pending operation that may come next, with its simplified action. */
    private record Step<S, A>(int index, A action, S stateAfter) {}

    /** The work of extending a configuration, either by completed operations or by everything else. */
    private record Task<S, A>(Configuration<S, A> from, boolean byCompleted, long priority, long sequence) {}

    KeySearch(Model<S, A> model, List<Operation<A>> operations, int maxConfigurations) {
        this.model = model;
        this.simplifier = model.simplifier(operations);
        this.key = operations.get(0).key();
        List<Operation<A>> byStart = new ArrayList<>(operations);
        byStart.sort(Comparator.comparingLong(Operation::start));
        this.completed = byStart.stream().filter(each -> !each.isPending()).toList();
        this.pending = byStart.stream().filter(Operation::isPending).toList();
        this.configurationLimit = (long) maxConfigurations + completed.size();
    }

    CheckResult run() {
        Progress start = advancePast(new Progress(0, new int[0], 0), -1);
        Configuration<S, A> furthest = new Configuration<>(start, model.initialState(), new BitSet(), null, null);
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
            if (configurationCount >= configurationLimit) {
                return new Undecided(configurationCount, violationAt(furthest));
            }
            if (!task.byCompleted()) {
                extendByPending(from);
            } else if (!extendByReadOnly(from)) {
                extendByCompleted(from);
                schedule(from, false);
            }
        }
        return violationAt(furthest);
    }

    private boolean extendByReadOnly(Configuration<S, A> from) {
        for (int index : from.progress().open()) {
            A action = completed.get(index).action();
            if (model.isReadOnly(action) && from.state().equals(model.nextState(from.state(), action))) {
                extendWith(from, index, from.state());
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
            S stateAfter = model.rank(action) > lowestRank ? null : model.nextState(from.state(), action);
            if (stateAfter != null) {
                extendWith(from, open[i], stateAfter);
            }
        }
    }

    private void extendWith(Configuration<S, A> from, int index, S stateAfter) {
        offer(new Configuration<>(
                advancePast(from.progress(), index), stateAfter, from.usedPending(), completed.get(index), from));
    }

    private void extendByPending(Configuration<S, A> from) {
        long now = from.progress().now();
        S changed = model.spontaneousChange(from.state(), now);
        if (changed != null) {
            offer(new Configuration<>(from.progress(), changed, from.usedPending(), null, from));
        }
        List<Step<S, A>> steps = new ArrayList<>();
        for (int i = 0; i < pending.size() && pending.get(i).start() <= now; i++) {
            if (from.usedPending().get(i)) {
                continue;
            }
            A action = simplifier.simplify(pending.get(i).action(), now);
            S stateAfter = model.nextState(from.state(), action);
            if (stateAfter != null && !stateAfter.equals(from.state())) {
                Step<S, A> step = new Step<>(i, action, stateAfter);
                if (steps.stream().noneMatch(other -> canDeferInFavourOf(step, other))) {
                    steps.removeIf(other -> canDeferInFavourOf(other, step));
                    steps.add(step);
                }
            }
        }
        for (Step<S, A> step : steps) {
            BitSet usedPending = (BitSet) from.usedPending().clone();
            usedPending.set(step.index());
            offer(new Configuration<>(
                    from.progress(), step.stateAfter(), usedPending, pending.get(step.index()), from));
        }
    }

    private boolean canDeferInFavourOf(Step<S, A> step, Step<S, A> other) {
        return step.stateAfter().equals(other.stateAfter()) && model.canReplace(step.action(), other.action());
    }

    /** Removes an open operation, and opens those that were called before the next response. */
    private Progress advancePast(Progress progress, int removedIndex) {
        long now = Long.MAX_VALUE;
        int[] open = new int[progress.open().length];
        int size = 0;
        for (int index : progress.open()) {
            if (index != removedIndex) {
                open[size++] = index;
                now = Math.min(now, completed.get(index).end());
            }
        }
        int calledCount = progress.calledCount();
        while (calledCount < completed.size() && completed.get(calledCount).start() <= now) {
            now = Math.min(now, completed.get(calledCount).end());
            open = size < open.length ? open : Arrays.copyOf(open, 2 * size + 1);
            open[size++] = calledCount++;
        }
        return new Progress(calledCount, Arrays.copyOf(open, size), now);
    }

    private void offer(Configuration<S, A> next) {
        List<BitSet> knownSets =
                visited.computeIfAbsent(new Position<>(next.progress(), next.state()), _ -> new ArrayList<>(1));
        for (BitSet usedPending : knownSets) {
            if (isSubset(usedPending, next.usedPending())) {
                return;
            }
        }
        knownSets.add(next.usedPending());
        configurationCount++;
        schedule(next, true);
    }

    private static boolean isSubset(BitSet subset, BitSet superset) {
        for (int i = subset.previousSetBit(subset.length()); i >= 0; i = subset.previousSetBit(i - 1)) {
            if (!superset.get(i)) {
                return false;
            }
        }
        return true;
    }

    private void schedule(Configuration<S, A> from, boolean byCompleted) {
        long cost = (long) COST_OF_PENDING * (from.usedPending().cardinality() + (byCompleted ? 0 : 1));
        tasks.add(new Task<>(from, byCompleted, from.progress().count() - cost, scheduledTasks++));
    }

    private NotLinearizable violationAt(Configuration<S, A> furthest) {
        List<Operation<A>> longestOrder = new ArrayList<>();
        for (Configuration<S, A> current = furthest; current != null; current = current.previous()) {
            if (current.last() != null) {
                longestOrder.add(current.last());
            }
        }
        Collections.reverse(longestOrder);
        List<Operation<A>> unexplained = Arrays.stream(furthest.progress().open())
                .mapToObj(completed::get)
                .sorted(Comparator.comparingLong(Operation::end))
                .toList();
        return new NotLinearizable(key, longestOrder, unexplained);
    }
}
