package io.gramme.chaos.linear;

import org.jspecify.annotations.Nullable;

/**
 * The sequential specification of an object. States are values: equal states behave identically.
 *
 * @param <S> the state type
 * @param <A> the action type, which includes the response
 */
public interface Model<S, A> {
    /** Returns the initial state. */
    S initial();

    /**
     * Returns the state after an action, or {@code null} if its response is impossible in this state. The action of a
     * pending operation has no response to check.
     */
    @Nullable
    S after(S state, A action);
}
