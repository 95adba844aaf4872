package io.gramme.history;

import io.gramme.history.RegisterAction.CompareAndSet;
import io.gramme.history.RegisterAction.Read;
import io.gramme.history.RegisterAction.Write;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A register with read, write and compare-and-set. */
public final class RegisterModel implements Model<RegisterModel.State, RegisterAction> {
    /** The value in the register, {@code null} for none. */
    public record State(@Nullable String value) {}

    @Override
    public State initialState() {
        return new State(null);
    }

    @Override
    public @Nullable State nextState(State state, RegisterAction action) {
        if (action instanceof Read read) {
            return Objects.equals(read.value(), state.value()) ? state : null;
        }
        if (action instanceof Write write) {
            return new State(write.value());
        }
        CompareAndSet swap = (CompareAndSet) action;
        boolean matches = Objects.equals(swap.expected(), state.value());
        if (swap.swapped() != null && swap.swapped() != matches) {
            return null;
        }
        return matches ? new State(swap.value()) : state;
    }
}
