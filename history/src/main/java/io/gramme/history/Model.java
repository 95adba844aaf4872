package io.gramme.history;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The sequential specification of an object. States are values: equal states behave identically.
 *
 * @param <S> the state type
 * @param <A> the action type, which includes the response
 */
public interface Model<S, A> {
    /** Returns the initial state. */
    S initialState();

    /**
     * Returns the state after an action, or {@code null} if its response is impossible in this state. The action of a
     * pending operation has no response to check.
     */
    @Nullable
    S nextState(S state, A action);

    /** Returns the state after a change that needs no operation and may happen by {@code now}, or {@code null}. */
    default @Nullable S spontaneousChange(S state, long now) {
        return null;
    }

    /** Whether a completed action changes the object in no state. It may still reveal something about the state. */
    default boolean isReadOnly(A action) {
        return false;
    }

    /**
     * Returns a number that never decreases along a valid order of completed actions, such as a version, or 0 if this
     * action has none. It only makes the search faster.
     */
    default long rank(A action) {
        return 0;
    }

    /**
     * Whether a pending action can take the place of another in every valid order. The relation must be transitive. It
     * only makes the search faster.
     */
    default boolean canReplace(A action, A other) {
        return action.equals(other);
    }

    /** Returns the simplifier for the pending operations of one key's history. It only makes the search faster. */
    default Simplifier<A> simplifier(List<Operation<A>> history) {
        return (action, now) -> action;
    }

    /** Removes the details of a pending action that no response can reveal, so that more actions are equal. */
    interface Simplifier<A> {
        /** Returns an action that is interchangeable with this one from {@code now} on. */
        A simplify(A action, long now);
    }
}
