package io.gramme.chaos.strong;

import io.gramme.node.replication.coordinator.StrongCommand;
import io.gramme.node.replication.coordinator.StrongCommand.Kind;
import io.gramme.node.replication.coordinator.StrongResult;
import io.gramme.ring.Key;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The clients' changes of strong keys with their true times, from which the state at an earlier time is checked. */
public final class StrongChanges {
    private static final long NEVER = Long.MAX_VALUE;

    private final LongSupplier nowNanos;
    private final Map<Key, List<Call>> calls = new LinkedHashMap<>();

    private static final class Call {
        final StrongCommand command;
        final long startNanos;
        long ackNanos = NEVER;
        long version = NEVER;
        long token;

        Call(StrongCommand command, long startNanos) {
            this.command = command;
            this.startNanos = startNanos;
        }

        /** An add may keep the expiry of an earlier change. */
        boolean mayRemove(Call value) {
            return command.ttlMillis() > 0
                    ? version >= value.version || value.command.kind() == Kind.ADD
                    : version >= value.version && command.kind() == Kind.DELETE;
        }
    }

    StrongChanges(LongSupplier nowNanos) {
        this.nowNanos = nowNanos;
    }

    /** Records the start of a call, and returns the listener for its end. */
    Consumer<RetriedCall.CallResult> onCall(Key key, StrongCommand command) {
        if (!command.isChange()) {
            return end -> {};
        }
        Call call = new Call(command, nowNanos.getAsLong());
        List<Call> ofKey = calls.computeIfAbsent(key, _ -> new ArrayList<>());
        ofKey.add(call);
        return end -> {
            if (end.result() instanceof StrongResult.Applied applied) {
                call.ackNanos = nowNanos.getAsLong();
                call.version = applied.version();
                call.token = command.kind() == Kind.ACQUIRE ? applied.sumOrToken() : 0;
            } else if (!end.mayBeApplied()) {
                ofKey.remove(call);
            }
        };
    }

    /** Drops all expectations of a key whose acknowledged changes may be lost. */
    void forget(Key key) {
        calls.remove(key);
    }

    public Set<Key> keys() {
        return calls.keySet();
    }

    /**
     * Returns the change that was acknowledged by {@code completeNanos} and that a state from before {@code atNanos}
     * neither includes nor supersedes, or {@code null}.
     *
     * @param version the version of the state's value, or 0 if it has none
     */
    public @Nullable String findMissing(Key key, long version, long completeNanos, long atNanos) {
        List<Call> ofKey = calls.getOrDefault(key, List.of());
        Call newest = ofKey.stream()
                .filter(call -> call.ackNanos <= completeNanos)
                .max(Comparator.comparingLong(call -> call.version))
                .orElse(null);
        if (newest == null) {
            return null;
        }
        Kind kind = newest.command.kind();
        boolean missing = version > 0
                ? version < newest.version
                : (kind == Kind.PUT || kind == Kind.ADD)
                        && ofKey.stream().noneMatch(call -> call.startNanos <= atNanos && call.mayRemove(newest));
        return missing
                ? "the " + kind + " of version " + newest.version + ", which was acknowledged at "
                        + newest.ackNanos / 1_000_000 + " ms"
                : null;
    }

    /** The highest token of the locks that were requested and granted between two times, or 0. */
    public long highestToken(long fromNanos, long untilNanos) {
        return calls.values().stream()
                .flatMap(List::stream)
                .filter(call -> call.startNanos >= fromNanos && call.ackNanos <= untilNanos)
                .mapToLong(call -> call.token)
                .max()
                .orElse(0);
    }
}
