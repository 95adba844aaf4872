package io.gramme.history;

import io.gramme.history.RegisterAction.CompareAndSet;
import io.gramme.history.RegisterAction.Read;
import io.gramme.history.RegisterAction.Write;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** Generates histories of overlapping operations on one register, with random or correct responses. */
final class RandomHistory {
    private final SplittableRandom random;

    RandomHistory(long seed) {
        this.random = new SplittableRandom(seed);
    }

    /** Returns a history with random responses, some of which are correct. */
    List<Operation<RegisterAction>> withRandomResponses(int size) {
        List<Operation<RegisterAction>> history = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            long start = random.nextInt(2 * size);
            boolean pending = random.nextInt(5) == 0;
            RegisterAction action = randomAction(pending);
            long end = pending ? Operation.PENDING : start + random.nextInt(size);
            history.add(new Operation<>("k", "c" + i, action, start, end));
        }
        return history;
    }

    private RegisterAction randomAction(boolean pending) {
        return switch (pending ? 1 + random.nextInt(2) : random.nextInt(3)) {
            case 0 -> new Read(randomValue());
            case 1 -> new Write("v" + random.nextInt(3));
            default ->
                new CompareAndSet(
                        randomValue(), "v" + random.nextInt(3), pending ? null : (Boolean) random.nextBoolean());
        };
    }

    private @Nullable String randomValue() {
        int choice = random.nextInt(4);
        return choice == 3 ? null : "v" + choice;
    }

    /**
     * Returns the history of concurrent clients of a register that applies each operation between its start and its
     * end.
     */
    List<Operation<RegisterAction>> withCorrectResponses(int size, int clients) {
        record Moment(int client, long time) {}
        List<Operation<RegisterAction>> history = new ArrayList<>();
        long[] freeAt = new long[clients];
        long[] startTimes = new long[clients];
        RegisterModel model = new RegisterModel();
        RegisterModel.State state = model.initialState();
        long now = 0;
        for (int i = 0; i < size; i++) {
            Moment moment = new Moment(random.nextInt(clients), now += 2);
            int client = moment.client();
            startTimes[client] = Math.max(freeAt[client], moment.time() - random.nextInt(2 * clients));
            RegisterAction invoked = randomAction(random.nextInt(100) == 0);
            RegisterAction action = invoked instanceof Read ? new Read(state.value()) : invoked;
            if (action instanceof CompareAndSet swap && swap.swapped() != null) {
                action = new CompareAndSet(
                        swap.expected(), swap.value(), java.util.Objects.equals(swap.expected(), state.value()));
            }
            boolean pending = action instanceof CompareAndSet swap && swap.swapped() == null;
            state = java.util.Objects.requireNonNull(model.nextState(state, action));
            long end = pending ? Operation.PENDING : moment.time() + random.nextInt(2);
            freeAt[client] = moment.time() + 1;
            history.add(new Operation<>("k", "c" + client, action, Math.min(startTimes[client], moment.time()), end));
        }
        return history;
    }
}
