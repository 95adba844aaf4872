package io.gramme.chaos.linear;

import io.gramme.history.Model;
import org.jspecify.annotations.Nullable;

/** A write-once register: later operations return the decided value. */
final class DecisionModel implements Model<DecisionModel.Decided, DecisionModel.Invocation> {
    /** The decided value, or {@code null} if there is none yet. */
    record Decided(@Nullable String value) {}

    /**
     * A proposal or a read.
     *
     * @param proposed the proposed value, or {@code null} for a read
     * @param completed whether a response arrived
     * @param result the value reported as decided, or {@code null} for none
     */
    record Invocation(
            @Nullable String proposed,
            boolean completed,
            @Nullable String result) {}

    @Override
    public Decided initialState() {
        return new Decided(null);
    }

    @Override
    public @Nullable Decided nextState(Decided state, Invocation invocation) {
        Decided next = state.value() == null ? new Decided(invocation.proposed()) : state;
        boolean mismatch = invocation.completed() && !next.equals(new Decided(invocation.result()));
        return mismatch ? null : next;
    }
}
