package io.gramme.history;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The definition of linearizability, without shortcuts: tries every order that respects real time. */
final class BruteForce<S, A> {
    private final Model<S, A> model;

    BruteForce(Model<S, A> model) {
        this.model = model;
    }

    boolean isLinearizable(List<Operation<A>> operations) {
        return hasValidOrder(model.initialState(), operations);
    }

    private boolean hasValidOrder(@Nullable S state, List<Operation<A>> remaining) {
        if (state == null) {
            return false;
        }
        if (remaining.stream().allMatch(Operation::isPending)) {
            return true;
        }
        long now = remaining.stream().mapToLong(Operation::end).min().orElseThrow();
        for (Operation<A> next : remaining) {
            if (next.start() <= now) {
                List<Operation<A>> others = new ArrayList<>(remaining);
                others.remove(next);
                if (hasValidOrder(model.nextState(state, next.action()), others)) {
                    return true;
                }
            }
        }
        return hasValidOrder(model.spontaneousChange(state, now), remaining);
    }
}
